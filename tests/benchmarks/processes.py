"""Start the processes that the benchmarks measure, and read their CPU time from /proc."""

import os
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

from tests.support.servers import Redis, Server, Service

# Indexes into /proc/PID/stat after the command name. See proc_pid_stat(5).
_OWN_CPU_FIELDS = slice(11, 13)  # utime, stime
_TOTAL_CPU_FIELDS = slice(11, 15)  # also cutime and cstime, which count children that have exited


class Worker(Server):
    """The worker, `run_worker`."""

    def ready(self) -> bool:
        """Return whether the process is running. It has no port to check."""
        return self.running

    def get_cpu_seconds(self) -> float:
        """Return the CPU seconds of the worker and its child processes, including those that have exited."""
        assert self.process
        children_files = Path(f"/proc/{self.process.pid}/task").glob("*/children")
        child_pids = [int(pid) for file in children_files for pid in file.read_text().split()]
        return _sum_cpu_seconds([self.process.pid, *child_pids], _TOTAL_CPU_FIELDS)


def get_cpu_seconds(services: Sequence[Service]) -> float:
    """Return the CPU seconds that the gunicorn workers of these services have used."""
    return _sum_cpu_seconds([pid for service in services for pid in service.workers], _OWN_CPU_FIELDS)


def _sum_cpu_seconds(pids: Sequence[int], cpu_fields: slice) -> float:
    ticks = 0
    for pid in pids:
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        ticks += sum(map(int, fields[cpu_fields]))
    return ticks / os.sysconf("SC_CLK_TCK")


@contextmanager
def start_services(**env: str) -> Iterator[list[Service]]:
    """Run all services, on a Redis of their own."""
    with ExitStack() as stack:
        redis = stack.enter_context(Redis(stack.enter_context(tempfile.TemporaryDirectory())))
        env |= {"REDIS_URL": redis.url, "LOG_LEVEL": "ERROR"}
        services = []
        for name in ("user-service", "availability-service", "suggestion-service"):
            services.append(stack.enter_context(Service(name, **env)))
            env[f"{name.replace('-', '_').upper()}_URL"] = services[-1].url
        yield services
