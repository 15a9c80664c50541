"""What an idle minute of the worker costs, by the number of stored users: `python -m tests.benchmarks.idle`.

Measures the CPU time of the worker and of Redis, after the worker has read all users once, as it does when it starts.
"""

import os
import sys
import tempfile
import time
from collections.abc import Iterator

from redis import Redis as Client

from tests.benchmarks import population
from tests.benchmarks.processes import Worker
from tests.support.commands import command
from tests.support.servers import Redis, eventually
from user_service.store import keys

POPULATIONS = (1_000, 1_000_000)
MINUTE = 60
BATCH = 1_000
TIMEOUT_SECONDS = 600.0


def measure() -> Iterator[str]:
    """Yield the figures as text."""
    with tempfile.TemporaryDirectory() as folder, Redis(folder) as redis, redis.client() as client:
        env = {"REDIS_URL": redis.url, "DJANGO_SETTINGS_MODULE": "user_service.settings"}
        population.store(redis.url, 0, POPULATIONS[0])
        for count in POPULATIONS:
            copy_users(client, count)
            reads_before = count_reads(client)
            with Worker(command("user_service", "read_calendars"), os.environ | env) as reader:
                eventually(
                    lambda reads_before=reads_before: count_reads(client) > reads_before,
                    "the first read",
                    TIMEOUT_SECONDS,
                )
                eventually(lambda: is_idle(client), "an idle reader", TIMEOUT_SECONDS)
                start, before = reader.get_cpu_seconds(), client.info("cpu")
                time.sleep(MINUTE)
                own, after = reader.get_cpu_seconds() - start, client.info("cpu")
            server = sum(after[name] - before[name] for name in ("used_cpu_user", "used_cpu_sys"))
            yield f"{count:,} users: {start:.1f} s for the start, then {own:.2f} s a minute, {server:.2f} s in Redis"


def copy_users(client: Client, count: int) -> None:
    """Store the first users again under other emails, until there are `count`."""
    records = [client.get(keys.user(population.email(number))) for number in range(POPULATIONS[0])]
    for first in range(POPULATIONS[0], count, BATCH):
        with client.pipeline(transaction=False) as pipeline:
            for number in range(first, first + BATCH):
                email = population.email(number)
                pipeline.set(keys.user(email), records[number % len(records)])
                pipeline.zadd(keys.user_index(keys.bucket_tag(email)), {email: 0})
            pipeline.execute()


def count_reads(client: Client) -> int:
    """Return how often records of users were read so far."""
    return int(client.info("commandstats").get("cmdstat_mget", {}).get("calls", 0))


def is_idle(client: Client) -> bool:
    """Return whether no user is read for five seconds."""
    before = count_reads(client)
    time.sleep(5)
    return count_reads(client) == before


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
