"""Lenient parsing of iCalendar dates, times and time zones (RFC 5545, sections 3.3.4 to 3.3.6, and 3.6.5)."""

import functools
import re
from contextlib import suppress
from datetime import UTC, date, datetime, time, timedelta, timezone, tzinfo
from typing import NamedTuple
from zoneinfo import ZoneInfo

from icalendar import Timezone

from common.domain import timezones
from common.domain.timezones import DAY
from user_service.ical.components import DEFAULT_TIMEZONE_PROPERTY, VTIMEZONE, Component, serialize
from user_service.ical.tzid import USED_TIMEZONES_PROPERTY, has_unknown_city, resolve_timezone

# A date in the user's time zone, or an aware datetime.
DateOrTime = date | datetime

# Years are clamped to this range, because converting between time zones can overflow in the years 1 and 9999. Some
# programs write "forever" as the year 9999.
FIRST_YEAR, LAST_YEAR = 2, 9998

# The standard form, 20270105T100000Z, and variants such as 2027-01-05T10:00+01:00.
_DATE_OR_TIME = re.compile(
    r"(?P<year>\d{4})-?(?P<month>\d\d)-?(?P<day>\d\d)"
    r"(?:[T ](?P<hour>\d\d):?(?P<minute>\d\d)(?::?(?P<second>\d\d)(?:[.,]\d+)?)? ?(?P<offset>Z|[+-]\d\d:?\d\d)?|Z)?",
    re.ASCII,
)
# A TZID that contains an offset. If a place follows, as in "(UTC-03:00) Brasilia", the offset is only a guess, because
# the place may have daylight saving time.
_OFFSET_TZID = re.compile(r".*?(?:UTC|GMT) ?(?P<offset>[+-]\d\d:?\d\d)(?P<place>.*)", re.ASCII)
# RFC 5545 requires -0700. Some programs write -700 or -07:00, or omit a plus.
_TZOFFSET_LINE = re.compile(rb"^(TZOFFSET(?:FROM|TO):)([+-]?)(\d\d??):?(\d\d)(?::?(\d\d))?$", re.MULTILINE)
_FREQ_PART = re.compile(rb"FREQ=(\w+)")
_END_OF_DAY = time(23, 59)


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
        if hour == 24:  # some programs write the end of a day as 24:00
            return datetime(year, month, day, 0, minute, second, tzinfo=tz) + DAY
        return datetime(year, month, day, hour, minute, second, tzinfo=tz)

    def get_timezone(self, tzid: str) -> tzinfo:
        """Return the time zone of a TZID. An unknown one counts as an error and falls back to the user's."""
        tz, is_exact = self._resolve(tzid)
        if not is_exact:
            self.error_count += 1
        return tz

    def to_date(self, value: DateOrTime) -> date:
        """Return the date that a time denotes in an all-day event.

        Outlook writes local midnight in UTC, which is the previous date east of Greenwich. Other programs write the
        last second of the day. So this looks for a time zone, the user's or one of the calendar's, in which the time is
        the start or the end of a day. If there is none, the date is used as written.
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
        """Try the calendar's VTIMEZONE, then the IANA database, then a region or an offset in the name."""
        if vtimezone := self._vtimezones.get(tzid):
            try:
                return _ResolvedZone(_parse_vtimezone(serialize(vtimezone)), is_exact=True)
            except ArithmeticError, AttributeError, LookupError, TypeError, ValueError:  # icalendar raises all these
                with suppress(ValueError):
                    tzid = resolve_timezone(tzid)
        if tzid in timezones.get_timezone_names() - timezones.FIXED_OFFSET_NAMES.keys():
            return _ResolvedZone(timezones.get_timezone(tzid), is_exact=True)
        if has_unknown_city(tzid):
            return _ResolvedZone(timezones.get_timezone(resolve_timezone(tzid)), is_exact=False)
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
    offset = _get_constant_offset(value.tzinfo, value.date())
    if offset is None:
        in_utc = value.astimezone(UTC)
        if in_utc.astimezone(value.tzinfo).replace(tzinfo=None) == value.replace(tzinfo=None):
            return in_utc
        offset = (value - DAY).utcoffset() or timedelta()
    return with_tzinfo(value, UTC) - offset


def with_tzinfo(value: datetime, tz: tzinfo | None) -> datetime:
    """Like `value.replace(tzinfo=tz)`, but several times as fast. This runs for every occurrence."""
    return datetime.combine(value, value.time(), tz)


@functools.lru_cache(maxsize=1 << 14)
def _get_constant_offset(tz: tzinfo | None, day: date) -> timedelta | None:
    """Return the UTC offset if it is constant from the day before to the day after. Cached: a VTIMEZONE is slow."""
    midnights = (datetime.combine(day + days * DAY, time(), tz) for days in range(-1, 3))
    offsets = {midnight.utcoffset() for midnight in midnights}
    return offsets.pop() if len(offsets) == 1 else None
