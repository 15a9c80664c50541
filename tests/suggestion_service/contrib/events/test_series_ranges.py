"""The ranges of a poll's series, compared with a search of every quarter hour, and with what scheduling books."""

import random
from collections.abc import Callable, Mapping
from datetime import UTC, date, datetime, timedelta
from itertools import product
from typing import Any, NamedTuple
from zoneinfo import ZoneInfo

import pytest
import requests
from rest_framework.test import APIClient

from common.domain.week import DAYS
from tests.support.calendars.series_readers import read_with_dateutil
from tests.support.system.servers import Service

BERLIN = ZoneInfo("Europe/Berlin")
QUARTER, DAY, WEEK = timedelta(minutes=15), timedelta(days=1), timedelta(weeks=1)
# Each has a DST change in New York, and one in Berlin on another date.
SPRING, AUTUMN = (date(2030, 3, 4), date(2030, 4, 9)), (date(2030, 10, 14), date(2030, 11, 12))
# In both, the day after a month's first Thursday, for example, is not always its first Friday.
SPRING_MONTHS, AUTUMN_MONTHS = (date(2030, 2, 1), date(2030, 6, 1)), (date(2030, 9, 1), date(2031, 1, 1))
WHOLE_DAY, OVERNIGHT = (0, 24), (19, 4)
BUSY, IF_NEEDED, FREE = "busy", "if needed", "free"


class Guest(NamedTuple):
    """An answer: the state of each hour that is not busy, by weekday and hour."""

    hours: Mapping[tuple[str, int], str]
    timezone: str = BERLIN.key

    def get_state(self, time: datetime) -> str:
        local = time.astimezone(ZoneInfo(self.timezone))
        return self.hours.get((DAYS[local.weekday()], local.hour), BUSY)


def mark(day: str, start: int, end: int, state: str = FREE) -> dict[tuple[str, int], str]:
    return {(day, hour): state for hour in range(start, end)}


class Attendance(NamedTuple):
    """Who can attend a meeting, by their position among the guests, and how many of them only if needed."""

    present: frozenset[int]
    if_needed_count: int


