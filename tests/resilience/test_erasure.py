"""A deletion also removes the user from the files of Redis."""

import os
import signal
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import requests

from tests.support.store.rewrites import (
    count_rewrites,
    is_rewriting,
    let_time_pass_after_the_attempt,
    no_room_for_a_rewrite,
    slow_down_rewrites,
)
from tests.support.system.commands import Result, command, run
from tests.support.system.servers import HOST, ROOT, Redis, Service, eventually
from tests.support.users.factories import create_user
from user_service.store import keys

ANN = "ann@example.org"
READABLE_FILES = ("--rdbcompression", "no")


def create_ann(url: str) -> None:
    assert run("user_service", "create_token", ANN, "--new-user", "Ann", REDIS_URL=url).code == 0


def delete_ann(url: str, exit_code: int = 0) -> Result:
    result = run("user_service", "delete_user", ANN, "--yes", REDIS_URL=url, LOG_LEVEL="WARNING")
    assert (result.code, result.out) == (exit_code, f"deleted {ANN}\n"), result.err
    return result


def is_on_disk(folder: Path) -> bool:
    return any(ANN.encode() in path.read_bytes() for path in folder.rglob("*") if path.is_file())


@pytest.mark.extended
def test_user_is_erased_from_disk_even_if_an_earlier_rewrite_is_running(tmp_path: Path) -> None:
    with Redis(tmp_path, None, *READABLE_FILES) as redis, redis.client() as client:
        create_ann(redis.url)
        assert is_on_disk(tmp_path)
        client.config_set("rdb-key-save-delay", 4_000_000 // client.dbsize())
        client.bgrewriteaof()
        client.config_set("rdb-key-save-delay", 0)

        assert delete_ann(redis.url).err == ""

        assert not is_on_disk(tmp_path)


def test_denied_rewrite_exits_with_3_and_a_second_run_completes_it(tmp_path: Path) -> None:
    account = ("--user", "w2meet", "on", ">secret", "~*", "&*", "+@all", "-bgrewriteaof")
    with Redis(tmp_path, None, *READABLE_FILES, *account) as redis:
        create_ann(redis.url)

        result = delete_ann(redis.url.replace("//", "//w2meet:secret@"), exit_code=3)
        assert "no permission to run BGREWRITEAOF" in result.err
        assert is_on_disk(tmp_path)

        assert run("user_service", "delete_user", ANN, "--yes", REDIS_URL=redis.url).code == 1
        assert not is_on_disk(tmp_path)


@pytest.mark.extended
def test_rewrite_that_cannot_start_is_not_reported_as_an_outage(tmp_path: Path) -> None:
    with Redis(tmp_path) as redis:
        if not (tmp_path / "appendonlydir").exists():
            pytest.skip("Redis 6.2 opens no file before a rewrite")
        create_ann(redis.url)
        (tmp_path / "appendonlydir" / "appendonly.aof.2.incr.aof").mkdir()  # the name of its next file

        assert "Redis rejected the rewrite: Can't execute" in delete_ann(redis.url, exit_code=3).err


def test_failed_rewrite_exits_with_3_until_a_run_has_erased_the_user(tmp_path: Path) -> None:
    def delete_again() -> int:
        return run("user_service", "delete_user", ANN, "--yes", REDIS_URL=redis.url).code

    with Redis(tmp_path, None, *READABLE_FILES) as redis:
        create_ann(redis.url)
        with no_room_for_a_rewrite(redis):
            assert "The rewrite failed." in delete_ann(redis.url, exit_code=3).err
            assert (delete_again(), is_on_disk(tmp_path)) == (3, True)

        assert (delete_again(), is_on_disk(tmp_path)) == (1, False)


@pytest.mark.extended
def test_crash_of_redis_is_noticed_even_if_it_is_back_at_once(tmp_path: Path) -> None:
    with Redis(tmp_path) as redis:
        create_ann(redis.url)
        slow_down_rewrites(redis, 60)
        words = command("user_service", "delete_user", ANN, "--yes")
        env = os.environ | {"REDIS_URL": redis.url, "DJANGO_SETTINGS_MODULE": "user_service.settings"}
        with subprocess.Popen(words, env=env, cwd=ROOT) as deletion:
            eventually(lambda: is_rewriting(redis), "the rewrite")
            deletion.send_signal(signal.SIGSTOP)
            try:
                redis.stop(signal.SIGKILL)
                redis.start().wait_until_ready()
            finally:
                deletion.send_signal(signal.SIGCONT)

        assert deletion.returncode == 3


@pytest.mark.extended
def test_redis_without_an_append_only_file_gets_none(tmp_path: Path) -> None:
    with Redis(tmp_path, None, "--appendonly", "no") as redis:
        create_ann(redis.url)

        assert delete_ann(redis.url).err == ""
        assert list(tmp_path.iterdir()) == []


@pytest.mark.extended
def test_replicas_are_reported(tmp_path_factory: pytest.TempPathFactory) -> None:
    with (
        Redis(tmp_path_factory.mktemp("master")) as master,
        Redis(tmp_path_factory.mktemp("replica"), None, "--replicaof", HOST, str(master.port)),
        master.client() as client,
    ):
        create_ann(master.url)
        eventually(lambda: client.info()["connected_slaves"], "the replica")

        assert "Run BGREWRITEAOF on each replica" in delete_ann(master.url).err


@pytest.fixture
def redis(tmp_path: Path) -> Iterator[Redis]:
    with Redis(tmp_path, None, *READABLE_FILES) as running:
        yield running


@pytest.fixture
def core(redis: Redis) -> Iterator[Service]:
    """user-service without optional apps, and so without a worker."""
    with Service("user-service", REDIS_URL=redis.url, ADDITIONS="none", WEB_CONCURRENCY="1") as running:
        for name in ("ann", "bob", "cleo", "dora"):
            create_user(running.url, name)
        yield running


def request_deletion(service: Service, name: str) -> None:
    assert requests.delete(f"{service.url}/users/{name}@example.org", timeout=30).status_code == 204


def fetch_warnings(service: Service) -> list[str]:
    return [warning["code"] for warning in requests.get(f"{service.url}/health", timeout=30).json()["warnings"]]


def test_request_erases_the_user_from_disk_without_a_worker(core: Service, tmp_path: Path) -> None:
    request_deletion(core, "bob")
    assert is_on_disk(tmp_path)

    request_deletion(core, "ann")

    assert not is_on_disk(tmp_path)


def test_requests_wait_after_a_failed_rewrite(redis: Redis, core: Service, tmp_path: Path) -> None:
    with no_room_for_a_rewrite(redis):
        request_deletion(core, "bob")
        assert "Deleted data stays in the append-only file" in core.log
        attempts = count_rewrites(redis)

        request_deletion(core, "ann")

        assert (count_rewrites(redis), fetch_warnings(core)) == (attempts, ["redis-disk"])

    let_time_pass_after_the_attempt(redis, minutes=10)
    request_deletion(core, "cleo")

    assert (is_on_disk(tmp_path), fetch_warnings(core)) == (False, [])


def test_crash_in_the_rewrite_of_a_request_is_a_warning(redis: Redis, core: Service, tmp_path: Path) -> None:
    slow_down_rewrites(redis, 60)
    with ThreadPoolExecutor() as pool:
        deletion = pool.submit(request_deletion, core, "ann")
        eventually(lambda: is_rewriting(redis), "the rewrite")
        redis.stop(signal.SIGKILL)
        deletion.result()
    redis.start().wait_until_ready()
    let_time_pass_after_the_attempt(redis, minutes=1)
    eventually(lambda: requests.get(f"{core.url}/health", timeout=30).ok, "a new connection")
    assert fetch_warnings(core) == ["redis-disk"]
    with redis.client() as client:
        assert client.ttl(keys.REWRITE_ATTEMPT) == -1, "nothing repeats the attempt, so its warning must not expire"

    run("user_service", "delete_user", "nobody@example.invalid", "--yes", REDIS_URL=redis.url, ADDITIONS="none")

    assert (is_on_disk(tmp_path / "appendonlydir"), fetch_warnings(core)) == (False, [])


def test_requests_during_a_rewrite_share_the_next(redis: Redis, core: Service, tmp_path: Path) -> None:
    request_deletion(core, "dora")  # the first deletion adds many keys, and the delay is per key
    slow_down_rewrites(redis, 5)
    with ThreadPoolExecutor() as pool:
        deletion = pool.submit(request_deletion, core, "bob")
        eventually(lambda: is_rewriting(redis), "the rewrite")
        slow_down_rewrites(redis, 0)
        request_deletion(core, "cleo")
        request_deletion(core, "ann")
        deletion.result()

    with redis.client() as client:
        eventually(lambda: not client.exists(keys.REWRITE_REQUESTED), "the end of the request")
    assert (count_rewrites(redis), is_on_disk(tmp_path)) == (3, False)


def test_deletion_warns_about_the_meetings_of_a_disabled_app(tmp_path: Path) -> None:
    with Redis(tmp_path) as redis:
        create_ann(redis.url)
        hours = ("--weekdays", "monday", "--start", "12:00", "--end", "14:00", "--timezone", "UTC")
        assert run("user_service", "create_event", "Lunch", *hours, REDIS_URL=redis.url).code == 0

        result = run("user_service", "delete_user", ANN, "--yes", REDIS_URL=redis.url, ADDITIONS="none")

        assert "leaves the data of these disabled apps unchanged: events." in result.err
