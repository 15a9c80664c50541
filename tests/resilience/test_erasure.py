"""A deletion also removes the user from the files of Redis."""

import os
import signal
import subprocess
from pathlib import Path

import pytest
import requests

from tests.support.commands import Result, command, run
from tests.support.factories import create_user
from tests.support.rewrites import is_rewriting, no_room_for_a_rewrite, slow_down_rewrites
from tests.support.servers import HOST, ROOT, Redis, Service, eventually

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


def test_request_erases_the_user_from_disk_without_a_worker(tmp_path: Path) -> None:
    with (
        Redis(tmp_path, None, *READABLE_FILES) as redis,
        Service("user-service", REDIS_URL=redis.url, ADDITIONS="none") as service,
    ):
        for name in ("ann", "bob"):
            create_user(service.url, name)
        with no_room_for_a_rewrite(redis):
            assert requests.delete(f"{service.url}/users/bob@example.org", timeout=30).status_code == 204
            assert "Deleted data stays in the append-only file" in service.log
        assert is_on_disk(tmp_path)

        assert requests.delete(f"{service.url}/users/{ANN}", timeout=30).status_code == 204

        assert not is_on_disk(tmp_path)
