"""Dates that repeat."""

from collections.abc import Iterator
from datetime import date, datetime
from zoneinfo import ZoneInfo

from common.domain.timezones import DAY, from_local, to_local

FREQUENCIES = WEEKLY, FORTNIGHTLY, MONTHLY = "weekly", "fortnightly", "monthly"
MAX_WEEKDAY_ORDINAL = 4  # in each month
_WEEK = 7


def weekday_ordinal(day: date) -> int:
    """Return which one of its weekday a date is in its month, from 1."""
    return (day.day - 1) // _WEEK + 1


def iter_series_dates(first: date, last: date, repeat: str) -> Iterator[date]:
    """Yield the first date, and those until the last on which it repeats. Monthly means such as the second Tuesday."""
    number = weekday_ordinal(first)
    for days in range(0, (last - first) // DAY + 1, 2 * _WEEK if repeat == FORTNIGHTLY else _WEEK):
        day = first + days * DAY
        if repeat != MONTHLY or weekday_ordinal(day) == number:
            yield day


def iter_series_starts(first: int, last: date, repeat: str, zone: ZoneInfo) -> Iterator[int]:
    """Yield the minutes at which meetings start. Leave out a time that a clock change skips."""
    begin = to_local(first, zone)
    for day in iter_series_dates(begin.date(), last, repeat):
        shown = datetime.combine(day, begin.time())
        minute = first if shown == begin else from_local(shown, zone)
        if to_local(minute, zone) == shown:
            yield minute
