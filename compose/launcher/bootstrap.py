"""Install the packages of a lock file into .venv, with a supported Python. The Makefile runs this before each target.

Any Python from 3.6 on may run it. So this module and `conda_forge` use only the standard library, and no newer syntax.
"""

import fcntl
import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

from compose.launcher import conda_forge

# The minor version of Python 3. The wheels of orjson for 3.15 need glibc 2.39, which Debian 12, for one, lacks.
SUPPORTED = 14  # as in .python-version
SUPPORTED_TEXT = f"Python 3.{SUPPORTED}"
OLDEST_INSTALLER = 9  # see the group `installer` in pyproject.toml

VENV = Path(".venv").absolute()
VENV_PYTHON = str(VENV / "bin" / "python")
DOWNLOADS = VENV / conda_forge.INSTALL_DIR.name
MUTEX = VENV / "make.lock"
MARKER = VENV / "created-by-make"
# Resolved now, because it may be a link in .venv.
OWN_PYTHON = os.path.realpath(sys.executable)
PROBE = """
import importlib.util, os, sys
print(os.path.realpath(sys.executable), sys.version_info[1], bool(importlib.util.find_spec("ensurepip")), sep="\\n")
print("t" in sys.abiflags)
"""


class Python(NamedTuple):
    """An interpreter. Debian ships `ensurepip`, which a new virtual environment needs, as a separate package."""

    path: str
    minor: int
    has_ensurepip: bool
    is_free_threaded: bool


def main(name: str) -> None:
    """Install NAME.lock, unless .venv has it already."""
    requested = get_requested_python()
    if is_venv_usable(requested) and is_installed(name):
        return
    if is_venv_ours():
        VENV.mkdir(exist_ok=True)
        MARKER.touch()  # first, so that an interruption leaves nothing without it
    elif not is_venv_usable():
        sys.exit(f".venv has no working {SUPPORTED_TEXT}, and may hold your own work: move it away, and try again.")
    with MUTEX.open("a") as mutex:
        fcntl.flock(mutex, fcntl.LOCK_EX)  # `make run` and `make test` may start at the same time
        if is_venv_ours() and not is_venv_usable(requested):
            if is_venv_in_use():
                sys.exit(".venv is broken or has the wrong Python, but is in use: stop W2Meet, and try again.")
            if os.path.lexists(VENV_PYTHON):
                print("Replacing .venv, because it is broken or has the wrong Python.", flush=True)
            create_venv(requested or find_python() or download_python())
        if not is_installed(name):
            install_packages(name)


def inspect_python(command: str) -> "Python | None":
    """Return None unless the command runs Python 3. A shim of pyenv, for example, may be on the PATH and fail."""
    try:
        output = subprocess.check_output([command, "-c", PROBE], stderr=subprocess.DEVNULL)
        path, minor, has_ensurepip, is_free_threaded = os.fsdecode(output).splitlines()[-4:]
        return Python(path, int(minor), has_ensurepip == "True", is_free_threaded == "True")
    except (OSError, ValueError, subprocess.CalledProcessError):
        return None


def get_requested_python() -> "Python | None":
    command = os.environ.get("PYTHON")
    if not command:
        return None
    python = inspect_python(command)
    if not python or python.minor != SUPPORTED:
        rule = f"must name {SUPPORTED_TEXT}, not {command!r}"
        if not is_venv_usable():
            sys.exit(f"PYTHON {rule}: unset it to let make find or download one.")
        print(f"Ignoring PYTHON, which {rule}.", file=sys.stderr)
        return None
    if not is_venv_ours() and not is_venv_usable(python) and is_venv_usable():
        print("Ignoring PYTHON, because .venv may hold your own work: move it away to get a new one.", file=sys.stderr)
        return None
    return python


def find_python() -> "Python | None":
    """Return the first supported Python that can create a virtual environment."""
    fallback = None
    for command in ("python3", f"python3.{SUPPORTED}", OWN_PYTHON):
        python = inspect_python(command)
        if python and python.minor == SUPPORTED and python.has_ensurepip:
            if not python.is_free_threaded:  # for which orjson would have to be compiled
                return python
            fallback = fallback or python
    return fallback


