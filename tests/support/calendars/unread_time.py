"""Helpers for the rule that a user is free only in time that W2Meet has read."""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta

import time_machine
from rest_framework.test import APIClient

from common.clock import current_minute
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars.calendar_api import calendar, event

ANN = "ann@example.org"
DAY_MINUTES = 24 * 60
HEALTHY_FEED = respond_with(calendar(event(0, 1)), "200 OK", "text/calendar")
NOT_FOUND = respond_with(b"", "404 Not Found")
CUT_OFF = calendar(event(0, 1))[:-30]


def is_blocked(client: APIClient, days_ahead: int = 30) -> bool:
    """Return whether Ann is not free in a week without appointments. She must be free in all of it, or in none."""
    start = current_minute() + days_ahead * DAY_MINUTES
    end = start + 7 * DAY_MINUTES
    query = {"emails": [ANN], "start": start, "end": end}
    busy = client.post("/users/availability/query", query, format="json").json().get("busy", {}).get(ANN, [])
    assert busy in ([], [[start, end]])
    return bool(busy)


@contextmanager
def later(**duration: float) -> Iterator[time_machine.Traveller]:
    with time_machine.travel(datetime.now(UTC) + timedelta(**duration)) as clock:
        yield clock


@contextmanager
def feed_server() -> Iterator[StubServer]:
    with StubServer() as server:
        server.behave = HEALTHY_FEED
        yield server
