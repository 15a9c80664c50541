"""Measure W2Meet: `python -m tests.benchmarks [--quick] [--picture FILE.svg]`.

Absolute times depend on the machine. So each time is shown next to that of a Redis MGET of the same keys in the same
run. The clients run on the same machine as the services.
"""

import argparse
import tempfile
from collections.abc import Iterator
from pathlib import Path

import redis
from rich.console import Console
from rich.progress import Progress

from tests.benchmarks import (
    bookings,
    calendars,
    chart,
    commands,
    deletion,
    documents,
    events,
    footprint,
    growth,
    history,
    nodes,
    office,
    population,
    tables,
)
from tests.benchmarks.load import Latencies, Request, Result, run_concurrently, run_sequentially, time_function
from tests.benchmarks.queries import RequestBuilder, RequestFactory
from tests.support.store.redis_data import stored_emails
from tests.support.system.servers import System
from user_service.store import keys

GROUP_SIZES = (10, 100, 1_000, 10_000)
USER_COUNTS = (1_000, 100_000, 1_000_000)
STANDARD_USER_COUNT = 100_000  # endpoints and groups are measured at this one of USER_COUNTS
IMPORTED_USER_COUNT = GROUP_SIZES[-1]  # these get calendars. The others are copies
EVENT_COUNT = 100
CREATE_BATCH_SIZE = 30_000


