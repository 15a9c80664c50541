"""Calendars that the previous release has stored, and its readers beside those of this one, as during an upgrade."""

import os
import subprocess
import sys
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
import requests
from cryptography.fernet import Fernet

from tests.support.calendar_providers import EVENT, PASSWORD, USERNAME, Nextcloud, multistatus, response
from tests.support.factories import create_user
from tests.support.oauth_calendars import CLIENT, Google, Microsoft
from tests.support.servers import ROOT, Redis, Service
from tests.support.stub_server import respond_with
from tests.system.test_neighboring_releases import WITH_EVENTS, OldService, unpack

pytestmark = pytest.mark.long

NINE = datetime.now(UTC).replace(hour=9, minute=0, second=0, microsecond=0) + timedelta(days=2)
HOUR = timedelta(hours=1)
ACCOUNTS = ("caldav", "google", "microsoft")


class Person(requests.Session):
    """Ann, at one of two user-services that share a Redis."""

    email = ""

    def put(self, service: str, kind: str, **more: Any) -> Any:  # type: ignore[override]
        """Add a calendar, and agree at the provider if there is one."""
        body = {"kind": kind} | more
        added = self.request("PUT", f"{service}/users/{self.email}/calendars/{kind}", json=body, timeout=30)
        assert added.status_code == 202, added.text
        if url := added.json()["connect_url"]:
            assert self.get(url, timeout=30).status_code == 200
        return added.json()


def read(folder: Path, env: dict[str, str]) -> None:
    """Read all calendars that are due, with the reader of a release."""
    command = [sys.executable, "user_service/manage.py", "read_calendars", "--once"]
    settings = {"DJANGO_SETTINGS_MODULE": "user_service.settings"}
    subprocess.run(command, cwd=folder, env=os.environ | settings | env, check=True, capture_output=True, timeout=120)


def test_readers_of_neighboring_releases_share_calendars(tmp_path: Path) -> None:
    release = unpack(WITH_EVENTS, tmp_path / "release")
    with ExitStack() as running, Google() as google, Microsoft() as microsoft, Nextcloud() as nextcloud:
        google.busy["primary"] = [
            (NINE, NINE + HOUR),
            (NINE + timedelta(days=200), NINE + timedelta(days=200, hours=1)),
        ]
        microsoft.add(NINE + 2 * HOUR, NINE + 3 * HOUR)
        event = EVENT.replace("20270302T09", f"{NINE:%Y%m%dT}13").replace("20270302T10", f"{NINE:%Y%m%dT}14")
        report = next(asked for asked in nextcloud.routes if asked.startswith("REPORT"))
        nextcloud.routes[report] = multistatus(
            response("/1.ics", f"<C:calendar-data><![CDATA[{event}]]></C:calendar-data>")
        )
        env = {"REDIS_URL": running.enter_context(Redis(tmp_path)).url, "WEB_CONCURRENCY": "1"}
        env |= {"CALENDAR_KEYS": Fernet.generate_key().decode(), "CALENDAR_PRIVATE_NETWORKS": "127.0.0.0/8"}
        env |= {"GOOGLE_URL": google.url, "MICROSOFT_URL": microsoft.url}
        env |= {f"{kind}_{name.upper()}": value for kind in ("GOOGLE", "MICROSOFT") for name, value in CLIENT.items()}
        old = running.enter_context(OldService(release, "user-service", **env)).url
        new = running.enter_context(Service("user-service", **env)).url
        ann = Person()
        ann.email = create_user(old, "ann", "monday 00-24")
        ann.put(old, "caldav", url=nextcloud.url, username=USERNAME, password=PASSWORD)
        ann.put(old, "google")
        ann.put(old, "microsoft")
        read(release, env)
        expected = requests.get(f"{old}/users/{ann.email}/busy", timeout=30).json()["busy"]
        assert len(expected) == 4

        for number, folder in enumerate((ROOT, release, ROOT)):
            for name in ACCOUNTS:
                service = (old, new)[number % 2]
                assert requests.post(f"{service}/users/{ann.email}/calendars/{name}/refresh", timeout=30).ok
            read(folder, env)

            for service in (old, new):
                known = requests.get(f"{service}/users/{ann.email}/busy", timeout=30).json()
                assert known["busy"] == expected, (number, service)
                assert [each["state"] for each in known["calendars"]] == ["ok"] * 3, (number, known)

        # The first read after an upgrade may be a bad one.
        read(release, env)
        nextcloud.routes[report] = respond_with(b"", "403 Forbidden")
        requests.post(f"{new}/users/{ann.email}/calendars/caldav/refresh", timeout=30)
        read(ROOT, env)
        assert requests.get(f"{new}/users/{ann.email}/busy", timeout=30).json()["busy"] == expected
