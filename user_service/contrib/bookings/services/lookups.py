"""Look up one booking, and the availability of its attendees without it."""

import re
from collections.abc import Sequence
from contextlib import suppress

from common.api.fields import EVENT_REFERENCE_PATTERN, BookingIdField, to_event_id
from common.api.validators import validate_path_param
from common.domain.intervals import intersect, merge
from common.exceptions import UnknownEvent
from user_service.access.models import Caller
from user_service.access.services.scopes import require_any_scope
from user_service.contrib.bookings.exceptions import UnknownBooking
from user_service.contrib.bookings.permissions import READ_SCOPES, check_booking
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.identifiers import derive_booking_event_id
from user_service.contrib.meetings.models import EventAggregate, Slot
from user_service.contrib.meetings.models.change_rules import iter_declined_time
from user_service.contrib.meetings.services.availability import exclude_reservations
from user_service.models import Availability


def booking_event_id(booking_id: str) -> str:
    """Return the id of the event that stores a booking. Raise ValidationError if `booking_id` is malformed."""
    validate_path_param("booking_id", BookingIdField(), booking_id)
    return derive_booking_event_id(booking_id)


def get_booking(caller: Caller, booking_id: str) -> EventAggregate:
    """Return an API booking.

    Raises:
        UnknownBooking: There is no such booking, or all its attendees were deleted.
        PermissionDenied: The caller may not read the availability of every attendee.
    """
    aggregate = event_store.get_or_none(booking_event_id(booking_id))
    if aggregate is None or not aggregate.participants:
        raise UnknownBooking
    check_booking(caller, aggregate)
    return aggregate


def get_booking_to_ignore(caller: Caller, booking_id: str) -> EventAggregate:
    """Return the booking whose time an availability query does not count as busy.

    Comparing the results with and without a booking reveals its time. So the caller must have access to an API booking.
    A page booking, which was made in the browser, needs no scope. It is identified by the id of its event, which is
    secret and already reveals that time.

    Raises:
        PermissionDenied: The caller may not read the booking, and the id is not that of a page booking.
        UnknownBooking: There is no such booking, or it was canceled.
    """
    if any(map(caller.has_scope, READ_SCOPES)):
        with suppress(UnknownBooking):
            return get_booking(caller, booking_id)
    if re.fullmatch(EVENT_REFERENCE_PATTERN, booking_id):
        event_id = to_event_id(booking_id).lower()
        with suppress(UnknownEvent):
            aggregate = event_store.get(event_id)
            if not aggregate.event.rules.takes_answers:
                return aggregate
        # Reporting a cancellation needs no scope either, because the event's page shows it to anyone with the id.
        if event_store.get_canceled_meeting(event_id):
            raise UnknownBooking
    require_any_scope(caller, READ_SCOPES)
    raise UnknownBooking


def exclude_booking(
    booking: EventAggregate, availabilities: Sequence[Availability], window: Slot
) -> list[Availability]:
    """Return the availability of users in a window as it would be without this booking.

    A decline holds while the meeting overlaps the declined time, so that time is busy for whoever has declined it.
    """
    emails = {participant.email for participant in booking.user_participants}
    attendees = [user for user in availabilities if user.email in emails]
    updated = {user.email: user for user in exclude_reservations([booking], attendees, lambda user: [window])}
    declined = {other.user_id: intersect([window], time) for other, time in iter_declined_time(booking)}
    released = (updated.get(user.email, user) for user in availabilities)
    return [
        user._replace(busy=merge([*user.busy, *declined[user.id]])) if user.id in declined else user
        for user in released
    ]
