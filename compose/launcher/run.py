"""Run the whole system on this machine, without containers. `make run` and `w2meet run` call it."""

import errno
import fcntl
import os
import re
import secrets
import shutil
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Iterable
from contextlib import ExitStack, suppress
from ipaddress import ip_address
from pathlib import Path
from typing import IO
from urllib.parse import urlsplit

import redis
import requests
from django.core.exceptions import ImproperlyConfigured
from redis.connection import parse_url

from common import env
from common.optional_apps import get_optional_apps
from common.redis_url import STANDALONE, InvalidRedisURLError, parse_redis_url
from compose.launcher import conda_forge
from compose.launcher.supervisor import Part, Supervisor

COMPOSE = Path(__file__).resolve().parents[1]
ROOT = COMPOSE.parent
HOST = "127.0.0.1"
SERVICES = {"user-service": 8001, "availability-service": 8002, "suggestion-service": 8003}
REDIS, REDIS_PORT = "redis", 6379
READER = "calendar-reader"
START_SECONDS = 60
HEALTH_SECONDS = 3
LOCK = "lock"
REDIS_SECONDS = 3


def main() -> None:
    """Run Redis, the three services and the calendar reader until Ctrl-C or SIGTERM."""
    env.integer("WEB_CONCURRENCY", 2)  # gunicorn would not name the variable
    ports = {name: env.port(variable(name, "PORT"), default) for name, default in SERVICES.items()}
    urls = {name: f"http://{HOST}:{port}" for name, port in ports.items()}
    os.environ.update({variable(name, "URL"): url for name, url in urls.items()})
    address = read_address(HOST)
    set_defaults({variable(name, "PUBLIC_URL"): port for name, port in ports.items()}, address)
    hosts = list(dict.fromkeys([HOST, address]))
    parts = [
        Part(name, f"{name} ({HOST}:{port})", gunicorn(name, *(f"http://{host}:{port}" for host in hosts)))
        for name, port in ports.items()
    ]
    with ExitStack() as held:
        if redis_url := os.environ.get("REDIS_URL"):
            check_ports(ports, hosts)
            check_redis(redis_url, env.string("REDIS_PASSWORD", ""))
        else:
            port = env.port(variable(REDIS, "PORT"), REDIS_PORT)
            all_ports = ports | {REDIS: port}
            check_ports(all_ports, hosts)
            folder = data_folder()
            file = lock(folder, {variable(name, "PORT"): number for name, number in all_ports.items()})
            held.enter_context(file)
            held.callback(file.truncate, 0)
            if not env.boolean("PRODUCTION", default=False):
                set_default("CALENDAR_KEYS", calendar_key(folder))
            os.environ["REDIS_URL"] = f"redis://{HOST}:{port}/0"
            parts.insert(0, Part(REDIS, f"{REDIS} ({HOST}:{port})", redis_command(port, folder), prefix=True))
        if "user_service.contrib.calendars" in get_optional_apps("user_service"):
            command = [sys.executable, str(ROOT / "user_service" / "manage.py"), "read_calendars"]
            parts.append(Part(READER, READER, command))
        os.chdir(ROOT)  # Python looks for packages in the current folder first
        supervisor = Supervisor(is_verbose=env.string("LOG_LEVEL", "").upper() == "DEBUG")
        threading.Thread(target=announce, args=(supervisor, urls), daemon=True).start()
        sys.exit(supervisor.run(parts))


def check_ports(ports: dict[str, int], hosts: Iterable[str]) -> None:
    """Check that nothing else listens on the port of a service, at any of the hosts. Report all that are taken."""
    faults, variables = [], []
    with ExitStack() as held:
        for name, port in ports.items():
            for host in hosts:
                probe = held.enter_context(socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET))
                probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                try:
                    probe.bind((host.strip("[]"), port))
                    probe.listen()
                except OSError as error:
                    if error.errno == errno.EADDRNOTAVAIL:
                        sys.exit(f"PUBLISH_ADDRESS must be an address of this machine, not {host}.")
                    faults.append(f"{name} cannot use port {port} of {host}: {error.strerror}.")
                    variables.append(f"{name.replace('-', '_').upper()}_PORT")
    if faults:
        names = ", ".join(dict.fromkeys(variables))
        sys.exit("\n".join([*faults, f"Is W2Meet running already? To use other ports, set {names}."]))


