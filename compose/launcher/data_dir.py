"""The data directory: Redis's files, the encryption key for calendars, and a lock file."""

import fcntl
import os
import secrets
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from compose.launcher.config import ROOT

LOCK_FILE = "lock"
CALENDAR_KEY_FILE = "calendar-key"


def get_data_dir() -> Path:
    """Return DATA_DIR. The default is `.data` in a checkout, and a directory in the user's home otherwise."""
    if directory := os.environ.get("DATA_DIR"):
        return Path(directory).resolve()
    if (ROOT / "pyproject.toml").exists():
        return ROOT / ".data"
    data_home = os.environ.get("XDG_DATA_HOME") or Path.home() / ".local" / "share"
    return Path(data_home).resolve() / "w2meet"


@contextmanager
def lock_data_dir(directory: Path) -> Iterator[None]:
    """Create the data directory and lock it: two Redis servers in one directory would corrupt the data."""
    try:
        directory.mkdir(parents=True, exist_ok=True)
        lock_file = (directory / LOCK_FILE).open("a")
        fcntl.flock(lock_file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        sys.exit(f"Another W2Meet uses the data in {directory}. Set DATA_DIR to use another folder.")
    except OSError as exc:
        sys.exit(f"Cannot store data in {directory}: {exc.strerror}. Set DATA_DIR to use another folder.")
    with lock_file:
        yield


def get_or_create_calendar_key(directory: Path) -> str:
    """Return the key that encrypts the URLs and passwords of calendars."""
    path = directory / CALENDAR_KEY_FILE
    path.touch(mode=0o600)
    key = path.read_text().strip()
    if not key:
        key = f"{secrets.token_urlsafe(32)}="  # a Fernet key: 32 bytes in URL-safe base64, with padding
        path.write_text(key)
    return key
