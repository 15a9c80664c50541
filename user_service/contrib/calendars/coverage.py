"""How far and for how long each kind of calendar counts as read.

The user's record holds a summary, from which a query derives the unread time with `common.domain.coverage`.
"""

import math
from collections.abc import Collection
from typing import Any

from django.conf import settings

from common.domain.coverage import Coverage
from common.domain.sync_status import COVERAGE_KEY, NEXT_SYNC_KEY, CalendarSyncStatus
from common.domain.timezones import DAY_MINUTES
from user_service.contrib.calendars.models import (
    ACCOUNT_KINDS,
    REMOTE_KINDS,
    RESERVATIONS_CALENDAR,
    Calendar,
    CalendarKind,
    CalendarState,
    compute_sync_window,
)
from user_service.contrib.calendars.sandbox.exceptions import NO_GOOGLE_HOLIDAYS, has_reason

MIN_LIFETIME_MINUTES = DAY_MINUTES


def summarize_sync_status(calendars: Collection[Calendar]) -> dict[str, Any]:
    """Return the combined sync status of a user's calendars in its stored form, or {} if there are none."""
    if not calendars:
        return {}
    # Reservations are always current. Their `as_of` is only the time of the last booking.
    synced = [
        calendar
        for calendar in calendars
        if (calendar.name, calendar.kind) != (RESERVATIONS_CALENDAR, CalendarKind.BUSY)
    ]
    status = CalendarSyncStatus(
        as_of=min((calendar.as_of for calendar in synced if calendar.as_of is not None), default=None),
        is_stale=any(calendar.has_failed for calendar in synced),
        is_unread=any(calendar.as_of is None for calendar in synced),
        until=min((calendar.covers[1] for calendar in synced if calendar.covers), default=None),
        is_partial=any(calendar.unread_events or calendar.missing for calendar in synced),
    )
    due_times = [calendar.next_sync for calendar in synced if calendar.kind in REMOTE_KINDS and calendar.next_sync]
    stored = {name: value for name, value in status._asdict().items() if name != "gap"}
    coverage = Coverage.combine([compute_coverage(calendar) for calendar in synced])
    return {**stored, NEXT_SYNC_KEY: min(due_times, default=None), COVERAGE_KEY: list(coverage)}


def can_block(calendar: Calendar) -> bool:
    """Return whether a user is not free in the time that W2Meet has not read of this calendar.

    Holidays are exempt, because one broken feed of them must not stop a company.
    """
    is_holiday_feed = calendar.kind == CalendarKind.FEED and calendar.transparent_is_busy
    has_only_holidays = has_reason(calendar.reason, NO_GOOGLE_HOLIDAYS)
    return calendar.kind != CalendarKind.BUSY and not (is_holiday_feed or has_only_holidays or calendar.awaits_consent)


def compute_coverage(calendar: Calendar) -> Coverage:
    if not can_block(calendar):
        return Coverage()
    # Until its first sync, an upload has the `as_of` of the calendar that it replaces, but no digest.
    is_rejected_upload = calendar.kind == CalendarKind.UPLOAD and calendar.state == CalendarState.REFUSED
    read_times = [calendar.as_of, *calendar.missing_as_of]
    if None in read_times or (is_rejected_upload and not calendar.digest):
        return Coverage(is_unread=True)

    oldest_read = min(minute for minute in read_times if minute is not None)
    _, until = compute_sync_window(oldest_read, calendar.days_ahead)
    # The `covers` of a file can also end where its provider stops publishing, which is all that there is to read.
    if calendar.kind in ACCOUNT_KINDS and calendar.covers:
        until = min(until, calendar.covers[1])
    return Coverage(expires_at=oldest_read + get_lifetime() if calendar.kind in REMOTE_KINDS else None, until=until)


def get_lifetime() -> int:
    """Return the minutes from the last successful sync of a feed or an account until it expires."""
    return max(MIN_LIFETIME_MINUTES, math.ceil(2 * settings.CALENDAR_SECONDS / 60))


def is_blocking(calendar: Calendar, now: int) -> bool:
    """Return whether a user is not free at this minute, because this calendar is unread or has expired."""
    return compute_coverage(calendar).find_gap(now, now + 1) is not None
