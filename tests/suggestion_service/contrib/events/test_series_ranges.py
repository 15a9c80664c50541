"""The ranges of a weekly poll, also compared with a search of every quarter hour."""

import random
from collections.abc import Callable, Mapping
from datetime import UTC, date, datetime, timedelta
from typing import Any, NamedTuple
from zoneinfo import ZoneInfo

import pytest
import requests
from rest_framework.test import APIClient

from common.domain.week import DAYS
from tests.support.servers import Service

BERLIN = ZoneInfo("Europe/Berlin")
QUARTER, DAY, WEEK = timedelta(minutes=15), timedelta(days=1), timedelta(weeks=1)
# Each has a DST change in New York, and one in Berlin on another date.
SPRING, AUTUMN = (date(2030, 3, 4), date(2030, 4, 9)), (date(2030, 10, 14), date(2030, 11, 12))
BUSY, IF_NEEDED, FREE = "busy", "if needed", "free"


class Guest(NamedTuple):
    """A response: the state of each hour that is not busy, by weekday and hour."""

    hours: Mapping[tuple[str, int], str]
    timezone: str = BERLIN.key

    def get_state(self, time: datetime) -> str:
        local = time.astimezone(ZoneInfo(self.timezone))
        return self.hours.get((DAYS[local.weekday()], local.hour), BUSY)


def mark(day: str, start: int, end: int, state: str = FREE) -> dict[tuple[str, int], str]:
    return {(day, hour): state for hour in range(start, end)}


Suggest = Callable[..., list[tuple[datetime, datetime]]]


@pytest.fixture
def suggest_ranges(client: APIClient, availability: Service, users: Service) -> Suggest:
    """Return a function that creates a poll of the whole week with these guests, and returns its weekly ranges."""

    def suggest_ranges(guests: list[Guest], window: tuple[date, date] = SPRING, **params: Any) -> Any:
        poll = {"title": "Practice", "timezone": BERLIN.key, "weekdays": DAYS, "start": "00:00", "end": "24:00"}
        event = requests.post(f"{users.url}/events", json=poll, timeout=30).json()["id"]
        for number, guest in enumerate(guests):
            intervals = [
                {"day": day, "start": f"{hour:02}:00", "end": f"{hour + 1:02}:00", "if_needed": state == IF_NEEDED}
                for (day, hour), state in guest.hours.items()
            ]
            body = {"timezone": guest.timezone, "intervals": intervals}
            saved = requests.put(f"{users.url}/events/{event}/people/Guest{number}", json=body, timeout=30)
            assert saved.status_code == 201, saved.text
        query = {
            "event": event,
            "repeat": "weekly",
            "stretches": True,
            "limit": 7,
            "start": window[0],
            "end": window[1],
        }
        suggestions = client.get("/suggestions", query | params).json()["suggestions"]
        return [tuple(datetime.fromisoformat(series[side]) for side in ("start", "end")) for series in suggestions]

    return suggest_ranges


def format_ranges(ranges: list[tuple[datetime, datetime]]) -> list[str]:
    return [f"{start:%a %H:%M} to {end:%a %H:%M}" for start, end in ranges]


def test_range_ends_where_someone_can_come_only_if_needed(suggest_ranges: Suggest) -> None:
    ann = Guest(mark("monday", 9, 17))
    dora = Guest(mark("monday", 9, 10) | mark("monday", 10, 17, IF_NEEDED))

    assert format_ranges(suggest_ranges([ann, dora])) == ["Mon 09:00 to Mon 10:00"]


def test_range_ends_where_a_later_date_needs_someones_if_needed_hours(suggest_ranges: Suggest) -> None:
    """For three weeks in March, noon in New York is 17:00 in Berlin instead of 18:00."""
    ann = Guest(mark("monday", 15, 19))
    dora = Guest(mark("monday", 9, 12) | mark("monday", 12, 17, IF_NEEDED), "America/New_York")

    assert format_ranges(suggest_ranges([ann, dora])) == ["Mon 15:00 to Mon 17:00"]


@pytest.mark.parametrize("window", [SPRING, AUTUMN], ids=["spring", "autumn"])
def test_range_keeps_its_local_times_in_the_night_of_a_dst_change(
    suggest_ranges: Suggest, window: tuple[date, date]
) -> None:
    owl = Guest(mark("saturday", 18, 24) | mark("sunday", 0, 6))

    assert format_ranges(suggest_ranges([owl], window)) == ["Sat 18:00 to Sun 06:00"]


def draw_guest(rng: random.Random) -> Guest:
    """Return a guest with blocks of one to eight hours in each state."""
    states: list[str] = []
    while len(states) < 7 * 24:
        states += rng.choices([BUSY, IF_NEEDED, FREE], weights=[1, 2, 3]) * rng.randint(1, 8)
    week = [(day, hour) for day in DAYS for hour in range(24)]
    hours = {hour: state for hour, state in zip(week, states, strict=False) if state != BUSY}
    return Guest(hours, rng.choice([BERLIN.key, BERLIN.key, "America/New_York", "Asia/Kolkata"]))


class Attendance(NamedTuple):
    """Who can attend a meeting, by their position among the guests, and how many of them only if needed."""

    present: frozenset[int]
    if_needed_count: int


def search(
    guests: list[Guest], window: tuple[date, date], duration: timedelta, local_start: datetime
) -> dict[int, Attendance]:
    """Return the attendance of the weekly series that has this local start, by the number of weeks after it."""
    first, end = (datetime(day.year, day.month, day.day, tzinfo=BERLIN) for day in window)
    meetings = {}
    for weeks in range(-6, 7):
        local = local_start + weeks * WEEK
        start = local.replace(tzinfo=BERLIN).astimezone(UTC)
        exists = start.astimezone(BERLIN).replace(tzinfo=None) == local
        if exists and first <= start and start + duration <= end:
            times = [start + number * QUARTER for number in range(duration // QUARTER)]
            states = [{guest.get_state(time) for time in times} for guest in guests]
            present = frozenset(number for number, own in enumerate(states) if BUSY not in own)
            meetings[weeks] = Attendance(present, sum(IF_NEEDED in states[number] for number in present))
    return meetings


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(1, 30))])
def test_ranges_are_those_of_a_search_of_every_quarter_hour(suggest_ranges: Suggest, seed: int) -> None:
    rng = random.Random(seed)
    guests = [draw_guest(rng) for _ in range(rng.randint(1, 4))]
    window, minutes = rng.choice([SPRING, AUTUMN]), rng.choice([30, 60, 90])
    duration = timedelta(minutes=minutes)

    ranges = suggest_ranges(guests, window, duration=minutes)

    assert ranges
    for start, end in ranges:
        local_start = start.replace(tzinfo=None)
        midnight = local_start.replace(hour=0, minute=0)
        best = search(guests, window, duration, local_start)
        for number in range(DAY // QUARTER):  # no start of that day suits the same attendees better
            other = search(guests, window, duration, midnight + number * QUARTER)
            if other.keys() == best.keys() and all(other[week].present == best[week].present for week in best):
                assert sum(item.if_needed_count for item in other.values()) >= sum(
                    item.if_needed_count for item in best.values()
                )
        expected_end = local_start + duration
        while expected_end - local_start <= DAY:
            later = search(guests, window, duration, expected_end + QUARTER - duration)
            if any(later[week] != best[week] for week in later.keys() & best.keys()):
                break
            expected_end += QUARTER
        else:
            expected_end = max(midnight + DAY, local_start + duration)
        assert end.replace(tzinfo=None) == expected_end, f"from {start}"
