"""`w2meet backup`, `restore` and `repair`. The tests of Compose and Kubernetes run the same script in containers."""

import os
import shutil
import signal
import subprocess
import sys
import tarfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path

import pytest
import requests
from redis import ResponseError

from compose.launcher.data_dir import lock_data_dir
from tests.support.meetings.events import MONDAY
from tests.support.system.commands import Result
from tests.support.system.servers import ROOT, TIMEOUT_SECONDS, Redis, System, eventually
from tests.support.users.factories import create_user, email
from user_service.store import keys

BOB = keys.user(email("bob"))
ZEROS = bytes(4096)
HALF_COMMAND = b"*3\r\n$3\r\nSET\r\n$4\r\nha"


def start(data: Path, *words: str, **env: str) -> subprocess.Popen[str]:
    """Start `w2meet` in the folder that contains the data folder."""
    return subprocess.Popen(
        [sys.executable, "-m", "compose.launcher.cli", *words],
        env=os.environ | {"PYTHONPATH": str(ROOT), "DATA_DIR": data.name, "REDIS_URL": ""} | env,
        cwd=data.parent,
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
    )


def w2meet(data: Path, *words: str, typed: str = "", **env: str) -> Result:
    process = start(data, *words, **env)
    out, err = process.communicate(typed, TIMEOUT_SECONDS)
    return Result(process.returncode, out, err)


def store(data: Path, key: str) -> None:
    with Redis(data) as redis, redis.client() as client:
        client.set(key, "x" * 700)


def load(data: Path) -> set[str]:
    """Return the users, without the domain of their emails."""
    with Redis(data) as redis, redis.client() as client:
        return {keys.parse_email(key.decode()).partition("@")[0] for key in client.scan_iter("user:*")}


def append(data: Path, tail: bytes) -> None:
    (path,) = [*data.glob("appendonlydir/*.incr.aof"), *data.glob("appendonly.aof")]
    path.write_bytes(path.read_bytes() + tail)


def read_tree(folder: Path) -> dict[Path, bytes | None]:
    return {path: path.read_bytes() if path.is_file() else None for path in folder.rglob("*")}


