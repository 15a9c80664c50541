"""The worker has Redis rewrite its append-only file, which still has an upload's titles and deleted users."""

import signal
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest
import requests

from tests.support.calendars.calendar_api import calendar, event
from tests.support.store.rewrites import (
    count_rewrites,
    is_rewriting,
    let_time_pass_after_the_attempt,
    no_room_for_a_rewrite,
    slow_down_rewrites,
)
from tests.support.system.commands import command, run
from tests.support.system.servers import Redis, Server, Service, eventually
from tests.support.users.factories import create_user
from user_service.store import keys

ANN = "ann@example.org"
UPLOAD = calendar(event(0, 1, "SUMMARY:Therapy"))
ACCOUNT = ("--user", "w2meet", "on", ">secret", "~*", "&*", "+@all", "-bgrewriteaof")


@pytest.fixture
def redis(tmp_path):
    with Redis(tmp_path, None, "--rdbcompression", "no", *ACCOUNT) as running:
        yield running


@pytest.fixture
def users(redis):
    with Service("user-service", REDIS_URL=redis.url, WEB_CONCURRENCY="1") as running:
        create_user(running.url, "ann")
        yield running.url


def is_on_disk(folder: Path, content: bytes) -> bool:
    return any(content in path.read_bytes() for path in folder.rglob("*") if path.is_file())


def run_worker(url):
    result = run("user_service", "run_worker", "--once", REDIS_URL=url)
    assert result.code == 0, result.err
    return result.out + result.err


def let_a_minute_pass(redis):
    with redis.client() as client:
        assert client.exists(keys.REWRITE_REQUESTED)
        client.decrby(keys.REWRITE_REQUESTED, 60)


def start_worker(redis):
    env = {"REDIS_URL": redis.url, "DJANGO_SETTINGS_MODULE": "user_service.settings"}
    return closing(Server(command("user_service", "run_worker"), env).start())


def delete_ann_a_minute_ago(redis, users):
    requests.delete(f"{users}/users/{ANN}", timeout=30).raise_for_status()
    let_a_minute_pass(redis)


def fetch_warnings(users):
    return [warning["code"] for warning in requests.get(f"{users}/health", timeout=30).json()["warnings"]]


def test_upload_is_erased_a_minute_after_it_was_read(redis, users, tmp_path):
    headers = {"Content-Type": "text/calendar"}
    requests.put(f"{users}/users/{ANN}/calendars/work", UPLOAD, headers=headers, timeout=30).raise_for_status()
    with redis.client() as client:
        [stored_file] = client.hvals(keys.sync_cache(ANN))
        client.delete(keys.REWRITE_REQUESTED)  # as if a rewrite had come before the worker

    run_worker(redis.url)
    assert is_on_disk(tmp_path, stored_file)
    let_a_minute_pass(redis)
    run_worker(redis.url)

    assert not is_on_disk(tmp_path, stored_file)


def test_upload_that_is_deleted_unread_is_erased(redis, users, tmp_path):
    url = f"{users}/users/{ANN}/calendars/work"
    requests.put(url, UPLOAD, headers={"Content-Type": "text/calendar"}, timeout=30).raise_for_status()
    with redis.client() as client:
        [stored_file] = client.hvals(keys.sync_cache(ANN))
    requests.delete(url, timeout=30).raise_for_status()

    let_a_minute_pass(redis)
    run_worker(redis.url)

    assert not is_on_disk(tmp_path, stored_file)


def test_deleted_users_are_erased_in_one_rewrite(redis, users, tmp_path):
    for email in (ANN, create_user(users, "bob")):
        requests.delete(f"{users}/users/{email}", timeout=30).raise_for_status()
    with redis.client() as client:
        before = client.info("persistence")["aof_rewrites"]

        let_a_minute_pass(redis)
        run_worker(redis.url)
        run_worker(redis.url)

        assert client.info("persistence")["aof_rewrites"] == before + 1
    assert not is_on_disk(tmp_path, ANN.encode())


def test_forbidden_rewrite_is_one_warning(redis, users):
    requests.delete(f"{users}/users/{ANN}", timeout=30).raise_for_status()
    let_a_minute_pass(redis)
    url = redis.url.replace("//", "//w2meet:secret@")

    assert ["no permission to run BGREWRITEAOF" in run_worker(url) for _ in range(2)] == [True, False]
    let_time_pass_after_the_attempt(redis, minutes=1)
    assert fetch_warnings(users) == []


