"""The notice on what marked hours reserve once the poll is scheduled."""

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple
from zoneinfo import ZoneInfo

from common.domain.timezones import to_local
from common.web.formatting import format_date
from user_service.contrib.events.formatting import format_truncated_list
from user_service.contrib.events.models import EventAggregate, Participant, Slot
from user_service.contrib.events.models.changes import get_attended_meetings
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.events.services.meetings import get_logged_in_user
from user_service.contrib.events.services.reservations import get_user_reservations
from user_service.contrib.pages.paths import calendars_path


class ReservationNotice(NamedTuple):
    """The formatted dates of a poll that overlap another meeting of the visitor, and those that are not reserved."""

    overlapping_dates: str
    unreserved_dates: str
    calendars_path: str


def build_reservation_notice(
    aggregate: EventAggregate, participant: Participant | None, credentials: Credentials, tz: ZoneInfo, now: datetime
) -> ReservationNotice | None:
    """Return the notice, if any, for the owner of the participant's hours.

    It reveals the owner's other meetings, so it needs their login: the response's key is not enough.
    """
    if participant is None or participant.is_user:
        return None
    meetings = get_attended_meetings(aggregate, participant, now)
    is_owner = Credentials(caller=credentials.caller).is_participant(participant)
    user = get_logged_in_user(credentials.caller) if meetings and is_owner else None
    if user is None:
        return None
    event, reservations = aggregate.event, get_user_reservations(user)
    by_local_slot = {event.localize_slot(meeting, user.timezone): meeting for meeting in meetings}
    reserved = reservations.get_reserved_slots(event)
    overlapping = [by_local_slot[slot] for slot in reservations.find_overlapping(event, by_local_slot)]
    unreserved = [meeting for slot, meeting in by_local_slot.items() if slot not in reserved]
    if not (overlapping or unreserved):
        return None
    return ReservationNotice(_format_dates(overlapping, tz), _format_dates(unreserved, tz), calendars_path(user.email))


def _format_dates(meetings: Sequence[Slot], tz: ZoneInfo) -> str:
    return format_truncated_list([format_date(to_local(start, tz)) for start, _ in meetings]) if meetings else ""
