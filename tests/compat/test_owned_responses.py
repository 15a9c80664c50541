"""A response stays with its user's login through an upgrade and a rollback."""

import json

import pytest
import requests

from tests.compat import stores
from tests.support.access import ANN, auth_headers
from tests.support.commands import run
from tests.support.events import LUNCH
from tests.support.page_polls import read_text
from tests.support.releases import PREVIOUS_RELEASE, OldService, unpack_release
from tests.support.servers import Redis, Service

# The recorded stores from 1.20 on.
STORES_WITH_OWNERS = [name for name in stores.NAMES if '"owner_email"' in (stores.FOLDER / f"{name}.redis").read_text()]


@pytest.mark.long
@pytest.mark.parametrize("name", ["7f593a06", *STORES_WITH_OWNERS])
def test_stored_hours_open_with_the_login_of_their_owner(name, tmp_path):
    with Redis(tmp_path) as redis, redis.client() as client:
        stores.load(name, client)
        owned = [
            (key.decode().rpartition(":")[2], response)
            for key in client.scan_iter("event:*")
            for field, value in client.hgetall(key).items()
            if field.startswith(b"person:") and "owner" in (response := json.loads(value))
        ]
        assert owned
        with Service("user-service", REDIS_URL=redis.url, ACCESS="token") as service:
            for event_id, response in owned:
                email = response.get("owner_email", "dora@example.org")  # 1.19 has stored only her id
                token = run("user_service", "create_token", email, REDIS_URL=redis.url).out.strip()

                page = requests.get(f"{service.url}/event/{event_id}", headers=auth_headers(token), timeout=30)

                assert f"{response['name']} (you)" in read_text(page)


def test_login_keeps_a_response_that_the_previous_release_has_saved_with_its_key(tmp_path):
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

        assert save(new, key, intervals=[]).status_code == 200
        assert save(old, key, intervals=[], timezone="Asia/Tokyo").status_code == 200
        assert save(new, token, intervals=[]).status_code == 200
