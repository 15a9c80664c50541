"""Events in Redis: one hash per event, with a field for the event and one for each participant.

A hash is updated atomically and expires as a whole, so no part of an event can be left behind.

An event and the reservations of its users cannot be updated in one step. So every write that affects reservations also
adds the event to the reservation queue, and one process at a time holds a lease to sync them. Acquiring a lease revokes
the previous one, whose process may have died. The same write adds the event to the outbox of the notifications app.
"""

import secrets
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

import orjson
from django.conf import settings

from common.api.exceptions import UnknownEvent
from common.domain.group import name_sort_key
from user_service.contrib.events.exceptions import LeaseLost, TooManyEventChanges, TooManyParticipants
from user_service.contrib.events.legacy import replace_email_names
from user_service.contrib.events.models import (
    MAX_PARTICIPANTS,
    RETENTION,
    CanceledMeeting,
    Event,
    EventAggregate,
    EventKind,
    Participant,
    Slot,
    compute_expiry,
)
from user_service.store import keys, users
from user_service.store.connection import (
    Command,
    Transaction,
    command,
    compare_and_set,
    get_due_entries,
    run,
    run_all,
    scan,
    script,
    write,
)
from user_service.store.users import MAX_ATTEMPTS

# A lease that makes no progress for this long is taken over by the worker.
LEASE_SECONDS = 5
# Within this margin of MAX_PARTICIPANTS, participants are added one at a time, so that no race can exceed the limit.
_NEARLY_FULL_MARGIN = 50

# Fields of the event's hash.
_EVENT = "event"
_REVISION = "revision"
_CHANGED_AT = "changed_at"
_PARTICIPANT_PREFIX = "person:"
_CREATOR = "creator"  # with _REVISION, in the hash of a canceled meeting
# The field for the lease token in the hash of emails whose reservations need a sync.
_LEASE = "turn"

# Returns 1 if a value of the hash contains one of the arguments.
_CONTAINS_SCRIPT = """
local text = table.concat(redis.call('HVALS', KEYS[1]))
for _, argument in ipairs(ARGV) do
    if string.find(text, argument, 1, true) then return 1 end
end
return 0
"""

# The replies that Redis commands must have for a write to proceed.
Conditions = dict[Command, Any]


def get(event_id: str, default: EventAggregate | None = None) -> EventAggregate:
    """Return an event with its participants, or else `default`.

    Raises:
        UnknownEvent: There is no such event, and no default.
    """
    [fields] = _fetch_hashes(keys.event(event_id))
    return _to_visible(_decode(event_id, fields, default))


def get_or_none(event_id: str) -> EventAggregate | None:
    try:
        return get(event_id)
    except UnknownEvent:
        return None


def get_many(event_ids: Sequence[str]) -> list[EventAggregate]:
    """Return the events that still exist, with their participants."""
    return [aggregate for event_id in event_ids if (aggregate := get_or_none(event_id))]


def get_events(event_ids: Sequence[str]) -> list[Event]:
    """Return the events that still exist, without their participants."""
    replies = run_all([command("HGET", keys.event(event_id), _EVENT) for event_id in event_ids])
    events = []
    for event_id, raw in zip(event_ids, replies, strict=True):
        if raw:
            event = Event.decode(event_id, raw)
            may_name_emails = event.is_booking and "@" in event.title  # see `replace_email_names`
            events.append(get(event_id, default=EventAggregate(event)).event if may_name_emails else event)
    return events


def iter_id_pages() -> Iterator[list[str]]:
    """Yield the ids of all events in pages, in no particular order, from all nodes of a cluster.

    An id can be yielded twice, and an event that is created during the scan may be missing.
    """
    for page in scan(keys.EVENT_PATTERN):
        yield [key.rpartition(":")[2] for key in page]


def get_revisions(event_ids: Sequence[str]) -> dict[str, int | None]:
    """Return the revision of each event, or None if it does not exist."""
    replies = run_all([command("HGET", keys.event(event_id), _REVISION) for event_id in event_ids])
    return {event_id: int(reply) if reply else None for event_id, reply in zip(event_ids, replies, strict=True)}


