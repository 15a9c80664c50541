"""Canceled meetings: a small hash that outlives a deleted event, so that its page can show the cancellation."""

from user_service.contrib.events.models import CanceledMeeting, EventAggregate, EventKind, compute_expiry
from user_service.contrib.events.store.hashes import REVISION_FIELD, fetch_hashes
from user_service.store import keys
from user_service.store.connection import Command, command

_CREATOR_FIELD = "creator"
_KEY_FIELD = "key"


def get_canceled_meeting(event_id: str) -> CanceledMeeting | None:
    """Return what remains of an event if it was deleted while it was scheduled."""
    [fields] = fetch_hashes(keys.canceled_meeting(event_id))
    if not fields:
        return None
    key_digest = fields.get(_KEY_FIELD, b"").decode()
    return CanceledMeeting(int(fields[REVISION_FIELD]), fields[_CREATOR_FIELD].decode(), key_digest)


def build_canceled_commands(aggregate: EventAggregate, *, by_organizer: bool) -> list[Command]:
    """Return the commands that record the cancellation of a scheduled event. An API booking has no page to show it."""
    event = aggregate.event
    if not event.slot or event.kind is EventKind.API_BOOKING:
        return []
    key = keys.canceled_meeting(event.id)
    canceled_by = event.creator_id if event.is_booking and by_organizer else None
    return [
        command("HSET", key, REVISION_FIELD, aggregate.revision + 1, _CREATOR_FIELD, canceled_by or ""),
        command("HSET", key, _KEY_FIELD, event.key_digest),
        command("EXPIREAT", key, compute_expiry(event, aggregate.changed_at)),
    ]
