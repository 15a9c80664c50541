"""Choose a Redis or Valkey executable that can read the existing data."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

from compose.launcher import conda_forge
from compose.launcher.config import COMPOSE_DIR, HOST

Version = tuple[int, int]

# The first Valkey with the option `--rdb-version-check relaxed`.
RELAXED_VALKEY = (8, 1)
# An RDB file starts with the version of its format. Redis 7.2 introduced format 11, and Redis 7.4 format 12.
REDIS_7_2_HEADER = b"REDIS0011"
REDIS_7_4_HEADER = b"REDIS0012"


class ServerInfo(NamedTuple):
    """What an executable reports about itself. `product` is "Redis", "Valkey", or empty if it is neither."""

    product: str
    version: Version


def build_redis_command(port: int, data_dir: Path) -> list[str]:
    _validate_restore_finished(data_dir)
    executable = find_redis_server(data_dir)
    command = [executable, str(COMPOSE_DIR / "redis.conf"), "--bind", HOST, "--port", str(port), "--dir", str(data_dir)]
    server = get_server_info(executable)
    if server.product == "Valkey" and server.version >= RELAXED_VALKEY:
        # W2Meet uses no feature of Redis 7.4 or later, so Valkey can read data that they wrote.
        command += ["--rdb-version-check", "relaxed"]
    return command


def format_password_config(password: str) -> str:
    """Return the line of configuration that sets this password. An empty password means that none is required."""
    escaped = "".join(f"\\x{byte:02x}" for byte in os.fsencode(password))
    return f'requirepass "{escaped}"\n'


def find_redis_server(data_dir: Path) -> str:
    """Return a server on the PATH that can read the data. If there is none, install Valkey from conda-forge."""
    min_versions = _get_min_versions(data_dir)
    for name in ("redis-server", "valkey-server"):
        if executable := shutil.which(name):
            server = get_server_info(executable)
            if server.product in min_versions and server.version >= min_versions[server.product]:
                return executable
    try:
        return conda_forge.get_or_install_valkey()
    except OSError as exc:
        required = " or ".join(f"{product} {major}.{minor}" for product, (major, minor) in min_versions.items())
        remedy = f"install {required} or newer yourself, on a Mac with `brew install valkey`"
        sys.exit(f"Valkey cannot be installed from conda-forge: {exc}\nTo start without it, {remedy}.")


def get_server_info(executable: str) -> ServerInfo:
    output = subprocess.run([executable, "--version"], capture_output=True, text=True, check=False).stdout
    # Valkey 7.2 does not name itself: its line starts with "Server v=".
    match = re.search(r"(?:(Redis|Valkey) server|^Server) v=(\d+)\.(\d+)", output, re.MULTILINE)
    if not match:
        return ServerInfo("", (0, 0))
    return ServerInfo(match[1] or "Valkey", (int(match[2]), int(match[3])))


def _validate_restore_finished(data_dir: Path) -> None:
    """Exit if a restore was killed after it had moved the previous data away. Redis would start without any."""
    unpacked = next(data_dir.glob("tmp-redis-data-*/appendonly*"), None)
    if unpacked and not any(data_dir.glob("appendonly*")):
        sys.exit(
            f"A restore or repair did not finish. Run `w2meet restore` with a backup, or with a folder replaced-... in "
            f"{data_dir}. To start without data, delete {unpacked.parent}."
        )


def _get_min_versions(data_dir: Path) -> dict[str, Version]:
    """Return the oldest version of each product that can read the data. Older ones may start with an empty database."""
    header = _read_snapshot_header(data_dir)
    if header.startswith(b"VALKEY"):
        return {"Valkey": (9, 0)}
    if header >= REDIS_7_4_HEADER and (writer := re.search(rb"redis-ver\D(\d+)\.(\d+)", header)):
        return {"Redis": (int(writer[1]), int(writer[2])), "Valkey": RELAXED_VALKEY}
    if header >= REDIS_7_2_HEADER:
        min_redis = (7, 2)
    elif (data_dir / "appendonlydir").exists():
        # Redis 6.2 ignores this directory. Until the first rewrite, it may hold a file of 6.2 that Redis 7 moved there.
        min_redis = (7, 0)
    else:
        min_redis = (6, 2)
    return {"Redis": min_redis, "Valkey": (7, 2)}


def _read_snapshot_header(data_dir: Path) -> bytes:
    """Return the first bytes of the RDB file with the newest format, or no bytes if there is none."""
    header = b""
    for path in data_dir.glob("appendonlydir/*.base.rdb"):
        with path.open("rb") as snapshot:
            header = max(header, snapshot.read(64))
    return header
