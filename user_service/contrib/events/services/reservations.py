"""The hours that events and bookings keep in the calendars of users.

Once a group agrees on a time, its users are busy then in all other events and questions. Their calendar `w2meet-events`
has these hours, each with the id of what keeps it. Events and users are stored apart, so this takes several steps:

1. The event changes, and the same step queues it with the users who become busy or free (`store.py`).
2. `settle` takes the lease for the event, and makes the calendars of these users follow.
3. The event leaves the queue. If the process dies before that, the calendar reader does step 2 again.

`hold` is for hours in which the users must be free. It marks them in the calendars of all, and only then looks whether
anything is in the way. So of two that want the same hour of the same people at the same moment, at least one sees the
other. The one with the larger id gives way: it frees its hours, and tries again later. The other one waits for that, or
until the larger one has agreed, if that had looked before. So one of them gets the hour, and nobody waits in a circle.
"""

import time
from collections import defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Any

import orjson

from common.api.exceptions import Conflict, ServiceUnavailable
from common.domain.intervals import Intervals, merge, subtract, widen
from common.domain.timezones import MINUTE
from user_service.contrib.calendars import store as calendars
from user_service.contrib.calendars.models import BUSY, OK, RESERVATIONS_CALENDAR, Calendar, is_reservations_calendar
from user_service.contrib.events import store as events
from user_service.contrib.events.identifiers import ID_LENGTH
from user_service.contrib.events.models import RETENTION, EventAggregate, Slot
from user_service.contrib.events.store import Lease, LeaseLost
from user_service.models import User

_LOOKS, _PAUSE_SECONDS = 40, 0.05  # until others have given way
# After the id of an event: an hour that is held until the event has it, and one in which the user was busy before.
_HELD, _TAKEN = "?", "!"
BOOKING_ID_PREFIX = "B"  # how the ids of events begin that store a booking


class ReservationConflict(Conflict):
    """The people, or their time, have changed since they were checked."""


def sync_reservations(event_id: str, more: Collection[str] = ()) -> None:
    """Make the users of an event, and `more` emails, busy at its agreed times, and free at earlier ones.

    If this fails, the calendar reader goes on with it.
    """
    # LeaseLost: another process does the same for a later state of the event.
    with suppress(ServiceUnavailable, LeaseLost):
        while (lease := events.acquire_lease(event_id, more)).emails:
            _write_hours(lease, lease.emails)
            if events.release_lease(lease):
                return  # otherwise, the event has changed meanwhile


def sync_stalled_reservations(**_: Any) -> None:
    """Settle the events that failed requests have left behind."""
    for event_id in events.get_stalled_event_ids():
        sync_reservations(event_id)


def release_orphaned_reservations(page: Sequence[User], **_: Any) -> None:
    """Free users at times that no event has. Releases up to 1.2 leave later meetings of a series behind."""
    now = int(time.time()) // 60
    strays: dict[str, set[str]] = defaultdict(set)
    found: dict[str, EventAggregate | None] = {}
    known = {user.email: user for user in page if user.calendars}
    for owner, calendar in calendars.get_reservations_calendars(list(known)).items():
        _, slots = _read_hours(calendar)
        for key, slot in slots.items():
            event_id = key[:ID_LENGTH]
            # An hour that is held has no event yet. If its process has died, `sync_stalled_reservations` frees it.
            if slot[1] <= now or f"{event_id}{_HELD}" in slots:
                continue
            if event_id not in found:
                found[event_id] = events.get_or_none(event_id)
            record, user = found[event_id], known[owner]
            if record is None or slot not in record.list_busy(owner, user.id, user.timezone):
                strays[event_id].add(owner)
    for event_id, emails in strays.items():
        sync_reservations(event_id, emails)


def hold_reservations(
    event_id: str,
    slots: Sequence[Slot],
    emails: Sequence[str],
    find_missed: Callable[[], object],
    agree: Callable[[str], EventAggregate],
) -> EventAggregate:
    """Hold hours of these users while `agree` stores them, with the token of the lease. Return the changed event.

    `find_missed` returns who is not free. Raise Taken, LeaseLost, and what `agree` raises: the hours are free again.
    """
    lease = events.acquire_lease(event_id, emails)
    try:
        if emails:
            _write_hours(lease, emails, slots)
            _wait_for_others(lease, emails, find_missed)
        agreed = agree(lease.token if emails else "")
    except LeaseLost:  # the process that has the lease now also releases these users
        raise
    except Exception:
        sync_reservations(event_id)
        raise
    sync_reservations(event_id)
    return agreed


def _wait_for_others(lease: Lease, emails: Sequence[str], find_missed: Callable[[], object]) -> None:
    """Wait until others have given way who want the same hours. Raise Taken if they do not, or if we have to."""
    for _ in range(_LOOKS):
        if not find_missed():
            return
        found = calendars.get_reservations_calendars(emails).values()
        others = {key[:ID_LENGTH] for each in found for key in _read_hours(each, [lease.event_id])[1] if _HELD in key}
        if not others or min(others) < lease.event_id:
            break
        time.sleep(_PAUSE_SECONDS)
        events.extend_lease(lease)
    raise ReservationConflict


