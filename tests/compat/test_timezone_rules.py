"""An operator upgrades from release 1.10, and updates the time zone rules."""

from contextlib import contextmanager

import pytest
import requests
from cryptography.fernet import Fernet

from tests.support.config.timezone_rules import install_former_rules
from tests.support.mail.mail_server import MailServer
from tests.support.system.commands import run
from tests.support.system.releases import OldService, unpack_release
from tests.support.system.servers import ROOT, Redis, eventually
from tests.support.system.worker import Worker
from tests.support.users import factories

pytestmark = [pytest.mark.long, pytest.mark.extended]

RELEASE_1_10 = "06896091"
BEN = factories.email("ben")
BOOKING = {"title": "Sync", "attendees": [BEN], "timezone": "America/Vancouver"}
SERIES = BOOKING | {"start": "2042-02-27T10:00", "end": "2042-02-27T11:00", "repeat": "weekly", "until": "2042-03-20"}
SINGLE = BOOKING | {"start": "2042-03-20T11:00", "end": "2042-03-20T12:00"}


def test_series_of_release_1_10_keeps_its_local_time(tmp_path):
    old_code, former_rules = unpack_release(RELEASE_1_10, tmp_path / "old"), {"PYTHONPATH": str(tmp_path / "rules")}
    install_former_rules(tmp_path / "rules")
    with Redis(tmp_path) as redis, MailServer() as mail:
        env = {"MAIL_URL": mail.url, "MAIL_FROM": "meet@example.org", "CALENDAR_KEYS": Fernet.generate_key().decode()}

        @contextmanager
        def start(code, **rules):
            service = OldService(code, "user-service", REDIS_URL=redis.url, **env, **rules)
            with service, Worker(redis.url, code, **env, **rules):
                yield service.url

        def receive():
            received = []
            eventually(lambda: received.extend(mail.take()) or received, "an email")
            [message] = received
            return message.get_body(("plain",)).get_content()

        with start(old_code, **former_rules) as url:
            factories.create_user(url, "ben", *factories.ALWAYS, timezone="Europe/Berlin")
            assert requests.put(f"{url}/bookings/series", json=SERIES | {"invite": [BEN]}).status_code == 201
            assert requests.put(f"{url}/bookings/single", json=SINGLE).status_code == 201
            assert "Thu 27 Feb, 19:00 to 20:00" in receive()
        assert run("user_service", "run_worker", "--once", REDIS_URL=redis.url, **former_rules).code == 0

        with start(ROOT) as url:
            assert "The first date affected is now Thu 27 Feb, 18:00 (Europe/Berlin)." in receive()
            shifted = requests.get(f"{url}/bookings/series")
            assert shifted.json()["start"] == "2042-02-27T10:00:00-07:00"
        assert '"results": []' in run("user_service", "list_conflicts", "--json", REDIS_URL=redis.url).out
