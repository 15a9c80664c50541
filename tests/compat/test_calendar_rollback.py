"""The previous release and this one take turns to sync a calendar, as during a rolling upgrade or after a rollback."""

from pathlib import Path

import pytest
import requests
from cryptography.fernet import Fernet

from tests.support.api.stub_server import StubServer, close_connection, respond_with
from tests.support.calendars.caldav_servers import PASSWORD, USERNAME, Xandikos
from tests.support.calendars.calendar_api import NINE, calendar, event, interval
from tests.support.system.commands import run
from tests.support.system.releases import PREVIOUS_RELEASE, OldService, run_command, unpack_release
from tests.support.system.servers import HOST, ROOT, Redis, Service
from tests.support.users import factories

pytestmark = pytest.mark.long
ANN = factories.email("ann")


def run_worker(folder: Path, redis: Redis, **settings: str) -> None:
    """Sync the due calendars with the release in this folder."""
    run_command(folder, "run_worker", "--once", REDIS_URL=redis.url, **settings)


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
            run_worker(folder, redis, **env)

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

        run_worker(source, redis, CALENDAR_KEYS=new_key, CALENDAR_PRIVATE_NETWORKS=f"{HOST}/32")
        assert requests.get(work, timeout=30).json()["state"] == "ok"


def test_previous_release_finishes_a_caldav_calendar_that_this_one_has_left_unfinished(tmp_path: Path) -> None:
    source = unpack_release(PREVIOUS_RELEASE, tmp_path / "source")
    env = {"CALENDAR_KEYS": Fernet.generate_key().decode(), "CALENDAR_PRIVATE_NETWORKS": f"{HOST}/32"}
    with (
        Redis(tmp_path) as redis,
        Xandikos() as server,
        StubServer() as proxy,
        OldService(source, "user-service", REDIS_URL=redis.url, **env) as old,
    ):
        forward = server.forward_from(proxy)

        def drop_rdate_query(connection):
            (close_connection if b"RDATE" in proxy.received[-1].body else forward)(connection)

        def sync(folder, behavior):
            """Return whether the RDATE query was sent, and the number of busy times and of missing calendars."""
            proxy.behave, proxy.received = behavior, []
            assert requests.post(f"{work}/refresh", timeout=30).status_code == 202
            run_worker(folder, redis, **env)
            account = requests.get(work, timeout=30).json()
            is_sent = any(b"RDATE" in request.body for request in proxy.received)
            return is_sent, account["busy_count"], len(account["missing"])

        server.add_calendar("own")
        server.put("own", "1", *(line for line in event(0, 1) if line.startswith("DT")))
        factories.create_user(old.url, "ann", *factories.ALWAYS)
        work = f"{old.url}/users/{ANN}/calendars/work"
        login = {"url": f"{proxy.url}{server.home}own/", "username": USERNAME, "password": PASSWORD}
        assert requests.put(work, json={"kind": "caldav", **login}, timeout=30).ok

        assert sync(ROOT, drop_rdate_query) == (True, 1, 1)
        assert sync(source, forward) == (True, 1, 0)
        assert sync(ROOT, forward) == (False, 1, 0)