def get_canceled_meeting(event_id: str) -> CanceledMeeting | None:
    """Return what remains of an event if it was deleted while it was scheduled."""
    [fields] = _fetch_hashes(keys.canceled_meeting(event_id))
    return CanceledMeeting(int(fields[_REVISION]), fields[_CREATOR].decode()) if fields else None


def update(
    event_id: str,
    edit: Callable[[EventAggregate], EventAggregate],
    lease_token: str = "",
    default: EventAggregate | None = None,
) -> EventAggregate:
    """Atomically save the aggregate that `edit` returns. If the event does not exist, `edit` receives `default`.

    `edit` is called again if the event or an affected participant was changed concurrently. Changes of different
    participants do not conflict. If `edit` changes nothing, the revision stays the same. Its exceptions propagate.

    Raises:
        UnknownEvent: There is no such event, and no default.
        TooManyParticipants: The change would exceed MAX_PARTICIPANTS.
        LeaseLost: `lease_token` is given, and is not the token of the current lease.
        TooManyEventChanges: Every attempt conflicted with another change.
    """
    for _ in range(MAX_ATTEMPTS):
        [fields] = _fetch_hashes(keys.event(event_id))
        old = _decode(event_id, fields, default)
        new = _with_schedule_history(old, edit(_to_visible(old)))
        is_unchanged = old.is_saved and new.event == old.event and new.participants == old.participants
        # With REDIS_REPLICAS, write no-ops too: a retry must still WAIT for the replicas.
        if is_unchanged and not settings.REDIS_REPLICAS and new.event.encode() == fields[_EVENT]:
            return old
        if len(new.participants) > max(MAX_PARTICIPANTS, len(old.participants)):
            raise TooManyParticipants
        if is_unchanged:
            new = replace(new, revision=old.revision, changed_at=old.changed_at)
        else:
            new = replace(new, revision=_get_last_revision(old) + 1, changed_at=int(time.time()))

        changed_fields = _diff(old, new)
        conditions = _update_conditions(old, new, fields, changed_fields)
        if lease_token:
            conditions |= _if_lease_is(event_id, lease_token)
        if write(compare_and_set(conditions, _update_commands(old, new, changed_fields))):
            _forget_unsubscribed(old, new)
            participants = {name: new.participants[name] for name in sorted(new.participants, key=name_sort_key)}
            return replace(new, participants=participants, hidden_count=0)
        if lease_token and not run(compare_and_set(_if_lease_is(event_id, lease_token), [])):
            raise LeaseLost
    raise TooManyEventChanges


def delete(event_id: str, precondition: Callable[[EventAggregate], object]) -> None:
    """Delete an event with its participants, unless `precondition` raises.

    Raises:
        UnknownEvent: There is no such event.
        TooManyEventChanges: Every attempt conflicted with another change.
    """
    for _ in range(MAX_ATTEMPTS):
        aggregate = get(event_id)
        precondition(aggregate)
        emails = {attendance.email for attendance in _get_attendances(aggregate)}
        commands = [command("DEL", keys.event(event_id)), *_enqueue_sync(event_id, emails)]
        commands += _mark_as_canceled(aggregate)
        if aggregate.recipients:
            commands.append(_enqueue_notifications(event_id, due_at=0))
        if write(compare_and_set(_if_revision_is(event_id, aggregate.revision), commands)):
            return
    raise TooManyEventChanges


def find_containing(event_ids: Sequence[str], values: Collection[str]) -> set[str]:
    """Return those events in which any stored string equals one of `values`. Redis searches, so this loads no event."""
    json_strings = [orjson.dumps(value) for value in values]
    replies = run_all([script(_CONTAINS_SCRIPT, [keys.event(event_id)], *json_strings) for event_id in event_ids])
    return {event_id for event_id, is_found in zip(event_ids, replies, strict=True) if is_found}


