"""What is offered can be booked, and nothing else: random questions, compared with random bookings."""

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
from tests.support.contract import CheckedClient
from tests.support.factories import ALWAYS, create_user, email
from tests.support.servers import Service

pytestmark = pytest.mark.long

ZONES = ["Europe/Berlin", "America/New_York", "Australia/Lord_Howe"]
PEOPLE, ROOMS = [email(name) for name in ("ann", "ben", "cleo")], [email(name) for name in ("red", "blue", "old")]
CHANGES = ["2030-03-09", "2030-03-30", "2030-04-06"]  # before the clocks change in each zone
BERLIN = get_timezone("Europe/Berlin")
QUARTER = timedelta(minutes=15)
OFFICES = 15  # each takes some dozens of requests


class Office:
    """Random people, rooms and bookings, and a program that asks and books."""

    def __init__(self, users: Service, random: Random) -> None:
        with redis.Redis.from_url(os.environ["REDIS_URL"]) as connection:
            connection.flushdb()
        self.users, self.random = users, random
        self.client = CheckedClient(raise_request_exception=False)
        for each in [*PEOPLE, *ROOMS]:
            begin = random.randint(0, 10)
            hours = ALWAYS if random.random() < 0.3 else [f"{day} {begin:02}:15-{begin + 12:02}" for day in DAYS]
            create_user(users.url, each.partition("@")[0], *hours, timezone=random.choice(ZONES))
        for number in range(random.randint(0, 6)):
            self.book(f"other-{number}", self.draw_time(), random.sample([*PEOPLE, *ROOMS], 2), if_free=False)
        busy = {"kind": "busy", "intervals": [self.draw_time() for _ in range(3)]}
        assert requests.put(f"{users.url}/users/{PEOPLE[0]}/calendars/own", json=busy, timeout=30).ok
        series = {"repeat": "weekly", "until": "2030-04-20", "timezone": "Europe/Berlin"}
        self.own = self.draw_time() | random.choice([series, {}])
        self.book("own", self.own, [*PEOPLE, ROOMS[0]], if_free=False)

    def draw_time(self) -> dict[str, str]:
        """Return a time near one of the clock changes."""
        start = (
            datetime.fromisoformat(f"{self.random.choice(CHANGES)}T00:00Z") + self.random.randrange(3 * 96) * QUARTER
        )
        return {"start": start.isoformat(), "end": (start + self.random.randint(1, 12) * QUARTER).isoformat()}

    def book(self, name: str, time: dict[str, Any], people: list[str], **more: Any) -> requests.Response:
        body = {"title": "Meeting", "attendees": people, **time, **more}
        return requests.put(f"{self.users.url}/bookings/{name}", json=body, timeout=30)

    def ask(self, **question: Any) -> Any:
        answer = self.client.post("/suggestions", {"timezone": "Europe/Berlin", **question}, format="json")
        assert answer.status_code == 200, answer.content
        return answer.json()["suggestions"]

    def forget(self, name: str) -> None:
        """Undo a booking. That of the question is as it was before."""
        if name == "own":
            self.book("own", self.own, [*PEOPLE, ROOMS[0]], if_free=False)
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
    offers = office.ask(attendees=PEOPLE, duration=minutes, step=15, align=15, limit=500, **window, **common)
    offered = {each["start"] for each in offers}

    first, last = (from_local(day + timedelta(days=number), BERLIN) for number in (0, 3))
    begins = [*range(first, last - minutes + 1, 15)]
    chosen = [(datetime.fromisoformat(each) - EPOCH) // MINUTE for each in offered]
    for begin in random.sample(begins, 8) + random.sample(chosen, min(len(chosen), 4)):
        time = {"start": format_rfc3339(begin, BERLIN), "end": format_rfc3339(begin + minutes, BERLIN)}
        name = random.choice(["own", "new"]) if "booking" in common else "new"
        booked = office.book(name, time, PEOPLE, **common)
        assert booked.ok == (time["start"] in offered), (time, booked.text)
        office.forget(name)


@settings(max_examples=OFFICES)
@given(st.integers(0, 2**32))
def test_series_is_offered_with_the_dates_that_people_miss(users: Any, availability: Any, seed: int) -> None:
    random = Random(seed)
    office = Office(users, random)
    common = {"buffer": random.choice([0, 15, 240, 660])} | random.choice([{}, {"booking": "own"}])
    pools = [{"attendees": ROOMS, "min_attendees": random.choice([1, 1, 2])}]
    question = {
        "repeat": random.choice(["weekly", "fortnightly", "monthly"]),
        "duration": random.choice([30, 60, 1440]),
    }
    question |= {"start": "2030-03-04", "end": "2030-04-20", "attendees": PEOPLE, "limit": 14}
    offers = office.ask(**question, **common, **random.choice([{}, {"pools": pools}]))

    for offer in random.sample(offers, min(6, len(offers))):
        rooms = [each for each in offer["available"] if each in ROOMS]
        series = {name: offer[name] for name in ("start", "end", "until", "skipped")}
        series |= {"repeat": question["repeat"], "timezone": "Europe/Berlin"}
        absences = {each: days for each, days in offer["absences"].items() if each in PEOPLE}
        name = random.choice(["own", "new"]) if "booking" in common else "new"
        booked = office.book(name, series, [*PEOPLE, *rooms], **common)
        assert booked.json().get("absences", {}) == absences, (offer, booked.text)
        assert booked.ok == (not absences)
        if free := [each for each in PEOPLE if each not in absences]:
            office.forget(name)
            assert office.book(name, series, [*free, *rooms], **common).ok
        office.forget(name)
