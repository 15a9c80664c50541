"""An answer stays with its user's login through an upgrade and a rollback."""

import json
import re

import pytest
import requests
from cryptography.fernet import Fernet

from tests.compat import stores
from tests.support.access.tokens import ANN, auth_headers
from tests.support.mail.mail_server import MailServer
from tests.support.meetings.events import LUNCH
from tests.support.pages.page_polls import read_text
from tests.support.system.commands import run
from tests.support.system.releases import PREVIOUS_RELEASE, OldService, unpack_release
from tests.support.system.servers import ROOT, Redis, Service, eventually
from tests.support.system.worker import Worker
from user_service.contrib.pages.cookies import KEY_COOKIE

RELEASE_1_26 = "d58cc3e0"
# The recorded stores from 1.20 on.
STORES_WITH_OWNERS = [name for name in stores.NAMES if '"owner_email"' in (stores.FOLDER / f"{name}.redis").read_text()]


@pytest.mark.long
@pytest.mark.parametrize("name", ["7f593a06", *STORES_WITH_OWNERS])
def test_stored_hours_open_with_the_login_of_their_owner(name, tmp_path):
    with Redis(tmp_path) as redis, redis.client() as client:
        stores.load(name, client)
        owned = [
            (key.decode().rpartition(":")[2], answer)
            for key in client.scan_iter("event:*")
            for field, value in client.hgetall(key).items()
            if field.startswith(b"person:") and "owner" in (answer := json.loads(value))
        ]
        assert owned
        with Service("user-service", REDIS_URL=redis.url, ACCESS="token") as service:
            for event_id, answer in owned:
                email = answer.get("owner_email", "dora@example.org")  # 1.19 has stored only her id
                token = run("user_service", "create_token", email, REDIS_URL=redis.url).out.strip()

                page = requests.get(f"{service.url}/event/{event_id}", headers=auth_headers(token), timeout=30)

                assert f"{answer['name']} (you)" in read_text(page)


def test_login_keeps_an_answer_that_the_previous_release_has_saved_with_its_key(tmp_path):
    source = unpack_release(PREVIOUS_RELEASE, tmp_path / "source")
    with (
        Redis(tmp_path) as redis,
        Service("user-service", REDIS_URL=redis.url, ACCESS="token") as new,
        OldService(source, "user-service", REDIS_URL=redis.url, ACCESS="token") as old,
    ):
        run("user_service", "import_users", "-", stdin=f"email,name\n{ANN},Ann\n", REDIS_URL=redis.url)
        token = run("user_service", "create_token", ANN, REDIS_URL=redis.url).out.strip()
        read_only = run("user_service", "create_token", ANN, "--scope=freebusy:read", REDIS_URL=redis.url).out.strip()
        # With this token, Ann does not become the organizer.
        event = requests.post(f"{new.url}/events", json=LUNCH, headers=auth_headers(read_only), timeout=30).json()

        def save(service, secret, **body):
            url = f"{service.url}/events/{event['id']}/people/Ann"
            return requests.put(url, json=body, headers=auth_headers(secret), timeout=30)

        key = save(old, token, email=ANN).json()["key"]

        assert save(new, key, intervals=[]).status_code == 403
        assert save(old, key, intervals=[]).status_code == 403
        assert save(old, token, intervals=[], timezone="Asia/Tokyo").status_code == 200
        assert save(new, token, intervals=[]).status_code == 200


@pytest.mark.long
@pytest.mark.extended
def test_upgrade_lists_the_poll_with_her_week_and_sends_no_email(tmp_path):
    source = unpack_release(RELEASE_1_26, tmp_path / "source")
    with Redis(tmp_path) as redis, MailServer() as mail:
        env = {"MAIL_URL": mail.url, "MAIL_FROM": "meet@example.org", "CALENDAR_KEYS": Fernet.generate_key().decode()}
        settings = {"REDIS_URL": redis.url, "ACCESS": "token", "EVENTS": "everyone", **env}
        run("user_service", "import_users", "-", stdin=f"email,name\n{ANN},Ann\n", REDIS_URL=redis.url)
        login = auth_headers(run("user_service", "create_token", ANN, REDIS_URL=redis.url).out.strip())

        def receive(address):
            received = []
            eventually(lambda: received.extend(mail.take()) or received, "an email", seconds=60)
            assert [message["To"] for message in received] == [address]
            return received[0].get_body(("plain",)).get_content()

        def invite_guest(url, name):
            address, person_url = f"{name}@example.org", f"{url}{path}/people/{name}"
            requests.put(person_url, json={"intervals": []}, headers=organizer).raise_for_status()
            key = requests.post(f"{person_url}/key", headers=organizer).json()["key"]
            requests.post(f"{url}/event/{event['id']}/mail", {"email": address}, cookies={KEY_COOKIE: key})
            requests.post(url + re.search(r"/event/\w+/mail\?token=\S+", receive(address))[0], timeout=30)
            assert "This meeting is scheduled" in receive(address)

        with OldService(source, "user-service", **settings) as old, Worker(redis.url, source, **env):
            event = requests.post(f"{old.url}/events", json=LUNCH, timeout=30).json()
            path, organizer, day = f"/events/{event['id']}", auth_headers(event["key"]), event["dates"][0]
            requests.put(f"{old.url}{path}/people/Ann", json={"email": ANN}, headers=login).raise_for_status()
            slot = {"start": f"{day}T11:00:00Z", "end": f"{day}T12:00:00Z"}
            requests.put(f"{old.url}{path}/slot", json=slot, headers=organizer).raise_for_status()
            invite_guest(old.url, "ben")

        with Service("user-service", **settings) as new, Worker(redis.url, ROOT, **env):
            link = f"/event/{event['id']}?person=Ann"
            eventually(lambda: link in requests.get(f"{new.url}/week/{ANN}", headers=login).text, "the poll")
            invite_guest(new.url, "cleo")  # the worker then compares all invitations of the poll with those it has sent
        assert mail.take() == []
