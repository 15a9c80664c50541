"""Reads a user's week and overrides from the VAVAILABILITY components of a calendar file (RFC 7953)."""

import operator
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from datetime import date, datetime, time, timedelta
from functools import reduce
from types import MappingProxyType
from typing import NamedTuple, TypeVar

from rest_framework.exceptions import ErrorDetail, ParseError, ValidationError

from common.api.serializers import Errors
from common.domain import timezones, week
from common.domain.timezones import DAY
from common.domain.window import FIRST_YEAR, LAST_YEAR
from common.ical import WEEKDAYS
from user_service.ical import components
from user_service.ical.components import Component, Property
from user_service.ical.writer import MAX_OVERRIDE_INTERVALS
from user_service.models import MAX_OVERRIDES, MAX_WEEK_INTERVALS

CODE = "invalid_calendar"
_TIMES_IN_UTC = (
    "Times that end with Z are in UTC. Write local times with their zone, such as TZID=Europe/Berlin. "
    f"If the user's time zone is UTC, add {components.DEFAULT_TIMEZONE_PROPERTY}:UTC to the VCALENDAR."
)
UTC_TIME = "Z"
_TIME = re.compile(r"(\d{8})(?:T(\d{6}))?(Z?)", re.ASCII)
_WHOLE_QUARTERS = "Times must be multiples of 15 minutes."
_QUARTER = timedelta(minutes=week.QUARTER_MINUTES)
_MOST_ROWS = len(week.DAYS) + 1  # dates touched by a week that starts within a day
_YEARS = f"Dates must lie between the years {FIRST_YEAR} and {LAST_YEAR}."

T = TypeVar("T")


class ParsedAvailability(NamedTuple):
    """A week and its time zone, if the calendar names one. `overrides` has the available quarters by date."""

    week: int
    timezone: str | None = None
    overrides: Mapping[date, int] = MappingProxyType({})


def parse_availability(body: bytes) -> ParsedAvailability:
    """Return the week of a calendar. Raise ParseError, or ValidationError with an error for each bad component."""
    try:
        root = components.parse(body)
    except components.CalendarError as bad:
        raise ParseError(f"This is not a calendar: {bad}") from None
    faults: Errors = {}
    for calendar in root.components:
        components.normalize_timezones(calendar)
    availabilities = _find_availabilities(root)
    weeks, exceptions = _rank(availabilities, faults)
    times = [each for availability in availabilities for each in availability.components]
    places = {id(each): f"AVAILABLE[{number}]" for number, each in enumerate(times)}
    of_weeks = [each for availability in weeks for each in availability.components]
    found = [_read(read_week, each, places[id(each)], faults) for each in of_weeks]
    free = reduce(operator.or_, (quarters for quarters, _ in filter(None, found)), week.NEVER)
    zones = {zone for _, zone in filter(None, found) if zone}
    overrides = _read_overrides(exceptions, places, zones, faults)
    if faults:
        raise ValidationError(faults)
    return ParsedAvailability(free, _find_zone(zones, root.components[0], weeks), overrides)


def _read(read: Callable[..., T], component: Component, place: str, faults: Errors, *names: str) -> T | None:
    """Return what `read` returns, or add its error to `faults`."""
    try:
        return read(component, *names)
    except PropertyError as bad:
        faults[f"{place}.{bad.name}"] = [ErrorDetail(str(bad), code=CODE)]
        return None


def _find_availabilities(root: Component) -> list[Component]:
    """Return the weeks and overrides of the only VCALENDAR. Raise ValidationError if it contains anything else."""
    inside = [inner for calendar in root.components for inner in calendar.components if inner.name != "VTIMEZONE"]
    is_one = [calendar.name for calendar in root.components] == ["VCALENDAR"]
    if not is_one or {component.name for component in inside} != {"VAVAILABILITY"}:
        raise _invalid("VCALENDAR", "Send one VCALENDAR that contains only VAVAILABILITY components.")
    if {component.name for availability in inside for component in availability.components} - {"AVAILABLE"}:
        raise _invalid("VAVAILABILITY", "A VAVAILABILITY can contain only AVAILABLE components.")
    limits = (MAX_WEEK_INTERVALS, "A week can", False), (MAX_OVERRIDE_INTERVALS, "Overrides can", True)
    for limit, what, are_dates in limits:
        if sum(len(each.components) for each in inside if has_end(each) is are_dates) > limit:
            raise _invalid("VAVAILABILITY", f"{what} have at most {limit} AVAILABLE components.")
    return inside


