"""Import a user's availability from the VAVAILABILITY components of an iCalendar file (RFC 7953).

A VAVAILABILITY without an end is weekly availability. One with an end contains overrides for the dates that it covers.
"""

import math
from collections import defaultdict
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from datetime import date, time
from types import MappingProxyType
from typing import NamedTuple

from django.utils.timezone import now
from rest_framework.exceptions import ErrorDetail, ParseError, ValidationError

from common.api.serializers import Errors
from common.domain import timezones, week
from common.domain.timezones import DAY
from common.domain.window import FIRST_YEAR, LAST_YEAR
from user_service.ical import components
from user_service.ical.components import DEFAULT_TIMEZONE_PROPERTY, VTIMEZONE, Component
from user_service.ical.properties import (
    UTC_SUFFIX,
    LocalTime,
    PropertyError,
    parse_length,
    parse_priority,
    parse_span,
    parse_time,
    parse_timezone,
    parse_weekdays,
)
from user_service.ical.tzid import normalize_timezones
from user_service.ical.writer import MAX_OVERRIDE_INTERVALS
from user_service.models import MAX_OVERRIDES, MAX_WEEK_INTERVALS, Overrides

ERROR_CODE = "invalid_calendar"

_MAX_DATES_PER_SPAN = len(week.DAYS) + 1  # a span of one week that starts during a day touches eight dates
_MAX_TIMEZONES_SHOWN = 3
_YEAR_OUT_OF_RANGE = f"Dates must lie between the years {FIRST_YEAR} and {LAST_YEAR}."
_EARLIEST_TIMEZONE = "Pacific/Kiritimati"  # UTC+14, where each date begins
_STARTS_LATER = (
    "This starts on {date}, but weekly availability applies at once. Upload it on that date, or set an earlier "
    "DTSTART to apply it now. For a limited period, send a VAVAILABILITY with an end: it becomes overrides."
)
_UNEXPECTED_UTC = (
    "Times that end with Z are in UTC. Write local times with their zone, such as TZID=Europe/Berlin. "
    f"If the user's time zone is UTC, add {DEFAULT_TIMEZONE_PROPERTY}:UTC to the VCALENDAR."
)


class ParsedAvailability(NamedTuple):
    """The bitmask of a week, the time zone if the file names one, and overrides."""

    week: int
    timezone: str | None = None
    overrides: Overrides = MappingProxyType({})


class Period(NamedTuple):
    """The dates that a VAVAILABILITY covers. `timezone` is as in `LocalTime`."""

    first: date
    days: int
    timezone: str | None


class FreeTime(NamedTuple):
    """An AVAILABLE within a `Period`.

    Attributes:
        first: The date on which its first occurrence starts.
        weekdays: When it repeats; Monday is 0. Empty if it occurs only once.
        bitmasks: The quarters that an occurrence covers on the date of its start, and on each following date.
        timezone: As in `LocalTime`.
    """

    first: date
    weekdays: frozenset[int]
    bitmasks: tuple[int, ...]
    timezone: str | None


class _Prioritized(NamedTuple):
    priority: int  # a lower number wins
    vavailability: Component


def parse_availability(body: bytes) -> ParsedAvailability:
    """Parse an iCalendar file.

    Raises:
        ParseError: The body is not an iCalendar file.
        ValidationError: With one error for each invalid component.
    """
    try:
        root = components.parse(body)
    except components.CalendarError as exc:
        raise ParseError(f"This is not a calendar: {exc}") from None
    for calendar in root.components:
        normalize_timezones(calendar)
    vavailabilities = _get_vavailabilities(root)
    return _AvailabilityParser(root.components[0], vavailabilities).parse()


