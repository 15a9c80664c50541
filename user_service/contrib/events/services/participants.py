"""The operations on the answers of an event, for the API and the pages."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from http import HTTPStatus
from typing import Any, NamedTuple

from django.utils import timezone
from django.utils.translation import gettext, gettext_lazy
from rest_framework.exceptions import ErrorDetail, PermissionDenied, ValidationError

from common.api import authentication
from common.api.exceptions import APIProblem, Conflict
from common.domain import week
from user_service.access.models import WRITE_USERS
from user_service.contrib.events import store as events
from user_service.contrib.events.ical import represent_slot
from user_service.contrib.events.identifiers import derive_key, generate_key, hash_key
from user_service.contrib.events.models import OPEN, Event, EventAggregate, Hours, Participant
from user_service.contrib.events.permissions import Credentials, KeyRequired
from user_service.contrib.events.services.reservations import sync_reservations
from user_service.contrib.events.services.schedule import update_if_free
from user_service.contrib.events.store import MAX_PARTICIPANTS, TooManyParticipants
from user_service.models import NOBODY, User
from user_service.services.sharing import get_effective_sharing
from user_service.store import users


class NameTaken(APIProblem):
    """Another person has answered under this name."""

    status_code = HTTPStatus.FORBIDDEN
    default_code = "name-taken"

    def __init__(self, answer: Participant) -> None:
        super().__init__(
            gettext("%(name)s has answered already. If that is you, use your personal link; otherwise add an initial.")
            % {"name": answer.name}
        )


class EventClosed(Conflict):
    """The event takes no more answers. `slot` is the time on which the group has agreed, if that is why."""

    default_code = "event-closed"
    default_detail = gettext_lazy("This event takes no more answers. Only the organizer can still change them.")


class UnknownParticipant(APIProblem):
    """There is no answer under this name."""

    status_code = HTTPStatus.NOT_FOUND
    default_code = "unknown-person"

    def __init__(self, name: str) -> None:
        super().__init__(gettext("There is no answer by %(name)s.") % {"name": name})


class SavedResponse(NamedTuple):
    """An answer. A new one comes with the person's key, unless the caller chose it."""

    event: Event
    answer: Participant
    is_new: bool
    key: str | None


def save_answer(event_id: str, name: str, fields: Mapping[str, Any], credentials: Credentials) -> SavedResponse:
    """Store when the person of this name can come. A new answer belongs to the caller's key, or to a new one.

    `fields` are those of a NewAnswerSerializer, or `hours` and `if_needed` as an Answer has them. Raise NameTaken,
    EventClosed, NotFree, TooManyPeople, ValidationError for times outside of the event, UnknownEvent, UnknownUser,
    PermissionDenied for another user's email, Throttled, and what `check_version` raises.
    """

    def find(record: EventAggregate) -> Participant | None:
        answer = record.find(name)
        if answer and not (credentials.is_organizer(record.event) or credentials.is_participant(answer)):
            raise NameTaken(answer)
        return answer

    return _save(event_id, name, fields, credentials, find)


def save_form(
    event_id: str, name: str, fields: Mapping[str, Any], credentials: Credentials, *, before: str | None
) -> SavedResponse:
    """Store an answer as a form shows it, in which people can correct their name.

    `before` is the name that the form showed, "" if it had none yet, or None to answer for someone else. The same form
    can be sent again, also from another tab, and the answer of another person is never replaced. Without `fields`, only
    the name changes. Raise what `save_answer` raises.
    """
    # Another person gets a key of their own. It is derived, so sending the form twice gives the same key.
    key = credentials.key if before is not None else derive_key(credentials.key or generate_key(), name)
    person = credentials._replace(key=key)

    def find(record: EventAggregate) -> Participant | None:
        shown = None if before is None else _find_shown(record, before, credentials)
        taken = record.find(name) or shown
        if taken and taken is not shown and (shown or not person.is_participant(taken)):
            raise NameTaken(taken)
        return taken

    return _save(event_id, name, fields, credentials, find, key)


def _find_shown(record: EventAggregate, before: str, credentials: Credentials) -> Participant | None:
    """Return the answer that a form showed, also if it was renamed since. Otherwise return the visitor's own."""
    name = record.find_key(before)
    renamed = (answer for answer in record.answers.values() if name and answer.former_name == name)
    shown = record.answers.get(name) or next(renamed, None)
    is_organizer = credentials.is_organizer(record.event)
    if shown and (is_organizer or credentials.is_participant(shown)):
        return shown
    return None if name and is_organizer else credentials.get_own_participant(record)


