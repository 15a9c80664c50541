"""A system does not become open by accident, and one that has used tokens stays protected."""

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
from tests.support.api.problems import assert_problem
from tests.support.system import commands
from tests.support.system.processes import kill_program
from tests.support.system.servers import HOST, ROOT, Redis, Service, System, eventually
from user_service.store.keys import TOKENS_MARK

REMINDER = "start once with ACCESS=open"
MARKED = "This data was last served with tokens. Start W2Meet with ACCESS=token or,"
PROXIED = "This request came through a proxy. Start W2Meet with ACCESS=token or,"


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


def test_own_redis_needs_tokens_until_a_start_with_open_access(tmp_path: Path) -> None:
    with Redis(tmp_path) as own:
        assert list_users_anonymously(tmp_path / "first", REDIS_URL=own.url, ACCESS="token") == (401, False)
        assert list_users_anonymously(tmp_path / "second", REDIS_URL=own.url) == (401, True)
        assert list_users_anonymously(tmp_path / "second", REDIS_URL=own.url, ACCESS="open") == (200, False)
        assert list_users_anonymously(tmp_path / "first", REDIS_URL=own.url) == (200, False)


def test_service_without_access_refuses_data_that_had_tokens_even_after_a_transfer(tmp_path: Path) -> None:
    (tmp_path / "target").mkdir()
    with Redis(tmp_path) as source, Redis(tmp_path / "target") as target:
        with Service("user-service", REDIS_URL=source.url, ACCESS="token"):
            assert commands.run("user_service", "migrate_store", "--to", target.url, REDIS_URL=source.url).code == 0

        with Service("user-service", REDIS_URL=target.url, ACCESS="") as users:
            assert_problem(requests.get(f"{users.url}/users", timeout=30), 503, MARKED)
            assert_problem(requests.delete(f"{users.url}/users/ann@example.org", timeout=30), 503, MARKED)
            health = requests.get(f"{users.url}/health", timeout=30)
            assert (health.status_code, "ACCESS=token" in health.text) == (503, True)


@pytest.mark.long
def test_running_services_notice_that_their_data_was_replaced(tmp_path: Path) -> None:
    with (
        Redis(tmp_path) as own,
        own.client() as client,
        Service("user-service", REDIS_URL=own.url, ACCESS="") as opened,
    ):

        def list_users() -> int:
            return requests.get(f"{opened.url}/users", timeout=30).status_code

        assert list_users() == 200
        with Service("user-service", REDIS_URL=own.url, ACCESS="token") as protected:
            eventually(lambda: list_users() == 503, "the refusal of marked data")
            client.flushdb()
            eventually(lambda: protected.is_healthy() and client.exists(TOKENS_MARK), "the new mark")


@pytest.mark.long
def test_data_is_marked_once_a_full_redis_has_room(tmp_path: Path) -> None:
    with Redis(tmp_path) as own, own.client() as client:
        with Service("user-service", REDIS_URL=own.url, ACCESS="") as users:
            assert users.is_healthy()
        client.config_set("maxmemory", 1)
        with Service("user-service", REDIS_URL=own.url, ACCESS="token") as users:
            assert users.is_healthy()
            client.config_set("maxmemory", 0)
            eventually(lambda: users.is_healthy() and client.exists(TOKENS_MARK), "the mark")

        with Service("user-service", REDIS_URL=own.url, ACCESS="") as users:
            assert requests.get(f"{users.url}/users", timeout=30).status_code == 503


def test_start_without_access_stops_if_only_redis_has_the_mark(tmp_path: Path) -> None:
    assert list_users_anonymously(tmp_path, ACCESS="token") == (401, False)
    (tmp_path / "needs-tokens").unlink()  # as in a backup from containers

    with closing(build_system(tmp_path).start()) as refused:
        assert refused.wait() != 0
        assert "ACCESS=token" in refused.log.splitlines()[-1]
        assert "not healthy after" not in refused.log


@pytest.mark.parametrize("header", [{"X-Forwarded-For": "192.0.2.1"}, {"Forwarded": "for=192.0.2.1"}], ids=str)
def test_system_without_settings_refuses_a_proxy_except_for_health_checks(running: System, header) -> None:
    for url in running.urls.values():
        assert_problem(requests.get(url, headers=header, timeout=30), 503, PROXIED)
        page = requests.get(f"{url}/docs", headers=header | {"Accept": "text/html"}, timeout=30)
        assert (page.status_code, "ACCESS=open" in page.text) == (503, True)
        assert requests.get(f"{url}/health", headers=header, timeout=30).status_code == 200


def test_explicitly_open_system_serves_a_proxy(tmp_path: Path) -> None:
    headers = {"Host": "meet.example.org", "X-Forwarded-For": "192.0.2.1"}

    with build_system(tmp_path, ACCESS="open", ALLOWED_HOSTS="meet.example.org") as system:
        assert requests.get(f"{system.users}/users", headers=headers, timeout=30).status_code == 200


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