@pytest.fixture(scope="module")
def snapshots(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Copies of the data folder of a system: "new", "ann" with only that user, and "poll" with only an event."""
    folder = tmp_path_factory.mktemp("snapshots")
    live = folder / "live"
    with System(DATA_DIR=str(live), WEB_CONCURRENCY="1") as system:
        requests.get(f"{system.users}/users", timeout=30).raise_for_status()
        shutil.copytree(live, folder / "new")
        ann = create_user(system.users, "ann")
        shutil.copytree(live, folder / "ann")
        requests.delete(f"{system.users}/users/{ann}", timeout=30).raise_for_status()
        requests.post(f"{system.users}/events", json=MONDAY | {"title": "Lunch"}, timeout=30).raise_for_status()
        shutil.copytree(live, folder / "poll")
    return folder


@pytest.fixture
def data(snapshots: Path, tmp_path: Path) -> Path:
    """A data folder with the user "ann"."""
    folder = shutil.copytree(snapshots / "ann", tmp_path / "Ann's data")
    (folder / "calendar-key").write_text("first key")
    return folder


@pytest.fixture
def backup(data: Path) -> Path:
    """A backup of `data`, which has since got the user "bob"."""
    result = w2meet(data, "backup", "my backup.tar", REDIS_PASSWORD="secret")
    assert result.code == 0, result.err
    store(data, BOB)
    return data.parent / "my backup.tar"


def test_restore_can_be_undone(data: Path, backup: Path) -> None:
    (data / "calendar-key").write_text("second key")

    result = w2meet(data, "restore", backup.name)

    assert (result.code, load(data), (data / "calendar-key").read_text()) == (0, {"ann"}, "first key")
    (replaced,) = data.glob("replaced-*")
    assert str(replaced) in result.out
    assert "rotate it again" in result.err
    assert w2meet(data, "restore", str(replaced)).code == 0
    assert (load(data), (data / "calendar-key").read_text()) == ({"ann", "bob"}, "second key")


def test_backup_and_its_restore_print_the_same_count(data: Path) -> None:
    results = [w2meet(data, command, "backup.tar") for command in ("backup", "restore")]

    assert ["Users and events: 1\n" in result.out for result in results] == [True, True]


def test_backup_is_private_and_restores_on_a_new_machine(backup: Path, tmp_path: Path) -> None:
    new = tmp_path / "new"

    assert w2meet(new, "restore", backup.name).code == 0

    assert load(new) == {"ann"}
    assert {path.name for path in new.iterdir()} - {"appendonlydir", "appendonly.aof"} == {"calendar-key", "lock"}
    assert {path.stat().st_mode & 0o777 for path in (backup, new / "calendar-key")} == {0o600}


@pytest.mark.extended
def test_copied_folder_restores_and_a_missing_key_is_kept(data: Path, tmp_path: Path) -> None:
    shutil.copytree(data, tmp_path / "copy", ignore=shutil.ignore_patterns("calendar-key"))
    append(data, ZEROS)

    assert w2meet(data, "restore", "copy").code == 0

    assert (load(data), (data / "calendar-key").read_text()) == ({"ann"}, "first key")


@pytest.mark.parametrize("is_marked", ["backup", "folder", "neither"])
def test_restored_data_needs_tokens_if_the_backup_or_the_folder_did(data: Path, is_marked: str) -> None:
    mark = data / "needs-tokens"
    if is_marked == "backup":
        mark.touch()
    assert w2meet(data, "backup", "backup.tar").code == 0
    mark.unlink(missing_ok=True)
    if is_marked == "folder":
        mark.touch()

    assert w2meet(data, "restore", "backup.tar").code == 0

    assert (mark.exists(), load(data)) == (is_marked != "neither", {"ann"})
    (replaced,) = data.glob("replaced-*")
    new = data.with_name("new")
    assert w2meet(new, "restore", str(replaced)).code == 0
    assert (new / mark.name).exists() == (is_marked == "folder")


def test_damaged_backup_is_not_restored(data: Path, backup: Path) -> None:
    backup.write_bytes(backup.read_bytes().replace(b"\r\n*", b"\r\n?"))
    before = read_tree(data)

    result = w2meet(data, "restore", backup.name)

    assert (result.code, read_tree(data)) == (1, before)
    assert "Redis cannot load the data" in result.err


@pytest.mark.extended
def test_backup_that_is_cut_off_at_any_block_changes_nothing(data: Path, backup: Path, tmp_path: Path) -> None:
    with tarfile.open(backup) as archive:
        end = max(member.offset_data + member.size for member in archive)
    before = read_tree(data)

    for size in [*range(0, end, tarfile.BLOCKSIZE), end - 1]:
        (tmp_path / "cut.tar").write_bytes(backup.read_bytes()[:size])
        result = w2meet(data, "restore", "cut.tar")

        assert (result.code, read_tree(data)) == (1, before), size
        assert result.err.endswith("Nothing was changed.\n")


@pytest.mark.extended
def test_half_written_last_command_is_accepted(data: Path) -> None:
    append(data, HALF_COMMAND)

    assert w2meet(data, "backup", "backup.tar").code == w2meet(data, "restore", "backup.tar").code == 0
    assert load(data) == {"ann"}


@pytest.mark.extended
def test_backup_during_writes_and_a_rewrite_has_all_earlier_writes(data: Path, tmp_path: Path) -> None:
    with lock_data_dir(data), Redis(data) as redis, redis.client() as client, ThreadPoolExecutor() as pool:
        client.config_set("rdb-key-save-delay", 300_000)
        result = pool.submit(w2meet, data, "backup", "backup.tar")
        while not result.done():
            client.incr(BOB)
            with suppress(ResponseError):  # one is running
                client.bgrewriteaof()

    assert result.result().code == w2meet(tmp_path / "new", "restore", "backup.tar").code == 0
    assert load(tmp_path / "new") == {"ann", "bob"}


@pytest.mark.parametrize(
    ("tail", "message"),
    [(ZEROS, "Redis cannot load the data"), (b"*1\r\n$8\r\nFLUSHALL\r\n", "is empty")],
    ids=["damaged", "empty"],
)
def test_failed_backup_keeps_the_previous_one(data: Path, backup: Path, tail: bytes, message: str) -> None:
    append(data, tail)
    before = read_tree(data.parent)

    result = w2meet(data, "backup", backup.name)

    assert (result.code, read_tree(data.parent)) == (1, before)
    assert message in result.err


def test_system_that_has_lost_its_data_does_not_replace_the_backup(snapshots: Path, backup: Path) -> None:
    before = read_tree(backup.parent)

    result = w2meet(snapshots / "new", "backup", str(backup))

    assert (result.code, read_tree(backup.parent)) == (1, before)
    assert "no users or events" in result.err


def test_new_system_gets_a_first_backup_that_a_user_or_a_poll_replaces(snapshots: Path, tmp_path: Path) -> None:
    for name in ("new", "ann", "poll"):
        result = w2meet(snapshots / name, "backup", str(tmp_path / "backup.tar"))

        assert (result.code, "no users or events" in result.err) == (0, name == "new")


@pytest.mark.parametrize("command", ["backup", "restore"])
@pytest.mark.extended
def test_ctrl_c_changes_nothing(data: Path, backup: Path, command: str) -> None:
    before = read_tree(data.parent)
    process = start(data, command, backup.name)
    eventually(lambda: any(data.glob("tmp-*")), "the copy", pause_seconds=0.001)

    os.killpg(process.pid, signal.SIGINT)

    process.communicate(timeout=TIMEOUT_SECONDS)
    assert (process.returncode, read_tree(data.parent)) == (130, before)


@pytest.mark.extended
def test_mistakes_change_nothing(data: Path, backup: Path, tmp_path: Path) -> None:
    before = read_tree(tmp_path)

    with lock_data_dir(data):
        assert "uses the data" in w2meet(data, "restore", backup.name).err
    assert "REDIS_URL is set" in w2meet(data, "backup", backup.name, REDIS_URL=os.environ["REDIS_URL"]).err
    assert "There is no data" in w2meet(tmp_path / "typo", "backup", backup.name).err
    assert "is not a file" in w2meet(data, "backup", ".").err
    assert "no files of Redis" in w2meet(data, "restore", ".").err
    assert "needs no repair" in w2meet(data, "repair", typed="y\n").err

    assert read_tree(tmp_path) == before


def test_repair_removes_zeros_only_after_confirmation(data: Path) -> None:
    store(data, "files@example.org")  # it starts like a line of a manifest
    append(data, ZEROS)
    before = read_tree(data)

    declined = w2meet(data, "repair", typed="\n")
    assert (declined.code, read_tree(data)) == (1, before)
    assert f"{len(ZEROS)} bytes" in declined.out, declined.err

    assert w2meet(data, "repair", typed="y\n").code == 0
    assert load(data) == {"ann"}
    assert any(path.read_bytes().endswith(ZEROS) for path in data.glob("replaced-*/**/*.aof"))


@pytest.mark.extended
def test_data_that_has_moved_to_another_redis_does_not_replace_the_backup(data: Path, backup: Path) -> None:
    store(data, keys.closed(keys.TAGS[0]))
    before = backup.read_bytes()

    result = w2meet(data, "backup", backup.name)

    assert (result.code, backup.read_bytes()) == (1, before)
    assert "has moved to another Redis" in result.err


@pytest.mark.extended
def test_restore_warns_of_a_folder_that_may_be_cut_off(data: Path, tmp_path: Path) -> None:
    shutil.copytree(data, tmp_path / "copy")
    assert "incomplete write" not in w2meet(data, "restore", "copy").err
    append(tmp_path / "copy", HALF_COMMAND)

    assert "incomplete write" in w2meet(data, "restore", "copy").err


@pytest.mark.parametrize(
    "failure",
    [
        "case $PWD in */tmp-redis-data-*) exit 1; esac",
        'case $3 in */replaced-*) command -p mv "$1" "$3"; exit 1; esac',
    ],
    ids=["new files", "second old file"],
)
@pytest.mark.extended
def test_previous_data_returns_if_a_move_fails(data: Path, backup: Path, tmp_path: Path, failure: str) -> None:
    failing_mv = tmp_path / "mv"
    failing_mv.write_text(f'#!/bin/sh\n{failure}\ncommand -p mv "$@"\n')
    failing_mv.chmod(0o755)

    assert w2meet(data, "restore", backup.name, PATH=f"{tmp_path}:{os.environ['PATH']}").code == 1

    assert (load(data), (data / "calendar-key").read_text()) == ({"ann", "bob"}, "first key")


@pytest.mark.extended
@pytest.mark.parametrize(("command", "disk_kb"), [("backup", 10_000), ("restore", 6000)])
def test_disk_of_redis_is_not_filled(data: Path, tmp_path: Path, command: str, disk_kb: int) -> None:
    with Redis(data) as redis, redis.client() as client:
        client.set(BOB, os.urandom(4_000_000))
    assert w2meet(data, "backup", "backup.tar").code == 0
    small_df = tmp_path / "df"  # only root could mount a small disk
    small_df.write_text(f'#!/bin/sh\nset -- $(du -sk "{data}")\necho disk {disk_kb} $1 $(({disk_kb} - $1))\n')
    small_df.chmod(0o755)
    before = read_tree(tmp_path)

    result = w2meet(data, command, "backup.tar", PATH=f"{tmp_path}:{os.environ['PATH']}")

    assert result.code == 1
    assert "kB of free space" in result.err
    assert read_tree(tmp_path) == before


@pytest.mark.extended
def test_system_does_not_start_empty_after_a_killed_restore(data: Path, backup: Path, tmp_path: Path) -> None:
    killing_mv = tmp_path / "mv"
    killing_mv.write_text('#!/bin/sh\ncommand -p mv "$@"\nkill -9 0\n')  # `start` gives the command its own group
    killing_mv.chmod(0o755)
    assert w2meet(data, "restore", backup.name, PATH=f"{tmp_path}:{os.environ['PATH']}").code == -signal.SIGKILL

    with closing(System(DATA_DIR=str(data)).start()) as system:
        eventually(lambda: system.ready() or not system.running, "the result of the start")
        assert "did not finish" in system.log

    assert w2meet(data, "restore", backup.name).code == 0
    assert (load(data), (data / "calendar-key").read_text()) == ({"ann"}, "first key")
