"""What the system of `make run` needs: `python -m tests.benchmarks.footprint`.

- the memory of all its processes, before and after the load
- their CPU time for a suggestion for two attendees
- the memory that Redis needs for a user's calendar
"""

import sys
import tempfile
from collections.abc import Iterator

import redis

from tests.benchmarks import meetings, population
from tests.benchmarks.load import run_concurrently
from tests.benchmarks.processes import get_cpu_seconds, measure_memory
from tests.benchmarks.queries import RequestFactory
from tests.support.system.servers import System

USER_COUNT = 1_000
SECONDS = 10


def measure() -> Iterator[str]:
    """Yield the figures as text."""
    with tempfile.TemporaryDirectory() as folder, System(DATA_DIR=folder) as system:
        idle_memory = measure_memory(system)
        population.store(system.redis_url, 0, USER_COUNT)
        factory = RequestFactory(system, USER_COUNT)
        requests = factory.build_batch(factory.suggestions(2))

        cpu_before = get_cpu_seconds([system])
        per_second, latencies = run_concurrently(requests, SECONDS)
        milliseconds = (get_cpu_seconds([system]) - cpu_before) / len(latencies.seconds) * 1000
        yield f"suggestion for two attendees: {per_second:.0f} per second, {milliseconds:.1f} ms of CPU"
        yield f"memory of all processes: {idle_memory} MiB idle, {measure_memory(system)} MiB under load"

        with redis.Redis.from_url(system.redis_url) as client:
            bytes_before = client.info("memory")["used_memory"]
            for number in range(USER_COUNT):
                meetings.push_meetings(system.users, population.email(number), number)
            calendar_bytes = (client.info("memory")["used_memory"] - bytes_before) / USER_COUNT
        yield f"bytes in Redis for a calendar of {meetings.MEETINGS_PER_USER} meetings: {calendar_bytes:.0f}"


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
