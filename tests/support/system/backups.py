"""Tests of the manual's commands for backups, which Compose and Kubernetes share."""

import re
import stat
import subprocess
import tarfile
import uuid
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path

from tests.support.system.containers import TIMEOUT_SECONDS
from tests.support.system.servers import ROOT, eventually

PAGE = ROOT / "common/manual/operating/backups.md"


@dataclass
class Operator:
    """Types commands in `folder`, which has a copy of compose/. `exec_prefix` runs one in the container of Redis."""

    option: str
    folder: Path
    env: Mapping[str, str]
    exec_prefix: str
    fetch_redis_log: Callable[[], str]

    def run(self, commands: str, typed: str = "", *, succeeds: bool = True) -> str:
        """Return only the standard output, because kubectl sometimes logs an error although it succeeds."""
        result = subprocess.run(
            ["bash", "-O", "expand_aliases", "-c", commands],
            cwd=self.folder,
            env=self.env,
            input=typed,
            capture_output=True,
            text=True,
            check=False,
            timeout=TIMEOUT_SECONDS,
        )
        assert (result.returncode == 0) == succeeds, f"{commands}\n{result.stdout}\n{result.stderr}"
        return result.stdout

    def follow(self, command: str, typed: str = "", *, succeeds: bool = True) -> str:
        """Run the manual's line for "backup", "restore" or "repair". Return its output and its errors."""
        (line,) = re.findall(f"compose/redis-data {self.option} {command}[^`\n]*", PAGE.read_text())
        line = re.sub(r"backup-.*\.tar", "backup.tar", line)  # the date can change during a test
        return self.run(f"exec 2>&1; {line}", typed, succeeds=succeeds)

    def in_redis(self, commands: str) -> str:
        return self.run(f"{self.exec_prefix} sh -c '{commands}'").strip()

    def write_mark(self) -> str:
        """Store a new value, which identifies this state of the data."""
        mark = uuid.uuid4().hex
        assert self.in_redis(f"redis-cli set mark {mark}") == "OK"
        return mark

    def read_mark(self) -> str:
        return self.in_redis("redis-cli get mark")

    def cut_power(self) -> None:
        """Append zeros to the append-only file, and wait until Redis has failed to start."""
        error = "Bad file format reading the append only file"
        earlier_errors = self.fetch_redis_log().count(error)
        self.in_redis("head -c 4096 /dev/zero >> $(ls appendonlydir/*.incr.aof)")
        self.run(f"{self.exec_prefix} redis-cli shutdown || true")
        eventually(lambda: self.fetch_redis_log().count(error) > earlier_errors, "a failed start", pause_seconds=0.5)


def check_only_a_complete_backup_is_restored(operator: Operator) -> None:
    backup = operator.folder / "backup.tar"
    saved = operator.write_mark()
    operator.follow("backup")
    complete = backup.read_bytes()
    with tarfile.open(backup) as archive:
        last = archive.getmembers()[-1]
    later = operator.write_mark()
    list_files = "ls -i . appendonlydir"
    before = operator.in_redis(list_files)

    for size in (0, last.offset, last.offset_data + last.size - 1):
        backup.write_bytes(complete[:size])
        assert "Nothing was changed." in operator.follow("restore", succeeds=False)
    assert (operator.read_mark(), operator.in_redis(list_files)) == (later, before)

    backup.write_bytes(complete)
    (copy,) = re.findall(f"^- {operator.option.removeprefix('--').title()}: `(.*)`$", PAGE.read_text(), re.MULTILINE)
    for _ in range(2):  # the copy of the first undo is still there during the second
        later = operator.write_mark()
        (name,) = re.findall(r"/data/(replaced-\S+)", operator.follow("restore"))
        assert operator.read_mark() == saved

        operator.run(f"{copy.replace('NAME', name)} && compose/redis-data {operator.option} restore {name}")
        assert operator.read_mark() == later
        assert stat.filemode((operator.folder / name).stat().st_mode) == "drwx------"


def check_redis_that_cannot_start_is_restored(operator: Operator) -> None:
    backup = operator.folder / "backup.tar"
    saved = operator.write_mark()
    operator.run(f"{operator.exec_prefix} tar -c -C /data appendonlydir > backup.tar")  # as the manual of 1.11 says
    previous = backup.read_bytes()
    operator.write_mark()
    operator.cut_power()

    assert "Redis cannot load the data" in operator.follow("backup", succeeds=False)
    assert backup.read_bytes() == previous

    operator.follow("restore")
    assert operator.read_mark() == saved


def check_redis_that_cannot_start_is_repaired(operator: Operator) -> None:
    saved = operator.write_mark()
    operator.cut_power()

    operator.follow("repair", typed="y\n")

    assert operator.read_mark() == saved


def check_unfinished_rewrite_is_deleted_by_a_start_but_not_by_a_backup(operator: Operator) -> None:
    saved = operator.write_mark()
    operator.in_redis("touch temp-rewriteaof-7.aof")
    operator.follow("backup")
    assert "temp-rewriteaof" in operator.in_redis("ls")

    operator.run(f"{operator.exec_prefix} redis-cli shutdown || true")

    read_mark = f"{operator.exec_prefix} redis-cli get mark || true"
    eventually(lambda: saved in operator.run(read_mark), "the restart", seconds=TIMEOUT_SECONDS, pause_seconds=0.5)
    assert "temp-rewriteaof" not in operator.in_redis("ls")


BACKUP_CHECKS = [
    check_unfinished_rewrite_is_deleted_by_a_start_but_not_by_a_backup,
    check_only_a_complete_backup_is_restored,
    check_redis_that_cannot_start_is_restored,
    check_redis_that_cannot_start_is_repaired,
]
