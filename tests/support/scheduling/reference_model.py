"""Hypothesis strategies for the domain modules, and a slow, simple model that checks each minute."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import UTC, date, datetime, timedelta
from functools import cache
from itertools import count, groupby, takewhile
from types import MappingProxyType
from typing import NamedTuple
from zoneinfo import ZoneInfo

from hypothesis import strategies as st

from common.domain.timezones import get_timezone

# Offsets with quarters and halves of an hour, and one with seconds. DST changes of half an hour, at midnight,
# a minute past it, and not on the hour; a skipped day; two changes within a week.
ZONES = (
    "Africa/Cairo",
    "Africa/Monrovia",
    "America/Caracas",
    "America/Havana",
    "America/New_York",
    "America/Recife",
    "America/St_Johns",
    "Asia/Kathmandu",
    "Asia/Kolkata",
    "Asia/Pyongyang",
    "Australia/Lord_Howe",
    "Europe/Berlin",
    "Pacific/Apia",
    "Pacific/Chatham",
    "Pacific/Marquesas",
    "UTC",
)
FIRST_YEAR, LAST_YEAR = 1970, 2100
FIRST_MINUTE = 0
LAST_MINUTE = (date(LAST_YEAR + 1, 1, 1) - date(FIRST_YEAR, 1, 1)) // timedelta(minutes=1) - 1
DAY = 24 * 60
SLOTS = 7 * 24
QUARTERS = 4 * SLOTS
ALWAYS = (1 << QUARTERS) - 1  # a week

Run = tuple[int, int, frozenset[str]]


class Attendee(NamedTuple):
    """An attendee, with the fields of the service's Attendee, in order. The week has one bit per slot."""

    email: str
    tz: ZoneInfo
    week: int
    slots: int = SLOTS
    overrides: Mapping[date, int] = MappingProxyType({})
    busy: Sequence[tuple[int, int]] = ()


def minute(text: str) -> int:
    """Return the minutes since 1970 of an RFC 3339 time."""
    return int(datetime.fromisoformat(text).timestamp()) // 60


def local_time(at: int, tz: ZoneInfo) -> datetime:
    """Return the local time at which a minute begins."""
    return datetime.fromtimestamp(at * 60, tz).replace(tzinfo=None, fold=0)


