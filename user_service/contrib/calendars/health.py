"""Notices that the worker is so far behind that calendars block their users, although no sync has failed."""

import time

from django.conf import settings

from common.clock import current_minute
from user_service.contrib.calendars import store
from user_service.contrib.calendars.coverage import get_lifetime, is_blocking
from user_service.contrib.calendars.models import JITTER, Calendar
from user_service.store.availability import MAX_SYNC_DELAY_MINUTES
from user_service.store.errors import HealthWarning

OVERDUE = "The worker has not synced it in time. Start the worker, or raise CALENDAR_READERS."
# Once the worker stops, feeds and accounts become due within minutes, and uploads over a day. So a few are enough.
MAX_CHECKED_CALENDARS = 50


def get_warnings() -> dict[str, str]:
    """Return the warning for /health. While the worker keeps up, this reads only the sync queue."""
    # A healthy calendar expires when its sync is this late, or shortly after.
    delay_seconds = get_lifetime() * 60 - settings.CALENDAR_SECONDS * (1 + JITTER) - 60
    # The queue also has calendars that never expire, such as uploads.
    if not any(map(is_overdue, store.iter_longest_due(time.time() - delay_seconds, MAX_CHECKED_CALENDARS))):
        return {}
    return {
        HealthWarning.CALENDARS_OVERDUE.value: "The worker is so far behind that calendars expire, and block their "
        "users. Start the worker, or raise CALENDAR_READERS. list_users --failing-calendars lists them."
    }


def is_overdue(calendar: Calendar) -> bool:
    """Return whether a calendar blocks its user, and the worker should have synced it long ago."""
    now = current_minute()
    is_late = calendar.next_sync is not None and calendar.next_sync + MAX_SYNC_DELAY_MINUTES <= now
    return is_late and is_blocking(calendar, now)