def _save(
    event_id: str,
    name: str,
    fields: Mapping[str, Any],
    credentials: Credentials,
    find: Callable[[EventAggregate], Participant | None],
    key: str | None = None,
) -> SavedResponse:
    """Store the answer in place of the one that `find` returns, or as a new one."""
    credentials.limit("changes")
    fields, now, own_key = dict(fields), timezone.now(), key or credentials.key or generate_key()
    store = update_if_free if fields.pop("if_free", False) else events.update
    if "email" in fields:
        user = get_responding_user(fields["email"], credentials)
        fields |= {"email": user.email, "user_id": user.id}
    saved: list[SavedResponse] = []

    def edit(record: EventAggregate) -> EventAggregate:
        event, before = record.event, find(record)
        # If-Match may also name the version of the event that the person has seen.
        credentials.check_version(record.version(now), *([before.version] if before else []), exists=before is not None)
        if event.buffer is not None or (event.state(now) != OPEN and not credentials.is_organizer(event)):
            if event.slot:
                text = gettext("A time was agreed meanwhile. Your answer was not saved.")
                raise EventClosed(text, slot=represent_slot(event, now))
            raise EventClosed
        if before is None and not fields:
            raise UnknownParticipant(name)
        times = _read_times(event, before, fields) if fields else {}
        if before is None and not saved:
            if len(record.answers) >= MAX_PARTICIPANTS:
                raise TooManyParticipants
            credentials.limit("new")
        answer = before or Participant(name=name, key=hash_key(own_key), answered_at=now)
        old = next((each for each, stored in record.answers.items() if stored is before), "")
        former_name = old if old != record.find_key(name) else answer.former_name
        changed = replace(answer, name=name, former_name=former_name, **times)
        # The same answer again keeps its time.
        answer = changed if changed == before else replace(changed, answered_at=now.replace(microsecond=0))
        saved[:] = [SavedResponse(event, answer, before is None, None if before or credentials.key else own_key)]
        return _replace_answer(record, old, answer)

    if store(event_id, edit).event.slot:
        sync_reservations(event_id)
    return saved[0]


def _read_times(event: Event, before: Participant | None, fields: Mapping[str, Any]) -> dict[str, Any]:
    """Return when the person can come, and for which hours of the event that is: those seen now or before."""
    seen, zone = event.hours, event.timezone
    if fields.get("asked"):
        seen, zone = fields["asked"], fields["asked_in"]
        # An organizer may have answered for the user before, so a stored week answers for the hours of now alone.
        earlier, earlier_zone = before.resolve_seen_hours(event) if before and "email" not in fields else ({}, "")
        if earlier_zone == zone:
            seen = {day: earlier.get(day, 0) | seen.get(day, 0) for day in {**earlier, **seen}}
    if "email" in fields:
        return {**fields, "timezone": zone, "hours": seen, "if_needed": {}, "asked": {}, "asked_in": ""}
    is_whole = (seen, zone) == (event.hours, event.timezone)
    asked = {"asked": {}, "asked_in": ""} if is_whole else {"asked": seen, "asked_in": zone}
    times = {"timezone": event.timezone, "email": "", "user_id": "", **fields, **asked}
    return times | _read_hours(event, times.pop("intervals")) if "intervals" in times else times


def _replace_answer(record: EventAggregate, old: str, answer: Participant | None) -> EventAggregate:
    """Return the record with an answer in place of the one that was stored under `old`, or without it for None.

    Whether a person must come belongs to the answer, so it follows a new name, and ends with the answer.
    """
    answers = {name: each for name, each in record.answers.items() if name != old}
    required = {*record.event.required} & answers.keys()
    if answer:
        name = record.find_key(answer.name)
        answers[name] = answer
        required = required - {name} | ({name} if old in record.event.required else set())
    return record._replace(event=replace(record.event, required=tuple(sorted(required))), answers=answers)