def get_other_busy_intervals(
    stored: Mapping[str, Calendar],
    event_ids: Collection[str],
    slots: Sequence[Slot],
    earlier: Sequence[tuple[int, Slot]],
    meetings: Sequence[Slot] = (),
    buffer: int = 0,
) -> Intervals:
    """Return when a user with these calendars is busy during `slots`, apart from what these events keep.

    A calendar that is busy throughout a time of theirs has the invitation. That does not count, unless the user was
    busy then before the group agreed on it. Nor does an `earlier` time in a calendar that was last read before the
    meeting left it, and no calendar counts around `meetings` that the user has already.
    """
    own, others = _read_hours(stored.get(RESERVATIONS_CALENDAR), event_ids)
    taken = [slot for key, slot in own.items() if _TAKEN in key]
    kept = [slot for key, slot in own.items() if _HELD not in key and slot not in taken]
    left = [(at, slot) for at, slot in earlier if subtract([slot], merge(taken)) == (slot,)]
    read = merge(
        interval
        for name, each in stored.items()
        if name != RESERVATIONS_CALENDAR
        for interval in subtract(each.busy, merge(slot for at, slot in left if (each.as_of or 0) <= at))
    )
    invited = [slot for slot in kept if not subtract([slot], read)]
    invited += widen([slot for slot in kept if slot in meetings], buffer)
    now = int(time.time()) // 60
    busy = merge([*(slot for slot in others.values() if slot[1] > now), *subtract(read, merge(invited))])
    return subtract(slots, subtract(slots, busy))


def _write_hours(lease: Lease, emails: Sequence[str], held: Sequence[Slot] = ()) -> None:
    """Store what an event keeps in the calendars of these users: its agreed times, and those `held` for it."""
    now = int(time.time()) // 60

    def edit(user: User, stored: Mapping[str, Calendar]) -> Calendar | None:
        own, slots = _read_hours(stored.get(RESERVATIONS_CALENDAR), [lease.event_id])
        agreed = lease.record.list_busy(user.email, user.id, user.timezone) if lease.record else []
        taken = [slot for key, slot in own.items() if _TAKEN in key]
        new = [slot for slot in agreed if slot[1] > now and slot not in own.values()]
        if new and lease.record and user.id in lease.record.event.members:  # who joins later may have the invitation
            earlier = lease.record.past_slots_for_user(user.id, user.timezone)
            busy = get_other_busy_intervals(stored, [lease.event_id], new, earlier)
            taken += [slot for slot in new if not subtract([slot], busy)]
        # The first one has the id alone, as releases before series read it.
        slots |= {f"{lease.event_id}{number or ''}": slot for number, slot in enumerate(agreed)}
        slots |= {f"{lease.event_id}{_TAKEN}{slot[0]}": slot for slot in taken if slot in agreed}
        slots = {key: slot for key, slot in slots.items() if slot[1] > now - RETENTION // MINUTE}
        slots |= {f"{lease.event_id}{_HELD}{number or ''}": slot for number, slot in enumerate(held)}
        if not slots:
            return None
        hours = merge(slot for slot in slots.values() if slot[1] > now)
        return Calendar(
            name=RESERVATIONS_CALENDAR, kind=BUSY, state=OK, as_of=now, busy=hours, kept=orjson.dumps(slots)
        )

    # Check the lease after reading the records: a process that takes it later then overwrites us, or makes us retry.
    calendars.change_calendars(emails, RESERVATIONS_CALENDAR, edit, partial(events.extend_lease, lease))


def get_reserved_events(emails: Sequence[str], start: int, end: int, prefix: str = BOOKING_ID_PREFIX) -> dict[str, int]:
    """Return the first minute at which any of these users is booked in a window, by the id that stores the booking.

    Without the `prefix`, these may be events, too.
    """
    found: dict[str, int] = {}
    for calendar in calendars.get_reservations_calendars(emails).values():
        for key, slot in _read_hours(calendar)[1].items():
            if key.startswith(prefix) and slot[0] < end and slot[1] > start:
                found[key[:ID_LENGTH]] = min(slot[0], found.get(key[:ID_LENGTH], slot[0]))
    return found


def _read_hours(calendar: Calendar | None, event_ids: Collection[str] = ()) -> tuple[dict[str, Slot], dict[str, Slot]]:
    """Return the hours that these events keep of a user, and those of all others, by the id of what keeps them."""
    slots = orjson.loads(calendar.kept) if calendar and is_reservations_calendar(calendar) else {}
    own: dict[str, Slot] = {}
    others: dict[str, Slot] = {}
    for key, (start, end) in slots.items():
        (own if key[:ID_LENGTH] in event_ids else others)[key] = start, end
    return own, others
