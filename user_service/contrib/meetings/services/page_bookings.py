"""Check whom a caller may book on the pages, and set or change the time of such a booking."""

from collections.abc import Collection, Iterable
from dataclasses import replace

from django.utils import timezone

from common.api.authentication import acts_on_other_user
from common.domain.intervals import subtract
from user_service.access.models import Caller, Scope
from user_service.access.services.scopes import require_any_scope
from user_service.contrib.meetings.exceptions import KeyRequired
from user_service.contrib.meetings.models import Event, EventAggregate, Participant, Series, Slot, change_rules
from user_service.contrib.meetings.services.earlier_parts import keep_past
from user_service.contrib.meetings.services.validation import validate_series
from user_service.exceptions import HiddenUsers
from user_service.models import Availability
from user_service.services.availability import get_visible_availability


def with_booking_time(event: Event, slot: Slot, series: Series | None) -> Event:
    """Return a booking that is scheduled at this time. Raise ValidationError if it cannot have the series."""
    event = replace(event, slot=slot, series=series)
    event = replace(event, slot=next(iter(event.regular.meetings), slot))  # the first date can be skipped too
    validate_series(event)
    return event


def get_bookable_users(caller: Caller | None, emails: Collection[str]) -> tuple[list[Availability], list[str]]:
    """Return the users whom the caller may book, and the other emails. Booking someone requires seeing their free time.

    Raises:
        KeyRequired: There is no caller.
        PermissionDenied: The caller lacks a scope.
    """
    if caller is None:
        raise KeyRequired("Log in to book a meeting.")
    require_any_scope(caller, (Scope.SELF, Scope.WRITE_USERS))
    require_any_scope(caller, (Scope.FREEBUSY, Scope.WRITE_USERS))
    acts_on_other_user.set(True)  # for the audit log
    return get_visible_availability(caller, sorted(emails))


def check_can_book(caller: Caller | None, aggregate: EventAggregate, without: Collection[str] = ()) -> None:
    """Raise HiddenUsers unless the caller may see when the participants are free, except for the names in `without`."""
    emails = [participant.email for participant in aggregate.user_participants if participant.name not in without]
    _, hidden_emails = get_bookable_users(caller, emails)
    if hidden_emails:
        raise HiddenUsers(hidden_emails)


def filter_bookable(caller: Caller | None, participants: Iterable[Participant]) -> list[Participant]:
    """Return those of a booking's participants whom the caller may still book. See also `get_bookable_users`."""
    by_email = {participant.email: participant for participant in participants}
    if not by_email:
        return []
    try:
        users, _ = get_bookable_users(caller, by_email)
    except HiddenUsers as exc:
        users, _ = get_bookable_users(caller, by_email.keys() - set(exc.extra["hidden_attendees"]))
    return [by_email[user.email] for user in users if user.id == by_email[user.email].user_id]


def get_reinvitable_participants(caller: Caller | None, aggregate: EventAggregate) -> list[Participant]:
    """Return the participants who declined a booking and can be invited again: they would get the invitation."""
    declined = aggregate.absent_participants.values()
    return filter_bookable(caller, [participant for participant in declined if not participant.has_unsubscribed])


def build_rescheduled_booking(
    aggregate: EventAggregate, slot: Slot, series: Series | None, caller: Caller | None, without: Collection[str] = ()
) -> EventAggregate:
    """Return the booking with another schedule. To add time, the caller must see when its users are free.

    That excepts the names in `without`, whom the caller of this function withdraws.
    """
    event = with_booking_time(aggregate.event, slot, series)
    reinvitable = []
    if subtract(event.meetings, aggregate.event.meetings):
        check_can_book(caller, aggregate, without)
        reinvitable = get_reinvitable_participants(caller, aggregate)
    now = timezone.now()  # previews and checks must not see dates that the past has taken
    return keep_past(aggregate, change_rules.reschedule(aggregate, event, now, reinvitable), now)