def check_redis(url: str, password: str) -> None:
    """Check that a Redis answers at REDIS_URL. Never prints the whole URL, which may contain a password."""
    try:
        address = parse_redis_url(url)
        if address.kind == STANDALONE:
            options = parse_url(url) | {"socket_timeout": REDIS_SECONDS, "socket_connect_timeout": REDIS_SECONDS}
            if password:  # it wins over that of the URL, as in user-service
                options["password"] = password
            redis.Redis(connection_pool=redis.ConnectionPool(**options)).ping()
        elif not any(map(is_reachable, address.hosts)):
            sys.exit(f"REDIS_URL: none of {address.name()} can be reached.")
    except InvalidRedisURLError as error:
        sys.exit(f"REDIS_URL is not the address of a Redis: {error}.")
    except (ValueError, TypeError):
        sys.exit("REDIS_URL is not the address of a Redis: it has an unknown or malformed option.")
    except redis.RedisError as error:
        sys.exit(f"REDIS_URL: the Redis at {address.name()} cannot be used: {error}")


def is_reachable(host: tuple[str, int]) -> bool:
    try:
        socket.create_connection(host, timeout=REDIS_SECONDS).close()
    except OSError:
        return False
    return True


def lock(folder: Path, ports: dict[str, int]) -> IO[str]:
    """Create the data folder and lock it: two servers that write into one folder would destroy the data.

    While the system runs, the file has the variables of its ports, so that commands find it.
    """
    try:
        folder.mkdir(parents=True, exist_ok=True)
        file = (folder / LOCK).open("a")  # "w" would empty the file of a system that runs
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        (folder / LOCK).write_text("".join(f"{name}={port}\n" for name, port in ports.items()))
    except BlockingIOError:
        sys.exit(f"Another W2Meet uses the data in {folder}. Set DATA_DIR to use another folder.")
    except OSError as error:
        sys.exit(f"Cannot store data in {folder}: {error.strerror}. Set DATA_DIR to use another folder.")
    return file


def calendar_key(folder: Path) -> str:
    """Return the key that encrypts the addresses and passwords of calendars. The first start creates it."""
    file = folder / "calendar-key"
    file.touch(mode=0o600)
    key = file.read_text().strip()
    if not key:
        key = f"{secrets.token_urlsafe(32)}="
        file.write_text(key)
    return key


def read_address(default: str) -> str:
    """Return PUBLISH_ADDRESS, an address of this machine, as it is written in a URL."""
    value = env.string("PUBLISH_ADDRESS", default)
    try:
        address = ip_address(value)
    except ValueError:
        address = None
    if not address or address.is_unspecified:
        needed = "this machine's IP address in your network, such as 192.168.1.5"
        raise ImproperlyConfigured(f"PUBLISH_ADDRESS must be {needed}, not {value!r}.")
    return in_url(str(address))


def set_defaults(ports: dict[str, int], address: str) -> None:
    """Set the public URLs, which pages link to, unless they are set. Let the services accept their host names, too.

    `ports` has the port of each service under the variable of its public URL.
    """
    shown = "localhost" if address == "127.0.0.1" else address
    for name, port in ports.items():
        set_default(name, f"http://{shown}:{port}")
    hosts = [urlsplit(env.url(name)).hostname or "" for name in ports]
    known = ["localhost", "127.0.0.1", "[::1]", *map(in_url, hosts), *env.string_list("ALLOWED_HOSTS", "")]
    os.environ["ALLOWED_HOSTS"] = ",".join(dict.fromkeys(known))


def set_default(name: str, value: str) -> None:
    """Set a variable that is unset or empty."""
    if not env.string(name, ""):
        os.environ[name] = value


def in_url(host: str) -> str:
    """Return a host as it is written in a URL: IPv6 addresses stand in brackets."""
    return f"[{host}]" if ":" in host else host


def variable(name: str, what: str) -> str:
    """Return the name of an environment variable of a service, such as USER_SERVICE_PORT."""
    return f"{name.replace('-', '_').upper()}_{what}"


def module(service: str) -> str:
    return service.replace("-", "_")


def use_ports_of_running_system() -> None:
    """Set the ports of the system that uses the data folder, so that commands reach it. Variables that are set win."""
    with suppress(OSError, RuntimeError):  # there is no such file, or no home
        for name, port in re.findall(r"(\w+)=(\d+)", (data_folder() / LOCK).read_text()):
            set_default(name, port)


