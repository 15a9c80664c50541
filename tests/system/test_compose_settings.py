"""Every setting that the manual lists works in compose/.env, or Compose rejects it."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

from tests.support.system.containers import FILE, Compose
from tests.support.system.containers import SETTINGS as READ
from tests.support.system.servers import ROOT

MANUAL = (ROOT / "common/manual/operating/settings.md").read_text()
LISTED = set(re.findall(r"`([A-Z][A-Z0-9_]+)`", "".join(re.findall(r"^\| (`.+?`) \|", MANUAL, re.MULTILINE))))
# Containers fix the first three. Shells set the others for other programs, so Compose must not reject them.
IGNORED = {"PORT", "STATIC_ROOT", "HAS_GATEWAY", "PYTHON", "XDG_DATA_HOME"}
REJECTED = {"DATA_DIR", "REDIS_PORT"}


def test_creating_the_settings_file_again_keeps_its_key(tmp_path: Path) -> None:
    (line,) = re.findall(r".*> compose/\.env.*", (ROOT / "common/manual/operating/running.md").read_text())
    folder = tmp_path / "compose"
    folder.mkdir()
    shutil.copy(ROOT / "compose" / ".env.example", folder)
    subprocess.run(["sh", "-c", line], cwd=tmp_path, check=True)
    first = (folder / ".env").read_text()

    again = subprocess.run(["sh", "-c", line], cwd=tmp_path, check=False)

    assert re.search(r"^CALENDAR_KEYS=\S{44}$", first, re.MULTILINE)
    assert (folder / ".env").read_text() == first
    assert again.returncode != 0
    assert (folder / ".env").stat().st_mode & 0o077 == 0


def test_example_has_every_setting_with_its_default() -> None:
    text = FILE.read_text()
    example = (ROOT / "compose" / ".env.example").read_text()
    shown = dict(re.findall(r"^(\w+)=(.*)$", example, re.MULTILINE))
    defaults = dict(re.findall(r"\$\{(\w+):-([^${}]*)\}", text))

    assert shown.keys() == READ - REJECTED
    assert not {name for name, value in shown.items() if value and value != defaults[name]}


def test_compose_reads_every_setting_of_the_manual() -> None:
    assert {"REDIS_URL", "SESSION_DOMAIN", "AVAILABILITY_SERVICE_PUBLIC_URL", "DATA_DIR"} < LISTED
    assert LISTED - READ == IGNORED


@pytest.mark.compose
@pytest.mark.parametrize("name", sorted(LISTED - IGNORED))
def test_setting_reaches_a_container_or_is_rejected(container_engine: None, name: str, tmp_path: Path) -> None:
    value = "54321" if name.endswith("_PORT") else "192.0.2.7" if name == "PUBLISH_ADDRESS" else "/marked"
    (tmp_path / "env").write_text(f"{name}={value}")
    compose = Compose()
    for port in compose.ports:
        del compose.env[port]
    result = compose("--env-file", str(tmp_path / "env"), "config", "--format=json", check=name not in REJECTED)

    if name in REJECTED:
        assert result.returncode != 0
        assert f"{name} has no effect in Compose, so remove it." in result.stderr
        return
    services = json.loads(result.stdout)["services"].values()
    reached = [service.get(part) for service in services for part in ("environment", "ports", "volumes", "command")]
    assert value in json.dumps(reached)


def test_compose_leaves_the_default_of_access_to_the_services() -> None:
    environment = yaml.safe_load(FILE.read_text())["x-environment"]

    assert (environment["ACCESS"], environment["PUBLISH_ADDRESS"]) == ("${ACCESS:-}", "${PUBLISH_ADDRESS:-127.0.0.1}")
    assert environment["HAS_GATEWAY"] == "true"
