"""The dates of a series that are being moved.

A move takes two writes in different buckets: it books a new meeting, and then skips the date. So it first claims the
date for the id of that meeting. The claim keeps a second request from moving the same date, and lets a later request
complete a move that was interrupted between the two writes.
"""

import time
from datetime import date
from typing import NamedTuple

from user_service.contrib.events.models import RETENTION
from user_service.store import keys
from user_service.store.connection import command, compare_and_set, run, write


class MoveClaim(NamedTuple):
    """The meeting that a date is to become. `claimed_at` is in seconds since the epoch."""

    meeting_id: str
    claimed_at: int

    def encode(self) -> str:
        return f"{self.meeting_id} {self.claimed_at}"


def get_move_claim(event_id: str, day: date) -> MoveClaim | None:
    stored = run(command("HGET", keys.move_claims(event_id), day.isoformat()))
    if stored is None:
        return None
    meeting_id, claimed_at = stored.decode().split()
    return MoveClaim(meeting_id, int(claimed_at))


def claim_move(event_id: str, day: date, meeting_id: str, previous: MoveClaim | None) -> MoveClaim | None:
    """Claim a date for a meeting. Return None if the date's claim is no longer `previous`."""
    key, field, claim = keys.move_claims(event_id), day.isoformat(), MoveClaim(meeting_id, int(time.time()))
    conditions = {command("HGET", key, field): previous.encode() if previous else ""}
    commands = [command("HSET", key, field, claim.encode()), command("EXPIRE", key, int(RETENTION.total_seconds()))]
    return claim if write(compare_and_set(conditions, commands)) else None


def release_move(event_id: str, day: date, claim: MoveClaim) -> None:
    """Delete a claim, unless another one has replaced it."""
    key, field = keys.move_claims(event_id), day.isoformat()
    write(compare_and_set({command("HGET", key, field): claim.encode()}, [command("HDEL", key, field)]))
