"""Writes a user's week as a calendar file: a VAVAILABILITY (RFC 7953) with times that repeat forever.

Each run of overrides is another one, with an end and a higher priority (sections 3.1 and 4).

If a clock change falls into an interval, iCalendar keeps its length, and W2Meet its local end.
"""

from collections.abc import Mapping
from datetime import UTC, date, datetime, time, timedelta
from zoneinfo import ZoneInfo

from icalendar import Availability, Available, Calendar, vCalAddress, vRecur

from common import ical
from common.api.exceptions import Conflict
from common.domain import timezones, week
from common.domain.timezones import DAY, EPOCH, MINUTE
from common.domain.window import LAST_YEAR
from user_service.ical.components import DEFAULT_TIMEZONE_PROPERTY
from user_service.models import User, group_consecutive_dates

# The start of a week without a clock change anywhere. A test asks the time zone database.
FIRST_MONDAY = datetime(2024, 1, 1)  # noqa: DTZ001
_LAST_MINUTE = (datetime(LAST_YEAR + 1, 1, 1, tzinfo=UTC) - EPOCH) // MINUTE
_QUARTER = timedelta(minutes=week.QUARTER_MINUTES)
# In all overrides together. Writing more would make other requests wait.
MAX_OVERRIDE_INTERVALS = 1500


def validate_size(overrides: Mapping[date, int]) -> None:
    if sum(len(week.to_runs(free)) for free in overrides.values()) > MAX_OVERRIDE_INTERVALS:
        detail = f"The overrides have more than {MAX_OVERRIDE_INTERVALS} intervals, too many for a calendar file. "
        raise Conflict(f"{detail}Get them as JSON, from .../overrides.", "too-many-intervals")


def build_calendar(user: User) -> Calendar:
    """Return the week and the overrides of a user, with their time zone. Raise what `validate_size` raises."""
    validate_size(user.overrides)
    zone = timezones.get_timezone(user.timezone)
    component = _availability(user, zone, FIRST_MONDAY)
    component.add("ORGANIZER", vCalAddress(ical.mailto(user.email)), parameters={"CN": user.name})
    days_by_times: dict[tuple[int, int], list[int]] = {}
    for day, start, end in week.to_intervals(user.week):
        days_by_times.setdefault((start, end), []).append(day)
    for (start, end), days in days_by_times.items():
        available = _available(user, zone, FIRST_MONDAY.date() + days[0] * DAY, start, end)
        available.add("RRULE", vRecur(FREQ="WEEKLY", BYDAY=[ical.WEEKDAYS[day] for day in days]))
        component.add_component(available)
    runs = [_exception(user, zone, dates) for dates in group_consecutive_dates(user.overrides)]
    is_past = any(day < FIRST_MONDAY.date() for day in user.overrides)
    first = 0 if is_past else (FIRST_MONDAY.replace(tzinfo=UTC) - DAY - EPOCH) // MINUTE
    calendar = ical.build_calendar(*ical.build_vtimezones(zone, first, _LAST_MINUTE), component, *runs)
    # Times in UTC do not say that the user's time zone is UTC.
    calendar.add(DEFAULT_TIMEZONE_PROPERTY, zone.key)
    return calendar


def _availability(user: User, zone: ZoneInfo, start: datetime, *words: str) -> Availability:
    """Return an empty VAVAILABILITY. `words` distinguish it from others of the same user."""
    component = Availability()
    component.add("UID", ical.build_uid(user.email, *words))
    component.add("DTSTAMP", user.updated_at)
    component.add("DTSTART", ical.to_ical_datetime(start, zone))
    return component


def _exception(user: User, zone: ZoneInfo, dates: list[date]) -> Availability:
    first, end = (datetime.combine(day, time()) for day in (dates[0], dates[-1] + DAY))
    component = _availability(user, zone, first, str(dates[0]))
    component.add("DTEND", ical.to_ical_datetime(end, zone))
    component.add("ORGANIZER", vCalAddress(ical.mailto(user.email)))
    component.add("PRIORITY", 1)
    component.add("BUSYTYPE", "BUSY-UNAVAILABLE")
    for day in dates:
        for start, end_quarter in week.to_runs(user.overrides[day]):
            component.add_component(_available(user, zone, day, start, end_quarter, str(day)))
    return component


def _available(user: User, zone: ZoneInfo, day: date, start: int, end: int, *words: str) -> Available:
    """Return an AVAILABLE from one quarter of a date to another. `words` distinguish it from others at that time."""
    midnight = datetime.combine(day, time())
    component = Available()
    component.add("UID", ical.build_uid(user.email, *words, str(start), str(end)))
    component.add("DTSTAMP", user.updated_at)
    component.add("DTSTART", ical.to_ical_datetime(midnight + start * _QUARTER, zone))
    component.add("DTEND", ical.to_ical_datetime(midnight + end * _QUARTER, zone))
    return component
