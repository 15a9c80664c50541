"""`migrate_store --to` copies everything to another Redis while services run."""

import json
import signal
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import django_redis
import pytest
import redis
import requests
from rest_framework.test import APIClient

from tests.compat import stores
from tests.support.api.problems import assert_problem
from tests.support.store.redis_data import stored_emails
from tests.support.store.user_records import dump_transferred_data
from tests.support.system.commands import call, command, run
from tests.support.system.load_clients import Clients, post_user
from tests.support.system.servers import ROOT, Redis, Service, eventually
from tests.support.users.user_data import UNUSUAL_EMAILS, user_path
from user_service.store import keys, tokens, transfer

# CYD has calendars, and DEE a token.
CYD, DEE = "cyd@example.org", "dee@example.org"
UNREACHABLE = "Redis cannot be reached.\nThe target Redis is expected"


@pytest.fixture(autouse=True)
def _short_redis_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    """Shorten the time that the command waits for running requests."""
    monkeypatch.setenv("REDIS_SECONDS", "2")


@pytest.fixture
def store() -> Iterator[redis.Redis]:
    client = django_redis.get_redis_connection()
    yield client
    transfer.reopen()


@pytest.fixture
def target_server(tmp_path: Path) -> Iterator[Redis]:
    with Redis(tmp_path) as server:
        yield server


@pytest.fixture
def source_redis(store: redis.Redis, create_user: Callable[..., Any]) -> redis.Redis:
    """A Redis with everything that release 1.1 (commit e898f72) stored, plus users with unusual emails."""
    stores.load("e898f72", store)
    for email in UNUSUAL_EMAILS:
        if email != "a/busy@example.org":  # the loaded data already has this user
            create_user(email)
    account = f"aaaaaaaa-{'0' * 24}"  # the core also copies the data of disabled optional apps
    store.zadd(keys.account_index(keys.bucket_tag(account)), {f"{account} {CYD}": 0})
    store.sadd(keys.opt_in_requests("0" * 64), "0" * 16)
    return store


@pytest.fixture
def token(source_redis: redis.Redis) -> str:
    """The key of Dee's token."""
    [key] = source_redis.scan_iter("token:*")
    return str(key.decode())


@pytest.mark.long
def test_everything_is_copied_and_the_source_becomes_read_only(
    source_redis: redis.Redis, token: str, target_server: Redis, client: APIClient
) -> None:
    copied = run("user_service", "migrate_store", "--to", target_server.url, "--json")

    assert (copied.code, json.loads(copied.out)) == (0, {"moved": 0, "copied": len(stored_emails(source_redis))})
    with target_server.client() as target:
        assert dump_transferred_data(target) == dump_transferred_data(source_redis)
        assert target.ttl(token) > 3000
        assert target.ttl(keys.token_index(DEE)) > 3000
    assert client.get(user_path(CYD)).status_code == 200
    rejected = client.patch(user_path(CYD), {"name": "Cyd C."}, format="json")
    assert_problem(rejected, 503, "The data has moved to another Redis and cannot be changed here.")
    assert rejected["Retry-After"]
    assert client.delete(user_path(CYD)).status_code == 503
    assert client.post("/users", {"email": "new@example.org", "name": "New"}, format="json").status_code == 503
    with Service("user-service", REDIS_URL=target_server.url) as service:
        changed = requests.patch(f"{service.url}{user_path(CYD)}", json={"name": "Cyd C."}, timeout=30)
    assert changed.json()["name"] == "Cyd C."


@pytest.mark.long
def test_data_of_disabled_apps_is_copied(source_redis: redis.Redis, target_server: Redis) -> None:
    source_redis.hset(keys.sync_cache(CYD), "work", "{}")
    for key in (keys.event("0" * 16), keys.delivery_log("0" * 16)):
        source_redis.hset(key, "field", "value")

    assert run("user_service", "migrate_store", "--to", target_server.url, ADDITIONS="none").code == 0

    with target_server.client() as target:
        copied = dump_transferred_data(target)
    assert copied == dump_transferred_data(source_redis)
    assert {key.partition(":")[0] for key in copied} > {"calendars", "kept", "due", "event", "told", "accounts"}


