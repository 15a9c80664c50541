"""The queue of events whose reservations need a sync, and the leases on them.

One process at a time holds the lease of an event. Acquiring a lease revokes the previous one, whose process may have
died.

Each write of a lease deletes first. A full Redis accepts such a script, so a canceled meeting still frees its time.
"""

import secrets
import time
from collections.abc import Collection
from typing import NamedTuple

from user_service.contrib.meetings.exceptions import LeaseLost, TooManyEventChanges
from user_service.contrib.meetings.models import RETENTION, EventAggregate
from user_service.contrib.meetings.store.hashes import (
    REVISION_FIELD,
    Conditions,
    decode_aggregate,
    fetch_hashes,
    if_revision_is,
)
from user_service.contrib.meetings.store.reads import without_deleted_users
from user_service.store import keys, locks
from user_service.store.connection import Command, command, compare_and_set, get_due_entries, run, write
from user_service.store.users import MAX_ATTEMPTS

# A lease that makes no progress for this long is taken over by the worker.
LEASE_SECONDS = 5
# The hash `keys.pending_reservations` has a field for each email that needs a sync, and this one for the lease token.
_LEASE_FIELD = "turn"
_PART_PREFIX = "part:"  # of a further field, with the id of a new earlier part


class Lease(NamedTuple):
    """The exclusive right to sync the reservations of an event's users.

    Attributes:
        aggregate: The event at `revision`, or None if it was deleted.
        emails: The users whose reservations may be out of date.
        part_ids: The earlier parts that have taken meetings of the event, and may not have reserved them yet.
    """

    event_id: str
    token: str
    revision: str
    aggregate: EventAggregate | None
    emails: list[str]
    part_ids: list[str]


def acquire_lease(event_id: str, extra_emails: Collection[str] = ()) -> Lease:
    """Acquire the lease of an event, and revoke that of any other process.

    `extra_emails` are users whose reservations are about to change. If this process does not release the lease in
    time, the worker takes over.

    Raises:
        TooManyEventChanges: Every attempt conflicted with another change.
        UserLocked: One of `extra_emails` is being changed.
    """
    token = secrets.token_hex(8)
    sync_key = keys.pending_reservations(event_id)
    for _ in range(MAX_ATTEMPTS):
        fields, pending = fetch_hashes(keys.event(event_id), sync_key)
        aggregate = without_deleted_users(decode_aggregate(event_id, fields, None)) if fields else None
        revision = fields.get(REVISION_FIELD, b"").decode()
        previous_token = pending.pop(_LEASE_FIELD, b"")
        part_ids = [name.removeprefix(_PART_PREFIX) for name in pending if "@" not in name]
        emails = sorted({*extra_emails, *(name for name in pending if "@" in name)})
        if emails:
            commands = [
                command("HDEL", sync_key, _LEASE_FIELD),
                *build_enqueue_sync_commands(event_id, emails),
                command("HSET", sync_key, _LEASE_FIELD, token),
            ]
        else:
            commands = _build_dequeue_sync_commands(event_id)
        conditions = if_revision_is(event_id, revision) | if_lease_is(event_id, previous_token)
        if write(compare_and_set(conditions, commands, locks.build_references(extra_emails))):
            return Lease(event_id, token, revision, aggregate, emails, part_ids)
    raise TooManyEventChanges


def extend_lease(lease: Lease) -> None:
    """Keep the worker from taking over while this process makes progress. Raise LeaseLost if it is too late."""
    conditions = if_lease_is(lease.event_id, lease.token)
    takeover = _build_takeover_command(lease.event_id)
    if not run(compare_and_set(conditions, [command("ZREM", takeover.key, lease.event_id), takeover])):
        raise LeaseLost


def release_lease(lease: Lease) -> bool:
    """Mark the reservations as synced. Return False, and keep the lease, if the event has changed since.

    Raises:
        LeaseLost: Another process has taken over.
    """
    conditions = if_revision_is(lease.event_id, lease.revision) | if_lease_is(lease.event_id, lease.token)
    if write(compare_and_set(conditions, _build_dequeue_sync_commands(lease.event_id))):
        return True
    extend_lease(lease)
    return False


def is_lease_held(event_id: str, token: str) -> bool:
    """Return whether `token` is that of the event's current lease."""
    return bool(run(compare_and_set(if_lease_is(event_id, token), [])))


def is_sync_pending(event_id: str) -> bool:
    """Return whether the reservations of any user may differ from the event."""
    return bool(run(command("EXISTS", keys.pending_reservations(event_id))))


def get_stalled_event_ids() -> list[str]:
    """Return queued events whose sync makes no progress, at most one per bucket."""
    return [entry.member for entry in get_due_entries(keys.reservation_queue, int(time.time()))]


def build_enqueue_sync_commands(event_id: str, emails: Collection[str]) -> list[Command]:
    """Return the commands that queue a reservation sync for these users."""
    if not emails:
        return []
    sync_key = keys.pending_reservations(event_id)
    fields_and_values = [item for email in emails for item in (email, "")]
    return [
        command("HSET", sync_key, *fields_and_values),
        command("EXPIRE", sync_key, int(RETENTION.total_seconds())),
        _build_takeover_command(event_id),
    ]


def build_part_first_command(event_id: str, part_id: str) -> Command:
    """Return the command that makes the queued sync of a series wait for that of its new earlier part."""
    return command("HSET", keys.pending_reservations(event_id), _PART_PREFIX + part_id, "")


def if_lease_is(event_id: str, token: str | bytes) -> Conditions:
    return {command("HGET", keys.pending_reservations(event_id), _LEASE_FIELD): token}


def _build_dequeue_sync_commands(event_id: str) -> list[Command]:
    return [
        command("DEL", keys.pending_reservations(event_id)),
        command("ZREM", keys.reservation_queue(keys.bucket_tag(event_id)), event_id),
    ]


def _build_takeover_command(event_id: str) -> Command:
    """Return the command that makes the sync due for the worker in LEASE_SECONDS."""
    return command(
        "ZADD", keys.reservation_queue(keys.bucket_tag(event_id)), int(time.time()) + LEASE_SECONDS, event_id
    )
