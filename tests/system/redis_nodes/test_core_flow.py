"""Users get a suggestion, and a calendar is read, with every kind of REDIS_URL."""

from collections.abc import Callable
from urllib.parse import quote

import pytest
import requests

from tests.support.store.redis_nodes.cluster import Cluster
from tests.support.store.redis_nodes.node import PASSWORD, USER
from tests.support.store.redis_nodes.nodes import Nodes
from tests.support.store.redis_nodes.sentinels import SENTINEL_PASSWORD, RedisWithSentinels
from tests.support.system.core_flow import assert_group_gets_its_meeting, create_group, is_healthy
from tests.support.system.servers import HOST, Service, System, eventually
from tests.support.system.worker import WEEKLY_MEETING_ICS
from tests.support.users import factories

pytestmark = pytest.mark.nodes

ALL: dict[str, Callable[[], Nodes]] = {
    "cluster": Cluster,
    "cluster with passwords and TLS": lambda: Cluster(is_secure=True),
    "sentinel": RedisWithSentinels,
    "sentinel with passwords and TLS": lambda: RedisWithSentinels(is_secure=True),
}


@pytest.mark.parametrize("kind", ALL)
def test_users_get_a_suggestion(kind: str) -> None:
    with ALL[kind]() as nodes, System(**nodes.env) as system:
        group = create_group(system)
        assert_group_gets_its_meeting(system, group)

        path = f"{system.users}/users/{group[0]}/calendars/work"
        uploaded = requests.put(path, data=WEEKLY_MEETING_ICS, headers={"Content-Type": "text/calendar"}, timeout=30)
        assert uploaded.status_code == 202, uploaded.text
        eventually(lambda: requests.get(path, timeout=30).json()["state"] == "ok", "a calendar that is read")
        assert is_healthy(system)
        assert not [
            secret for secret in (PASSWORD, quote(PASSWORD, safe=""), SENTINEL_PASSWORD) if secret in system.log
        ]


def test_a_single_redis_can_need_a_user_a_password_and_tls() -> None:
    with RedisWithSentinels(is_secure=True) as nodes:
        credentials = f"{USER}:{quote(PASSWORD, safe='')}"
        url = f"rediss://{credentials}@{HOST}:{nodes.master_of('').port}/0"
        with Service("user-service", None, **nodes.env | {"REDIS_URL": url}) as users:
            factories.create_user(users.url, "ann")

            assert users.is_healthy()
            assert requests.get(f"{users.url}/users/{factories.email('ann')}", timeout=30).status_code == 200
