"""The loss of a master under load: acknowledged changes stay, and users on other nodes are not affected."""

import time
from collections.abc import Callable
from contextlib import AbstractContextManager, ExitStack

import pytest

from tests.support.store.redis_nodes.cluster import Cluster
from tests.support.store.redis_nodes.failover import FAILING_BUCKET, FailureResult, choose_master, get_hash_tag
from tests.support.store.redis_nodes.load import Load, Request
from tests.support.store.redis_nodes.node import DataNode
from tests.support.store.redis_nodes.nodes import Nodes
from tests.support.store.redis_nodes.sentinels import RedisWithSentinels
from tests.support.system.servers import Service, eventually
from tests.support.users import factories
from user_service.upgrades.layout import UPGRADE_INTERVAL_SECONDS

pytestmark = pytest.mark.nodes

Failure = Callable[[Nodes, DataNode], AbstractContextManager[None]]

REDIS_SECONDS = 2.0
# The number of writes to wait for before, during and after a failure.
WRITES = 20
FAILURES: dict[str, Failure] = {"killed": Nodes.killed, "frozen": Nodes.frozen, "cut off": Nodes.cut_off}


@pytest.mark.parametrize("failure", FAILURES)
def test_the_loss_of_a_master_loses_no_acknowledged_write(
    nodes: Nodes, engine: str, users: Service, stored: list[str], table: list[FailureResult], failure: str
) -> None:
    master, is_affected = choose_master(nodes, stored)
    affected = [Request("GET", f"/users/{email}") for email in stored if is_affected(email)]
    unaffected = [Request("GET", f"/users/{email}") for email in stored if not is_affected(email)]
    with Load(users.url, affected, *[unaffected] if unaffected else []).running() as load:
        eventually(lambda: load.count_since(0, is_affected) > WRITES, "writes")
        with FAILURES[failure](nodes, master):
            started = time.monotonic()
            nodes.wait_for_another_master(FAILING_BUCKET, master)
            changed = time.monotonic()
            eventually(lambda: load.count_since(changed, is_affected) > WRITES, "writes on another master")
        nodes.wait_until_healthy()
        healed = time.monotonic()
        eventually(lambda: load.count_since(healed, is_affected) > WRITES, "writes after the recovery")
        seconds = load.seconds_without_writes(started, is_affected)
    lost = load.lost()
    table.append(FailureResult(failure, engine, len(load.acknowledged), len(lost), seconds))

    assert lost == []
    assert set(load.statuses) <= {200, 201, 503}
    assert load.missing_retry_after == 0
    on_that_node, *on_others = load.reads
    assert {read.status for read in on_that_node} <= {200, 503}
    for reads in on_others:
        assert {read.status for read in reads} == {200}
        assert max(read.seconds for read in reads) < REDIS_SECONDS  # no request waited for the failed node


def test_users_on_other_nodes_never_wait_for_frozen_ones(cluster: Cluster) -> None:
    cluster.wait_until_healthy()
    master = cluster.master_of(FAILING_BUCKET)
    emails = [email for email in factories.emails(150) if cluster.master_of(get_hash_tag(email)) is not master]
    with Service("user-service", None, **cluster.env) as users, ExitStack() as frozen:
        unaffected = [
            Request("GET", f"/users/{factories.create_user(users.url, email.partition('@')[0])}") for email in emails
        ]
        for node in (master, *cluster.replicas_of(master)):
            frozen.enter_context(cluster.frozen(node))
        with Load(users.url, unaffected).running() as load:
            until = time.monotonic() + UPGRADE_INTERVAL_SECONDS + REDIS_SECONDS
            eventually(lambda: time.monotonic() > until, "all that is done from time to time", 30)
    (reads,) = load.reads

    assert {read.status for read in reads} == {200}
    assert max(read.seconds for read in reads) < REDIS_SECONDS


def test_without_redis_replicas_the_loss_of_a_master_loses_writes(table: list[FailureResult]) -> None:
    with (
        RedisWithSentinels() as nodes,
        Service("user-service", None, **nodes.env, REDIS_REPLICAS="0") as users,
        Load(users.url).running() as load,
    ):
        eventually(lambda: len(load.acknowledged) > WRITES, "writes")
        master = nodes.master_of(FAILING_BUCKET)
        with nodes.cut_off(master):
            started = time.monotonic()
            nodes.wait_for_another_master(FAILING_BUCKET, master)
            eventually(lambda: load.count_since(started, bool) > WRITES, "writes that no replica has")
        nodes.wait_until_healthy()
        seconds = load.seconds_without_writes(started, bool)
        lost = load.lost()
    table.append(FailureResult("cut off, REDIS_REPLICAS=0", "sentinel", len(load.acknowledged), len(lost), seconds))

    assert lost
