"""The template context of the page behind the link in an email."""

from typing import Any, NamedTuple

from django.utils import timezone

from common.domain import timezones
from user_service.contrib.events.formatting import get_upcoming_dates
from user_service.contrib.events.models import Event, EventAggregate, Participant
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.notifications.formatting import format_meeting_time

EXPANDED_DATES = 4  # later dates of a series are collapsed


class DateRow(NamedTuple):
    """An upcoming meeting of a series. `value` is its ISO date in the event's time zone."""

    label: str
    value: str
    is_declined: bool


class AttendeeRow(NamedTuple):
    """A participant for whom the recipient can decline. A single meeting has no dates."""

    name: str
    has_declined: bool
    dates: list[DateRow]
    later_dates: list[DateRow]


def build_attendance_context(aggregate: EventAggregate, email: str, accepted_date: str = "") -> dict[str, Any]:
    """Return the meeting as the recipient `email` sees it. Organizers cannot decline: they cancel or reschedule.

    `accepted_date` is the ISO date of a series that the recipient has just accepted again. Its row stays visible.
    """
    event = aggregate.event
    declined = list(aggregate.declined_participants.values())
    credentials = Credentials(notification_email=email)
    participants = list(filter(credentials.is_participant, [*aggregate.participants.values(), *declined]))
    timezone_name = participants[0].timezone if participants else event.timezone

    attendees = []
    if event.upcoming_meetings(timezone.now()):
        for participant in participants:
            if participant in declined or not event.is_organized_by(participant):
                dates = _build_date_rows(event, participant, timezone_name)
                attendees.append(
                    AttendeeRow(
                        participant.name, participant in declined, dates[:EXPANDED_DATES], dates[EXPANDED_DATES:]
                    )
                )
    later_dates = [row for attendee in attendees for row in attendee.later_dates]
    return {
        "title": event.title,
        "event": event,
        "meeting_time": format_meeting_time(event, timezone_name) if event.slot else "",
        "attendees": attendees,
        "has_declined": bool(attendees) and all(attendee.has_declined for attendee in attendees),
        "show_later_dates": any(row.is_declined or row.value == accepted_date for row in later_dates),
        "is_subscribed": email in aggregate.recipients or any(other.notification_email == email for other in declined),
    }


def _build_date_rows(event: Event, participant: Participant, timezone_name: str) -> list[DateRow]:
    if not (event.slot and event.series):
        return []
    tz = timezones.get_timezone(event.timezone if event.all_day_date(event.slot) else timezone_name)
    declined_dates = {day.isoformat() for day in participant.absences}
    return [
        DateRow(day.label, day.value, day.value in declined_dates)
        for day in get_upcoming_dates(event, tz, timezone.now())
        if day.has_meeting
    ]
