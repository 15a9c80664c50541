"""`w2meet SERVICE COMMAND` uses the settings of the system that `make run` has started."""

import json
import os
import re
import stat
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from unittest import mock

import pytest
import requests

from compose.launcher.data_dir import lock_data_dir
from compose.launcher.shared_settings import find_shared_variables, share_settings, use_shared_settings
from tests.support.calendars.oauth_calendars import CLIENT, Google
from tests.support.system.servers import ROOT, TIMEOUT_SECONDS, Redis, System, eventually
from tests.support.system.worker import CalendarOwner

PORTS = {"user-service": 9001, "redis": 9379}
EXTERNAL_REDIS = "redis://redis.example.org:6379/0"


@pytest.fixture
def clean_environment(tmp_path: Path) -> Iterator[None]:
    with mock.patch.dict(os.environ, {"DATA_DIR": str(tmp_path)}, clear=True):
        yield


def get_command_environment(**own: str) -> dict[str, str]:
    with mock.patch.dict(os.environ, {"DATA_DIR": os.environ["DATA_DIR"], **own}, clear=True):
        use_shared_settings()
        return dict(os.environ)


def test_every_setting_of_a_service_is_shared() -> None:
    manual = (ROOT / "common/manual/operating/settings.md").read_text()
    service_settings = manual[: manual.index("## Only in containers")]
    documented = set(re.findall(r"^\| `([A-Z0-9_]+)` \|", service_settings, re.MULTILINE))

    unshared = {name for name in documented - find_shared_variables() if not name.endswith("_PORT")}

    of_the_servers = {"PUBLISH_ADDRESS", "READER_SECONDS", "WEB_CONCURRENCY"}
    of_the_command = {"LOG_FORMAT", "LOG_LEVEL", "OTHER_REDIS_URL", "W2MEET_TOKEN"}
    derived_from_ports = {"AVAILABILITY_SERVICE_URL", "REDIS_URL", "USER_SERVICE_URL"}
    assert unshared == of_the_servers | of_the_command | derived_from_ports


@pytest.mark.usefixtures("clean_environment")
def test_file_is_private_has_only_our_variables_and_keeps_only_the_port_of_redis(tmp_path: Path) -> None:
    os.environ.update(CALENDAR_KEYS="key", CLOUD_SECRET="secret", LOG_LEVEL="ERROR")

    with share_settings(PORTS):
        [file] = tmp_path.iterdir()
        assert stat.S_IMODE(file.stat().st_mode) == 0o600
        assert json.loads(file.read_text()).keys() == {"CALENDAR_KEYS", "USER_SERVICE_PORT", "REDIS_PORT"}

    assert json.loads(file.read_text()) == {"REDIS_PORT": "9379"}


@pytest.mark.usefixtures("clean_environment")
@pytest.mark.parametrize(
    ("own", "password"),
    [
        ({}, "secret"),
        ({"REDIS_PASSWORD": "own"}, "own"),
        ({"REDIS_PORT": "9379"}, "secret"),
        ({"REDIS_URL": "redis://localhost:9379/0"}, "secret"),
        ({"REDIS_PORT": "7000"}, None),
        ({"REDIS_URL": EXTERNAL_REDIS}, None),
    ],
)
def test_command_for_another_redis_gets_only_the_ports(own: dict[str, str], password: str | None) -> None:
    os.environ.update(REDIS_PASSWORD="secret")

    with share_settings(PORTS):
        environment = get_command_environment(**own)

    assert environment.get("REDIS_PASSWORD") == password
    assert environment["USER_SERVICE_PUBLIC_URL"] == "http://localhost:9001"


@pytest.mark.usefixtures("clean_environment")
def test_system_with_an_external_redis_is_found_by_its_url() -> None:
    os.environ.update(CALENDAR_KEYS="local")
    with share_settings(PORTS):
        os.environ.update(CALENDAR_KEYS="external", REDIS_URL=EXTERNAL_REDIS)
        with share_settings({"user-service": 9101}):
            assert get_command_environment()["CALENDAR_KEYS"] == "local"
            assert get_command_environment(REDIS_URL=EXTERNAL_REDIS)["CALENDAR_KEYS"] == "external"


@pytest.mark.usefixtures("clean_environment")
def test_unusable_files_are_warnings(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "settings.json").write_text("{")
    assert get_command_environment().keys() == {"DATA_DIR"}
    assert capsys.readouterr().err.startswith("Ignoring the settings of the running system")

    os.environ.update(DATA_DIR=str(tmp_path / "settings.json" / "data"), REDIS_URL=EXTERNAL_REDIS)
    with share_settings({"user-service": 9001}):
        assert capsys.readouterr().err.startswith("Commands will not find the settings of this system")