def rewrite(
    event_id: str, edit: Callable[[EventAggregate], tuple[EventAggregate, Sequence[Transaction]]]
) -> EventAggregate | None:
    """Like `update`, for changes of users. Return the result, or None if the event does not exist any more.

    `edit` also sees the participants of deleted users, and returns transactions that are part of the same write.
    Removed participants keep their reservations. A booking that loses its last attendee is deleted.

    Raises:
        TooManyEventChanges: Every attempt conflicted with another change.
    """
    for _ in range(MAX_ATTEMPTS):
        [fields] = _fetch_hashes(keys.event(event_id))
        if not fields:
            return None
        old = _decode(event_id, fields, None)
        new, transactions = edit(old)
        has_lost_attendees = new.event.is_booking and len(new.participants) < len(old.participants)
        is_abandoned = has_lost_attendees and not _without_deleted_users(new).participants
        commands = []
        if is_abandoned:
            commands = [command("DEL", keys.event(event_id)), *_mark_as_canceled(old)]
        elif new != old:
            new = replace(new, revision=old.revision + 1, changed_at=int(time.time()))
            added_emails = {attendance.email for attendance in _get_attendances(new) - _get_attendances(old)}
            commands = _save_commands(old, new, _diff(old, new)) + _enqueue_sync(event_id, added_emails)
        if commands and old.recipients:
            commands.append(_enqueue_notifications(event_id, due_at=int(time.time())))

        conditions = _if_revision_is(event_id, old.revision)
        for transaction in transactions:
            conditions |= transaction.conditions
            commands += transaction.changes
        if not commands or write(compare_and_set(conditions, commands)):
            return None if is_abandoned else new
    raise TooManyEventChanges


class Lease(NamedTuple):
    """The exclusive right to sync the reservations of an event's users.

    Attributes:
        aggregate: The event at `revision`, or None if it was deleted.
        emails: The users whose reservations may be out of date.
    """

    event_id: str
    token: str
    revision: str
    aggregate: EventAggregate | None
    emails: list[str]


def acquire_lease(event_id: str, extra_emails: Collection[str] = ()) -> Lease:
    """Acquire the lease of an event, and revoke that of any other process.

    `extra_emails` are users whose reservations are about to change. If this process does not release the lease in
    time, the worker takes over.

    Raises:
        TooManyEventChanges: Every attempt conflicted with another change.
    """
    token = secrets.token_hex(8)
    sync_key = keys.pending_reservations(event_id)
    for _ in range(MAX_ATTEMPTS):
        fields, pending = _fetch_hashes(keys.event(event_id), sync_key)
        aggregate = _without_deleted_users(_decode(event_id, fields, None)) if fields else None
        revision = fields.get(_REVISION, b"").decode()
        previous_token = pending.pop(_LEASE, b"")
        emails = sorted({*extra_emails, *pending})
        if emails:
            commands = [*_enqueue_sync(event_id, emails), command("HSET", sync_key, _LEASE, token)]
        else:
            commands = _dequeue_sync(event_id)
        conditions = _if_revision_is(event_id, revision) | _if_lease_is(event_id, previous_token)
        if write(compare_and_set(conditions, commands)):
            return Lease(event_id, token, revision, aggregate, emails)
    raise TooManyEventChanges


def extend_lease(lease: Lease) -> None:
    """Keep the worker from taking over while this process makes progress. Raise LeaseLost if it is too late."""
    if not run(compare_and_set(_if_lease_is(lease.event_id, lease.token), [_schedule_takeover(lease.event_id)])):
        raise LeaseLost


def release_lease(lease: Lease) -> bool:
    """Mark the reservations as synced. Return False, and keep the lease, if the event has changed since.

    Raises:
        LeaseLost: Another process has taken over.
    """
    conditions = _if_revision_is(lease.event_id, lease.revision) | _if_lease_is(lease.event_id, lease.token)
    if write(compare_and_set(conditions, _dequeue_sync(lease.event_id))):
        return True
    extend_lease(lease)
    return False


def get_stalled_event_ids() -> list[str]:
    """Return queued events whose sync makes no progress, at most one per bucket."""
    return [entry.member for entry in get_due_entries(keys.reservation_queue, int(time.time()))]


def _fetch_hashes(*hash_keys: str) -> list[dict[str, bytes]]:
    replies = run_all([command("HGETALL", key) for key in hash_keys])
    return [{name.decode(): value for name, value in fields.items()} for fields in replies]


