"""The worker has Redis rewrite its append-only file, which still has an upload's titles and deleted users."""

from pathlib import Path

import pytest
import requests

from tests.support.calendar_api import calendar, event
from tests.support.commands import run
from tests.support.factories import create_user
from tests.support.servers import Redis, Service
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
