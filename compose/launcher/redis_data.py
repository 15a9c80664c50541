"""`w2meet backup`, `restore` and `repair`: run the script `compose/redis-data` on the data directory."""

import os
import shlex
import signal
import subprocess
import sys
from contextlib import nullcontext, redirect_stdout
from pathlib import Path

from compose.launcher.config import COMPOSE_DIR
from compose.launcher.data_dir import LOCK_FILE, get_data_dir, lock_data_dir
from compose.launcher.redis_server import build_redis_command


def run_script(command: str, *arguments: str) -> int:
    """Return the exit code of the script. Only a backup may run beside W2Meet."""
    if os.environ.get("REDIS_URL"):
        sys.exit(f"REDIS_URL is set. Use the tools of that Redis, or unset it to run {command} on the data folder.")
    data_dir = get_data_dir()
    if command != "restore" and not data_dir.is_dir():
        sys.exit(f"There is no data in {data_dir}. Set DATA_DIR to the data folder.")
    changes_data = command != "backup"
    if changes_data:
        _validate_owner(data_dir)

    environment = os.environ | {"DATA_DIR": str(data_dir), "W2MEET_PYTHON": sys.executable}
    words = ["sh", str(COMPOSE_DIR / "redis-data"), "--local", command, *arguments]
    with lock_data_dir(data_dir) if changes_data else nullcontext(), subprocess.Popen(words, env=environment) as script:
        for number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):  # keep the lock until the script has ended
            signal.signal(number, lambda received, _: script.send_signal(received))
        return script.wait()


def _validate_owner(data_dir: Path) -> None:
    """Reject `sudo` on the data of another user. The lock file belongs to the user who runs W2Meet."""
    lock_file = data_dir / LOCK_FILE
    path = lock_file if lock_file.exists() else data_dir
    if path.exists() and path.stat().st_uid not in (0, os.geteuid()):
        sys.exit(f"Run this command as the owner of {path}. Otherwise, Redis could not open the new files.")


def _print_server() -> None:
    """Tell the script how the launcher would start Redis on the data in the current directory."""
    with redirect_stdout(sys.stderr):  # a download prints a message
        server, *options = build_redis_command(0, Path.cwd())
    relaxed = "--rdb-version-check relaxed" if "--rdb-version-check" in options else ""
    print(f"server={shlex.quote(server)} options={shlex.quote(relaxed)}")


if __name__ == "__main__":
    _print_server()
