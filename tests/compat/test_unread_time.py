"""Calendars that release 1.26 has stored, under the rule that a user is free only in time that W2Meet has read."""

import pytest
import requests
from cryptography.fernet import Fernet

from common.clock import current_minute
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars.caldav_servers import PASSWORD, USERNAME, Radicale
from tests.support.calendars.calendar_api import calendar, event, interval
from tests.support.calendars.oauth_calendars import CLIENT, Google, Microsoft
from tests.support.calendars.unread_time import DAY_MINUTES, feed_server
from tests.support.system.releases import OldService, run_command, unpack_release
from tests.support.system.servers import HOST, ROOT, Redis, Service
from tests.support.users import factories
from user_service.contrib.calendars.models import CalendarKind

pytestmark = pytest.mark.long
RELEASE_1_26 = "d58cc3e0"
ANN, BOB = factories.email("ann"), factories.email("bob")


def test_upgrade_blocks_only_the_user_with_a_broken_calendar_and_owes_her_no_email(tmp_path):
    source = unpack_release(RELEASE_1_26, tmp_path / "source")
    with (
        Redis(tmp_path) as redis,
        feed_server() as feed,
        StubServer() as broken_feed,
        Radicale() as radicale,
        Google() as google,
        Microsoft() as microsoft,
    ):
        env = {
            "REDIS_URL": redis.url,
            "CALENDAR_KEYS": Fernet.generate_key().decode(),
            "CALENDAR_PRIVATE_NETWORKS": f"{HOST}/32",
        }
        for name, provider in (("GOOGLE", google), ("MICROSOFT", microsoft)):
            env[f"{name}_URL"] = provider.url
            env[f"{name}_CLIENT_ID"], env[f"{name}_CLIENT_SECRET"] = CLIENT["client_id"], CLIENT["client_secret"]

        def run_worker(folder):
            run_command(folder, "run_worker", "--once", **env)

        def list_blocked(service):
            start = current_minute() + 30 * DAY_MINUTES
            query = {"emails": [ANN, BOB], "start": start, "end": start + DAY_MINUTES}
            busy = requests.post(f"{service.url}/users/availability/query", json=query, timeout=30).json()["busy"]
            return [email for email in busy if busy[email]]

        radicale.add_calendar("own")
        broken_feed.behave = respond_with(b"", "401 Unauthorized")
        with OldService(source, "user-service", **env) as old, requests.Session() as browser:
            for name in ("ann", "bob"):
                factories.create_user(old.url, name, *factories.ALWAYS)
            url = f"{old.url}/users/{ANN}/calendars"
            browser.put(f"{url}/upload", calendar(event(0, 1)), headers={"Content-Type": "text/calendar"})
            for body in (
                {"kind": "busy", "intervals": [interval(0, 1)]},
                {"kind": "feed", "url": feed.url},
                {"kind": "caldav", "url": radicale.url, "username": USERNAME, "password": PASSWORD},
                {"kind": "google"},
                {"kind": "microsoft"},
            ):
                response = browser.put(f"{url}/my-{body['kind']}", json=body)
                assert response.ok, response.text
                if connect_url := response.json().get("connect_url"):
                    browser.get(connect_url)
            broken = {"kind": "feed", "url": broken_feed.url.replace("//", "//bob:secret@")}
            browser.put(f"{old.url}/users/{BOB}/calendars/feed", json=broken)
            run_worker(source)
            calendars = browser.get(url).json()["calendars"]
            assert {each["kind"] for each in calendars if each["state"] == "ok"} == set(CalendarKind)

        with Service("user-service", **env) as new:
            assert list_blocked(new) == []
            run_worker(ROOT)
            assert list_blocked(new) == [BOB]

            for email, name in [(BOB, "feed"), *((ANN, each["name"]) for each in calendars)]:
                assert requests.post(f"{new.url}/users/{email}/calendars/{name}/refresh", timeout=30).ok
            run_worker(ROOT)
            assert list_blocked(new) == [BOB]

        with redis.client() as connection:
            [key] = connection.keys(f"*calendars:*{BOB}")
            assert b'"alert":["done"' in connection.hget(key, "feed")
