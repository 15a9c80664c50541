"""Loads what reading a calendar needs: once, in the server from which the processes are forked."""

import gc
import os
from contextlib import suppress

import common.management.cli  # noqa: F401  of manage.py, which each process runs
import user_service.contrib.calendars.sandbox.runner  # noqa: F401
from user_service.contrib.calendars.sandbox.clients import caldav, oauth  # noqa: F401
from user_service.contrib.calendars.sandbox.files import parse_calendars
from user_service.contrib.lib.http import get_ssl_context

_EVENT = b"BEGIN:VEVENT\nDTSTART;TZID=Europe/Berlin:20260105T190000\nRRULE:FREQ=DAILY\nEND:VEVENT\n"

with suppress(OSError):  # reported when a calendar is fetched
    get_ssl_context(os.environ.get("REQUESTS_CA_BUNDLE") or True)
parse_calendars([[b"BEGIN:VCALENDAR\n" + _EVENT + b"END:VCALENDAR"]], [""], "UTC", 0, 1, True)
gc.freeze()