def _get_vavailabilities(root: Component) -> list[Component]:
    """Return the components of the only VCALENDAR, after validating their types and their number."""
    children = [child for calendar in root.components for child in calendar.components if child.name != VTIMEZONE]
    is_one_calendar = [calendar.name for calendar in root.components] == ["VCALENDAR"]
    if not is_one_calendar or {child.name for child in children} != {"VAVAILABILITY"}:
        raise _build_error("VCALENDAR", "Send one VCALENDAR that contains only VAVAILABILITY components.")
    if any(available.name != "AVAILABLE" for child in children for available in child.components):
        raise _build_error("VAVAILABILITY", "A VAVAILABILITY can contain only AVAILABLE components.")
    if sum(len(child.components) for child in children if not _has_end(child)) > MAX_WEEK_INTERVALS:
        raise _build_error(
            "VAVAILABILITY", f"Weekly availability can have at most {MAX_WEEK_INTERVALS} AVAILABLE components."
        )
    if sum(len(child.components) for child in children if _has_end(child)) > MAX_OVERRIDE_INTERVALS:
        raise _build_error(
            "VAVAILABILITY", f"Overrides can have at most {MAX_OVERRIDE_INTERVALS} AVAILABLE components."
        )
    return children


class _AvailabilityParser:
    """Parses one VCALENDAR. It collects the errors of all components, and the time zones that their times use."""

    def __init__(self, calendar: Component, vavailabilities: list[Component]) -> None:
        self.calendar = calendar
        self.vavailabilities = vavailabilities
        self.errors: Errors = {}
        self.used_timezones: set[str | None] = set()
        # Errors refer to an AVAILABLE by its position in the file.
        availables = [available for vavailability in vavailabilities for available in vavailability.components]
        self.paths = {id(available): f"AVAILABLE[{index}]" for index, available in enumerate(availables)}

    def parse(self) -> ParsedAvailability:
        weekly, dated = self._select_by_priority()
        bitmask = self._parse_week(weekly)
        overrides = self._parse_overrides(dated)
        return ParsedAvailability(bitmask, self._resolve_timezone(weekly), overrides)

    @contextmanager
    def _collect_errors(self, component: Component) -> Iterator[None]:
        """Skip the rest of the block if a property of this component is invalid, and record the error."""
        try:
            yield
        except PropertyError as exc:
            path = self.paths.get(id(component), component.name)
            self.errors[f"{path}.{exc.name}"] = [ErrorDetail(str(exc), code=ERROR_CODE)]

    def _raise_errors(self) -> None:
        if self.errors:
            raise ValidationError(self.errors)

    def _select_by_priority(self) -> tuple[list[Component], list[_Prioritized]]:
        """Return the weekly components with the highest priority, and the dated ones that outrank them.

        A dated component has an end, and so contains overrides. They are sorted with the highest priority first.
        """
        weekly = []
        dated = []
        for vavailability in self.vavailabilities:
            priority = 0  # stays if PRIORITY is invalid. It outranks all others, so the component is still validated
            with self._collect_errors(vavailability):
                priority = parse_priority(vavailability)
            if _has_end(vavailability):
                dated.append(_Prioritized(priority, vavailability))
            else:
                weekly.append(_Prioritized(priority, vavailability))

        if not weekly:
            message = (
                "The weekly availability is missing. Add a VAVAILABILITY without an end: "
                "those with an end become overrides."
            )
            raise _build_error("VAVAILABILITY.DTEND", message)
        week_priority = min(item.priority for item in weekly)
        if any(item.priority == week_priority for item in dated):
            message = (
                "Overrides need a higher PRIORITY than the weekly availability: "
                "1 is the highest, 0 (the default) the lowest."
            )
            raise _build_error("VAVAILABILITY.PRIORITY", message)
        return (
            [item.vavailability for item in weekly if item.priority == week_priority],
            sorted((item for item in dated if item.priority < week_priority), key=lambda item: item.priority),
        )

    def _parse_week(self, weekly: list[Component]) -> int:
        bitmask = week.NEVER
        for vavailability in weekly:
            with self._collect_errors(vavailability):
                _validate_has_started(vavailability)
            for available in vavailability.components:
                with self._collect_errors(available):
                    available_bitmask, timezone = _parse_weekly_available(available)
                    bitmask |= available_bitmask
                    self.used_timezones.add(timezone)
        return bitmask

    def _parse_overrides(self, dated: list[_Prioritized]) -> dict[date, int]:
        """Return the overrides, or raise all errors so far. On each date, only the highest priority counts."""
        parsed: list[tuple[int, Period, list[FreeTime]]] = []
        for priority, vavailability in dated:
            free_times: list[FreeTime] = []  # filled below, even if the period is invalid, to collect all errors
            with self._collect_errors(vavailability):
                parsed.append((priority, _parse_period(vavailability), free_times))
            for available in vavailability.components:
                with self._collect_errors(available):
                    free_times.append(_parse_free_time(available))
        self._raise_errors()
        if sum(period.days for _, period, _ in parsed) > MAX_OVERRIDES:
            raise _build_error("VAVAILABILITY", f"A user can have at most {MAX_OVERRIDES} overrides.")

        overrides: dict[date, int] = {}
        priority_by_date: dict[date, int] = {}
        for priority, period, free_times in parsed:
            self.used_timezones.add(period.timezone)
            self.used_timezones.update(free_time.timezone for free_time in free_times)
            for day, free in expand_free_times(period, free_times).items():
                # `dated` is sorted, so the first component that covers a date has its highest priority.
                highest_priority = priority_by_date.setdefault(day, priority)
                if priority == highest_priority:
                    overrides[day] = overrides.get(day, 0) | free
        return overrides

    def _resolve_timezone(self, weekly: list[Component]) -> str | None:
        """Return the time zone that the times use, or else the default time zone of the file."""
        used = {timezone for timezone in self.used_timezones if timezone}
        names = timezones.find_distinct_timezones(
            timezones.DEFAULT_TIMEZONE if timezone == UTC_SUFFIX else timezone for timezone in used
        )
        if len(names) > 1:
            listing = ", ".join(names[:_MAX_TIMEZONES_SHOWN])
            if len(names) > _MAX_TIMEZONES_SHOWN:
                listing += ", ..."
            raise _build_error("AVAILABLE", f"All times must be in one time zone, not in {listing}.")
        has_tzid = bool(used - {UTC_SUFFIX})
        if has_tzid:
            return names[0]
        # All times are floating or end with Z. Neither tells which time zone the user is in.
        default = self._parse_default_timezone(weekly)
        if UTC_SUFFIX in used and not (default and timezones.is_same_timezone(default, timezones.DEFAULT_TIMEZONE)):
            raise _build_error("AVAILABLE", _UNEXPECTED_UTC)
        return default

    def _parse_default_timezone(self, weekly: list[Component]) -> str | None:
        """Return the time zone of the first weekly VAVAILABILITY that has one, or else that of the calendar."""
        default = None
        for vavailability in weekly:
            with self._collect_errors(vavailability):
                timezone = parse_timezone(vavailability, "DTSTART")
                default = default or timezone
        if not default:
            with self._collect_errors(self.calendar):
                default = parse_timezone(self.calendar, DEFAULT_TIMEZONE_PROPERTY)
        self._raise_errors()
        return default


