"""The dates and start times of recurring meetings."""

from collections.abc import Iterator
from datetime import date, datetime
from zoneinfo import ZoneInfo

from common.domain.timezones import DAY, from_local, to_local

FREQUENCIES = WEEKLY, FORTNIGHTLY, MONTHLY = "weekly", "fortnightly", "monthly"
MAX_WEEKDAY_ORDINAL = 4  # not every month has a fifth Monday
_DAYS_PER_WEEK = 7


def weekday_ordinal(day: date) -> int:
    """Return n, from 1 to 5, for the nth occurrence of the date's weekday in its month."""
    return (day.day - 1) // _DAYS_PER_WEEK + 1


def iter_series_dates(first: date, last: date, frequency: str) -> Iterator[date]:
    """Yield the dates from `first` to `last` inclusive. MONTHLY repeats a weekday, such as the second Tuesday."""
    ordinal = weekday_ordinal(first)
    step = 2 * _DAYS_PER_WEEK if frequency == FORTNIGHTLY else _DAYS_PER_WEEK
    for days in range(0, (last - first) // DAY + 1, step):
        day = first + days * DAY
        if frequency != MONTHLY or weekday_ordinal(day) == ordinal:
            yield day


def iter_series_starts(first: int, last: date, frequency: str, tz: ZoneInfo) -> Iterator[int]:
    """Yield the start of each meeting, at the local time of `first`. Omit times that a DST transition skips."""
    first_local_start = to_local(first, tz)
    for day in iter_series_dates(first_local_start.date(), last, frequency):
        local_start = datetime.combine(day, first_local_start.time())
        start = first if local_start == first_local_start else from_local(local_start, tz)
        if to_local(start, tz) == local_start:
            yield start
