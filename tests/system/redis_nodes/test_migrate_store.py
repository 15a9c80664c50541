"""`migrate_store --to` between two clusters, and between two Redis behind Sentinels."""

import json
from collections.abc import Callable

import pytest
import requests

from tests.support.store.redis_nodes.cluster import Cluster
from tests.support.store.redis_nodes.nodes import Nodes
from tests.support.store.redis_nodes.sentinels import RedisWithSentinels
from tests.support.system.commands import run
from tests.support.system.servers import Service
from tests.support.users import factories

pytestmark = pytest.mark.nodes


@pytest.mark.parametrize("engine", [lambda: Cluster(replicas=0), RedisWithSentinels], ids=["cluster", "sentinel"])
def test_all_users_are_copied_between_nodes_of_the_same_kind(engine: Callable[[], Nodes]) -> None:
    with engine() as here, engine() as there:
        with Service("user-service", None, **here.env) as users:
            emails = [factories.create_user(users.url, email.partition("@")[0]) for email in factories.emails(20)]

            moved = run("user_service", "migrate_store", "--to", there.url, "--json", **here.env)

            assert (moved.code, json.loads(moved.out or "{}")) == (0, {"moved": 0, "copied": len(emails)}), moved.err
        with Service("user-service", None, **there.env) as users:
            assert {requests.get(f"{users.url}/users/{email}", timeout=30).status_code for email in emails} == {200}
