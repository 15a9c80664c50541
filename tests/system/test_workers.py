"""Several workers share the queue, and killing one loses nothing."""

import random
import signal
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
import redis
import requests

from tests.support.system.servers import Redis, Service, eventually
from tests.support.system.worker import WEEKLY_MEETING_ICS, Worker

pytestmark = pytest.mark.long

COUNT, KILLS = 120, 40


@pytest.fixture
def store(tmp_path: Path) -> Iterator[Redis]:
    with Redis(tmp_path) as running:
        yield running


def test_killed_workers_neither_lose_nor_duplicate_calendars(store: Redis) -> None:
    emails = [f"p{number}@example.org" for number in range(COUNT)]
    with Service("user-service", REDIS_URL=store.url) as users, requests.Session() as session:
        for email in emails:
            assert session.post(f"{users.url}/users", json={"email": email, "name": "P"}, timeout=30).status_code == 201
            path = f"{users.url}/users/{email}/calendars/work"
            headers = {"Content-Type": "text/calendar"}
            assert session.put(path, data=WEEKLY_MEETING_ICS, headers=headers, timeout=30).status_code == 202
        gone = f"{users.url}/users/{emails[0]}"
        readers = [Worker(store.url).start() for _ in range(3)]
        rng = random.Random(1)
        try:
            for number in range(KILLS):
                time.sleep(rng.uniform(0.05, 0.5))  # kill it at any time, even during its start
                readers[number % 3].stop(signal.SIGKILL)
                readers[number % 3].close()
                readers[number % 3] = Worker(store.url).start()
                if number == KILLS // 2:
                    assert session.delete(gone, timeout=30).status_code == 204
            left = emails[1:]

            def are_read() -> bool:
                return all(fetch_sync_state(session, users, email) == "ok" for email in left)

            eventually(are_read, "all calendars", pause_seconds=0.5)
        finally:
            for reader in readers:
                reader.close()

        for email in left:
            work = session.get(f"{users.url}/users/{email}/calendars/work", timeout=30).json()
            assert work["unread_events"] == 0
            assert 103 <= work["busy_count"] <= 106  # once a week, until 732 days ahead
        assert session.get(f"{gone}/calendars", timeout=30).status_code == 404
    with store.client() as client:
        keys = {key.decode() for key in client.scan_iter()}
        assert not {key for key in keys if key.startswith("claims:") or emails[0] in key}
        assert sum(client.zcard(key) for key in keys if key.startswith("due:")) == len(left)


def fetch_sync_state(session: requests.Session, users: Service, email: str) -> str:
    """Return the state of the user's calendar."""
    data = session.get(f"{users.url}/users/{email}/calendars/work", timeout=30).json()
    return str(data["state"])


def test_idle_worker_stops_immediately(store: Redis) -> None:
    with Worker(store.url) as reader, store.client() as client:
        eventually(lambda: count_searches(client) > 0, "the first search of the reader")

        assert reader.stop() == 0


def test_worker_logs_a_redis_outage_and_its_end(store: Redis) -> None:
    with Worker(store.url) as reader, store.client() as client:
        eventually(lambda: count_searches(client) > 0, "the first search of the reader")
        store.stop()
        eventually(lambda: "redis failed: Redis cannot be reached." in reader.log, "a warning")
        store.start().wait_until_ready()
        eventually(lambda: "redis works again" in reader.log, "the end")

        assert reader.log.count("WARNING") == 2


@pytest.mark.extended
def test_running_worker_warns_when_the_system_gets_newer_time_zone_rules(store: Redis, tmp_path: Path) -> None:
    with Worker(store.url, PYTHONTZPATH=str(tmp_path)) as reader, store.client() as client:
        eventually(lambda: count_searches(client) > 0, "the first search of the reader")
        (tmp_path / "tzdata.zi").write_text("# version 2999a\n")

        eventually(lambda: "but this system has 2999a" in reader.log, "a warning")


def count_searches(client: redis.Redis) -> int:
    """Return how often the worker has searched for due calendars."""
    return int(client.info("commandstats").get("cmdstat_zcount", {}).get("calls", 0))
