"""Save an answer to a poll. The rules of who owns it are in `meetings/services/ownership.py`."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import datetime
from functools import cache, partial
from typing import NamedTuple

from django.utils import timezone
from django.utils.translation import gettext

from user_service.contrib.events.services.answer_input import build_answer
from user_service.contrib.meetings import key_digests, store
from user_service.contrib.meetings.exceptions import (
    EventClosed,
    NameTaken,
    NotFree,
    TooManyParticipants,
    UnknownParticipant,
)
from user_service.contrib.meetings.formatting import format_next_meeting
from user_service.contrib.meetings.identifiers import choose_unique_name, generate_key, normalize_name
from user_service.contrib.meetings.models import (
    MAX_PARTICIPANTS,
    AnswerInput,
    Event,
    EventAggregate,
    EventState,
    Marks,
    Owner,
    Participant,
    Poll,
    change_rules,
)
from user_service.contrib.meetings.models.attendance import add_meeting_hours
from user_service.contrib.meetings.models.change_rules import Gains, IfBusy
from user_service.contrib.meetings.models.reopening import get_former_decliners
from user_service.contrib.meetings.permissions import Credentials, RateLimit
from user_service.contrib.meetings.services.availability import get_double_bookings
from user_service.contrib.meetings.services.changes import change_meeting
from user_service.contrib.meetings.services.double_booking import update_and_reserve
from user_service.contrib.meetings.services.ownership import (
    NEW_KEY,
    Holder,
    change_answer,
    check_can_own,
    get_answering_user,
    get_marking_user,
    get_user_without_answer,
    give_to_holder,
)
from user_service.contrib.meetings.services.validation import SERIES_NOT_CHECKED_MESSAGE, build_field_error


class SavedAnswer(NamedTuple):
    """The result of saving an answer. `key` is that of a new participant, unless they got that of the request."""

    event: Event
    participant: Participant
    created: bool
    key: str | None


def save_answer(event_id: str, name: str, answer_input: AnswerInput, credentials: Credentials) -> SavedAnswer:
    """Create or replace the answer under this name.

    Raises:
        UnknownEvent: There is no such event.
        NameTaken: The name exists, and the credentials are neither that participant's nor the organizer's.
        EventClosed: The event accepts no more answers.
        TooManyParticipants: The event is full.
        ValidationError: An interval does not fit the days of the event.
        UnknownUser, PermissionDenied: See `get_answering_user`, `get_marking_user` and `is_locked`.
        Conflict: See `check_can_own`.
        NotFree: The answer has `if_free`, and the participant is not free at the scheduled time.
        PreconditionFailed, Throttled: See `Credentials`.
    """

    def get_existing(aggregate: EventAggregate) -> Participant | None:
        participant = aggregate.get_participant(name)
        if participant and not (credentials.is_organizer(aggregate.event) or credentials.is_participant(participant)):
            raise NameTaken(participant.name)
        return participant

    return _save(event_id, name, answer_input, credentials, get_existing)


def save_edited_answer(
    event_id: str,
    name: str,
    answer_input: AnswerInput | None,
    credentials: Credentials,
    previous_name: str = "",
    holder: Holder = NEW_KEY,
) -> SavedAnswer:
    """Save an edited answer, possibly under a new name. Without `answer_input`, only rename the participant.

    `previous_name` identifies the participant: it is the name that the form showed, if any. Visitors edit their own
    answer, and the organizer can edit a guest's. The same form can be submitted again, also from another tab, and
    never overwrites a different participant who has `name`.

    Raises the same errors as `save_answer`, and UnknownParticipant if there is nobody to rename.
    """

    def get_existing(aggregate: EventAggregate) -> Participant | None:
        edited = _get_edited_participant(aggregate, previous_name, credentials)
        namesake = aggregate.get_participant(name)
        if namesake is None or namesake is edited:
            return edited
        # The name belongs to another participant. That is only acceptable if the form was for a new answer, and
        # that participant is the visitor.
        if edited or not credentials.is_participant(namesake):
            raise NameTaken(namesake.name)
        return namesake

    return _save(event_id, name, answer_input, credentials, get_existing, holder)


def add_participant(
    event_id: str, name: str, answer_input: AnswerInput | None, credentials: Credentials, form_id: str = ""
) -> SavedAnswer:
    """Save the organizer's answer for someone else, who has no key until `renew_participant_key` issues one.

    Only the form with this `form_id` can replace that answer, by being submitted again. Without an id, nothing can.
    Raises the same errors as `save_edited_answer`.
    """
    key_digest = key_digests.of_form("added", f"{form_id or generate_key()} {normalize_name(name)}")

    def get_existing(aggregate: EventAggregate) -> Participant | None:
        credentials.check_organizer(aggregate.event)
        namesake = aggregate.get_participant(name)
        if namesake and namesake.key_digest != key_digest:
            raise NameTaken(namesake.name)
        return namesake

    return _save(event_id, name, answer_input, credentials, get_existing, Holder(key_digest=key_digest))


def attend_as_organizer(event_id: str, credentials: Credentials) -> None:
    """Add an answer with only the hours of the poll's meetings for a logged-in organizer who has none.

    Those at which she has another meeting are not reserved. Raises NotFree if that is all of them, and the
    errors of `save_edited_answer`.
    """
    aggregate = store.get(event_id)
    event, user = aggregate.event, get_user_without_answer(aggregate, credentials.caller)
    credentials.check_organizer(event)
    meetings = event.upcoming_meetings(timezone.now())
    if not (user and event.poll and meetings) or credentials.get_own_participant(aggregate):
        return
    name = choose_unique_name(user.name, [*aggregate.participants, *aggregate.absent_participants])
    answer_input = AnswerInput(hours=add_meeting_hours({}, event, meetings, event.timezone), timezone=event.timezone)
    marks = Marks(owner=Owner(user.id, user.email))
    visitor = Participant(name=name, key_digest=key_digests.NO_KEY, answered_at=timezone.now(), answer=marks)
    busy = get_double_bookings(event, {name: visitor}, {name: change_rules.compute_gains(meetings)}, sees_all=True)
    if len(busy.get(name, ())) == len(meetings):
        raise NotFree(f"{name} has another meeting at this time.", people=[name])
    save_edited_answer(event_id, name, answer_input, credentials, holder=Holder(user))


def accepts_answers(event: Event, credentials: Credentials, now: datetime) -> bool:
    """Return whether the event is an open poll. The organizer can always change answers, except in a booking."""
    return event.rules.takes_answers and (event.state(now) is EventState.OPEN or credentials.is_organizer(event))


def _save(
    event_id: str,
    name: str,
    answer_input: AnswerInput | None,
    credentials: Credentials,
    get_existing: Callable[[EventAggregate], Participant | None],
    holder: Holder = NEW_KEY,
) -> SavedAnswer:
    """Update the participant that `get_existing` returns, or create one. Without `answer_input`, only rename them."""
    credentials.check_rate_limit(RateLimit.UPDATE)
    now, random_key = timezone.now(), generate_key()
    week_user = get_answering_user(answer_input.email, credentials) if answer_input and answer_input.email else None
    owner_email = answer_input.owner_email if answer_input else None
    owner = get_marking_user(owner_email, credentials.caller) if owner_email else None
    if_free = bool(answer_input and answer_input.if_free)
    count_once = cache(partial(credentials.check_rate_limit, RateLimit.CREATE))  # `edit` may be retried

    def edit(aggregate: EventAggregate) -> EventAggregate:
        existing = get_existing(aggregate)
        _check_precondition(aggregate, existing, credentials, now)
        poll = _get_open_poll(aggregate.event, credentials, now)
        if owner:
            check_can_own(aggregate, existing, owner)
        answer = build_answer(poll, existing, answer_input, week_user) if answer_input else None
        if existing:
            participant = change_answer(aggregate, existing, answer, holder, credentials)
        elif answer is None:
            raise UnknownParticipant(name)
        elif len(aggregate.participants) >= MAX_PARTICIPANTS:
            raise TooManyParticipants
        else:
            count_once()
            participant = Participant(
                name=name, key_digest=key_digests.of_key(random_key), answered_at=now, answer=answer
            )
            participant = give_to_holder(aggregate.event, participant, Holder(owner) if owner else holder, credentials)
            participant = _with_former_subscription(aggregate, participant)
        if if_free and aggregate.event.series:
            raise build_field_error("if_free", SERIES_NOT_CHECKED_MESSAGE, "one_of")
        participant = replace(participant, name=name)
        replaced = _get_replaced_records(aggregate, participant, credentials)
        return _put_participant(aggregate, existing, participant, replaced, now)

    if if_free:
        old, new = change_meeting(event_id, edit, IfBusy.REJECT, get_gains=_get_answer_gains)
    else:
        old, new = update_and_reserve(event_id, edit, credentials)

    saved = new.participants[old.resolve_name(name)]
    if saved.owner and (week_user or owner or holder.user):  # only then can it have a new owner
        store.add_user_poll(saved.owner.id, new.event)
    is_created = len(new.participants) > len(old.participants)
    new_key = random_key if saved.key_digest == key_digests.of_key(random_key) else None
    return SavedAnswer(new.event, saved, is_created, new_key)


def _get_edited_participant(
    aggregate: EventAggregate, previous_name: str, credentials: Credentials
) -> Participant | None:
    """Return the participant that a form showed, even after a rename. Fall back to the visitor's own participant."""
    stored_name = aggregate.resolve_name(previous_name)
    participant = aggregate.get_participant_even_if_renamed(previous_name)
    is_organizer = credentials.is_organizer(aggregate.event)
    if participant and (is_organizer or credentials.is_participant(participant)):
        return participant
    if stored_name and is_organizer:  # the organizer was editing a participant who has been removed
        return None
    if stored_name and credentials.key is None:  # a program adds a guest, whoever owns its token
        return None
    return credentials.get_own_participant(aggregate)


