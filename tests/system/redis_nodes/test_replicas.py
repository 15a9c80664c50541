"""A write is acknowledged only when REDIS_REPLICAS replicas have it."""

import time

import pytest
import requests

from tests.support.api.problems import assert_problem
from tests.support.store.redis_nodes.cluster import Cluster
from tests.support.store.redis_nodes.failover import FAILING_BUCKET, FailureResult, choose_master, get_hash_tag
from tests.support.store.redis_nodes.load import Load
from tests.support.store.redis_nodes.nodes import Nodes
from tests.support.system.servers import Service, eventually

pytestmark = pytest.mark.nodes


def test_a_master_without_replicas_acknowledges_nothing(
    nodes: Nodes, engine: str, users: Service, stored: list[str], table: list[FailureResult]
) -> None:
    master, is_affected = choose_master(nodes, stored)
    with Load(users.url).running() as load:
        eventually(lambda: load.count_since(0, is_affected) > 20, "writes")
        with nodes.cut_off(*nodes.replicas_of(master)):
            started = time.monotonic()
            eventually(lambda: load.statuses[503] > 0, "a rejected request")
            rejected = time.monotonic()  # writes that the replicas already had are acknowledged by now
            eventually(lambda: load.statuses[503] > 10, "rejected requests")
            assert load.count_since(rejected, is_affected) == 0
        healed = time.monotonic()
        eventually(lambda: load.count_since(healed, is_affected) > 20, "writes after the recovery")
        seconds = load.seconds_without_writes(started, is_affected)
    lost = load.lost()
    table.append(FailureResult("replicas cut off", engine, len(load.acknowledged), len(lost), seconds))

    assert lost == []
    assert set(load.statuses) <= {200, 201, 503}
    assert load.missing_retry_after == 0


def test_retrying_an_unconfirmed_write_does_not_acknowledge_it(nodes: Nodes, users: Service, stored: list[str]) -> None:
    nodes.wait_until_healthy()
    path = f"{users.url}/users/{stored[0]}"
    week = {"intervals": [{"day": "monday", "start": "09:00", "end": "12:00"}]}
    writes = [("PATCH", path, {"name": "Renamed"}), ("PUT", f"{path}/availability", week)]
    with nodes.cut_off(*nodes.replicas_of(nodes.master_of(get_hash_tag(stored[0])))):
        for method, url, body in writes:
            for _ in range(2):
                response = requests.request(method, url, json=body, timeout=30)
                assert_problem(response, 503, "Too few replicas of Redis")
                assert response.headers["Retry-After"]
    nodes.wait_until_healthy()

    for method, url, body in writes:
        assert requests.request(method, url, json=body, timeout=30).ok


def test_a_new_master_rejects_writes_until_it_has_a_replica(cluster: Cluster, table: list[FailureResult]) -> None:
    cluster.wait_until_healthy()
    master = cluster.master_of(FAILING_BUCKET)
    with (
        Service("user-service", None, **cluster.env, REDIS_REPLICAS="1") as users,
        Load(users.url, is_chosen=lambda email: get_hash_tag(email) == FAILING_BUCKET).running() as load,
    ):
        eventually(lambda: len(load.acknowledged) > 20, "writes")
        with cluster.killed(master):
            started = time.monotonic()
            cluster.wait_for_another_master(FAILING_BUCKET, master)
            changed, rejected = time.monotonic(), load.statuses[503]
            eventually(lambda: load.statuses[503] > rejected + 10, "rejected requests")
            assert load.count_since(changed, bool) == 0
        eventually(lambda: load.count_since(started, bool) > 20, "writes")
        seconds = load.seconds_without_writes(started, bool)
        lost = load.lost()
    table.append(
        FailureResult("killed, without another replica", "cluster", len(load.acknowledged), len(lost), seconds)
    )

    assert lost == []
