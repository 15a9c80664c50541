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


def get_or_install_valkey() -> str:
    """Return the path of Valkey."""
    # Increase the minimum version with each release of W2Meet, so that an upgrade downloads a new Valkey.
    return get_or_install("valkey-server", "valkey-server>=9.0.3,<10")


def get_or_install(program: str, package: str) -> str:
    """Return the path of a program. The first call downloads its package, or raises OSError."""
    prefix = INSTALL_DIR / package
    if not prefix.exists():
        print(f"Downloading {program} from conda-forge.", flush=True)
        INSTALL_DIR.mkdir(exist_ok=True)
        with tempfile.TemporaryDirectory(dir=INSTALL_DIR) as temp_dir:
            # The installer is larger than what it installs, so it is deleted afterwards.
            tools = f"{temp_dir}/tools"
            options = ["--quiet", "--disable-pip-version-check", "--no-deps", "--require-hashes", "--retries=1"]
            _run_python("-m", "pip", "install", *options, f"--requirement={INSTALLER_LOCK}", f"--target={tools}")
            _run_python(__file__, package, temp_dir, PYTHONPATH=tools)
            with suppress(OSError):  # another process installed it first
                Path(temp_dir, "prefix").rename(prefix)
        for sibling in INSTALL_DIR.glob(f"{re.split('[<>=]', package)[0]}[<>=]*"):
            if sibling != prefix:  # an earlier version
                shutil.rmtree(sibling, ignore_errors=True)
    return str(prefix / "bin" / program)


def _run_python(*arguments: str, **environment: str) -> None:
    if subprocess.run([sys.executable, "-P", *arguments], env=os.environ | environment, check=False).returncode:
        raise OSError("see the output above")


async def _install(package: str, temp_dir: Path) -> None:
    from rattler import Gateway, VirtualPackage, install, solve  # noqa: PLC0415  it is only installed for this subprocess

    cache = temp_dir / "cache"
    gateway = Gateway(cache_dir=cache)
    packages = await solve(["conda-forge"], [package], gateway, virtual_packages=VirtualPackage.detect())
    await install(packages, temp_dir / "prefix", cache, show_progress=False)


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    sys.tracebacklimit = 0  # messages are enough
    asyncio.run(_install(sys.argv[1], Path(sys.argv[2])))
    os._exit(0)  # threads of rattler may still run. A normal exit could then crash the interpreter