class Poll:
    """A poll in Berlin about the same hours of every weekday, which these guests have answered."""

    def __init__(self, users: Service, guests: list[Guest], hours: tuple[int, int] = WHOLE_DAY) -> None:
        self.guests = guests
        start, end = hours
        self.hours = {hour % 24 for hour in range(start, end if start < end else end + 24)}
        fields = {"timezone": BERLIN.key, "weekdays": DAYS, "start": f"{start:02}:00", "end": f"{end:02}:00"}
        created = requests.post(f"{users.url}/events", json={"title": "Practice", **fields}, timeout=30).json()
        self.id, self.key, self.url = created["id"], created["key"], f"{users.url}/events/{created['id']}"
        for number, guest in enumerate(guests):
            intervals = [
                {"day": day, "start": f"{hour:02}:00", "end": f"{hour + 1:02}:00", "if_needed": state == IF_NEEDED}
                for (day, hour), state in guest.hours.items()
            ]
            body = {"timezone": guest.timezone, "intervals": intervals}
            saved = requests.put(f"{self.url}/people/Guest{number}", json=body, timeout=30)
            assert saved.status_code == 201, saved.text

    def get_attendance(self, start: datetime, duration: timedelta) -> Attendance:
        times = [start + number * QUARTER for number in range(duration // QUARTER)]
        if any(time.astimezone(BERLIN).hour not in self.hours for time in times):
            return Attendance(frozenset(), 0)
        states = [{guest.get_state(time) for time in times} for guest in self.guests]
        present = frozenset(number for number, own in enumerate(states) if BUSY not in own)
        return Attendance(present, sum(IF_NEEDED in states[number] for number in present))

    def schedule(self, start: datetime, duration: timedelta, repeat: str, until: date) -> list[datetime]:
        """Schedule a series, and return the starts that its calendar feed shows."""
        body = {
            "start": start.isoformat(),
            "end": (start + duration).isoformat(),
            "repeat": repeat,
            "until": str(until),
        }
        saved = requests.put(f"{self.url}/slot", json=body, headers={"Authorization": f"Bearer {self.key}"}, timeout=30)
        assert saved.ok, saved.text
        feed = requests.get(self.url, params={"format": "ics"}, timeout=30).text
        return [datetime.fromtimestamp(seconds, UTC) for seconds in read_with_dateutil(feed)]


Suggest = Callable[..., list[tuple[datetime, datetime]]]


@pytest.fixture
def suggest_ranges(client: APIClient, availability: Service) -> Suggest:
    """Return a function that returns the ranges of a poll: by default, the weekly ones."""

    def suggest_ranges(poll: Poll, window: tuple[date, date] = SPRING, **params: Any) -> Any:
        start, end = window
        query = {"event": poll.id, "repeat": "weekly", "stretches": True, "limit": 7, "start": start, "end": end}
        suggestions = client.get("/suggestions", query | params).json()["suggestions"]
        return [tuple(datetime.fromisoformat(series[side]) for side in ("start", "end")) for series in suggestions]

    return suggest_ranges


def format_ranges(ranges: list[tuple[datetime, datetime]]) -> list[str]:
    return [f"{start:%a %H:%M} to {end:%a %H:%M}" for start, end in ranges]


def test_range_ends_where_someone_can_come_only_if_needed(users: Service, suggest_ranges: Suggest) -> None:
    ann = Guest(mark("monday", 9, 17))
    dora = Guest(mark("monday", 9, 10) | mark("monday", 10, 17, IF_NEEDED))

    assert format_ranges(suggest_ranges(Poll(users, [ann, dora]))) == ["Mon 09:00 to Mon 10:00"]


def test_range_ends_where_a_later_date_needs_someones_if_needed_hours(users: Service, suggest_ranges: Suggest) -> None:
    """For three weeks in March, noon in New York is 17:00 in Berlin instead of 18:00."""
    ann = Guest(mark("monday", 15, 19))
    dora = Guest(mark("monday", 9, 12) | mark("monday", 12, 17, IF_NEEDED), "America/New_York")

    assert format_ranges(suggest_ranges(Poll(users, [ann, dora]))) == ["Mon 15:00 to Mon 17:00"]


@pytest.mark.parametrize("window", [SPRING, AUTUMN], ids=["spring", "autumn"])
def test_range_keeps_its_local_times_in_the_night_of_a_dst_change(
    users: Service, suggest_ranges: Suggest, window: tuple[date, date]
) -> None:
    owl = Guest(mark("saturday", 18, 24) | mark("sunday", 0, 6))

    assert format_ranges(suggest_ranges(Poll(users, [owl]), window)) == ["Sat 18:00 to Sun 06:00"]


def draw_guest(rng: random.Random) -> Guest:
    """Return a guest with blocks of one to eight hours in each state."""
    states: list[str] = []
    while len(states) < 7 * 24:
        states += rng.choices([BUSY, IF_NEEDED, FREE], weights=[1, 2, 3]) * rng.randint(1, 8)
    week = [(day, hour) for day in DAYS for hour in range(24)]
    hours = {hour: state for hour, state in zip(week, states, strict=False) if state != BUSY}
    return Guest(hours, rng.choice([BERLIN.key, BERLIN.key, "America/New_York", "Asia/Kolkata"]))


def to_local(time: datetime) -> datetime:
    return time.astimezone(BERLIN).replace(tzinfo=None)


def is_skipped_by_dst(local: datetime) -> bool:
    return to_local(local.replace(tzinfo=BERLIN).astimezone(UTC)) != local


class Case(NamedTuple):
    """A random poll and a query for its series."""

    poll: Poll
    repeat: str
    window: tuple[date, date]
    duration: timedelta

    def search(self, local_start: datetime) -> dict[int, Attendance]:
        """Return the attendance of the series that has this local start, by the number of weeks after it."""
        first, end = (datetime(day.year, day.month, day.day, tzinfo=BERLIN) for day in self.window)
        meetings = {}
        for weeks in range(-18, 19):
            local = local_start + weeks * WEEK
            start = local.replace(tzinfo=BERLIN).astimezone(UTC)
            is_series_date = self.repeat == "weekly" or (local.day - 1) // 7 == (local_start.day - 1) // 7
            if is_series_date and not is_skipped_by_dst(local) and first <= start and start + self.duration <= end:
                meetings[weeks] = self.poll.get_attendance(start, self.duration)
        return meetings

    def compute_range_end(self, local_start: datetime) -> datetime:
        next_midnight = local_start.replace(hour=0, minute=0) + DAY
        best = self.search(local_start)
        end = local_start + self.duration
        while end - local_start <= DAY:
            later = self._replace(repeat="weekly").search(end + QUARTER - self.duration)
            if any(later[week] != best[week] for week in later.keys() & best.keys()):
                break
            end += QUARTER
        else:
            end = max(next_midnight, local_start + self.duration)
        return min(end, next_midnight - QUARTER + self.duration) if self.repeat == "monthly" else end


@pytest.fixture(params=list(product(["weekly", "monthly"], [WHOLE_DAY, OVERNIGHT])), ids=str)
def case(request: pytest.FixtureRequest, users: Service, seed: int) -> Case:
    repeat, hours = request.param
    rng = random.Random(f"{seed} {repeat} {hours}")
    poll = Poll(users, [draw_guest(rng) for _ in range(rng.randint(1, 4))], hours)
    window = rng.choice([SPRING, AUTUMN] if repeat == "weekly" else [SPRING_MONTHS, AUTUMN_MONTHS])
    return Case(poll, repeat, window, timedelta(minutes=rng.choice([30, 60, 90])))


@pytest.fixture
def ranges(case: Case, suggest_ranges: Suggest) -> list[tuple[datetime, datetime]]:
    ranges = suggest_ranges(case.poll, case.window, duration=case.duration.seconds // 60, repeat=case.repeat)
    assert ranges
    return ranges


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(1, 12))])
def test_ranges_are_those_of_a_search_of_every_quarter_hour(case: Case, ranges: Any) -> None:
    for start, end in ranges:
        local_start = to_local(start)
        midnight = local_start.replace(hour=0, minute=0)
        best = case.search(local_start)
        for number in range(DAY // QUARTER):  # no start of that day suits the same attendees better
            other = case.search(midnight + number * QUARTER)
            if other.keys() == best.keys() and all(other[week].present == best[week].present for week in best):
                assert sum(item.if_needed_count for item in other.values()) >= sum(
                    item.if_needed_count for item in best.values()
                )
        assert to_local(end) == case.compute_range_end(local_start), f"from {start}"


@pytest.mark.long
@pytest.mark.parametrize("seed", range(3))
def test_each_start_of_a_range_books_what_the_range_promises(case: Case, ranges: Any) -> None:
    poll, repeat, (_, window_end), duration = case
    until = window_end - 2 * DAY  # a meeting in that night still ends within the window
    for start, end in ranges:
        promised = case.search(to_local(start))
        for number in range((end - start - duration) // QUARTER + 1):
            offered = start + number * QUARTER
            booked_starts = poll.schedule(offered, duration, repeat, until)
            promised_starts = [to_local(offered) + weeks * WEEK for weeks in promised if weeks >= 0]
            expected = {local for local in promised_starts if local.date() <= until and not is_skipped_by_dst(local)}
            assert expected <= set(map(to_local, booked_starts))
            for booked in booked_starts:
                weeks = round((booked - offered) / WEEK)
                if not is_skipped_by_dst(to_local(start) + weeks * WEEK):  # a range says nothing about that date
                    assert poll.get_attendance(booked, duration) == promised.get(weeks), f"{offered} books {booked}"
