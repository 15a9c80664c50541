"""Look up the meetings of a user, and the people in them. The user's reservations serve as the index."""

from collections import Counter
from typing import NamedTuple

from django.utils import timezone

from common.clock import current_minute
from common.domain import timezones, week
from common.domain.intervals import FOREVER, compute_available, subtract
from common.domain.timezones import to_epoch_minutes
from common.domain.window import END_OF_LAST_YEAR
from common.domain.yielding import yield_often
from user_service.access.models import Caller, Scope
from user_service.contrib.events import store
from user_service.contrib.events.identifiers import hash_key
from user_service.contrib.events.models import RETENTION, EventAggregate, EventKind, Slot
from user_service.contrib.events.services.reservations import get_reserved_events
from user_service.exceptions import UnknownUser
from user_service.models import Availability, User
from user_service.services.sharing import is_visible
from user_service.store import availability, users

MAX_CONTACTS = 8
_MAX_MEETINGS_FOR_CONTACTS = 30


class UserMeeting(NamedTuple):
    """A scheduled poll or a booking, and the slots that one user attends. `slots` is never empty."""

    aggregate: EventAggregate
    slots: list[Slot]


class PositionedMeeting(NamedTuple):
    """A meeting and its place in the user's list. `key` has the order of that list, and can serve as a cursor."""

    key: str
    meeting: UserMeeting


def get_user_meetings(user: User, start: int, end: int = FOREVER, limit: int | None = None) -> list[UserMeeting]:
    """Return the meetings that a user attends in a window of epoch minutes, the earliest first.

    A series is one item, without the dates that the user has declined. Past meetings are available for `RETENTION`.
    """
    meetings = [meeting for _, meeting in get_meeting_page(user, start, end, "", limit)]
    return sorted(meetings, key=lambda meeting: meeting.slots[0])


def get_meeting_page(user: User, start: int, end: int, after: str, limit: int | None) -> list[PositionedMeeting]:
    """Like `get_user_meetings`, but only the meetings whose key is greater than `after`. Only these are loaded."""
    # Keys have a digest, because the id of an event is a credential, and a cursor is readable.
    event_ids = {
        f"{first_start:010} {hash_key(event_id)}": event_id
        for event_id, first_start in get_reserved_events([user.email], start, end).items()
    }
    page: list[PositionedMeeting] = []
    for key in yield_often(sorted(key for key in event_ids if key > after)):
        if len(page) == limit:
            break
        # A reservation can be a hold, or briefly outlive a change of its event.
        if aggregate := store.get_or_none(event_ids[key]):
            all_slots = aggregate.slots_for_user(user.email, user.id, user.timezone)
            slots = [
                (slot_start, slot_end) for slot_start, slot_end in all_slots if slot_start < end and slot_end > start
            ]
            if slots:
                page.append(PositionedMeeting(key, UserMeeting(aggregate, slots)))
    return page


def get_meetings_during_overrides(user: User) -> list[UserMeeting]:
    """Return the upcoming meetings that the user attends although an override says that they are not free."""
    now = current_minute()
    overrides = user.to_availability(now, END_OF_LAST_YEAR).decode_overrides()
    if not overrides:
        return []
    tz = timezones.get_timezone(user.timezone)
    every_day = [week.ALL_DAY] * len(week.DAYS)  # so that only the overrides restrict the time

    def is_free(slot: Slot) -> bool:
        return not subtract([slot], compute_available(tz, *slot, every_day, overrides))

    _, end = timezones.get_day_bounds(max(overrides), tz)
    return [
        UserMeeting(aggregate, missed)
        for aggregate, slots in get_user_meetings(user, now, end)
        if (missed := [slot for slot in slots if not is_free(slot)])
    ]


def get_logged_in_user(caller: Caller | None) -> User | None:
    """Return the caller's own user, if the caller may act as that user. With ACCESS=open, nobody is logged in."""
    if caller is None or not caller.email or not caller.has_scope(Scope.SELF):
        return None
    try:
        return users.get(caller.email)
    except UnknownUser:
        return None


def get_contacts(caller: Caller) -> list[Availability]:
    """Return the users whom the caller meets most often, and whose availability the caller may see.

    Only page bookings and the caller's own polls count, because other polls and API bookings must not reveal the email
    of one participant to another.
    """
    user = get_logged_in_user(caller)
    if user is None or not caller.has_scope(Scope.FREEBUSY):
        return []
    now = current_minute()
    first_starts = get_reserved_events([user.email], to_epoch_minutes(timezone.now() - RETENTION), FOREVER)
    nearest_ids = sorted(first_starts, key=lambda event_id: abs(first_starts[event_id] - now))

    counts: Counter[str] = Counter()
    for aggregate in store.get_many(nearest_ids[:_MAX_MEETINGS_FOR_CONTACTS]):
        event = aggregate.event
        shows_emails = event.kind is EventKind.PAGE_BOOKING or event.creator_id == user.id
        if shows_emails and aggregate.event_for_user(user.email, user.id):
            counts.update(other.email for other in aggregate.user_participants if other.email != user.email)
    if not counts:
        return []
    candidates, _ = availability.get_availabilities(list(counts))
    contacts = [candidate for candidate in candidates if is_visible(caller, candidate)]
    contacts.sort(key=lambda contact: (-counts[contact.email], contact.name, contact.email))
    return contacts[:MAX_CONTACTS]