def _decode(event_id: str, fields: Mapping[str, bytes], default: EventAggregate | None) -> EventAggregate:
    if not fields:
        if default is None:
            raise UnknownEvent
        return default
    names = sorted((name for name in fields if name.startswith(_PARTICIPANT_PREFIX)), key=name_sort_key)
    participants = {name.removeprefix(_PARTICIPANT_PREFIX): Participant.decode(fields[name]) for name in names}
    event = Event.decode(event_id, fields[_EVENT])
    return EventAggregate(event, participants, int(fields[_REVISION]), int(fields[_CHANGED_AT]))


def _to_visible(stored: EventAggregate) -> EventAggregate:
    """Return a stored event as callers see and edit it."""
    return replace_email_names(_without_deleted_users(stored))


def _without_deleted_users(aggregate: EventAggregate) -> EventAggregate:
    """Hide participants whose user was deleted. The next update of the event removes them from Redis."""
    emails = {participant.email for participant in aggregate.user_participants}
    if not emails:
        return aggregate
    user_ids = users.get_ids(sorted(emails))
    participants = {
        name: participant
        for name, participant in aggregate.participants.items()
        if not participant.is_user or user_ids.get(participant.email) == participant.user_id
    }
    if len(participants) == len(aggregate.participants):
        return aggregate
    required_names = tuple(name for name in aggregate.event.required_names if name in participants)
    event = replace(aggregate.event, required_names=required_names)
    hidden_count = len(aggregate.participants) - len(participants)
    return replace(aggregate, event=event, participants=participants, hidden_count=hidden_count)


def _get_last_revision(aggregate: EventAggregate) -> int:
    """Return the revision that the next one follows.

    A canceled meeting that is booked again from the same form has the same UID, so its SEQUENCE must keep growing.
    """
    if aggregate.is_saved or aggregate.event.kind is not EventKind.PAGE_BOOKING:
        return aggregate.revision
    canceled = get_canceled_meeting(aggregate.event.id)
    return canceled.revision if canceled else 0


def _mark_as_canceled(aggregate: EventAggregate) -> list[Command]:
    """Return the commands that let the page of a deleted meeting say that it was canceled."""
    event = aggregate.event
    if not event.slot or event.kind is EventKind.API_BOOKING:
        return []
    key = keys.canceled_meeting(event.id)
    booked_by = event.creator_id if event.is_booking else None
    return [
        command("HSET", key, _REVISION, aggregate.revision + 1, _CREATOR, booked_by or ""),
        command("EXPIREAT", key, compute_expiry(event, aggregate.changed_at)),
    ]


