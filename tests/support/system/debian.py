"""Software from Debian's packages, unpacked into a folder instead of installed."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest

SECONDS = 120


def unpack(name: str, *packages: str) -> Path:
    """Download and unpack packages, unless they already exist. Skip the test if that is impossible."""
    # In /tmp, since servers that refuse to run as root have to read it.
    folder = Path(tempfile.gettempdir(), f"w2meet-tests-{os.getuid()}-{name}")
    if folder.exists():
        return folder
    if not shutil.which("apt-get"):
        pytest.skip(f"{name} comes from Debian, and this is no Debian")
    with tempfile.TemporaryDirectory(dir=folder.parent) as temp_dir:
        command = ["apt-get", "download", *packages]
        result = subprocess.run(command, cwd=temp_dir, capture_output=True, text=True, timeout=SECONDS, check=False)
        if result.returncode:
            pytest.skip(f"{name} cannot be downloaded: {result.stderr.strip().splitlines()[-1]}")
        root = Path(temp_dir, "root")
        for package in Path(temp_dir).glob("*.deb"):
            subprocess.run(["dpkg-deb", "-x", package, root], check=True)
        root.chmod(0o755)
        try:
            root.rename(folder)
        except OSError:  # a parallel test was faster
            assert folder.exists()
    return folder


def find_libraries(root: Path) -> str:
    """Return the LD_LIBRARY_PATH for programs in the folder."""
    return ":".join(str(folder) for place in ("usr/lib", "lib") for folder in (root / place).glob("*-linux-gnu*"))
