"""What reading a calendar costs: `python -m tests.benchmarks.calendars`.

Measures the CPU time of the worker with all of its processes. Everything is fetched over TLS.
"""

import socket
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from pathlib import Path

import certifi
import requests
from cryptography.fernet import Fernet

from tests.benchmarks.processes import Worker
from tests.support.calendar_providers import PASSWORD, USERNAME, Nextcloud
from tests.support.certificates import create_server_context
from tests.support.commands import command
from tests.support.factories import create_user
from tests.support.oauth_calendars import CLIENT, Google, Microsoft
from tests.support.servers import HOST, Redis, Service, eventually
from tests.support.stub_server import StubServer, respond_with
from user_service.store import keys

COUNT = 20  # calendars, each of another user
ROUNDS = 3
SIZES = (20, 500)  # events
TIMEOUT_SECONDS = 300.0


class Feed(StubServer):
    """A calendar file that has the time of the request in each event, as those of Google and Outlook do."""

    def __init__(self, size: int) -> None:
        super().__init__()
        self.behave = self._behave
        self.size = size
        self.changes = self.knows_versions = False
        self._first = datetime.now(UTC).date()

    def _behave(self, connection: socket.socket) -> None:
        if self.knows_versions and self.received[-1].headers.get("If-None-Match"):
            respond_with(b"", "304 Not Modified", "text/calendar")(connection)
        else:
            respond_with(self._write(len(self.received)), "200 OK", "text/calendar", 'ETag: "1"')(connection)

    def _write(self, request: int) -> bytes:
        stamp = f"{datetime.now(UTC) + timedelta(seconds=request):%Y%m%dT%H%M%SZ}"
        lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//W2Meet//Benchmark//EN"]
        for number in range(self.size):
            day = f"{self._first + timedelta(days=number * 300 // self.size):%Y%m%d}"
            minute = request % 60 if self.changes and number == 0 else 0
            lines += ["BEGIN:VEVENT", f"UID:{number}@example.org", f"DTSTAMP:{stamp}", f"LAST-MODIFIED:{stamp}"]
            lines += [f"DTSTART;TZID=Europe/Berlin:{day}T{8 + number % 9:02}{minute:02}00", "DURATION:PT1H"]
            lines += ["RRULE:FREQ=WEEKLY;COUNT=9"] if number % 5 == 0 else []
            lines += [f"SUMMARY:Meeting {number}", f"DESCRIPTION:{'Join with this link. ' * 3}", "END:VEVENT"]
        return "\r\n".join([*lines, "END:VCALENDAR", ""]).encode()


class Bench:
    """A worker, and servers to read from."""

    def __init__(self, running: ExitStack) -> None:
        folder = Path(running.enter_context(tempfile.TemporaryDirectory()))
        context, self.authority = create_server_context(folder)
        trusted = folder / "trusted.pem"
        trusted.write_text(Path(certifi.where()).read_text() + self.authority.read_text())
        self.feeds = {size: Feed(size) for size in SIZES}
        self.caldav, self.google, self.microsoft = Nextcloud(), Google(), Microsoft()
        for server in (*self.feeds.values(), self.caldav, self.google, self.microsoft):
            running.enter_context(server).wrap(context)
            server.url = server.url.replace("http:", "https:")
        for day in range(SIZES[0]):
            start = datetime.now(UTC) + timedelta(days=day)
            self.google.busy["primary"].append((start, start + timedelta(hours=1)))
            self.microsoft.add(start, start + timedelta(hours=1))
        database = running.enter_context(Redis(folder))
        self.redis = database.client()
        env = {
            "REDIS_URL": database.url,
            "LOG_LEVEL": "ERROR",
            "DJANGO_SETTINGS_MODULE": "user_service.settings",
            "CALENDAR_KEYS": Fernet.generate_key().decode(),
            "CALENDAR_PRIVATE_NETWORKS": f"{HOST}/32",
            "REQUESTS_CA_BUNDLE": str(trusted),
            "GOOGLE_URL": self.google.url,
            "MICROSOFT_URL": self.microsoft.url,
        }
        env |= {f"{provider}_{name}".upper(): CLIENT[name] for provider in ("google", "microsoft") for name in CLIENT}
        self.users = running.enter_context(Service("user-service", **env)).url
        self.reader = running.enter_context(Worker(command("user_service", "read_calendars"), env))
        self.calendars: list[str] = []

    def add(self, name: str, source: Mapping[str, str]) -> None:
        """Replace all calendars by new ones of this source, each of another user, and read them."""
        self.calendars = []
        for number in range(COUNT):
            person = create_user(self.users, f"{name}{number}", timezone="Europe/Berlin")
            self.calendars.append(f"{self.users}/users/{person}/calendars/work")
            calendar = requests.put(self.calendars[-1], json=source, timeout=30).json()
            if calendar["connect_url"]:
                requests.get(calendar["connect_url"], verify=str(self.authority), timeout=30).raise_for_status()
        self.read()

    def read(self) -> float:
        """Read all calendars. Return the CPU seconds for each."""
        before = self.reader.get_cpu_seconds()
        for calendar in self.calendars:
            assert requests.post(f"{calendar}/refresh", timeout=30).status_code == 202
        eventually(self._are_read, "all calendars", TIMEOUT_SECONDS)
        assert {requests.get(calendar, timeout=30).json()["state"] for calendar in self.calendars} == {"ok"}
        return (self.reader.get_cpu_seconds() - before) / COUNT

    def _are_read(self) -> bool:
        now = time.time()
        waiting = (
            self.redis.zcount(keys.sync_queue(tag), 0, now) + self.redis.hlen(keys.sync_claims(tag))
            for tag in keys.TAGS
        )
        return not any(waiting)

    def measure(self) -> Iterator[tuple[str, float]]:
        """Yield the kinds of reads, and the median of the CPU seconds for each."""
        for size, feed in self.feeds.items():
            self.add(f"feed{size}-", {"kind": "feed", "url": feed.url})
            yield f"feed with {size} events, unchanged", self._repeat()
            feed.knows_versions = True
            yield f"feed with {size} events, 304 Not Modified", self._repeat()
            feed.knows_versions, feed.changes = False, True
            yield f"feed with {size} events, one changed", self._repeat()
        account = {"url": self.caldav.url, "username": USERNAME, "password": PASSWORD}
        for kind, extra in {"caldav": account, "google": {}, "microsoft": {}}.items():
            self.add(kind, {"kind": kind, **extra})
            yield f"{kind}, unchanged", self._repeat()

    def _repeat(self) -> float:
        return statistics.median(self.read() for _ in range(ROUNDS))


def measure() -> Iterator[str]:
    """Yield a line for each kind of read."""
    with ExitStack() as running:
        for name, seconds in Bench(running).measure():
            yield f"reading a calendar: {name}: {seconds * 1000:.0f} ms of CPU"


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
        sys.stdout.flush()
