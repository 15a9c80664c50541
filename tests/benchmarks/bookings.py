"""What booking a group costs: `python -m tests.benchmarks.bookings`.

Measures the CPU time of user-service for each request. Each attendee has 20 other meetings.
"""

import sys
import tempfile
from collections.abc import Iterator
from typing import Any

import requests

from common.domain.intervals import merge
from common.domain.timezones import EPOCH, MINUTE
from tests.benchmarks.meetings import meetings
from tests.benchmarks.processes import get_cpu_seconds
from tests.support.factories import ALWAYS, create_user
from tests.support.servers import Redis, Service

SIZES = (2, 10, 50, 250)
ROUNDS = 10
YEAR = {"repeat": "weekly", "until": "2032-12-31", "timezone": "Europe/Berlin"}


def measure() -> Iterator[str]:
    """Yield a line for each size of a group."""
    with (
        tempfile.TemporaryDirectory() as folder,
        Redis(folder) as redis,
        Service("user-service", REDIS_URL=redis.url, WEB_CONCURRENCY="1", LOG_LEVEL="ERROR") as service,
    ):
        attendees = [create_user(service.url, f"p{number}", *ALWAYS) for number in range(SIZES[-1])]
        for number, email in enumerate(attendees):
            slots = ((EPOCH + minute * MINUTE for minute in slot) for slot in merge(meetings(number)))
            busy = [{"start": start.isoformat(), "end": end.isoformat()} for start, end in slots]
            body = {"kind": "busy", "intervals": busy}
            requests.put(f"{service.url}/users/{email}/calendars/work", json=body, timeout=30).raise_for_status()

        def book(size: int, round_number: int, **series: Any) -> None:
            hour = {
                "start": f"2032-01-{round_number + 5:02}T10:00:00+01:00",
                "end": f"2032-01-{round_number + 5:02}T11:00:00+01:00",
            }
            body = {"title": "Choir", "attendees": attendees[:size], **hour, **series}
            path = f"{service.url}/bookings/{size}-{round_number}-{len(series)}"
            requests.put(path, json=body, timeout=60).raise_for_status()
            requests.delete(path, timeout=60).raise_for_status()

        for size in SIZES:
            for name, series in {"once": {}, "weekly for a year": YEAR}.items():
                book(size, 0, **series)
                before = get_cpu_seconds([service])
                for round_number in range(ROUNDS):
                    book(size, round_number, **series)
                milliseconds = (get_cpu_seconds([service]) - before) / ROUNDS * 1000
                yield f"booking {size} attendees {name}, and canceling it: {milliseconds:.0f} ms of CPU"


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
        sys.stdout.flush()
