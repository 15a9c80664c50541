"""Schedule an event, optionally only if its participants are free."""

import random
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial
from math import ceil
from typing import Literal

from django.utils import timezone
from django.utils.translation import gettext
from rest_framework.exceptions import ErrorDetail, ValidationError

from common.api.authentication import acts_on_other_user
from common.api.exceptions import Conflict, format_names
from common.domain import timezones, week
from common.domain.recurrence import MAX_WEEKDAY_ORDINAL, MONTHLY, weekday_ordinal
from common.domain.timezones import to_local
from user_service.access.models import Caller, Scope
from user_service.access.services.scopes import require_any_scope
from user_service.contrib.events import store
from user_service.contrib.events.exceptions import (
    KeyRequired,
    LeaseLost,
    NotFree,
    OutsideHours,
    ReservationConflict,
    TooManyEventChanges,
)
from user_service.contrib.events.models import (
    MAX_PARTICIPANTS,
    Event,
    EventAggregate,
    EventKind,
    Participant,
    Series,
    Slot,
    hours_to_intervals,
)
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.events.services.availability import get_conflicts
from user_service.contrib.events.services.reservations import hold_reservations, sync_reservations
from user_service.exceptions import HiddenUsers
from user_service.models import Availability
from user_service.services.availability import get_visible_availability

MAX_ATTEMPTS = 20
MAX_BACKOFF_SECONDS = 0.2
SERIES_NOT_CHECKED_MESSAGE = "Leave this out: participants may miss dates of a series."

# The names of participants, or True for all required participants.
ParticipantSelection = Sequence[str] | Literal[True]
# Participants by name. The value is None for someone who has not responded.
ParticipantsByName = Mapping[str, Participant | None]


def schedule_event(
    event_id: str,
    slot: Slot | None,
    credentials: Credentials,
    series: Series | None = None,
    if_free: ParticipantSelection | None = None,
    buffer: int = 0,
) -> EventAggregate:
    """Schedule an event, which reserves the time of its users. If `slot` is None, reopen the event.

    The participants in `if_free` have to be free, including `buffer` minutes before and after. A booking can only move
    to a time at which all of its participants are free, and cannot be reopened.

    Raises:
        UnknownEvent: There is no such event.
        KeyRequired, PermissionDenied, PreconditionFailed: See `Credentials.check_can_change`.
        ValidationError: The event cannot have this series.
        OutsideHours: `if_free` is given, and the slot is not within the hours of the event.
        NotFree: A participant who has to be free is not.
    """

    def edit(aggregate: EventAggregate) -> EventAggregate:
        credentials.check_can_change(aggregate)
        event = aggregate.event
        if event.is_booking:
            return build_rescheduled_booking(aggregate, slot, series, credentials.caller)
        if slot != event.slot:
            event = replace(event, withdrawn_names=(), declined_participants=())
        event = replace(event, slot=slot, series=series)
        validate_series(event)
        if if_free is not None:
            check_within_hours(event)
        return aggregate.with_event(event)

    def select_participants(old: EventAggregate, new: EventAggregate) -> ParticipantsByName:
        if if_free is True:
            return {
                participant.name: new.get_participant(participant.name) for participant in new.required_participants
            }
        return {name: new.get_participant(name) for name in if_free or ()}

    stored_event = store.get(event_id).event
    if stored_event.is_booking:
        return update_if_free(event_id, edit, buffer=stored_event.buffer or 0)
    if slot and if_free is not None:
        return update_if_free(event_id, edit, select_participants, buffer)
    aggregate = store.update(event_id, edit)
    sync_reservations(event_id)
    return aggregate


