"""Keep changes other than scheduling from reserving a user's time twice: an undo, a late answer, a new time zone."""

from dataclasses import replace
from functools import partial

from django.conf import settings

from user_service.contrib.meetings import store
from user_service.contrib.meetings.models import EventAggregate, Hours, Owner, Participant, Update
from user_service.contrib.meetings.models.change_rules import Conflicts, Gains, IfBusy
from user_service.contrib.meetings.models.poll_needs import get_reservation_gains
from user_service.contrib.meetings.permissions import Credentials
from user_service.contrib.meetings.services.availability import get_double_bookings
from user_service.contrib.meetings.services.changes import Edit, change_meeting


def update_and_reserve(event_id: str, edit: Edit, credentials: Credentials) -> Update:
    """Like `store.update`. If the poll is scheduled, time that is taken is not reserved, and nobody blocks the edit."""

    def edit_unscheduled(old: EventAggregate) -> EventAggregate:
        new = edit(old)
        return old if old.event.slot else new

    def edit_scheduled(old: EventAggregate) -> EventAggregate:
        answers = [_get_owner_and_hours(participant) for participant in old.participants.values()]

        def check_again(participant: Participant) -> Participant:
            is_changed = participant.unreserved and _get_owner_and_hours(participant) not in answers
            return replace(participant, unreserved=()) if is_changed else participant

        return edit(old).map_participants(check_again)

    update = store.update(event_id, edit_unscheduled)  # most answers go to an open poll, and need no check
    if update.new.event.slot is None:
        return update
    return change_meeting(
        event_id,
        edit_scheduled,
        IfBusy.REJECT,
        get_gains=get_reservation_gains,
        find_conflicts=partial(find_double_bookings, credentials),
        get_blocking=lambda _aggregate, _busy: {},
    )


def find_double_bookings(credentials: Credentials, old: EventAggregate, new: EventAggregate, gains: Gains) -> Conflicts:
    """Return the gains that a poll cannot reserve. Only a user may learn of their meetings outside their answer."""
    users = [(owner, other) for owner, other in new.reserving_participants if other.name in gains]
    sees_all = all(sees_all_meetings(credentials, owner) for owner, _ in users)
    return get_double_bookings(new.event, {other.name: other for _, other in users}, gains, sees_all=sees_all)


def sees_all_meetings(credentials: Credentials, owner: Owner) -> bool:
    """An answer's key is not enough, and neither is a link to another address: the organizer can get both."""
    caller = credentials.own_caller
    is_logged_in = caller is not None and caller.is_self(owner.email)
    return settings.IS_OPEN or is_logged_in or credentials.notification_email == owner.email


def _get_owner_and_hours(participant: Participant) -> tuple[Owner | None, Hours]:
    """Return what decides which time a poll may reserve for an answer."""
    return participant.owner, participant.marks.hours if participant.marks else participant.answer.seen.hours
