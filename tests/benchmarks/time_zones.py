"""The largest event: 200 participants in 200 time zones, on 60 dates, with times that suit only if needed.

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
from tests.benchmarks.load import Call, Times, run_sequentially
from tests.benchmarks.processes import get_cpu_seconds, start_services

PARTICIPANTS, DATES, VISITORS, REPEAT = 200, 60, 3, 10
SECONDS = 5.0
FIRST = date(2030, 1, 7)
DAYS = [str(FIRST + timedelta(days=number)) for number in range(DATES)]
ZONES = sorted(timezones.get_timezone_names())


def build_response(rng: random.Random) -> list[dict[str, object]]:
    """Return two intervals for each date, of which one suits only if needed."""
    intervals: list[dict[str, object]] = []
    for day in DAYS:
        first, second, third = sorted(rng.sample(range(96), 3))
        for start, end, if_needed in ((first, second, False), (second, third, True)):
            hours = {"start": format_time(start), "end": format_time(end)}
            intervals.append({"date": day, **hours, "if_needed": if_needed})
    return intervals


def format_time(quarter: int) -> str:
    return f"{quarter // 4:02}:{quarter % 4 * 15:02}"


def store(users: str) -> str:
    """Store the event, and return its id."""
    rng = random.Random(0)
    event = {"title": "All of us", "timezone": "UTC", "dates": DAYS, "start": "00:00", "end": "24:00"}
    created = requests.post(f"{users}/events", json=event, timeout=30).json()
    with requests.Session() as session:
        for number, zone in enumerate(rng.sample(ZONES, PARTICIPANTS)):
            body = {"timezone": zone, "intervals": build_response(rng)}
            url = f"{users}/events/{created['id']}/people/{number}"
            assert session.put(url, json=body, timeout=30).status_code == 201
    return str(created["id"])


def main() -> None:
    """Print the figures."""
    with start_services(WEB_CONCURRENCY="1") as services:
        users, availability, suggestions = (service.url for service in services)
        event = store(users)
        query = f"event={event}&min_attendees=1"
        heavy = {
            "common time": Call("GET", availability, f"/availability/common?{query}&names=false"),
            "heat map": Call("GET", availability, f"/availability/heatmap?{query}&names=false"),
            "picture": Call("GET", availability, f"/availability/heatmap?{query}&format=svg"),
            "best times": Call("GET", suggestions, f"/suggestions?{query}&prefer=best&limit=5&step=30&align=30"),
            "the event's page": Call("GET", users, f"/event/{event}"),
        }
        light = [Call("GET", service.url, "/docs") for service in services]
        for name, call in heavy.items():
            before = get_cpu_seconds(services)
            run_sequentially([call], 0, REPEAT)
            each = (get_cpu_seconds(services) - before) / (REPEAT + 1)
            until = time.monotonic() + SECONDS
            visitors = [threading.Thread(target=repeat_until, args=(call, until)) for _ in range(VISITORS)]
            for visitor in visitors:
                visitor.start()
            waits = run_sequentially(light, SECONDS - 1)
            for visitor in visitors:
                visitor.join()
            sys.stdout.write(f"{name:18}{each * 1000:6.0f} ms of CPU; {describe(waits)}\n")
        sys.stdout.write(f"{'nothing':18}{0:6} ms of CPU; {describe(run_sequentially(light, SECONDS))}\n")


def repeat_until(call: Call, until: float) -> None:
    """Repeat a call until a time on the monotonic clock."""
    while time.monotonic() < until:
        run_sequentially([call], 0, 1)


def describe(waits: Times) -> str:
    """Return how long light requests took."""
    figures = (waits.median, waits.p99, max(waits.seconds))
    return "light requests: median {:.0f}, 99 % {:.0f}, longest {:.0f} ms".format(
        *(1000 * seconds for seconds in figures)
    )


if __name__ == "__main__":
    main()
