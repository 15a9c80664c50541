"""The template context of the page behind the link in an email."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from django.utils import timezone

from common.domain import timezones
from common.domain.timezones import to_epoch_minutes
from user_service.contrib.events import store as event_store
from user_service.contrib.events.models import EventAggregate
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.events.services.attendance import get_attendee_conflicts
from user_service.contrib.notifications.emails import build_personal_url
from user_service.contrib.pages.context.dates import DateList, build_date_list
from user_service.contrib.pages.context.summary import build_summary
from user_service.contrib.pages.paths import event_path


class AttendeeRow(NamedTuple):
    """A participant for whom the recipient can decline. A single meeting has no dates."""

    name: str
    has_declined: bool
    dates: DateList | None


def build_attendance_context(aggregate: EventAggregate, email: str, accepted_date: str = "") -> dict[str, Any]:
    """Return the meeting as the recipient `email` sees it. Organizers cannot decline: they cancel or reschedule.

    `accepted_date` is the ISO date of a series that the recipient has just accepted again. Its row stays visible.
    """
    event = aggregate.event
    declined = list(aggregate.declined_participants.values())
    credentials = Credentials(notification_email=email)
    participants = list(filter(credentials.is_participant, [*aggregate.participants.values(), *declined]))
    timezone_name = participants[0].timezone if participants else event.timezone

    now = timezone.now()
    moved_ids = [moved.meeting_id for moved in event.moved_dates.values() if moved.start > to_epoch_minutes(now)]
    moved_meetings = event_store.get_many(moved_ids)

    attendees = []
    if event.upcoming_meetings(now):
        tz = timezones.get_timezone(timezone_name)
        conflicts = get_attendee_conflicts(aggregate, credentials) if event.series else {}
        moved_links = _build_personal_links(moved_meetings, email)
        for participant in participants:
            if participant in declined or not event.is_organized_by(participant):
                dates = build_date_list(aggregate, participant, conflicts, tz, changed_date=accepted_date)
                dates = _with_links(dates, moved_links) if dates else None
                attendees.append(AttendeeRow(participant.name, participant in declined, dates))
    return {
        "title": event.title,
        "event": event,
        "summary": replace(build_summary(aggregate, timezone_name), title="", place=""),  # these are above it
        "attendees": attendees,
        "attends_moved_date": any(map(credentials.get_own_participant, moved_meetings)),
        "has_declined": bool(attendees) and all(attendee.has_declined for attendee in attendees),
        "is_subscribed": email in aggregate.recipients or any(other.notification_email == email for other in declined),
    }


def _build_personal_links(meetings: Sequence[EventAggregate], email: str) -> dict[str, str]:
    """Return the recipient's personal links by the path of the meeting, for the meetings to which they are invited."""
    credentials = Credentials(notification_email=email)
    links = {}
    for meeting in meetings:
        if credentials.get_own_participant(meeting) or credentials.get_own_declined_participant(meeting):
            path = event_path(meeting.event.id)
            links[path] = build_personal_url(meeting.event.id, path, email)
    return links


def _with_links(dates: DateList, links_by_path: Mapping[str, str]) -> DateList:
    """Give moved dates these links, so that the recipient can decline them without a login too."""
    rows = [replace(row, moved_path=links_by_path.get(row.moved_path, row.moved_path)) for row in dates.rows]
    return replace(dates, rows=rows)
