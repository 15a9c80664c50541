"""What large groups cost: `python -m tests.benchmarks.growth`.

- the time to schedule a weekly series for a year, which stores a reservation for each user
- the time to suggest a series for 50 users in 1 and in 50 time zones
- the memory of user-service while four visitors query the largest event at once, and afterwards
"""

import re
import sys
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from datetime import date, timedelta
from typing import Any

import requests

from common.domain.week import DAYS
from tests.benchmarks.processes import measure_memory, start_services
from tests.benchmarks.time_zones import ZONES, format_quarter
from tests.support.system.servers import Service
from tests.support.users.factories import ALWAYS, create_user

GROUP_SIZES = (25, 50, 100, 200)
VISITORS = 4
YEAR_WINDOW = {"start": "2030-01-01", "end": "2031-01-01"}
SERIES_OPTIONS = {"repeat": "weekly", "min_attendees": 1}
SERIES = {"start": "2030-01-01T19:00:00Z", "end": "2030-01-01T20:00:00Z", "repeat": "weekly", "until": "2030-12-31"}
# Slow queries must finish, so that their memory can be measured.
LONG_TIMEOUTS = {"USER_SERVICE_SECONDS": "60", "AVAILABILITY_SERVICE_SECONDS": "60"}
ALL_WEEK_EVENT = {"title": "All of us", "timezone": "UTC", "weekdays": DAYS, "start": "00:00", "end": "24:00"}


def send(method: str, url: str, body: Any = None, key: str = "") -> requests.Response:
    """Send a request, authenticated with an event's key if one is given."""
    headers = {"Authorization": f"Bearer {key}"} if key else {}
    return requests.request(method, url, json=body, headers=headers, timeout=60)


def create_event(users_url: str, answers: Sequence[dict[str, Any]]) -> tuple[str, str]:
    """Create an event with these answers. Return its URL and the organizer's key."""
    created = send("POST", f"{users_url}/events", ALL_WEEK_EVENT).json()
    event_url = f"{users_url}/events/{created['id']}"
    for number, answer in enumerate(answers):
        assert send("PUT", f"{event_url}/people/{number}", answer).status_code == 201
    return event_url, created["key"]


def time_series_scheduling(users_url: str, attendees: Sequence[str]) -> float:
    """Return the seconds to schedule a series. The request returns once all reservations are stored."""
    event_url, key = create_event(users_url, [{"email": email} for email in attendees])
    started = time.monotonic()
    assert send("PUT", f"{event_url}/slot", SERIES | {"if_free": False}, key).status_code == 200
    elapsed = time.monotonic() - started
    busy = send("GET", f"{users_url}/users/{attendees[-1]}/busy?start=2030-01-01&end=2031-01-01").json()["busy"]
    assert len(busy) == 53  # the Tuesdays of 2030
    send("DELETE", event_url, key=key)
    return elapsed


def time_series_suggestion(users_url: str, suggestions_url: str, zones: Sequence[str]) -> float:
    """Return the seconds to suggest a series for 50 attendees who are spread over these time zones."""
    attendees = [
        create_user(users_url, f"z{len(zones)}-{number}", *ALWAYS, timezone=zones[number % len(zones)])
        for number in range(50)
    ]
    started = time.monotonic()
    response = send(
        "POST",
        f"{suggestions_url}/suggestions",
        {"attendees": attendees, "timezone": "UTC", **YEAR_WINDOW, **SERIES_OPTIONS},
    )
    assert response.status_code == 200, response.text
    return time.monotonic() - started


def build_largest_answer(number: int) -> dict[str, Any]:
    """Return an answer with as many separate intervals as a week can have. Half of them are `if_needed`."""
    return {
        "timezone": ZONES[number * len(ZONES) // GROUP_SIZES[-1]],
        "intervals": [
            {
                "day": day,
                "start": format_quarter(quarter),
                "end": format_quarter(quarter + 1),
                "if_needed": quarter % 4 == 2,
            }
            for day in DAYS
            for quarter in range(0, 96, 2)
        ],
    }


def measure_largest_event(services: Sequence[Service]) -> Iterator[str]:
    """Yield how a year-long query of the largest event is rejected, and the memory used by the largest valid query."""
    users_url, _, suggestions_url = (service.url for service in services)
    event_url, _ = create_event(users_url, [build_largest_answer(number) for number in range(GROUP_SIZES[-1])])
    body = {"event": event_url.rpartition("/")[2], **YEAR_WINDOW, **SERIES_OPTIONS}
    rejection = send("POST", f"{suggestions_url}/suggestions", body)
    assert rejection.status_code == 400, rejection.text
    message = rejection.json()["errors"][0]["message"]
    yield f"largest event: {rejection.elapsed.total_seconds():.1f} s for a year: {message}"
    limit = re.search(r"at most (\d+) weeks", message)
    assert limit, message
    weeks = int(limit[1])
    body["end"] = str(date.fromisoformat(YEAR_WINDOW["start"]) + timedelta(weeks=weeks))
    peak_memory = dict.fromkeys(services, 0)
    with ThreadPoolExecutor(VISITORS) as pool:
        futures = [pool.submit(send, "POST", f"{suggestions_url}/suggestions", body) for _ in range(VISITORS)]
        while not all(future.done() for future in futures):
            peak_memory = {service: max(peak, measure_memory(service)) for service, peak in peak_memory.items()}
            time.sleep(0.1)
    responses = [
        f"{future.result().status_code} after {future.result().elapsed.total_seconds():.1f} s" for future in futures
    ]
    yield f"largest event: {VISITORS} visitors at once, {weeks} weeks: {', '.join(responses)}"
    for service, peak in peak_memory.items():
        yield f"memory of {service.name}: {peak} MiB at the peak, {measure_memory(service)} MiB afterwards"


def measure() -> Iterator[str]:
    """Yield the figures as text."""
    with start_services(**LONG_TIMEOUTS) as services:
        users_url, _, suggestions_url = (service.url for service in services)
        attendees = [create_user(users_url, f"p{number:03}", *ALWAYS) for number in range(GROUP_SIZES[-1])]
        for count in GROUP_SIZES:
            elapsed = time_series_scheduling(users_url, attendees[:count])
            yield f"scheduling a series, {count} attendees: {elapsed:.1f} s"
        for count in (1, 50):
            elapsed = time_series_suggestion(users_url, suggestions_url, ZONES[:: len(ZONES) // count][:count])
            yield f"suggesting a series for 50 attendees in {count} time zones: {elapsed:.1f} s"
        yield from measure_largest_event(services)


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
