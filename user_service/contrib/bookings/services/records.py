"""Build the event that stores a booking."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime

from rest_framework.exceptions import ValidationError

from common.clock import current_minute
from common.domain import timezones, week
from common.domain.shared_timezones import timezones_agree
from common.scheduling.exceptions import TIMEZONE_REQUIRED_MESSAGE
from common.web.i18n import BRITISH
from user_service.contrib.bookings.ical import build_booking_uid
from user_service.contrib.bookings.models import BookingInput
from user_service.contrib.bookings.services.attendees import Attendees
from user_service.contrib.meetings import key_digests
from user_service.contrib.meetings.identifiers import derive_booking_event_id
from user_service.contrib.meetings.models import (
    RETENTION,
    ApiBooking,
    Event,
    EventAggregate,
    LocalHours,
    Owner,
    Participant,
    Week,
)
from user_service.contrib.meetings.services.validation import (
    validate_not_past,
    validate_schedule_change,
    validate_series,
)


def build_unsaved_booking(event_id: str, now: datetime) -> EventAggregate:
    """Return the blank event that `save_booking` fills in for a new booking."""
    event = Event(
        id=event_id,
        created_at=now,
        key_digest=key_digests.NO_KEY,
        title="",
        origin=ApiBooking(timezone=timezones.DEFAULT_TIMEZONE),
    )
    return EventAggregate(event)


def build_booking(
    stored: EventAggregate, booking_id: str, booking: BookingInput, attendees: Attendees, now: datetime, *, user_id: str
) -> EventAggregate:
    """Return the stored booking as this user replaces it. Raise ValidationError if it cannot have that time."""
    created = not stored.participants
    origin = ApiBooking(
        timezone=_choose_booking_timezone(booking, attendees, stored),
        buffer=booking.buffer,
        booking_id=booking_id,
        uid=build_booking_uid(booking_id, stored.event),
        description=booking.description,
        reply_to=booking.reply_to,
        metadata=booking.metadata or None,
        replaces=identify_replaced_date(booking) or get_replaces(stored),
        invitation_timezone=None if booking.series else booking.timezone,
        booked_by_id=(user_id or None) if created else stored.event.booked_by_id,
    )
    event = replace(
        stored.event,
        origin=origin,
        title=booking.title,
        place=booking.place,
        slot=booking.slot,
        series=booking.series,
        subscribers=dict.fromkeys(booking.invitees, BRITISH),  # the language of each invitee's emails
        deleted_attendee_count=0,
    )
    validate_series(event)
    validate_schedule_change(stored.event, event, now)
    # A new booking must end in the future. One that has begun can move into the recent past, or end at any meeting.
    cutoff = now if created else now - RETENTION
    is_own_meeting = not created and event.meetings[-1] in stored.event.meetings
    if not is_own_meeting:
        validate_not_past([event.meetings[-1]], cutoff)
    dates = origin.to_poll(booking.slot).dates
    participants = build_participants(attendees.ids_by_email, dates, stored.participants, now)
    return replace(stored, event=event, participants=participants)


def build_participants(
    ids_by_email: Mapping[str, str], dates: Sequence[date], existing: Mapping[str, Participant], now: datetime
) -> dict[str, Participant]:
    """Return a participant for each attendee. In an API booking, their name is their email."""
    blank = Participant(name="", key_digest=key_digests.NO_KEY, answered_at=now)
    hours = {day.isoformat(): week.ALL_DAY for day in dates}
    participants = {}
    for email, user_id in ids_by_email.items():
        participant = existing.get(email, blank)
        answer = Week(owner=Owner(user_id, email), seen=LocalHours(hours, participant.answer.timezone))
        participants[email] = replace(participant, name=email, answer=answer)
    return participants


def keep_lost_attendee(old: EventAggregate, new: EventAggregate) -> EventAggregate:
    """Return `new`, marked as needing a substitute if `old` has lost an attendee and `new` has not gained one."""
    booking, count = new.event.api_booking, len(new.participants)
    if booking is None or not old.has_lost_attendee or count > len(old.participants):
        return new
    origin = replace(booking, needed_attendee_count=count + 1)
    return new.with_event(replace(new.event, origin=origin, deleted_attendee_count=0))


def get_metadata(stored: EventAggregate) -> Mapping[str, str] | None:
    """Return what a PUT without `metadata` keeps. A booking whose attendees were all deleted counts as canceled."""
    booking = stored.event.api_booking
    return booking.metadata if booking and stored.participants else None


def get_replaces(stored: EventAggregate) -> str | None:
    booking = stored.event.api_booking
    return booking.replaces if booking and stored.participants else None


def identify_replaced_date(booking: BookingInput) -> str | None:
    """Return the value of `ApiBooking.replaces` that a request asks for."""
    if booking.ignored_booking_id and booking.replaced_date:
        return f"{derive_booking_event_id(booking.ignored_booking_id)}_{booking.replaced_date:%Y%m%d}"
    return None


def _choose_booking_timezone(booking: BookingInput, attendees: Attendees, stored: EventAggregate) -> str:
    """Return the time zone in which a series keeps its local time. A single meeting is stored in UTC."""
    if booking.series is None:
        return timezones.DEFAULT_TIMEZONE
    if booking.timezone:
        return booking.timezone
    if stored.event.series and attendees.ids_by_email.keys() == stored.participants.keys():
        # A repeated request has the same result, even if an attendee has changed their time zone since.
        return stored.event.timezone
    if attendees.shared_timezone is None:
        raise ValidationError({"timezone": [TIMEZONE_REQUIRED_MESSAGE]}, code="required")
    if stored.event.series and timezones_agree(stored.event.timezone, attendees.shared_timezone, current_minute()):
        return stored.event.timezone  # another name would change the calendar entries of those who stay
    return attendees.shared_timezone
