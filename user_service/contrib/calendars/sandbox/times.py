"""Lenient parsing of iCalendar times, time zones and recurrence rules (RFC 5545, sections 3.3.4 to 3.3.10)."""

import functools
import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import MAXYEAR, UTC, date, datetime, time, timedelta, timezone, tzinfo
from itertools import islice
from typing import Any, NamedTuple
from zoneinfo import ZoneInfo

from dateutil import rrule
from icalendar import Timezone

from common.domain import timezones
from common.domain.timezones import DAY
from user_service.ical.components import DEFAULT_TIMEZONE_PROPERTY, VTIMEZONE, Component, serialize
from user_service.ical.tzid import USED_TIMEZONES_PROPERTY, resolve_timezone

# A date in the user's time zone, or an aware datetime.
DateOrTime = date | datetime

# Some programs write "forever" as the year 9999. Python cannot convert its first and last year between time zones.
FIRST_YEAR, LAST_YEAR = 2, 9998
# Enough for every half hour of the sync window.
MAX_OCCURRENCES = 20_000

# The standard form, 20270105T100000Z, and variants such as 2027-01-05T10:00+01:00.
_DATE_OR_TIME = re.compile(
    r"(?P<year>\d{4})-?(?P<month>\d\d)-?(?P<day>\d\d)"
    r"(?:[T ](?P<hour>\d\d):?(?P<minute>\d\d)(?::?(?P<second>\d\d)(?:[.,]\d+)?)? ?(?P<offset>Z|[+-]\d\d:?\d\d)?|Z)?",
    re.ASCII,
)
# A TZID with an offset. If a place follows, as in "(UTC-03:00) Brasilia", ignoring daylight saving time is a guess.
_OFFSET_TZID = re.compile(r".*?(?:UTC|GMT) ?(?P<offset>[+-]\d\d:?\d\d)(?P<place>.*)", re.ASCII)
# RFC 5545 requires -0700. Some programs write -700 or -07:00, or omit a plus.
_TZOFFSET_LINE = re.compile(rb"^(TZOFFSET(?:FROM|TO):)([+-]?)(\d\d??):?(\d\d)(?::?(\d\d))?$", re.MULTILINE)
_FREQ_PART = re.compile(rb"FREQ=(\w+)")
_END_OF_DAY = time(23, 59)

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
_DAY_FILTERS = {"byweekday", "bymonthday", "byyearday"}
_TIME_PART_VALUES = {"BYHOUR": range(24), "BYMINUTE": range(60), "BYSECOND": range(60)}
# These parts also accept negative values, which count from the end.
_SIGNED_PART_LIMITS = {"BYSETPOS": 366, "BYMONTHDAY": 31, "BYYEARDAY": 366, "BYWEEKNO": 53}
_VALID_PART_VALUES = {
    "BYMONTH": range(1, 13),
    **_TIME_PART_VALUES,
    **{name: set(range(-limit, limit + 1)) - {0} for name, limit in _SIGNED_PART_LIMITS.items()},
}


class NominalDuration(timedelta):
    """A duration in calendar days, each of which may have 23 to 25 hours (RFC 5545, section 3.8.5.3)."""

    def elapsed_from(self, start: datetime) -> timedelta:
        """Return the exact duration for an occurrence that begins at `start`."""
        try:
            return to_utc(start + timedelta(self.days)) - to_utc(start) + timedelta(seconds=self.seconds)
        except OverflowError:
            return timedelta(self.days, self.seconds)


class _ResolvedZone(NamedTuple):
    tz: tzinfo
    is_exact: bool  # false for a guess or a fallback


