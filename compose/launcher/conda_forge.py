"""Install missing programs from conda-forge into the virtual environment, so that they are removed with it."""

import asyncio
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from contextlib import suppress
from pathlib import Path

INSTALL_DIR = Path(sys.prefix, "conda-forge")
INSTALLER_LOCK = Path(__file__).parents[1] / "installer.lock"
PIP_INSTALL = ("-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--no-deps", "--require-hashes")


def get_or_install_valkey() -> str:
    """Return the path of Valkey."""
    # Increase the minimum version with each release of W2Meet, so that an upgrade downloads a new Valkey.
    return get_or_install("valkey-server", "valkey-server>=9.0.3,<10")


def get_or_install(program: str, requirement: str) -> str:
    """Return the path of a program. The first call downloads its package, or raises OSError.

    `requirement` is a package name with an optional version range, such as `valkey-server>=9,<10`. It also names the
    installation directory, so changing the range causes a new download.
    """
    prefix = INSTALL_DIR / requirement
    if not prefix.exists():
        print(f"Downloading {program} from conda-forge.", flush=True)
        INSTALL_DIR.mkdir(exist_ok=True)
        with tempfile.TemporaryDirectory(dir=INSTALL_DIR) as temp_dir:
            install(requirement, Path(temp_dir, "prefix"), sys.executable)
            with suppress(OSError):  # another process installed it first
                Path(temp_dir, "prefix").rename(prefix)
        package_name = re.split("[<>=]", requirement)[0]
        for installation in INSTALL_DIR.glob(f"{package_name}[<>=]*"):
            if installation != prefix:  # an earlier version
                shutil.rmtree(installation, ignore_errors=True)
    return str(prefix / "bin" / program)


def install(requirement: str, prefix: Path, python: str) -> None:
    """Install a package into `prefix`, or raise OSError. The installer runs in `python`, which must have pip."""
    prefix.parent.mkdir(exist_ok=True)
    # The installer is larger than what it installs, so it is deleted afterwards.
    with tempfile.TemporaryDirectory(dir=prefix.parent) as temp_dir:
        get_installer = [*PIP_INSTALL, "--retries=1", f"--requirement={INSTALLER_LOCK}", f"--target={temp_dir}"]
        run_installer = [__file__, requirement, str(prefix), temp_dir]
        for arguments in (get_installer, run_installer):
            if subprocess.call([python, "-I", *arguments]):
                raise OSError("see the output above")


async def _run_installer(requirement: str, prefix: str, temp_dir: str) -> None:
    sys.path.insert(0, temp_dir)
    from rattler import Gateway, VirtualPackage, install, solve  # noqa: PLC0415  it is only installed for this subprocess

    cache = Path(temp_dir, "cache")
    gateway = Gateway(cache_dir=cache)
    packages = await solve(["conda-forge"], [requirement], gateway, virtual_packages=VirtualPackage.detect())
    await install(packages, prefix, cache, show_progress=False)


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    sys.tracebacklimit = 0  # messages are enough
    asyncio.run(_run_installer(*sys.argv[1:]))
    os._exit(0)  # threads of rattler may still run. A normal exit could then crash the interpreter
