"""The dates and start times of recurring meetings."""

from collections.abc import Iterator
from datetime import date, datetime
from zoneinfo import ZoneInfo

from common.domain.timezones import DAY, from_local, to_local

FREQUENCIES = WEEKLY, FORTNIGHTLY, MONTHLY = "weekly", "fortnightly", "monthly"
# The distance between two dates that may belong to a series. A monthly series takes one of these dates in each month.
WEEKS_BY_FREQUENCY = {WEEKLY: 1, FORTNIGHTLY: 2, MONTHLY: 1}
MAX_WEEKDAY_ORDINAL = 4  # not every month has a fifth Monday
_DAYS_PER_WEEK = 7


def weekday_ordinal(day: date) -> int:
    """Return n, from 1 to 5, for the nth occurrence of the date's weekday in its month."""
    return (day.day - 1) // _DAYS_PER_WEEK + 1


def iter_series_dates(first: date, last: date, frequency: str) -> Iterator[date]:
    """Yield the dates from `first` to `last` inclusive. MONTHLY repeats a weekday, such as the second Tuesday."""
    ordinal = weekday_ordinal(first)
    for days in range(0, (last - first) // DAY + 1, _get_step(frequency)):
        day = first + days * DAY
        if frequency != MONTHLY or weekday_ordinal(day) == ordinal:
            yield day


def is_series_date(day: date, first: date, frequency: str) -> bool:
    """Return whether the series of `first` would include `day`, if it had no first and no last date."""
    is_in_step = (day - first).days % _get_step(frequency) == 0
    return is_in_step and (frequency != MONTHLY or weekday_ordinal(day) == weekday_ordinal(first))


def get_period(day: date, first: date, frequency: str) -> tuple[date, date]:
    """Return the start and the exclusive end of the week, fortnight or month of `day`.

    Weeks start on Monday, and fortnights are counted from the week of `first`.
    """
    if frequency == MONTHLY:
        start = day.replace(day=1)
        return start, (start + 31 * DAY).replace(day=1)
    first_monday = first - first.weekday() * DAY
    start = day - (day - first_monday).days % _get_step(frequency) * DAY
    return start, start + _get_step(frequency) * DAY


def get_counterparts(day: date, frequency: str, new_first: date, new_frequency: str) -> list[date]:
    """Return the dates that a new series has in the week, fortnight or month of a date of another series."""
    start, end = get_period(day, day, frequency)
    period = (start + offset * DAY for offset in range((end - start).days))
    return [other for other in period if is_series_date(other, new_first, new_frequency)]


def iter_series_starts(first: int, last: date, frequency: str, tz: ZoneInfo) -> Iterator[int]:
    """Yield the start of each meeting, at the local time of `first`. Omit times that a DST transition skips."""
    first_local_start = to_local(first, tz)
    for day in iter_series_dates(first_local_start.date(), last, frequency):
        local_start = datetime.combine(day, first_local_start.time())
        start = first if local_start == first_local_start else from_local(local_start, tz)
        if to_local(start, tz) == local_start:
            yield start


def _get_step(frequency: str) -> int:
    """Return the days between two dates that may belong to a series."""
    return WEEKS_BY_FREQUENCY[frequency] * _DAYS_PER_WEEK
