"""Calendars that take as long as possible to read do not delay other requests."""

import itertools
import statistics
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta

import pytest
import requests

from tests.support.system.servers import System, eventually
from tests.support.users import factories
from user_service.contrib.calendars.sandbox.runner import CPU_SECONDS

pytestmark = pytest.mark.long

LOAD_SECONDS = 20
MAX_BYTES = 2 << 20
START = "DTSTART:20200101T080000Z"
ZONE = """BEGIN:VTIMEZONE
TZID:Custom
BEGIN:STANDARD
DTSTART:16010101T000000
TZOFFSETFROM:+0100
TZOFFSETTO:+0100
RRULE:FREQ=SECONDLY
END:STANDARD
END:VTIMEZONE
"""


def calendar(count: int, *lines: str, zone: str = "") -> bytes:
    """Return a file with `count` events that have these lines."""
    events = (f"BEGIN:VEVENT\nUID:{number}\n{chr(10).join(lines)}\nEND:VEVENT\n" for number in range(count))
    return f"BEGIN:VCALENDAR\nVERSION:2.0\n{zone}{''.join(events)}END:VCALENDAR\n".encode()


HOSTILE = {
    "impossible": calendar(200, START, "RRULE:FREQ=HOURLY;BYMONTH=2;BYMONTHDAY=30"),
    "daily": calendar(1000, START, "DURATION:PT1H", "RRULE:FREQ=DAILY"),
    "minutely": calendar(5000, START, "RRULE:FREQ=MINUTELY"),
    "secondly": calendar(5000, START, "RRULE:FREQ=SECONDLY"),
    "many": calendar(10_000, f"DTSTART:{datetime.now(UTC) + timedelta(7):%Y%m%dT%H%M%SZ}", "DURATION:PT1H"),
    "zone": calendar(5000, "DTSTART;TZID=Custom:20270101T080000", "RRULE:FREQ=YEARLY", zone=ZONE),
    "parameters": (b"BEGIN:VCALENDAR\nDTSTART" + b";A=b" * MAX_BYTES)[:MAX_BYTES],
    "lines": (b"BEGIN:VCALENDAR\n" + b"\n" * MAX_BYTES)[:MAX_BYTES],
}


@contextmanager
def uploads(url: str, emails: list[str]) -> Iterator[list[str]]:
    """Upload each hostile file for its own user, again and again, while the context is entered.

    The list collects the states of the calendars.
    """
    over = threading.Event()
    states: list[str] = []

    def upload(email: str, content: bytes) -> None:
        path = f"{url}/users/{email}/calendars/hostile"
        with requests.Session() as session:
            while not over.is_set():
                response = session.put(path, content, headers={"Content-Type": "text/calendar"}, timeout=30)
                assert response.status_code == 202, response.text
                while (state := session.get(path, timeout=30).json()["state"]) == "waiting" and not over.wait(0.2):
                    pass
                states.append(state)

    with ThreadPoolExecutor(len(emails)) as pool:
        running = [pool.submit(upload, *address) for address in zip(emails, HOSTILE.values(), strict=True)]
        try:
            yield states
        finally:
            over.set()
        for future in running:
            future.result()


def test_hostile_calendars_do_not_delay_other_requests(system: System) -> None:
    attendees = [factories.create_user(system.users, f"asked{number}", *factories.ALWAYS) for number in range(10)]
    hostile = [factories.create_user(system.users, name) for name in HOSTILE]
    query = "&".join(f"attendees={email}" for email in attendees)
    week = {"intervals": [{"day": "monday", "start": "09:00", "end": "12:00"}]}

    def build_request(method: str, url: str, body: object = None) -> Callable[[], requests.Response]:
        return lambda: session.request(method, url, json=body, timeout=30)

    with requests.Session() as session:
        healths = [build_request("GET", f"{url}/health") for url in system.urls.values()]
        queries = [
            build_request("GET", f"{system.users}/users/{attendees[0]}"),
            build_request("PUT", f"{system.users}/users/{attendees[1]}/availability", week),
            build_request("GET", f"{system.availability}/availability/common?{query}"),
            build_request("GET", f"{system.suggestions}/suggestions?{query}"),
        ]
        durations: dict[Callable[[], requests.Response], list[float]] = {
            send_request: [] for send_request in healths + queries
        }

        with uploads(system.users, hostile) as states:
            until = time.monotonic() + LOAD_SECONDS
            for send_request in itertools.cycle(durations):
                started = time.monotonic()
                response = send_request()
                durations[send_request].append(time.monotonic() - started)
                assert response.status_code == 200, response.text
                if started > until:
                    break
            eventually(lambda: "refused" in states, "a calendar that is refused")
        for email in hostile:
            assert session.delete(f"{system.users}/users/{email}", timeout=30).status_code == 204

    # Reading a calendar that is rejected takes this long. Most requests did not wait for one.
    assert max(map(statistics.median, durations.values())) < CPU_SECONDS