@pytest.mark.long
def test_commands_get_the_keys_the_oauth_client_and_the_public_url(tmp_path: Path) -> None:
    def run(*arguments: str) -> str:
        command = [sys.executable, "-m", "compose.launcher.cli", "user-service", *arguments]
        env = {"DATA_DIR": str(tmp_path), "REDIS_PORT": system.ports["REDIS_PORT"]}  # never reach the default port
        result = subprocess.run(command, env=env, cwd=ROOT, capture_output=True, text=True, check=False)
        assert result.returncode == 0, result.stderr
        return result.stdout

    with Google() as google:
        env = {"GOOGLE_URL": google.url} | {f"GOOGLE_{name.upper()}": value for name, value in CLIENT.items()}
        with System(DATA_DIR=str(tmp_path), REDIS_PASSWORD="correct-horse", WEB_CONCURRENCY="1", **env) as system:
            ann = CalendarOwner()
            ann.email = "ann@example.org"
            ann.post(f"{system.users}/users", json={"email": ann.email, "name": "Ann"}, timeout=TIMEOUT_SECONDS)
            ann.put(system.users, "google")
            poll = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-08"], "start": "11:00", "end": "15:00"}
            url = requests.post(f"{system.users}/events", json=poll, timeout=TIMEOUT_SECONDS).json()["url"]
            assert google.grants

            assert f"http://localhost:{system.ports['USER_SERVICE_PORT']}/event/" in run("show_event", url)
            run("change_email", ann.email, "anna@example.org")
            run("delete_user", "anna@example.org", "--yes")

            assert not google.grants


def run_command(data_dir: Path, default_port: int, *arguments: str, **env: str) -> subprocess.CompletedProcess[str]:
    """Run a command of user-service. `default_port` stands for 6379, on which the developer may have a Redis."""
    code = (
        "from common.config import env; from compose.launcher import cli; parse = env.redis_url; "
        f"env.redis_url = lambda name, _: parse(name, {default_port}); cli.main()"
    )
    command = [sys.executable, "-c", code, "user-service", *arguments]
    env["DATA_DIR"] = str(data_dir)
    return subprocess.run(command, env=env, cwd=ROOT, capture_output=True, text=True, check=False)


def test_command_of_a_stopped_system_leaves_the_next_redis_on_its_port_alone(tmp_path: Path) -> None:
    data = tmp_path / "data"
    file = data / "settings.json"
    with System(DATA_DIR=str(data), WEB_CONCURRENCY="1") as system:
        port = int(system.ports["REDIS_PORT"])
        assert run_command(data, port, "create_user", "ann@example.org", "Ann").returncode == 0
        settings_after_a_crash = file.read_text()

    def assert_rejected() -> None:
        result = run_command(data, port, "delete_user", "ann@example.org", "--yes")
        assert result.returncode == 1
        assert result.stderr.startswith(f"No W2Meet is running with the data in {data}.")

    with Redis(tmp_path, port) as other:
        assert run_command(data, port, "create_user", "ann@example.org", "Ann", REDIS_PORT=str(port)).returncode == 0
        assert_rejected()
        with lock_data_dir(data):  # as during a restore
            assert_rejected()
        file.write_text(settings_after_a_crash)
        assert_rejected()
        file.unlink()  # as 1.11 did
        assert_rejected()

        assert run_command(data, port, "delete_user", "--help").returncode == 0
        assert run_command(data, port, "show_user", "ann@example.org", REDIS_URL=other.url).returncode == 0


def test_command_before_the_first_start_leaves_another_redis_alone(tmp_path: Path) -> None:
    with Redis(tmp_path) as other, other.client() as client:
        result = run_command(tmp_path / "data", other.port, "create_user", "ann@example.org", "Ann")

        assert (result.returncode, client.dbsize()) == (1, 0)
    assert "Start it with `make run`" in result.stderr


def test_command_names_a_database_that_redis_lacks(tmp_path: Path) -> None:
    with Redis(tmp_path) as other:
        result = run_command(tmp_path, other.port, "list_users", REDIS_URL=f"redis://127.0.0.1:{other.port}/99")

    assert result.returncode != 0
    assert len(result.stderr.splitlines()) == 1
    assert "Redis has no database with this number" in result.stderr


def test_command_of_an_optional_app_is_rejected_on_a_stopped_system(tmp_path: Path) -> None:
    with Redis(tmp_path) as other:
        (tmp_path / "settings.json").write_text(json.dumps({"REDIS_PORT": str(other.port)}))

        result = run_command(tmp_path, other.port, "export_users")

    assert result.returncode == 1
    assert result.stderr.startswith(f"No W2Meet is running with the data in {tmp_path}.")


@pytest.mark.parametrize("command", [("restore", "backup.tar"), ("repair",)], ids=["restore", "repair"])
def test_changing_the_files_of_a_running_system_only_advises_to_stop_it(
    command: tuple[str, ...], tmp_path: Path
) -> None:
    words = [sys.executable, "-m", "compose.launcher.cli", *command]
    with lock_data_dir(tmp_path):
        env = {"DATA_DIR": str(tmp_path)}
        result = subprocess.run(words, env=env, cwd=ROOT, capture_output=True, text=True, check=False)

    assert result.returncode == 1
    assert "Stop it with `kill " in result.stderr
    assert "DATA_DIR" not in result.stderr


@pytest.mark.parametrize("text", ['{"REDIS_PORT": "1", "THEME": "dark"}', "[1]", "// comment"])
def test_settings_file_of_another_program_is_neither_replaced_nor_used(text: str, tmp_path: Path) -> None:
    (tmp_path / "settings.json").write_text(text)

    with closing(System(DATA_DIR=str(tmp_path)).start()) as system:
        eventually(lambda: not system.running or system.ready(), "the end of the start")
        assert "set DATA_DIR to another folder" in system.log
        assert system.wait() != 0

    assert [file.read_text() for file in tmp_path.iterdir()] == [text]
    with mock.patch.dict(os.environ, DATA_DIR=str(tmp_path)):
        assert get_command_environment().keys() == {"DATA_DIR"}
