"""Real processes for the tests: Redis, a service under gunicorn, and the whole system as `make run` starts it."""

import fcntl
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Mapping
from contextlib import ExitStack
from itertools import chain
from pathlib import Path
from typing import Self
from urllib.parse import quote, urlsplit

import redis
import requests

from compose.launcher import config, redis_server, run

ROOT = Path(__file__).resolve().parents[3]
HOST = "127.0.0.1"
TIMEOUT_SECONDS = 60
# On a busy machine, any service may respond late. Tests of these timeouts set their own.
RELAXED_TIMEOUTS = dict.fromkeys(
    ("REDIS_SECONDS", "HEALTH_SECONDS", "USER_SERVICE_SECONDS", "AVAILABILITY_SERVICE_SECONDS"), "20"
)
# With setpriv, servers exit when the test process is killed.
EXIT_WITH_PARENT = ["setpriv", "--pdeathsig=TERM"] if shutil.which("setpriv") else []


# Below the range of outgoing connections, so that none of them takes a port before its server does.
_PORTS = range(20_000, 32_000)


def free_port() -> int:
    """Return a free port, another one each time, also in test processes that run at the same time."""
    with Path(tempfile.gettempdir(), f"w2meet-tests-{os.getuid()}-port").open("a+") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        last = int(file.read() or _PORTS[-1])
        port = next(filter(_is_free, chain(range(last + 1, _PORTS.stop), _PORTS)))
        file.truncate(0)
        file.write(str(port))
        return port


def _is_free(port: int) -> bool:
    with socket.socket() as probe:
        try:
            probe.bind((HOST, port))
        except OSError:
            return False
        return True


def eventually(
    condition: Callable[[], object], what: str, seconds: float = TIMEOUT_SECONDS, pause_seconds: float = 0.02
) -> None:
    """Wait until the function returns a true value. Fail after `seconds`, with `what` in the message."""
    until = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < until, f"{what} did not come within {seconds} s"
        time.sleep(pause_seconds)


class Server:
    """A server process and its children. Use it as a context manager."""

    code = ROOT  # the folder with the packages that it runs

    def __init__(self, command: list[str], env: Mapping[str, str] | None = None) -> None:
        self.command = command
        self.env = os.environ | dict(env or {})
        self._log = tempfile.NamedTemporaryFile(prefix="w2meet-test-", suffix=".log")  # noqa: SIM115
        self.process: subprocess.Popen[bytes] | None = None

    def ready(self) -> bool:
        """Return whether the server is ready."""
        raise NotImplementedError

    def start(self) -> Self:
        """Start the process, and do not wait for it."""
        self.process = subprocess.Popen(
            [*EXIT_WITH_PARENT, *self.command],
            env=self.env,
            cwd=self.code,
            stdout=self._log,
            stderr=self._log,
            start_new_session=True,
        )
        return self

    def wait_until_ready(self) -> Self:
        """Wait until the server responds. Fail with its log if it exits instead."""

        def up() -> bool:
            assert self.running, f"{self.command} ended:\n{self.log}"
            return self.ready()

        eventually(up, f"a response of {self.command}")
        return self

    @property
    def running(self) -> bool:
        """Return whether the process exists."""
        return self.process is not None and self.process.poll() is None

    @property
    def log(self) -> str:
        """Return its output so far."""
        return Path(self._log.name).read_text(errors="replace")

    def send(self, number: signal.Signals) -> None:
        """Send a signal to the process and all others of its session."""
        assert self.process
        os.killpg(self.process.pid, number)

    def freeze(self) -> None:
        """Suspend it until `thaw`. Its sockets stay open."""
        self.send(signal.SIGSTOP)

    def thaw(self) -> None:
        """Resume it."""
        self.send(signal.SIGCONT)

    def wait(self) -> int:
        """Wait until it exits, and return its exit code."""
        assert self.process
        return self.process.wait(TIMEOUT_SECONDS)

    def stop(self, number: signal.Signals = signal.SIGTERM) -> int:
        """Stop it, and return its exit code."""
        if self.running:
            self.thaw()
            self.send(number)
        try:
            return self.wait()
        except subprocess.TimeoutExpired:
            self.send(signal.SIGKILL)
            raise

    def close(self) -> None:
        """Stop it, and delete its log."""
        self.stop()
        self._log.close()

    def __enter__(self) -> Self:
        with ExitStack() as cleanup:
            cleanup.callback(self.close)
            self.start().wait_until_ready()
            cleanup.pop_all()
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.close()


