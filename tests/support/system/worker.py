"""The worker as a real process, and calendars for it to sync."""

import sys
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import requests

from tests.support.system.servers import ROOT, Server

LEASE_SECONDS = 2
WEEKLY_MEETING_ICS = """BEGIN:VCALENDAR
VERSION:2.0
PRODID:-//test//EN
BEGIN:VEVENT
UID:1
DTSTART:20260105T090000Z
DTEND:20260105T100000Z
RRULE:FREQ=WEEKLY
END:VEVENT
END:VCALENDAR
"""


class Worker(Server):
    """The worker, `run_worker`. `code` is the folder with the files of its release."""

    def __init__(self, redis_url: str, code: Path = ROOT, **env: str) -> None:
        self.code = code
        settings = {"DJANGO_SETTINGS_MODULE": "user_service.settings", "REDIS_URL": redis_url}
        command = [sys.executable, str(code / "user_service" / "manage.py"), "run_worker"]
        super().__init__(command, settings | {"CALENDAR_LEASE_SECONDS": str(LEASE_SECONDS)} | env)

    def ready(self) -> bool:
        """Return whether the process is running. It has no port to check."""
        return self.running


NINE = datetime.now(UTC).replace(hour=9, minute=0, second=0, microsecond=0) + timedelta(days=2)
HOUR = timedelta(hours=1)


class CalendarOwner(requests.Session):
    """Ann, at one of two user-services that share a Redis."""

    email = ""

    def put(self, service: str, kind: str, **extra: Any) -> Any:  # type: ignore[override]
        """Add a calendar, and consent at the provider if there is one."""
        body = {"kind": kind} | extra
        added = self.request("PUT", f"{service}/users/{self.email}/calendars/{kind}", json=body, timeout=30)
        assert added.status_code == 202, added.text
        if url := added.json()["connect_url"]:
            assert self.get(url, timeout=30).status_code == 200
        return added.json()
