"""The data directory: Redis's files, generated secrets, the mark of a system with tokens, and a lock file."""

import fcntl
import os
import secrets
import shlex
import stat
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from compose.launcher.config import ROOT

LOCK_FILE = "lock"
CALENDAR_KEY_FILE = "calendar-key"
REDIS_PASSWORD_FILE = "redis-password"  # noqa: S105  not a secret
TOKENS_MARK_FILE = "needs-tokens"  # empty. `compose/redis-data` puts it into backups
OTHERS = stat.S_IRWXG | stat.S_IRWXO  # the permissions of everyone but the owner


def get_data_dir() -> Path:
    """Return DATA_DIR. The default is `.data` in a checkout, and a directory in the user's home otherwise."""
    if directory := os.environ.get("DATA_DIR"):
        return Path(directory).resolve()
    if (ROOT / "pyproject.toml").exists():
        return ROOT / ".data"
    data_home = os.environ.get("XDG_DATA_HOME") or Path.home() / ".local" / "share"
    return Path(data_home).resolve() / "w2meet"


def create_data_dir(directory: Path) -> None:
    """Create a directory that only its owner can open. An existing one keeps its mode: it may have other uses."""
    directory.mkdir(mode=stat.S_IRWXU, parents=True, exist_ok=True)


def is_marked_for_tokens(directory: Path) -> bool:
    """Return whether the data has been served with ACCESS=token, and not with ACCESS=open since."""
    return (directory / TOKENS_MARK_FILE).exists()


def restrict_redis_files(directory: Path) -> None:
    """Let only their owner access the existing files of Redis."""
    for path in [*directory.glob("appendonly*"), *directory.glob("appendonlydir/*")]:
        _restrict(path)


def delete_unfinished_rewrites(directory: Path) -> None:
    """Delete the copies of the data that Redis leaves if it crashes in a rewrite. No deletion would reach them."""
    for path in directory.glob("temp-rewriteaof-*.aof"):
        with suppress(OSError):  # Redis reports a folder that it cannot write
            path.unlink()


@contextmanager
def lock_data_dir(directory: Path, *, suggest_other: bool = False) -> Iterator[int]:
    """Create the data directory and lock it: two Redis servers in one directory would corrupt the data.

    Yield the file descriptor of the lock. Processes that inherit it keep the lock, even if this one is killed.
    With `suggest_other`, the error for a directory that is in use also offers to choose another one.
    """
    other_folder = "DATA_DIR to use another folder"
    in_use = f"Another W2Meet uses the data in {directory}."
    alternative = f", or set {other_folder}" if suggest_other else ""
    # This also finds a Redis without the lock: one that was started by hand.
    if pids := _find_writers(directory):
        sys.exit(f"{in_use} Stop it with `kill {' '.join(map(str, pids))}`{alternative}.")
    lock_path = directory / LOCK_FILE
    try:
        create_data_dir(directory)
        lock_file = lock_path.open("a")
        fcntl.flock(lock_file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        sys.exit(f"{in_use} Stop it with `kill $(lsof -t {shlex.quote(str(lock_path))})`{alternative}.")
    except OSError as exc:
        sys.exit(f"Cannot store data in {directory}: {exc.strerror}. Set {other_folder}.")
    with lock_file:
        yield lock_file.fileno()


def _find_writers(directory: Path) -> list[int]:
    """Return the processes that write the lock file or an append-only file, without their children. It needs /proc."""
    resolved = directory.resolve()
    paths = {resolved / name for name in (LOCK_FILE, "appendonlydir", "appendonly.aof")}  # the last is Redis 6.2's
    parent_pids = {}
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):  # it has ended, or belongs to another user
            if any(file in paths or file.parent in paths for file in _list_written_files(process)):
                _state, parent_pid, *_ = (process / "stat").read_bytes().rpartition(b")")[2].split()
                parent_pids[int(process.name)] = int(parent_pid)
    return sorted(pid for pid, parent_pid in parent_pids.items() if parent_pid not in parent_pids)


def _list_written_files(process: Path) -> Iterator[Path]:
    for descriptor in (process / "fd").iterdir():
        with suppress(FileNotFoundError):  # it has just been closed
            if descriptor.lstat().st_mode & stat.S_IWUSR:
                yield descriptor.readlink()


def get_or_create_calendar_key(directory: Path) -> str:
    """Return the key that encrypts the URLs and passwords of calendars."""
    new_key = f"{secrets.token_urlsafe(32)}="  # a Fernet key: 32 bytes in URL-safe base64, with padding
    return _get_or_create_secret(directory / CALENDAR_KEY_FILE, new_key)


def get_or_create_redis_password(directory: Path) -> str:
    return _get_or_create_secret(directory / REDIS_PASSWORD_FILE, secrets.token_hex(24))


def _get_or_create_secret(path: Path, new_secret: str) -> str:
    """Return the secret in a file that only its owner can read."""
    path.touch(mode=0o600)
    _restrict(path)  # a copy of the folder may have lost the mode
    if secret := path.read_text().strip():
        return secret
    path.write_text(new_secret)
    return new_secret


def _restrict(path: Path) -> None:
    with suppress(OSError):  # it belongs to another user, or the file system has no modes
        path.chmod(path.stat().st_mode & ~OTHERS)
