"""Read earlier invitations under a new time zone, or new rules of one. The delivery log has the old instants."""

from collections.abc import Callable
from dataclasses import replace

from common.clock import current_minute
from common.domain.timezones import get_day_bounds, get_timezone, to_local
from user_service.contrib.meetings.models import Event, Slot, move_slot, round_to_day
from user_service.contrib.notifications.models import Invitation, MeetingDetails, NotificationKey


def apply_shifts[Logged: (Invitation, MeetingDetails)](logged: Logged, key: NotificationKey, event: Event) -> Logged:
    """Return a calendar entry with the instants that its local times have now."""
    new_starts = {old: new for old, new, first_day in event.shifts if str(first_day or "") == key.detail}
    if new_starts.keys().isdisjoint(logged.starts):
        return logged
    return _move(logged, lambda start: move_slot((logged.start, logged.end), new_starts.get(start, start), event.tz))


def find_next_shifted_start(delivered: MeetingDetails, shifted: MeetingDetails, current: MeetingDetails) -> int | None:
    """Return the next meeting that `apply_shifts` has changed, and that the recipient still has."""
    starts = (set(shifted.starts) - set(delivered.starts)) & set(current.starts)
    return min((start for start in starts if start + current.duration > current_minute()), default=None)


def round_to_days(invitation: Invitation) -> Invitation:
    """Return an all-day invitation with the instants that its dates have now. Its calendar entry needs no update."""
    if not invitation.all_day_timezone:
        return invitation
    tz = get_timezone(invitation.all_day_timezone)
    return _move(invitation, lambda start: round_to_day(start, tz))


def localize_days(invitation: Invitation, event: Event) -> Invitation:
    """Return an all-day invitation with the same dates in the time zone that its all-day meeting has now."""
    if invitation.all_day_timezone in ("", event.timezone) or not (event.slot and event.all_day_date(event.slot)):
        return invitation
    old_tz = get_timezone(invitation.all_day_timezone)

    def localize[Logged: (Invitation, MeetingDetails)](logged: Logged) -> Logged:
        if (logged.start, logged.end) != round_to_day(logged.start, old_tz):
            return logged
        moved = _move(logged, lambda start: get_day_bounds(to_local(start, old_tz).date(), event.tz))
        return replace(moved, recurrence=moved.recurrence and moved.recurrence._replace(timezone=event.timezone))

    previous_details = invitation.previous_details and localize(invitation.previous_details)
    return replace(localize(invitation), all_day_timezone=event.timezone, previous_details=previous_details)


def _move[Logged: (Invitation, MeetingDetails)](logged: Logged, get_slot: Callable[[int], Slot]) -> Logged:
    start, end = get_slot(logged.start)
    starts = tuple(get_slot(old_start)[0] for old_start in logged.starts)
    recurrence = logged.recurrence._replace(starts=starts) if logged.recurrence else None
    return replace(logged, start=start, end=end, recurrence=recurrence)
