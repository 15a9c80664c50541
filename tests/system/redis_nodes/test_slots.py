"""A slot moves to another node under load."""

import pytest

from tests.support.store.redis_nodes.cluster import Cluster
from tests.support.store.redis_nodes.failover import FAILING_BUCKET, get_hash_tag
from tests.support.store.redis_nodes.load import Load, Request
from tests.support.system.servers import Service, eventually
from tests.support.users import factories

pytestmark = pytest.mark.nodes

COUNT = 4
MOVES = {"by-keys": Cluster.move_keys, "at-once": Cluster.move_slot}


def is_in_the_slot(email: str) -> bool:
    return get_hash_tag(email) == FAILING_BUCKET


def wait_for_writes(load: Load) -> None:
    before = len(load.acknowledged)
    eventually(lambda: len(load.acknowledged) > before + 20, "writes")


@pytest.mark.parametrize("how", MOVES)
def test_no_request_fails_while_a_slot_moves(cluster: Cluster, how: str) -> None:
    cluster.wait_until_healthy()
    names = (f"{how}-{number}" for number in range(4000))
    with Service("user-service", None, **cluster.env, REDIS_REPLICAS="1") as users:
        eventually(users.is_healthy, "a connection to the cluster")
        emails = [factories.create_user(users.url, name) for name in names if is_in_the_slot(factories.email(name))]
        single_reads = [Request("GET", f"/users/{email}") for email in emails]
        batch_reads = [Request("POST", "/users/availability/query", {"emails": emails})]
        pages = [Request("GET", "/users?limit=100")]
        with Load(users.url, single_reads, batch_reads, pages, is_chosen=is_in_the_slot).running() as load:
            for _ in range(COUNT):
                wait_for_writes(load)
                source = cluster.master_of(FAILING_BUCKET)
                MOVES[how](cluster, FAILING_BUCKET, next(node for node in cluster.masters() if node is not source))
            wait_for_writes(load)

        assert load.lost() == []
    assert not load.error_details
    assert set(load.statuses) == {200, 201}
    assert [{read.status for read in reads} for reads in load.reads] == [{200}] * 3
