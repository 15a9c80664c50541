"""Lenient parsing and expansion of recurrence rules (RFC 5545, section 3.3.10)."""

import re
from calendar import monthrange
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import MAXYEAR, date, datetime, timedelta
from itertools import islice
from typing import Any

from dateutil import rrule

from common.domain.timezones import DAY
from user_service.contrib.calendars.sandbox.times import DateOrTime

# Enough for every half hour of the shortest sync window.
MAX_OCCURRENCES = 20_000

_FREQUENCIES = {
    name: getattr(rrule, name) for name in ("YEARLY", "MONTHLY", "WEEKLY", "DAILY", "HOURLY", "MINUTELY", "SECONDLY")
}
_GREGORIAN_CYCLE = timedelta(days=400 * 365 + 97)
_MONTHS_PER_PERIOD = {rrule.YEARLY: 12, rrule.MONTHLY: 1}
_FIXED_PERIODS = {
    rrule.WEEKLY: timedelta(weeks=1),
    rrule.DAILY: timedelta(days=1),
    rrule.HOURLY: timedelta(hours=1),
    rrule.MINUTELY: timedelta(minutes=1),
    rrule.SECONDLY: timedelta(seconds=1),
}
# The FREQ and the BYxxx part for each rule type of vCalendar 1.0.
_VCALENDAR_RULE_TYPES = {
    "D": ("DAILY", ""),
    "W": ("WEEKLY", "BYDAY"),
    "MP": ("MONTHLY", "BYDAY"),
    "MD": ("MONTHLY", "BYMONTHDAY"),
    "YM": ("YEARLY", "BYMONTH"),
    "YD": ("YEARLY", "BYYEARDAY"),
}
_VCALENDAR_RULE = re.compile(
    r"(D|W|MP|MD|YM|YD)(\d+)((?: (?:[A-Z]{2}|\d{1,3}[+-]?))*)(?: #(\d+)| (\d{8}T\d{6}Z?))?", re.ASCII
)
_WEEKDAYS = {str(day): day for day in (rrule.MO, rrule.TU, rrule.WE, rrule.TH, rrule.FR, rrule.SA, rrule.SU)}
_BYDAY_VALUE = re.compile(r"([+-]?\d{1,2})?(MO|TU|WE|TH|FR|SA|SU)[A-Z]*", re.ASCII)
_NUMBER = re.compile(r"[+-]?\d{1,3}", re.ASCII)
_LATE_DAY = re.compile(r"([12]\d{3})-?(0[1-9]|1[0-2])-?(29|3[01])", re.ASCII)
_DAY_FILTERS = {"byweekday", "bymonthday", "byyearday"}
_DATE_FILTERS = {*_DAY_FILTERS, "bymonth", "byweekno", "bysetpos"}
_TIME_PART_VALUES = {"BYHOUR": range(24), "BYMINUTE": range(60), "BYSECOND": range(60)}
# These parts also accept negative values, which count from the end.
_SIGNED_PART_LIMITS = {"BYSETPOS": 366, "BYMONTHDAY": 31, "BYYEARDAY": 366, "BYWEEKNO": 53}
_VALID_PART_VALUES = {
    "BYMONTH": range(1, 13),
    **_TIME_PART_VALUES,
    **{name: set(range(-limit, limit + 1)) - {0} for name, limit in _SIGNED_PART_LIMITS.items()},
}