class TimeZoneResolver:
    """Parses the times of one calendar. A floating time uses the calendar's time zone, or else the user's.

    `error_count` counts the values that could not be parsed, and the times whose time zone had to be guessed.
    """

    def __init__(self, calendar: Component, user_tz: ZoneInfo) -> None:
        self.user_tz = user_tz
        self.error_count = 0
        self._vtimezones = {
            component.text("TZID"): component
            for component in calendar.components
            if component.name == VTIMEZONE and "TZID" in component.properties
        }
        self._default_tzid = calendar.text(DEFAULT_TIMEZONE_PROPERTY)
        self._used_tzids = calendar.text(USED_TIMEZONES_PROPERTY).split(",")
        self._cache = {"": _ResolvedZone(user_tz, is_exact=True)}

    def parse(self, text: str, tzid: str | None, floating_tz: tzinfo | None = None) -> DateOrTime:
        """Parse a DATE or DATE-TIME. `floating_tz` applies to a time without an offset or TZID. Raise ValueError."""
        match = _DATE_OR_TIME.fullmatch(text.strip().upper())
        if not match:
            raise ValueError(f"{text} is not a date or time")
        year = min(max(int(match["year"]), FIRST_YEAR), LAST_YEAR)
        month, day = int(match["month"]), int(match["day"])
        if match["hour"] is None:
            return date(year, month, day)

        tz: tzinfo
        if match["offset"] == "Z":
            tz = UTC
        elif match["offset"]:
            tz = _parse_offset(match["offset"])
        elif floating_tz and not tzid:
            tz = floating_tz
        else:
            tz = self.get_timezone(tzid or self._default_tzid)
        hour, minute = int(match["hour"]), int(match["minute"])
        second = min(int(match["second"] or 0), 59)  # a leap second is written as 60 (RFC 5545, section 3.3.12)
        value = datetime(year, month, day, hour % 24, minute, second, tzinfo=tz)
        return value + DAY if hour == 24 else value

    def get_timezone(self, tzid: str) -> tzinfo:
        """Return the time zone of a TZID. An unknown one counts as an error and falls back to the user's."""
        tz, is_exact = self._resolve(tzid)
        if not is_exact:
            self.error_count += 1
        return tz

    def to_date(self, value: DateOrTime) -> date:
        """Return the date that a time denotes in an all-day event.

        Outlook writes local midnight in UTC, which is the previous date east of Greenwich. Other programs write the
        last second of the day. If the time is neither in any of the calendar's time zones, its date is used as written.
        """
        if not isinstance(value, datetime):
            return value
        calendar_zones = [self._resolve(tzid).tz for tzid in [self._default_tzid, *self._used_tzids] if tzid]
        for tz in (self.user_tz, *calendar_zones):
            local = value.astimezone(tz)
            if local.time() == time() or local.time() >= _END_OF_DAY:
                return local.date()
        return value.date()

    def _resolve(self, tzid: str) -> _ResolvedZone:
        if tzid not in self._cache:
            self._cache[tzid] = self._look_up(tzid) or _ResolvedZone(self.user_tz, is_exact=False)
        return self._cache[tzid]

    def _look_up(self, tzid: str) -> _ResolvedZone | None:
        """Try the calendar's VTIMEZONE, then the IANA database, then an offset in the name."""
        if vtimezone := self._vtimezones.get(tzid):
            try:
                return _ResolvedZone(_parse_vtimezone(serialize(vtimezone)), is_exact=True)
            except (ArithmeticError, AttributeError, LookupError, TypeError, ValueError):  # icalendar raises all these
                with suppress(ValueError):
                    tzid = resolve_timezone(tzid)
        if tzid in timezones.get_timezone_names() - timezones.FIXED_OFFSET_NAMES.keys():
            return _ResolvedZone(timezones.get_timezone(tzid), is_exact=True)
        if match := _OFFSET_TZID.fullmatch(tzid):
            with suppress(ValueError):
                return _ResolvedZone(_parse_offset(match["offset"]), is_exact=not match["place"].strip())
        return None


def _parse_offset(text: str) -> tzinfo:
    return timezone(datetime.strptime(text, "%z").utcoffset() or timedelta())


@functools.lru_cache(maxsize=1 << 8)
def _parse_vtimezone(definition: bytes) -> tzinfo:
    if not set(_FREQ_PART.findall(definition.upper())) <= {b"YEARLY", b"MONTHLY"}:
        raise ValueError("the offset changes too often")
    component = Timezone.from_ical(_TZOFFSET_LINE.sub(_normalize_offset_line, definition))
    assert isinstance(component, Timezone)
    # Never look it up by name: icalendar may have cached another definition of that name from an earlier file.
    tz: tzinfo = component.to_tz(lookup_tzid=False)
    tz.utcoffset(datetime(2026, 1, 1))  # noqa: DTZ001  raises for a definition without any offset
    return tz


def _normalize_offset_line(match: re.Match[bytes]) -> bytes:
    name, sign, hours, minutes, seconds = match.groups()
    return b"".join([name, sign or b"+", hours.zfill(2), minutes, seconds or b""])


def to_utc(value: datetime) -> datetime:
    """Convert to UTC. A time in a daylight saving gap uses the offset before the gap (RFC 5545, section 3.3.5)."""
    naive = value.replace(tzinfo=None)
    offset = _get_constant_offset(value.tzinfo, value.date())
    if offset is None:
        in_utc = value.astimezone(UTC)
        if in_utc.astimezone(value.tzinfo).replace(tzinfo=None) == naive:
            return in_utc
        offset = (value - DAY).utcoffset() or timedelta()
    return (naive - offset).replace(tzinfo=UTC)


