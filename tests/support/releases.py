"""Services of earlier releases, taken from the Git history."""

import subprocess
import sys
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from tests.support.servers import ROOT, Service

RELEASE, WITH_EVENTS, WITH_SERIES = "e898f72", "0019db7", "17b42a2"
RELEASE_1_7 = "eea8721f"
RELEASE_1_8 = "69f32944"


class OldService(Service):
    """A service of the previous release, whose files are in `folder`."""

    def __init__(self, folder: Path, name: str, **env: str) -> None:
        super().__init__(name, **env)
        module = f"{name.replace('-', '_')}.wsgi"
        serve = [
            sys.executable,
            "-m",
            "gunicorn",
            "-c",
            "compose/gunicorn.conf.py",
            "-b",
            urlsplit(self.url).netloc,
            module,
        ]
        self.command = ["env", f"--chdir={folder}", *serve]


def unpack_release(commit: str, folder: Path) -> Path:
    """Write the files of a release into the folder, from the history of this repository."""
    archive = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f"This copy of the repository has no commit {commit}.")
    folder.mkdir(exist_ok=True)
    subprocess.run(["tar", "--extract", "--directory", str(folder)], input=archive.stdout, check=True)
    return folder
