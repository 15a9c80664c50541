"""The time that a poll had before it was canceled or moved."""

from datetime import datetime
from zoneinfo import ZoneInfo

from common.domain.timezones import to_epoch_minutes
from common.web.formatting import format_slot
from user_service.contrib.meetings.models import Event


def format_former_time(event: Event, tz: ZoneInfo, now: datetime) -> str:
    """Return "" if there is none. Beside another time, it matters only until it has passed."""
    slot = event.poll.former_slot if event.poll else None
    if slot is None:
        return ""
    start, end = slot
    is_restored = any(start == other_start for other_start, _ in event.meetings)
    if is_restored or (event.slot and end <= to_epoch_minutes(now)):
        return ""
    return format_slot(slot, event.tz) if event.all_day_date(slot) else f"{format_slot(slot, tz)} ({tz.key})"
