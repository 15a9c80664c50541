"""Decline dates of a series, and undo a decline. `participants.remove_participant` declines a whole meeting."""

import random
import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial

from django.utils import timezone
from django.utils.translation import gettext

from common.api.exceptions import Conflict
from common.clock import current_minute
from user_service.contrib.events import store
from user_service.contrib.events.exceptions import (
    LeaseLost,
    NotFree,
    ReservationConflict,
    TooManyEventChanges,
    UnknownParticipant,
)
from user_service.contrib.events.identifiers import normalize_name
from user_service.contrib.events.models import EventAggregate, Participant, PastSchedule, Slot
from user_service.contrib.events.permissions import Credentials, RateLimit, owns_email
from user_service.contrib.events.services.availability import get_conflicts, get_seen_intervals
from user_service.contrib.events.services.conflicts import MAX_ATTEMPTS, MAX_BACKOFF_SECONDS
from user_service.contrib.events.services.reservations import hold_reservations, sync_reservations

_Edit = Callable[[EventAggregate], EventAggregate]


def set_absence(event_id: str, name: str, day: str, credentials: Credentials, *, is_absent: bool) -> None:
    """Decline one ISO date of a series, which releases a user's reservation, or accept it again.

    A date that is not part of the series changes nothing.

    Raises:
        UnknownEvent, UnknownParticipant: There is no such event or participant.
        KeyRequired, PermissionDenied, Throttled: See `Credentials`.
        NotFree: The participant is a user, and is no longer free on that date.
    """

    def edit(aggregate: EventAggregate) -> EventAggregate:
        participant = aggregate.get_participant(name)
        if participant is None:
            raise UnknownParticipant(name)
        credentials.check_participant_or_organizer(aggregate.event, participant)
        occurrences = aggregate.event.occurrences
        matching_dates = {occurrence for occurrence in occurrences if occurrence.isoformat() == day}  # one or none
        absences = set(participant.absences)
        if is_absent:
            vacated_slots = [occurrences[date] for date in matching_dates - absences]
            aggregate = record_vacated_slots(aggregate, participant, vacated_slots)
            absences |= matching_dates
        else:
            absences -= matching_dates
        return aggregate.with_participant(name, replace(participant, absences=tuple(sorted(absences))))

    credentials.check_rate_limit(RateLimit.UPDATE)
    _update_attendance(event_id, name, edit)


def undo_decline(event_id: str, name: str, credentials: Credentials) -> None:
    """Let a participant who has declined attend again. Dates of a series on which they are now busy stay declined.

    Raises:
        UnknownEvent, UnknownParticipant: There is no such event, or nobody with this name has declined.
        KeyRequired, PermissionDenied, Throttled: See `Credentials`.
        Conflict: The event has no upcoming meeting.
        NotFree: The participant is a user, and is not free at any of the meetings.
    """

    def edit(aggregate: EventAggregate) -> EventAggregate:
        attending = aggregate.get_participant(name)
        participant = attending or aggregate.declined_participants.get(normalize_name(name))
        if participant is None or (participant.is_user and not owns_email(participant)):
            raise UnknownParticipant(name)
        credentials.check_participant(participant)
        if attending:  # the form was submitted twice
            return aggregate
        if not aggregate.event.upcoming_meetings(timezone.now()):
            raise Conflict(gettext("No time is agreed at the moment. Go back to the event, and reload the page."))
        restored = aggregate.with_restored_participant(participant)
        return restored.with_participant(name, _decline_busy_dates(aggregate, participant))

    credentials.check_rate_limit(RateLimit.UPDATE)
    _update_attendance(event_id, name, edit)


def record_vacated_slots(aggregate: EventAggregate, participant: Participant, slots: Sequence[Slot]) -> EventAggregate:
    """Record meetings that a user has declined, so that the invitation in their calendar does not block an undo."""
    if not (participant.is_user and slots):
        return aggregate
    now = current_minute()
    return aggregate.with_vacated_slots(PastSchedule(now, (participant.user_id,), tuple(slots)))


def _update_attendance(event_id: str, name: str, edit: _Edit) -> None:
    """Save an edit, unless it adds the participant to a meeting at which they are not free."""

    def edit_as_checked(checked_meetings: list[Slot], old: EventAggregate) -> EventAggregate:
        """Repeat the edit on the latest revision, and make sure that it adds no meeting that was not checked."""
        new = edit(old)
        if not set(_get_added_meetings(old, new, name)) <= set(checked_meetings):
            raise ReservationConflict
        return new

    for _ in range(MAX_ATTEMPTS):
        old = store.get(event_id)
        new = edit(old)
        participant = new.get_participant(name)
        assert participant, "the edit raises if there is no such participant"
        meetings = _get_added_meetings(old, new, name)
        get_busy_meetings = partial(_get_busy_meetings, old, participant, meetings)
        if get_busy_meetings():
            raise NotFree(f"{participant.name} is not free at this time.", people=[participant.name])
        commit = partial(store.update, event_id, partial(edit_as_checked, meetings))
        try:
            if participant.is_user and meetings:
                hold_reservations(event_id, meetings, [participant.email], get_busy_meetings, commit)
            else:
                commit()
                sync_reservations(event_id)
        except (LeaseLost, ReservationConflict):
            time.sleep(random.uniform(0, MAX_BACKOFF_SECONDS))  # noqa: S311
        else:
            return
    raise TooManyEventChanges


def _decline_busy_dates(aggregate: EventAggregate, participant: Participant) -> Participant:
    """Return the participant with an absence for each date on which they are busy.

    A participant who is busy on every date is returned unchanged, so that `_update_attendance` raises NotFree.
    """
    meetings = _get_attended_meetings(aggregate, participant)
    busy_meetings = _get_busy_meetings(aggregate, participant, meetings)
    if len(busy_meetings) == len(meetings):
        return participant
    busy_dates = {day for day, slot in aggregate.event.occurrences.items() if slot in busy_meetings}
    return replace(participant, absences=tuple(sorted({*participant.absences, *busy_dates})))


def _get_attended_meetings(aggregate: EventAggregate, participant: Participant | None) -> list[Slot]:
    if participant is None:
        return []
    return aggregate.event.without_dates(participant.absences).upcoming_meetings(timezone.now())


def _get_added_meetings(old: EventAggregate, new: EventAggregate, name: str) -> list[Slot]:
    previous = _get_attended_meetings(old, old.get_participant(name))
    return [slot for slot in _get_attended_meetings(new, new.get_participant(name)) if slot not in previous]


def _get_busy_meetings(aggregate: EventAggregate, participant: Participant, meetings: Sequence[Slot]) -> list[Slot]:
    """Return the meetings at which a user is not free. Guests are never checked.

    Meetings outside the hours that a response covers are not checked, because the organizer must not learn about them.
    """
    if not participant.is_user:
        return []
    now = timezone.now()
    meetings = [slot for slot in meetings if get_seen_intervals(aggregate.event, participant, *slot, now) == (slot,)]
    conflicts = get_conflicts(aggregate, {participant.name: participant}, meetings, aggregate.event.buffer or 0)
    return conflicts.get(participant.name, [])
