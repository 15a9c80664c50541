"""Update an event only if its participants are free."""

import random
import time
from collections.abc import Callable, Mapping, Sequence
from functools import partial

from django.utils import timezone

from common.api.exceptions import format_names
from user_service.contrib.events import store
from user_service.contrib.events.exceptions import LeaseLost, NotFree, ReservationConflict, TooManyEventChanges
from user_service.contrib.events.models import Event, EventAggregate, EventKind, Participant, Slot
from user_service.contrib.events.services.availability import get_conflicts
from user_service.contrib.events.services.reservations import hold_reservations
from user_service.contrib.events.services.validation import build_field_error

MAX_ATTEMPTS = 20
MAX_BACKOFF_SECONDS = 0.2
SERIES_NOT_CHECKED_MESSAGE = "This field cannot be used with a series, because participants may miss some of its dates."
# Participants by name. The value is None for someone who has not responded.
ParticipantsByName = Mapping[str, Participant | None]


def participants_to_check(old: EventAggregate, new: EventAggregate) -> ParticipantsByName:
    """Return the participants whom an update adds to a meeting: new and changed ones, or all if a meeting is new.

    Raises:
        ValidationError: The event is a poll with a series, which does not support `if_free`.
    """
    if new.event.series and not new.event.is_booking:
        raise build_field_error("if_free", SERIES_NOT_CHECKED_MESSAGE, "one_of")
    if not new.event.slot:
        return {}
    already_checked = {} if has_new_meetings(old.event, new.event) else old.participants
    return {
        participant.name: participant
        for name, participant in new.participants.items()
        if already_checked.get(name) != participant
    }


def update_if_free(
    event_id: str,
    edit: Callable[[EventAggregate], EventAggregate],
    select_participants: Callable[[EventAggregate, EventAggregate], ParticipantsByName] = participants_to_check,
    buffer: int = 0,
    default: EventAggregate | None = None,
    ignored_booking: EventAggregate | None = None,
) -> EventAggregate:
    """Like `store.update`, but only if the selected participants are free for the edited event.

    A series can tolerate conflicts on some of its dates: see `filter_blocking_conflicts`.

    `select_participants` receives the aggregate before and after `edit`. Participants also need `buffer` minutes before
    and after each meeting. Reservations of `ignored_booking`, such as one that is being moved here, are not
    conflicts.

    Raises:
        NotFree: A selected participant is not free.
        TooManyEventChanges: Every attempt conflicted with another request.
    """

    def edit_as_checked(meetings: list[Slot], selected: ParticipantsByName, old: EventAggregate) -> EventAggregate:
        """Repeat the edit on the latest revision, and make sure that the conflict check still applies to it."""
        new = edit(old)
        if (new.event.meetings, select_participants(old, new)) != (meetings, selected):
            raise ReservationConflict
        return new

    for _ in range(MAX_ATTEMPTS):
        old = store.get(event_id, default)
        new = edit(old)
        meetings = new.event.meetings
        selected = select_participants(old, new)
        find_conflicts = partial(_get_blocking_conflicts, old, new.event, selected, buffer, ignored_booking)
        if conflicts := find_conflicts():
            raise _not_free_error(new.event, conflicts)
        emails = [participant.email for participant in selected.values() if participant and participant.is_user]
        commit = partial(store.update, event_id, partial(edit_as_checked, meetings, selected), default=default)
        try:
            return hold_reservations(event_id, meetings, emails, find_conflicts, commit)
        except (LeaseLost, ReservationConflict):
            time.sleep(random.uniform(0, MAX_BACKOFF_SECONDS))  # noqa: S311
    raise TooManyEventChanges


def check_conflicts(
    old: EventAggregate, new_event: Event, participants: ParticipantsByName, buffer: int
) -> dict[str, list[Slot]]:
    """Raise NotFree if a conflict prevents the new schedule. Return the conflicts that a series tolerates."""
    conflicts = get_conflicts(old, participants, new_event.meetings, buffer)
    if blocking := filter_blocking_conflicts(new_event, conflicts):
        raise _not_free_error(new_event, blocking)
    return conflicts


def has_new_meetings(old: Event, new: Event) -> bool:
    return not set(new.meetings) <= set(old.meetings)


def _get_blocking_conflicts(
    old: EventAggregate,
    new_event: Event,
    participants: ParticipantsByName,
    buffer: int,
    ignored_booking: EventAggregate | None,
) -> dict[str, list[Slot]]:
    return filter_blocking_conflicts(
        new_event, get_conflicts(old, participants, new_event.meetings, buffer, ignored_booking)
    )


def filter_blocking_conflicts(event: Event, conflicts: dict[str, list[Slot]]) -> dict[str, list[Slot]]:
    """Return the conflicts that prevent an update.

    For a single meeting or an API booking, these are all conflicts. Other series tolerate conflicts, as long as each
    participant is free on at least one upcoming date.
    """
    if event.series is None or event.kind is EventKind.API_BOOKING:
        return conflicts
    upcoming = set(event.upcoming_meetings(timezone.now()))
    return {name: slots for name, slots in conflicts.items() if upcoming <= set(slots)}


def _not_free_error(event: Event, conflicts: Mapping[str, Sequence[Slot]]) -> NotFree:
    names = list(conflicts)
    subject = f"{format_names(names)} {'is' if len(names) == 1 else 'are'}"
    if not event.series:
        return NotFree(f"{subject} not free at this time.", people=names)
    dates = {slot: day.isoformat() for day, slot in event.occurrences.items()}
    absences = {name: [dates[slot] for slot in slots] for name, slots in conflicts.items()}
    return NotFree(f"{subject} not free on all dates.", people=names, absences=absences)
