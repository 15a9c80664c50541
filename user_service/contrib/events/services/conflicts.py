"""Find the upcoming meetings that users cannot attend any more, and why.

`find_conflicts` is the one check behind all lists. It loads each user once, and its cost is linear in their meetings.
A change of a meeting has its own check, in `availability.py`, which also compares buffers and unread time.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from common.clock import current_minute
from common.domain import group
from common.domain.intervals import FOREVER, Intervals, intersect, merge, subtract
from common.domain.yielding import yield_often
from user_service.contrib.calendars import store as calendar_store
from user_service.contrib.calendars.models import RESERVATIONS_CALENDAR, Calendar
from user_service.contrib.events import store
from user_service.contrib.events.models import Event, EventAggregate, Reservation, ReservationState, Slot
from user_service.contrib.events.models.conflicts import OTHER_MEETING, ConflictReport
from user_service.contrib.events.services.meetings import UserMeeting, iter_meetings
from user_service.contrib.events.services.reservations import (
    USERS_PER_BATCH,
    get_other_busy_intervals,
    select_reservations,
)
from user_service.models import User
from user_service.services.availability import explain_each_unavailable


class MeetingOverlap(NamedTuple):
    """Two meetings of a user, and the upcoming times at which both take place, in order."""

    user: User
    events: tuple[Event, Event]
    overlaps: list[Slot]


def find_conflicts(
    aggregates: Iterable[EventAggregate], start: int = 0, end: int = FOREVER, only: Collection[str] | None = None
) -> ConflictReport:
    """Find who is not free at the upcoming meetings of these events in a window. `only` limits that to some emails.

    Hours that a user has marked overrule their week and their calendars, and so conflict only with other meetings.
    """
    now = current_minute()
    by_email: dict[str, dict[str, EventAggregate]] = defaultdict(dict)
    for aggregate in aggregates:
        for owner, _ in aggregate.reserving_participants:
            if only is None or owner.email in only:
                by_email[owner.email][aggregate.event.id] = aggregate

    reasons = {}
    for user, calendars in _iter_calendars(list(by_email)):
        meetings = [
            meeting
            for aggregate in yield_often(by_email[user.email].values())
            for meeting in iter_meetings(aggregate, user, max(start, now), end)
        ]
        for event_id, slot, reason in _check_user(user, calendars, meetings, now):
            reasons[event_id, user.email, slot] = reason
    return ConflictReport(now, reasons)


def _iter_calendars(emails: Sequence[str]) -> Iterator[tuple[User, Mapping[str, Calendar]]]:
    for first in range(0, len(emails), USERS_PER_BATCH):
        batch = calendar_store.iter_user_calendars(emails[first : first + USERS_PER_BATCH], RESERVATIONS_CALENDAR)
        for _, user, calendars in yield_often(batch):
            yield user, calendars


def _check_user(
    user: User, calendars: Mapping[str, Calendar], meetings: Sequence[UserMeeting], now: int
) -> Iterator[tuple[str, Slot, str]]:
    """Yield the event's id, the slot and the reason for each conflict. Of a running meeting, only the rest counts."""
    time = merge(slot for meeting in meetings for slot in meeting.slots)
    if not time:
        return
    window = time[0][0], time[-1][1]
    calendar = calendars.get(RESERVATIONS_CALENDAR)
    reservations = select_reservations(calendar, *window) if calendar else []
    reserved = _ReservedTime(reservations)
    appointments: Intervals = ()
    if user.has_calendar:
        # Leave out the copies of all meetings at once: where one overlaps another meeting, so does its original.
        event_ids = {reservation.event_id for reservation in reservations}
        appointments = get_other_busy_intervals(calendars, event_ids, time, _get_overlapped_past_slots(user, meetings))

    following_week = {
        aggregate.event.id
        for aggregate, _, _ in meetings
        if any(participant.email == user.email for participant in aggregate.participants.values())
    }
    checked = [(meeting.aggregate.event.id, slot) for meeting in meetings for slot in meeting.slots]
    remaining = [[(max(start, now), end)] for _, (start, end) in checked]
    explanations = explain_each_unavailable(user.to_availability(*window), remaining)
    for (event_id, slot), rest, explanation in yield_often(zip(checked, remaining, explanations, strict=True)):
        follows_week = event_id in following_week
        if follows_week and explanation != group.CALENDAR:
            yield event_id, slot, explanation
        elif reserved.is_taken_by_other(event_id, rest):
            yield event_id, slot, OTHER_MEETING
        elif follows_week and intersect(rest, appointments):
            yield event_id, slot, group.CALENDAR


