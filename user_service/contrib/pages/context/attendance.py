"""The template context of the page behind the link in an email."""

from dataclasses import replace
from typing import Any, NamedTuple

from django.utils import timezone

from common.domain import timezones
from user_service.access.models import Caller
from user_service.contrib.meetings.formatting import format_truncated_list
from user_service.contrib.meetings.models import EventAggregate
from user_service.contrib.meetings.models.reopening import get_former_decliners
from user_service.contrib.meetings.permissions import Credentials
from user_service.contrib.meetings.services.rsvp import can_attend, get_attendee_conflicts
from user_service.contrib.notifications.services.recipients import get_recipient_timezone
from user_service.contrib.pages.context.dates import DateList, build_date_list
from user_service.contrib.pages.context.former_time import format_former_time
from user_service.contrib.pages.context.reservations import (
    LeftOutNotice,
    build_left_out_notice,
    format_partly_reserved_dates,
)
from user_service.contrib.pages.context.summary import build_summary


class AttendeeRow(NamedTuple):
    """A participant for whom the recipient can decline. A single meeting has no dates."""

    name: str
    has_declined: bool = False
    dates: DateList | None = None
    left_out: LeftOutNotice | None = None
    partly_reserved_dates: str = ""
    can_attend: bool = False


def build_attendance_context(
    aggregate: EventAggregate, email: str, caller: Caller | None, accepted_date: str = ""
) -> dict[str, Any]:
    """Return the meeting as the recipient `email` sees it. Organizers cannot decline: they cancel or reschedule.

    The link may have been forwarded, so only a `caller` who is logged in as the attendee sees when they are busy.
    `accepted_date` is the ISO date of a series that the recipient has just accepted again. Its row stays visible.
    """
    event = aggregate.event
    declined = list(aggregate.absent_participants.values())
    credentials = Credentials(notification_email=email)
    participants = list(filter(credentials.is_participant, [*aggregate.participants.values(), *declined]))
    timezone_name = get_recipient_timezone(aggregate, email) or event.timezone

    attendees, now = [], timezone.now()
    tz = timezones.get_timezone(timezone_name)
    if event.upcoming_meetings(now):
        for participant in participants:
            if participant in get_former_decliners(aggregate).values():
                left_out = build_left_out_notice(aggregate, participant, credentials, tz, now)
                attendees.append(AttendeeRow(participant.name, left_out=left_out))
            elif participant in declined or not event.is_organized_by(participant):
                is_logged_in = caller is not None and participant.is_user and caller.is_self(participant.email)
                conflicts = get_attendee_conflicts(aggregate, credentials) if is_logged_in and event.series else None
                dates = build_date_list(aggregate, participant, credentials, conflicts, tz, changed_date=accepted_date)
                has_declined = participant in declined
                left_out = None if has_declined else build_left_out_notice(aggregate, participant, credentials, tz, now)
                partly_reserved = "" if has_declined else format_partly_reserved_dates(aggregate, participant, tz, now)
                is_owner = can_attend(participant, credentials)
                attendees.append(
                    AttendeeRow(participant.name, has_declined, dates, left_out, partly_reserved, is_owner)
                )
    names = [participant.name for participant in aggregate.participants.values()]
    return {
        "title": event.title,
        "event": event,
        "summary": replace(build_summary(aggregate, timezone_name), title="", place=""),  # these are above it
        "former_time": format_former_time(event, tz, now),
        "attendees": attendees,
        "names": names,
        "names_text": format_truncated_list(names) if names else "",
        "has_declined": bool(attendees) and all(attendee.has_declined for attendee in attendees),
        "is_left_out": any(attendee.left_out and attendee.left_out.misses_all for attendee in attendees),
        "reserves_time": any(participant.reserves_time for participant in participants),
        "is_own_decline": all(aggregate.has_declined(other) for other in participants if other in declined),
        "is_subscribed": email in aggregate.recipients or any(other.notification_email == email for other in declined),
    }
