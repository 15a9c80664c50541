"""Install the packages of a lock file into .venv, with a supported Python. The Makefile runs this before each target.

Any Python from 3.6 on may run it. So this module and `conda_forge` use only the standard library, and no newer syntax.
"""

import fcntl
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

from compose.launcher import conda_forge

# Minor versions of Python 3. On a Mac, some packages have no wheel for 3.11.
SUPPORTED = range(12 if sys.platform == "darwin" else 11, 15)
SUPPORTED_TEXT = f"Python 3.{SUPPORTED[0]} to 3.{SUPPORTED[-1]}"
OLDEST_INSTALLER = 9  # see the group `installer` in pyproject.toml
DOWNLOADED = 13

VENV = Path(".venv").absolute()
VENV_PYTHON = str(VENV / "bin" / "python")
DOWNLOADS = VENV / conda_forge.INSTALL_DIR.name
MUTEX = VENV / "mutex"
# Resolved now, because it may be a link in .venv.
OWN_PYTHON = os.path.realpath(sys.executable)
PROBE = """
import importlib.util, os, sys
print(os.path.realpath(sys.executable), sys.version_info[1], bool(importlib.util.find_spec("ensurepip")), sep="\\n")
"""


class Python(NamedTuple):
    """An interpreter. Debian ships `ensurepip`, which a new virtual environment needs, as a separate package."""

    path: str
    minor: int
    has_ensurepip: bool


def main(name: str) -> None:
    """Install NAME.lock, unless .venv has it already."""
    requested = get_requested_python()
    if is_venv_usable(requested) and is_installed(name):
        return
    VENV.mkdir(exist_ok=True)
    with MUTEX.open("a") as mutex:
        fcntl.flock(mutex, fcntl.LOCK_EX)  # `make run` and `make test` may start at the same time
        if not is_venv_usable(requested):
            if os.path.lexists(VENV_PYTHON):
                print("Replacing .venv, because it is broken or has the wrong Python.", flush=True)
            create_venv(requested or find_python() or download_python())
        if not is_installed(name):
            install_packages(name)


def inspect_python(command: str) -> "Python | None":
    """Return None unless the command runs Python 3. A shim of pyenv, for example, may be on the PATH and fail."""
    try:
        output = subprocess.check_output([command, "-c", PROBE], stderr=subprocess.DEVNULL)
        path, minor, has_ensurepip = os.fsdecode(output).splitlines()[-3:]
        return Python(path, int(minor), has_ensurepip == "True")
    except (OSError, ValueError, subprocess.CalledProcessError):
        return None


def get_requested_python() -> "Python | None":
    command = os.environ.get("PYTHON")
    if not command:
        return None
    python = inspect_python(command)
    if not python or python.minor not in SUPPORTED:
        sys.exit(f"PYTHON must name {SUPPORTED_TEXT}, not {command!r}: unset it to let make find or download one.")
    return python


def find_python() -> "Python | None":
    """Return the first supported Python that can create a virtual environment."""
    for command in ("python3", *(f"python3.{minor}" for minor in reversed(SUPPORTED)), OWN_PYTHON):
        python = inspect_python(command)
        if python and python.minor in SUPPORTED and python.has_ensurepip:
            return python
    return None


def download_python() -> Python:
    own = inspect_python(OWN_PYTHON)
    if not own or own.minor < OLDEST_INSTALLER:
        sys.exit(f"This Python is too old to download a newer one: install {SUPPORTED_TEXT}.")
    create_venv(own)  # for its pip, which the system may lack
    print(f"Found no {SUPPORTED_TEXT}. Downloading Python 3.{DOWNLOADED} from conda-forge into .venv.", flush=True)
    # Python has its folder built in, so it is installed in place. An earlier one may be incomplete, or have been moved.
    prefix = DOWNLOADS / "python"
    shutil.rmtree(prefix, ignore_errors=True)
    try:
        conda_forge.install(f"python=3.{DOWNLOADED}", prefix, VENV_PYTHON)
    except OSError:
        sys.exit(f"Python could not be downloaded: check your network, or install {SUPPORTED_TEXT}.")
    return Python(str(prefix / "bin" / "python3"), DOWNLOADED, has_ensurepip=True)


def is_venv_usable(requested: "Python | None") -> bool:
    """An update of the system may have removed the Python of .venv, or replaced it with another version."""
    python = inspect_python(VENV_PYTHON)
    if not python or python.minor not in SUPPORTED or (requested and requested.path != python.path):
        return False
    return any(map(is_complete, VENV.glob(f"lib/python3.{python.minor}*/site-packages/pip-*.dist-info")))


def create_venv(python: Python) -> None:
    """Replace the virtual environment. Downloaded programs stay."""
    if not python.has_ensurepip:
        remedy = f"on Debian and Ubuntu, install python3.{python.minor}-venv"
        sys.exit(f"{python.path} cannot create virtual environments: {remedy}.")
    if VENV.is_symlink():
        sys.exit(".venv links to an environment that W2Meet cannot use: remove the link.")
    for path in sorted(set(VENV.iterdir()) - {DOWNLOADS, MUTEX}):  # bin before lib: a remainder must not look usable
        if path.is_dir() and not path.is_symlink():
            shutil.rmtree(path)
        else:
            path.unlink()
    if subprocess.call([python.path, "-m", "venv", str(VENV)]):
        sys.exit(f"{python.path} could not create .venv: fix the error above, or set PYTHON to another Python.")


def is_installed(name: str) -> bool:
    stamp = VENV / name
    return stamp.exists() and stamp.stat().st_mtime >= Path(f"{name}.lock").stat().st_mtime


def is_complete(dist_info: Path) -> bool:
    """Return whether pip has finished a package. It writes this file last, but does not check it after a Ctrl-C."""
    return (dist_info / "INSTALLER").exists()


def install_packages(name: str) -> None:
    lock_file = Path(f"{name}.lock")
    count = lock_file.read_text().count("==")
    print(f"Installing the {count} packages of {lock_file} into .venv, which may take a minute.", flush=True)
    for dist_info in VENV.glob("lib/*/site-packages/*.dist-info"):
        if not is_complete(dist_info):
            shutil.rmtree(dist_info)
    if subprocess.call([VENV_PYTHON, *conda_forge.PIP_INSTALL, f"--requirement={lock_file}"]):
        sys.exit("The packages could not be installed: check your network and the error above, and try again.")
    command = VENV / "bin" / "w2meet"
    if os.path.lexists(command):
        command.unlink()
    command.symlink_to("../../compose/w2meet")
    for stamp in (name, "run"):  # the tests need all packages of run.lock
        (VENV / stamp).touch()


if __name__ == "__main__":
    try:
        main(sys.argv[1])
    except KeyboardInterrupt:
        sys.exit(128 + signal.SIGINT)
    except OSError as exc:
        sys.exit(f"Cannot install into .venv ({exc}): check its permissions and the free space, or delete it.")
