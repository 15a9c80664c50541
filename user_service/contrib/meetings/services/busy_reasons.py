"""Why the attendees of a meeting are not free."""

from datetime import datetime

from common.domain import group
from common.domain.intervals import FOREVER, clip
from common.domain.timezones import get_timezone, to_epoch_minutes
from common.domain.yielding import yield_often
from common.scheduling.formatting import MAX_NAMES_IN_NOTES, format_gap
from user_service.contrib.meetings.models import EventAggregate
from user_service.contrib.meetings.models.change_rules import Conflicts, Gains
from user_service.contrib.meetings.services.availability import get_user_availability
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


def explain_unread_time(aggregate: EventAggregate, conflicts: Conflicts) -> list[str]:
    """Return sentences about the calendars that have not been read at the time of these conflicts.

    Only an API booking names their users. The link or key of an event must not reveal who has a calendar, so its
    sentence does not depend on whose conflicts these are.
    """
    event, slots = aggregate.event, [slot for own_slots in conflicts.values() for slot in own_slots]
    if not slots:
        return []
    emails = list(conflicts) if event.api_booking else [each.email for each in aggregate.user_participants]
    users = get_user_availability(event, emails, min(slots)[0], max(slots)[1])
    gaps = {user.email: user.sync_status.gap for user in users if user.sync_status and user.sync_status.gap}
    if not event.api_booking:
        return ["Someone’s calendar isn’t fully synced."] if gaps else []
    tz = get_timezone(event.api_booking.invitation_timezone or event.timezone)
    sentences = [format_gap(email, gap, tz) for email, gap in gaps.items() if gap.start < max(conflicts[email])[1]]
    return sentences[:MAX_NAMES_IN_NOTES]
