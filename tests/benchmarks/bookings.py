"""What booking a group costs: `python -m tests.benchmarks.bookings`.

Measures the CPU time of user-service for each request. Each attendee has 20 other meetings.
"""

import sys
import tempfile
from collections.abc import Iterator
from typing import Any

import requests

from tests.benchmarks.meetings import push_meetings
from tests.benchmarks.processes import get_cpu_seconds
from tests.support.factories import ALWAYS, create_user
from tests.support.servers import Redis, Service

GROUP_SIZES = (2, 10, 50, 250)
ROUNDS = 10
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

        def book_and_cancel(size: int, round_number: int, **series: Any) -> None:
            slot = {
                "start": f"2032-01-{round_number + 5:02}T10:00:00+01:00",
                "end": f"2032-01-{round_number + 5:02}T11:00:00+01:00",
            }
            body = {"title": "Choir", "attendees": attendees[:size], **slot, **series}
            url = f"{service.url}/bookings/{size}-{round_number}-{len(series)}"
            requests.put(url, json=body, timeout=60).raise_for_status()
            requests.delete(url, timeout=60).raise_for_status()

        for size in GROUP_SIZES:
            for name, series in {"once": {}, "weekly for a year": YEARLONG_SERIES}.items():
                book_and_cancel(size, 0, **series)  # warm-up
                before = get_cpu_seconds([service])
                for round_number in range(ROUNDS):
                    book_and_cancel(size, round_number, **series)
                milliseconds = (get_cpu_seconds([service]) - before) / ROUNDS * 1000
                yield f"booking {size} attendees {name}, and canceling it: {milliseconds:.0f} ms of CPU"


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
        sys.stdout.flush()
