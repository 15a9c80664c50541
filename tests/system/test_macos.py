"""The system with the limitations of macOS, as far as they can be emulated."""

from pathlib import Path

import pytest
import requests

from tests.support.access.provider import AUDIENCE, CLIENT_ID, Provider
from tests.support.calendars.oauth_calendars import CLIENT, Google
from tests.support.system.processes import kill_program
from tests.support.system.servers import ROOT, System, eventually
from tests.support.system.worker import HOUR, NINE, WEEKLY_MEETING_ICS, CalendarOwner
from tests.support.users.factories import create_user

pytestmark = pytest.mark.long

# An empty no_proxy counts as unset: our programs would query macOS for the proxies.
MACOS = {"PYTHONPATH": str(ROOT / "tests" / "macos"), "no_proxy": "", "LOG_LEVEL": "DEBUG"}


def test_calendars_are_synced_and_programs_restart(tmp_path: Path) -> None:
    with Google() as google:
        google.busy["primary"] = [(NINE, NINE + HOUR)]
        env = {"GOOGLE_URL": google.url} | {f"GOOGLE_{name.upper()}": value for name, value in CLIENT.items()}
        with System(DATA_DIR=str(tmp_path), **MACOS, **env) as system:
            ann = CalendarOwner()
            ann.email = create_user(system.users, "ann", "monday 00-24")
            ann.put(system.users, "google")
            calendars = f"{system.users}/users/{ann.email}/calendars"
            kind = {"Content-Type": "text/calendar"}
            assert requests.put(f"{calendars}/work", WEEKLY_MEETING_ICS, headers=kind, timeout=30).status_code == 202

            def states() -> list[str]:
                return [calendar["state"] for calendar in requests.get(calendars, timeout=30).json()["calendars"]]

            eventually(lambda: states() == ["ok", "ok"], "both calendars")
            kill_program(system, "user-service")
            eventually(lambda: system.log.count("user-service started") == 2, "another start")


def test_login_begins_at_the_provider(tmp_path: Path) -> None:
    with Provider() as provider:
        env = {"OIDC_ISSUER": provider.issuer, "OIDC_CLIENT_ID": CLIENT_ID, "OIDC_AUDIENCE": AUDIENCE}
        with System(DATA_DIR=str(tmp_path), ACCESS="token", **MACOS, **env) as system:
            login = requests.get(f"{system.users}/login/provider", allow_redirects=False, timeout=30)

            assert login.headers["Location"].startswith(provider.issuer)