@functools.lru_cache(maxsize=1 << 14)
def _get_constant_offset(tz: tzinfo | None, day: date) -> timedelta | None:
    """Return the UTC offset if it is constant from the day before to the day after. Cached: a VTIMEZONE is slow."""
    midnights = (datetime.combine(day + days * DAY, time(), tz) for days in range(-1, 3))
    offsets = {midnight.utcoffset() for midnight in midnights}
    return offsets.pop() if len(offsets) == 1 else None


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
        return min(self.count or occurrences, occurrences) > MAX_OCCURRENCES

    def expand(self, start: datetime, until: datetime, earliest: datetime) -> Iterator[datetime]:
        """Yield the occurrences from `earliest` through `until` of a series that begins at `start`. All are naive."""
        dtstart, filters = start, self._get_explicit_filters(start)
        if self.frequency == rrule.WEEKLY:
            # In the first week, dateutil counts BYSETPOS from `dtstart`, but it refers to the whole week.
            dtstart -= timedelta((start.weekday() - self.week_start) % 7)
        if not self.count and dtstart < earliest:
            dtstart = self._skip_ahead(dtstart, earliest)
        # dateutil searches for the next occurrence up to the year 9999, which takes seconds if there is none, as for 30
        # February. The Gregorian calendar repeats every 400 years, so shift the search close to that year.
        shift = (MAXYEAR - until.year) // 400 * _GREGORIAN_CYCLE
        shifted = rrule.rrule(
            self.frequency, dtstart + shift, self.interval, self.week_start, until=until + shift, **filters
        )
        occurrences = islice((value - shift for value in shifted if value - shift >= start), self.count)
        return (occurrence for occurrence in occurrences if occurrence >= earliest)

    def _get_explicit_filters(self, start: datetime) -> dict[str, Any]:
        """Return the filters with the days that `start` implies, so that the expansion can begin on another date."""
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
        """Advance `dtstart` by whole intervals, up to `earliest`. Occurrences before the window would cost time too."""
        if period := _FIXED_PERIODS.get(self.frequency):
            step = period * self.interval
            return dtstart + (earliest - dtstart) // step * step
        period_months = _MONTHS_PER_PERIOD[self.frequency]
        # Periods are calendar months or years, counted from the year 0.
        first_period, earliest_period = (
            (day.year * 12 + day.month - 1) // period_months for day in (dtstart, earliest)
        )
        skipped_periods = (earliest_period - first_period) // self.interval * self.interval
        year, month_index = divmod((first_period + skipped_periods) * period_months, 12)
        return dtstart.replace(year=year, month=month_index + 1, day=1)


def parse_rrule(
    text: str, parse_until: Callable[[str], DateOrTime], *, is_all_day: bool
) -> tuple[RecurrenceRule, bool]:
    """Return a rule, and whether it was parsed completely.

    If `parse_until` raises ValueError, the series never ends. All-day series ignore BYHOUR, BYMINUTE and BYSECOND.

    Raises:
        ValueError: The occurrences cannot be determined at all.
    """
    parts = _split_rule(_convert_vcalendar_rule(text.upper().strip()))
    if parts.get("FREQ") not in _FREQUENCIES:
        raise ValueError("the rule has no valid frequency")
    is_complete = parts.pop("RSCALE", "GREGORIAN") == "GREGORIAN" and parts.pop("SKIP", "OMIT") == "OMIT"
    frequency = _FREQUENCIES[parts.pop("FREQ")]
    until = None
    if "UNTIL" in parts:
        try:
            until = parse_until(parts.pop("UNTIL"))
        except ValueError:
            is_complete = False
    raw_numbers = {name: parts.pop(name) for name in ("COUNT", "INTERVAL") if name in parts}
    numbers = {name: int(value) for name, value in raw_numbers.items() if re.fullmatch(r"\d{1,9}", value, re.ASCII)}
    week_start = parts.pop("WKST", "MO")
    is_complete &= len(numbers) == len(raw_numbers) and week_start in _WEEKDAYS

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
        filters=filters,
    )
    return rule, is_complete


def _split_rule(text: str) -> dict[str, str]:
    """Return a rule's parts by name. Tolerates whitespace, backslashes, and semicolons within lists (BYDAY=MO;TU)."""
    text = re.sub(r"[\s\\]", "", text).strip(";")
    parts = {}
    for part in re.split(r";+(?=[A-Z-]+=)", text):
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
