"""The worker moves the old reservations of 2.2 to the history, which the previous release shares with this one."""

import os
import subprocess
import sys
from datetime import UTC, datetime, timedelta

import pytest
import requests

from tests.support.system.releases import PREVIOUS_RELEASE, OldService, run_command, unpack_release
from tests.support.system.servers import ROOT, Redis, Service
from user_service.store import keys

RELEASE_2_2 = "c269c7cc"
ROOM = "room0@example.org"
PAST_VISITS = ["visit-0", "visit-1", "visit-2", "visit-3"]  # 100 days apart. The last has just ended


def get(service, path):
    response = requests.get(f"{service.url}{path}", params={"start": "2000-01-01"}, timeout=30)
    response.raise_for_status()
    return response.json()


def list_visits(service):
    return [item["id"] for item in get(service, "/bookings")["results"]]


@pytest.mark.long
def test_old_bookings_outlast_a_rollback_and_the_next_upgrade(tmp_path):
    code, older = unpack_release(PREVIOUS_RELEASE, tmp_path / "old"), unpack_release(RELEASE_2_2, tmp_path / "older")
    with (
        Redis(tmp_path) as redis,
        redis.client() as client,
        Service("user-service", REDIS_URL=redis.url) as new,
        OldService(code, "user-service", REDIS_URL=redis.url) as old,
    ):
        env = os.environ | {"DJANGO_SETTINGS_MODULE": "user_service.settings", "REDIS_URL": redis.url}
        fill = [sys.executable, "-m", "tests.benchmarks.history_data", "1", "1", str(len(PAST_VISITS)), "0"]
        subprocess.run(fill, cwd=older, env=env, check=True)

        run_command(ROOT, "run_worker", "--once", REDIS_URL=redis.url)
        assert list_visits(new) == list_visits(old) == PAST_VISITS

        run_command(code, "run_worker", "--once", REDIS_URL=redis.url)
        assert list_visits(new) == list_visits(old) == PAST_VISITS
        requests.delete(f"{old.url}/bookings/visit-0", timeout=30).raise_for_status()

        run_command(ROOT, "run_worker", "--once", REDIS_URL=redis.url)
        assert list_visits(new) == PAST_VISITS[1:]
        assert len(get(new, f"/users/{ROOM}/busy")["busy"]) == len(PAST_VISITS[1:])

        requests.delete(f"{old.url}/users/{ROOM}", timeout=30).raise_for_status()
        assert not client.exists(keys.sync_cache(ROOM))


@pytest.mark.long
def test_worker_corrects_the_history_of_a_series_that_2_2_has_changed_after_a_rollback(tmp_path):
    code, older = unpack_release(PREVIOUS_RELEASE, tmp_path / "old"), unpack_release(RELEASE_2_2, tmp_path / "older")
    first = datetime.now(UTC).date() - timedelta(weeks=10)
    days = [str(first + timedelta(weeks=week)) for week in range(12)]
    course = {"title": "Course", "attendees": [ROOM], "start": f"{first}T09:00Z", "end": f"{first}T10:00Z"}
    course |= {"repeat": "weekly", "until": days[-1], "timezone": "UTC", "if_free": False}
    with Redis(tmp_path) as redis:
        with OldService(older, "user-service", REDIS_URL=redis.url) as old:
            url = f"{old.url}/bookings/course"
            requests.post(f"{old.url}/users", json={"email": ROOM, "name": "Room"}, timeout=30).raise_for_status()
            requests.put(url, json=course, timeout=30).raise_for_status()
            run_command(code, "run_worker", "--once", REDIS_URL=redis.url)  # 2.3 moves six dates to the history
            requests.put(url, json=course | {"until": days[2], "skipped": [days[1]]}, timeout=30).raise_for_status()

        run_command(ROOT, "run_worker", "--once", REDIS_URL=redis.url)

        with Service("user-service", REDIS_URL=redis.url) as new:
            assert [busy["start"][:10] for busy in get(new, f"/users/{ROOM}/busy")["busy"]] == [days[0], days[2]]
