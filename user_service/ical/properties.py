"""Parse and validate the properties of VAVAILABILITY and AVAILABLE components. Every error is a `PropertyError`."""

import re
from datetime import datetime, time, timedelta
from typing import NamedTuple

from common.domain import week
from common.domain.timezones import DAY, is_same_timezone
from common.ical.files import WEEKDAYS
from user_service.ical import components
from user_service.ical.components import DEFAULT_TIMEZONE_PROPERTY, Component, Property
from user_service.ical.tzid import resolve_user_timezone

UTC_SUFFIX = "Z"
LOWEST_PRIORITY = 10

_DATE_TIME = re.compile(r"(\d{8})(?:T(\d{6}))?(Z?)", re.ASCII)
_QUARTER = timedelta(minutes=week.QUARTER_MINUTES)
_NOT_A_QUARTER = "Times must be multiples of 15 minutes."


class PropertyError(ValueError):
    """The property `name` is invalid, or expresses something that W2Meet cannot store."""

    def __init__(self, name: str, message: str) -> None:
        super().__init__(message)
        self.name = name


class LocalTime(NamedTuple):
    """A DATE-TIME value, or the midnight that starts a DATE.

    `timezone` is an IANA name, UTC_SUFFIX, or None for a floating time.
    """

    value: datetime
    timezone: str | None
    is_date: bool


class Span(NamedTuple):
    """The first occurrence of an AVAILABLE. `first_quarter` counts from midnight, and `quarters` is the duration."""

    start: LocalTime
    first_quarter: int
    quarters: int


def get_single(component: Component, name: str) -> Property:
    """Return a property that must occur exactly once."""
    properties = component.properties.get(name)
    if not properties:
        raise PropertyError(name, f"{name} is missing.")
    if len(properties) > 1:
        raise PropertyError(name, f"There is more than one {name}.")
    [prop] = properties
    if prop.error:
        raise PropertyError(name, prop.error)
    return prop


def parse_priority(vavailability: Component) -> int:
    """Return the priority as a number that sorts the highest first.

    In a file, 1 is the highest priority and 0 the lowest (RFC 7953, section 3.1). So 0 becomes LOWEST_PRIORITY.
    """
    if "PRIORITY" not in vavailability.properties:
        return LOWEST_PRIORITY
    value = get_single(vavailability, "PRIORITY").value
    if value not in set("0123456789"):
        raise PropertyError("PRIORITY", "A priority is a digit, 0 to 9.")
    return int(value) or LOWEST_PRIORITY


def parse_timezone(component: Component, name: str) -> str | None:
    """Return the IANA name for the TZID of a property, or for the value of X-WR-TIMEZONE. None if there is none."""
    if name not in component.properties:
        return None
    prop = get_single(component, name)
    if name == DEFAULT_TIMEZONE_PROPERTY:
        tzid = prop.value
    elif not (tzid := prop.params.get("TZID", "")):
        return None
    try:
        return resolve_user_timezone(tzid)
    except ValueError as exc:
        raise PropertyError(name, str(exc)) from None


def parse_time(component: Component, name: str) -> LocalTime:
    prop = get_single(component, name)
    match = _DATE_TIME.fullmatch(prop.value)
    date_digits, time_digits, utc_suffix = match.groups() if match else ("", "", "")
    if not date_digits or (utc_suffix and not time_digits):
        hint = "Write a date, a time and a time zone, such as DTSTART;TZID=Europe/Berlin:20240101T090000."
        raise PropertyError(name, hint)
    if utc_suffix and "TZID" in prop.params:
        raise PropertyError(name, "Write a TZID or a Z, not both.")
    try:
        value = datetime.strptime(date_digits + (time_digits or "000000"), "%Y%m%d%H%M%S")  # noqa: DTZ007
    except ValueError:
        raise PropertyError(name, f"{prop.value} does not exist.") from None
    timezone = UTC_SUFFIX if utc_suffix else parse_timezone(component, name)
    return LocalTime(value, timezone, is_date=not time_digits)


def parse_length(component: Component, start: LocalTime) -> tuple[str, timedelta]:
    """Return the name of the property that determines the duration of a component, and that duration."""
    if "DURATION" in component.properties:
        if "DTEND" in component.properties:
            raise PropertyError("DTEND", "Give a DTEND or a DURATION, not both.")
        duration = get_single(component, "DURATION")
        try:
            return "DURATION", components.parse_duration(duration.value)
        except ValueError, OverflowError:
            raise PropertyError("DURATION", "Give a DTEND, or a DURATION such as PT3H.") from None
    if start.is_date and "DTEND" not in component.properties:
        return "DTSTART", DAY
    end = parse_time(component, "DTEND")
    if end.is_date != start.is_date or not is_same_timezone(end.timezone or "", start.timezone or ""):
        raise PropertyError("DTEND", "DTSTART and DTEND must both be dates, or times in the same time zone.")
    return "DTEND", end.value - start.value


def parse_span(available: Component, exceptions_message: str) -> Span:
    """Parse the start and the duration of an AVAILABLE. `exceptions_message` is the error for EXDATE and the like."""
    for name in ("EXDATE", "EXRULE", "RDATE", "RECURRENCE-ID"):
        if name in available.properties:
            raise PropertyError(name, exceptions_message)
    start = parse_time(available, "DTSTART")
    first_quarter, remainder = divmod(start.value - datetime.combine(start.value, time()), _QUARTER)
    if remainder:
        raise PropertyError("DTSTART", _NOT_A_QUARTER)
    end_property, length = parse_length(available, start)
    if not timedelta() < length <= timedelta(weeks=1):
        raise PropertyError(end_property, "The end must be later than the start, by at most a week.")
    quarters, remainder = divmod(length, _QUARTER)
    if remainder:
        raise PropertyError(end_property, _NOT_A_QUARTER)
    return Span(start, first_quarter, quarters)


def parse_weekdays(available: Component, start: datetime) -> set[int]:
    """Return the weekdays on which an AVAILABLE repeats. Monday is 0."""
    if "RRULE" not in available.properties:
        raise PropertyError("RRULE", "This time does not repeat. Add RRULE:FREQ=WEEKLY.")
    rule: dict[str, str] = {}
    for part in filter(None, get_single(available, "RRULE").value.upper().split(";")):
        key, _, value = part.partition("=")
        if key in rule:
            raise PropertyError("RRULE", "A part of the rule appears twice.")
        rule[key] = value

    frequency = rule.get("FREQ")
    if "BYDAY" in rule:
        weekdays = set(rule["BYDAY"].split(","))
    elif frequency == "DAILY":
        weekdays = set(WEEKDAYS)
    else:
        weekdays = {WEEKDAYS[start.weekday()]}
    is_supported = (
        rule.keys() <= {"FREQ", "INTERVAL", "BYDAY", "WKST"}
        and frequency in ("DAILY", "WEEKLY")
        and rule.get("INTERVAL", "1").lstrip("0") == "1"
        and weekdays <= set(WEEKDAYS)
    )
    if not is_supported:
        hint = "Unsupported rule. Use FREQ=WEEKLY or FREQ=DAILY, optionally with BYDAY, and no other parts."
        raise PropertyError("RRULE", hint)
    return {WEEKDAYS.index(weekday) for weekday in weekdays}
