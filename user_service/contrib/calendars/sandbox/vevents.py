"""Parses the VEVENT and VFREEBUSY components of a reduced calendar.

Parsing is lenient: if one property of an event is invalid, the rest of the event still counts as busy.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, time, timedelta, tzinfo

from common.domain.timezones import DAY
from user_service.contrib.calendars.sandbox.rrules import RecurrenceRule, parse_rrule
from user_service.contrib.calendars.sandbox.times import DateOrTime, NominalDuration, TimeZoneResolver, to_utc
from user_service.ical.components import Component, Property, parse_duration

# What the libraries raise for invalid values, and for years that are out of range.
PARSE_ERRORS = (ArithmeticError, AttributeError, LookupError, TypeError, ValueError)
# For an event with an invalid end. Most calendar programs suggest this duration for a new event.
FALLBACK_DURATION = timedelta(hours=1)
TRAVEL_DURATION = "X-APPLE-TRAVEL-DURATION"

_WINDOW_DAYS = 402  # the period in which a rule may have MAX_OCCURRENCES: the shortest sync window


@dataclass(frozen=True, slots=True)
class VEvent:
    """A parsed VEVENT. With a `recurrence_id`, it overrides one occurrence of a series.

    Attributes:
        duration: Elapsed time, whole days if `start` is a date, or a NominalDuration. If it is negative, the event ends
            at `start`.
        is_this_and_future: Whether an override also applies to all later occurrences.
        rdates: Additional occurrences. A period has its own duration.
    """

    start: DateOrTime
    duration: timedelta
    travel_time: timedelta
    is_free: bool
    sequence: int
    recurrence_id: DateOrTime | None
    is_this_and_future: bool
    rrules: list[RecurrenceRule]
    exrules: list[RecurrenceRule]
    rdates: list[tuple[DateOrTime, timedelta | None]]
    exdates: list[DateOrTime]


def parse_vevent(component: Component, resolver: TimeZoneResolver, *, tentative_is_busy: bool) -> VEvent:
    """Parse a reduced VEVENT. Raise one of PARSE_ERRORS if it has no valid start.

    Any other invalid property is replaced with a guess, and counted in `resolver.error_count`.
    """
    properties = component.properties
    is_override = "RECURRENCE-ID" in properties
    # An override without DTSTART only cancels or shortens its occurrence, so the start is unchanged.
    start_props = properties.get("DTSTART") or properties["RECURRENCE-ID"]
    end_props = [*properties.get("DTEND", [])[:1], *properties.get("DURATION", [])[:1]]
    # A floating start uses the time zone of the end, and vice versa.
    end_tzid = next((prop.params["TZID"] for prop in end_props if "TZID" in prop.params), "")
    floating_tz = resolver.get_timezone(end_tzid) if end_tzid and not start_props[0].params.get("TZID") else None
    start = _parse_first_time(resolver, start_props, floating_tz)
    if start is None:
        raise ValueError("the event has no valid start")

    duration = _compute_duration(resolver, start, end_props)
    if _is_date_written_as_time(start_props[0], start, duration):
        start, duration = resolver.to_date(start), timedelta(days=max(duration.days, 1))

    tz = _get_tzinfo(start)
    recurrence_id_props = properties.get("RECURRENCE-ID", [])
    sequence = component.text("SEQUENCE") or "0"
    if not sequence.isdecimal():
        resolver.error_count += 1
        sequence = "0"
    return VEvent(
        start=start,
        duration=duration,
        travel_time=_parse_travel_time(resolver, properties.get(TRAVEL_DURATION, [])),
        # After `extract_calendars`, only free events have TRANSP, and only free or tentative ones have STATUS.
        is_free="TRANSP" in properties or ("STATUS" in properties and not tentative_is_busy),
        sequence=int(sequence),
        recurrence_id=_parse_first_time(resolver, recurrence_id_props, tz) if is_override else None,
        is_this_and_future=any(prop.params.get("RANGE", "").upper() == "THISANDFUTURE" for prop in recurrence_id_props),
        rrules=[] if is_override else _parse_rules(resolver, properties.get("RRULE", []), start),
        exrules=[] if is_override else _parse_rules(resolver, properties.get("EXRULE", []), start),
        rdates=list(_parse_times(resolver, properties.get("RDATE", []), tz)),
        exdates=[exdate for exdate, _ in _parse_times(resolver, properties.get("EXDATE", []), tz)],
    )


def _is_date_written_as_time(prop: Property, start: DateOrTime, duration: timedelta) -> bool:
    """Return whether a start such as `VALUE=DATE:20300107T000000` belongs to an all-day event.

    It does if the event has no duration, or lasts whole days from midnight. Otherwise `VALUE=DATE` is the mistake.
    """
    if not isinstance(start, datetime) or prop.params.get("VALUE", "").upper() != "DATE":
        return False
    return not duration or (start.time() == time() and not duration % DAY)


def parse_vfreebusy(
    component: Component, resolver: TimeZoneResolver, *, tentative_is_busy: bool
) -> list[tuple[DateOrTime, timedelta]]:
    """Return the busy periods of a VFREEBUSY. A missing or unknown FBTYPE means BUSY (RFC 5545, section 3.2.9)."""
    free_types = {"FREE"} if tentative_is_busy else {"FREE", "BUSY-TENTATIVE"}
    props = component.properties.get("FREEBUSY", [])
    busy_props = [prop for prop in props if prop.params.get("FBTYPE", "").upper() not in free_types]
    periods = list(_parse_times(resolver, busy_props, None))
    if any(duration is None for _, duration in periods):
        resolver.error_count += 1
    return [(start, FALLBACK_DURATION if duration is None else duration) for start, duration in periods]


def _get_tzinfo(value: DateOrTime) -> tzinfo | None:
    return value.tzinfo if isinstance(value, datetime) else None


def _parse_times(
    resolver: TimeZoneResolver, props: list[Property], floating_tz: tzinfo | None
) -> Iterator[tuple[DateOrTime, timedelta | None]]:
    """Yield the valid values of list properties, each with its duration if it is a period."""
    for params, values, error in props:
        if error:
            resolver.error_count += 1
        for value in filter(None, values.replace("\\", "").split(",")):
            start_text, _, end_text = value.partition("/")
            try:
                start = resolver.parse(start_text, params.get("TZID"), floating_tz)
            except PARSE_ERRORS:
                resolver.error_count += 1
                continue
            duration = _compute_duration(resolver, start, [Property(params, end_text)]) if end_text else None
            yield start, duration


def _parse_first_time(
    resolver: TimeZoneResolver, props: list[Property], floating_tz: tzinfo | None
) -> DateOrTime | None:
    return next((value for value, _ in _parse_times(resolver, props, floating_tz)), None)


def _parse_travel_time(resolver: TimeZoneResolver, props: list[Property]) -> timedelta:
    if not props:
        return timedelta()
    try:
        return max(parse_duration(props[0].value), timedelta())
    except PARSE_ERRORS:
        resolver.error_count += 1
        return timedelta()


def _compute_duration(resolver: TimeZoneResolver, start: DateOrTime, end_props: list[Property]) -> timedelta:
    """Return the duration according to the first valid end or duration. The result may be negative.

    Without either, an all-day event lasts one day, and any other has no duration (RFC 5545, section 3.6.1).
    """
    is_all_day = not isinstance(start, datetime)
    min_duration = DAY if is_all_day else timedelta()
    for prop in end_props:
        is_duration = prop.value.upper().lstrip("+-").startswith("P")
        try:
            duration = _parse_duration(start, prop.value) if is_duration else _parse_end(resolver, start, prop)
        except PARSE_ERRORS:
            resolver.error_count += 1
            continue
        if duration >= timedelta():
            return max(duration, min_duration)
        resolver.error_count += 1
        if duration > -DAY and not is_duration and not is_all_day:
            # From 22:45 to 22:30, start and end are swapped. From 23:00 to 1:00, the end is on the next day.
            return duration if duration >= -DAY / 2 else duration + DAY
    return max(FALLBACK_DURATION, min_duration) if end_props else min_duration


def _parse_end(resolver: TimeZoneResolver, start: DateOrTime, prop: Property) -> timedelta:
    """Return the time from `start` to the end in a property. One may be a date while the other is a time."""
    tz = _get_tzinfo(start)
    end = resolver.parse(prop.value, prop.params.get("TZID"), tz)
    if not isinstance(start, datetime):
        if not isinstance(end, datetime):
            return end - start
        # An all-day event that ends during a day covers that whole day.
        local_end = end.astimezone(resolver.user_tz)
        whole_days = local_end.date() - start
        return whole_days if local_end.time() == time() else whole_days + DAY
    if not isinstance(end, datetime):
        end_date = end + DAY if end == start.date() else end
        end = datetime.combine(end_date, time(), tz)
    duration = to_utc(end) - to_utc(start)
    if duration <= timedelta() and end.tzinfo is tz:
        # If the start is in a daylight saving gap, no time may elapse until the end. Use wall-clock time instead.
        duration = end.replace(tzinfo=None) - start.replace(tzinfo=None)
    return duration


def _parse_duration(start: DateOrTime, text: str) -> timedelta:
    duration = parse_duration(text)
    # P1D is a calendar day, but PT24H is exact (RFC 5545, section 3.3.6).
    is_nominal = isinstance(start, datetime) and duration.days > 0 and not re.search(r"PT\d+[HMS]", text.upper())
    return NominalDuration(duration.days, duration.seconds) if is_nominal else duration


def _parse_rules(resolver: TimeZoneResolver, props: list[Property], start: DateOrTime) -> list[RecurrenceRule]:
    """Return the rules that can be expanded. The others count as errors."""
    tz = _get_tzinfo(start)
    is_all_day = not isinstance(start, datetime)
    naive_start = start.replace(tzinfo=None) if isinstance(start, datetime) else datetime.combine(start, time())
    rules = []
    for prop in props:
        try:
            rule, is_complete = parse_rrule(
                prop.value, lambda until: resolver.parse(until, None, tz), is_all_day=is_all_day
            )
            # An upper bound: it counts both the first and the last day, and one more for time zone differences.
            days = rule.until.toordinal() - start.toordinal() + 2 if rule.until else _WINDOW_DAYS
            if rule.is_too_frequent(min(days, _WINDOW_DAYS)):
                raise ValueError("the rule has too many occurrences")
            rule.expand(naive_start, naive_start, naive_start)  # dateutil raises ValueError for some combinations
        except PARSE_ERRORS:
            resolver.error_count += 1
            continue
        if not is_complete:
            resolver.error_count += 1
        rules.append(rule)
    return rules
