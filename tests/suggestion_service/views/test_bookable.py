"""Exactly the suggested meetings can be booked: random queries, compared with random bookings."""

import os
from datetime import datetime, timedelta
from random import Random
from typing import Any

import pytest
import redis
import requests
from hypothesis import given, settings
from hypothesis import strategies as st

from common.domain.timezones import EPOCH, MINUTE, format_rfc3339, from_local, get_timezone
from common.domain.week import DAYS
from tests.support.api.contract import CheckedClient
from tests.support.system.servers import Service
from tests.support.users.factories import ALWAYS, create_user, email

pytestmark = pytest.mark.long

ZONES = ["Europe/Berlin", "America/New_York", "Australia/Lord_Howe"]
ATTENDEES, ROOMS = [email(name) for name in ("ann", "ben", "cleo")], [email(name) for name in ("red", "blue", "old")]
CHANGES = ["2030-03-09", "2030-03-30", "2030-04-06"]  # before the DST change in each zone
BERLIN = get_timezone("Europe/Berlin")
QUARTER = timedelta(minutes=15)
OFFICES = 15  # each takes some dozens of requests


class Office:
    """Random attendees, rooms and bookings, and a client that queries and books."""

    def __init__(self, users: Service, random: Random) -> None:
        with redis.Redis.from_url(os.environ["REDIS_URL"]) as connection:
            connection.flushdb()
        self.users, self.random = users, random
        self.client = CheckedClient(raise_request_exception=False)
        for item in [*ATTENDEES, *ROOMS]:
            begin = random.randint(0, 10)
            hours = ALWAYS if random.random() < 0.3 else [f"{day} {begin:02}:15-{begin + 12:02}" for day in DAYS]
            create_user(users.url, item.partition("@")[0], *hours, timezone=random.choice(ZONES))
        for number in range(random.randint(0, 6)):
            self.book(f"other-{number}", self.draw_time(), random.sample([*ATTENDEES, *ROOMS], 2), if_free=False)
        busy = {"kind": "busy", "intervals": [self.draw_time() for _ in range(3)]}
        assert requests.put(f"{users.url}/users/{ATTENDEES[0]}/calendars/own", json=busy, timeout=30).ok
        series = {"repeat": "weekly", "until": "2030-04-20", "timezone": "Europe/Berlin"}
        self.own = self.draw_time() | random.choice([series, {}])
        self.book("own", self.own, [*ATTENDEES, ROOMS[0]], if_free=False)

    def draw_time(self) -> dict[str, str]:
        """Return a time near one of the DST changes."""
        start = (
            datetime.fromisoformat(f"{self.random.choice(CHANGES)}T00:00Z") + self.random.randrange(3 * 96) * QUARTER
        )
        return {"start": start.isoformat(), "end": (start + self.random.randint(1, 12) * QUARTER).isoformat()}

    def book(self, name: str, time: dict[str, Any], attendees: list[str], **extra: Any) -> requests.Response:
        body = {"title": "Meeting", "attendees": attendees, **time, **extra}
        return requests.put(f"{self.users.url}/bookings/{name}", json=body, timeout=30)

    def send_query(self, **query: Any) -> Any:
        response = self.client.post("/suggestions", {"timezone": "Europe/Berlin", **query}, format="json")
        assert response.status_code == 200, response.content
        return response.json()["suggestions"]

    def undo_booking(self, name: str) -> None:
        """Delete a booking or, if the query reschedules it, restore its original time."""
        if name == "own":
            self.book("own", self.own, [*ATTENDEES, ROOMS[0]], if_free=False)
        else:
            requests.delete(f"{self.users.url}/bookings/{name}", timeout=30)


@settings(max_examples=OFFICES)
@given(st.integers(0, 2**32))
def test_meeting_is_offered_if_it_can_be_booked(users: Any, availability: Any, seed: int) -> None:
    random = Random(seed)
    office = Office(users, random)
    day, minutes = datetime.fromisoformat(random.choice(CHANGES)), random.choice([15, 60, 90, 1440])
    common = {"buffer": random.choice([0, 15, 240, 660, 1440])} | random.choice([{}, {"booking": "own"}])
    window = {"start": f"{day.date()}", "end": f"{day.date() + timedelta(days=3)}"}
    offers = office.send_query(attendees=ATTENDEES, duration=minutes, step=15, align=15, limit=500, **window, **common)
    offered = {item["start"] for item in offers}

    first, last = (from_local(day + timedelta(days=number), BERLIN) for number in (0, 3))
    begins = [*range(first, last - minutes + 1, 15)]
    chosen = [(datetime.fromisoformat(item) - EPOCH) // MINUTE for item in offered]
    for begin in random.sample(begins, 8) + random.sample(chosen, min(len(chosen), 4)):
        time = {"start": format_rfc3339(begin, BERLIN), "end": format_rfc3339(begin + minutes, BERLIN)}
        is_moved = "booking" in common and "repeat" not in office.own  # the dates of a series stay busy
        name = random.choice(["own", "new"]) if is_moved else "new"
        booked = office.book(name, time, ATTENDEES, **(common if is_moved else {"buffer": common["buffer"]}))
        assert booked.ok == (time["start"] in offered), (time, booked.text)
        office.undo_booking(name)


@settings(max_examples=OFFICES)
@given(st.integers(0, 2**32))
def test_series_is_offered_with_the_dates_that_attendees_miss(users: Any, availability: Any, seed: int) -> None:
    random = Random(seed)
    office = Office(users, random)
    common = {"buffer": random.choice([0, 15, 240, 660])} | random.choice([{}, {"booking": "own"}])
    pools = [{"attendees": ROOMS, "min_attendees": random.choice([1, 1, 2])}]
    query = {
        "repeat": random.choice(["weekly", "fortnightly", "monthly"]),
        "duration": random.choice([30, 60, 1440]),
    }
    query |= {"start": "2030-03-04", "end": "2030-04-20", "attendees": ATTENDEES, "limit": 14}
    offers = office.send_query(**query, **common, **random.choice([{}, {"pools": pools}]))

    for offer in random.sample(offers, min(6, len(offers))):
        rooms = [item for item in offer["available"] if item in ROOMS]
        series = {name: offer[name] for name in ("start", "end", "until", "skipped")}
        series |= {"repeat": query["repeat"], "timezone": "Europe/Berlin"}
        absences = {item: days for item, days in offer["absences"].items() if item in ATTENDEES}
        name = random.choice(["own", "new"]) if "booking" in common else "new"
        booked = office.book(name, series, [*ATTENDEES, *rooms], **common)
        assert booked.json().get("absences", {}) == absences, (offer, booked.text)
        assert booked.ok == (not absences)
        if free := [item for item in ATTENDEES if item not in absences]:
            office.undo_booking(name)
            assert office.book(name, series, [*free, *rooms], **common).ok
        office.undo_booking(name)
