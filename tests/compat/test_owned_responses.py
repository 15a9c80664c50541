"""A response stays with its user's login through a rollback."""

import subprocess
import sys

import pytest
import requests

from tests.support.access import ANN, auth_headers
from tests.support.commands import run
from tests.support.events import LUNCH
from tests.support.page_polls import SLOT
from tests.support.pages import read_form
from tests.support.redis_data import find_keys_containing
from tests.support.releases import PREVIOUS_RELEASE, OldService, unpack_release
from tests.support.servers import Redis, Service

RELEASE_1_19, RELEASE_1_20 = "7f593a06", "43388cf0"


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


@pytest.mark.long
def test_marked_hours_beside_1_19_behave_as_the_upgrade_note_says(tmp_path):
    source = unpack_release(RELEASE_1_19, tmp_path / "source")
    with (
        Redis(tmp_path) as redis,
        redis.client() as client,
        Service("user-service", REDIS_URL=redis.url, ACCESS="token") as new,
        OldService(source, "user-service", REDIS_URL=redis.url, ACCESS="token") as old,
        requests.Session() as ann,
    ):
        run("user_service", "import_users", "-", stdin=f"email,name\n{ANN},Ann\n", REDIS_URL=redis.url)
        ann.headers.update(auth_headers(run("user_service", "create_token", ANN, REDIS_URL=redis.url).out.strip()))
        poll = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "12:00"}
        event_id = ann.post(f"{new.url}/events", json=poll).json()["id"]
        for service, cells in [(new, ["2030-01-07.09"]), (old, ["2030-01-07.09", "2030-01-07.10"])]:
            page = f"{service.url}/event/{event_id}"
            ann.post(page, read_form(ann.get(page)) | {"free": cells}).raise_for_status()

        def schedule(service, **slot):
            ann.put(f"{service.url}/events/{event_id}/slot", json=SLOT | slot).raise_for_status()

        def get_busy_ends(service):
            busy = ann.get(f"{service.url}/users/{ANN}/busy?start=2030-01-07&end=2030-01-08").json()["busy"]
            return [interval["end"][11:16] for interval in busy]

        def run_old(*args):
            command = ["env", f"REDIS_URL={redis.url}", sys.executable, "user_service/manage.py", *args]
            subprocess.run(command, cwd=source, check=True, capture_output=True)

        schedule(new)
        assert get_busy_ends(old) == ["10:00"]
        schedule(old, end="2030-01-07T10:30:00Z")
        run("user_service", "run_worker", "--once", REDIS_URL=redis.url)
        assert get_busy_ends(new) == ["10:30"]
        run_old("run_worker", "--once")
        assert get_busy_ends(new) == []
        schedule(new)
        assert get_busy_ends(new) == ["10:00"]

        run_old("delete_user", ANN, "--yes")
        assert any(event_id in str(key) for key in find_keys_containing(client, ANN))
        run("user_service", "delete_user", ANN, "--yes", REDIS_URL=redis.url)
        assert find_keys_containing(client, ANN) == []


@pytest.mark.long
def test_rename_that_1_20_stores_after_her_own_is_a_step_of_a_handover(tmp_path):
    source = unpack_release(RELEASE_1_20, tmp_path / "source")
    with (
        Redis(tmp_path) as redis,
        Service("user-service", REDIS_URL=redis.url, ACCESS="token") as new,
        OldService(source, "user-service", REDIS_URL=redis.url, ACCESS="token") as old,
    ):
        run("user_service", "import_users", "-", stdin=f"email,name\n{ANN},Ann\n", REDIS_URL=redis.url)
        token = run("user_service", "create_token", ANN, REDIS_URL=redis.url).out.strip()
        read_only = run("user_service", "create_token", ANN, "--scope=freebusy:read", REDIS_URL=redis.url).out.strip()
        event = requests.post(f"{new.url}/events", json=LUNCH, headers=auth_headers(read_only), timeout=30).json()

        def call(service, method, path, secret, **body):
            url = f"{service.url}/events/{event['id']}/people/{path}"
            return requests.request(method, url, json=body or None, headers=auth_headers(secret), timeout=30)

        def keeps_access_after_a_new_key(name):
            call(new, "POST", f"{name}/key", event["key"]).raise_for_status()
            return call(new, "GET", name, token).ok

        call(new, "PUT", "Ann", token, email=ANN).raise_for_status()
        call(new, "PUT", "Ann", token, name="Annie", intervals=[]).raise_for_status()
        call(old, "PUT", "Annie", token, intervals=[], timezone="Asia/Tokyo").raise_for_status()
        assert keeps_access_after_a_new_key("Annie")
        call(old, "PUT", "Annie", event["key"], name="Eve").raise_for_status()
        assert not keeps_access_after_a_new_key("Eve")
