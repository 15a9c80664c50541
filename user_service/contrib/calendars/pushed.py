"""Pushed busy time. A date in it means midnight in the user's time zone, also after that has changed."""

from collections.abc import Iterable
from datetime import date
from zoneinfo import ZoneInfo

from common.domain.intervals import Interval
from common.domain.timezones import get_day_bounds

# The start or end of an interval: minutes since the epoch, or a date.
Boundary = int | date
PushedInterval = tuple[Boundary, Boundary]
PushedIntervals = tuple[PushedInterval, ...]


def has_dates(intervals: Iterable[PushedInterval]) -> bool:
    return any(isinstance(boundary, date) for interval in intervals for boundary in interval)


def normalize(intervals: Iterable[PushedInterval]) -> PushedIntervals:
    """Return the intervals in a fixed order: those without a date come first. Each is an appointment."""
    timed, dated = [], []
    for start, end in intervals:
        if isinstance(start, int) and isinstance(end, int):
            timed.append((start, end))
        else:
            dated.append((start, end))
    return *sorted(timed), *sorted(dated, key=str)


def resolve(intervals: Iterable[PushedInterval], tz: ZoneInfo) -> list[Interval]:
    """Return the intervals in minutes since the epoch. One with a date and a time can be empty in some time zones."""

    def to_minute(boundary: Boundary) -> int:
        if isinstance(boundary, int):
            return boundary
        midnight, _ = get_day_bounds(boundary, tz)
        return max(midnight, 0)

    return [(to_minute(start), to_minute(end)) for start, end in intervals]
