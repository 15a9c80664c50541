"""Store the bookings of an office: `python -m tests.benchmarks.office_data STAFF_COUNT BOOKING_COUNT`.

This runs in a separate process with the settings of user-service. It writes each user's reservations once, because the
API rewrites them for every booking, which would take hours.
"""

import sys
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import UTC, date, datetime, time, timedelta
from itertools import count, islice

import django

from common.clock import current_minute
from common.domain import week
from common.domain.intervals import FOREVER, Interval, clip, merge
from common.domain.timezones import DAY_MINUTES, to_epoch_minutes

FIRST_DATE = date(2030, 1, 7)
BOOKINGS_PER_DAY = 6  # for each member of the staff
ROOM_COUNT, CLIENT_COUNT = 12, 400
DAYS_OFF, DAYS_ABSENT = 5, 90  # of the first member of the staff, from FIRST_DATE on
MINUTES = 30

Booking = tuple[Interval, list[str]]  # its time and its attendees


def email(role: str, number: int) -> str:
    return f"{role}{number}@example.org"


def iter_bookings(staff_count: int) -> Iterator[Booking]:
    """Yield the time and the attendees of each booking: a member of the staff, a room and a client."""
    clients = (email("client", number % CLIENT_COUNT) for number in count())
    for day in (FIRST_DATE + timedelta(offset) for offset in count()):
        opening = to_epoch_minutes(datetime.combine(day, time(7), UTC))
        for index in range(staff_count * BOOKINGS_PER_DAY if day.weekday() < 5 else 0):
            position, room = divmod(index, min(staff_count, ROOM_COUNT))
            start = opening + position * MINUTES
            yield (start, start + MINUTES), [email("staff", index % staff_count), email("room", room), next(clients)]


def store_bookings(bookings: Sequence[Booking]) -> Mapping[str, Mapping[str, Interval]]:
    """Store the bookings and their users, who are always free. Return the reservations of each user."""
    from user_service.contrib.calendars import store as calendar_store  # noqa: PLC0415  needs Django
    from user_service.contrib.calendars.models import RESERVATIONS_CALENDAR, Calendar  # noqa: PLC0415
    from user_service.contrib.meetings.identifiers import derive_booking_event_id  # noqa: PLC0415
    from user_service.contrib.meetings.key_digests import NO_KEY  # noqa: PLC0415
    from user_service.contrib.meetings.models import (  # noqa: PLC0415
        ApiBooking,
        Event,
        EventAggregate,
        LocalHours,
        Owner,
        Participant,
        Week,
    )
    from user_service.contrib.meetings.store.hashes import build_save_commands, diff_fields  # noqa: PLC0415
    from user_service.store import users  # noqa: PLC0415
    from user_service.store.connection import run_all  # noqa: PLC0415

    now, always = datetime.now(UTC), (1 << week.QUARTERS_PER_WEEK) - 1
    emails = sorted({each for _, attendees in bookings for each in attendees})
    user_ids = {
        each: users.create(email=each, name=each.partition("@")[0], week=always, has_week=True).id for each in emails
    }

    reservations: dict[str, dict[str, Interval]] = defaultdict(dict)
    commands = []
    for number, (slot, attendees) in enumerate(bookings):
        origin = ApiBooking(timezone="UTC", booking_id=f"visit-{number}")
        event_id = derive_booking_event_id(f"visit-{number}")
        unsaved = EventAggregate(
            Event(id=event_id, created_at=now, key_digest=NO_KEY, title="Visit", origin=origin, slot=slot)
        )
        seen = LocalHours({day.isoformat(): week.ALL_DAY for day in origin.to_poll(slot).dates}, "UTC")
        blank = Participant(name="", key_digest=NO_KEY, answered_at=now)
        participants = {
            each: replace(blank, name=each, answer=Week(owner=Owner(user_ids[each], each), seen=seen))
            for each in attendees
        }
        saved = replace(unsaved, participants=participants, revision=1, changed_at=int(now.timestamp()))
        commands += build_save_commands(unsaved, saved, diff_fields(unsaved, saved))
        for each in attendees:
            reservations[each][event_id] = slot
    for first in range(0, len(commands), 1000):
        run_all(commands[first : first + 1000])

    for each, slots in reservations.items():
        busy = merge(clip(slots.values(), current_minute(), FOREVER))
        calendar = Calendar.for_reservations(slots, busy=busy, as_of=current_minute())
        calendar_store.change_calendars([each], RESERVATIONS_CALENDAR, lambda _user, _calendars, new=calendar: new)
    return reservations


def main() -> None:
    """Store the users and the bookings. The calendars of the staff have a copy of each."""
    from user_service.contrib.calendars.models import TentativePolicy  # noqa: PLC0415  needs Django
    from user_service.contrib.calendars.services import save_busy_times  # noqa: PLC0415
    from user_service.store import users  # noqa: PLC0415

    bookings = list(islice(iter_bookings(int(sys.argv[1])), int(sys.argv[2])))
    for each, slots in store_bookings(bookings).items():
        if each.startswith("staff"):
            save_busy_times(each, "work", list(slots.values()), TentativePolicy.BUSY)

    (start, _), (absent, _, _) = bookings[0]
    save_busy_times(absent, "absences", ((start, start + DAYS_ABSENT * DAY_MINUTES),), TentativePolicy.BUSY)
    days_off = {FIRST_DATE + timedelta(offset): week.NEVER for offset in range(DAYS_OFF)}
    users.update(absent, lambda _user: {"overrides": days_off})


if __name__ == "__main__":
    django.setup()
    main()