def _check_precondition(
    aggregate: EventAggregate, existing: Participant | None, credentials: Credentials, now: datetime
) -> None:
    """If-Match may have the version of the answer, or the version of the event that the participant has seen."""
    etags = [aggregate.etag(now), existing.etag] if existing else [aggregate.etag(now)]
    credentials.precondition(*etags, exists=existing is not None)


def _get_open_poll(event: Event, credentials: Credentials, now: datetime) -> Poll:
    """Raise EventClosed unless the event accepts answers."""
    if event.poll and accepts_answers(event, credentials, now):
        return event.poll
    if event.slot:
        message = gettext("A time was scheduled meanwhile. Your answer was not saved.")
        raise EventClosed(message, slot=format_next_meeting(event, now))
    raise EventClosed


def _with_former_subscription(aggregate: EventAggregate, participant: Participant) -> Participant:
    """Give someone who has declined, and is added again, the emails that they had. A guest is known by their name."""
    for declined in aggregate.absent_participants.values():
        has_same_name = normalize_name(declined.name) == normalize_name(participant.name)
        if declined.user_id == participant.user_id and (participant.is_user or has_same_name):
            return participant.with_subscription_of(declined)
    return participant


def _get_replaced_records(
    aggregate: EventAggregate, participant: Participant, credentials: Credentials
) -> list[Participant]:
    """Return the left-out answers that have the owner or the name of this one. Raise NameTaken for someone else's."""
    replaced = []
    for normalized_name, absent in get_former_decliners(aggregate).items():
        if absent.owner and absent.owner == participant.owner:
            replaced.append(absent)
        elif normalized_name == normalize_name(participant.name):
            if not (credentials.is_organizer(aggregate.event) or credentials.is_participant(absent)):
                raise NameTaken(absent.name)
            replaced.append(absent)
    return replaced


