"""Compares recurring events with a slow day-by-day reference implementation."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from common.domain import timezones
from common.domain.timezones import EPOCH, MINUTE
from tests.support.calendars.calendar_files import ANN, calendar, event
from tests.support.calendars.recurrence_checks import DAYS, UTC_ZONE, assert_busy, covered_minutes, format_value
from tests.support.scheduling.reference_model import ZONES, local_time, offset_transitions
from user_service.contrib.calendars.sandbox.recurrence import compute_busy_times
from user_service.contrib.calendars.sandbox.reduction import extract_calendars

pytestmark = pytest.mark.long

EXPANDED_DAYS = 120
# In these time zones, a transition skips a day or the first hour of one. All offsets are whole hours.
USER_ZONES = ("Africa/Cairo", "America/Havana", "America/New_York", "Europe/Berlin", "Pacific/Apia")


@dataclass
class Rule:
    """A recurrence rule. Its start is the first occurrence."""

    start: datetime
    frequency: str
    interval: int = 1
    days: frozenset[int] = frozenset()
    nth: int = 0
    first_day: int = 0
    count: int = 0
    until: date | None = None
    excluded: set[date] = field(default_factory=set)
    moved: dict[date, datetime] = field(default_factory=dict)

    def format_rrule(self) -> str:
        by_day = ",".join(DAYS[day] for day in sorted(self.days))
        parts = {
            "FREQ": self.frequency,
            "INTERVAL": self.interval if self.interval > 1 else "",
            "BYDAY": f"{self.nth}{DAYS[self.start.weekday()]}" if self.nth else by_day,
            "WKST": DAYS[self.first_day] if self.first_day else "",
            "COUNT": self.count or "",
            "UNTIL": self.until.strftime("%Y%m%d") if self.until else "",
        }
        return "RRULE:" + ";".join(f"{name}={value}" for name, value in parts.items() if value)

    def iter_days(self) -> Iterator[date]:
        """Yield the days of all occurrences, excluded and moved ones included."""
        occurrences = 0
        for ahead in range(EXPANDED_DAYS):
            day = self.start.date() + timedelta(ahead)
            if (self.until and day > self.until) or (self.count and occurrences == self.count):
                return
            if self._occurs_on(day):
                occurrences += 1
                yield day

    def _occurs_on(self, day: date) -> bool:
        first = self.start.date()
        if self.frequency == "DAILY":
            return (day - first).days % self.interval == 0 and (not self.days or day.weekday() in self.days)
        if self.frequency == "WEEKLY":
            weeks = (self._week_start(day) - self._week_start(first)).days // 7
            return weeks % self.interval == 0 and day.weekday() in (self.days or {first.weekday()})
        months = 12 * (day.year - first.year) + day.month - first.month
        if months % (self.interval * (12 if self.frequency == "YEARLY" else 1)):
            return False
        if not self.nth:
            return day.day == first.day
        is_nth_weekday = (day + timedelta(7)).month != day.month if self.nth < 0 else (day.day - 1) // 7 == self.nth - 1
        return day.weekday() == first.weekday() and is_nth_weekday

    def _week_start(self, day: date) -> date:
        return day - timedelta((day.weekday() - self.first_day) % 7)


@st.composite
def rules(draw: st.DrawFn, zone: str) -> Rule:
    """Draw rules with occurrences around a DST transition, if the time zone has any."""
    around = local_time(draw(st.sampled_from(offset_transitions(zone) or (29_900_000,))), timezones.get_timezone(zone))
    start = around + timedelta(draw(st.integers(-80, 3)), minutes=draw(st.integers(-180, 180)))
    rule = Rule(start.replace(second=0), draw(st.sampled_from(["DAILY", "WEEKLY", "MONTHLY", "YEARLY"])))
    rule.interval = draw(st.integers(1, 3))
    if rule.frequency in ("DAILY", "WEEKLY"):
        rule.days = draw(st.sets(st.integers(0, 6)).map(lambda days: frozenset(days and {*days, start.weekday()})))
        rule.first_day = draw(st.sampled_from([0, 6])) if rule.frequency == "WEEKLY" else 0
    elif rule.frequency == "MONTHLY":
        from_start = (start.day - 1) // 7 + 1
        is_last = (start + timedelta(7)).month != start.month
        rule.nth = draw(st.sampled_from([0, from_start, *([-1] if is_last else [])]))
    ends = draw(st.sampled_from(["never", "count", "until"]))
    rule.count = draw(st.integers(1, 40)) if ends == "count" else 0
    rule.until = start.date() + timedelta(draw(st.integers(0, 90))) if ends == "until" else None
    days = list(rule.iter_days())
    rule.excluded = draw(st.sets(st.sampled_from(days), max_size=3))
    for day in draw(st.sets(st.sampled_from(days), max_size=2)) - rule.excluded:
        moved = datetime.combine(day, rule.start.time()) + timedelta(minutes=draw(st.integers(-3000, 3000)))
        rule.moved[day] = moved
    return rule


def window(rule: Rule) -> tuple[int, int]:
    """Return the minutes to compare, without the outer days: occurrences may have moved beyond them."""
    first = (rule.start.replace(tzinfo=UTC) - EPOCH) // MINUTE
    return first + 10 * 24 * 60, first + (EXPANDED_DAYS - 10) * 24 * 60


@given(st.data(), st.sampled_from(ZONES), st.integers(1, 4000), st.booleans())
def test_timed_series_match_the_reference(data: st.DataObject, zone: str, length: int, has_end: bool) -> None:
    rule = data.draw(rules(zone))
    where, at = timezones.get_timezone(zone), rule.start.time()
    # In UTC, because local times are ambiguous when DST ends.
    finish = (rule.start.replace(tzinfo=where).astimezone(UTC) + length * MINUTE).strftime("%Y%m%dT%H%M%SZ")
    size = f"DTEND:{finish}" if has_end else f"DURATION:PT{length}M"
    content = calendar(
        event(
            f"DTSTART;TZID={zone}:{format_value(rule.start)}",
            size,
            rule.format_rrule(),
            *(f"EXDATE;TZID={zone}:{format_value(datetime.combine(day, at))}" for day in rule.excluded),
        ),
        *(
            event(
                f"RECURRENCE-ID;TZID={zone}:{format_value(datetime.combine(day, at))}",
                f"DTSTART;TZID={zone}:{format_value(moved)}",
                "DURATION:PT7M",
            )
            for day, moved in rule.moved.items()
        ),
    )
    start, end = window(rule)

    unchanged = [datetime.combine(day, at) for day in rule.iter_days() if day not in {*rule.excluded, *rule.moved}]
    expected = {minute for begin in unchanged for minute in covered_minutes(begin, where, length)}
    expected |= {minute for moved in rule.moved.values() for minute in covered_minutes(moved, where, 7)}

    assert_busy(content, UTC_ZONE, (start, end), expected)


@given(st.data(), st.sampled_from(USER_ZONES), st.integers(1, 9))
def test_all_day_series_match_the_reference(data: st.DataObject, user_zone: str, length: int) -> None:
    rule = data.draw(rules(user_zone))
    content = calendar(
        event(
            f"DTSTART;VALUE=DATE:{format_value(rule.start.date())}",
            f"DTEND;VALUE=DATE:{format_value(rule.start.date() + timedelta(length))}",
            rule.format_rrule(),
            *(f"EXDATE;VALUE=DATE:{format_value(day)}" for day in rule.excluded),
        ),
        *(
            event(f"RECURRENCE-ID;VALUE=DATE:{format_value(day)}", f"DTSTART;VALUE=DATE:{format_value(moved.date())}")
            for day, moved in rule.moved.items()
        ),
    )
    start, end = window(rule)

    unchanged = [day for day in rule.iter_days() if day not in {*rule.excluded, *rule.moved}]
    days = {day + timedelta(ahead) for day in unchanged for ahead in range(length)}
    days |= {moved.date() for moved in rule.moved.values()}
    zone = timezones.get_timezone(user_zone)
    hours = [hour for hour in range(start // 60, end // 60 + 1) if local_time(60 * hour, zone).date() in days]
    expected = {60 * hour + minute for hour in hours for minute in range(60)}

    assert_busy(content, zone, (start, end), expected)


ODD_VALUES = [
    "",
    ",",
    "/",
    "20261123",
    "20261123T080000",
    "20261123T080000Z",
    "20261123T080000Z/PT1H,20261123T080000Z/20261123",
    "20261199T996699Z",
    "00010101T000000Z",
    "00010101",
    "99991231T235959Z",
    "99991231",
    "PT0S",
    "P1W",
    "-P1D",
    "P99999999D",
    "P99999999999999999999D",
    "-1",
    "1e9",
    "FREQ=DAILY;COUNT=2",
    "FREQ=DAILY;COUNT=0",
    "FREQ=DAILY;COUNT=-1",
    "FREQ=DAILY;COUNT=2;UNTIL=20261124",
    "FREQ=DAILY;UNTIL=20261124;UNTIL=20261125",
    "FREQ=DAILY;UNTIL=99991231T235959Z",
    "FREQ=DAILY;UNTIL=nonsense",
    "FREQ=DAILY,WEEKLY",
    "FREQ=WEEKLY;BYDAY=9XX",
    "FREQ=WEEKLY;BYDAY=1MO",
    "FREQ=YEARLY;BYEASTER=1;COUNT=2",
    "FREQ=YEARLY;BYMONTH=13",
    "FREQ=YEARLY;BYSETPOS=0;BYDAY=MO",
    "FREQ=YEARLY;INTERVAL=99999",
    "FREQ=YEARLY;RSCALE=CHINESE;SKIP=FORWARD",
    "FREQ",
    "FREQ=",
    "COUNT=2",
]
NAMES = ["DTSTART", "DTEND", "DURATION", "RRULE", "RDATE", "EXDATE", "RECURRENCE-ID", "SEQUENCE", "UID"]
PARAMETERS = ["", ";TZID=Mars", ";TZID=Europe/Berlin", ";TZID=", ";RANGE=THISANDFUTURE", ";VALUE=DATE", ";A=1;A=2", ";"]
ODD_LINES = st.builds(
    "{}{}:{}".format, st.sampled_from(NAMES), st.sampled_from(PARAMETERS), st.sampled_from(ODD_VALUES)
)


@given(st.lists(st.lists(ODD_LINES, max_size=5), max_size=3))
def test_event_with_a_valid_start_is_always_busy(odd):
    starts = [datetime(2026, 11, 23, 8 + 2 * number, 5, tzinfo=UTC) for number in range(len(odd) + 1)]
    # These may legitimately exclude or override the first occurrence, or leave it without a duration.
    others = ("EXDATE", "DTSTART", "RECURRENCE-ID", "UID")
    harmless = [[line for line in lines if not line.startswith(others) and "PT0S" not in line] for lines in odd]
    content = calendar(
        *(
            event(f"DTSTART:{start:%Y%m%dT%H%M%SZ}", *lines, "DTEND:soon", uid=f"{start}")
            for start, lines in zip(starts, [*harmless, []], strict=True)
        )
    )
    first = (datetime(2026, 11, 1, tzinfo=UTC) - EPOCH) // MINUTE

    busy, _, unread = compute_busy_times(
        extract_calendars(content, [ANN], first), UTC_ZONE, first, first + 60 * 24 * 60, tentative_is_busy=True
    )

    assert 0 < unread <= len(starts)
    for start in starts:
        at = (start - EPOCH) // MINUTE
        assert any(since <= at <= until for since, until in busy)  # if the end is before the start, it ends there