def _with_schedule_history(old: EventAggregate, new: EventAggregate) -> EventAggregate:
    """Record which meetings an update removes, and which users take part when it schedules the event."""
    new = new.with_past_schedule(old, int(time.time()) // 60)
    attendees_changed = new.event.is_booking and new.participants.keys() != old.participants.keys()
    if new.event.slot == old.event.slot and not attendees_changed:
        return new
    user_ids = sorted(participant.user_id for participant in new.user_participants) if new.event.slot else []
    deleted_attendees = new.event.deleted_attendees if new.event.slot else 0
    return new.with_event(replace(new.event, scheduled_user_ids=tuple(user_ids), deleted_attendees=deleted_attendees))


def _diff(old: EventAggregate, new: EventAggregate) -> dict[str, bytes | None]:
    """Return the new value of each hash field that must be written. None deletes the field."""
    changed_fields: dict[str, bytes | None] = {}
    for name in {**old.participants, **new.participants}:
        participant = new.participants.get(name)
        if participant != old.participants.get(name):
            changed_fields[f"{_PARTICIPANT_PREFIX}{name}"] = participant.encode() if participant else None
    only_participants_changed = changed_fields and old.is_saved and new.event == old.event
    if not only_participants_changed:
        changed_fields[_EVENT] = new.event.encode()
    return changed_fields


def _update_conditions(
    old: EventAggregate, new: EventAggregate, stored_fields: Mapping[str, bytes], changed_fields: Collection[str]
) -> Conditions:
    """Return the conditions of an update. They let different participants respond concurrently, where possible."""
    is_nearly_full = len(new.participants) > max(MAX_PARTICIPANTS - _NEARLY_FULL_MARGIN, len(old.participants))
    is_exclusive = _EVENT in changed_fields or is_nearly_full
    watched = [_REVISION] if is_exclusive else [_EVENT, *changed_fields]
    key = keys.event(old.event.id)
    return {command("HGET", key, name): stored_fields.get(name, b"") for name in watched}


def _update_commands(
    old: EventAggregate, new: EventAggregate, changed_fields: Mapping[str, bytes | None]
) -> list[Command]:
    """Return the commands that save an update, and queue the notifications and the reservation sync for it."""
    event_id = old.event.id
    commands = _save_commands(old, new, changed_fields)
    if not old.is_saved and new.revision > 1:
        commands.append(command("DEL", keys.canceled_meeting(event_id)))
    if old.recipients or new.recipients or new.event.response_thresholds:
        commands.append(_enqueue_notifications(event_id, due_at=new.changed_at))
    changed_attendances = _get_attendances(old) ^ _get_attendances(new)
    return commands + _enqueue_sync(event_id, {attendance.email for attendance in changed_attendances})


def _save_commands(
    old: EventAggregate, new: EventAggregate, changed_fields: Mapping[str, bytes | None]
) -> list[Command]:
    key = keys.event(old.event.id)
    return [
        *(command("HDEL", key, name) for name, value in changed_fields.items() if value is None),
        *(command("HSET", key, name, value) for name, value in changed_fields.items() if value is not None),
        command("HINCRBY", key, _REVISION, new.revision - old.revision),
        command("HSET", key, _CHANGED_AT, new.changed_at),
        command("EXPIREAT", key, compute_expiry(new.event, new.changed_at)),
    ]


def _forget_unsubscribed(old: EventAggregate, new: EventAggregate) -> None:
    """Remove unsubscribed addresses from the delivery log, so that they get no cancellation.

    Removed participants, and invitees who are removed from an API booking, do get one.
    """
    if new.event.kind is EventKind.API_BOOKING:
        return
    remaining_user_ids = {participant.user_id for participant in new.user_participants}  # their names may change
    removed = {
        participant.notification_email
        for name, participant in old.participants.items()
        if name not in new.participants and participant.user_id not in remaining_user_ids
    }
    if unsubscribed := old.recipients.keys() - new.recipients.keys() - removed:
        write(command("HDEL", keys.delivery_log(old.event.id), *unsubscribed))


class _Attendance(NamedTuple):
    """The meetings that one user attends."""

    email: str
    user_id: str
    meetings: tuple[Slot, ...]


def _get_attendances(aggregate: EventAggregate) -> set[_Attendance]:
    event = aggregate.event
    if not event.slot:
        return set()
    return {
        _Attendance(participant.email, participant.user_id, tuple(event.without_dates(participant.absences).meetings))
        for participant in aggregate.user_participants
    }


def _enqueue_notifications(event_id: str, due_at: int) -> Command:
    return command("ZADD", keys.outbox(keys.bucket_tag(event_id)), due_at, event_id)


def _enqueue_sync(event_id: str, emails: Collection[str]) -> list[Command]:
    """Return the commands that queue a reservation sync for these users."""
    if not emails:
        return []
    sync_key = keys.pending_reservations(event_id)
    fields_and_values = [item for email in emails for item in (email, "")]
    return [
        command("HSET", sync_key, *fields_and_values),
        command("EXPIRE", sync_key, int(RETENTION.total_seconds())),
        _schedule_takeover(event_id),
    ]


def _dequeue_sync(event_id: str) -> list[Command]:
    return [
        command("DEL", keys.pending_reservations(event_id)),
        command("ZREM", keys.reservation_queue(keys.bucket_tag(event_id)), event_id),
    ]


def _schedule_takeover(event_id: str) -> Command:
    """Return the command that makes the sync due for the worker in LEASE_SECONDS."""
    return command(
        "ZADD", keys.reservation_queue(keys.bucket_tag(event_id)), int(time.time()) + LEASE_SECONDS, event_id
    )


def _if_lease_is(event_id: str, token: str | bytes) -> Conditions:
    return {command("HGET", keys.pending_reservations(event_id), _LEASE): token}


def _if_revision_is(event_id: str, revision: int | str) -> Conditions:
    return {command("HGET", keys.event(event_id), _REVISION): revision}
