"""Limits and isolation of sandbox processes, and the shutdown of the worker."""

import os
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from multiprocessing import connection
from pathlib import Path
from typing import Any

import pytest
from cryptography.fernet import Fernet
from rest_framework.test import APIClient

from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars.calendar_api import CALENDARS, give_consent, put
from tests.support.calendars.calendar_providers import EVENT, PASSWORD, USERNAME, Nextcloud
from tests.support.calendars.oauth_calendars import CLIENT, Google
from tests.support.system import commands
from tests.support.system.servers import ROOT, eventually
from user_service.contrib.calendars.sandbox import runner
from user_service.contrib.calendars.sandbox.exceptions import RetryableSyncError


def hang() -> None:
    time.sleep(3600)


def fail() -> None:
    raise ValueError("secret")


@pytest.mark.long
def test_hanging_task_is_terminated() -> None:
    with pytest.raises(RetryableSyncError, match=r"^It took longer than 0\.2 s\.$"):
        runner.run_in_sandbox(0.2, RetryableSyncError, hang)


def test_unexpected_error_is_reported_without_its_text() -> None:
    with pytest.raises(RetryableSyncError, match=r"^It cannot be read \(ValueError\)\.$"):
        runner.run_in_sandbox(30, RetryableSyncError, fail)


@pytest.mark.long
def test_tasks_of_several_threads_do_not_disturb_each_other(monkeypatch: pytest.MonkeyPatch) -> None:
    """On a busy machine, a thread can pause while `multiprocessing` polls the process of another one."""
    wait = connection.wait

    def pause_and_wait(descriptors: Any, timeout: float | None = None) -> Any:
        if timeout == 0:
            before = os.fstat(descriptors[0])
            time.sleep(0.05)
            assert os.path.samestat(before, os.fstat(descriptors[0])), "another thread has reused the descriptor"
        return wait(descriptors, timeout)

    def echo(number: int) -> Any:
        return runner.run_in_sandbox(30, RetryableSyncError, tuple, (number, ()))[0]

    monkeypatch.setattr(connection, "wait", pause_and_wait)
    with ThreadPoolExecutor(4) as pool:
        assert list(pool.map(echo, range(20))) == list(range(20))


@pytest.mark.long
def test_worker_exits_whenever_a_signal_arrives(tmp_path: Path) -> None:
    """Even while its main thread holds the lock of the stop event."""
    program = tmp_path / "signals.py"
    program.write_text(
        "import os, signal, threading, time\nimport django\ndjango.setup()\n"
        "from django.core.management import call_command\n"
        "from user_service.contrib.lib import worker\n"
        "def wait_often(stop, **_):\n"
        "    kill = lambda: [os.kill(os.getpid(), signal.SIGTERM) or time.sleep(0.001) for _ in range(50)]\n"
        "    sender = threading.Thread(target=kill)\n"
        "    sender.start()\n"
        "    while sender.is_alive():\n        stop.wait(0.00001)\n"
        "worker.worker_started.connect(wait_often)\n"
        "call_command('run_worker')\nprint('ended')\n"
    )
    environment = os.environ | {"DJANGO_SETTINGS_MODULE": "user_service.settings", "PYTHONPATH": str(ROOT)}
    ended = subprocess.run([sys.executable, program], env=environment, stdout=subprocess.PIPE, check=True, timeout=60)
    assert ended.stdout == b"ended\n"


@pytest.mark.long
def test_task_times_out_even_if_its_parent_was_killed() -> None:
    """Otherwise a slow server could keep the process alive forever."""
    program = (
        "import time\nfrom user_service.contrib.calendars.sandbox import exceptions, runner\n"
        "if __name__ == '__main__':\n    print(flush=True)\n"
        "    runner.run_in_sandbox(5, exceptions.RetryableSyncError, time.sleep, 3600)\n"
    )
    environment = os.environ | {"W2MEET_TEST_MARK": str(os.getpid())}
    with subprocess.Popen(
        [sys.executable, "-c", program], cwd=ROOT, env=environment, stdout=subprocess.PIPE
    ) as waiting:
        mark = f"W2MEET_TEST_MARK={os.getpid()}".encode()

        def marked() -> list[Path]:
            return [folder for folder in Path("/proc").iterdir() if folder.name.isdecimal() and is_marked(folder)]

        def is_marked(folder: Path) -> bool:
            try:
                return mark in (folder / "environ").read_bytes().split(b"\0")
            except OSError:
                return False

        # The program, Python's resource tracker, the fork server, and the sandbox process.
        eventually(lambda: len(marked()) == 4, "the work")
        waiting.send_signal(signal.SIGKILL)
        eventually(lambda: not marked(), "the end of the work")


# A sitecustomize module that logs the imports of the fork server and of the processes forked from it.
WATCHER = """
import os, sys
if any("multiprocessing.forkserver" in part for part in sys.orig_argv):
    log = open(os.environ["MODULES"], "a", buffering=1)
    sys.addaudithook(lambda event, found: event == "import" and log.write(found[0] + "\\n"))
"""
FORBIDDEN_MODULES = ("user_service.settings", "user_service.store", "common.settings", "redis", "django_redis")


@pytest.mark.long
def test_processes_load_neither_settings_nor_store(
    client: APIClient, ann: dict[str, Any], settings: Any, tmp_path: Path
) -> None:
    """A malicious file could take them over, so they must know neither the encryption keys nor the Redis URL."""
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    settings.GOOGLE_CLIENT_ID, settings.GOOGLE_CLIENT_SECRET = CLIENT["client_id"], CLIENT["client_secret"]
    log = tmp_path / "modules"
    (tmp_path / "sitecustomize.py").write_text(WATCHER)
    with StubServer() as web, Nextcloud() as nextcloud, Google() as google:
        settings.GOOGLE_URL = google.url
        web.behave = respond_with(EVENT.encode(), "200 OK", "text/calendar")
        put(client, f"{CALENDARS}/upload", EVENT.encode())
        put(client, f"{CALENDARS}/feed", {"kind": "feed", "url": web.url})
        put(
            client,
            f"{CALENDARS}/caldav",
            {"kind": "caldav", "url": nextcloud.url, "username": USERNAME, "password": PASSWORD},
        )
        give_consent(put(client, f"{CALENDARS}/google", {"kind": "google"}).json())
        env = {f"GOOGLE_{name.upper()}": value for name, value in CLIENT.items()} | {"GOOGLE_URL": google.url}
        env |= {"CALENDAR_KEYS": settings.CALENDAR_KEYS[0], "CALENDAR_PRIVATE_NETWORKS": "127.0.0.0/8"}

        read = commands.run("user_service", "run_worker", "--once", PYTHONPATH=str(tmp_path), MODULES=str(log), **env)

    assert read.code == 0, read.err
    assert {item["state"] for item in client.get(CALENDARS).json()["calendars"]} == {"ok"}
    loaded = set(log.read_text().split())
    assert "user_service.contrib.calendars.sandbox.runner" in loaded
    assert [name for name in loaded if name.startswith(FORBIDDEN_MODULES)] == []
