"""Slots and hours, in minutes since the Unix epoch."""

from collections.abc import Mapping
from datetime import date
from zoneinfo import ZoneInfo

from common.domain import timezones, week
from common.domain.intervals import Intervals, compute_available
from common.domain.timezones import (
    DAY_MINUTES,
    compute_meeting_end,
)

# A bitmask of quarters for each date ("2026-12-21") or weekday ("monday").
Hours = Mapping[str, int]
# The start of a meeting and its exclusive end.
Slot = tuple[int, int]


def hours_to_intervals(hours: Hours, timezone: str, start: int, end: int) -> Intervals:
    """Convert local hours to sorted UTC intervals between `start` and `end`. A date overrides its weekday."""
    weekdays = [hours.get(day, week.NEVER) for day in week.DAYS]
    dates = {date.fromisoformat(day): quarters for day, quarters in hours.items() if day not in week.DAYS}
    return compute_available(timezones.get_timezone(timezone), start, end, weekdays, dates)


def move_slot(slot: Slot, new_start: int, tz: ZoneInfo) -> Slot:
    """Return a slot of the same length at `new_start`. A whole day stays a whole day across DST changes."""
    start, end = slot
    is_whole_day = end == compute_meeting_end(start, DAY_MINUTES, tz)
    duration = DAY_MINUTES if is_whole_day else end - start
    return new_start, compute_meeting_end(new_start, duration, tz)


def round_to_day(midnight: int, tz: ZoneInfo) -> Slot:
    """Return the local day that began at `midnight`, which may be from earlier rules of the time zone."""
    return timezones.get_day_bounds(timezones.to_local(midnight + DAY_MINUTES // 2, tz).date(), tz)
