"""The cost of a Redis Cluster, and of waiting for a replica after each change."""

import tempfile
from collections.abc import Iterator

from tests.benchmarks import population
from tests.benchmarks.load import Latencies, run_sequentially
from tests.benchmarks.queries import RequestFactory
from tests.support.store.redis_nodes.cluster import MASTERS, Cluster
from tests.support.store.redis_nodes.network import DirectNetwork
from tests.support.system.servers import System

SINGLE_NODE, CLUSTER = "single node", f"cluster of {MASTERS} masters"
REPLICATED = f"{CLUSTER}, REDIS_REPLICAS=1"
GROUP_SIZE = 10_000
USER_COUNT = 2 * GROUP_SIZE
CREATE_BATCH_SIZE = 10_000  # more than can be created during the measurement


def measure(seconds: float) -> dict[str, dict[str, Latencies]]:
    """Return the latencies by Redis topology and request. All topologies have the same users."""
    with (
        tempfile.TemporaryDirectory() as folder,
        System(DATA_DIR=folder) as single_node,
        Cluster(replicas=1, network=DirectNetwork()) as nodes,
        System(**nodes.env) as cluster,
        System(**nodes.env, REDIS_REPLICAS="1") as replicated,
    ):
        for system in (single_node, cluster):
            population.store(system.redis_url, 0, USER_COUNT)
        systems = {SINGLE_NODE: single_node, CLUSTER: cluster, REPLICATED: replicated}
        # Two systems share the cluster, so each creates users with its own range of numbers.
        return {
            name: dict(_measure_requests(system, seconds, created_count=index * CREATE_BATCH_SIZE))
            for index, (name, system) in enumerate(systems.items())
        }


def _measure_requests(system: System, seconds: float, *, created_count: int) -> Iterator[tuple[str, Latencies]]:
    factory = RequestFactory(system, USER_COUNT)
    group_queries = factory.build_batch(factory.query_bulk_availability(GROUP_SIZE), 5)
    yield f"weekly availability of {GROUP_SIZE:,}", run_sequentially(group_queries, seconds)
    yield "GET /users, a page of 100", run_sequentially(factory.build_batch(factory.list_users), seconds)
    yield "GET /users/{email}", run_sequentially(factory.build_batch(factory.get_user), seconds)
    yield "PUT /users/{email}/availability", run_sequentially(factory.build_batch(factory.put_availability), seconds)
    factory.created_count = created_count
    yield "POST /users", run_sequentially(factory.build_batch(factory.create_user, CREATE_BATCH_SIZE), seconds)
