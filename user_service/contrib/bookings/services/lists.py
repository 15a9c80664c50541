"""List the bookings in a window."""

from collections.abc import Mapping, Sequence

from django.utils import timezone
from rest_framework.exceptions import ValidationError

from common.api.validators import get_order_errors
from common.domain import timezones
from common.domain.intervals import FOREVER
from common.domain.window import Window, explain_same_date, to_minute
from common.domain.yielding import yield_often
from user_service.access.models import Caller
from user_service.contrib.bookings.models import BookingCandidates, BookingFilter, ListedBooking
from user_service.contrib.bookings.permissions import may_access_booking
from user_service.contrib.bookings.services.attendees import build_attendees
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.identifiers import BOOKING_ID_PREFIX
from user_service.contrib.meetings.services.agenda import find_majority_timezone
from user_service.contrib.meetings.services.conflicts import find_conflicts
from user_service.contrib.meetings.services.reserved_time import get_reserved_events
from user_service.store.availability import get_availabilities


def resolve_window(booking_filter: BookingFilter, everyone: Mapping[str, str] | None = None) -> Window:
    """Return the window of a filter. Its time zone defaults to that of the attendees, or else of most users.

    `everyone` has the time zones of those users by email.

    Raises:
        ValidationError: The window is empty.
    """
    users, _ = get_availabilities(booking_filter.attendees)
    attendees = build_attendees(users)
    name = booking_filter.timezone or attendees.shared_timezone or find_majority_timezone(everyone or {})
    tz = timezones.get_timezone(name)
    start = to_minute(booking_filter.start or timezone.now(), tz, round_up=False)
    end = to_minute(booking_filter.end, tz, round_up=True) if booking_filter.end else FOREVER
    hint = explain_same_date(booking_filter.start, booking_filter.end)
    if errors := get_order_errors({"start": start, "end": end}, code="invalid_window", hint=hint):
        raise ValidationError(errors)
    return Window(start, end, tz)


def find_bookings(
    caller: Caller, visibility: Mapping[str, bool], window: Window, after: str, count: int
) -> BookingCandidates:
    """Return the first `count` bookings that any of the visible users has in a window, and that the caller may read.

    They start after the cursor `after`, which is a `ListedBooking.key`. `visibility` is by email.
    """
    emails = [email for email, is_visible in visibility.items() if is_visible]
    event_ids = {
        key: event_id
        for event_id, first_start in get_reserved_events(emails, window.start, window.end).items()
        if (key := f"{first_start:010} {event_id}") > after
    }
    keys = sorted(key for key, event_id in event_ids.items() if event_id.startswith(BOOKING_ID_PREFIX))
    unlisted_keys = event_ids.keys() - keys
    bookings: list[ListedBooking] = []
    aggregates = event_store.iter_many([event_ids[key] for key in keys], count)
    for key in yield_often(keys):
        if len(bookings) == count:
            break
        aggregate = next(aggregates)
        if aggregate is None:
            continue
        meetings = [slot for slot in aggregate.event.meetings if slot[0] < window.end and slot[1] > window.start]
        if not may_access_booking(caller, aggregate, visibility):
            unlisted_keys.add(key)
        elif meetings:  # it may have been moved in the meantime
            bookings.append(ListedBooking(key, aggregate, meetings))
    return BookingCandidates(bookings, min(unlisted_keys, default=None))


def add_conflicts(page: Sequence[ListedBooking], window: Window) -> list[ListedBooking]:
    """Return the bookings with their conflicts. Whoever may read a booking may know why its attendees are not free."""
    report = find_conflicts([item.aggregate for item in page], window.start, window.end)
    return [
        item._replace(conflicts=report.select(item.aggregate, item.meetings, item.aggregate.participants.keys()))
        for item in yield_often(page)
    ]