@pytest.mark.long
def test_users_and_tokens_deleted_during_the_copy_are_not_copied(
    source_redis: redis.Redis, token: str, target_server: Redis, client: APIClient
) -> None:
    interrupted = subprocess.Popen(command("user_service", "migrate_store", "--to", target_server.url), cwd=ROOT)
    with target_server.client() as target:
        eventually(lambda: target.exists(keys.user(CYD)) and target.exists(token), "a first copy")
        interrupted.kill()
        interrupted.wait()
        transfer.reopen()
        client.delete(user_path("bob@example.org"))
        tokens.revoke(DEE, tokens.get_all(DEE)[0].id)

        assert run("user_service", "migrate_store", "--to", target_server.url).code == 0

        assert dump_transferred_data(target) == dump_transferred_data(source_redis)
        assert not target.hexists(token, "email")


@pytest.mark.long
def test_no_acknowledged_change_is_lost(store: redis.Redis, server: Service, target_server: Redis) -> None:
    with Clients(server.url, post_user).running(4) as clients:
        eventually(lambda: len(clients.acknowledged) > 500, "users to copy")
        for _ in range(3):
            with subprocess.Popen(
                command("user_service", "migrate_store", "--to", target_server.url), cwd=ROOT
            ) as process:
                with target_server.client() as target:
                    eventually(lambda: target.dbsize() > 0 or process.poll() is not None, "the first copied key")
                process.kill()
        assert run("user_service", "migrate_store", "--to", target_server.url).code == 0
        eventually(lambda: clients.status_counts[503] > 4, "rejected writes")

    assert set(clients.status_counts) == {201, 503}
    with target_server.client() as target:
        assert dump_transferred_data(target) == dump_transferred_data(store)
        emails = stored_emails(target)
    assert {email.partition("@")[0] for email in emails} >= set(clients.acknowledged)


@pytest.mark.long
def test_reopen_accepts_changes_again(source_redis: redis.Redis, target_server: Redis, client: APIClient) -> None:
    assert run("user_service", "migrate_store", "--to", target_server.url).code == 0

    assert call("migrate_store", "--reopen").out == "This Redis is writable again.\n"

    assert client.patch(user_path(CYD), {"name": "Cyd C."}, format="json").status_code == 200


@pytest.mark.long
def test_redis_with_other_users_is_rejected(source_redis: redis.Redis, target_server: Redis, client: APIClient) -> None:
    with Service("user-service", REDIS_URL=target_server.url) as service:
        requests.post(f"{service.url}/users", json={"email": "eve@example.org", "name": "Eve"}, timeout=30)

    rejected = run("user_service", "migrate_store", "--to", target_server.url)

    assert (rejected.code, rejected.err) == (1, "CommandError: The target Redis already has users.\n")
    assert client.patch(user_path(CYD), {"name": "Cyd C."}, format="json").status_code == 200
    with target_server.client() as target:
        assert target.zcard(keys.user_index(keys.bucket_tag("eve@example.org"))) == 1


@pytest.mark.long
def test_second_copy_is_rejected(source_redis: redis.Redis, target_server: Redis) -> None:
    assert run("user_service", "migrate_store", "--to", target_server.url).code == 0

    again = run("user_service", "migrate_store", "--to", target_server.url)

    assert (again.code, again.err) == (1, "CommandError: The data has already been transferred to another Redis.\n")


