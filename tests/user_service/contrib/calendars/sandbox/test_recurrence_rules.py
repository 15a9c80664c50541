"""Compares complex recurrence rules with a slow day-by-day reference implementation."""

import calendar as months
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, datetime, timedelta

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from common.domain import timezones
from tests.support.calendars.calendar_files import calendar, event
from tests.support.calendars.recurrence_checks import DAYS, UTC_ZONE, assert_busy, covered_minutes, format_value
from tests.support.scheduling.reference_model import ZONES, local_time, offset_transitions

pytestmark = pytest.mark.long

EXPANDED_DAYS = 500


@dataclass
class Rule:
    """A rule with months, days of the month and days of the week (RFC 5545, section 3.3.10).

    `position` chooses one of the matching days of a month or year, from the front or from the end.
    """

    frequency: str
    interval: int
    months: frozenset[int]
    month_days: frozenset[int]
    weekdays: frozenset[int]
    position: int

    def format_rrule(self) -> str:
        parts = {
            "FREQ": self.frequency,
            "INTERVAL": str(self.interval),
            "BYMONTH": ",".join(map(str, sorted(self.months))),
            "BYMONTHDAY": ",".join(map(str, sorted(self.month_days))),
            "BYDAY": ",".join(DAYS[day] for day in sorted(self.weekdays)),
            "BYSETPOS": str(self.position or ""),
        }
        return "RRULE:" + ";".join(f"{name}={value}" for name, value in parts.items() if value)

    def iter_days(self, first: date) -> Iterator[date]:
        """Yield the matching days from the first on."""
        keeps_month = self.frequency == "YEARLY" and not (self.months or self.weekdays or self.position)
        for ahead in range(EXPANDED_DAYS):
            day = first + timedelta(ahead)
            if keeps_month and day.month != first.month:
                continue
            if self._matches_interval(day, first) and self._matches_filters(day) and self._matches_position(day):
                yield day

    def _matches_interval(self, day: date, first: date) -> bool:
        years = day.year - first.year
        periods = years if self.frequency == "YEARLY" else 12 * years + day.month - first.month
        return periods % self.interval == 0

    def _matches_filters(self, day: date) -> bool:
        length = months.monthrange(day.year, day.month)[1]
        is_of_month = not self.month_days or not self.month_days.isdisjoint({day.day, day.day - length - 1})
        return (
            (not self.months or day.month in self.months)
            and is_of_month
            and (not self.weekdays or day.weekday() in self.weekdays)
        )

    def _matches_position(self, day: date) -> bool:
        """Return whether the position chooses this day of its month or year."""
        if not self.position:
            return True
        of_year = (date(day.year, 1, 1) + timedelta(ahead) for ahead in range(365 + months.isleap(day.year)))
        matching = [
            item
            for item in of_year
            if self._matches_filters(item) and (self.frequency == "YEARLY" or item.month == day.month)
        ]
        index = self.position - 1 if self.position > 0 else self.position
        return -len(matching) <= index < len(matching) and matching[index] == day


def nonzero_sets(low: int, high: int, size: int) -> st.SearchStrategy[frozenset[int]]:
    """Draw numbers other than 0."""
    return st.frozensets(st.integers(low, high).filter(bool), min_size=1, max_size=size)


NONE: st.SearchStrategy[frozenset[int]] = st.just(frozenset())
RULES = st.builds(
    Rule,
    frequency=st.sampled_from(["MONTHLY", "YEARLY"]),
    interval=st.integers(1, 2),
    months=NONE | nonzero_sets(1, 12, 4),
    month_days=NONE | nonzero_sets(-31, 31, 5),
    weekdays=NONE | nonzero_sets(1, 7, 4).map(lambda days: frozenset(day - 1 for day in days)),
    position=st.sampled_from([0, 0, 1, 2, -1, -2]),
).filter(lambda rule: bool(rule.month_days or rule.weekdays))


@st.composite
def series(draw: st.DrawFn, zone: str) -> tuple[Rule, datetime]:
    """Draw a rule and its first occurrence, near a DST transition if the time zone has any."""
    rule = draw(RULES)
    around = local_time(
        draw(st.sampled_from(offset_transitions(zone) or (29_900_000,))), timezones.get_timezone(zone)
    ).replace(second=0)
    since = around + timedelta(draw(st.integers(-60, 0)), minutes=draw(st.integers(-120, 120)))
    assume(since.year < 2098)
    days = list(rule.iter_days(since.date()))
    assume(days)
    return rule, datetime.combine(days[0], since.time())


@given(st.data(), st.sampled_from(ZONES), st.integers(1, 900), st.booleans())
def test_series_with_added_and_changed_dates_match_the_reference(
    data: st.DataObject, zone: str, length: int, has_change: bool
) -> None:
    rule, start = data.draw(series(zone))
    tz = timezones.get_timezone(zone)
    days = [day for day in rule.iter_days(start.date()) if day.toordinal() - start.toordinal() < EXPANDED_DAYS - 40]
    named = f"TZID={zone}:"
    added = data.draw(
        st.sets(st.integers(1, 400).map(lambda ahead: start + timedelta(ahead, minutes=17)), max_size=3), label="added"
    )
    added -= {datetime.combine(day, start.time()) for day in days}
    lines = [f"RDATE;{named}{format_value(moment)}" for moment in added]
    parts = [event(f"DTSTART;{named}{format_value(start)}", f"DURATION:PT{length}M", rule.format_rrule(), *lines)]
    begins = sorted({*(datetime.combine(day, start.time()) for day in days), *added})
    changed, later = set(), timedelta()
    if has_change and len(days) > 1:
        since = datetime.combine(data.draw(st.sampled_from(days[1:]), label="changed"), start.time())
        later = timedelta(minutes=data.draw(st.integers(-600, 600), label="later"))
        parts.append(
            event(
                f"RECURRENCE-ID;RANGE=THISANDFUTURE;{named}{format_value(since)}",
                f"DTSTART;{named}{format_value(since + later)}",
                "DURATION:PT7M",
            )
        )
        changed = {begin for begin in begins if begin >= since}

    first = min(covered_minutes(start, tz, length)) - 2 * 24 * 60
    last = first + (EXPANDED_DAYS - 60) * 24 * 60
    expected = {minute for begin in begins if begin not in changed for minute in covered_minutes(begin, tz, length)}
    expected |= {minute for begin in changed for minute in covered_minutes(begin + later, tz, 7)}

    assert_busy(calendar(*parts), UTC_ZONE, (first, last), expected)
