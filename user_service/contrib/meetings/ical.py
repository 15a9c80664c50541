"""Events and meetings as iCalendar (RFC 5545)."""

from datetime import date, datetime, timedelta

from django.utils.translation import gettext
from icalendar import Calendar, Component, vDuration
from icalendar import Event as VEvent

from common.domain import timezones
from common.domain.timezones import DAY, EPOCH
from common.ical import files as ical
from common.ical.vtimezone import build_vtimezones
from user_service.contrib.meetings.links import build_event_url
from user_service.contrib.meetings.models import (
    CanceledMeeting,
    Event,
    EventAggregate,
    Meeting,
    MovedDate,
    Poll,
    Recurrence,
)

_REFRESH_INTERVAL = timedelta(hours=1)  # of a subscription


def get_uid(event: Event) -> str:
    """Return the iCalendar UID of an event."""
    stored_uid = event.api_booking.uid if event.api_booking else None
    return stored_uid or ical.build_uid("event", event.id)


def get_moved_date_uid(event: Event, moved: MovedDate) -> str:
    """Return the UID of a moved date, which is a calendar entry of its own.

    The alternatives fail in practice. Outlook ignores a RECURRENCE-ID beside its series, and Google hides an RDATE
    after the UNTIL of its series.
    """
    return ical.build_uid("moved", event.id, moved.first_day.isoformat())


def build_meetings(aggregate: EventAggregate, description: str | None = None) -> list[Meeting]:
    """Return the calendar entries of an event: one for its regular meetings, and one for each moved date."""
    regular = aggregate.event.regular
    meetings = [build_meeting(aggregate.with_event(regular), description=description)] if regular.slot else []
    return meetings + [
        build_moved_meeting(aggregate, moved, description) for moved in aggregate.event.moved_dates.values()
    ]


def build_moved_meeting(aggregate: EventAggregate, moved: MovedDate, description: str | None = None) -> Meeting:
    """Like `build_meeting`, for one of the event's moved dates."""
    single = aggregate.with_event(aggregate.event.as_single_meeting(moved.slot))
    return build_meeting(single, get_moved_date_uid(aggregate.event, moved), description)


def build_meeting(aggregate: EventAggregate, uid: str | None = None, description: str | None = None) -> Meeting:
    """Return the meeting of a scheduled event that has no moved dates.

    `description` defaults to the URL of the event's page. An API booking has no page, and uses its own description.
    """
    event = aggregate.event
    assert event.slot, "the event is not scheduled"
    assert not event.moved_dates, "a recurrence rule cannot describe them"
    start, end = event.slot
    recurrence = None
    if event.series:
        starts = tuple(meeting_start for meeting_start, _ in event.meetings)
        recurrence = Recurrence(event.series.repeat, event.timezone, starts)
    return Meeting(
        uid=uid or get_uid(event),
        start=start,
        end=end,
        title=event.title,
        place=event.place,
        recurrence=recurrence,
        all_day_timezone=event.timezone if event.all_day_date(event.slot) else "",
        description=_build_description(event, description),
        sequence=aggregate.sequence,
        changed_at=aggregate.changed_at,
    )


def build_vevent(meeting: Meeting) -> VEvent:
    """Return the VEVENT of a meeting. It replaces earlier revisions in calendars that have one."""
    vevent = _build_base_vevent(meeting.uid, meeting.changed_at, meeting.sequence, meeting.place, meeting.description)
    if meeting.all_day_timezone:
        tz = timezones.get_timezone(meeting.all_day_timezone)
    elif meeting.recurrence:
        tz = timezones.get_timezone(meeting.recurrence.timezone)
    else:
        # A single meeting is in UTC, which every calendar shows in its user's time zone.
        tz = timezones.get_timezone(timezones.DEFAULT_TIMEZONE)
    ical.add_start_and_end(vevent, meeting.start, meeting.end, tz, is_all_day=bool(meeting.all_day_timezone))
    if meeting.recurrence:
        ical.add_recurrence(vevent, meeting.recurrence.starts, meeting.recurrence.repeat, tz)
    vevent.add("SUMMARY", ical.Text(meeting.title))
    vevent.add("STATUS", "CANCELLED" if meeting.is_canceled else "CONFIRMED")
    return vevent