def remove_participant(event_id: str, name: str, credentials: Credentials) -> None:
    """Remove one person's answer. Raise UnknownEvent, UnknownPerson, KeyNeeded, and PermissionDenied."""

    def edit(record: EventAggregate) -> EventAggregate:
        answer = _find(record, name, credentials)
        credentials.check_version(answer.version)
        record = _replace_answer(record, record.find_key(name), None)
        if record.event.slot is None or credentials.is_organizer(record.event):
            return record
        left = dict.fromkeys([*record.event.left, answer.name])  # for the organizer, who may not notice otherwise
        return record._replace(event=replace(record.event, left=tuple(left)))

    if events.update(event_id, edit).event.slot:
        sync_reservations(event_id)


def set_absence(event_id: str, name: str, day: str, credentials: Credentials, *, is_absent: bool) -> None:
    """Note that a person cannot come on a date of the agreed series, or can again. Users are free then.

    Another date changes nothing. Raise UnknownEvent, UnknownPerson, KeyNeeded, and PermissionDenied.
    """

    def edit(record: EventAggregate) -> EventAggregate:
        answer = _find(record, name, credentials)
        chosen = {each for each in record.event.occurrences if str(each) == day}
        absences = {*answer.absences} | chosen if is_absent else {*answer.absences} - chosen
        answer = replace(answer, absences=tuple(sorted(absences)))
        return record._replace(answers={**record.answers, record.find_key(name): answer})

    credentials.limit("changes")
    events.update(event_id, edit)
    sync_reservations(event_id)


def renew_participant_key(event_id: str, name: str, credentials: Credentials) -> str:
    """Replace the lost key of a person, and return the new one. Raise UnknownEvent and UnknownPerson."""
    key = generate_key()

    def edit(record: EventAggregate) -> EventAggregate:
        credentials.check_organizer(record.event)
        answer = replace(_find(record, name, credentials), key=hash_key(key))
        return record._replace(answers={**record.answers, record.find_key(name): answer})

    events.update(event_id, edit)
    return key


def get_participant(event_id: str, name: str, credentials: Credentials) -> tuple[Event, Participant]:
    """Return one person's answer. Raise UnknownEvent, UnknownPerson, KeyNeeded, and PermissionDenied."""
    record = events.get(event_id)
    return record.event, _find(record, name, credentials)


def _find(record: EventAggregate, name: str, credentials: Credentials) -> Participant:
    answer = record.find(name)
    if answer is None:
        raise UnknownParticipant(name)
    if not (credentials.is_participant(answer) or credentials.is_organizer(record.event)):
        message = "Only this person and the organizer can do this. Send one of their keys: Authorization: Bearer KEY."
        raise PermissionDenied(message) if credentials.key else KeyRequired(message)
    return answer


def get_responding_user(email: str, credentials: Credentials) -> User:
    """Return the user who answers with the stored week. Raise UnknownUser, or PermissionDenied for another one."""
    caller = credentials.caller
    if caller is None or not (caller.has_scope(WRITE_USERS) or caller.is_self(email)):  # an event key does not allow it
        raise PermissionDenied(
            gettext("Log in as %(email)s to answer with that week, or send intervals.") % {"email": email}
        )
    user = users.get_with_id(email)
    if not (caller.sees_all or caller.is_self(email)):
        if get_effective_sharing(user).rule == NOBODY:  # everyone with the link would see when they are free
            raise PermissionDenied(
                gettext("%(email)s shares with nobody, so only they can answer with their week.") % {"email": email}
            )
        authentication.acts_on_other_user.set(True)
    return user


def _read_hours(event: Event, intervals: Sequence[Mapping[str, Any]]) -> dict[str, Hours]:
    """Return the quarters of each day, in which overlapping intervals are merged. Raise ValidationError."""
    known, other = ("date", "day") if event.dates else ("day", "date")
    hours: dict[str, int] = {}
    if_needed: dict[str, int] = {}
    for index, interval in enumerate(intervals):
        if known not in interval:
            raise _invalid_interval(index, other, f"This event needs a {known}.", "unknown")
        day = str(interval[known])
        if event.dates and not event.is_near(interval["date"]):
            message = f"The event is between {event.dates[0]} and {event.dates[-1]}."
            raise _invalid_interval(index, "date", message, "outside")
        quarters = week.from_run(interval["start"], interval["end"])
        hours[day] = hours.get(day, 0) | quarters
        if interval["if_needed"]:
            if_needed[day] = if_needed.get(day, 0) | quarters
    return {"hours": hours, "if_needed": if_needed}


def _invalid_interval(index: int, field: str, message: str, code: str) -> ValidationError:
    return ValidationError({"intervals": {f"[{index}]": {field: [ErrorDetail(message, code=code)]}}})
