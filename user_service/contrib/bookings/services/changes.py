"""Save and cancel bookings."""

from contextlib import suppress
from dataclasses import replace

from django.utils import timezone

from common.exceptions import UnknownEvent
from user_service.access.models import Caller
from user_service.contrib.bookings.exceptions import UnknownBooking
from user_service.contrib.bookings.models import BookingInput, get_etags
from user_service.contrib.bookings.permissions import check_attendees, check_can_change_booking
from user_service.contrib.bookings.services.attendees import get_attendees
from user_service.contrib.bookings.services.lookups import booking_event_id
from user_service.contrib.bookings.services.records import (
    build_booking,
    build_unsaved_booking,
    get_metadata,
    get_replaces,
    identify_replaced_date,
    keep_lost_attendee,
)
from user_service.contrib.bookings.services.replacements import (
    get_ignored_booking,
    needs_replaced_date,
    skip_date,
    validate_replacement,
    with_freed_dates,
)
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.exceptions import NotFree
from user_service.contrib.meetings.models import EventAggregate
from user_service.contrib.meetings.models.change_rules import IfBusy
from user_service.contrib.meetings.permissions import Precondition, no_precondition
from user_service.contrib.meetings.services.changes import change_meeting
from user_service.contrib.meetings.services.reserved_time import sync_reservations


def save_booking(
    caller: Caller, booking_id: str, booking: BookingInput, precondition: Precondition = no_precondition
) -> tuple[EventAggregate, bool]:
    """Create or replace a booking, and reserve the time of its attendees. Return it, and whether it was created.

    A `replaced_date` is skipped in a second write. If that fails, a repeat completes it, regardless of `precondition`.
    After any other error, nothing has changed.

    Raises:
        UnknownAttendees: An attendee is not a user, or is hidden from the caller.
        PermissionDenied: The caller may not change the existing booking or the replaced date, or read the ignored one.
        UnknownBooking: `ignored_booking_id` does not exist.
        ValidationError: The time has passed, the series is not possible, or the date cannot be replaced.
        NotFree: An attendee is not free in the time that they gain.
        PreconditionFailed: From `precondition`.
    """
    now = timezone.now()
    check_attendees(caller, booking.attendees)
    attendees = get_attendees(booking.attendees)
    unsaved = build_unsaved_booking(booking_event_id(booking_id), now)
    ignored = get_ignored_booking(caller, booking_id, booking)
    replaces = identify_replaced_date(booking)
    created = False

    def edit(aggregate: EventAggregate) -> EventAggregate:
        nonlocal created
        created = not aggregate.participants  # not saved yet, or all its attendees were deleted
        check_can_change_booking(caller, aggregate)
        if replaces and replaces == get_replaces(aggregate):  # the date may have left the series since
            new = build(aggregate, aggregate)
            if new != aggregate:
                precondition(*get_etags(aggregate))
            return new
        precondition(*get_etags(aggregate), exists=not created)
        if booking.replaced_date is None:
            return build(aggregate, aggregate)
        series = validate_replacement(aggregate, ignored, booking.replaced_date)
        return build(aggregate, series if created else aggregate)

    def build(aggregate: EventAggregate, predecessor: EventAggregate) -> EventAggregate:
        completed = booking if booking.metadata is not None else replace(booking, metadata=get_metadata(predecessor))
        new = build_booking(aggregate, booking_id, completed, attendees, now, user_id=caller.user_id)
        return keep_lost_attendee(predecessor, new) if booking.needs_substitute else new

    if_busy = IfBusy.REJECT if booking.if_free else IfBusy.BOOK
    freed = ignored and with_freed_dates(ignored, booking)
    try:
        saved = change_meeting(unsaved.event.id, edit, if_busy, default=unsaved, ignored_booking=freed).new
    except NotFree as exc:
        sentences = [str(exc.detail)]
        if ignored and needs_replaced_date(ignored.event, booking):
            sentences.append("The series keeps its dates. Send the one that this meeting replaces in `replaces`.")
        if not created:
            sentences.append("The existing booking is unchanged.")
        raise NotFree(" ".join(sentences), **exc.extra) from None
    if ignored and booking.replaced_date:
        with suppress(UnknownEvent):  # canceled in the meantime
            skip_date(ignored.event, booking.replaced_date, now)
    return saved, created


def cancel_booking(caller: Caller, booking_id: str, precondition: Precondition = no_precondition) -> None:
    """Delete a booking, and release its reservations. Raise UnknownBooking, PermissionDenied or PreconditionFailed."""

    def check(aggregate: EventAggregate) -> None:
        check_can_change_booking(caller, aggregate)
        precondition(*get_etags(aggregate))

    event_id = booking_event_id(booking_id)
    if event_store.get_or_none(event_id) is None:  # not `get_booking`: one without attendees may still have invitees
        raise UnknownBooking
    event_store.delete(event_id, check)
    sync_reservations(event_id)
