"""Start the processes that the benchmarks measure, and read their CPU time and memory from /proc."""

import os
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

from tests.support.system.servers import Redis, Server, Service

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
        return _sum_cpu_seconds(_list_pids(self), _TOTAL_CPU_FIELDS)


def get_cpu_seconds(servers: Sequence[Server]) -> float:
    """Return the CPU seconds that the running processes of these servers have used."""
    return _sum_cpu_seconds([pid for server in servers for pid in _list_pids(server)], _OWN_CPU_FIELDS)


def measure_memory(server: Server) -> int:
    """Return the memory of all processes of a server in MiB. Shared memory counts once (PSS)."""
    rollups = [Path(f"/proc/{pid}/smaps_rollup").read_text() for pid in _list_pids(server)]
    return sum(int(rollup.partition("\nPss:")[2].split()[0]) for rollup in rollups) // 1024


def _list_pids(server: Server) -> list[int]:
    """Return the IDs of a server's process and of all its descendants."""
    assert server.process
    pids = [server.process.pid]
    for pid in pids:
        for file in Path(f"/proc/{pid}/task").glob("*/children"):
            pids.extend(map(int, file.read_text().split()))
    return pids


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