def _get_overlapped_past_slots(user: User, meetings: Iterable[UserMeeting]) -> list[tuple[int, Slot]]:
    """Return the former times of meetings that were moved so little that an outdated copy would still overlap them."""
    return [
        (changed_at, slot)
        for meeting in meetings
        for changed_at, slot in meeting.aggregate.past_slots_for_user(user.id, user.timezone)
        if intersect([slot], meeting.slots)
    ]


class _ReservedTime:
    """The confirmed reservations of one user."""

    def __init__(self, reservations: Iterable[Reservation]) -> None:
        confirmed = sorted(
            (each.slot, each.event_id) for each in reservations if each.state is ReservationState.CONFIRMED
        )
        self._by_event: dict[str, list[Slot]] = defaultdict(list)
        overlaps = []
        latest_end = 0
        for (start, end), event_id in confirmed:
            self._by_event[event_id].append((start, end))
            overlaps.append((start, min(end, latest_end)))
            latest_end = max(latest_end, end)
        self._reserved = merge(slot for slot, _ in confirmed)
        self._reserved_twice = merge(overlap for overlap in overlaps if overlap[0] < overlap[1])

    def is_taken_by_other(self, event_id: str, time: Sequence[Slot]) -> bool:
        """Return whether another event reserves any of this time. A poll may have left a part of its own to it."""
        not_own = subtract(time, self._by_event[event_id])
        return bool(intersect(time, self._reserved_twice) or intersect(not_own, self._reserved))


def get_upcoming_meetings(page: Sequence[User]) -> list[tuple[User, list[UserMeeting]]]:
    """Return those of these users who have reservations, with their upcoming meetings. Each event is loaded once."""
    now = current_minute()
    users_by_email = {user.email: user for user in page if user.sync_status}  # the others have no calendars
    event_ids = {
        email: {reservation.event_id for reservation in select_reservations(calendar, now, FOREVER)}
        for email, calendar in calendar_store.get_reservations_calendars(list(users_by_email)).items()
    }
    loaded = store.get_many(list({event_id for own_ids in event_ids.values() for event_id in own_ids}))
    aggregates = {aggregate.event.id: aggregate for aggregate in loaded}
    upcoming = []
    for email, own_ids in event_ids.items():
        user = users_by_email[email]
        own = filter(None, map(aggregates.get, own_ids))
        meetings = [meeting for aggregate in own for meeting in iter_meetings(aggregate, user, now, FOREVER)]
        upcoming.append((user, sorted(meetings, key=lambda meeting: meeting.slots)))
    return upcoming


def compute_overlaps(user: User, meetings: Sequence[UserMeeting]) -> list[MeetingOverlap]:
    """Return each pair of a user's meetings that overlap. A buffer is not part of a meeting."""
    events = {meeting.event.id: meeting.event for meeting in meetings}
    pairs: dict[frozenset[str], MeetingOverlap] = {}
    running: dict[str, int] = {}  # the end of each meeting that has started
    for (start, end), event_id in sorted((slot, meeting.event.id) for meeting in meetings for slot in meeting.slots):
        running = {other_id: other_end for other_id, other_end in running.items() if other_end > start}
        for other_id, other_end in running.items():
            new = MeetingOverlap(user, (events[other_id], events[event_id]), [])
            pairs.setdefault(frozenset([other_id, event_id]), new).overlaps.append((start, min(end, other_end)))
        running[event_id] = end
    return list(pairs.values())
