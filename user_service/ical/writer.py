"""Export a user's availability as an iCalendar file (RFC 7953).

The weekly availability is a VAVAILABILITY that repeats forever. Each range of consecutive overrides is another one,
with an end and a higher priority (sections 3.1 and 4).

If a DST change falls into an interval, iCalendar preserves its duration, whereas W2Meet preserves its local end time.
"""

from collections import defaultdict
from datetime import UTC, date, datetime, time, timedelta
from zoneinfo import ZoneInfo

from icalendar import Availability, Available, Calendar, vCalAddress, vRecur

from common.domain import timezones, week
from common.domain.timezones import DAY, to_epoch_minutes
from common.domain.window import END_OF_LAST_YEAR
from common.ical import files as ical
from common.ical.vtimezone import build_vtimezones
from user_service.exceptions import TooManyIntervals
from user_service.ical.components import DEFAULT_TIMEZONE_PROPERTY
from user_service.models import Overrides, User, group_consecutive_dates

# The limit for all overrides of a user together. Exporting more would delay other requests.
MAX_OVERRIDE_INTERVALS = 1500
# Starts a week in which no time zone changes its offset. A test checks this against the tz database.
FIRST_MONDAY = datetime(2024, 1, 1)  # noqa: DTZ001

_FIRST_MINUTE = to_epoch_minutes(FIRST_MONDAY.replace(tzinfo=UTC) - DAY)
_QUARTER = timedelta(minutes=week.QUARTER_MINUTES)


def validate_size(overrides: Overrides) -> None:
    """Raise TooManyIntervals if these overrides are too large to export."""
    if sum(len(week.day_to_ranges(free)) for free in overrides.values()) > MAX_OVERRIDE_INTERVALS:
        raise TooManyIntervals(MAX_OVERRIDE_INTERVALS)


def build_calendar(user: User) -> Calendar:
    """Return the weekly availability, the overrides and the time zone of a user, or raise TooManyIntervals."""
    availability = user.to_availability(0, END_OF_LAST_YEAR)  # minute 0 is the start of 1970, the first valid year
    overrides = availability.decode_overrides()
    validate_size(overrides)
    tz = timezones.get_timezone(user.timezone)
    has_early_overrides = any(day < FIRST_MONDAY.date() for day in overrides)
    first_minute = 0 if has_early_overrides else _FIRST_MINUTE
    vtimezones = build_vtimezones(tz, first_minute, END_OF_LAST_YEAR)
    weekly = _build_week(user, tz, week.from_hex(availability.week))
    dated = [_build_overrides(user, tz, overrides, dates) for dates in group_consecutive_dates(overrides)]
    calendar = ical.build_calendar(*vtimezones, weekly, *dated)
    # Times in UTC alone would not show that the user's time zone is UTC.
    calendar.add(DEFAULT_TIMEZONE_PROPERTY, tz.key)
    return calendar


def _build_week(user: User, tz: ZoneInfo, bitmask: int) -> Availability:
    vavailability = _build_vavailability(user, tz, FIRST_MONDAY)
    vavailability.add("ORGANIZER", vCalAddress(ical.mailto(user.email)), parameters={"CN": user.name})
    weekdays_by_times: dict[tuple[int, int], list[int]] = defaultdict(list)
    for weekday, start, end in week.to_intervals(bitmask):
        weekdays_by_times[start, end].append(weekday)
    for (start, end), weekdays in weekdays_by_times.items():
        available = _build_available(user, tz, FIRST_MONDAY.date() + weekdays[0] * DAY, start, end)
        available.add("RRULE", vRecur(FREQ="WEEKLY", BYDAY=[ical.WEEKDAYS[weekday] for weekday in weekdays]))
        vavailability.add_component(available)
    return vavailability


def _build_overrides(user: User, tz: ZoneInfo, overrides: Overrides, dates: list[date]) -> Availability:
    """Return the VAVAILABILITY for the overrides on consecutive dates."""
    vavailability = _build_vavailability(user, tz, datetime.combine(dates[0], time()), str(dates[0]))
    vavailability.add("DTEND", ical.to_ical_datetime(datetime.combine(dates[-1] + DAY, time()), tz))
    vavailability.add("ORGANIZER", vCalAddress(ical.mailto(user.email)))
    vavailability.add("PRIORITY", 1)
    vavailability.add("BUSYTYPE", "BUSY-UNAVAILABLE")
    for day in dates:
        for start, end in week.day_to_ranges(overrides[day]):
            vavailability.add_component(_build_available(user, tz, day, start, end, str(day)))
    return vavailability


def _build_vavailability(user: User, tz: ZoneInfo, start: datetime, *uid_parts: str) -> Availability:
    """Return an empty VAVAILABILITY. `uid_parts` distinguish it from the user's other ones."""
    vavailability = Availability()
    vavailability.add("UID", ical.build_uid(user.email, *uid_parts))
    vavailability.add("DTSTAMP", user.updated_at)
    vavailability.add("DTSTART", ical.to_ical_datetime(start, tz))
    return vavailability


def _build_available(user: User, tz: ZoneInfo, day: date, start: int, end: int, *uid_parts: str) -> Available:
    """Return an AVAILABLE between two quarters of a date. `uid_parts` distinguish it from others with these times."""
    midnight = datetime.combine(day, time())
    available = Available()
    available.add("UID", ical.build_uid(user.email, *uid_parts, str(start), str(end)))
    available.add("DTSTAMP", user.updated_at)
    available.add("DTSTART", ical.to_ical_datetime(midnight + start * _QUARTER, tz))
    available.add("DTEND", ical.to_ical_datetime(midnight + end * _QUARTER, tz))
    return available
