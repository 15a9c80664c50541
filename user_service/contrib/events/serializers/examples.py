"""Example requests and responses for the OpenAPI document, and for the browsable API."""

from datetime import datetime, time
from typing import Any

from common.domain import week
from common.domain.timezones import DAY, MINUTE, compute_meeting_end, from_local, to_epoch_minutes
from user_service.contrib.meetings.formatting import format_api_slot
from user_service.contrib.meetings.models import Poll

_EVENT_ID = "7k3m9q2x4p8r5t6w"
_ANSWERED_AT = "2029-12-20T09:45:00Z"

KEY = "4t7x0c2v9b5n8m1q3w6e0r2y"
SLOT = {"start": "2030-01-08T12:00:00+01:00", "end": "2030-01-08T13:00:00+01:00"}
INTERVALS = [{"date": "2030-01-08", "start": "12:00", "end": "14:00", "if_needed": False}]
ANSWER = {"name": "Ben", "answered_at": _ANSWERED_AT, "timezone": "Europe/Berlin", "intervals": INTERVALS}
NEW_EVENT = {
    "title": "Team lunch",
    "timezone": "Europe/Berlin",
    "dates": ["2030-01-08", "2030-01-09"],
    "start": "11:00",
    "end": "15:00",
}
EVENT: dict[str, Any] = {
    "id": _EVENT_ID,
    "title": "Team lunch",
    "place": None,
    "timezone": "Europe/Berlin",
    "duration": 60,
    "min_attendees": None,
    "dates": ["2030-01-08", "2030-01-09"],
    "start": "11:00",
    "end": "15:00",
    "closes_at": None,
    "state": "open",
    "slot": None,
    "people": [{"name": "Ben", "required": True, "answered_at": _ANSWERED_AT, "is_user": False, "unconfirmed": False}],
    "created_at": "2029-12-20T09:30:00Z",
    "expires_at": "2030-02-08T14:00:00Z",
    "url": f"http://localhost:8001/event/{_EVENT_ID}",
}


def build_answer(poll: Poll) -> dict[str, Any]:
    """Return an answer that offers all hours of the poll."""
    intervals = [
        {"date" if poll.dates else "day": day, "start": week.format_time(start), "end": week.format_time(end)}
        for day, quarters in poll.hours.items()
        for start, end in week.day_to_ranges(quarters)
    ]
    return {"intervals": intervals}


def build_slot(poll: Poll, now: datetime) -> dict[str, str]:
    """Return a meeting at the start of the poll's next day, or of its last day if all have started."""
    today = now.astimezone(poll.tz).date()
    dates = poll.dates or [today + DAY * ((weekday - today.weekday()) % 7 or 7) for weekday in poll.weekdays]
    starts = []
    for name, day in zip(poll.days, dates, strict=True):
        quarter, _ = poll.other_hours.get(name, (poll.start, poll.end))
        starts.append(from_local(datetime.combine(day, time()) + quarter * week.QUARTER_MINUTES * MINUTE, poll.tz))
    start = min((start for start in starts if start > to_epoch_minutes(now)), default=starts[-1])
    return format_api_slot((start, compute_meeting_end(start, poll.duration, poll.tz)), poll.tz)