def data_folder() -> Path:
    """Return DATA_DIR or, without it, `.data` of a checkout; for an installed package, a folder in the user's home."""
    if folder := os.environ.get("DATA_DIR"):
        return Path(folder).resolve()
    if (ROOT / "pyproject.toml").exists():
        return ROOT / ".data"
    return Path(os.environ.get("XDG_DATA_HOME") or Path.home() / ".local" / "share").resolve() / "w2meet"


def gunicorn(name: str, *urls: str) -> list[str]:
    settings = str(COMPOSE / "gunicorn.conf.py")
    binds = [f"--bind={url.removeprefix('http://')}" for url in urls]
    return [sys.executable, "-m", "gunicorn", f"--config={settings}", *binds, f"{module(name)}.wsgi"]


def redis_command(port: int, folder: Path) -> list[str]:
    where = ["--bind", HOST, "--port", str(port), "--dir", str(folder)]
    server = redis_server(folder)
    # W2Meet uses nothing that is new in Redis 7.4 and later, so Valkey can read their data.
    more = ["--rdb-version-check", "relaxed"] if read_version(server) >= ("Valkey", 8, 1) else []
    command = [server, str(COMPOSE / "redis.conf"), *where, *more]
    password = env.string("REDIS_PASSWORD", "")
    return [*command, "--requirepass", password] if password else command


def redis_server(folder: Path) -> str:
    """Return the server on the PATH or, if there is none that can read the data, a Valkey from conda-forge."""
    readers = _find_readers(folder)
    for found in filter(None, map(shutil.which, ("redis-server", "valkey-server"))):
        name, *version = read_version(found)
        if name in readers and tuple(version) >= readers[name]:
            return found
    try:
        return conda_forge.find_valkey()
    except OSError as fault:
        needed = " or ".join(f"{name} {major}.{minor}" for name, (major, minor) in readers.items())
        remedy = f"install {needed} or newer yourself, on a Mac with `brew install valkey`"
        sys.exit(f"Valkey cannot be installed from conda-forge: {fault}\nTo start without it, {remedy}.")


def read_version(server: str) -> tuple[str, int, int]:
    """Return the name and version of a server, such as Redis, 7, 2."""
    output = subprocess.run([server, "--version"], capture_output=True, text=True, check=False).stdout
    found = re.search(r"(Redis|Valkey) server v=(\d+)\.(\d+)", output)
    return (found[1], int(found[2]), int(found[3])) if found else ("", 0, 0)


def _find_readers(folder: Path) -> dict[str, tuple[int, int]]:
    """Return the oldest versions that can read the data. Older ones may start without it."""
    begin = b""
    for file in folder.glob("appendonlydir/*.base.rdb"):
        with file.open("rb") as snapshot:
            begin = max(begin, snapshot.read(64))
    if begin.startswith(b"VALKEY"):
        return {"Valkey": (9, 0)}
    if begin >= b"REDIS0012" and (writer := re.search(rb"redis-ver\D(\d+)\.(\d+)", begin)):
        return {"Redis": (int(writer[1]), int(writer[2])), "Valkey": (8, 1)}  # with `--rdb-version-check relaxed`
    # Redis 6.2 does not look into this folder. Until it is large, it has the file of 6.2 that Redis 7 found.
    oldest = (7, 2) if begin >= b"REDIS0011" else (7, 0) if (folder / "appendonlydir").exists() else (6, 2)
    return {"Redis": oldest, "Valkey": (7, 2)}


def announce(supervisor: Supervisor, urls: dict[str, str]) -> None:
    """Print the addresses when all services are healthy. Stop everything if one is not in time."""
    until = time.monotonic() + START_SECONDS
    for name, url in urls.items():
        while fault := find_fault(url):
            if time.monotonic() > until:
                supervisor.events.put(f"{name} was not healthy after {START_SECONDS} s: {fault}")
                return
            time.sleep(0.05)
    path = "/start" if "user_service.contrib.pages" in get_optional_apps("user_service") else "/docs"
    start = f"{os.environ[variable('user-service', 'PUBLIC_URL')]}{path}"
    supervisor.announce(" ".join(["ready:", *(f"{name} {url}" for name, url in urls.items())]), f"Open {start}")


def find_fault(url: str) -> str:
    """Return why a service or something that it needs is not healthy, or nothing."""
    with requests.Session() as session:
        session.trust_env = False  # no proxy leads to this machine
        try:
            response = session.get(f"{url}/health", timeout=HEALTH_SECONDS)
        except requests.RequestException as error:
            return str(error)
        return "" if response.status_code == 200 else response.text
