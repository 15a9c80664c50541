"""Schedule an event, optionally only if its participants are free."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Literal

from user_service.contrib.events import store
from user_service.contrib.events.models import EventAggregate, Series, Slot
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.events.services.booking import build_rescheduled_booking
from user_service.contrib.events.services.conflicts import ParticipantsByName, update_if_free
from user_service.contrib.events.services.reservations import sync_reservations
from user_service.contrib.events.services.validation import check_within_hours, validate_series

# The names of participants, or True for all required participants.
ParticipantSelection = Sequence[str] | Literal[True]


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