@pytest.mark.long
@pytest.mark.parametrize(
    ("url", "error"),
    [
        ("http://:correct-horse@host", "{} is not a valid Redis URL: it must be like one of these"),
        ("redis://:correct-horse@127.0.0.1:1?db=nine", "{} has an option with an invalid value."),
        ("redis://:correct-horse@127.0.0.1:1/0", f"{UNREACHABLE} at 127.0.0.1:1.\n"),
        ("redis+cluster://:correct-horse@127.0.0.1:1", f"{UNREACHABLE} at 127.0.0.1:1.\n"),
        ("redis+sentinel://:correct-horse@127.0.0.1:1/mymaster", f"{UNREACHABLE} at 127.0.0.1:1.\n"),
        ("unix://:correct-horse@/nowhere", f"{UNREACHABLE} at /nowhere.\n"),
    ],
)
def test_errors_about_the_address_never_show_its_password(
    source_redis: redis.Redis, client: APIClient, url: str, error: str
) -> None:
    by_option = run("user_service", "migrate_store", "--to", url)
    by_variable = run("user_service", "migrate_store", "--to", OTHER_REDIS_URL=url)

    for rejected, source in ((by_option, "--to"), (by_variable, "OTHER_REDIS_URL")):
        assert rejected.code == 1
        assert rejected.err.startswith(f"CommandError: {error.format(source)}")
        assert "correct-horse" not in rejected.err
    assert client.patch(user_path(CYD), {"name": "Cyd C."}, format="json").status_code == 200


@pytest.mark.long
def test_address_can_come_from_the_environment(source_redis: redis.Redis, target_server: Redis) -> None:
    with target_server.client() as target:
        target.config_set("requirepass", "correct-horse")
        url = target_server.url.replace("redis://", "redis://:correct-horse@")

        result = run("user_service", "migrate_store", "--to", OTHER_REDIS_URL=url)

        assert (result.code, result.out.split(".")[0]) == (0, f"moved 0, copied {len(stored_emails(source_redis))}"), (
            result.err
        )
        assert dump_transferred_data(target).keys() >= {keys.user(CYD), keys.user(DEE)}


@pytest.mark.long
@pytest.mark.parametrize("options", [["--to"], ["--to", ""], ["--to", "redis://127.0.0.1:1", "--reopen"]])
def test_copy_without_an_address_fails(source_redis: redis.Redis, client: APIClient, options: list[str]) -> None:
    rejected = run("user_service", "migrate_store", *options, OTHER_REDIS_URL="")

    assert rejected.code != 0
    assert "The target URL is missing" in rejected.err or "not allowed with argument" in rejected.err
    assert client.patch(user_path(CYD), {"name": "Cyd C."}, format="json").status_code == 200


@pytest.mark.long
def test_copying_a_redis_to_itself_is_rejected(source_redis: redis.Redis) -> None:
    here = source_redis.connection_pool.connection_kwargs

    rejected = run("user_service", "migrate_store", "--to", f"redis://{here['host']}:{here['port']}/{here['db']}")

    assert rejected.code == 1
    assert "already has users" in rejected.err


@pytest.mark.long
def test_partly_closed_redis_is_closed_before_the_last_copy(store: redis.Redis, target_server: Redis) -> None:
    for tag in keys.TAGS[: keys.BUCKETS // 2]:  # as if a node had failed halfway
        store.set(keys.closed(tag), 1)

    assert run("user_service", "migrate_store", "--to", target_server.url).code == 0

    assert store.exists(*map(keys.closed, keys.TAGS)) == keys.BUCKETS


@pytest.mark.long
def test_stalled_copy_does_not_overwrite_newer_data(source_redis: redis.Redis, target_server: Redis) -> None:
    frozen = subprocess.Popen(
        command("user_service", "migrate_store", "--to", target_server.url), cwd=ROOT, stderr=subprocess.PIPE, text=True
    )
    with target_server.client() as target, frozen:
        eventually(lambda: target.exists(keys.user(CYD)), "a first copy")
        frozen.send_signal(signal.SIGSTOP)
        assert run("user_service", "migrate_store", "--to", target_server.url).code == 0
        with Service("user-service", REDIS_URL=target_server.url) as service:
            requests.patch(f"{service.url}{user_path(CYD)}", json={"name": "Cyd C."}, timeout=30)
            requests.post(f"{service.url}/users", json={"email": "new@example.org", "name": "New"}, timeout=30)
            in_use = dump_transferred_data(target)

            frozen.send_signal(signal.SIGCONT)
            _, errors = frozen.communicate()

        assert frozen.returncode == 1
        assert (
            errors.splitlines()[-1] == "CommandError: Stopped, because a newer migrate_store has superseded this one."
        )
        assert dump_transferred_data(target) == in_use
