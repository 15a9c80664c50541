"""Example requests and responses for the OpenAPI document."""

from typing import Any

_EVENT_ID = "7k3m9q2x4p8r5t6w"
_RESPONDED_AT = "2029-12-20T09:45:00Z"

KEY = "4t7x0c2v9b5n8m1q3w6e0r2y"
SLOT = {"start": "2030-01-08T12:00:00+01:00", "end": "2030-01-08T13:00:00+01:00"}
INTERVALS = [{"date": "2030-01-08", "start": "12:00", "end": "14:00", "if_needed": False}]
RESPONSE = {"name": "Ben", "answered_at": _RESPONDED_AT, "timezone": "Europe/Berlin", "intervals": INTERVALS}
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
    "people": [{"name": "Ben", "required": True, "answered_at": _RESPONDED_AT, "is_user": False, "unconfirmed": False}],
    "created_at": "2029-12-20T09:30:00Z",
    "expires_at": "2030-02-08T14:00:00Z",
    "url": f"http://localhost:8001/event/{_EVENT_ID}",
}
