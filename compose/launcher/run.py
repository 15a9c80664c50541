"""Run the whole system on this machine, without containers. `make run` and `w2meet run` call it."""

import fcntl
import json
import os
import shlex
import sys
import threading
import time
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, suppress
from functools import partial
from http import HTTPStatus
from pathlib import Path

import requests

from common.config import env
from common.config.optional_apps import is_enabled
from common.config.redis_url import parse_redis_url
from compose.launcher import config
from compose.launcher.checks import check_ports, check_redis, find_free_port
from compose.launcher.config import COMPOSE_DIR, HOST, REDIS, ROOT, env_name
from compose.launcher.data_dir import (
    OTHERS,
    TOKENS_MARK_FILE,
    delete_unfinished_rewrites,
    get_data_dir,
    get_or_create_calendar_key,
    get_or_create_redis_password,
    is_marked_for_tokens,
    lock_data_dir,
    restrict_redis_files,
)
from compose.launcher.redis_server import build_redis_command, format_password_config
from compose.launcher.shared_settings import get_last_redis_port, share_settings, validate_settings_file
from compose.launcher.supervisor import Program, Supervisor

WORKER = "calendar-reader"
STARTUP_TIMEOUT_SECONDS = 60
FIRST_TOKEN_ARGUMENTS = (
    "user-service create_token admin@example.org --new-user Admin "  # noqa: S105  not a secret
    "--scope self --scope freebusy:read --scope users:read --scope users:write"
)
HEALTH_TIMEOUT_SECONDS = 3
MARKED_MESSAGE = (
    "ACCESS is token, as in the last start with this data. "
    "To make every caller an administrator, start once with ACCESS=open."
)


def main() -> None:
    """Run Redis, the three services and the worker until Ctrl-C or SIGTERM."""
    os.environ.pop("DJANGO_SETTINGS_MODULE", None)  # each service has its own
    env.integer("WEB_CONCURRENCY", 2)  # validate it here: gunicorn's error would not name the variable
    ports = {service: env.port(env_name(service, "PORT"), default) for service, default in config.SERVICES.items()}
    publish_address = config.get_publish_address(env.DEFAULT_PUBLISH_ADDRESS)
    config.configure_urls(ports, publish_address)
    hosts = list(dict.fromkeys([HOST, publish_address]))

    with ExitStack() as stack:
        programs = []
        locks = []
        with suppress(OSError):  # make does not replace a virtual environment while this file is locked
            venv_config = stack.enter_context(Path(sys.prefix, "pyvenv.cfg").open())
            fcntl.flock(venv_config, fcntl.LOCK_SH)
            locks.append(venv_config.fileno())
        if redis_url := os.environ.get("REDIS_URL"):
            check_ports(ports, hosts)
            _choose_access(is_marked=check_redis(redis_url, env.string("REDIS_PASSWORD", "")))
            stack.enter_context(share_settings(ports))
            address = parse_redis_url(redis_url)
            data_location = f"Redis at {address.format_address()}, database {address.database}"
        else:
            validate_settings_file()
            data_location = str(get_data_dir())
            locks.append(stack.enter_context(lock_data_dir(get_data_dir(), suggest_other=True)))
            _choose_access(is_marked=is_marked_for_tokens(get_data_dir()))
            programs.append(_prepare_local_redis(stack, ports, hosts))
        programs += [_build_service(service, port, hosts) for service, port in ports.items()]
        if is_enabled("calendars"):
            programs.append(_build_worker())

        os.chdir(ROOT)  # Python looks for packages in the current directory first
        supervisor = Supervisor(is_verbose=env.string("LOG_LEVEL", "").upper() == "DEBUG", pass_fds=locks)

        def finish_start() -> None:
            if not _wait_until_healthy(supervisor, ports):
                return
            if not redis_url and not _needs_tokens():  # only now, so that a failed start keeps the mark
                (get_data_dir() / TOKENS_MARK_FILE).unlink(missing_ok=True)
            _announce(supervisor, ports, data_location)

        threading.Thread(target=finish_start, daemon=True).start()
        sys.exit(supervisor.run(programs))


def build_gunicorn_command(service: str, *urls: str) -> list[str]:
    """Return the command that serves a service at these URLs."""
    binds = [f"--bind={url.removeprefix('http://')}" for url in urls]
    application = f"{config.package_name(service)}.wsgi"
    return [sys.executable, "-m", "gunicorn", f"--config={COMPOSE_DIR / 'gunicorn.conf.py'}", *binds, application]


def _choose_access(*, is_marked: bool) -> None:
    """Export ACCESS if it is `token`. Otherwise it stays as it is, because `open` lifts checks that the default has."""
    if is_marked and not env.string("ACCESS", ""):
        print(MARKED_MESSAGE, flush=True)
        os.environ["ACCESS"] = "token"
    elif _needs_tokens():  # for commands, which do not get PUBLISH_ADDRESS
        os.environ["ACCESS"] = "token"


