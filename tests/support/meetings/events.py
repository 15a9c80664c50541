"""Sample data and helpers for tests of events and bookings."""

from datetime import datetime
from typing import Any, NamedTuple

from common.domain.week import DAYS

LUNCH = {
    "title": "Team lunch",
    "timezone": "Europe/Berlin",
    "dates": ["2030-01-08", "2030-01-09"],
    "start": "11:00",
    "end": "15:00",
}
TUESDAY_NOON = {"date": "2030-01-08", "start": "12:00", "end": "14:00"}


class CreatedEvent(NamedTuple):
    """The path of an event, and the organizer's key."""

    path: str
    key: str


MONDAY = {"timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "18:00"}
ALWAYS = {"intervals": [{"day": day, "start": "00:00", "end": "24:00"} for day in DAYS]}


def hour(start: int, end: int | None = None) -> dict[str, str]:
    """Return a slot on the date of MONDAY. By default it lasts one hour."""
    return {"start": f"2030-01-07T{start:02}:00:00Z", "end": f"2030-01-07T{end or start + 1:02}:00:00Z"}


CHOIR = {
    "title": "Choir",
    "timezone": "Europe/Berlin",
    "dates": None,
    "weekdays": ["tuesday"],
    "start": "18:00",
    "end": "22:00",
}
SERIES = {
    "start": "2030-03-12T19:00:00+01:00",
    "end": "2030-03-12T20:30:00+01:00",
    "repeat": "weekly",
    "until": "2030-04-09",
    "skipped": ["2030-03-26"],
}
MEETINGS = [
    datetime.fromisoformat(start)
    for start in ("2030-03-12T18:00Z", "2030-03-19T18:00Z", "2030-04-02T17:00Z", "2030-04-09T17:00Z")
]


def busy_starts(api_request: Any) -> list[datetime]:
    """Return the start of each interval in which Ann is busy during SERIES."""
    busy = api_request("GET", "/users/ann@example.org/busy?start=2030-03-01&end=2030-05-01").json()["busy"]
    return [datetime.fromisoformat(interval["start"]) for interval in busy]


ANN = "ann@example.org"
BEN = "ben@example.org"
RED = "red@example.org"
SEMINAR = {"repeat": "weekly", "until": "2030-04-15"}
FIRST = {"start": "2030-03-04T10:00", "end": "2030-03-04T11:00", "timezone": "Europe/Berlin"}
