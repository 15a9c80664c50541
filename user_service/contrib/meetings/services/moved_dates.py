"""Move one date of a series that was booked on the pages, or cancel it then. Each is one edit of the series."""

from collections.abc import Callable, Collection
from dataclasses import replace
from datetime import date

from django.utils import timezone
from django.utils.translation import gettext

from common.api.fields import to_event_id
from common.domain.intervals import subtract
from common.domain.timezones import to_local
from common.domain.window import MAX_SERIES_DAYS
from common.exceptions import Conflict, UnknownEvent
from user_service.contrib.meetings import store
from user_service.contrib.meetings.models import Event, EventAggregate, MovedDate, Series, Slot, change_rules
from user_service.contrib.meetings.models.change_rules import IfBusy, Outcome
from user_service.contrib.meetings.permissions import Credentials
from user_service.contrib.meetings.services.changes import change_meeting, preview_change
from user_service.contrib.meetings.services.page_bookings import (
    check_can_book,
    get_reinvitable_participants,
    with_booking_time,
)
from user_service.contrib.meetings.services.previews import BookingPreview
from user_service.contrib.meetings.services.validation import build_field_error

# Checking who is free loads the availability from the first meeting of a series to its last one.
MAX_MOVE_DAYS = MAX_SERIES_DAYS


def get_moved_date(series: Event, reference: str) -> MovedDate:
    """Return the moved date that has this reference. Raise UnknownEvent if it was canceled or moved back."""
    for moved in series.moved_dates.values():
        if series.as_moved_meeting(moved).id == reference:
            return moved
    raise UnknownEvent("This date is no longer a moved date of its series. List the meetings again.")


def cancel_moved_date(reference: str, precondition: Callable[[EventAggregate], object]) -> None:
    """Cancel a moved date, unless `precondition` raises for its series. Raise UnknownEvent if there is no such date."""

    def edit(series: EventAggregate) -> EventAggregate:
        precondition(series)
        day = get_moved_date(series.event, reference).day
        return change_rules.reschedule(series, series.event.without_dates([day]), timezone.now())

    change_meeting(to_event_id(reference), edit, IfBusy.BOOK)


def reschedule_moved_date(reference: str, slot: Slot, rule: Series | None, credentials: Credentials) -> EventAggregate:
    """Move a date again, and return its series. Raises the errors of `move_date`, and ValidationError for a `rule`."""
    if rule:
        message = "A moved date cannot repeat. To reschedule its series, use the id of the series."
        raise build_field_error("repeat", message, "moved_date")
    series = store.get(to_event_id(reference))
    day = get_moved_date(series.event, reference).day
    still_absent = preview_move(series, day, slot, credentials).absent_names
    return move_date(series.event.id, day, slot, credentials, without=still_absent)


def move_date(
    event_id: str, day: date, slot: Slot, credentials: Credentials, without: Collection[str] = ()
) -> EventAggregate:
    """Give one date of a series another time, or its regular time again. Decline it for the attendees in `without`.

    Raises:
        UnknownEvent, KeyRequired, PermissionDenied, PreconditionFailed: See `scheduling.schedule_event` of `events`.
        Conflict: The date is not upcoming or cannot be moved, or the series has another meeting at that time.
        ValidationError: The time is more than MAX_MOVE_DAYS from the date.
        NotFree: Somebody else is not free then.
    """

    def edit(series: EventAggregate) -> EventAggregate:
        return _build_moved(series, day, slot, credentials, without)

    return change_meeting(event_id, edit, IfBusy.REJECT).new


def preview_move(
    series: EventAggregate, day: date, slot: Slot, credentials: Credentials, without: Collection[str] = ()
) -> BookingPreview:
    """Return the date at its new time, as by `extract_date`. Raises the errors of `move_date`, except for NotFree.

    Someone who has declined the date, or is optional, does not block its new time. If they are busy, it is declined.
    """
    busy = preview_change(series, _build_moved(series, day, slot, credentials, without), IfBusy.REJECT).blocking
    declined_names = {other.name for other in series.participants.values() if day in other.absences}
    optional_names = {other.name for other in series.participants.values() if other.is_optional}
    left_out = (declined_names | optional_names).intersection(busy)
    meeting = extract_date(_build_moved(series, day, slot, credentials, left_out.union(without)), day)
    blocking = {name: slots for name, slots in busy.items() if name not in left_out}
    return BookingPreview(
        outcome=Outcome(meeting, blocking, declined={}),
        skipped=[],
        dropped=[],
        invited_again=[other.name for other in meeting.participants.values() if other.name in declined_names],
        busy_optional_names=sorted(left_out - declined_names),
    )


def extract_date(series: EventAggregate, day: date) -> EventAggregate:
    """Return one date as a single meeting, for the form of a move. It is never saved.

    Those who miss the date, by choice or not, are out of that meeting. Those who left the series are not part of it.

    Raises:
        Conflict: The series has no upcoming meeting on this date, or no other date at its regular time.
    """
    slot = series.event.meetings_by_date.get(day)
    if series.event.series is None or slot is None or slot not in series.event.upcoming_meetings(timezone.now()):
        raise Conflict(gettext("There is no upcoming meeting on this date. It may have been moved or canceled."))
    if series.event.is_only_regular_date(day):
        raise Conflict(gettext("No other date has the regular time. Reschedule the series instead."))
    event = with_booking_time(series.event.as_single_meeting(slot), slot, None)
    meeting = series.with_event(replace(event, withdrawn_names=(), absent_records=()))
    for participant in series.participants.values():
        if day in participant.absences:
            meeting = change_rules.withdraw(meeting, participant, has_declined=False)
    return meeting.map_participants(lambda participant: replace(participant, absences=()))


def _build_moved(
    series: EventAggregate, day: date, slot: Slot, credentials: Credentials, without: Collection[str] = ()
) -> EventAggregate:
    credentials.check_can_change(series)
    meeting = extract_date(series, day)
    adds_time = bool(subtract([slot], meeting.event.meetings))
    reinvitable = get_reinvitable_participants(credentials.caller, meeting) if adds_time else []
    if abs(to_local(slot[0], series.event.tz).date() - day).days > MAX_MOVE_DAYS:
        message = gettext("A date can move by at most %(count)s days. Choose a closer one.") % {"count": MAX_MOVE_DAYS}
        raise build_field_error("start", message, "too_far")

    new = change_rules.move_date(series, day, slot, timezone.now(), [participant.name for participant in reinvitable])
    assert new.event.slot, "a booking is always scheduled"
    new = new.with_event(with_booking_time(new.event, new.event.slot, new.event.series))
    for name in new.participants.keys() & map(new.resolve_name, without):
        new = change_rules.withdraw_from_date(new, name, day)
    if adds_time:
        check_can_book(credentials.caller, extract_date(new, day))
    return new
