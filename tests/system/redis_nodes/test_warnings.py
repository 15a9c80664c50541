"""A cluster of which one node is full."""

import pytest
import requests

from tests.support.api.metrics import sample
from tests.support.store.redis_nodes.cluster import Cluster
from tests.support.system.servers import Service

pytestmark = pytest.mark.nodes


def test_one_full_node_is_a_warning() -> None:
    with Cluster(replicas=0) as cluster, Service("user-service", None, **cluster.env) as users:
        assert requests.get(f"{users.url}/health", timeout=30).json()["warnings"] == []
        cluster.seed_nodes()[-1].execute("CONFIG", "SET", "maxmemory", "1")

        (warning,) = requests.get(f"{users.url}/health", timeout=30).json()["warnings"]

        assert warning["code"] == "redis-full"
        assert sample(users.url, "w2meet_redis_memory_limit_bytes") == 1, "the limit of the fullest node"
