"""Share the settings of a running system with management commands, through a private file in the data directory."""

import fcntl
import hashlib
import json
import os
import re
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path
from tempfile import NamedTemporaryFile

from common.config import env
from compose.launcher import config
from compose.launcher.config import REDIS, ROOT, SERVICES, env_name, set_default
from compose.launcher.data_dir import LOCK_FILE, create_data_dir, get_data_dir

_REDIS_URL = env_name(REDIS, "URL")
_REDIS_PORT = env_name(REDIS, "PORT")
_VARIABLE_IN_SETTINGS = re.compile(r'\benv\.\w+\(\s*"(\w+)"')
# Variables that no settings module names literally.
_OTHER_VARIABLES = {"ADDITIONS", "REQUESTS_CA_BUNDLE", *(env_name(service, "PUBLIC_URL") for service in SERVICES)}
# A command logs as its own environment says, so that the level of the services cannot hide its audit entries.
# It derives the internal URLs from the ports, so that a port in its own environment takes effect.
_UNSHARED_VARIABLES = {"LOG_LEVEL", "LOG_FORMAT", _REDIS_URL, *(env_name(service, "URL") for service in SERVICES)}


def find_shared_variables() -> set[str]:
    """Return the names of the variables to share. The rest of the environment may hold secrets of other programs.

    This reads the source of the settings modules. Importing them would cost the launcher 10 MB of memory.
    """
    names = set(_OTHER_VARIABLES)
    for package in ("common", *map(config.package_name, SERVICES)):
        for module in (ROOT / package).rglob("settings.py"):
            names.update(_VARIABLE_IN_SETTINGS.findall(module.read_text(encoding="utf-8")))
    return names - _UNSHARED_VARIABLES


@contextmanager
def share_settings(ports: Mapping[str, int]) -> Iterator[None]:
    """Offer the ports and the current settings to commands until the block ends.

    `ports` includes Redis only if the launcher starts it. That port stays in the file afterwards, for the next start.
    """
    settings = {name: os.environ[name] for name in sorted(find_shared_variables()) if name in os.environ}
    settings.update({env_name(service, "PORT"): str(port) for service, port in ports.items()})
    external_redis_url = "" if REDIS in ports else env.string(_REDIS_URL, "")
    try:
        path = _get_path(external_redis_url)
        _write_privately(path, json.dumps(settings, indent=2))
    except (OSError, RuntimeError) as exc:  # a system with an external Redis can run without a data directory
        print(f"Commands will not find the settings of this system: {exc}. Set DATA_DIR.", file=sys.stderr)
        yield
        return
    try:
        yield
    finally:
        if _read_settings(external_redis_url) == settings:  # or another system on the same Redis has replaced them
            if REDIS in ports:
                path.write_text(json.dumps({_REDIS_PORT: settings[_REDIS_PORT]}))  # in place: the disk may be full
            else:
                path.unlink(missing_ok=True)


def validate_settings_file() -> None:
    """Exit if a system with its own Redis would overwrite a file of another program."""
    try:
        _load_settings("")
    except (OSError, ValueError) as exc:
        sys.exit(f"Cannot use {_get_path('')}: {exc}. Move it away, or set DATA_DIR to another folder.")


def validate_running() -> None:
    """Exit if a command would use a Redis that nobody has named. Its port may belong to another program."""
    if env.string(_REDIS_URL, "") or env.string(_REDIS_PORT, "") or _is_running():
        return
    remedy = f"Start it with `make run` or `w2meet run`. To use another Redis, set {_REDIS_URL} or {_REDIS_PORT}."
    sys.exit(f"No W2Meet is running with the data in {get_data_dir()}. {remedy}")


def _is_running() -> bool:
    """Return whether the launcher runs Redis in the data directory. A crash leaves its settings, but not its lock."""
    if _read_settings("").keys() <= {_REDIS_PORT}:
        return False
    with suppress(OSError), (get_data_dir() / LOCK_FILE).open() as lock_file:
        try:
            fcntl.flock(lock_file, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
    return False


def get_last_redis_port() -> int:
    """Return the port on which the launcher has last started Redis in the data directory, or else the default."""
    return int(_read_settings("").get(_REDIS_PORT, config.REDIS_PORT))


def use_shared_settings() -> None:
    """Export the settings of the running system whose Redis this command uses. Existing variables win."""
    redis_url = env.string(_REDIS_URL, "")
    settings = _read_settings(redis_url)
    if redis_url and not settings:
        settings = _read_settings("")
    if _REDIS_PORT in settings and not _uses_local_redis(settings[_REDIS_PORT]):
        # The password and the keys of this system are not meant for another Redis.
        settings = {name: value for name, value in settings.items() if name.endswith("_PORT")}
    for name, value in settings.items():
        set_default(name, value)
    port = env.string(env_name("user-service", "PORT"), "")
    if port.isdecimal():  # for the links that commands print
        set_default(env_name("user-service", "PUBLIC_URL"), f"http://localhost:{port}")


def _uses_local_redis(port: str) -> bool:
    """Return whether this process would connect to the Redis that the launcher has started on this port."""
    if url := env.string(_REDIS_URL, ""):
        return url.removesuffix("/0") in (f"redis://{config.HOST}:{port}", f"redis://localhost:{port}")
    return env.string(_REDIS_PORT, port) == port


def _get_path(external_redis_url: str) -> Path:
    """Return the file of a system. Systems with different external Redis servers can have the same data directory."""
    if not external_redis_url:
        return get_data_dir() / "settings.json"
    digest = hashlib.sha256(external_redis_url.encode()).hexdigest()
    return get_data_dir() / f"settings-{digest[:12]}.json"


def _write_privately(path: Path, text: str) -> None:
    """Replace a file atomically by one that only its owner can read."""
    create_data_dir(path.parent)
    with NamedTemporaryFile("w", dir=path.parent, delete=False) as file:
        file.write(text)
    Path(file.name).replace(path)


def _read_settings(external_redis_url: str) -> dict[str, str]:
    """Return the settings of a system, or {}. One that has stopped in order leaves at most the port of its Redis."""
    try:
        return _load_settings(external_redis_url)
    except (OSError, ValueError) as exc:
        print(f"Ignoring the settings of the running system in {_get_path(external_redis_url)}: {exc}", file=sys.stderr)
        return {}


def _load_settings(external_redis_url: str) -> dict[str, str]:
    """Raise OSError if the file is unreadable, and ValueError if it is another program's."""
    try:
        text = _get_path(external_redis_url).read_text()
    except FileNotFoundError, NotADirectoryError, RuntimeError:  # the last: there is no home directory
        return {}
    if not text:  # after a crash, or on a full disk
        return {}
    with suppress(ValueError):
        settings = json.loads(text)
        is_environment = isinstance(settings, dict) and all(isinstance(value, str) for value in settings.values())
        if is_environment and (env_name("user-service", "PORT") in settings or settings.keys() <= {_REDIS_PORT}):
            return dict(settings)
    raise ValueError("it is not a settings file of W2Meet")
