"""Events in Redis: one hash each, with a field for the event and one for the answer of each person.

A hash changes in one step and expires as a whole, so nothing of an event can stay behind.

Changing an event and the records of its users takes several steps. So each change that makes users busy or free also
queues the event. Then one process at a time has a lease to make the records follow. A new lease ends the previous one,
whose process may have died, and goes on where it ended. Mail has a queue of its own (`bookings/store.py`).
"""

import secrets
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from django.conf import settings
from django.utils.text import format_lazy
from django.utils.translation import gettext_lazy

from common.api.exceptions import Conflict, ServiceUnavailable, UnknownEvent
from common.domain.group import name_sort_key
from user_service.contrib.events.models import RETENTION, Event, EventAggregate, Participant, compute_expiry
from user_service.store import keys, users
from user_service.store.connection import Command, command, compare_and_set, get_due_entries, run, run_all, write
from user_service.store.users import MAX_ATTEMPTS

MAX_PARTICIPANTS = 250  # of an event
_LAST_PLACES = 50

_EVENT, _REVISION, _CHANGED_AT = "event", "revision", "changed_at"
_PERSON = "person:"
_LEASE = "turn"  # a field beside the emails

# Seconds after the last progress of a lease until the calendar reader takes over.
LEASE_SECONDS = 5


class TooManyParticipants(Conflict):
    """The event has as many answers as it may have."""

    default_code = "too-many-people"
    default_detail = format_lazy(gettext_lazy("An event has at most {count} people."), count=MAX_PARTICIPANTS)


class LeaseLost(Conflict):
    """Another process has begun with the same work, or the event has changed."""


class TooManyEventChanges(ServiceUnavailable):
    """Others changed the same event again and again in the meantime."""

    default_detail = gettext_lazy("This event is being changed too often at the moment.")


def get(event_id: str, new: EventAggregate | None = None) -> EventAggregate:
    """Return an event with all answers. If there is none, return `new`, or raise UnknownEvent."""
    [fields] = _fetch(keys.event(event_id))
    return _forget_deleted(_decode(event_id, fields, new))


def get_or_none(event_id: str) -> EventAggregate | None:
    """Return an event with all answers, or None if it was deleted."""
    try:
        return get(event_id)
    except UnknownEvent:
        return None


def get_many(event_ids: Sequence[str]) -> list[EventAggregate]:
    """Return those of the events that still exist, with all answers."""
    return list(filter(None, map(get_or_none, event_ids)))


def get_events(event_ids: Sequence[str]) -> list[Event]:
    """Return those of the events that still exist, without their answers."""
    texts = run_all([command("HGET", keys.event(event_id), _EVENT) for event_id in event_ids])
    return [Event.decode(event_id, text) for event_id, text in zip(event_ids, texts, strict=True) if text]


def get_revisions(event_ids: Sequence[str]) -> dict[str, int | None]:
    """Return how often each event was changed, or None for those that do not exist."""
    found = run_all([command("HGET", keys.event(event_id), _REVISION) for event_id in event_ids])
    return {event_id: revision and int(revision) for event_id, revision in zip(event_ids, found, strict=True)}


