"""Imported once by the fork server, so that sandbox processes start with their libraries and caches loaded."""

import gc
import os
from contextlib import suppress

import common.management.cli  # noqa: F401  imported by manage.py, which multiprocessing runs again in each process
import user_service.contrib.calendars.sandbox.runner  # noqa: F401
from user_service.contrib.calendars.sandbox.clients import caldav, feed, oauth_busy_times  # noqa: F401
from user_service.contrib.calendars.sandbox.files import ParseOptions, parse_calendars
from user_service.contrib.lib.http import get_ssl_context

_SAMPLE_FILE = (
    b"BEGIN:VCALENDAR\n"
    b"BEGIN:VEVENT\nDTSTART;TZID=Europe/Berlin:20260105T190000\nRRULE:FREQ=DAILY\nEND:VEVENT\n"
    b"END:VCALENDAR"
)

with suppress(OSError):  # reported when a calendar is fetched
    get_ssl_context(os.environ.get("REQUESTS_CA_BUNDLE") or True)
# Parsing a file fills the parser's caches.
parse_calendars([[_SAMPLE_FILE]], ParseOptions(emails=[""], timezone="UTC", start=0, end=1, tentative_is_busy=True))
# Keep the garbage collector from writing to these objects, so that forked processes can share their memory.
gc.freeze()