@pytest.mark.extended
@pytest.mark.parametrize("victim", ["worker", "redis"])
def test_rewrite_is_repeated_after_a_crash(redis, users, tmp_path, victim):
    delete_ann_a_minute_ago(redis, users)
    slow_down_rewrites(redis, 60)
    with start_worker(redis) as worker:
        eventually(lambda: is_rewriting(redis), "the rewrite")
        let_time_pass_after_the_attempt(redis, minutes=1)
        assert fetch_warnings(users) == []
        if victim == "worker":
            worker.stop(signal.SIGKILL)
        redis.stop(signal.SIGKILL)
    redis.start().wait_until_ready()
    assert is_on_disk(tmp_path, ANN.encode())
    eventually(lambda: requests.get(f"{users}/health", timeout=30).ok, "a new connection")
    assert fetch_warnings(users) == ["redis-disk"]

    let_time_pass_after_the_attempt(redis, minutes=9)
    run_worker(redis.url)

    assert not is_on_disk(tmp_path / "appendonlydir", ANN.encode())
    assert fetch_warnings(users) == []


def test_failed_rewrite_is_a_warning_and_is_repeated_ever_more_rarely(redis, users, tmp_path):
    def count_attempts_after(minutes):
        before = count_rewrites(redis)
        let_time_pass_after_the_attempt(redis, minutes)
        let_a_minute_pass(redis)
        run_worker(redis.url)
        return count_rewrites(redis) - before

    with no_room_for_a_rewrite(redis):
        delete_ann_a_minute_ago(redis, users)
        assert "The rewrite failed." in run_worker(redis.url)
        assert fetch_warnings(users) == ["redis-disk"]
        requests.delete(f"{users}/users/{create_user(users, 'bob')}", timeout=30).raise_for_status()

        assert [count_attempts_after(minutes) for minutes in (5, 5, 55, 5)] == [0, 1, 0, 1]

    with start_worker(redis):
        eventually(lambda: not fetch_warnings(users), "the rewrite after a restart")
    assert not is_on_disk(tmp_path, ANN.encode())


def test_warning_ends_if_release_2_0_has_taken_the_request_over(redis, users):
    with redis.client() as client:
        client.hset(keys.REWRITE_ATTEMPT, mapping={"id": "a", "started_at": 1, "wait": 600, "unerased_since": 1})
    assert fetch_warnings(users) == ["redis-disk"]

    run_worker(redis.url)

    assert fetch_warnings(users) == []


def test_successful_command_ends_the_warning_and_the_wait(redis, users, tmp_path):
    with no_room_for_a_rewrite(redis):
        delete_ann_a_minute_ago(redis, users)
        run_worker(redis.url)
    let_time_pass_after_the_attempt(redis, minutes=1)

    assert run("user_service", "delete_user", create_user(users, "bob"), "--yes", REDIS_URL=redis.url).code == 0

    assert fetch_warnings(users) == []
    cleo = create_user(users, "cleo")
    requests.delete(f"{users}/users/{cleo}", timeout=30).raise_for_status()
    let_a_minute_pass(redis)
    run_worker(redis.url)
    assert not is_on_disk(tmp_path, cleo.encode())


def test_user_who_is_deleted_during_a_rewrite_is_erased_by_the_next(redis, users, tmp_path):
    bob = create_user(users, "bob")
    delete_ann_a_minute_ago(redis, users)
    slow_down_rewrites(redis, 3)
    with ThreadPoolExecutor() as pool:
        worker = pool.submit(run_worker, redis.url)
        eventually(lambda: is_rewriting(redis), "the rewrite")
        requests.delete(f"{users}/users/{bob}", timeout=30).raise_for_status()
        worker.result()
    assert (count_rewrites(redis), is_on_disk(tmp_path, bob.encode())) == (1, True)

    slow_down_rewrites(redis, 0)
    let_a_minute_pass(redis)
    run_worker(redis.url)

    assert not is_on_disk(tmp_path, bob.encode())


def test_full_redis_is_rewritten(redis, users, tmp_path):
    with redis.client() as client:
        client.config_set("maxmemory", 1)
        requests.delete(f"{users}/users/{ANN}", timeout=30).raise_for_status()
        client.config_set("maxmemory", 0)
        let_a_minute_pass(redis)
        client.config_set("maxmemory", 1)

        with start_worker(redis):
            eventually(lambda: not client.exists(keys.REWRITE_REQUESTED), "the end of the request")
    assert not is_on_disk(tmp_path, ANN.encode())
