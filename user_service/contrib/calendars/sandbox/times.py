"""Times, time zones and recurrence rules of an iCalendar file (RFC 5545, sections 3.3.4 to 3.3.10)."""

import functools
import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import MAXYEAR, UTC, date, datetime, time, timedelta, timezone, tzinfo
from itertools import islice
from typing import Any
from zoneinfo import ZoneInfo

from dateutil import rrule
from icalendar import Timezone

from common.domain import timezones
from common.domain.timezones import DAY
from user_service.ical.components import DEFAULT_TIMEZONE_PROPERTY, VTIMEZONE, Component, serialize
from user_service.ical.tzid import USED_TIMEZONES_PROPERTY, resolve_timezone

# A day of the user's, or a time with its zone.
Moment = date | datetime

# Some programs write "forever" as the end of the year 9999. Python cannot convert the first and the last year that it
# knows to another time zone.
FIRST_YEAR, LAST_YEAR = 2, 9998
# The standard form, 20270105T100000Z, and what others make of it: 2027-01-05T10:00+01:00.
_TIME = re.compile(
    r"(\d{4})-?(\d\d)-?(\d\d)(?:[T ](\d\d):?(\d\d)(?::?(\d\d)(?:[.,]\d+)?)? ?(Z|[+-]\d\d:?\d\d)?|Z)?", re.ASCII
)
# The name (UTC-03:00) Brasilia only says the offset. That there is no summer time is a guess.
_OFFSET = re.compile(r".*?(?:UTC|GMT) ?([+-]\d\d:?\d\d)(.*)", re.ASCII)
# RFC 5545 wants -0700; some programs write -700 or -07:00, or leave out a plus.
_ZONE_OFFSET = re.compile(rb"^(TZOFFSET(?:FROM|TO):)([+-]?)(\d\d??):?(\d\d)(?::?(\d\d))?$", re.MULTILINE)
_FREQUENCY = re.compile(rb"FREQ=(\w+)")
_END_OF_DAY = time(23, 59)

# As often as each half hour for the 400 days that are read.
MAX_OCCURRENCES = 20_000
_NAMES = ("YEARLY", "MONTHLY", "WEEKLY", "DAILY", "HOURLY", "MINUTELY", "SECONDLY")
_FREQUENCIES = {name: getattr(rrule, name) for name in _NAMES}
_CYCLE = timedelta(days=400 * 365 + 97)
_STEPS = {
    rrule.WEEKLY: timedelta(weeks=1),
    rrule.DAILY: timedelta(days=1),
    rrule.HOURLY: timedelta(hours=1),
    rrule.MINUTELY: timedelta(minutes=1),
    rrule.SECONDLY: timedelta(seconds=1),
}
_OLD_FREQUENCIES = {
    "D": ("DAILY", ""),
    "W": ("WEEKLY", "BYDAY"),
    "MP": ("MONTHLY", "BYDAY"),
    "MD": ("MONTHLY", "BYMONTHDAY"),
    "YM": ("YEARLY", "BYMONTH"),
    "YD": ("YEARLY", "BYYEARDAY"),
}
_OLD_RULE = re.compile(
    r"(D|W|MP|MD|YM|YD)(\d+)((?: (?:[A-Z]{2}|\d{1,3}[+-]?))*)(?: #(\d+)| (\d{8}T\d{6}Z?))?", re.ASCII
)
_WEEKDAYS = {str(day): day for day in (rrule.MO, rrule.TU, rrule.WE, rrule.TH, rrule.FR, rrule.SA, rrule.SU)}
_WEEKDAY = re.compile(r"([+-]?\d{1,2})?(MO|TU|WE|TH|FR|SA|SU)[A-Z]*", re.ASCII)
_NUMBER = re.compile(r"[+-]?\d{1,3}", re.ASCII)
_DAYS_OF = {"byweekday", "bymonthday", "byyearday"}
_OF_TIMES = {"BYHOUR": range(24), "BYMINUTE": range(60), "BYSECOND": range(60)}
_FROM_EITHER_END = {"BYSETPOS": 366, "BYMONTHDAY": 31, "BYYEARDAY": 366, "BYWEEKNO": 53}
_VALID = {"BYMONTH": range(1, 13), **_OF_TIMES} | {
    name: {*range(-last, last + 1)} - {0} for name, last in _FROM_EITHER_END.items()
}


