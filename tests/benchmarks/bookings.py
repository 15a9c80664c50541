"""What booking a group costs: `python -m tests.benchmarks.bookings`.

Measures the CPU time of user-service for each request. Each attendee has 20 meetings in a pushed calendar.
At last, one group also gets weekly series in W2Meet: a booking rewrites all reservations of its attendees.
"""

import sys
import tempfile
from collections.abc import Iterator, Sequence
from datetime import date, timedelta
from typing import Any
from uuid import uuid4

import requests

from tests.benchmarks.meetings import push_meetings
from tests.benchmarks.processes import get_cpu_seconds
from tests.support.system.servers import Redis, Service
from tests.support.users.factories import ALWAYS, create_user

GROUP_SIZES = (2, 10, 50, 250)
ROUNDS = 4
SMALL_GROUP_ROUNDS = 20  # the kernel counts CPU time in steps of 10 ms
BUSY_GROUP_SIZE, SERIES_PER_ATTENDEE = 25, 20
CLASSES, REPLACEMENTS, LIST_ROUNDS = 12, 10, 100
YEARLONG_SERIES = {"repeat": "weekly", "until": "2032-12-31", "timezone": "Europe/Berlin"}


def measure() -> Iterator[str]:
    """Yield a line for each group size, for a single meeting and for a series."""
    with (
        tempfile.TemporaryDirectory() as folder,
        Redis(folder) as redis,
        Service("user-service", REDIS_URL=redis.url, WEB_CONCURRENCY="1", LOG_LEVEL="ERROR") as service,
    ):
        attendees = [create_user(service.url, f"p{number}", *ALWAYS) for number in range(GROUP_SIZES[-1])]
        for number, email in enumerate(attendees):
            push_meetings(service.url, email, number)

        for size in GROUP_SIZES:
            for name, series in {"once": {}, "weekly for a year": YEARLONG_SERIES}.items():
                milliseconds = measure_booking(service, attendees[:size], **series) * 1000
                yield f"booking {size} attendees {name}, and canceling it: {milliseconds:.0f} ms of CPU"

        group = attendees[:BUSY_GROUP_SIZE]
        before = measure_booking(service, group) * 1000
        book_weekly_series(service.url, group)
        after = measure_booking(service, group) * 1000
        yield (
            f"booking {len(group)} attendees who have {SERIES_PER_ATTENDEE} weekly series each, and canceling it: "
            f"{after:.0f} ms of CPU, and {before:.0f} ms without the series"
        )
        plain, linked = (seconds * 1000 for seconds in measure_day(service, attendees[-CLASSES:]))
        yield (
            f"listing a day of {CLASSES} classes with {REPLACEMENTS} replacements each: {linked:.0f} ms of CPU, and "
            f"{plain:.0f} ms without the replacements"
        )


def book(url: str, attendees: Sequence[str], day: int, hour: int, **series: Any) -> None:
    """Book an hour on a day of January 2032."""
    slot = {"start": f"2032-01-{day:02}T{hour:02}:00:00+01:00", "end": f"2032-01-{day:02}T{hour + 1:02}:00:00+01:00"}
    body = {"title": "Choir", "attendees": attendees, **slot, **series}
    requests.put(url, json=body, timeout=60).raise_for_status()


def book_weekly_series(users_url: str, attendees: Sequence[str]) -> None:
    """Book series for a year, in the afternoons of the working days."""
    for number in range(SERIES_PER_ATTENDEE):
        book(f"{users_url}/bookings/series-{number}", attendees, 5 + number % 5, 13 + number // 5, **YEARLONG_SERIES)


def measure_booking(service: Service, attendees: Sequence[str], **series: Any) -> float:
    """Return the CPU seconds to book a morning and to cancel it."""

    def book_and_cancel() -> None:
        url = f"{service.url}/bookings/{uuid4()}"
        book(url, attendees, 5, 10, **series)
        requests.delete(url, timeout=60).raise_for_status()

    book_and_cancel()  # warm-up
    rounds = SMALL_GROUP_ROUNDS if len(attendees) <= BUSY_GROUP_SIZE else ROUNDS
    before = get_cpu_seconds([service])
    for _ in range(rounds):
        book_and_cancel()
    return (get_cpu_seconds([service]) - before) / rounds


def measure_day(service: Service, teachers: Sequence[str]) -> Iterator[float]:
    """Yield the CPU seconds to list a day with a class of each teacher, before and after later dates are replaced."""

    def measure_list() -> float:
        query = {"attendees": teachers, "start": "2032-01-05", "end": "2032-01-06"}
        before = get_cpu_seconds([service])
        for _ in range(LIST_ROUNDS):
            requests.get(f"{service.url}/bookings", query, timeout=60).raise_for_status()
        return (get_cpu_seconds([service]) - before) / LIST_ROUNDS

    for number, teacher in enumerate(teachers):
        book(f"{service.url}/bookings/class-{number}", [teacher], 5, 10, **YEARLONG_SERIES)
    yield measure_list()
    for number, teacher in enumerate(teachers):
        for week in range(1, REPLACEMENTS + 1):
            link = {"booking": f"class-{number}", "replaces": str(date(2032, 1, 5) + timedelta(weeks=week))}
            book(f"{service.url}/bookings/class-{number}-{week}", [teacher], 10 + week, 10, **link)
    yield measure_list()


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
        sys.stdout.flush()
