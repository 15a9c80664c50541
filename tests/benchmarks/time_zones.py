"""The largest event: 200 participants in 200 time zones, on 60 dates, with `if_needed` intervals.

`python -m tests.benchmarks.time_zones` prints the CPU time of each query in all services, and how long light
requests wait while three visitors repeat it. Each service has one worker.
"""

import random
import sys
import threading
import time
from datetime import date, timedelta

import requests

from common.domain import timezones
from tests.benchmarks.load import Latencies, Request, run_sequentially
from tests.benchmarks.processes import get_cpu_seconds, start_services

PARTICIPANTS = 200
DATE_COUNT = 60
VISITORS = 3
MIN_REQUESTS = 10
SECONDS = 5.0
FIRST_DATE = date(2030, 1, 7)
DATES = [str(FIRST_DATE + timedelta(days=number)) for number in range(DATE_COUNT)]
ZONES = sorted(timezones.get_timezone_names())


def build_answer(rng: random.Random) -> list[dict[str, object]]:
    """Return two intervals for each date, of which one is `if_needed`."""
    intervals: list[dict[str, object]] = []
    for day in DATES:
        first, second, third = sorted(rng.sample(range(96), 3))
        for start, end, if_needed in ((first, second, False), (second, third, True)):
            hours = {"start": format_quarter(start), "end": format_quarter(end)}
            intervals.append({"date": day, **hours, "if_needed": if_needed})
    return intervals


def format_quarter(quarter: int) -> str:
    """Format a number of quarter hours since midnight as HH:MM."""
    return f"{quarter // 4:02}:{quarter % 4 * 15:02}"


def create_event(users_url: str) -> str:
    """Store the event, and return its id."""
    rng = random.Random(0)
    event = {"title": "All of us", "timezone": "UTC", "dates": DATES, "start": "00:00", "end": "24:00"}
    created = requests.post(f"{users_url}/events", json=event, timeout=30).json()
    with requests.Session() as session:
        for number, zone in enumerate(rng.sample(ZONES, PARTICIPANTS)):
            body = {"timezone": zone, "intervals": build_answer(rng)}
            url = f"{users_url}/events/{created['id']}/people/{number}"
            assert session.put(url, json=body, timeout=30).status_code == 201
    return str(created["id"])


def main() -> None:
    """Print the figures."""
    with start_services(WEB_CONCURRENCY="1") as services:
        users_url, availability_url, suggestions_url = (service.url for service in services)
        event = create_event(users_url)
        query = f"event={event}&min_attendees=1"
        heavy_requests = {
            "common time": Request("GET", availability_url, f"/availability/common?{query}&names=false"),
            "heat map": Request("GET", availability_url, f"/availability/heatmap?{query}&names=false"),
            "heat map as SVG": Request("GET", availability_url, f"/availability/heatmap?{query}&format=svg"),
            "best times": Request("GET", suggestions_url, f"/suggestions?{query}&prefer=best&limit=5&step=30&align=30"),
            "event page": Request("GET", users_url, f"/event/{event}"),
        }
        light_requests = [Request("GET", service.url, "/docs") for service in services]
        for name, request in heavy_requests.items():
            before = get_cpu_seconds(services)
            request_count = len(run_sequentially([request], 0, MIN_REQUESTS).seconds)
            cpu_per_request = (get_cpu_seconds(services) - before) / request_count
            deadline = time.monotonic() + SECONDS
            visitors = [threading.Thread(target=repeat_until, args=(request, deadline)) for _ in range(VISITORS)]
            for visitor in visitors:
                visitor.start()
            latencies = run_sequentially(light_requests, SECONDS - 1)
            for visitor in visitors:
                visitor.join()
            sys.stdout.write(f"{name:18}{cpu_per_request * 1000:6.0f} ms of CPU; {format_latencies(latencies)}\n")
        latencies = run_sequentially(light_requests, SECONDS)
        sys.stdout.write(f"{'no load':18}{0:6} ms of CPU; {format_latencies(latencies)}\n")


def repeat_until(request: Request, deadline: float) -> None:
    """Repeat a request until a deadline on the monotonic clock."""
    while time.monotonic() < deadline:
        run_sequentially([request], 0, 1)


def format_latencies(latencies: Latencies) -> str:
    median, p99, longest = (1000 * seconds for seconds in (latencies.median, latencies.p99, max(latencies.seconds)))
    return f"light requests: median {median:.0f}, p99 {p99:.0f}, max {longest:.0f} ms"


if __name__ == "__main__":
    main()
