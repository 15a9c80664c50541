"""The links of an API series, and the bookings that they lead to."""

from collections.abc import Collection

import orjson

from user_service.contrib.meetings.models import EventAggregate, SeriesLink
from user_service.contrib.meetings.store.canceled import LINKS_FIELD
from user_service.contrib.meetings.store.codec import decode_links
from user_service.contrib.meetings.store.reads import get_many
from user_service.store import keys
from user_service.store.connection import command, run


def get_kept_links(event_id: str) -> tuple[SeriesLink, ...]:
    """Return the links that the id of a series has kept since it ended."""
    raw = run(command("HGET", keys.canceled_meeting(event_id), LINKS_FIELD))
    return decode_links(orjson.loads(raw)) if raw else ()


def get_linked(links: Collection[SeriesLink]) -> dict[SeriesLink, EventAggregate]:
    """Return the booking of each link, if it still exists."""
    loaded = {aggregate.event.id: aggregate for aggregate in get_many([link.event_id for link in links])}
    return {
        link: booking
        for link in links
        if (booking := loaded.get(link.event_id)) and booking.event.created_at == link.created_at
    }
