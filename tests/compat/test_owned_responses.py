"""A response stays with its user's login through a rollback."""

import requests

from tests.support.access import ANN, auth_headers
from tests.support.commands import run
from tests.support.events import LUNCH
from tests.support.releases import PREVIOUS_RELEASE, OldService, unpack_release
from tests.support.servers import Redis, Service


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

        assert save(new, token, intervals=[]).status_code == 200
        assert save(old, key, intervals=[], timezone="Asia/Tokyo").status_code == 200
        assert save(new, token, intervals=[]).status_code == 200