def update(
    event_id: str, edit: Callable[[EventAggregate], EventAggregate], lease: str = "", new: EventAggregate | None = None
) -> EventAggregate:
    """Store the event and the answers that `edit` returns, in one step.

    `edit` runs again if the event or one of these answers has changed meanwhile. Others can answer at the same time,
    unless the event itself changes. If `edit` returns what is stored, the revision stays as well.

    If there is no such event, `edit` gets `new`. Raise UnknownEvent without that, TooManyPeople,
    TooManyEventChanges, what `edit` raises, and LeaseLost unless `lease` is the token of the current one.
    """
    key = keys.event(event_id)
    for _ in range(MAX_ATTEMPTS):
        [fields] = _fetch(key)
        before = _decode(event_id, fields, new)
        after = edit(_forget_deleted(before)).remember(before, int(time.time()) // 60)
        is_booked = after.event.buffer is not None and after.answers.keys() != before.answers.keys()
        if is_booked or after.event.slot != before.event.slot:
            members = tuple(sorted(each.user_id for each in after.answers.values() if each.email and after.event.slot))
            after = after._replace(event=replace(after.event, members=members))
        is_same = before.revision > 0 and (after.event, after.answers) == (before.event, before.answers)
        # With REDIS_REPLICAS, write no-ops too: a retry must still WAIT for the replicas.
        if is_same and not settings.REDIS_REPLICAS and after.event.encode() == fields[_EVENT]:
            return before
        if len(after.answers) > max(MAX_PARTICIPANTS, len(before.answers)):
            raise TooManyParticipants
        texts, now = _find_changes(before, after), before.changed_at if is_same else int(time.time())
        # The last places are given one after the other.
        is_alone = _EVENT in texts or len(after.answers) > max(MAX_PARTICIPANTS - _LAST_PLACES, len(before.answers))
        seen = [_REVISION] if is_alone else [_EVENT, *texts]
        conditions: dict[Command, Any] = {command("HGET", key, name): fields.get(name, b"") for name in seen}
        changes = [command("HDEL", key, name) for name, text in texts.items() if not text]
        changes += [command("HSET", key, name, text) for name, text in texts.items() if text]
        changes += [command("HINCRBY", key, _REVISION, int(not is_same)), command("HSET", key, _CHANGED_AT, now)]
        changes.append(command("EXPIREAT", key, compute_expiry(after.event, now)))
        if before.invited or after.invited or after.event.waiting:
            changes.append(command("ZADD", keys.outbox(keys.bucket_tag(event_id)), now, event_id))
        changes += _queue(event_id, {email for email, *_ in before.busy ^ after.busy})
        if write(compare_and_set(conditions | (_hold(event_id, lease) if lease else {}), changes)):
            gone = {answer.notification_email for name, answer in before.answers.items() if name not in after.answers}
            if after.event.uid is None and (left := before.invited.keys() - after.invited.keys() - gone):
                write(command("HDEL", keys.delivery_log(event_id), *left))  # they hear no more, not even of the end
            answers = {name: after.answers[name] for name in sorted(after.answers, key=name_sort_key)}
            return after._replace(answers=answers, revision=before.revision + (not is_same), changed_at=now)
        if lease and not run(compare_and_set(_hold(event_id, lease), [])):
            raise LeaseLost
    raise TooManyEventChanges


def delete(event_id: str, check: Callable[[EventAggregate], object]) -> None:
    """Remove an event with all answers, unless `check` raises. Raise UnknownEvent, and TooManyEventChanges."""
    for _ in range(MAX_ATTEMPTS):
        record = get(event_id)
        check(record)
        changes = [command("DEL", keys.event(event_id)), *_queue(event_id, {email for email, *_ in record.busy})]
        if record.invited:
            changes.append(command("ZADD", keys.outbox(keys.bucket_tag(event_id)), 0, event_id))
        if write(compare_and_set(_keep(event_id, record.revision), changes)):
            return
    raise TooManyEventChanges


def _queue(event_id: str, emails: Collection[str]) -> list[Command]:
    """Return what remembers the users whose busy time has to follow the event, and queues it."""
    key = keys.pending_reservations(event_id)
    entries = [part for email in emails for part in (email, "")]
    remember = [command("HSET", key, *entries), command("EXPIRE", key, int(RETENTION.total_seconds()))]
    return [*remember, _postpone(event_id)] if emails else []


def _postpone(event_id: str) -> Command:
    return command(
        "ZADD", keys.reservation_queue(keys.bucket_tag(event_id)), int(time.time()) + LEASE_SECONDS, event_id
    )


def _hold(event_id: str, token: str | bytes) -> dict[Command, Any]:
    """Return the condition that this lease is the latest one."""
    return {command("HGET", keys.pending_reservations(event_id), _LEASE): token}


def _keep(event_id: str, revision: int | str) -> dict[Command, Any]:
    """Return the condition that the event has not changed."""
    return {command("HGET", keys.event(event_id), _REVISION): revision}


def _find_changes(before: EventAggregate, after: EventAggregate) -> dict[str, bytes]:
    """Return the new text of each field that differs, or nothing if an answer is removed."""
    texts = {
        f"{_PERSON}{name}": after.answers[name].encode() if name in after.answers else b""
        for name in {**before.answers, **after.answers}
        if after.answers.get(name) != before.answers.get(name)
    }
    is_about_people = texts and before.revision and after.event == before.event
    return texts if is_about_people else texts | {_EVENT: after.event.encode()}


def _fetch(*hashes: str) -> list[dict[str, bytes]]:
    found = run_all([command("HGETALL", key) for key in hashes])
    return [{name.decode(): value for name, value in fields.items()} for fields in found]


def _decode(event_id: str, fields: Mapping[str, bytes], new: EventAggregate | None) -> EventAggregate:
    if not fields:
        if new is None:
            raise UnknownEvent
        return new
    people = sorted((name for name in fields if name.startswith(_PERSON)), key=name_sort_key)
    answers = {name.removeprefix(_PERSON): Participant.decode(fields[name]) for name in people}
    event = Event.decode(event_id, fields[_EVENT])
    return EventAggregate(event, answers, int(fields[_REVISION]), int(fields[_CHANGED_AT]))


def _forget_deleted(record: EventAggregate) -> EventAggregate:
    """Leave out the answers of users who were deleted. The next change of the event removes them."""
    emails = {answer.email for answer in record.answers.values() if answer.email}
    ids = users.get_ids(sorted(emails)) if emails else {}
    left = {
        name: each for name, each in record.answers.items() if not each.email or ids.get(each.email) == each.user_id
    }
    if len(left) == len(record.answers):
        return record
    required = tuple(name for name in record.event.required if name in left)
    return record._replace(event=replace(record.event, required=required), answers=left)


class Lease(NamedTuple):
    """A lease to update the records of an event's users. `emails` has all users whose record may be outdated.

    `record` is the event, or None if it was deleted.
    """

    event_id: str
    token: str
    revision: str
    record: EventAggregate | None
    emails: list[str]


def acquire_lease(event_id: str, more: Collection[str] = ()) -> Lease:
    """Take the lease for an event, and end that of any other process. `more` are emails that are about to change.

    The calendar reader takes over if this process does not finish in time. Raise TooManyEventChanges.
    """
    token, key = secrets.token_hex(8), keys.pending_reservations(event_id)
    for _ in range(MAX_ATTEMPTS):
        fields, stored = _fetch(keys.event(event_id), key)
        record = _forget_deleted(_decode(event_id, fields, None)) if fields else None
        revision, previous = fields.get(_REVISION, b"").decode(), stored.pop(_LEASE, b"")
        emails = sorted({*more, *stored})
        changes = [*_queue(event_id, emails), command("HSET", key, _LEASE, token)] if emails else _forget(event_id)
        if write(compare_and_set(_keep(event_id, revision) | _hold(event_id, previous), changes)):
            return Lease(event_id, token, revision, record, emails)
    raise TooManyEventChanges


def _forget(event_id: str) -> list[Command]:
    """Return what takes an event from the queue."""
    return [
        command("DEL", keys.pending_reservations(event_id)),
        command("ZREM", keys.reservation_queue(keys.bucket_tag(event_id)), event_id),
    ]


def extend_lease(lease: Lease) -> None:
    """Extend the lease, so that nobody takes over while there is progress. Raise LeaseLost if another process has."""
    if not run(compare_and_set(_hold(lease.event_id, lease.token), [_postpone(lease.event_id)])):
        raise LeaseLost


def release_lease(lease: Lease) -> bool:
    """Note that the records of all users have followed. Return False if the event has changed. Raise LeaseLost."""
    is_current = _keep(lease.event_id, lease.revision) | _hold(lease.event_id, lease.token)
    if write(compare_and_set(is_current, _forget(lease.event_id))):
        return True
    extend_lease(lease)
    return False


def get_stalled_event_ids() -> list[str]:
    """Return events whose lease makes no progress, at most one of each bucket."""
    return [event_id for _, event_id, _ in get_due_entries(keys.reservation_queue, int(time.time()))]