def quarters(tz: ZoneInfo, start: int, end: int) -> list[int]:
    """Return the quarter of the week, 0 to 671, of each minute."""
    local = [datetime.fromtimestamp(at * 60, tz) for at in range(start, end)]
    return [time.weekday() * 96 + time.hour * 4 + time.minute // 15 for time in local]


def is_free(week: int, slot: int, slots: int = SLOTS) -> bool:
    """Return whether a slot is free. The first one is the most significant bit."""
    return bool(week >> (slots - 1 - slot) & 1)


def presence(attendees: Sequence[Attendee], start: int, end: int) -> list[frozenset[str]]:
    """Return who is free in each minute."""
    columns = [free_minutes(attendee, start, end) for attendee in attendees]
    groups: dict[tuple[bool, ...], frozenset[str]] = {}
    for row in set(zip(*columns, strict=True)):
        groups[row] = frozenset(attendee.email for attendee, free in zip(attendees, row, strict=True) if free)
    return [groups[row] for row in zip(*columns, strict=True)]


def free_minutes(attendee: Attendee, start: int, end: int) -> list[bool]:
    """Return whether an attendee is free in each minute: by override, or else by week, and not busy."""
    week = [is_free(attendee.week, quarter * attendee.slots // QUARTERS, attendee.slots) for quarter in range(QUARTERS)]
    days = {day: [is_free(row, quarter, 96) for quarter in range(96)] for day, row in attendee.overrides.items()}
    free = []
    for at, quarter in zip(range(start, end), quarters(attendee.tz, start, end), strict=True):
        row = days.get(datetime.fromtimestamp(at * 60, attendee.tz).date()) if days else None
        free.append(row[quarter % 96] if row else week[quarter])
    for begin, until in attendee.busy:
        inside = range(max(begin, start), min(until, end))
        free[inside.start - start : inside.start - start + len(inside)] = [False] * len(inside)
    return free


def runs(groups: Iterable[frozenset[str]], start: int) -> list[Run]:
    """Return the longest intervals during which the group stays the same."""
    intervals = []
    for group, minutes in groupby(groups):
        end = start + len(list(minutes))
        intervals.append((start, end, group))
        start = end
    return intervals


def meetings(
    free: Sequence[frozenset[str]],
    required: frozenset[str],
    quorum: int,
    duration: int,
    step: int,
    before: int,
    *,
    align: int = 1,
    local_minutes: Sequence[int] = (),
) -> list[Run]:
    """Return the meetings that start before a minute, with those who can stay, by trying each minute.

    `free` has the free attendees of each minute from 0 on, and `local_minutes` the minute of the hour in local time.
    """
    enough = [len(group & required) >= quorum for group in free]
    aligned = [align == 1 or local_minutes[at] % align == 0 for at in range(len(free))]
    stride = next(minutes for minutes in count(step, step) if minutes % align == 0)
    candidates = set()
    for origin in (at for at in range(len(free)) if enough[at]):
        if not origin or not enough[origin - 1] or free[origin] - free[origin - 1]:
            expected = origin
            for at in takewhile(enough.__getitem__, range(origin, len(free))):
                if at >= expected and aligned[at]:
                    candidates.add(at)
                    expected = at + stride
    feasible = []
    for start in sorted(at for at in candidates if at < before and at + duration <= len(free)):
        present = frozenset.intersection(*free[start : start + duration])
        if len(present & required) >= quorum:
            feasible.append((start, start + duration, present))
    return feasible


def can_meet_without(
    blockers: frozenset[str],
    free: Sequence[frozenset[str]],
    quorums: Sequence[tuple[frozenset[str], int]],
    duration: int,
    starts: Iterable[int],
) -> bool:
    """Return whether a meeting is possible at one of the starts, if each blocker lowers their quorums by one.

    `free` has the free attendees of each minute from 0 on.
    """
    for start in starts:
        minutes = free[start : start + duration]
        present = frozenset.intersection(*minutes) if len(minutes) == duration else frozenset()
        if all(len((present - blockers) & members) >= size - len(blockers & members) for members, size in quorums):
            return True
    return False


@cache
def offset_transitions(name: str) -> tuple[int, ...]:
    """Return the minutes at which the UTC offset of a zone changes, in all supported years."""
    tz = get_timezone(name)
    transitions = []
    for before in range(FIRST_MINUTE, LAST_MINUTE - DAY, DAY):
        low, high = before, before + DAY
        if _offset(low, tz) != (after := _offset(high, tz)):
            while high - low > 1:
                middle = (low + high) // 2
                low, high = (low, middle) if _offset(middle, tz) == after else (middle, high)
            transitions.append(high)
    return tuple(transitions)


def _offset(at: int, tz: ZoneInfo) -> object:
    return datetime.fromtimestamp(at * 60, tz).utcoffset()


@st.composite
def dst_transitions(draw: st.DrawFn, names: Sequence[str] = ZONES) -> tuple[ZoneInfo, int]:
    """Draw a zone and a minute at which its UTC offset changes. If it never does, draw the start of a year."""
    name = draw(st.sampled_from(names))
    return get_timezone(name), draw(
        st.sampled_from(offset_transitions(name)) if offset_transitions(name) else year_ends()
    )


def year_ends() -> st.SearchStrategy[int]:
    """Draw the first minute of a year in UTC, except for the first supported year."""
    return st.integers(FIRST_YEAR + 1, LAST_YEAR).map(lambda year: minute(f"{year}-01-01T00:00Z"))


def supported_minutes() -> st.SearchStrategy[int]:
    """Draw a minute of the supported years, except for the first and last days."""
    return st.integers(FIRST_MINUTE + 2 * DAY, LAST_MINUTE - 12 * DAY)


def weeks(slots: int = QUARTERS) -> st.SearchStrategy[int]:
    """Draw weeks: empty, full, alternating, nearly empty, nearly full, or random."""
    every_other = int("10" * (slots // 2), 2)
    few = st.sets(st.integers(0, slots - 1), max_size=6).map(lambda free: sum(1 << slot for slot in free))
    return st.one_of(
        st.sampled_from([0, (1 << slots) - 1, every_other, every_other >> 1]),
        few,
        few.map(lambda week: (1 << slots) - 1 ^ week),
        st.integers(0, (1 << slots) - 1),
    )


@st.composite
def queries(draw: st.DrawFn, max_days: int = 10) -> tuple[list[Attendee], int, int]:
    """Draw one to five attendees, and a window that usually contains, touches or just misses a DST change."""
    tz, change = draw(dst_transitions())
    near = draw(st.sets(st.sampled_from(ZONES), min_size=1, max_size=3))
    others = st.sampled_from([tz, *map(get_timezone, sorted(near))])
    zones = [tz] + [draw(others) for _ in range(draw(st.sampled_from(range(5))))]
    sizes = [draw(st.sampled_from([SLOTS, QUARTERS])) for _ in zones]
    length = draw(st.sampled_from(range(max_days))) * DAY + draw(st.integers(1, DAY))
    # Hypothesis prefers small integers, which would make most windows begin at the change.
    within = draw(st.sampled_from(range(0, length, 60))) + draw(st.integers(0, 59))
    match draw(st.sampled_from(["change"] * 6 + ["edge"] * 2 + ["year", "any"])):
        case "change":
            start = change - within
        case "edge":
            start = change - draw(st.sampled_from([-1, 0, 1, length - 1, length, length + 1]))
        case "year":
            start = draw(year_ends()) - within
        case _:
            start = draw(supported_minutes())
    attendees = [
        Attendee(name, attendee_tz, draw(weeks(size)), size, draw(overrides(start, length)), draw(busy(start, length)))
        for name, attendee_tz, size in zip("abcde", zones, sizes, strict=False)
    ]
    return attendees, start, start + length


def overrides(start: int, length: int) -> st.SearchStrategy[dict[date, int]]:
    """Draw overrides for dates in and around a window, often none."""
    first = datetime.fromtimestamp(start * 60, UTC).date()
    days = st.integers(-2, length // DAY + 2).map(lambda number: first + timedelta(days=number))
    rows = st.sampled_from([0, (1 << 96) - 1, int("0001" * 24, 2)]) | st.integers(0, (1 << 96) - 1)
    return st.just({}) | st.dictionaries(days, rows, max_size=5)


def busy(start: int, length: int) -> st.SearchStrategy[list[tuple[int, int]]]:
    """Draw sorted, separate busy intervals in and around a window, often none."""
    minutes = st.integers(start - DAY, start + length + DAY)
    boundaries = st.sets(minutes, max_size=12).map(sorted)
    return st.just([]) | boundaries.map(lambda points: list(zip(points[::2], points[1::2], strict=False)))
