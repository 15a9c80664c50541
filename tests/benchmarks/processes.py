"""Start the processes that the benchmarks measure, and read their CPU time from /proc."""

import os
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

from tests.support.servers import Redis, Server, Service


class Worker(Server):
    """The worker."""

    def ready(self) -> bool:
        """Return whether the process is running. It has no port to check."""
        return self.running

    def get_cpu_seconds(self) -> float:
        """Return the CPU seconds of all its processes, also of those that have ended."""
        assert self.process
        threads = Path(f"/proc/{self.process.pid}/task").glob("*/children")
        ticks = 0
        for pid in (self.process.pid, *(child for thread in threads for child in thread.read_text().split())):
            fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
            ticks += sum(map(int, fields[11:15]))
        return ticks / os.sysconf("SC_CLK_TCK")


def get_cpu_seconds(services: Sequence[Service]) -> float:
    """Return the CPU seconds that all workers have used."""
    ticks = 0
    for pid in (pid for service in services for pid in service.workers):
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        ticks += int(fields[11]) + int(fields[12])  # in user mode and in the kernel
    return ticks / os.sysconf("SC_CLK_TCK")


@contextmanager
def start_services(**env: str) -> Iterator[list[Service]]:
    """Run all services, on a Redis of their own."""
    with ExitStack() as running:
        redis = running.enter_context(Redis(running.enter_context(tempfile.TemporaryDirectory())))
        env |= {"REDIS_URL": redis.url, "LOG_LEVEL": "ERROR"}
        services = []
        for name in ("user-service", "availability-service", "suggestion-service"):
            services.append(running.enter_context(Service(name, **env)))
            env[f"{name.replace('-', '_').upper()}_URL"] = services[-1].url
        yield services
