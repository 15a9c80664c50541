"""Let a booking take the time of another booking, or replace one date of a series."""

from dataclasses import replace
from datetime import date, datetime

from common.domain.intervals import intersect, widen
from user_service.access.models import Caller
from user_service.contrib.bookings.exceptions import UnknownBooking
from user_service.contrib.bookings.models import BookingInput
from user_service.contrib.bookings.permissions import check_can_change_booking
from user_service.contrib.bookings.services.lookups import get_booking
from user_service.contrib.bookings.services.records import build_participants, get_replaces, keep_lost_attendee
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.exceptions import TooManyEventChanges
from user_service.contrib.meetings.models import Event, EventAggregate
from user_service.contrib.meetings.models.change_rules import IfBusy
from user_service.contrib.meetings.services.changes import change_meeting
from user_service.contrib.meetings.services.reserved_time import sync_reservations
from user_service.contrib.meetings.services.validation import build_field_error


def get_ignored_booking(caller: Caller, booking_id: str, booking: BookingInput) -> EventAggregate | None:
    if booking.ignored_booking_id is None:
        return None
    if booking.replaced_date is None:
        return get_booking(caller, booking.ignored_booking_id)
    if booking.ignored_booking_id == booking_id:
        raise build_field_error("booking", "Save the replacement under another id than its series.", "invalid")
    try:
        series = get_booking(caller, booking.ignored_booking_id)
    except UnknownBooking:  # replacing its last date cancels a series, and that request can be repeated
        return None
    check_can_change_booking(caller, series)
    return series


def with_freed_dates(ignored: EventAggregate, booking: BookingInput) -> EventAggregate | None:
    """Return the ignored booking with only the meetings whose time `booking` may take."""
    event = ignored.event
    if event.series is None:
        return None if booking.replaced_date else ignored
    if booking.series:  # it takes over from that series
        return ignored
    return ignored.with_event(event.without_dates([day for day in event.occurrences if day != booking.replaced_date]))


def needs_replaced_date(ignored: Event, booking: BookingInput) -> bool:
    """Return whether a single meeting collides with the ignored series, and names none of its dates."""
    if ignored.series is None or booking.series or booking.replaced_date:
        return False
    return bool(intersect(widen([booking.slot], booking.buffer), ignored.meetings))


def validate_replacement(stored: EventAggregate, ignored: EventAggregate | None, day: date) -> EventAggregate:
    """Return the ignored booking if `stored` can replace this date of it. Raise UnknownBooking or ValidationError."""
    if get_replaces(stored):
        message = "The booking with this id already replaces another date. Choose a new id for each date."
        raise build_field_error("replaces", message, "invalid")
    if ignored is None:
        raise UnknownBooking
    event = ignored.event
    if event.series is None:
        message = "The id in `booking` is not that of a series. Send the id of a series, or omit `replaces`."
    elif day not in event.all_occurrences:
        message = f"The series has no meeting on {day}. Send one of its dates in its time zone, {event.timezone}."
    elif day in event.skipped_dates:
        message = (
            f"The series already skips {day} in {event.timezone}, so another booking may have replaced it. "
            "To book this meeting anyway, omit `replaces`."
        )
    else:
        return ignored
    raise build_field_error("replaces", message, "invalid")


def skip_date(series: Event, day: date, now: datetime) -> None:
    """Skip a date if the series still has it. Cancel a series that has no other. Raise UnknownEvent."""

    def has_date(event: Event) -> bool:
        is_same_series = event.created_at == series.created_at  # its id can be canceled and booked again
        return is_same_series and event.series is not None and day in event.meetings_by_date

    def skip(stored: EventAggregate) -> EventAggregate:
        event = stored.event.without_dates([day])
        if not (has_date(stored.event) and event.slot):
            return stored
        ids_by_email = {participant.email: participant.user_id for participant in stored.user_participants}
        participants = build_participants(ids_by_email, event.as_poll.dates, stored.participants, now)
        return keep_lost_attendee(stored, replace(stored, event=event, participants=participants))

    def check_is_unchanged(stored: EventAggregate) -> None:
        if stored.event != saved.event:
            raise TooManyEventChanges

    saved = change_meeting(series.id, skip, IfBusy.BOOK).new
    if has_date(saved.event):
        event_store.delete(series.id, check_is_unchanged)
        sync_reservations(series.id)
