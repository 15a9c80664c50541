"""Programs from conda-forge, for machines without them. They are in the Python environment, and removed with it."""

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

FOLDER = Path(sys.prefix, "conda-forge")
INSTALLER = Path(__file__).parents[1] / "installer.lock"


def find_valkey() -> str:
    """Return the path of a Valkey. Raise the version with each release: then an upgrade downloads the newest, too."""
    return find("valkey-server", "valkey-server>=9.0.3,<10")


def find(program: str, package: str) -> str:
    """Return the path of a program. The first call downloads its package, or raises OSError."""
    folder = FOLDER / package
    if not folder.exists():
        print(f"Downloading {program} from conda-forge.", flush=True)
        FOLDER.mkdir(exist_ok=True)
        with tempfile.TemporaryDirectory(dir=FOLDER) as unfinished:
            # The installer is larger than what it installs, so it does not stay.
            tools = f"{unfinished}/tools"
            options = ["--quiet", "--disable-pip-version-check", "--no-deps", "--require-hashes", "--retries=1"]
            _run_python("-m", "pip", "install", *options, f"--requirement={INSTALLER}", f"--target={tools}")
            _run_python(__file__, package, unfinished, PYTHONPATH=tools)
            with suppress(OSError):  # another start was faster
                Path(unfinished, "finished").rename(folder)
        for other in FOLDER.glob(f"{re.split('[<>=]', package)[0]}[<>=]*"):
            if other != folder:  # an earlier version
                shutil.rmtree(other, ignore_errors=True)
    return str(folder / "bin" / program)


def _run_python(*arguments: str, **environment: str) -> None:
    if subprocess.run([sys.executable, "-P", *arguments], env=os.environ | environment, check=False).returncode:
        raise OSError("the lines above say why")


async def _install(package: str, folder: Path) -> None:
    from rattler import Gateway, VirtualPackage, install, solve  # noqa: PLC0415  it is only there for this

    cache = folder / "cache"
    gateway, system = Gateway(cache_dir=cache), VirtualPackage.detect()
    packages = await solve(["conda-forge"], [package], gateway, virtual_packages=system)
    await install(packages, folder / "finished", cache, show_progress=False)


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    sys.tracebacklimit = 0  # messages are enough
    asyncio.run(_install(sys.argv[1], Path(sys.argv[2])))
    os._exit(0)  # threads of rattler may still run. At a usual end of Python, that can be a fatal error
