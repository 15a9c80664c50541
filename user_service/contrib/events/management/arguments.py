"""The command-line argument that selects an event or a booking."""

import re
from argparse import ArgumentParser
from collections.abc import Mapping
from typing import Any

from common.api.exceptions import UnknownEvent
from common.api.fields import BOOKING_ID_PATTERN
from user_service.contrib.events import store
from user_service.contrib.events.identifiers import BOOKING_ID_PREFIX, derive_booking_event_id
from user_service.contrib.events.models import EventAggregate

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


def parse_event_ids(options: Mapping[str, Any]) -> list[str]:
    """Return the ids under which the event and the API booking that match EVENT would be stored."""
    text = options["event"].strip()
    event_ids = []
    if not options["booking"]:
        without_key = text.partition("#")[0].rstrip("/")
        url_match = _EVENT_URL.search(without_key)
        event_id = url_match[1] if url_match else without_key.rpartition("/")[2]
        if event_id.isascii():
            event_ids.append(event_id.lower())
    if re.fullmatch(BOOKING_ID_PATTERN, text):
        event_ids.append(derive_booking_event_id(text))
        if text.startswith(BOOKING_ID_PREFIX):  # early releases did not store the id that the client chose
            event_ids.append(text)
    return event_ids
