"""What long responses of user-service cost: `python -m tests.benchmarks.documents`.

Measures the CPU time of user-service for lists, exports and the OpenAPI document.
"""

import sys
import tempfile
from collections.abc import Iterator
from datetime import date, timedelta

import requests

from tests.benchmarks.load import Request, run_sequentially
from tests.benchmarks.processes import get_cpu_seconds
from tests.support.system.servers import Redis, Service
from tests.support.users.factories import ALWAYS, create_user

SECONDS = 1
BOOKING_COUNT = 100
OVERRIDE_COUNT, OVERRIDES_PER_REQUEST = 1_000, 250
FIRST_DATE = date(2032, 1, 5)
WINDOW = f"start={FIRST_DATE}&end={FIRST_DATE + timedelta(days=30)}&limit={BOOKING_COUNT}"
PATHS = {
    "/docs": "/docs",
    "/schema": "/schema",
    "/schema as JSON": "/schema?format=json",
    f"a list of {BOOKING_COUNT} meetings": f"/users/ann@example.org/meetings?{WINDOW}",
    f"a list of {BOOKING_COUNT} bookings": f"/bookings?attendees=ann@example.org&{WINDOW}",
    f"{OVERRIDE_COUNT:,} overrides as JSON": "/users/eve@example.org/overrides",
    f"{OVERRIDE_COUNT:,} overrides as iCalendar": "/users/eve@example.org/availability?format=ics",
}


def populate(url: str) -> None:
    """Store the bookings of Ann and Bob, and the overrides of Eve."""
    *attendees, eve = (create_user(url, name, *ALWAYS, timezone="Europe/Berlin") for name in ("ann", "bob", "eve"))
    for number in range(BOOKING_COUNT):
        hour = f"{FIRST_DATE + timedelta(days=number // 5)}T{10 + number % 5}"
        body = {"title": "Interview", "attendees": attendees, "start": f"{hour}:00:00Z", "end": f"{hour}:30:00Z"}
        requests.put(f"{url}/bookings/interview-{number}", json=body, timeout=30).raise_for_status()
    for offset in range(0, OVERRIDE_COUNT, OVERRIDES_PER_REQUEST):
        first, last = (FIRST_DATE + timedelta(days=days) for days in (offset, offset + OVERRIDES_PER_REQUEST - 1))
        overrides = {"from": str(first), "to": str(last), "intervals": [{"start": "09:00", "end": "12:00"}]}
        requests.post(f"{url}/users/{eve}/overrides", json=overrides, timeout=30).raise_for_status()


def measure() -> Iterator[str]:
    """Yield a line for each response."""
    with (
        tempfile.TemporaryDirectory() as folder,
        Redis(folder) as redis,
        Service("user-service", REDIS_URL=redis.url, WEB_CONCURRENCY="1", LOG_LEVEL="ERROR") as service,
    ):
        populate(service.url)
        for name, path in PATHS.items():
            batch = [Request("GET", service.url, path)]
            run_sequentially(batch, 0, 0)  # warm-up
            before = get_cpu_seconds([service])
            count = len(run_sequentially(batch, SECONDS).seconds)
            yield f"{name}: {(get_cpu_seconds([service]) - before) / count * 1000:.1f} ms of CPU"


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