def _needs_tokens() -> bool:
    return env.access_mode("ACCESS") == "token"


def _prepare_local_redis(stack: ExitStack, service_ports: Mapping[str, int], hosts: Sequence[str]) -> Program:
    """Point the services to a local Redis, share their settings until `stack` closes, and return that Redis."""
    port = _choose_redis_port()
    all_ports = {**service_ports, REDIS: port}
    check_ports(all_ports, hosts)
    data_dir = get_data_dir()
    if _needs_tokens():
        (data_dir / TOKENS_MARK_FILE).touch(mode=0o600)
        if not env.string("REDIS_PASSWORD", ""):  # any account of this machine can connect to Redis
            os.environ["REDIS_PASSWORD"] = get_or_create_redis_password(data_dir)
    if not env.boolean("PRODUCTION", default=False):
        config.set_default("CALENDAR_KEYS", get_or_create_calendar_key(data_dir))
    os.environ["REDIS_URL"] = f"redis://{HOST}:{port}/0"
    stack.enter_context(share_settings(all_ports))
    command = [*build_redis_command(port, data_dir), "-"]  # read more configuration from standard input
    restrict_redis_files(data_dir)
    advice = "If its append-only file is damaged, run `w2meet repair`, or restore a backup."
    return Program(
        REDIS,
        f"{REDIS} ({HOST}:{port})",
        command,
        input=format_password_config(env.string("REDIS_PASSWORD", "")),
        captures_output=True,
        advice=advice,
        umask=OTHERS,
        prepare=partial(delete_unfinished_rewrites, data_dir),
    )


def _choose_redis_port() -> int:
    variable = env_name(REDIS, "PORT")
    if env.string(variable, ""):
        return env.port(variable, config.REDIS_PORT)
    port = find_free_port([config.REDIS_PORT, get_last_redis_port()])
    if port != config.REDIS_PORT:
        print(f"Port {config.REDIS_PORT} is in use, so the Redis of W2Meet uses port {port}.")
        print(f"w2meet commands find it there. A plain manage.py needs {variable}={port}.", flush=True)
    return port


def _build_service(service: str, port: int, hosts: Sequence[str]) -> Program:
    urls = [f"http://{host}:{port}" for host in hosts]
    return Program(service, f"{service} ({HOST}:{port})", build_gunicorn_command(service, *urls))


def _build_worker() -> Program:
    return Program(WORKER, WORKER, [sys.executable, str(ROOT / "user_service" / "manage.py"), "run_worker"])


def _wait_until_healthy(supervisor: Supervisor, ports: Mapping[str, int]) -> bool:
    """Return True once all services are healthy. If that takes too long, stop the system, and return False."""
    deadline = time.monotonic() + STARTUP_TIMEOUT_SECONDS
    for service, port in ports.items():
        while error := _fetch_health_error(f"http://{HOST}:{port}"):
            if access_error := _find_access_error(error):
                supervisor.abort(access_error)
                return False
            if time.monotonic() > deadline:
                supervisor.abort(f"{service} was not healthy after {STARTUP_TIMEOUT_SECONDS} s: {error}")
                return False
            time.sleep(0.05)
    return True


def _announce(supervisor: Supervisor, ports: Mapping[str, int], data_location: str) -> None:
    addresses = " ".join(f"{service} http://{HOST}:{port}" for service, port in ports.items())
    public_url = os.environ[env_name("user-service", "PUBLIC_URL")]
    links = [f"Open the browsable API: {public_url}/?format=api", f"API documentation: {public_url}/docs"]
    if is_enabled("pages"):
        links.append(f"Web pages: {public_url}/start")
    if _needs_tokens():
        # In a checkout, argv[0] is a module, which a script beside this Python has started.
        program = sys.argv[0] if sys.argv[0].endswith("w2meet") else str(Path(sys.executable).with_name("w2meet"))
        command = f"{shlex.quote(program)} {FIRST_TOKEN_ARGUMENTS}"
        links += [f"Create the first token: {command}", f"Log in with it: {public_url}/login"]
    elif env.is_published():
        links.append("Warning: this system is published, and ACCESS=open makes every caller an administrator.")
    supervisor.announce(f"ready: {addresses}", *links, f"Data: {data_location}")


def _fetch_health_error(url: str) -> str | None:
    """Return why a service or one of its dependencies is unhealthy, or None if all are healthy."""
    with requests.Session() as session:
        session.trust_env = False  # never use a proxy for this machine
        try:
            response = session.get(f"{url}/health", timeout=HEALTH_TIMEOUT_SECONDS)
        except requests.RequestException as exc:
            return str(exc)
    return None if response.status_code == HTTPStatus.OK else response.text


def _find_access_error(health_error: str) -> str | None:
    """Return the message if user-service reports that it refuses marked data. No waiting would end that."""
    with suppress(ValueError, LookupError):  # it is no health report, or that of another service
        status = json.loads(health_error)["dependencies"][REDIS]
        if status["code"] == "access-not-set":
            return str(status["error"])
    return None
