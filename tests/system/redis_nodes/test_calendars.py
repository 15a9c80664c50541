"""Calendars are synced while a master fails."""

from functools import partial

import pytest
import requests

from tests.support.api.problems import assert_problem
from tests.support.store.redis_nodes.cluster import Cluster
from tests.support.store.redis_nodes.failover import FAILING_BUCKET, get_hash_tag
from tests.support.store.redis_nodes.nodes import Nodes
from tests.support.system.servers import Service, eventually
from tests.support.system.worker import WEEKLY_MEETING_ICS, Worker
from tests.support.users import factories

pytestmark = pytest.mark.nodes

COUNT = 30
# While a node is frozen, each search for due calendars takes as long as the timeout.
FEW = 4
TIMEOUT_SECONDS = 10


def upload(session: requests.Session, path: str) -> bool:
    """Return whether a calendar was accepted."""
    headers = {"Content-Type": "text/calendar"}
    return session.put(path, data=WEEKLY_MEETING_ICS, headers=headers, timeout=TIMEOUT_SECONDS).status_code == 202


def is_read(session: requests.Session, path: str) -> bool:
    """Return whether a calendar was read."""
    return bool(session.get(path, timeout=TIMEOUT_SECONDS).json().get("state") == "ok")


def test_every_accepted_calendar_is_read_after_the_loss_of_a_master(nodes: Nodes, users: Service, engine: str) -> None:
    nodes.wait_until_healthy()
    master = nodes.master_of(FAILING_BUCKET)
    names = [f"{engine}{number:02}" for number in range(COUNT)]
    paths = [f"{users.url}/users/{factories.create_user(users.url, name)}/calendars/work" for name in names]
    env = nodes.env | {"REDIS_REPLICAS": "1"}
    with Worker(env.pop("REDIS_URL"), **env), requests.Session() as session:
        assert all(upload(session, path) for path in paths[: COUNT // 2])
        with nodes.killed(master):
            for path in paths[COUNT // 2 :]:
                eventually(partial(upload, session, path), "a calendar that is accepted")
        for path in paths:
            eventually(partial(is_read, session, path), "a calendar that is read")
        calendars = [session.get(path, timeout=TIMEOUT_SECONDS).json() for path in paths]

    assert {calendar["unread_events"] for calendar in calendars} == {0}


def test_a_service_that_starts_with_unreachable_buckets_serves_others(cluster: Cluster) -> None:
    cluster.wait_until_healthy()
    master = cluster.master_of(FAILING_BUCKET)
    (replica,) = cluster.replicas_of(master)
    names = [f"late{number:02}" for number in range(COUNT)]
    elsewhere = [name for name in names if cluster.master_of(get_hash_tag(factories.email(name))) is not master]
    there = next(name for name in names if name not in elsewhere)
    with (
        cluster.frozen(master),
        cluster.frozen(replica),
        Service("user-service", None, **cluster.env, WEB_CONCURRENCY="1") as users,
        Worker(cluster.url),
        requests.Session() as session,
    ):
        # Each process first has to find the reachable nodes.
        no_user = f"{users.url}/users/{factories.email(elsewhere[0])}"
        eventually(lambda: session.get(no_user, timeout=TIMEOUT_SECONDS).status_code == 404, "a response")
        paths = [
            f"{users.url}/users/{factories.create_user(users.url, name)}/calendars/work" for name in elsewhere[:FEW]
        ]
        assert all(upload(session, path) for path in paths)
        for path in paths:
            eventually(partial(is_read, session, path), "a calendar that is read")
        assert_problem(session.get(f"{users.url}/users/{factories.email(there)}", timeout=TIMEOUT_SECONDS), 503)
    cluster.wait_until_healthy()