def _rank(availabilities: list[Component], faults: Errors) -> tuple[list[Component], list[tuple[int, Component]]]:
    """Return the weeks with the highest priority, and the overrides with their priorities.

    Weeks and overrides of a lower priority than that never apply, and are left out.
    """
    ranked = [(_read(_read_priority, each, "VAVAILABILITY", faults) or 0, each) for each in availabilities]
    weeks = [(priority, availability) for priority, availability in ranked if not has_end(availability)]
    if not weeks:
        message = "The week is missing: a VAVAILABILITY without an end. One with an end has overrides."
        raise _invalid("VAVAILABILITY.DTEND", message)
    highest = min(priority for priority, _ in weeks)
    exceptions = [(priority, each) for priority, each in ranked if has_end(each) and priority <= highest]
    if any(priority == highest for priority, _ in exceptions):
        message = "Overrides need a higher PRIORITY than the week: 1 is the highest, 0 (the default) the lowest."
        raise _invalid("VAVAILABILITY.PRIORITY", message)
    return [availability for priority, availability in weeks if priority == highest], exceptions


def _read_priority(availability: Component) -> int:
    """Return the priority. 1 is the highest; 0 and none are the lowest (RFC 7953, section 3.1)."""
    value = read_one(availability, "PRIORITY").value if "PRIORITY" in availability.properties else "0"
    if value not in set("0123456789"):
        raise PropertyError("PRIORITY", "A priority is a digit, 0 to 9.")
    return int(value) or 10


def _read_overrides(
    exceptions: list[tuple[int, Component]], places: Mapping[int, str], zones: set[str], faults: Errors
) -> dict[date, int]:
    """Return the available quarters by date. The highest priority of a date counts. Add the time zones to `zones`."""
    periods: list[tuple[int, Period, list[FreeTime]]] = []
    for priority, availability in sorted(exceptions, key=lambda exception: exception[0]):
        period = _read(read_period, availability, "VAVAILABILITY", faults)
        times = [_read(read_free_time, each, places[id(each)], faults) for each in availability.components]
        if period:
            periods.append((priority, period, [each for each in times if each]))
    if faults:
        return {}
    if sum(period.days for _, period, _ in periods) > MAX_OVERRIDES:
        raise _invalid("VAVAILABILITY", f"A user can have at most {MAX_OVERRIDES} overrides.")
    overrides: dict[date, int] = {}
    ranks: dict[date, int] = {}
    for priority, period, free_times in periods:
        zones |= {zone for zone in (period.zone, *(each.zone for each in free_times)) if zone}
        for day, free in expand_free_times(period, free_times).items():
            if ranks.setdefault(day, priority) == priority:
                overrides[day] = overrides.get(day, 0) | free
    return overrides


def _find_zone(zones: set[str], calendar: Component, availabilities: list[Component]) -> str | None:
    """Return the time zone of the week, if any AVAILABLE names one, or else its VAVAILABILITY or the calendar."""
    names = sorted(timezones.DEFAULT_TIMEZONE if zone == UTC_TIME else zone for zone in zones)
    if len(set(names)) > 1:
        shown = ", ".join(names[:3] + ["..."] * (len(names) > 3))
        raise _invalid("AVAILABLE", f"All times must be in one time zone, not in {shown}.")
    if zones - {UTC_TIME}:
        return names[0]
    faults: Errors = {}
    around = [_read(read_zone, each, "VAVAILABILITY", faults, "DTSTART") for each in availabilities]
    zone = next(filter(None, around), None)
    zone = zone or _read(read_zone, calendar, "VCALENDAR", faults, components.DEFAULT_TIMEZONE_PROPERTY)
    if faults:
        raise ValidationError(faults)
    if zones and zone != timezones.DEFAULT_TIMEZONE:
        raise _invalid("AVAILABLE", _TIMES_IN_UTC)
    return zone


def _invalid(place: str, message: str) -> ValidationError:
    return ValidationError({place: [ErrorDetail(message, code=CODE)]})


class PropertyError(ValueError):
    """A property that cannot be stored, and why."""

    def __init__(self, name: str, message: str) -> None:
        super().__init__(message)
        self.name = name


class LocalTime(NamedTuple):
    """A local time. `zone` is an IANA name, UTC_TIME, or None for the time zone of the user."""

    shown: datetime
    zone: str | None
    is_day: bool


