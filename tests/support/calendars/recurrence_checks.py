"""Helpers for comparing expanded recurrences with a reference implementation."""

from datetime import date, datetime
from zoneinfo import ZoneInfo

from common.domain import timezones
from common.domain.timezones import EPOCH
from tests.support.calendars.calendar_files import ANN
from user_service.contrib.calendars.sandbox.recurrence import compute_busy_times
from user_service.contrib.calendars.sandbox.reduction import extract_calendars

DAYS = ("MO", "TU", "WE", "TH", "FR", "SA", "SU")
UTC_ZONE = timezones.get_timezone(timezones.DEFAULT_TIMEZONE)


def format_value(value: date) -> str:
    return value.strftime("%Y%m%dT%H%M%S" if isinstance(value, datetime) else "%Y%m%d")


def assert_busy(content: bytes, home: ZoneInfo, window: tuple[int, int], expected: set[int]) -> None:
    """Check that exactly the expected minutes of the window are busy. Show the first differences only."""
    intervals, _, unread = compute_busy_times(
        extract_calendars(content, [ANN], window[0]), home, *window, tentative_is_busy=True
    )
    found = {at for first, last in intervals for at in range(first, last)}
    assert not unread
    assert sorted(found ^ (expected & {*range(*window)}))[:9] == []


def covered_minutes(local_start: datetime, zone: ZoneInfo, length: int) -> range:
    """Return the minutes that an event of this length touches: one more if the UTC offset has seconds."""
    seconds = int((local_start.replace(tzinfo=zone) - EPOCH).total_seconds())
    return range(seconds // 60, -(-(seconds + length * 60) // 60))