def download_python() -> Python:
    own = inspect_python(OWN_PYTHON)
    if not own or own.minor < OLDEST_INSTALLER:
        sys.exit(f"This Python is too old to download a newer one: install {SUPPORTED_TEXT}.")
    create_venv(own)  # for its pip, which the system may lack
    print(f"Found no {SUPPORTED_TEXT}. Downloading it from conda-forge into .venv.", flush=True)
    # Python has its folder built in, so it is installed in place. An earlier one may be incomplete, or have been moved.
    prefix = DOWNLOADS / f"python3.{SUPPORTED}"  # an older download may be running this script
    shutil.rmtree(prefix, ignore_errors=True)
    try:
        conda_forge.install(f"python=3.{SUPPORTED}", prefix, VENV_PYTHON)
    except OSError:
        sys.exit(f"Python could not be downloaded: check your network, or install {SUPPORTED_TEXT}.")
    return Python(str(prefix / "bin" / "python3"), SUPPORTED, has_ensurepip=True, is_free_threaded=False)


def is_venv_usable(requested: "Python | None" = None) -> bool:
    """An update of the system may have removed the Python of .venv, or replaced it with another version."""
    python = inspect_python(VENV_PYTHON)
    if not python or python.minor != SUPPORTED or (requested and requested.path != python.path):
        return False
    # `python -m venv` writes the script last.
    is_finished = (VENV / "bin" / "activate").exists() or (VENV / "conda-meta").exists()
    return is_finished and any(VENV.glob(f"lib/python3.{python.minor}*/site-packages"))


def is_venv_ours() -> bool:
    """Return whether make may empty .venv."""
    return not VENV.is_symlink() and (MARKER.exists() or not any(VENV.glob("*")))


def is_venv_in_use() -> bool:
    """A running system locks pyvenv.cfg."""
    try:
        with (VENV / "pyvenv.cfg").open("r+") as file:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except FileNotFoundError:
        return False
    except BlockingIOError:
        return True
    return False


def create_venv(python: Python) -> None:
    """Replace the virtual environment. Downloaded programs stay."""
    if not python.has_ensurepip:
        remedy = f"on Debian and Ubuntu, install python3.{python.minor}-venv"
        sys.exit(f"{python.path} cannot create virtual environments: {remedy}.")
    for path in sorted(set(VENV.iterdir()) - {DOWNLOADS, MUTEX, MARKER}):  # bin first: a remainder must not look usable
        if path.is_dir() and not path.is_symlink():
            shutil.rmtree(path)
        else:
            path.unlink()
    if subprocess.call([python.path, "-m", "venv", str(VENV)]):
        sys.exit(f"{python.path} could not create .venv: fix the error above, or set PYTHON to another Python.")


def is_installed(name: str) -> bool:
    """Another tool, such as `uv sync`, may have removed packages since the installation."""
    stamp, lock_file = VENV / name, Path(f"{name}.lock")
    if not stamp.exists() or stamp.stat().st_mtime < lock_file.stat().st_mtime:
        return False
    installed = {package for dist_info, package in find_packages().items() if is_complete(dist_info)}
    return all(package in installed for package, condition in parse_lock_file(lock_file).items() if not condition)


def parse_lock_file(path: Path) -> "dict[str, str]":
    """Return the name of each package, with its environment marker or an empty string."""
    return dict(re.findall(r"^([\w-]+)==\S+(?: ; (.*))?", path.read_text(), re.MULTILINE))


def find_packages() -> "dict[Path, str]":
    """Return the metadata folder of each package in .venv, with its name as the lock files spell it."""
    folders = VENV.glob("lib/*/site-packages/*.dist-info")
    return {folder: re.sub("[._]", "-", folder.name.partition("-")[0].lower()) for folder in folders}


def is_complete(dist_info: Path) -> bool:
    """Return whether pip has finished a package. It writes this file last, but does not check it after a Ctrl-C."""
    return (dist_info / "INSTALLER").exists()


def install_packages(name: str) -> None:
    lock_file = Path(f"{name}.lock")
    locked = parse_lock_file(lock_file)
    print(f"Installing the {len(locked)} packages of {lock_file} into .venv, which may take a minute.", flush=True)
    for dist_info, package in find_packages().items():
        if package in (*locked, "pip") and not is_complete(dist_info):
            shutil.rmtree(dist_info, ignore_errors=True)  # conda links a second path to it
    has_pip = "pip" in find_packages().values()
    if not has_pip and subprocess.call([VENV_PYTHON, "-m", "ensurepip"], stdout=subprocess.DEVNULL):
        sys.exit(".venv has no pip: install it there, for example with `uv pip install pip`, and try again.")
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