def read_week(available: Component) -> tuple[int, str | None]:
    """Return the week that an AVAILABLE makes available, and the zone of a LocalTime. Raise PropertyError."""
    no_exceptions = "A week has no exceptions. Write them as a VAVAILABILITY with an end."
    start, first, quarters = read_span(available, no_exceptions)
    slots = {
        (day * week.QUARTERS_PER_DAY + first + quarter) % week.QUARTERS_PER_WEEK
        for day in read_days(available, start.shown)
        for quarter in range(quarters)
    }
    return sum(1 << (week.QUARTERS_PER_WEEK - 1 - slot) for slot in slots), start.zone


def read_span(available: Component, no_exceptions: str) -> tuple[LocalTime, int, int]:
    """Return when an AVAILABLE starts, in which quarter of that day, and how many quarters it lasts.

    Raise PropertyError, with the message `no_exceptions` if it has exceptions.
    """
    for name in ("EXDATE", "EXRULE", "RDATE", "RECURRENCE-ID"):
        if name in available.properties:
            raise PropertyError(name, no_exceptions)
    start = read_time(available, "DTSTART")
    first, rest = divmod(start.shown - datetime.combine(start.shown, time()), _QUARTER)
    if rest:
        raise PropertyError("DTSTART", _WHOLE_QUARTERS)
    side, length = read_length(available, start)
    quarters, rest = divmod(length, _QUARTER)
    if not timedelta() < length <= week.QUARTERS_PER_WEEK * _QUARTER:
        raise PropertyError(side, "The end must be later than the start, by at most a week.")
    if rest:
        raise PropertyError(side, _WHOLE_QUARTERS)
    return start, first, quarters


def read_one(component: Component, name: str) -> Property:
    """Return the only property of this name. Raise PropertyError."""
    properties = component.properties.get(name, [])
    if len(properties) != 1:
        raise PropertyError(name, f"There is more than one {name}." if properties else f"{name} is missing.")
    if properties[0].fault:
        raise PropertyError(name, properties[0].fault)
    return properties[0]


def read_time(component: Component, name: str) -> LocalTime:
    """Return a time, or the midnight at which a day starts. Raise PropertyError."""
    params, value, _ = read_one(component, name)
    match = _TIME.fullmatch(value)
    if not match or (match[3] and not match[2]):
        hint = "Write a date, a time and a time zone, such as DTSTART;TZID=Europe/Berlin:20240101T090000."
        raise PropertyError(name, hint)
    if match[3] and "TZID" in params:
        raise PropertyError(name, "Write a TZID or a Z, not both.")
    try:
        shown = datetime.strptime(match[1] + (match[2] or "000000"), "%Y%m%d%H%M%S")  # noqa: DTZ007
    except ValueError:
        raise PropertyError(name, f"{value} does not exist.") from None
    return LocalTime(shown, UTC_TIME if match[3] else read_zone(component, name), is_day=not match[2])


def read_zone(component: Component, name: str) -> str | None:
    """Return the IANA name of a property's TZID, or of the zone that DISPLAY_ZONE names. Raise PropertyError."""
    if name not in component.properties:
        return None
    params, value, _ = read_one(component, name)
    text = value if name == components.DEFAULT_TIMEZONE_PROPERTY else params.get("TZID") or None
    try:
        return None if text is None else components.resolve_timezone(text)
    except ValueError as unknown:
        raise PropertyError(name, str(unknown)) from None


def read_length(component: Component, start: LocalTime) -> tuple[str, timedelta]:
    """Return the property that sets the length of a component, and the length. A day without an end lasts a day."""
    if "DURATION" in component.properties:
        if "DTEND" in component.properties:
            raise PropertyError("DTEND", "Give a DTEND or a DURATION, not both.")
        try:
            return "DURATION", components.parse_duration(read_one(component, "DURATION").value)
        except (ValueError, OverflowError):
            raise PropertyError("DURATION", "Give a DTEND, or a DURATION such as PT3H.") from None
    if start.is_day and "DTEND" not in component.properties:
        return "DTSTART", DAY
    end = read_time(component, "DTEND")
    if (end.zone, end.is_day) != (start.zone, start.is_day):
        raise PropertyError("DTEND", "Write the end like the start: a time in the same time zone, or a date.")
    return "DTEND", end.shown - start.shown