def build_meeting_calendar(*meetings: Meeting) -> Calendar:
    """Return a calendar with these meetings, and the VTIMEZONEs that their series refer to."""
    components: list[Component] = []
    if timezone_names := {meeting.recurrence.timezone for meeting in meetings if meeting.recurrence}:
        start = min(meeting.start for meeting in meetings)
        end = max(meeting.last_end for meeting in meetings)
        for name in sorted(timezone_names):
            components += build_vtimezones(timezones.get_timezone(name), start, end)
    return ical.build_calendar(*components, *map(build_vevent, meetings))


def build_event_calendar(aggregate: EventAggregate, url: str) -> Calendar:
    """Return a scheduled event as a file to import.

    The calendar has no name, because Outlook would create a new calendar with that name (MS-OXCICAL).
    """
    return build_meeting_calendar(*build_meetings(aggregate, _format_names_and_url(aggregate, url)))


def build_event_feed(aggregate: EventAggregate, url: str, now: datetime) -> Calendar:
    """Return the event as a feed that calendar clients can subscribe to."""
    if aggregate.event.slot:
        calendar = build_event_calendar(aggregate, url)
    else:
        calendar = ical.build_calendar(_build_placeholder_vevent(aggregate, url, now))
    add_subscription_properties(calendar, aggregate.event.title)
    return calendar


def build_canceled_feed(canceled: CanceledMeeting) -> Calendar:
    """Return an empty feed. Subscribers would keep the meeting after a 404, and Outlook may ignore STATUS:CANCELLED."""
    calendar = ical.build_calendar()
    add_subscription_properties(calendar, canceled.title or "W2Meet")
    return calendar


def add_subscription_properties(calendar: Calendar, name: str) -> None:
    """Add the name and the refresh interval that calendar clients need for a subscription."""
    calendar.add("X-WR-CALNAME", ical.Text(name))
    calendar.add("REFRESH-INTERVAL", vDuration(_REFRESH_INTERVAL), parameters={"VALUE": "DURATION"})
    calendar.add("X-PUBLISHED-TTL", vDuration(_REFRESH_INTERVAL))  # the same, for Outlook


def _build_placeholder_vevent(aggregate: EventAggregate, url: str, now: datetime) -> VEvent:
    """Return an all-day entry with the number of answers, for an event that is not scheduled yet."""
    event = aggregate.event
    description = _build_description(event, _format_names_and_url(aggregate, url))
    vevent = _build_base_vevent(get_uid(event), aggregate.changed_at, aggregate.sequence, event.place, description)
    vevent.add("DTSTART", _get_next_candidate_date(event.get_poll(), now))
    summary = gettext("%(title)s: %(count)s answered, no time yet")
    vevent.add("SUMMARY", ical.Text(summary % {"title": event.title, "count": len(aggregate.participants)}))
    vevent.add("STATUS", "TENTATIVE")
    vevent.add("TRANSP", "TRANSPARENT")
    return vevent


def _build_base_vevent(uid: str, changed_at: int, sequence: int, place: str | None, description: str) -> VEvent:
    vevent = VEvent()
    vevent.add("UID", uid)
    vevent.add("DTSTAMP", EPOCH + timedelta(seconds=changed_at))
    vevent.add("SEQUENCE", sequence)
    if place:
        vevent.add("LOCATION", ical.Text(place))
    if description:
        vevent.add("DESCRIPTION", ical.Text(description))
    return vevent


def _build_description(event: Event, text: str | None) -> str:
    if event.api_booking:
        return event.api_booking.description or ""
    return build_event_url(event) if text is None else text


def _format_names_and_url(aggregate: EventAggregate, url: str) -> str:
    names = ", ".join(participant.name for participant in aggregate.participants.values())
    return f"{names}\n{url}" if names else url


def _get_next_candidate_date(poll: Poll, now: datetime) -> date:
    """Return the event's first day from today on, or its last date if all have passed."""
    today = now.astimezone(poll.tz).date()
    if poll.dates:
        return next((day for day in poll.dates if day >= today), poll.dates[-1])
    return today + min((weekday - today.weekday()) % 7 for weekday in poll.weekdays) * DAY