class Benchmark:
    """The measurements that share one running system. Each figure is measured for `seconds`."""

    def __init__(self, system: System, progress: Progress, seconds: float) -> None:
        self.system, self.progress, self.seconds = system, progress, seconds
        self.redis = redis.Redis.from_url(system.redis_url)
        self.user_count = 0
        self.initial_memory = self._get_used_memory()

    def populate(self, user_count: int) -> RequestFactory:
        """Add users until there are `user_count`. Return a factory for requests about them."""
        imported_count = min(user_count, IMPORTED_USER_COUNT)
        if self.user_count < imported_count:
            population.store(self.system.redis_url, self.user_count, imported_count)
        population.copy(self.redis, max(self.user_count, imported_count), user_count)
        self.user_count = user_count
        return RequestFactory(self.system, user_count)

    def measure_mget(self, count: int) -> Latencies:
        """Time an MGET of `count` user records."""
        user_keys = [keys.user(population.email(number)) for number in range(count)]
        return time_function(lambda: self.redis.mget(user_keys), 20)

    def measure_endpoints(self, factory: RequestFactory) -> Iterator[Result]:
        """Measure each endpoint's latency with one client, and its throughput with several."""
        # The builder of each request, and the number of users that the request involves.
        endpoints = {
            "POST /users": (factory.create_user, 1),
            "GET /users/{email}": (factory.get_user, 1),
            "GET /users/{email}/availability": (factory.get_availability, 1),
            "PUT /users/{email}/availability": (factory.put_availability, 1),
            "GET /users, a page of 100": (factory.list_users, 100),
            "GET /users/availability, 50": (factory.get_bulk_availability, 50),
            "GET /availability/common, 2": (factory.common_time(2), 2),
            "GET /availability/common, 50": (factory.common_time(50), 50),
            "GET /availability/heatmap, 50": (factory.heatmap(50), 50),
            "GET /suggestions, 2": (factory.suggestions(2), 2),
            "GET /suggestions, 50": (factory.suggestions(50), 50),
        }
        for name, (build, size) in self.progress.track(endpoints.items(), description="Endpoints"):
            requests = _build_requests(factory, build)
            half = len(requests) // 2
            requests_per_second, _ = run_concurrently(requests[:half], self.seconds)
            latencies = run_sequentially(requests[half:], self.seconds)
            yield Result(size, name, latencies, self.measure_mget(size), requests_per_second)

    def measure_groups(self, factory: RequestFactory) -> Iterator[Result]:
        """Time queries for groups of increasing size."""
        sizes = [size for size in GROUP_SIZES if size <= self.user_count]
        for size in self.progress.track(sizes, description="Groups"):
            builders = {"common": factory.common_time(size), "suggestions": factory.suggestions(size)}
            for name, build in builders.items():
                requests = factory.build_batch(build, 5)
                yield Result(size, name, run_sequentially(requests, self.seconds), self.measure_mget(size))

    def measure_busy_times(self) -> dict[str, tuple[Latencies, Latencies]]:
        """Time the first suggestion for the largest group, before and after storing meetings for everyone."""
        size = GROUP_SIZES[-1]
        factory = RequestFactory(self.system, size)
        batches = {
            "all": factory.build_batch(factory.suggestions(size), 5),
            "half": factory.build_batch(factory.suggestions(size, min_attendees=size // 2), 5),
        }
        before = {quorum: run_sequentially(requests, self.seconds) for quorum, requests in batches.items()}
        population.store_meetings(self.system.redis_url, size)
        after = {quorum: run_sequentially(requests, self.seconds) for quorum, requests in batches.items()}
        return {quorum: (before[quorum], after[quorum]) for quorum in batches}

    def measure_scaling(self, factory: RequestFactory) -> Iterator[Result]:
        """Time requests to user-service whose latency should not depend on the number of stored users."""
        builders = {
            "create a user": factory.create_user,
            "get a user": factory.get_user,
            "list 100 users": factory.list_users,
            "availability of 50": factory.get_bulk_availability,
        }
        for name, build in builders.items():
            requests = _build_requests(factory, build)
            yield Result(self.user_count, name, run_sequentially(requests, self.seconds), self.measure_mget(50))

    def measure_bytes_per_user(self) -> float:
        """Return the memory that Redis needs for each user."""
        return (self._get_used_memory() - self.initial_memory) / len(stored_emails(self.redis))

    def _get_used_memory(self) -> float:
        return float(self.redis.info("memory")["used_memory"])


def _build_requests(factory: RequestFactory, build: RequestBuilder) -> list[Request]:
    if build == factory.create_user:
        # Each user can only be created once, so prepare enough for the whole measurement.
        return factory.build_batch(build, CREATE_BATCH_SIZE)
    return factory.build_batch(build)


def main() -> None:
    """Run the benchmarks and print the results. With --picture, also save a chart."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--quick", action="store_true", help="half a second for each figure, and 100,000 users at most")
    parser.add_argument("--picture", type=Path, help="also save a chart of the results to this SVG file")
    options = parser.parse_args()
    seconds = 0.5 if options.quick else 2
    console = Console()
    with (
        tempfile.TemporaryDirectory() as folder,
        System(DATA_DIR=folder) as system,
        Progress(console=console) as progress,
    ):
        benchmark = Benchmark(system, progress, seconds)
        scaling_results: list[Result] = []
        bytes_per_user: list[float] = []
        for user_count in USER_COUNTS[:2] if options.quick else USER_COUNTS:
            factory = benchmark.populate(user_count)
            scaling_results += benchmark.measure_scaling(factory)
            bytes_per_user.append(benchmark.measure_bytes_per_user())
            if user_count == STANDARD_USER_COUNT:
                endpoint_results = list(benchmark.measure_endpoints(factory))
                group_results = list(benchmark.measure_groups(factory))
        busy_time_results = benchmark.measure_busy_times()
        bytes_per_answer, event_results = events.measure(system, EVENT_COUNT, seconds)
    console.print(
        tables.endpoints_table(endpoint_results),
        tables.groups_table(group_results),
        tables.busy_times_table(busy_time_results, GROUP_SIZES[-1]),
    )
    console.print(tables.scaling_table(scaling_results), tables.events_table(event_results))
    console.print("Bytes in Redis for each user:", ", ".join(f"{size:.0f}" for size in bytes_per_user))
    console.print(f"Bytes in Redis for each answer to an event: {bytes_per_answer:.0f}")
    if options.picture:
        chart.draw(group_results, scaling_results, options.picture)
    console.print(tables.topologies_table(nodes.measure(seconds)))
    for part in (footprint, growth, deletion, calendars, bookings, office, history, documents, commands):
        for line in part.measure():
            console.print(line)


if __name__ == "__main__":
    main()
