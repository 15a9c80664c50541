"""The sync window of an unchanged feed always reaches 732 days ahead."""

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from ipaddress import ip_network

import pytest
import time_machine
from cryptography.fernet import Fernet
from django.test import override_settings
from rest_framework.test import APIClient

from tests.support.api.stub_server import StubServer, respond_with
from tests.support.system.commands import call

pytestmark = pytest.mark.long

DAYS = 40
BACK, AHEAD = timedelta(days=1), timedelta(days=732)
# A Monday. There are four DST transitions in the following 732 days.
FIRST = datetime(2026, 9, 7, 12, 30, tzinfo=UTC)
WORK = "/users/ann@example.org/calendars/work"
EVENTS = """BEGIN:VCALENDAR
BEGIN:VEVENT
UID:each week
DTSTART;TZID=Europe/Berlin:20260831T090000
DURATION:PT1H
RRULE:FREQ=WEEKLY
END:VEVENT
BEGIN:VEVENT
UID:each day of the first weeks
DTSTART:20260901T180000Z
DURATION:PT1H
RRULE:FREQ=DAILY;UNTIL=20260925T180000Z
END:VEVENT
BEGIN:VEVENT
UID:once, beyond what is known at first
DTSTART:20281005T180000Z
DURATION:PT1H
END:VEVENT
END:VCALENDAR
"""


@pytest.fixture
def _settings() -> Iterator[None]:
    with override_settings(
        CALENDAR_KEYS=[Fernet.generate_key().decode()], CALENDAR_PRIVATE_NETWORKS=[ip_network("127.0.0.0/8")]
    ):
        yield


def expected(start: datetime, end: datetime) -> list[str]:
    """Return the starts of the events between two midnights. Berlin is UTC+2 in summer, otherwise UTC+1."""
    days = [start + timedelta(ahead) for ahead in range((end - start).days)]
    summers = [("2026-09-01", "2026-10-25"), ("2027-03-28", "2027-10-31"), ("2028-03-26", "2028-10-29")]
    begins = []
    for day in days:
        text = f"{day:%Y-%m-%d}"
        if day.weekday() == 0:
            is_summer = any(first <= text < last for first, last in summers)
            begins.append(f"{text}T0{7 if is_summer else 8}:00:00Z")
        if "2026-09-01" <= text <= "2026-09-25" or text == "2028-10-05":
            begins.append(f"{text}T18:00:00Z")
    return begins


@pytest.mark.usefixtures("_settings", "ann")
def test_window_advances_on_forty_days_without_a_change(client: APIClient) -> None:
    with StubServer() as server, time_machine.travel(FIRST, tick=False) as clock:
        server.behave = respond_with(EVENTS.replace("\n", "\r\n").encode(), "200 OK", "text/calendar", 'ETag: "1"')
        body = {"kind": "feed", "url": server.url}
        assert client.put(WORK, body, format="json").status_code == 202
        known = []
        for day in range(DAYS + 1):
            clock.move_to(FIRST + timedelta(day))

            assert call("run_worker", "--once").code == 0

            work = client.get(WORK).json()
            start = (FIRST + timedelta(day) - BACK).replace(hour=0, minute=0)
            end = start + BACK + AHEAD + timedelta(1)
            assert work["state"] == "ok"
            assert work["covers"] == {"start": f"{start:%Y-%m-%dT%H:%M:%SZ}", "end": f"{end:%Y-%m-%dT%H:%M:%SZ}"}
            busy = client.get("/users/ann@example.org/busy", work["covers"]).json()["busy"]
            assert [interval["start"] for interval in busy] == expected(start, end)
            assert work["busy_count"] == len(busy)
            known.append({interval["start"] for interval in busy})

    assert known[0] - known[-1] >= {"2026-09-07T07:00:00Z", "2026-09-25T18:00:00Z"}
    assert known[-1] - known[0] >= {"2028-10-16T07:00:00Z"}
