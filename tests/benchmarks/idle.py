"""What an idle minute of the worker costs, by the number of stored users: `python -m tests.benchmarks.idle`.

Measures the CPU time of the worker and of Redis, and the rate of commands, after the scan of all users that the
worker runs at startup.
"""

import os
import sys
import tempfile
import time
from collections.abc import Iterator

from redis import Redis as Client

from tests.benchmarks import population
from tests.benchmarks.processes import Worker
from tests.support.system.commands import command
from tests.support.system.servers import Redis, eventually

USER_COUNTS = (1_000, 1_000_000)
IDLE_SECONDS = 20
TIMEOUT_SECONDS = 600.0
TOTAL = "total_commands_processed"


def measure() -> Iterator[str]:
    """Yield the figures as text."""
    with tempfile.TemporaryDirectory() as folder, Redis(folder) as redis, redis.client() as client:
        env = {"REDIS_URL": redis.url, "DJANGO_SETTINGS_MODULE": "user_service.settings"}
        population.store(redis.url, 0, USER_COUNTS[0])
        for count in USER_COUNTS:
            population.copy(client, USER_COUNTS[0], count)
            mgets_before = count_mgets(client)
            with Worker(command("user_service", "run_worker"), os.environ | env) as worker:
                eventually(
                    lambda mgets_before=mgets_before: count_mgets(client) > mgets_before,
                    "the first MGET of the worker",
                    TIMEOUT_SECONDS,
                )
                eventually(lambda: is_idle(client), "an idle worker", TIMEOUT_SECONDS)
                startup_cpu, before = worker.get_cpu_seconds(), client.info("cpu")
                calls_before, total_before = count_commands(client), client.info()[TOTAL]
                time.sleep(IDLE_SECONDS)
                rate = (count_commands(client) - calls_before) / IDLE_SECONDS
                total_rate = (client.info()[TOTAL] - total_before) / IDLE_SECONDS
                idle_cpu, after = worker.get_cpu_seconds() - startup_cpu, client.info("cpu")
            redis_cpu = sum(after[name] - before[name] for name in ("used_cpu_user", "used_cpu_sys"))
            minutes = IDLE_SECONDS / 60
            yield (
                f"{count:,} users: {startup_cpu:.1f} s of CPU at startup, "
                f"then {idle_cpu / minutes:.2f} s per minute in the worker and {redis_cpu / minutes:.2f} s in Redis, "
                f"with {rate:.1f} commands per second, or {total_rate:.0f} with those inside scripts"
            )


def count_mgets(client: Client) -> int:
    """Return how many MGET commands Redis has run. The worker loads user records with them."""
    return int(client.info("commandstats").get("cmdstat_mget", {}).get("calls", 0))


def count_commands(client: Client) -> int:
    """Return how many commands clients have sent. Only a script runs ZCOUNT, and only this benchmark sends INFO."""
    stats = client.info("commandstats")
    return sum(each["calls"] for name, each in stats.items() if name not in ("cmdstat_zcount", "cmdstat_info"))


def is_idle(client: Client) -> bool:
    """Return whether the worker loads no users for five seconds."""
    before = count_mgets(client)
    time.sleep(5)
    return count_mgets(client) == before


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