@dataclass(frozen=True, slots=True, kw_only=True)
class RecurrenceRule:
    """An RRULE or EXRULE. `filters` holds its BYxxx parts as keyword arguments for dateutil."""

    frequency: int
    interval: int
    count: int | None
    until: DateOrTime | None
    week_start: int
    filters: dict[str, Any]

    def is_too_frequent(self, days: int) -> bool:
        """Return whether the rule could have more than MAX_OCCURRENCES within this many days."""
        if self.frequency in (rrule.MINUTELY, rrule.SECONDLY) and self.filters:
            return True  # dateutil would test every second or minute against the filters
        step = _FIXED_PERIODS.get(self.frequency, DAY) * self.interval
        per_day = max(1, DAY // step)
        for name in ("byhour", "byminute", "bysecond"):
            if name in self.filters:
                per_day *= len(self.filters[name])
        occurrences = days * per_day
        if self.count:
            occurrences = min(occurrences, self.count)
        return occurrences > MAX_OCCURRENCES

    def expand(self, start: datetime, until: datetime, earliest: datetime) -> Iterator[datetime]:
        """Yield the occurrences from `earliest` through `until` of a series that begins at `start`. All are naive."""
        dtstart, filters = start, self._get_explicit_filters(start)
        if self.frequency == rrule.WEEKLY:
            # In the first week, dateutil counts BYSETPOS from `dtstart`, but it refers to the whole week.
            dtstart -= timedelta((start.weekday() - self.week_start) % 7)
        if not self.count and dtstart < earliest:
            dtstart = self._skip_ahead(dtstart, earliest)
        repeats_weekly = self.frequency in (rrule.WEEKLY, rrule.DAILY) and filters.keys() <= {"byweekday"}
        if repeats_weekly and self.interval < (until - dtstart) // _FIXED_PERIODS[rrule.WEEKLY]:
            # Most series are like this. Repeating their first period is several times as fast as dateutil.
            period = timedelta(weeks=self.interval)
            first = [value for value in self._search(dtstart, dtstart + period, filters) if value < dtstart + period]
            shifts = (number * period for number in range((until - dtstart) // period + 1))
            values: Iterator[datetime] = (value + shift for shift in shifts for value in first)
        else:
            values = self._search(dtstart, until, filters)
        occurrences = islice((value for value in values if start <= value <= until), self.count)
        return (occurrence for occurrence in occurrences if occurrence >= earliest)

    def _search(self, dtstart: datetime, until: datetime, filters: dict[str, Any]) -> Iterator[datetime]:
        # dateutil searches for the next occurrence up to the year 9999, which takes seconds if there is none, as for 30
        # February. The Gregorian calendar repeats every 400 years, so shift the search close to that year.
        shift = (MAXYEAR - until.year) // 400 * _GREGORIAN_CYCLE
        shifted = rrule.rrule(
            self.frequency, dtstart + shift, self.interval, self.week_start, until=until + shift, **filters
        )
        return (value - shift for value in shifted)

    def _get_explicit_filters(self, start: datetime) -> dict[str, Any]:
        """Return the filters with the days that `start` implies, so that the expansion can begin on another date."""
        if self.frequency == rrule.YEARLY and (self.filters.keys() & _DATE_FILTERS) == {"bymonthday"}:
            # Calendar programs write a birthday with BYMONTHDAY alone, which dateutil would apply to every month.
            return {"bymonth": start.month, **self.filters}
        if self.filters.keys() & _DAY_FILTERS:
            return self.filters
        if self.frequency == rrule.WEEKLY or "byweekno" in self.filters:
            return {"byweekday": start.weekday(), **self.filters}
        if self.frequency == rrule.YEARLY:
            return {"bymonth": start.month, "bymonthday": start.day, **self.filters}
        if self.frequency == rrule.MONTHLY:
            return {"bymonthday": start.day, **self.filters}
        return self.filters

    def _skip_ahead(self, dtstart: datetime, earliest: datetime) -> datetime:
        """Advance `dtstart` by whole intervals, up to `earliest`, so that earlier occurrences are not computed."""
        if period := _FIXED_PERIODS.get(self.frequency):
            step = period * self.interval
            return dtstart + (earliest - dtstart) // step * step
        period_months = _MONTHS_PER_PERIOD[self.frequency]
        # Stop a day before `earliest`. The new start keeps the time of day of `dtstart`, so if it fell on the date of
        # `earliest`, dateutil would skip that day's occurrences with an earlier BYHOUR.
        target = max(dtstart, earliest - DAY)
        # Periods are calendar months or years, counted from the year 0.
        first_period, target_period = ((day.year * 12 + day.month - 1) // period_months for day in (dtstart, target))
        skipped_periods = (target_period - first_period) // self.interval * self.interval
        year, month_index = divmod((first_period + skipped_periods) * period_months, 12)
        return dtstart.replace(year=year, month=month_index + 1, day=1)


def parse_rrule(
    text: str, parse_until: Callable[[str], DateOrTime], *, is_all_day: bool
) -> tuple[RecurrenceRule, bool]:
    """Return a rule, and whether it was parsed completely.

    If `parse_until` raises ValueError, the series ends as `repair_until` says, or else never. All-day series ignore
    BYHOUR, BYMINUTE and BYSECOND.

    Raises:
        ValueError: The occurrences cannot be determined at all.
    """
    parts = _split_rule(_convert_vcalendar_rule(text.upper().strip()))
    if parts.get("FREQ") not in _FREQUENCIES:
        raise ValueError("the rule has no valid frequency")
    # Other calendar systems, and moving an invalid date instead of omitting it (RFC 7529), are not supported.
    is_complete = parts.pop("RSCALE", "GREGORIAN") == "GREGORIAN" and parts.pop("SKIP", "OMIT") == "OMIT"
    frequency = _FREQUENCIES[parts.pop("FREQ")]
    until = None
    if "UNTIL" in parts:
        raw_until = parts.pop("UNTIL")
        try:
            until = parse_until(raw_until)
        except ValueError:
            until, is_complete = repair_until(raw_until), False
    raw_numbers = {name: parts.pop(name) for name in ("COUNT", "INTERVAL") if name in parts}
    numbers = {name: int(value) for name, value in raw_numbers.items() if re.fullmatch(r"\d{1,9}", value, re.ASCII)}
    week_start = parts.pop("WKST", "MO")
    is_complete &= len(numbers) == len(raw_numbers) and week_start in _WEEKDAYS
    if stray_part := _find_stray_part(frequency, parts):
        del parts[stray_part]
        is_complete = False

    filters: dict[str, Any] = {}
    for name, value in parts.items():
        if is_all_day and name in _TIME_PART_VALUES:
            continue
        raw_values = value.split(",")
        values = _parse_filter_values(name, raw_values)
        is_complete &= len(values) == len(raw_values)
        if name.startswith("BY") and not values:
            raise ValueError(f"{name} has no valid value")
        if values:
            filters["byweekday" if name == "BYDAY" else name.lower()] = values

    rule = RecurrenceRule(
        frequency=frequency,
        interval=numbers.get("INTERVAL") or 1,
        count=numbers.get("COUNT"),
        until=until,
        week_start=_WEEKDAYS.get(week_start, rrule.MO).weekday,
        filters=_unite_weekdays(frequency, filters),
    )
    return rule, is_complete


def repair_until(text: str) -> date | None:
    """Return the last day of the month if an UNTIL has a day that its month lacks, such as 31 September."""
    if match := _LATE_DAY.match(text):
        year, month, day = map(int, match.groups())
        _, last_day = monthrange(year, month)
        if day > last_day:
            return date(year, month, last_day)
    return None


def _find_stray_part(frequency: int, parts: dict[str, str]) -> str | None:
    """Return a part that RFC 5545 forbids and Apple reportedly ignores. Other forbidden parts limit the dates."""
    if frequency == rrule.MONTHLY and "BYYEARDAY" in parts and "BYMONTHDAY" in parts:
        return "BYYEARDAY"
    if frequency == rrule.WEEKLY and "BYMONTHDAY" in parts and "BYDAY" not in parts:
        return "BYMONTHDAY"
    return None


def _unite_weekdays(frequency: int, filters: dict[str, Any]) -> dict[str, Any]:
    """Rewrite BYDAY=MO,-1WE as 1MO,...,5MO,-1WE, because dateutil intersects plain and numbered weekdays."""
    weekdays = set(filters.get("byweekday", ()))
    numbered = {day for day in weekdays if day.n}
    if not numbered:
        return filters
    max_ordinal = 53 if frequency == rrule.YEARLY and "bymonth" not in filters else 5  # in a year, or in a month
    expanded = {day(ordinal) for day in weekdays - numbered for ordinal in range(1, max_ordinal + 1)}
    return {**filters, "byweekday": list(numbered | expanded)}


def _split_rule(text: str) -> dict[str, str]:
    """Return a rule's parts by name. Tolerates whitespace, backslashes, and semicolons within lists (BYDAY=MO;TU)."""
    text = re.sub(r"[\s\\]", "", text).strip(";")
    parts = {}
    for part in re.split(r"(?<!;);+(?=[A-Z-]+=)", text):
        name, _, value = part.replace(";", ",").partition("=")
        parts[name] = value
    return parts


def _convert_vcalendar_rule(text: str) -> str:
    """Convert a vCalendar 1.0 rule, as phones export it: `W1 TU TH #4` is `FREQ=WEEKLY;BYDAY=TU,TH;COUNT=4`."""
    if not (match := _VCALENDAR_RULE.fullmatch(text)):
        return text
    rule_type, interval, modifiers, count, until = match.groups()
    frequency, filter_name = _VCALENDAR_RULE_TYPES[rule_type]
    # `2-` is the second last. In `MP1 1+ MO TU`, the position applies to all weekdays that follow it.
    values, position = [], ""
    for modifier in modifiers.replace("LD", "1-").split():
        value = re.sub(r"(\d+)([+-])", r"\2\1", modifier)
        if rule_type == "MP" and modifier[0].isdigit():
            position = value
        else:
            values.append(position + value)

    parts = [f"FREQ={frequency}", f"INTERVAL={interval}"]
    if values:
        parts.append(f"{filter_name}={','.join(values)}")
    if until:
        parts.append(f"UNTIL={until}")
    elif count != "0":  # `#0` means forever, and a rule without an end has two occurrences
        parts.append(f"COUNT={count or 2}")
    return ";".join(parts)


def _parse_filter_values(name: str, raw_values: list[str]) -> list[Any]:
    """Return the valid values of a BYxxx part."""
    if name != "BYDAY":
        numbers = [int(value) for value in raw_values if _NUMBER.fullmatch(value)]
        return [number for number in numbers if number in _VALID_PART_VALUES.get(name, ())]
    weekdays = []
    for value in raw_values:
        if match := _BYDAY_VALUE.fullmatch(value):
            ordinal, weekday = int(match[1] or 0), _WEEKDAYS[match[2]]
            weekdays.append(weekday(ordinal) if ordinal else weekday)
    return weekdays
