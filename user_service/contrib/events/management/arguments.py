"""The command-line argument that selects an event or a booking."""

import re
from argparse import ArgumentParser
from collections.abc import Mapping
from typing import Any

from common.api.fields import BOOKING_ID_PATTERN, to_event_id
from common.exceptions import UnknownEvent
from user_service.contrib.meetings import store
from user_service.contrib.meetings.identifiers import BOOKING_ID_PREFIX, derive_booking_event_id
from user_service.contrib.meetings.models import EventAggregate

_EVENT_URL = re.compile(r"/events?/(\w+)", re.IGNORECASE)


def add_event_argument(parser: ArgumentParser) -> None:
    parser.add_argument("event", metavar="EVENT", help="The link or the id of an event, or the id of an API booking.")
    parser.add_argument(
        "--booking", action="store_true", help="EVENT is the id of an API booking, even if an event has the same id."
    )


def find_events(options: Mapping[str, Any]) -> list[EventAggregate]:
    """Return the event and the API booking that match EVENT, in this order. Raise UnknownEvent if neither does."""
    aggregates = store.get_many(parse_event_ids(options))
    if not aggregates:
        raise UnknownEvent
    return aggregates


def parse_reference(options: Mapping[str, Any]) -> str:
    """Return the event id or the reference of a moved date that EVENT would be, or "" if it can only be a booking."""
    without_key = options["event"].strip().partition("#")[0].rstrip("/")
    url_match = _EVENT_URL.search(without_key)
    reference: str = url_match[1] if url_match else without_key.rpartition("/")[2]
    return reference.lower() if reference.isascii() and not options["booking"] else ""


def parse_event_ids(options: Mapping[str, Any]) -> list[str]:
    """Return the ids under which the event and the API booking that match EVENT would be stored."""
    text, reference = options["event"].strip(), parse_reference(options)
    event_ids = [to_event_id(reference)] if reference else []
    if re.fullmatch(BOOKING_ID_PATTERN, text):
        event_ids.append(derive_booking_event_id(text))
        if text.startswith(BOOKING_ID_PREFIX):  # early releases did not store the id that the client chose
            event_ids.append(text)
    return event_ids
