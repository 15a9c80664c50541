"""Times in January 2030, and those that a poll has reserved for Dora."""

from common.domain.timezones import from_epoch_minutes
from user_service.contrib.meetings.services.reserved_time import get_user_reservations
from user_service.store import users

DORA = "dora@example.org"
SERIES = {"repeat": "weekly", "until": "2030-01-21"}


def at(start, end, day="01-07"):
    return {"start": f"2030-{day}T{start}:00Z", "end": f"2030-{day}T{end}:00Z"}


def format_times(intervals):
    return [f"{from_epoch_minutes(start):%d %H:%M}-{from_epoch_minutes(end):%H:%M}" for start, end in intervals]


def get_reserved(poll):
    reservations = get_user_reservations(users.get(DORA)).reservations
    return format_times(sorted(each.slot for each in reservations if each.event_id == poll.id))
