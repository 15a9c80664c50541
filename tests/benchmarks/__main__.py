"""Measure W2Meet: `python -m tests.benchmarks [--quick] [--picture FILE.svg]`.

Absolute times depend on the machine. So each time is shown next to that of a Redis MGET of the same keys in the same
run. The load comes from the same machine.
"""

import argparse
import tempfile
from collections.abc import Iterator
from itertools import chain
from pathlib import Path

import redis
from rich.console import Console
from rich.progress import Progress

from tests.benchmarks import bookings, chart, events, growth, nodes, population, tables
from tests.benchmarks import calendars as reading
from tests.benchmarks.load import Row, Times, run_concurrently, run_sequentially, timed
from tests.benchmarks.queries import Calls
from tests.support.redis_data import stored_emails
from tests.support.servers import System
from user_service.store import keys

GROUPS = (10, 100, 1_000, 10_000)
POPULATIONS = (1_000, 100_000, 1_000_000)


class Bench:
    """One run on one system."""

    def __init__(self, system: System, progress: Progress, seconds: float) -> None:
        self.system, self.progress, self.seconds = system, progress, seconds
        self.redis = redis.Redis.from_url(system.redis_url)
        self.users = 0
        self.empty = self._bytes()

    def grow(self, users: int) -> Calls:
        """Store users until there are `users`."""
        population.store(self.system.redis_url, self.users, users)
        self.users = users
        return Calls(self.system, users)

    def mget(self, count: int) -> Times:
        """Time an MGET of `count` records."""
        names = [keys.user(population.email(number)) for number in range(count)]
        return timed(lambda: self.redis.mget(names), 20)

    def endpoints(self, calls: Calls) -> Iterator[Row]:
        """Time each call with one client, and count requests per second with several."""
        kinds = {
            "POST /users": (calls.create, 1),
            "GET /users/{email}": (calls.read, 1),
            "GET /users/{email}/availability": (calls.read_week, 1),
            "PUT /users/{email}/availability": (calls.replace_week, 1),
            "GET /users, a page of 100": (calls.page, 100),
            "GET /users/availability, 50": (calls.look_up, 50),
            "GET /availability/common, 2": (calls.common(2), 2),
            "GET /availability/common, 50": (calls.common(50), 50),
            "GET /availability/heatmap, 50": (calls.heatmap(50), 50),
            "GET /suggestions, 2": (calls.suggest(2), 2),
            "GET /suggestions, 50": (calls.suggest(50), 50),
        }
        for name, (make, count) in self.progress.track(kinds.items(), description="Endpoints"):
            # Each user can only be created once, so prepare enough for the whole measurement.
            some = calls.some(make, 30_000) if make == calls.create else calls.some(make)
            half = len(some) // 2
            per_second, _ = run_concurrently(some[:half], self.seconds)
            yield Row(count, name, run_sequentially(some[half:], self.seconds), self.mget(count), per_second)

    def groups(self, calls: Calls) -> Iterator[Row]:
        """Time calls about groups of increasing size."""
        for size in self.progress.track([size for size in GROUPS if size <= self.users], description="Groups"):
            for name, kind in {"common": calls.common, "suggestions": calls.suggest}.items():
                some = calls.some(kind(size), 5)
                yield Row(size, name, run_sequentially(some, self.seconds), self.mget(size))

    def calendars(self) -> dict[str, tuple[Times, Times]]:
        """Time the first suggestion for the largest group, before and after storing meetings for everyone."""
        size = GROUPS[-1]
        calls = Calls(self.system, size)
        queries = {"all": calls.suggest(size), "half of them": calls.suggest(size, min_attendees=size // 2)}
        some = {name: calls.some(make, 5) for name, make in queries.items()}
        before = {name: run_sequentially(calls, self.seconds) for name, calls in some.items()}
        population.store_meetings(self.system.redis_url, size)
        return {name: (before[name], run_sequentially(calls, self.seconds)) for name, calls in some.items()}

    def look_ups(self, calls: Calls) -> Iterator[Row]:
        """Time calls to user-service whose duration should not depend on the number of users."""
        for name, make in {
            "create": calls.create,
            "read": calls.read,
            "page": calls.page,
            "look up 50": calls.look_up,
        }.items():
            some = calls.some(make, 30_000) if make == calls.create else calls.some(make)
            yield Row(self.users, name, run_sequentially(some, self.seconds), self.mget(50))

    def bytes_per_user(self) -> float:
        """Return the memory that Redis needs for each user."""
        return (self._bytes() - self.empty) / len(stored_emails(self.redis))

    def _bytes(self) -> float:
        return float(self.redis.info("memory")["used_memory"])


def main() -> None:
    """Print the tables, and draw them with --picture."""
    cli = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    cli.add_argument("--quick", action="store_true", help="half a second for each figure, and 100,000 users at most")
    cli.add_argument("--picture", type=Path, help="also draw the figures into this SVG file")
    options = cli.parse_args()
    console = Console()
    with (
        tempfile.TemporaryDirectory() as folder,
        System(DATA_DIR=folder) as system,
        Progress(console=console) as progress,
    ):
        bench = Bench(system, progress, 0.5 if options.quick else 2)
        look_ups: list[Row] = []
        sizes: list[float] = []
        for users in POPULATIONS[:2] if options.quick else POPULATIONS:
            calls = bench.grow(users)
            look_ups += bench.look_ups(calls)
            sizes.append(bench.bytes_per_user())
            if users == POPULATIONS[1]:
                endpoints, groups = list(bench.endpoints(calls)), list(bench.groups(calls))
        calendars = bench.calendars()
        bytes_per_response, responded = events.measure(system, 100 if options.quick else 1_000, bench.seconds)
    console.print(
        tables.endpoints_table(endpoints), tables.groups_table(groups), tables.calendars_table(calendars, GROUPS[-1])
    )
    console.print(tables.look_ups_table(look_ups), tables.events_table(responded))
    console.print(tables.nodes_table(nodes.measure(0.5 if options.quick else 2)))
    for line in chain(growth.measure(), reading.measure(), bookings.measure()):
        console.print(line)
    console.print("Bytes in Redis for each user:", ", ".join(f"{size:.0f}" for size in sizes))
    console.print(f"Bytes in Redis for each response to an event: {bytes_per_response:.0f}")
    if options.picture:
        chart.draw(groups, look_ups, options.picture)


if __name__ == "__main__":
    main()
