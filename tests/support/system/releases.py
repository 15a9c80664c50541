"""Services of earlier releases, taken from the Git history."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.system.commands import command
from tests.support.system.servers import ROOT, TIMEOUT_SECONDS, Service, System

# The only release that has to run beside this one: a rolling upgrade and a rollback span one release.
PREVIOUS_RELEASE = "700af2ba"


class OldService(Service):
    """A service of the release whose files are in `folder`."""

    def __init__(self, folder: Path, name: str, port: int | None = None, **env: str) -> None:
        super().__init__(name, port, **env)
        self.code = folder
        # Each release has its own configuration of gunicorn.
        self.command = [part.replace(str(ROOT / "compose"), str(folder / "compose")) for part in self.command]


class OldSystem(System):
    """The whole system of the release whose files are in `folder`."""

    def __init__(self, folder: Path, **env: str) -> None:
        super().__init__(PYTHONPATH=str(folder), **env)
        self.code = folder
        self.command = [sys.executable, "-m", "compose.launcher.cli", "run"]


def run_command(folder: Path, *arguments: str, **env: str) -> str:
    """Run a command of user-service in the release whose files are in `folder`. Return its output."""
    settings = os.environ | {"DJANGO_SETTINGS_MODULE": "user_service.settings"} | env
    line = command("user_service", *arguments)
    return subprocess.check_output(line, cwd=folder, env=settings, text=True, timeout=TIMEOUT_SECONDS)


def unpack_release(commit: str, folder: Path) -> Path:
    """Write the files of a release into the folder, from the history of this repository."""
    archive = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f"This copy of the repository has no commit {commit}.")
    folder.mkdir(exist_ok=True)
    subprocess.run(["tar", "--extract", "--directory", str(folder)], input=archive.stdout, check=True)
    return folder


def list_earlier_releases():
    """Return the version and the commit of each release before this one, the newest first."""
    page = ROOT / "common" / "manual" / "reference" / "earlier-upgrades.md"
    return re.findall(r"^\| (\S+) \| \S+ \| `(\w+)` \|$", page.read_text(), re.MULTILINE)
