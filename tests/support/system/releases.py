"""Services of earlier releases, taken from the Git history."""

import re
import subprocess
from pathlib import Path

import pytest

from tests.support.system.servers import ROOT, Service

# The only release that has to run beside this one: a rolling upgrade and a rollback span one release.
PREVIOUS_RELEASE = "d58cc3e0"


class OldService(Service):
    """A service of the release whose files are in `folder`."""

    def __init__(self, folder: Path, name: str, port: int | None = None, **env: str) -> None:
        super().__init__(name, port, **env)
        self.code = folder
        # Each release has its own configuration of gunicorn.
        self.command = [part.replace(str(ROOT / "compose"), str(folder / "compose")) for part in self.command]


def unpack_release(commit: str, folder: Path) -> Path:
    """Write the files of a release into the folder, from the history of this repository."""
    archive = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f"This copy of the repository has no commit {commit}.")
    folder.mkdir(exist_ok=True)
    subprocess.run(["tar", "--extract", "--directory", str(folder)], input=archive.stdout, check=True)
    return folder


def list_earlier_releases():
    """Return the version and the commit of each row in the changelog's table, the newest first."""
    return re.findall(r"^\| (\S+) \| \S+ \| `(\w+)` \|", (ROOT / "CHANGELOG.md").read_text(), re.MULTILINE)