class Nominal(timedelta):
    """A duration in calendar days, which may have 23 to 25 hours (RFC 5545, section 3.8.5.3)."""

    def measure(self, start: datetime) -> timedelta:
        """Return the elapsed time from `start` to the end."""
        try:
            return to_utc(start + timedelta(self.days)) - to_utc(start) + timedelta(seconds=self.seconds)
        except OverflowError:
            return timedelta(self.days, self.seconds)


class Clocks:
    """The time zones of a calendar. A time without a zone uses that of the calendar or else the user's.

    `faults` counts what could not be read, and the times in unknown zones, which are read in that of the user.
    """

    def __init__(self, calendar: Component, home: ZoneInfo) -> None:
        self.home = home
        self.faults = 0
        defined = [each for each in calendar.components if each.name == VTIMEZONE and "TZID" in each.properties]
        self._definitions = {each.text("TZID"): each for each in defined}
        self._display = calendar.text(DEFAULT_TIMEZONE_PROPERTY)
        self._used = calendar.text(USED_TIMEZONES_PROPERTY).split(",")
        self._zones: dict[str, tuple[tzinfo, bool]] = {"": (home, True)}

    def read(self, text: str, tzid: str | None, floating: tzinfo | None = None) -> Moment:
        """Return a day or a time. `floating` is the zone of a time that names none. Raise ValueError."""
        match = _TIME.fullmatch(text.strip().upper())
        if not match:
            raise ValueError(f"{text} is no time")
        year, month, day = map(int, match.groups()[:3])
        year = min(max(year, FIRST_YEAR), LAST_YEAR)
        if match[4] is None:
            return date(year, month, day)
        zone: tzinfo
        if match[7]:
            zone = UTC if match[7] == "Z" else _read_offset(match[7])
        else:
            zone = floating if floating and not tzid else self.find(tzid or self._display)
        hour, minute = int(match[4]), int(match[5])
        # A leap second has the number 60 (RFC 5545, section 3.3.12).
        second = min(int(match[6] or 0), 59)
        shown = datetime(year, month, day, hour % 24, minute, second, tzinfo=zone)
        return shown + DAY if hour == 24 else shown

    def find(self, name: str) -> tzinfo:
        """Return the zone of a TZID. An unknown one counts as a fault and gives the zone of the user."""
        zone, is_known = self._find(name)
        self.faults += not is_known
        return zone

    def find_day(self, moment: Moment) -> date:
        """Return the day that a time means in an all-day event.

        Outlook writes the local midnight of that day in UTC, which is the day before to the east of Greenwich. Others
        write its last second. If the time is neither in any zone of the calendar, its date counts as written.
        """
        if not isinstance(moment, datetime):
            return moment
        for zone in (self.home, *(self._find(name)[0] for name in [self._display, *self._used] if name)):
            local = moment.astimezone(zone)
            if local.time() == time() or local.time() >= _END_OF_DAY:
                return local.date()
        return moment.date()

    def _find(self, name: str) -> tuple[tzinfo, bool]:
        """Return a zone, and whether it is the one that the name means. If not, it is the user's own."""
        if name not in self._zones:
            self._zones[name] = self._define(name) or (self.home, False)
        return self._zones[name]

    def _define(self, name: str) -> tuple[tzinfo, bool] | None:
        if defined := self._definitions.get(name):
            try:
                return _read_definition(serialize(defined)), True
            except (ArithmeticError, AttributeError, LookupError, TypeError, ValueError):
                with suppress(ValueError):  # icalendar raises any of these. The name still says something
                    name = resolve_timezone(name)
        if name in timezones.get_timezone_names() - timezones.FIXED_OFFSET_NAMES.keys():
            return timezones.get_timezone(name), True
        try:
            return (_read_offset(offset[1]), not offset[2].strip()) if (offset := _OFFSET.fullmatch(name)) else None
        except ValueError:
            return None


