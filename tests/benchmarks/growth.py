"""What large groups cost: `python -m tests.benchmarks.growth`.

- the time until everyone is busy at a series of a year
- a suggested series for 50 users in 1 and in 50 time zones
- the memory of user-service while four visitors query the largest event at once, and afterwards
"""

import re
import sys
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from datetime import date, timedelta
from pathlib import Path
from typing import Any

import requests

from common.domain.week import DAYS
from tests.benchmarks.processes import start_services
from tests.benchmarks.time_zones import ZONES, format_time
from tests.support.factories import ALWAYS, create_user
from tests.support.servers import Service

GROUPS = (25, 50, 100, 200)
VISITORS = 4
YEAR = {"start": "2030-01-01", "end": "2031-01-01"}
OPTIONS = {"repeat": "weekly", "min_attendees": 1}
SERIES = {"start": "2030-01-01T19:00:00Z", "end": "2030-01-01T20:00:00Z", "repeat": "weekly", "until": "2030-12-31"}
TIMEOUT = {"USER_SERVICE_SECONDS": "60", "AVAILABILITY_SERVICE_SECONDS": "60"}  # memory is measured, not the time-out
ANY_TIME = {"title": "All of us", "timezone": "UTC", "weekdays": DAYS, "start": "00:00", "end": "24:00"}


def send(method: str, url: str, body: Any = None, key: str = "") -> requests.Response:
    """Send a request with an event's key."""
    headers = {"Authorization": f"Bearer {key}"} if key else {}
    return requests.request(method, url, json=body, headers=headers, timeout=60)


def create(users: str, responses: Sequence[dict[str, Any]]) -> tuple[str, str]:
    """Create an event with these responses. Return its URL and the organizer's key."""
    created = send("POST", f"{users}/events", ANY_TIME).json()
    event = f"{users}/events/{created['id']}"
    for number, response in enumerate(responses):
        assert send("PUT", f"{event}/people/{number}", response).status_code == 201
    return event, created["key"]


def schedule_series(users: str, attendees: Sequence[str]) -> float:
    """Return the seconds in which everyone becomes busy: the response waits for it."""
    event, key = create(users, [{"email": email} for email in attendees])
    started = time.monotonic()
    assert send("PUT", f"{event}/slot", SERIES, key).status_code == 200
    elapsed = time.monotonic() - started
    assert len(send("GET", f"{users}/users/{attendees[-1]}/busy?start=2030-01-01&end=2031-01-01").json()["busy"]) == 53
    send("DELETE", event, key=key)
    return elapsed


def suggest(users: str, suggestions: str, zones: Sequence[str]) -> float:
    """Return the seconds for a suggested series. Its attendees are spread over these time zones."""
    attendees = [
        create_user(users, f"z{len(zones)}-{number}", *ALWAYS, timezone=zones[number % len(zones)])
        for number in range(50)
    ]
    started = time.monotonic()
    response = send(
        "POST", f"{suggestions}/suggestions", {"attendees": attendees, "timezone": "UTC", **YEAR, **OPTIONS}
    )
    assert response.status_code == 200, response.text
    return time.monotonic() - started


def build_largest_response(number: int) -> dict[str, Any]:
    """Return a response with as many separate times as a week can have, half of them only if needed."""
    return {
        "timezone": ZONES[number * len(ZONES) // GROUPS[-1]],
        "intervals": [
            {"day": day, "start": format_time(quarter), "end": format_time(quarter + 1), "if_needed": quarter % 4 == 2}
            for day in DAYS
            for quarter in range(0, 96, 2)
        ],
    }


def measure_memory(service: Service) -> int:
    """Return the MiB of all processes of a service, in which shared memory counts once (PSS)."""
    assert service.process
    texts = [Path(f"/proc/{pid}/smaps_rollup").read_text() for pid in (service.process.pid, *service.workers)]
    return sum(int(text.partition("\nPss:")[2].split()[0]) for text in texts) >> 10


def query_largest(services: Sequence[Service]) -> Iterator[str]:
    """Yield how a year-long query of the largest event is rejected, and the memory used by the largest valid query."""
    users, _, suggestions = (service.url for service in services)
    event, _ = create(users, [build_largest_response(number) for number in range(GROUPS[-1])])
    body = {"event": event.rpartition("/")[2], **YEAR, **OPTIONS}
    rejection = send("POST", f"{suggestions}/suggestions", body)
    assert rejection.status_code == 400, rejection.text
    message = rejection.json()["errors"][0]["message"]
    yield f"largest event: {rejection.elapsed.total_seconds():.1f} s for a year: {message}"
    limit = re.search(r"at most (\d+) weeks", message)
    assert limit, message
    weeks = int(limit[1])
    body["end"] = str(date.fromisoformat(YEAR["start"]) + timedelta(weeks=weeks))
    most = dict.fromkeys(services, 0)
    with ThreadPoolExecutor(VISITORS) as pool:
        futures = [pool.submit(send, "POST", f"{suggestions}/suggestions", body) for _ in range(VISITORS)]
        while not all(future.done() for future in futures):
            most = {service: max(before, measure_memory(service)) for service, before in most.items()}
            time.sleep(0.1)
    responses = [
        f"{future.result().status_code} after {future.result().elapsed.total_seconds():.1f} s" for future in futures
    ]
    yield f"largest event: {VISITORS} visitors at once, {weeks} weeks: {', '.join(responses)}"
    for service, before in most.items():
        yield f"memory of {service.name}: {before} MiB at most, {measure_memory(service)} MiB afterwards"


def measure() -> Iterator[str]:
    """Yield the figures as text."""
    with start_services(**TIMEOUT) as services:
        users, _, suggestions = (service.url for service in services)
        attendees = [create_user(users, f"p{number:03}", *ALWAYS) for number in range(GROUPS[-1])]
        for count in GROUPS:
            yield f"everyone busy at a series, {count} attendees: {schedule_series(users, attendees[:count]):.1f} s"
        for count in (1, 50):
            elapsed = suggest(users, suggestions, ZONES[:: len(ZONES) // count][:count])
            yield f"series for 50 attendees in {count} time zones: {elapsed:.1f} s"
        yield from query_largest(services)


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