class Redis(Server):
    """A Redis with the configuration of the project."""

    def __init__(self, folder: str | Path, port: int | None = None, *options: str) -> None:
        self.folder = Path(folder)
        self.port = port or free_port()
        self.url = f"redis://{HOST}:{self.port}/0"
        bind_args = ["--bind", HOST, "--port", str(self.port), "--dir", str(folder)]
        super().__init__(
            [redis_server.find_redis_server(self.folder), str(config.COMPOSE_DIR / "redis.conf"), *bind_args, *options]
        )

    def client(self) -> redis.Redis:
        """Return a client of this Redis."""
        return redis.Redis(port=self.port)

    def ready(self) -> bool:
        """Return whether it replies to a PING. Until its log says that it has the port, another Redis could reply."""
        if "Ready to accept connections" not in self.log:
            return False
        try:
            with self.client() as client:
                return bool(client.ping())
        except redis.RedisError:
            return False


class Service(Server):
    """One of the three services, served as by `make run`. `env` can override the address of its dependency."""

    def __init__(self, name: str, port: int | None = None, **env: str) -> None:
        self.name = name
        self.url = f"http://{HOST}:{port or free_port()}"
        # The test package that starts it may use other settings, and a service with tokens on the same Redis.
        access = os.environ.get("ACCESS") or "open"
        settings = {"DJANGO_SETTINGS_MODULE": f"{name.replace('-', '_')}.settings", "ACCESS": access}
        super().__init__(run.build_gunicorn_command(name, self.url), settings | env)

    @property
    def workers(self) -> list[int]:
        """Return the IDs of its worker processes."""
        assert self.process
        children = Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children")
        return list(map(int, children.read_text().split()))

    def ready(self) -> bool:
        """Return whether the process responds."""
        with socket.socket() as probe:  # while it is starting, this is much cheaper than a request
            if probe.connect_ex((HOST, urlsplit(self.url).port)):
                return False
        try:
            return requests.get(f"{self.url}/health/live", timeout=30).status_code == 200
        except requests.RequestException:
            return False

    def is_healthy(self) -> bool:
        """Return whether the service and everything that it needs is healthy."""
        return requests.get(f"{self.url}/health", timeout=30).status_code == 200

    def stop(self, number: signal.Signals = signal.SIGQUIT) -> int:
        """Stop it immediately. A graceful shutdown would wait for idle connections."""
        return super().stop(number)


class System(Server):
    """The whole system, as `make run` starts it, on free ports unless `env` sets them."""

    def __init__(self, **env: str) -> None:
        names = [config.env_name(name, "PORT") for name in (*config.SERVICES, config.REDIS)]
        # Make must not replace the .venv that runs the tests.
        command = ["make", "--assume-old=.venv/run", "run"]
        super().__init__(command, {name: str(free_port()) for name in names} | env)
        if "REDIS_URL" not in env:
            self.env.pop("REDIS_URL", None)  # that of the tests
        self.ports = {name: self.env[name] for name in names}
        self.urls = {name: f"http://{HOST}:{self.env[config.env_name(name, 'PORT')]}" for name in config.SERVICES}
        self.users, self.availability, self.suggestions = self.urls.values()

    @property
    def redis_url(self) -> str:
        """Return the URL of its Redis, with the password that the running system has given it."""
        if url := self.env.get("REDIS_URL"):
            return url
        file = Path(self.env.get("DATA_DIR", ""), "settings.json")
        password = json.loads(file.read_text()).get("REDIS_PASSWORD") if file.exists() else None
        credentials = f":{quote(password, safe='')}@" if password else ""
        return f"redis://{credentials}{HOST}:{self.ports['REDIS_PORT']}/0"

    @property
    def log(self) -> str:
        """Return what the system has printed, without the messages of make."""
        return re.sub(r"^make\b.*\n", "", super().log, flags=re.MULTILINE)

    def ready(self) -> bool:
        """Return whether it has printed the addresses, and the page to open."""
        return re.search("^ready.*\nOpen .*\n", self.log, re.MULTILINE) is not None