def _read_offset(text: str) -> tzinfo:
    return timezone(datetime.strptime(text, "%z").utcoffset() or timedelta())


@functools.lru_cache(maxsize=1 << 8)
def _read_definition(definition: bytes) -> tzinfo:
    if not {*_FREQUENCY.findall(definition.upper())} <= {b"YEARLY", b"MONTHLY"}:
        raise ValueError("clocks do not change so often")
    text = _ZONE_OFFSET.sub(
        lambda found: b"".join([found[1], found[2] or b"+", found[3].zfill(2), found[4], found[5] or b""]), definition
    )
    parsed = Timezone.from_ical(text)
    assert isinstance(parsed, Timezone)
    # Never look it up by name: the library may know another zone of that name from an earlier file.
    zone: tzinfo = parsed.to_tz(lookup_tzid=False)
    zone.utcoffset(datetime(2026, 1, 1))  # noqa: DTZ001  a definition without any offset fails here
    return zone


def to_utc(moment: datetime) -> datetime:
    """Return the time in UTC. One that a clock change skips uses the offset before it (RFC 5545, section 3.3.5)."""
    shown = moment.replace(tzinfo=None)
    offset = _find_steady_offset(moment.tzinfo, moment.date())
    if offset is None:
        known = moment.astimezone(UTC)
        if known.astimezone(moment.tzinfo).replace(tzinfo=None) == shown:
            return known
        offset = (moment - DAY).utcoffset() or timedelta()
    return (shown - offset).replace(tzinfo=UTC)


@functools.lru_cache(maxsize=1 << 14)
def _find_steady_offset(zone: tzinfo | None, day: date) -> timedelta | None:
    """Return the offset from UTC if it is the same from the day before to the day after. Defined zones are slow."""
    midnights = (datetime.combine(day + ahead * DAY, time(), zone) for ahead in range(-1, 3))
    offsets = {midnight.utcoffset() for midnight in midnights}
    return offsets.pop() if len(offsets) == 1 else None


