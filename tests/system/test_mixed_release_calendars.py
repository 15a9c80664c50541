"""Calendars that the previous release has stored, and its workers beside those of this one, as during an upgrade."""

from contextlib import ExitStack
from datetime import timedelta
from pathlib import Path

import pytest
import requests
from cryptography.fernet import Fernet

from tests.support.api.stub_server import respond_with
from tests.support.calendars.calendar_providers import EVENT, PASSWORD, USERNAME, Nextcloud, multistatus, response
from tests.support.calendars.oauth_calendars import CLIENT, Google, Microsoft
from tests.support.system.releases import PREVIOUS_RELEASE, OldService, run_command, unpack_release
from tests.support.system.servers import ROOT, Redis, Service
from tests.support.system.worker import HOUR, NINE, CalendarOwner
from tests.support.users.factories import create_user

pytestmark = pytest.mark.long

ACCOUNTS = ("caldav", "google", "microsoft")


def run_worker_once(folder: Path, env: dict[str, str]) -> None:
    """Read all calendars that are due, with the worker of a release."""
    run_command(folder, "run_worker", "--once", **env)


def test_workers_of_mixed_releases_share_calendars(tmp_path: Path) -> None:
    release = unpack_release(PREVIOUS_RELEASE, tmp_path / "release")
    with ExitStack() as running, Google() as google, Microsoft() as microsoft, Nextcloud() as nextcloud:
        google.busy["primary"] = [
            (NINE, NINE + HOUR),
            (NINE + timedelta(days=200), NINE + timedelta(days=200, hours=1)),
        ]
        microsoft.add(NINE + 2 * HOUR, NINE + 3 * HOUR)
        event = EVENT.replace("20270302T09", f"{NINE:%Y%m%dT}13").replace("20270302T10", f"{NINE:%Y%m%dT}14")
        report = next(params for params in nextcloud.routes if params.startswith("REPORT"))
        nextcloud.routes[report] = multistatus(
            response("/1.ics", f"<C:calendar-data><![CDATA[{event}]]></C:calendar-data>")
        )
        env = {"REDIS_URL": running.enter_context(Redis(tmp_path)).url, "WEB_CONCURRENCY": "1"}
        env |= {"CALENDAR_KEYS": Fernet.generate_key().decode(), "CALENDAR_PRIVATE_NETWORKS": "127.0.0.0/8"}
        env |= {"GOOGLE_URL": google.url, "MICROSOFT_URL": microsoft.url}
        env |= {f"{kind}_{name.upper()}": value for kind in ("GOOGLE", "MICROSOFT") for name, value in CLIENT.items()}
        old = running.enter_context(OldService(release, "user-service", **env)).url
        new = running.enter_context(Service("user-service", **env)).url
        ann = CalendarOwner()
        ann.email = create_user(old, "ann", "monday 00-24")
        ann.put(old, "caldav", url=nextcloud.url, username=USERNAME, password=PASSWORD)
        ann.put(old, "google")
        ann.put(old, "microsoft")
        run_worker_once(release, env)
        expected = requests.get(f"{old}/users/{ann.email}/busy", timeout=30).json()["busy"]
        assert len(expected) == 4

        for number, folder in enumerate((ROOT, release, ROOT)):
            for name in ACCOUNTS:
                service = (old, new)[number % 2]
                assert requests.post(f"{service}/users/{ann.email}/calendars/{name}/refresh", timeout=30).ok
            run_worker_once(folder, env)

            for service in (old, new):
                busy_time = requests.get(f"{service}/users/{ann.email}/busy", timeout=30).json()
                assert busy_time["busy"] == expected, (number, service)
                assert [calendar["state"] for calendar in busy_time["calendars"]] == ["ok"] * 3, (number, busy_time)

        # The first read after an upgrade may be a bad one.
        run_worker_once(release, env)
        nextcloud.routes[report] = respond_with(b"", "403 Forbidden")
        requests.post(f"{new}/users/{ann.email}/calendars/caldav/refresh", timeout=30)
        run_worker_once(ROOT, env)
        assert requests.get(f"{new}/users/{ann.email}/busy", timeout=30).json()["busy"] == expected