def _build_error(path: str, message: str) -> ValidationError:
    return ValidationError({path: [ErrorDetail(message, code=ERROR_CODE)]})


def _has_end(vavailability: Component) -> bool:
    return "DTEND" in vavailability.properties or "DURATION" in vavailability.properties


def _validate_has_started(vavailability: Component) -> None:
    """Reject weekly availability that starts on a later date: it would replace the current one at once."""
    try:
        start = parse_time(vavailability, "DTSTART")
    except PropertyError:
        return  # the start is optional, and a malformed one is ignored
    if _count_days_until(start) > 0:
        raise PropertyError("DTSTART", _STARTS_LATER.format(date=start.value.date()))


def _count_days_until(start: LocalTime) -> int:
    """Return the number of days from today to the date of `start`, in its time zone.

    A floating time has no time zone. It uses the one in which a date begins first, so that today is never rejected.
    """
    name = start.timezone or _EARLIEST_TIMEZONE
    if name == UTC_SUFFIX:
        name = timezones.DEFAULT_TIMEZONE
    today = now().astimezone(timezones.get_timezone(name)).date()
    return (start.value.date() - today).days


def _parse_weekly_available(available: Component) -> tuple[int, str | None]:
    """Return the bitmask of the week that an AVAILABLE covers, and its time zone."""
    span = parse_span(
        available, "Weekly availability cannot have exceptions. Send them as a VAVAILABILITY with an end."
    )
    # A start within the next seven days is allowed, because it can simply be the next occurrence.
    if _count_days_until(span.start) > len(week.DAYS):
        raise PropertyError("DTSTART", _STARTS_LATER.format(date=span.start.value.date()))
    quarters = {
        (weekday * week.QUARTERS_PER_DAY + span.first_quarter + offset) % week.QUARTERS_PER_WEEK
        for weekday in parse_weekdays(available, span.start.value)
        for offset in range(span.quarters)
    }
    bitmask = sum(1 << (week.QUARTERS_PER_WEEK - 1 - quarter) for quarter in quarters)
    return bitmask, span.start.timezone


