"""A weekly API series on Mondays from 4 March to 15 April 2030, and a clock to move through it."""

from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from tests.support.meetings.events import ANN, FIRST, SEMINAR

DATES = ["03-04", "03-11", "03-18", "03-25", "04-01", "04-08", "04-15"]


def at(day, time="10:30"):
    start = datetime.fromisoformat(f"2030-{day}T{time}")
    return {"start": start.isoformat(), "end": (start + timedelta(hours=1)).isoformat(), "timezone": "Europe/Berlin"}


def regular(*, without=()):
    return [f"{day}T10:00" for day in DATES if day not in without]


def build_begun_series():
    """Return a weekly series whose first two meetings are over in real time, and its dates."""
    start = datetime.now(UTC).replace(second=0, microsecond=0) - timedelta(days=10)
    days = [str(start.date() + timedelta(weeks=week)) for week in range(6)]
    slot = {"start": start.isoformat(), "end": (start + timedelta(hours=1)).isoformat(), "timezone": "UTC"}
    return slot | {"repeat": "weekly", "until": days[-1]}, days


@pytest.fixture
def seminar(book):
    assert book("seminar", FIRST, **SEMINAR).status_code == 201


@pytest.fixture
def change(book):
    return lambda slot=FIRST, *attendees, **fields: book("seminar", slot, *attendees, **SEMINAR | fields)


@pytest.fixture
def move(book):
    def move(day, slot, *attendees, to="moved", **fields):
        return book(to, slot, *attendees, **{"booking": "seminar", "replaces": f"2030-{day}", **fields})

    return move


@pytest.fixture
def agenda(api_request):
    """Return a function that lists a user's past and upcoming meetings as `03-04T10:00`."""

    def agenda(email=ANN):
        items = api_request("GET", f"/users/{email}/meetings?start=2030-01-01&timezone=Europe/Berlin").json()["results"]
        return sorted(meeting["start"][5:16] for item in items for meeting in item["meetings"])

    return agenda


@pytest.fixture
def travel(time_machine):
    """Return a function that sets the clock to a time in Berlin, such as `03-20T12:00`."""
    return lambda time: time_machine.move_to(
        datetime.fromisoformat(f"2030-{time}").replace(tzinfo=ZoneInfo("Europe/Berlin"))
    )


@pytest.fixture
def read(api_request):
    return lambda booking_id="seminar": api_request("GET", f"/bookings/{booking_id}").json()
