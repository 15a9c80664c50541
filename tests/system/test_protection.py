"""A system that `make run` has started with tokens stays protected."""

import os
import stat
import subprocess
import sys
from contextlib import closing
from pathlib import Path

import pytest
import redis
import requests

from compose.launcher.redis_server import find_redis_server
from tests.support.system import commands
from tests.support.system.processes import kill_program
from tests.support.system.servers import HOST, ROOT, Redis, System, eventually

REMINDER = "start once with ACCESS=open"


def build_system(folder: Path, **env: str) -> System:
    return System(DATA_DIR=str(folder), WEB_CONCURRENCY="1", ADDITIONS="none", **env)


def list_users_anonymously(folder: Path, **env: str) -> tuple[int, bool]:
    """Start a system. Return the status of the request, and whether the start has explained how to open the system."""
    with build_system(folder, **env) as system:
        return requests.get(f"{system.users}/users", timeout=30).status_code, REMINDER in system.log


def test_data_needs_tokens_until_a_start_with_open_access(tmp_path: Path) -> None:
    assert list_users_anonymously(tmp_path, USER_SERVICE_PUBLIC_URL="https://meet.example.org") == (401, False)
    assert list_users_anonymously(tmp_path) == (401, True)
    with build_system(tmp_path, ACCESS="open", USER_SERVICE_PUBLIC_URL="https://meet.example.org") as opened:
        eventually(lambda: "makes every caller an administrator" in opened.log, "the warning")
    assert list_users_anonymously(tmp_path) == (200, False)


@pytest.mark.long
def test_failed_start_and_system_with_another_redis_leave_the_mark_alone(tmp_path: Path) -> None:
    data = tmp_path / "data"
    assert list_users_anonymously(data, ACCESS="token") == (401, False)

    with closing(build_system(data, ACCESS="open", PRODUCTION="true").start()) as failing:
        assert failing.wait() != 0
    with Redis(tmp_path) as other:
        assert list_users_anonymously(data, REDIS_URL=other.url) == (200, False)

    assert list_users_anonymously(data) == (401, True)


def can_connect(system: System, password: str | None = None) -> bool:
    with redis.Redis(HOST, int(system.ports["REDIS_PORT"]), password=password, retry=None) as client:
        try:
            return bool(client.ping())
        except redis.AuthenticationError:
            return False


def test_new_system_without_settings_is_open_and_needs_no_password(running: System) -> None:
    assert requests.get(f"{running.users}/users", timeout=30).status_code == 200
    assert can_connect(running)


def test_with_tokens_only_the_owner_of_the_data_can_read_redis(tmp_path: Path) -> None:
    def run_w2meet(*words: str) -> int:
        command = [sys.executable, "-m", "compose.launcher.cli", *words]
        env = {"DATA_DIR": str(tmp_path), "PATH": os.environ["PATH"], "PYTHONPATH": str(ROOT)}
        return subprocess.run(command, env=env, cwd=ROOT, check=False).returncode

    with build_system(tmp_path, ACCESS="token") as system:
        assert not can_connect(system)
        file = tmp_path / "redis-password"
        assert can_connect(system, file.read_text())
        assert stat.S_IMODE(file.stat().st_mode) == 0o600

        assert run_w2meet("user-service", "create_user", "ann@example.org", "Ann") == 0
        assert run_w2meet("backup", str(tmp_path / "backup.tar")) == 0
        assert file.read_bytes() not in (tmp_path / "backup.tar").read_bytes()
        plain = commands.run("user_service", "list_users", REDIS_URL="", REDIS_PORT=system.ports["REDIS_PORT"])
        assert (plain.code, "`w2meet user-service`" in plain.err) == (1, True), plain.err


@pytest.mark.long
def test_generated_password_stays_the_same_and_private_until_access_is_open(tmp_path: Path) -> None:
    file = tmp_path / "redis-password"
    with build_system(tmp_path, ACCESS="token"):
        password = file.read_text()
    file.chmod(0o644)

    with build_system(tmp_path, LOG_LEVEL="DEBUG") as system:
        kill_program(system, "redis")
        eventually(lambda: system.log.count("Ready to accept connections") == 2, "the restart")

        assert (can_connect(system), can_connect(system, password)) == (False, True)
        assert stat.S_IMODE(file.stat().st_mode) == 0o600
        assert password not in system.log
    with build_system(tmp_path, ACCESS="open") as system:
        assert can_connect(system)


@pytest.mark.long
def test_own_password_is_used_and_is_not_in_the_command_line_of_redis(tmp_path: Path) -> None:
    password = 'correct "hörse" \\n #'
    spy = tmp_path / "redis-server"
    spy.write_text(f'#!/bin/sh\necho "$@" >> "$0.arguments"\nexec "{find_redis_server(tmp_path)}" "$@"\n')
    spy.chmod(0o755)
    path = f"{tmp_path}:{os.environ['PATH']}"

    with build_system(tmp_path, ACCESS="token", REDIS_PASSWORD=password, PATH=path) as system:
        assert (can_connect(system), can_connect(system, password)) == (False, True)

    assert "correct" not in (tmp_path / "redis-server.arguments").read_text()
    assert not (tmp_path / "redis-password").exists()