def _put_participant(
    aggregate: EventAggregate,
    existing: Participant | None,
    participant: Participant,
    replaced: Sequence[Participant],
    now: datetime,
) -> EventAggregate:
    """Return the aggregate with `participant` in place of `existing`, and of the `replaced` absent records.

    Renamed or added again, they stay required.
    """
    stored_name = next((name for name, other in aggregate.participants.items() if other is existing), "")
    new_name = aggregate.resolve_name(participant.name)
    if existing and stored_name != new_name:
        participant = replace(participant, former_name=stored_name)
    if participant != existing:  # repeating an answer keeps its timestamp
        participant = replace(participant, answered_at=now.replace(microsecond=0))

    declined = None if existing else aggregate.absent_participants.get(normalize_name(participant.name))
    was_required = declined.was_required if declined else stored_name in aggregate.event.required_names
    remaining = aggregate.without_participant(stored_name)
    required_names = set(remaining.event.required_names) - {new_name}
    if was_required or any(absent.was_required for absent in replaced):
        required_names.add(new_name)
    absent_records = tuple(absent for absent in remaining.event.absent_records if absent not in replaced)
    event = replace(remaining.event.with_required_names(required_names), absent_records=absent_records)
    return replace(remaining, event=event, participants={**remaining.participants, new_name: participant})


def _get_answer_gains(old: EventAggregate, new: EventAggregate, now: datetime) -> Gains:
    """Check a new or changed answer for the whole meeting, because it says anew when the participant is free."""
    changed = {name: other for name, other in new.participants.items() if old.participants.get(name) != other}
    return change_rules.get_gains(None, replace(new, participants=changed), now)
