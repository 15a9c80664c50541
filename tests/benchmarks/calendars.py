"""What syncing a calendar costs: `python -m tests.benchmarks.calendars`.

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
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars.calendar_providers import PASSWORD, USERNAME, Nextcloud
from tests.support.calendars.oauth_calendars import CLIENT, Google, Microsoft
from tests.support.system.certificates import create_server_context
from tests.support.system.commands import command
from tests.support.system.servers import HOST, Redis, Service, eventually
from tests.support.users.factories import create_user
from user_service.store import keys

CALENDAR_COUNT = 20  # each belongs to a different user
ROUNDS = 3
VEVENT_COUNTS = (20, 500)
TIMEOUT_SECONDS = 300.0


class FeedServer(StubServer):
    """Serves an iCalendar feed that stamps each vevent with the time of the request, as Google and Outlook do."""

    def __init__(self, vevent_count: int) -> None:
        super().__init__()
        self.behave = self._behave
        self.vevent_count = vevent_count
        self.changes_one_vevent = self.supports_etag = False
        self._first_date = datetime.now(UTC).date()

    def _behave(self, connection: socket.socket) -> None:
        if self.supports_etag and self.received[-1].headers.get("If-None-Match"):
            respond_with(b"", "304 Not Modified", "text/calendar")(connection)
        else:
            respond_with(self._render_feed(len(self.received)), "200 OK", "text/calendar", 'ETag: "1"')(connection)

    def _render_feed(self, request_number: int) -> bytes:
        stamp = f"{datetime.now(UTC) + timedelta(seconds=request_number):%Y%m%dT%H%M%SZ}"
        lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//W2Meet//Benchmark//EN"]
        for number in range(self.vevent_count):
            day = f"{self._first_date + timedelta(days=number * 300 // self.vevent_count):%Y%m%d}"
            minute = request_number % 60 if self.changes_one_vevent and number == 0 else 0
            lines += ["BEGIN:VEVENT", f"UID:{number}@example.org", f"DTSTAMP:{stamp}", f"LAST-MODIFIED:{stamp}"]
            lines += [f"DTSTART;TZID=Europe/Berlin:{day}T{8 + number % 9:02}{minute:02}00", "DURATION:PT1H"]
            lines += ["RRULE:FREQ=WEEKLY;COUNT=9"] if number % 5 == 0 else []
            lines += [f"SUMMARY:Meeting {number}", f"DESCRIPTION:{'Join with this link. ' * 3}", "END:VEVENT"]
        return "\r\n".join([*lines, "END:VCALENDAR", ""]).encode()


class SyncBenchmark:
    """A worker, and stub calendar servers for it to sync from."""

    def __init__(self, stack: ExitStack) -> None:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        context, self.ca_file = create_server_context(folder)
        ca_bundle = folder / "trusted.pem"
        ca_bundle.write_text(Path(certifi.where()).read_text() + self.ca_file.read_text())
        self.feeds = {vevent_count: FeedServer(vevent_count) for vevent_count in VEVENT_COUNTS}
        self.caldav, self.google, self.microsoft = Nextcloud(), Google(), Microsoft()
        for server in (*self.feeds.values(), self.caldav, self.google, self.microsoft):
            stack.enter_context(server).wrap(context)
            server.url = server.url.replace("http:", "https:")
        for day in range(VEVENT_COUNTS[0]):
            start = datetime.now(UTC) + timedelta(days=day)
            self.google.busy["primary"].append((start, start + timedelta(hours=1)))
            self.microsoft.add(start, start + timedelta(hours=1))
        database = stack.enter_context(Redis(folder))
        self.redis = database.client()
        env = {
            "REDIS_URL": database.url,
            "LOG_LEVEL": "ERROR",
            "DJANGO_SETTINGS_MODULE": "user_service.settings",
            "CALENDAR_KEYS": Fernet.generate_key().decode(),
            "CALENDAR_PRIVATE_NETWORKS": f"{HOST}/32",
            "REQUESTS_CA_BUNDLE": str(ca_bundle),
            "GOOGLE_URL": self.google.url,
            "MICROSOFT_URL": self.microsoft.url,
        }
        env |= {f"{provider}_{name}".upper(): CLIENT[name] for provider in ("google", "microsoft") for name in CLIENT}
        self.user_service_url = stack.enter_context(Service("user-service", **env)).url
        self.worker = stack.enter_context(Worker(command("user_service", "run_worker"), env))
        self.calendar_urls: list[str] = []

    def replace_calendars(self, name: str, source: Mapping[str, str]) -> None:
        """Create new users with one calendar of this source each, and sync them. Later syncs cover only these."""
        self.calendar_urls = []
        for number in range(CALENDAR_COUNT):
            email = create_user(self.user_service_url, f"{name}{number}", timezone="Europe/Berlin")
            self.calendar_urls.append(f"{self.user_service_url}/users/{email}/calendars/work")
            calendar = requests.put(self.calendar_urls[-1], json=source, timeout=30).json()
            if calendar["connect_url"]:
                requests.get(calendar["connect_url"], verify=str(self.ca_file), timeout=30).raise_for_status()
        self.sync_all()

    def sync_all(self) -> float:
        """Sync all calendars. Return the CPU seconds per calendar."""
        before = self.worker.get_cpu_seconds()
        for calendar in self.calendar_urls:
            assert requests.post(f"{calendar}/refresh", timeout=30).status_code == 202
        eventually(self._is_sync_finished, "the sync of all calendars", TIMEOUT_SECONDS)
        assert {requests.get(calendar, timeout=30).json()["state"] for calendar in self.calendar_urls} == {"ok"}
        return (self.worker.get_cpu_seconds() - before) / CALENDAR_COUNT

    def _is_sync_finished(self) -> bool:
        now = time.time()
        pending_counts = (
            self.redis.zcount(keys.sync_queue(tag), 0, now) + self.redis.hlen(keys.sync_claims(tag))
            for tag in keys.TAGS
        )
        return not any(pending_counts)

    def measure(self) -> Iterator[tuple[str, float]]:
        """Yield the name of each scenario, and the median CPU seconds per calendar."""
        for vevent_count, feed in self.feeds.items():
            self.replace_calendars(f"feed{vevent_count}-", {"kind": "feed", "url": feed.url})
            yield f"feed with {vevent_count} events, unchanged", self._measure_median()
            feed.supports_etag = True
            yield f"feed with {vevent_count} events, 304 Not Modified", self._measure_median()
            feed.supports_etag, feed.changes_one_vevent = False, True
            yield f"feed with {vevent_count} events, one changed", self._measure_median()
        account = {"url": self.caldav.url, "username": USERNAME, "password": PASSWORD}
        for kind, extra in {"caldav": account, "google": {}, "microsoft": {}}.items():
            self.replace_calendars(kind, {"kind": kind, **extra})
            yield f"{kind}, unchanged", self._measure_median()

    def _measure_median(self) -> float:
        return statistics.median(self.sync_all() for _ in range(ROUNDS))


def measure() -> Iterator[str]:
    """Yield a line for each scenario."""
    with ExitStack() as stack:
        for name, seconds in SyncBenchmark(stack).measure():
            yield f"syncing a calendar: {name}: {seconds * 1000:.0f} ms of CPU"


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
        sys.stdout.flush()
