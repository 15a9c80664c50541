"""The system in containers, on Docker with Compose."""

import json
import os
import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from compose.launcher.config import HOST, SERVICES, env_name
from tests.support.system.servers import ROOT, eventually, free_port

FILE = ROOT / "compose" / "compose.yaml"
REDIS_IMAGE = "redis:7-alpine"
TIMEOUT_SECONDS = 1200  # building the images on a busy machine takes some minutes
SETTINGS = set(re.findall(r"\$\{(\w+)", FILE.read_text()))


def get_clean_env() -> dict[str, str]:
    """Return the environment without the variables that Compose reads. The tests have some, such as REDIS_URL."""
    return {name: value for name, value in os.environ.items() if not (name in SETTINGS or name.startswith("COMPOSE_"))}


def get_unavailable_reason() -> str | None:
    """Return why Docker cannot be used here, or None if it can."""
    try:
        for command in (["docker", "info"], ["docker", "compose", "version"]):
            subprocess.run(command, capture_output=True, check=True, timeout=30)
    except (OSError, subprocess.SubprocessError) as exc:
        return f"no container engine is running: {exc}"
    return None


def docker(*words: str, check: bool = True) -> subprocess.CompletedProcess[str]:
    """Run `docker`. Fail the test with its output if it fails."""
    return _run(["docker", *words], None, check=check)


class Compose:
    """The system as a project of Compose, on free ports and otherwise with the defaults."""

    def __init__(self) -> None:
        self.project = f"w2meet-test-{os.getpid()}"
        self.ports = {env_name(name, "PORT"): str(free_port()) for name in SERVICES}
        self.env = get_clean_env() | self.ports
        self.urls = {name: f"http://{HOST}:{self.ports[env_name(name, 'PORT')]}" for name in SERVICES}
        self.users, self.availability, self.suggestions = self.urls.values()

    def __call__(self, *words: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        """Run `docker compose` without the settings in compose/.env."""
        own = ["--project-name", self.project, "--file", str(FILE), "--env-file", os.devnull]
        return _run(["docker", "compose", *own, *words], self.env, check=check)

    def up(self, *options: str) -> None:
        """Start all containers and wait until they are healthy."""
        self("up", "--detach", "--wait", *options)

    def containers(self, service: str) -> list[str]:
        """Return the IDs of a service's containers."""
        return self("ps", "--all", "--quiet", service).stdout.split()

    def inspect(self, service: str) -> dict[str, Any]:
        """Return what `docker inspect` prints for a service's first container."""
        details: dict[str, Any] = json.loads(docker("inspect", self.containers(service)[0]).stdout)[0]
        return details

    def execute(self, service: str, *command: str, check: bool = True) -> str:
        """Run a command in a service's container, and return its output."""
        return self("exec", "-T", service, *command, check=check).stdout

    def kill(self, service: str) -> None:
        """Kill a container's first process. After `docker kill`, it would not restart."""
        process = self.inspect(service)["State"]["Pid"]
        docker("run", "--rm", "--pid=host", "--entrypoint", "sh", REDIS_IMAGE, "-c", f"kill -9 {process}")

    @contextmanager
    def stopped(self, service: str) -> Iterator[None]:
        """Stop a container while the context is entered."""
        self("stop", service)
        try:
            yield
        finally:
            # `up` gives up at once on a container that depends on this one, and is unhealthy until its next check.
            eventually(lambda: self("up", "--detach", "--wait", check=False).returncode == 0, "health", seconds=120)

    @contextmanager
    def frozen(self, service: str) -> Iterator[None]:
        """Suspend a container while the context is entered. Its connections stay open."""
        self("pause", service)
        try:
            yield
        finally:
            self("unpause", service)
            eventually(lambda: self.inspect(service)["State"]["Health"]["Status"] == "healthy", "health")

    @contextmanager
    def cut_off(self, service: str) -> Iterator[None]:
        """Disconnect a container from the others while the context is entered."""
        network, container = f"{self.project}_private", self.containers(service)[0]
        outages = self._count_outages(service)
        docker("network", "disconnect", network, container)
        try:
            yield
            # Otherwise, a check that is under way could make the gateway drop the replica after it is back.
            if service in SERVICES:
                eventually(lambda: self._count_outages(service) > outages, "the gateway's report of the outage")
        finally:
            docker("network", "connect", "--alias", service, network, container)

    def _count_outages(self, service: str) -> int:
        """Return how often the gateway has lost the last replica of a service."""
        return docker("logs", *self.containers("gateway")).stderr.count(f"backend '{service}' has no server available")

    def list_resources(self) -> list[str]:
        """Return the IDs of all containers, volumes and networks of the project."""
        label = f"label=com.docker.compose.project={self.project}"
        kinds = (["ps", "--all"], ["volume", "ls"], ["network", "ls"])
        return [object_id for kind in kinds for object_id in docker(*kind, "--quiet", "--filter", label).stdout.split()]


def _run(command: list[str], env: dict[str, str] | None, *, check: bool) -> subprocess.CompletedProcess[str]:
    result = subprocess.run(command, env=env, capture_output=True, text=True, check=False, timeout=TIMEOUT_SECONDS)
    assert result.returncode == 0 or not check, f"{command} failed:\n{result.stdout}\n{result.stderr}"
    return result
