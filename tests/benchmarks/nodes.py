"""The cost of a Redis Cluster, and of waiting for a replica after each change."""

import tempfile
from collections.abc import Iterator
from contextlib import contextmanager

from tests.benchmarks import population
from tests.benchmarks.load import Times, run_sequentially
from tests.benchmarks.queries import Calls
from tests.support.redis_nodes.cluster import MASTERS, Cluster
from tests.support.redis_nodes.network import DirectNetwork
from tests.support.servers import System

ONE, CLUSTER = "one Redis", f"cluster of {MASTERS} masters"
REPLICATED = f"{CLUSTER}, REDIS_REPLICAS=1"
BATCH = 10_000
CREATED = 10_000  # more than can be created during the measurement


def measure(seconds: float) -> dict[str, dict[str, Times]]:
    """Return the times by kind of Redis and call, each with the same users."""
    with (
        tempfile.TemporaryDirectory() as folder,
        System(DATA_DIR=folder) as one,
        Cluster(replicas=1, network=DirectNetwork()) as nodes,
        _running(nodes) as cluster,
        _running(nodes, REDIS_REPLICAS="1") as replicated,
    ):
        for system in (one, cluster):
            population.store(system.redis_url, 0, 2 * BATCH)
        systems = {ONE: one, CLUSTER: cluster, REPLICATED: replicated}
        return {name: dict(_measure_calls(system, name, seconds)) for name, system in systems.items()}


@contextmanager
def _running(nodes: Cluster, **env: str) -> Iterator[System]:
    with System(**nodes.env, **env) as system:
        yield system


def _measure_calls(system: System, name: str, seconds: float) -> Iterator[tuple[str, Times]]:
    calls = Calls(system, 2 * BATCH)
    yield f"weeks of {BATCH:,}", run_sequentially(calls.some(calls.fetch_weeks(BATCH), 5), seconds)
    yield "GET /users, a page of 100", run_sequentially(calls.some(calls.page), seconds)
    yield "GET /users/{email}", run_sequentially(calls.some(calls.read), seconds)
    yield "PUT /users/{email}/availability", run_sequentially(calls.some(calls.replace_week), seconds)
    # Skip the users that the measurement before has created.
    calls.created = len(name) * CREATED
    yield "POST /users", run_sequentially(calls.some(calls.create, CREATED), seconds)
