"""Look up the meetings of a user. The user's reservations are the index: they name each scheduled event."""

from typing import NamedTuple

from common.domain.intervals import FOREVER
from user_service.contrib.events import store
from user_service.contrib.events.models import EventAggregate, Slot
from user_service.contrib.events.services.reservations import get_reserved_events
from user_service.models import User


class UserMeeting(NamedTuple):
    """A scheduled poll or a booking, and its slots in a window that one user attends. There is at least one."""

    aggregate: EventAggregate
    slots: list[Slot]


def get_user_meetings(user: User, start: int, end: int = FOREVER, limit: int | None = None) -> list[UserMeeting]:
    """Return the meetings that a user attends in a window of epoch minutes, the earliest first.

    A series is one item, without the dates that the user has declined. Past meetings are available for `RETENTION`.
    """
    first_starts = get_reserved_events([user.email], start, end)
    meetings: list[UserMeeting] = []
    for event_id in sorted(first_starts, key=lambda event_id: (first_starts[event_id], event_id)):
        if len(meetings) == limit:
            break
        # A reservation can be a hold, or briefly outlive a change of its event.
        if aggregate := store.get_or_none(event_id):
            all_slots = aggregate.slots_for_user(user.email, user.id, user.timezone)
            slots = [
                (slot_start, slot_end) for slot_start, slot_end in all_slots if slot_start < end and slot_end > start
            ]
            if slots:
                meetings.append(UserMeeting(aggregate, slots))
    return sorted(meetings, key=lambda meeting: meeting.slots[0])