@dataclass(frozen=True, slots=True)
class Rule:
    """A rule. `by` has its BY parts under the names of dateutil."""

    frequency: int
    interval: int
    count: int | None
    until: Moment | None
    week_start: int
    by: dict[str, Any]

    def is_too_frequent(self, days: int) -> bool:
        """Return whether the rule may have more than MAX_OCCURRENCES in so many days."""
        if self.frequency > rrule.HOURLY and self.by:
            return True  # dateutil tries every second or minute until the BY parts match
        step = _STEPS.get(self.frequency, timedelta(days=1)) * self.interval
        each_day = max(1, timedelta(days=1) // step)
        for name in ("byhour", "byminute", "bysecond"):
            each_day *= len(self.by.get(name, " "))
        return min(self.count or days * each_day, days * each_day) > MAX_OCCURRENCES

    def expand(self, start: datetime, until: datetime, earliest: datetime) -> Iterator[datetime]:
        """Yield the local times from `earliest` through `until` at which a series that begins at `start` recurs."""
        begin, by = start, self.by
        if (self.frequency == rrule.WEEKLY or "byweekno" in by) and not by.keys() & _DAYS_OF:
            by = {"byweekday": start.weekday()} | by
        if self.frequency == rrule.WEEKLY:
            # dateutil numbers the days of the first week from its start on, and BYSETPOS means the whole week.
            begin -= timedelta((start.weekday() - self.week_start) % 7)
        step = _STEPS.get(self.frequency)
        if step and not self.count and begin < earliest:
            # Each skipped occurrence would cost as much time as one that counts.
            begin += (earliest - begin) // (step * self.interval) * (step * self.interval)
        # dateutil searches for the next occurrence up to the year 9999, which takes seconds if there is none, as on 30
        # February. So let it search shortly before that: the calendar repeats every 400 years.
        shift = (MAXYEAR - until.year) // 400 * _CYCLE
        found = rrule.rrule(self.frequency, begin + shift, self.interval, self.week_start, until=until + shift, **by)
        found = islice((at - shift for at in found if at - shift >= start), self.count)
        return (at for at in found if at >= earliest)


def read_rule(text: str, read_time: Callable[[str], Moment], *, is_day: bool) -> tuple[Rule, bool]:
    """Return a rule, and whether all of it could be read. Raise ValueError if it does not say how to go on.

    `read_time` reads an UNTIL; the series never ends if it raises ValueError. Blanks, backslashes, lower case, and
    lists with semicolons (BYDAY=MO;TU) are understood. A series of whole days has no BYHOUR, BYMINUTE or BYSECOND.
    """
    text = _translate_old_rule(text.upper().strip())
    text = re.sub(r";+(?=[A-Z-]+=)", "\n", re.sub(r"[\s\\]", "", text).strip(";"))
    parts = dict(part.partition("=")[::2] for part in text.replace(";", ",").split("\n"))
    if parts.get("FREQ") not in _FREQUENCIES:
        raise ValueError("the rule has no known frequency")
    is_whole = parts.pop("RSCALE", "GREGORIAN") == "GREGORIAN" and parts.pop("SKIP", "OMIT") == "OMIT"
    frequency = _FREQUENCIES[parts.pop("FREQ")]
    until = None
    if "UNTIL" in parts:
        try:
            until = read_time(parts.pop("UNTIL"))
        except ValueError:
            is_whole = False
    counts = {name: parts.pop(name) for name in ("COUNT", "INTERVAL") if name in parts}
    numbers = {name: int(value) for name, value in counts.items() if re.fullmatch(r"\d{1,9}", value, re.ASCII)}
    week_start = parts.pop("WKST", "MO")
    is_whole &= len(numbers) == len(counts) and week_start in _WEEKDAYS
    by: dict[str, Any] = {}
    for name, value in parts.items():
        if is_day and name in _OF_TIMES:
            continue
        texts = value.split(",")
        values = _read_values(name, texts)
        is_whole &= len(values) == len(texts)
        if name.startswith("BY") and not values:
            raise ValueError(f"{name} has no readable value")
        if values:
            by["byweekday" if name == "BYDAY" else name.lower()] = values
    first_day = _WEEKDAYS.get(week_start, rrule.MO).weekday
    return Rule(frequency, numbers.get("INTERVAL") or 1, numbers.get("COUNT"), until, first_day, by), is_whole


def _translate_old_rule(text: str) -> str:
    """Translate a rule of vCalendar 1.0, as phones export it: W1 TU TH #4 means FREQ=WEEKLY;BYDAY=TU,TH;COUNT=4."""
    if not (match := _OLD_RULE.fullmatch(text)):
        return text
    frequency, interval, values, count, until = match.groups()
    name, part = _OLD_FREQUENCIES[frequency]
    # 2- is the second last; in MP1 1+ MO TU, the number is for all days that follow.
    listed, position = [], ""
    for value in values.replace("LD", "1-").split():
        number = re.sub(r"(\d+)([+-])", r"\2\1", value)
        if frequency == "MP" and value[0].isdigit():
            position = number
        else:
            listed.append(position + number)
    parts = [f"FREQ={name}", f"INTERVAL={interval}", f"{part}={','.join(listed)}" if listed else ""]
    # Without an end, a rule means two occurrences; #0 means forever.
    parts.append(f"UNTIL={until}" if until else f"COUNT={count or 2}" if count != "0" else "")
    return ";".join(filter(None, parts))


def _read_values(name: str, texts: list[str]) -> list[Any]:
    if name == "BYDAY":
        matches = [match for text in texts if (match := _WEEKDAY.fullmatch(text))]
        return [_WEEKDAYS[match[2]](int(match[1])) if int(match[1] or 0) else _WEEKDAYS[match[2]] for match in matches]
    numbers = [int(text) for text in texts if _NUMBER.fullmatch(text)]
    return [number for number in numbers if number in _VALID.get(name, ())]