def read_days(available: Component, start: datetime) -> set[int]:
    """Return the weekdays, 0 to 6, on which a component that starts at `start` repeats."""
    if "RRULE" not in available.properties:
        raise PropertyError("RRULE", "This time does not repeat. Add RRULE:FREQ=WEEKLY.")
    parts = [part.partition("=")[::2] for part in read_one(available, "RRULE").value.upper().split(";") if part]
    rule = dict(parts)
    if len(rule) < len(parts):
        raise PropertyError("RRULE", "A part of the rule appears twice.")
    rule.pop("WKST", None)
    repeated, interval = rule.pop("FREQ", ""), rule.pop("INTERVAL", "1")
    every = WEEKDAYS if repeated == "DAILY" else (WEEKDAYS[start.weekday()],)
    chosen = set(rule.pop("BYDAY").split(",") if "BYDAY" in rule else every)
    is_each_time = interval.lstrip("0") == "1"
    if rule or repeated not in ("DAILY", "WEEKLY") or not is_each_time or not chosen <= set(WEEKDAYS):
        hint = "A week repeats with FREQ=WEEKLY or FREQ=DAILY and, if needed, BYDAY. Other parts are not supported."
        raise PropertyError("RRULE", hint)
    return {WEEKDAYS.index(day) for day in chosen}


class Period(NamedTuple):
    """The dates that a VAVAILABILITY covers. `zone` is that of a LocalTime."""

    first: date
    days: int
    zone: str | None


class FreeTime(NamedTuple):
    """The available time of an AVAILABLE. It repeats on the weekdays `days`, 0 to 6, or occurs once if there are none.

    `rows` has its quarters on the date on which it starts, and on the following ones.
    """

    first: date
    days: frozenset[int]
    rows: tuple[int, ...]
    zone: str | None


def has_end(availability: Component) -> bool:
    """Return whether a VAVAILABILITY covers certain dates instead of every week."""
    return not availability.properties.keys().isdisjoint(("DTEND", "DURATION"))


def read_period(availability: Component) -> Period:
    """Return the dates of a VAVAILABILITY that has an end. Raise PropertyError."""
    start = read_time(availability, "DTSTART")
    side, length = read_length(availability, start)
    count, rest = divmod(length, DAY)
    if rest or start.shown.time() != start.shown.time().min:
        raise PropertyError(side if rest else "DTSTART", "Overrides cover whole dates: start and end at midnight.")
    if not 0 < count <= MAX_OVERRIDES:
        raise PropertyError(side, f"The end must be later than the start, by at most {MAX_OVERRIDES} days.")
    first = start.shown.date()
    if not FIRST_YEAR <= first.year <= (first + (count - 1) * DAY).year <= LAST_YEAR:
        raise PropertyError("DTSTART", _YEARS)
    return Period(first, count, start.zone)


def read_free_time(available: Component) -> FreeTime:
    """Return the available time of an AVAILABLE within such dates. Raise PropertyError."""
    start, first, quarters = read_span(available, "Write each exception as an AVAILABLE of its own.")
    if start.shown.year > LAST_YEAR:
        raise PropertyError("DTSTART", _YEARS)
    days = read_days(available, start.shown) if "RRULE" in available.properties else set()
    end = first + quarters
    dates = -(-end // week.QUARTERS_PER_DAY)
    free = ((1 << quarters) - 1) << dates * week.QUARTERS_PER_DAY - end
    rows = tuple(free >> (dates - 1 - number) * week.QUARTERS_PER_DAY & week.ALL_DAY for number in range(dates))
    return FreeTime(start.shown.date(), frozenset(days), rows, start.zone)


def expand_free_times(period: Period, free_times: Iterable[FreeTime]) -> dict[date, int]:
    """Return the available quarters of each date of the period: these times, cut to its dates."""
    free = {period.first + number * DAY: 0 for number in range(period.days)}

    def add(begin: date, rows: Iterable[int]) -> None:
        for number, row in enumerate(rows):
            day = begin + number * DAY
            if day in free:
                free[day] |= row

    recurrences: dict[date, list[FreeTime]] = defaultdict(list)
    for each in free_times:
        if each.days:
            recurrences[max(each.first, period.first - _MOST_ROWS * DAY)].append(each)
        else:
            add(each.first, each.rows)
    patterns = [[0] * _MOST_ROWS for _ in week.DAYS]
    # A time that starts before the period may reach into it.
    for number in range(-_MOST_ROWS, period.days):
        begin = period.first + number * DAY
        for each in recurrences.get(begin, []):
            for day in each.days:
                for place, row in enumerate(each.rows):
                    patterns[day][place] |= row
        add(begin, patterns[begin.weekday()])
    return free
