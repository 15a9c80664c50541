"""Slots and hours, in minutes since the Unix epoch."""

from collections.abc import Mapping
from datetime import date
from functools import lru_cache
from zoneinfo import ZoneInfo

from common.domain import timezones, week
from common.domain.intervals import Intervals, UtcOffset, get_utc_offsets, to_utc_intervals
from common.domain.timezones import (
    DAY_MINUTES,
    EPOCH,
    compute_meeting_end,
)

# A bitmask of quarters for each date ("2026-12-21") or weekday ("monday").
Hours = Mapping[str, int]
# The start of a meeting and its exclusive end.
Slot = tuple[int, int]


def hours_to_intervals(hours: Hours, timezone: str, start: int, end: int) -> Intervals:
    """Convert local hours to sorted UTC intervals between `start` and `end`. A date overrides its weekday."""
    epoch_ordinal = EPOCH.toordinal()
    dates = frozenset(
        (date.fromisoformat(day).toordinal() - epoch_ordinal, quarters)
        for day, quarters in hours.items()
        if day not in week.DAYS
    )
    weekdays = tuple(hours.get(day, week.NEVER) for day in week.DAYS)
    return _cached_intervals(get_utc_offsets(timezones.get_timezone(timezone), start, end), dates, weekdays)


@lru_cache(maxsize=256)  # many users have the same weekly availability, and a booking checks each user twice
def _cached_intervals(
    utc_offsets: tuple[UtcOffset, ...], dates: frozenset[tuple[int, int]], weekdays: tuple[int, ...]
) -> Intervals:
    return to_utc_intervals(utc_offsets, dict(dates), weekdays)


def move_slot(slot: Slot, new_start: int, tz: ZoneInfo) -> Slot:
    """Return a slot of the same length at `new_start`. A whole day stays a whole day across DST changes."""
    start, end = slot
    is_whole_day = end == compute_meeting_end(start, DAY_MINUTES, tz)
    duration = DAY_MINUTES if is_whole_day else end - start
    return new_start, compute_meeting_end(new_start, duration, tz)
