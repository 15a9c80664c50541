"""Why the attendees of an API booking are not free."""

from datetime import datetime

from common.domain import group
from common.domain.intervals import FOREVER, clip
from common.domain.timezones import to_epoch_minutes
from common.domain.yielding import yield_often
from user_service.contrib.events.models.changes import Conflicts, Gains
from user_service.services.availability import explain_unavailable
from user_service.store.availability import get_availabilities


def explain_conflicts(conflicts: Conflicts, gains: Gains, now: datetime) -> dict[str, str]:
    """Return the reason for each attendee's first conflict, by email, which is their name in an API booking."""
    first_slots = {email: min(slots) for email, slots in conflicts.items()}
    starts, ends = zip(*first_slots.values(), strict=True)
    users, _ = get_availabilities(list(conflicts), min(starts), max(ends))
    reasons = {}
    for user in yield_often(users):
        gain = next(gain for gain in gains[user.email] if gain.slot == first_slots[user.email])
        time = tuple(clip(gain.time, to_epoch_minutes(now), FOREVER))
        # Without new time, only the buffer has a conflict, and that can only be an appointment.
        reasons[user.email] = explain_unavailable(user, time) if time else group.CALENDAR
    return reasons
