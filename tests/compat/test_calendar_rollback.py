"""The previous release and this one take turns to sync a calendar, as during a rolling upgrade or after a rollback."""

import os
import subprocess
from pathlib import Path

import pytest
import requests
from cryptography.fernet import Fernet

from tests.support import factories
from tests.support.calendar_api import NINE, calendar, event, interval
from tests.support.commands import command, run
from tests.support.releases import PREVIOUS_RELEASE, OldService, unpack_release
from tests.support.servers import HOST, ROOT, TIMEOUT_SECONDS, Redis, Service
from tests.support.stub_server import StubServer, respond_with

pytestmark = pytest.mark.long
ANN = factories.email("ann")


def test_releases_agree_on_an_absence_around_a_booking_whichever_has_synced_it(tmp_path: Path) -> None:
    source = unpack_release(PREVIOUS_RELEASE, tmp_path / "source")
    env = {"CALENDAR_KEYS": Fernet.generate_key().decode(), "CALENDAR_PRIVATE_NETWORKS": f"{HOST}/32"}
    with (
        Redis(tmp_path) as redis,
        StubServer() as feed,
        Service("user-service", REDIS_URL=redis.url, **env) as new,
        OldService(source, "user-service", REDIS_URL=redis.url, **env) as old,
    ):

        def sync(folder: Path, end: int) -> None:
            """Sync an absence that ends this many hours after 9:00 with the worker in this folder."""
            feed.behave = respond_with(calendar(event(0, end)), "200 OK", "text/calendar")
            assert requests.post(f"{old.url}/users/{ANN}/calendars/work/refresh", timeout=30).status_code == 202
            worker_env = os.environ | env | {"REDIS_URL": redis.url, "DJANGO_SETTINGS_MODULE": "user_service.settings"}
            worker = command("user_service", "run_worker", "--once")
            subprocess.run(worker, cwd=folder, env=worker_env, check=True, timeout=TIMEOUT_SECONDS)

        def query(service: Service) -> list[tuple[int, int]]:
            """Return when Ann is busy apart from the booking, in hours after 9:00."""
            nine = int(NINE.timestamp()) // 60
            body = {"emails": [ANN], "start": nine, "end": nine + 600, "booking": "one"}
            busy = requests.post(f"{service.url}/users/availability/query", json=body, timeout=30).json()["busy"]
            return [((start - nine) // 60, (end - nine) // 60) for start, end in busy[ANN]]

        factories.create_user(new.url, "ann", *factories.ALWAYS)
        booking = {"title": "Interview", "attendees": [ANN], **interval(1, 2)}
        assert requests.put(f"{new.url}/bookings/one", json=booking, timeout=30).ok
        assert requests.put(f"{new.url}/users/{ANN}/calendars/work", json={"kind": "feed", "url": feed.url}, timeout=30)

        for folder, end in ((ROOT, 5), (source, 3), (ROOT, 4)):
            sync(folder, end)
            assert query(new) == query(old) == [(0, end)]


def test_previous_release_syncs_a_reencrypted_calendar_without_the_old_key(tmp_path: Path) -> None:
    source = unpack_release(PREVIOUS_RELEASE, tmp_path / "source")
    old_key, new_key = (Fernet.generate_key().decode() for _ in range(2))
    with (
        Redis(tmp_path) as redis,
        StubServer() as feed,
        OldService(source, "user-service", REDIS_URL=redis.url, CALENDAR_KEYS=old_key) as old,
    ):
        feed.behave = respond_with(calendar(event(0, 1)), "200 OK", "text/calendar")
        factories.create_user(old.url, "ann", *factories.ALWAYS)
        work = f"{old.url}/users/{ANN}/calendars/work"
        assert requests.put(work, json={"kind": "feed", "url": feed.url}, timeout=30).ok

        result = run("user_service", "reencrypt_calendars", REDIS_URL=redis.url, CALENDAR_KEYS=f"{new_key},{old_key}")
        assert result.code == 0

        env = os.environ | {"REDIS_URL": redis.url, "DJANGO_SETTINGS_MODULE": "user_service.settings"}
        env |= {"CALENDAR_KEYS": new_key, "CALENDAR_PRIVATE_NETWORKS": f"{HOST}/32"}
        worker = command("user_service", "run_worker", "--once")
        subprocess.run(worker, cwd=source, env=env, check=True, timeout=TIMEOUT_SECONDS)
        assert requests.get(work, timeout=30).json()["state"] == "ok"