def participants_to_check(old: EventAggregate, new: EventAggregate) -> ParticipantsByName:
    """Return the participants whom an update adds to a meeting: new and changed ones, or all if a meeting is new."""
    if new.event.series and not new.event.is_booking:
        raise _validation_error("if_free", SERIES_NOT_CHECKED_MESSAGE, "one_of")
    if not new.event.slot:
        return {}
    already_checked = {} if _has_new_meetings(old.event, new.event) else old.participants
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
    moved: EventAggregate | None = None,
) -> EventAggregate:
    """Like `store.update`, but only if the selected participants are free at all meetings of the edited event.

    `select_participants` receives the aggregate before and after `edit`. Participants also need `buffer` minutes before
    and after each meeting. Reservations of `moved`, a booking that is being moved here, are not conflicts.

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
        find_conflicts = partial(_get_blocking_conflicts, old, new.event, selected, buffer, moved)
        if conflicts := find_conflicts():
            raise _not_free_error(new.event, conflicts)
        emails = [participant.email for participant in selected.values() if participant and participant.is_user]
        commit = partial(store.update, event_id, partial(edit_as_checked, meetings, selected), default=default)
        try:
            return hold_reservations(event_id, meetings, emails, find_conflicts, commit)
        except (LeaseLost, ReservationConflict):
            time.sleep(random.uniform(0, MAX_BACKOFF_SECONDS))  # noqa: S311
    raise TooManyEventChanges


def with_booking_time(event: Event, slot: Slot, series: Series | None) -> Event:
    """Return a booking that is scheduled at this time. Raise ValidationError if it cannot have the series.

    The event's hours become those of the meeting, because its link reveals the participants' availability in them.
    """
    start, end = slot
    tz = timezones.get_timezone(event.timezone)
    local_start, local_end = to_local(start, tz), to_local(end, tz)
    start_quarter = (local_start.hour * 60 + local_start.minute) // week.QUARTER_MINUTES
    end_quarter = ceil((local_end.hour * 60 + local_end.minute) / week.QUARTER_MINUTES)
    event = replace(
        event,
        slot=slot,
        series=series,
        dates=(local_start.date(),),
        start=start_quarter,
        end=end_quarter or week.QUARTERS_PER_DAY,
        duration=end - start,
    )
    validate_series(event)
    return event


def get_bookable_users(caller: Caller | None, emails: Collection[str]) -> tuple[list[Availability], list[str]]:
    """Return the users whom the caller may book, and the other emails. Booking someone requires seeing their free time.

    Raises:
        KeyRequired: There is no caller.
        PermissionDenied: The caller lacks a scope.
    """
    if caller is None:
        raise KeyRequired("Log in to book a meeting.")
    require_any_scope(caller, (Scope.SELF, Scope.WRITE_USERS))
    require_any_scope(caller, (Scope.FREEBUSY, Scope.WRITE_USERS))
    acts_on_other_user.set(True)  # for the audit log
    return get_visible_availability(caller, sorted(emails))


def check_can_book(caller: Caller | None, aggregate: EventAggregate) -> None:
    """Raise HiddenUsers unless the caller may see when all participants are free. See also `get_bookable_users`."""
    _, hidden_emails = get_bookable_users(caller, [participant.email for participant in aggregate.user_participants])
    if hidden_emails:
        raise HiddenUsers(hidden_emails)


def get_reinvitable_participants(caller: Caller | None, aggregate: EventAggregate) -> list[Participant]:
    """Return the participants who declined a booking and can be invited again: the caller may still book them."""
    declined = {participant.email: participant for participant in aggregate.declined_participants.values()}
    if not declined:
        return []
    try:
        users, _ = get_bookable_users(caller, declined)
    except HiddenUsers as exc:
        users, _ = get_bookable_users(caller, declined.keys() - set(exc.extra["hidden_attendees"]))
    return [declined[user.email] for user in users if user.id == declined[user.email].user_id]


def check_conflicts(
    old: EventAggregate, new_event: Event, participants: ParticipantsByName, buffer: int
) -> dict[str, list[Slot]]:
    """Raise NotFree if a conflict prevents the new schedule. Return the conflicts that a series tolerates."""
    conflicts = get_conflicts(old, participants, new_event.meetings, buffer)
    if blocking := _filter_blocking(new_event, conflicts):
        raise _not_free_error(new_event, blocking)
    return conflicts


def check_within_hours(event: Event) -> None:
    """Raise OutsideHours unless the slot is within the event's hours.

    Call this before checking for conflicts, so that an organizer cannot probe users' availability at other times.
    """
    if event.slot and hours_to_intervals(event.hours, event.timezone, *event.slot) != (event.slot,):
        raise OutsideHours


def validate_series(event: Event) -> None:
    """Raise ValidationError if the event cannot have its series."""
    if not (event.slot and event.series):
        return
    if event.dates and not event.is_booking:
        message = gettext("This event asks about single dates. Only an event on weekdays can repeat.")
        raise _validation_error("repeat", message, "single_dates")
    start, _ = event.slot
    first_date = to_local(start, timezones.get_timezone(event.timezone)).date()
    if event.series.repeat == MONTHLY and weekday_ordinal(first_date) > MAX_WEEKDAY_ORDINAL:
        message = gettext("Not every month has a fifth one. Choose a start in the first four weeks of a month.")
        raise _validation_error("start", message, "fifth_week")
    if event.meetings[:1] != [event.slot]:
        raise _validation_error("skipped", "The first meeting is on this date. Choose a later start.", "first_meeting")


def build_rescheduled_booking(
    aggregate: EventAggregate, slot: Slot | None, series: Series | None, caller: Caller | None
) -> EventAggregate:
    """Return the booking at another time. The caller must be allowed to see when its users are free.

    If all of its meetings move, those who have declined are invited to the meetings at which they are free.
    """
    if slot is None:
        raise Conflict("A booking cannot be reopened. Delete the event to cancel it.")
    event = with_booking_time(aggregate.event, slot, series)
    if _has_new_meetings(aggregate.event, event):
        check_can_book(caller, aggregate)
    if set(event.meetings).isdisjoint(aggregate.event.meetings):
        return _reinvite_declined(aggregate, event, caller)
    return aggregate.with_event(event)


def _reinvite_declined(old: EventAggregate, new_event: Event, caller: Caller | None) -> EventAggregate:
    """Return the moved booking. Attendees who had declined are invited to the new meetings at which they are free."""
    declined = get_reinvitable_participants(caller, old)
    partly_declined = [participant for participant in old.participants.values() if participant.absences]
    candidates = {participant.name: participant for participant in [*declined, *partly_declined]}
    aggregate = old.with_event(new_event)
    if not candidates:
        return aggregate
    conflicts = get_conflicts(old, candidates, new_event.meetings, new_event.buffer or 0)
    busy_dates = {
        name: tuple(day for day, slot in new_event.occurrences.items() if slot in conflicts.get(name, ()))
        for name in candidates
    }
    for participant in partly_declined:
        absences = tuple(day for day in participant.absences if day in busy_dates[participant.name])
        aggregate = aggregate.with_participant(participant.name, replace(participant, absences=absences))

    blocking_conflicts = _filter_blocking(new_event, conflicts)
    for participant in declined:
        if participant.name not in blocking_conflicts and len(aggregate.participants) < MAX_PARTICIPANTS:
            restored = replace(participant, absences=busy_dates[participant.name])
            aggregate = aggregate.with_restored_participant(participant).with_participant(participant.name, restored)
            withdrawn_names = tuple(name for name in aggregate.event.withdrawn_names if name != participant.name)
            aggregate = aggregate.with_event(replace(aggregate.event, withdrawn_names=withdrawn_names))
    return aggregate


def _has_new_meetings(old: Event, new: Event) -> bool:
    return not set(new.meetings) <= set(old.meetings)


def _get_blocking_conflicts(
    old: EventAggregate, new_event: Event, participants: ParticipantsByName, buffer: int, moved: EventAggregate | None
) -> dict[str, list[Slot]]:
    return _filter_blocking(new_event, get_conflicts(old, participants, new_event.meetings, buffer, moved))


def _filter_blocking(event: Event, conflicts: dict[str, list[Slot]]) -> dict[str, list[Slot]]:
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


def _validation_error(field: str, message: str, code: str) -> ValidationError:
    return ValidationError({field: [ErrorDetail(message, code=code)]})
