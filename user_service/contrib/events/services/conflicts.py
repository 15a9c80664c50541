"""Find the upcoming meetings that users cannot attend any more, and why."""

from collections.abc import Iterator, Sequence
from functools import cache
from typing import NamedTuple

from django.utils import timezone

from common.clock import current_minute
from common.domain import group
from common.domain.intervals import FOREVER, clip, merge, subtract
from user_service.contrib.calendars import store as calendar_store
from user_service.contrib.events import store
from user_service.contrib.events.models import Event, Slot, decode_reservations
from user_service.contrib.events.services.availability import get_conflicts, get_seen_intervals
from user_service.contrib.events.services.meetings import UserMeeting, iter_meetings
from user_service.models import User
from user_service.services.availability import explain_unavailable

OTHER_MEETING = "meeting"  # a reason beside those of common time


class MeetingOverlap(NamedTuple):
    """Two meetings of a user, and the upcoming times at which both take place, in order."""

    user: User
    events: tuple[Event, Event]
    overlaps: list[Slot]


class Unavailability(NamedTuple):
    """The upcoming slots of a meeting at which a user is not free. `reason` is a blocker's, or OTHER_MEETING."""

    user: User
    event: Event
    slots: list[Slot]
    reason: str


def iter_upcoming_meetings(page: Sequence[User]) -> Iterator[tuple[User, list[UserMeeting]]]:
    """Yield those of these users who have reservations, with their upcoming meetings. Each event is loaded once."""
    now = current_minute()
    get_aggregate = cache(store.get_or_none)
    users_by_email = {user.email: user for user in page if user.sync_status}  # the others have no calendars
    for email, calendar in calendar_store.get_reservations_calendars(list(users_by_email)).items():
        user = users_by_email[email]
        event_ids = {each.event_id for each in decode_reservations(calendar.reservations) if each.end > now}
        aggregates = filter(None, map(get_aggregate, event_ids))
        meetings = [meeting for aggregate in aggregates for meeting in iter_meetings(aggregate, user, now, FOREVER)]
        yield user, sorted(meetings, key=lambda meeting: meeting.slots)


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


def can_only_overlap(user: User, meetings: Sequence[UserMeeting]) -> bool:
    """Return whether nothing but other meetings can block these ones. This is much cheaper than checking each."""
    if user.has_calendar:
        return False
    time = merge(slot for meeting in meetings for slot in meeting.slots)
    if not time:
        return True
    window = time[0][0], time[-1][1]
    return not subtract(time, user.to_availability(*window).compute_available(*window))


def find_unavailability(user: User, meetings: Sequence[UserMeeting]) -> list[Unavailability]:
    """Return at which of these meetings a user is not free, with one item for each meeting and reason.

    Past meetings are left out, and so are those for which the user has marked hours, which overrule their calendars.
    """
    overlaps = compute_overlaps(user, meetings)
    found = []
    for meeting in meetings:
        shared_time = merge(time for pair in overlaps if meeting.event in pair.events for time in pair.overlaps)
        slots_by_reason: dict[str, list[Slot]] = {}
        for slot, reason in _explain_conflicts(user, meeting):
            is_overlap = reason == group.CALENDAR and clip(shared_time, *slot)
            slots_by_reason.setdefault(OTHER_MEETING if is_overlap else reason, []).append(slot)
        found += [Unavailability(user, meeting.event, slots, reason) for reason, slots in slots_by_reason.items()]
    return found


def _explain_conflicts(user: User, meeting: UserMeeting) -> Iterator[tuple[Slot, str]]:
    aggregate, now = meeting.aggregate, timezone.now()
    participant = next((each for each in aggregate.user_participants if each.email == user.email), None)
    if participant is None:
        return
    upcoming = {slot for slot in meeting.slots if slot[1] > current_minute()}
    local_slots = {slot: meeting.event.localize_slot(slot, user.timezone) for slot in meeting.event.meetings}
    checked = [slot for slot, local_slot in local_slots.items() if local_slot in upcoming]
    for slot in get_conflicts(aggregate, {user.email: participant}, checked).get(user.email, ()):
        reason = explain_unavailable(user.to_availability(*local_slots[slot]), [local_slots[slot]])
        # Outside the hours that a poll has asked about, the check reports a conflict without reading any calendar.
        unseen = subtract([slot], get_seen_intervals(aggregate.event, participant, *slot, now))
        if reason != group.CALENDAR or not unseen:
            yield local_slots[slot], reason
