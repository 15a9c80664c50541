"""Bookings as iCalendar (RFC 5545)."""

from collections.abc import Sequence

from icalendar import Calendar

from common.ical import files as ical
from user_service.contrib.meetings.ical import (
    add_subscription_properties,
    build_meeting,
    build_meeting_calendar,
    build_meetings,
)
from user_service.contrib.meetings.models import Event, EventAggregate


def build_booking_uid(booking_id: str, event: Event) -> str:
    """Return the UID of a booking.

    It includes the time of creation, because calendars ignore a canceled UID whose SEQUENCE starts again.
    """
    return ical.build_uid("booking", booking_id, event.created_at.isoformat())


def build_booking_calendar(booking_id: str, aggregate: EventAggregate, organizer: str | None = None) -> Calendar:
    """Return a booking as a calendar file.

    With an `organizer`, it is an invitation (RFC 5546) to the attendees and the invitees.
    """
    if not aggregate.event.meetings:  # the response to a PUT that has ended a series
        return build_meeting_calendar()
    uid = build_booking_uid(booking_id, aggregate.event)
    calendar = build_meeting_calendar(build_meeting(aggregate, uid=uid, description=""))
    if organizer:
        emails = dict.fromkeys([*aggregate.participants, *aggregate.event.subscribers])
        ical.add_attendees(calendar.events[0], organizer, list(emails))
        calendar.add("METHOD", "REQUEST")
    return calendar


def build_bookings_feed(aggregates: Sequence[EventAggregate]) -> Calendar:
    """Return a calendar to subscribe to. It names no attendees, and links to no event."""
    meetings = [meeting for aggregate in aggregates for meeting in build_meetings(aggregate, description="")]
    calendar = build_meeting_calendar(*meetings)
    add_subscription_properties(calendar, "W2Meet")
    return calendar
