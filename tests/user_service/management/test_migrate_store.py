"""Moving users of the first release to buckets: before the first command, or with `migrate_store`."""

import json
import random
import subprocess
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import django_redis
import pytest
import redis
import requests
from rest_framework.test import APIClient

from tests.compat import stores
from tests.support.api.problems import assert_problem
from tests.support.store.redis_data import stored_emails
from tests.support.system.commands import call, command, run
from tests.support.system.servers import ROOT, Service, eventually
from tests.support.users.user_data import user_path
from user_service.store import keys
from user_service.upgrades.layout import schedule_upgrade

ANN, BOB, IDN_EMAIL = "ann@example.org", "bob@example.org", "bob@bücher.example"
COUNT = 11
QUERY = "/users/availability/query"


@pytest.fixture
def legacy_redis() -> redis.Redis:
    """A Redis with data of the first release."""
    client = django_redis.get_redis_connection()
    stores.load("afa9168", client)
    schedule_upgrade()
    return client


def test_legacy_and_new_users_are_listed_and_counted_together(legacy_redis: redis.Redis, client: APIClient) -> None:
    assert client.post("/users", {"email": "aaron@example.org", "name": "Aaron"}, format="json").status_code == 201

    assert f"w2meet_users_stored {COUNT + 1}.0".encode() in client.get("/metrics").content
    first = client.get("/users", {"limit": 3}).json()
    assert [user["email"] for user in first["results"]] == ["a/busy@example.org", "aaron@example.org", ANN]
    assert len(client.get("/users").json()["results"]) == COUNT + 1


@pytest.mark.parametrize("email", [ANN, IDN_EMAIL, "bob@xn--bcher-kva.example"])
def test_email_of_a_legacy_user_is_taken(legacy_redis: redis.Redis, client: APIClient, email: str) -> None:
    again = client.post("/users", {"email": email, "name": "Another"}, format="json")

    assert_problem(again, 409, code="email-taken")


def test_deleted_legacy_user_leaves_nothing_behind(legacy_redis: redis.Redis, client: APIClient) -> None:
    for email in (ANN, IDN_EMAIL, "eva@bücher.example"):
        assert client.delete(user_path(email)).status_code == 204
        assert client.get(user_path(email)).status_code == 404

    assert not [
        key for key in legacy_redis.scan_iter() if key.endswith((b"ann@example.org", b"bob@b\xc3\xbccher.example"))
    ]


def test_weeks_of_legacy_users_with_invalid_emails_can_be_queried(legacy_redis: redis.Redis, client: APIClient) -> None:
    emails = ["ann@i♥u.example", ANN, "nobody@example.org"]

    batch = client.post(QUERY, {"emails": emails}, format="json").json()

    assert batch["unknown"] == ["nobody@example.org"]
    assert batch["timezones"]["UTC"].keys() == {"ann@i♥u.example"}


def test_legacy_users_whose_emails_are_now_equal_are_both_kept(legacy_redis: redis.Redis, client: APIClient) -> None:
    assert client.get(user_path("both@bücher.example")).json()["name"] == "Both, in Unicode"

    names = [user["name"] for user in client.get("/users").json()["results"]]
    assert names.count("Both, in ASCII") == names.count("Both, in Unicode") == 1


def test_command_moves_all_users(legacy_redis: redis.Redis, client: APIClient) -> None:
    assert "old, to be moved by migrate_store" in call("check_health").out
    record = legacy_redis.get(f"user:{ANN}")

    moved = call("migrate_store")

    assert (moved.code, moved.out, moved.err) == (0, f"moved {COUNT}\n", "")
    assert legacy_redis.get(keys.user(ANN)) == record
    assert {key for key in legacy_redis.scan_iter() if b"{" not in key} == {keys.EMAILS_NORMALIZED.encode()}
    schedule_upgrade()
    assert "\tbuckets\t" in call("check_health").out
    assert call("migrate_store", "--json").out == '{"moved": 0}\n'


def store_many_legacy_users(store: redis.Redis, record: bytes) -> list[str]:
    """Store many users as the first release did, all with the same record. Return their emails."""
    emails = [f"user{number:05}@example.org" for number in range(6000)]
    store.mset({f"user:{email}": record for email in emails})
    store.zadd("users", dict.fromkeys(emails, 0))
    return emails


@pytest.mark.long
def test_killing_the_command_neither_loses_nor_duplicates_users(legacy_redis: redis.Redis) -> None:
    record = legacy_redis.get(f"user:{BOB}")
    legacy_redis.flushdb()
    emails = store_many_legacy_users(legacy_redis, record)
    rng = random.Random(1)
    while remaining := legacy_redis.zcard("users"):
        with subprocess.Popen(command("user_service", "migrate_store"), cwd=ROOT) as process:
            eventually(partial(has_moved_or_ended, process, legacy_redis, remaining), "a moved user")
            process.kill() if rng.random() < 0.8 else process.wait()

    assert stored_emails(legacy_redis) == set(emails)
    exported = run("user_service", "export_users").out.splitlines()
    assert {user["email"]: user["name"] for user in map(json.loads, exported)} == dict.fromkeys(emails, "Bob")


def has_moved_or_ended(process: subprocess.Popen[bytes], store: redis.Redis, remaining: int) -> bool:
    return process.poll() is not None or bool(store.zcard("users") < remaining)


@pytest.mark.long
def test_requests_wait_until_all_users_are_moved(legacy_redis: redis.Redis) -> None:
    record = legacy_redis.get(f"user:{BOB}")
    legacy_redis.flushdb()
    with Service("user-service", WEB_CONCURRENCY="1") as service:
        paths = [user_path(email) for email in store_many_legacy_users(legacy_redis, record)[::-300]]
        eventually(
            lambda: b"old" in requests.get(f"{service.url}/health", timeout=30).content, "the old layout in /health"
        )

        with ThreadPoolExecutor(16) as pool:
            responses = list(pool.map(lambda path: requests.get(service.url + path, timeout=30), paths))

    assert [response.status_code for response in responses] == [200] * 20