def _parse_period(vavailability: Component) -> Period:
    start = parse_time(vavailability, "DTSTART")
    end_property, length = parse_length(vavailability, start)
    days, remainder = divmod(length, DAY)
    if remainder or start.value.time() != time.min:
        name = end_property if remainder else "DTSTART"
        raise PropertyError(name, "Overrides cover whole dates: start and end at midnight.")
    if not 0 < days <= MAX_OVERRIDES:
        raise PropertyError(end_property, f"The end must be later than the start, by at most {MAX_OVERRIDES} days.")
    first = start.value.date()
    if not FIRST_YEAR <= first.year <= LAST_YEAR or (first + (days - 1) * DAY).year > LAST_YEAR:
        raise PropertyError("DTSTART", _YEAR_OUT_OF_RANGE)
    return Period(first, days, start.timezone)


def _parse_free_time(available: Component) -> FreeTime:
    start, first_quarter, quarters = parse_span(available, "Write each exception as an AVAILABLE of its own.")
    if start.value.year > LAST_YEAR:
        raise PropertyError("DTSTART", _YEAR_OUT_OF_RANGE)
    weekdays = parse_weekdays(available, start.value) if "RRULE" in available.properties else set()
    end_quarter = first_quarter + quarters
    bitmasks = []
    for day in range(math.ceil(end_quarter / week.QUARTERS_PER_DAY)):
        midnight = day * week.QUARTERS_PER_DAY
        day_start = max(first_quarter - midnight, 0)
        day_end = min(end_quarter - midnight, week.QUARTERS_PER_DAY)
        bitmasks.append(week.day_from_range(day_start, day_end))
    return FreeTime(start.value.date(), frozenset(weekdays), tuple(bitmasks), start.timezone)


def expand_free_times(period: Period, free_times: Iterable[FreeTime]) -> dict[date, int]:
    """Return the bitmask of each date in the period. Occurrences are clipped to the period."""
    overrides = {period.first + offset * DAY: 0 for offset in range(period.days)}

    def add_occurrence(start: date, bitmasks: Iterable[int]) -> None:
        for offset, bitmask in enumerate(bitmasks):
            day = start + offset * DAY
            if day in overrides:
                overrides[day] |= bitmask

    # An occurrence that starts before the period can reach into it.
    scan_start = period.first - _MAX_DATES_PER_SPAN * DAY
    recurring_by_start: dict[date, list[FreeTime]] = defaultdict(list)
    for free_time in free_times:
        if free_time.weekdays:
            recurring_by_start[max(free_time.first, scan_start)].append(free_time)
        else:
            add_occurrence(free_time.first, free_time.bitmasks)

    # `patterns[weekday]` combines the `bitmasks` of all recurrences on that weekday that have begun so far. This way,
    # the cost of a date does not grow with the number of recurrences.
    patterns = [[0] * _MAX_DATES_PER_SPAN for _ in week.DAYS]
    for offset in range(_MAX_DATES_PER_SPAN + period.days):
        day = scan_start + offset * DAY
        for free_time in recurring_by_start.get(day, []):
            for weekday in free_time.weekdays:
                for index, bitmask in enumerate(free_time.bitmasks):
                    patterns[weekday][index] |= bitmask
        add_occurrence(day, patterns[day.weekday()])
    return overrides
