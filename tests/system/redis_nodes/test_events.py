"""Events on every kind of Redis, where each change waits for a replica."""

import pytest
import requests

from tests.support.store.redis_nodes.nodes import Nodes
from tests.support.system.servers import Service
from tests.support.users import factories

pytestmark = pytest.mark.nodes

LUNCH = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "11:00", "end": "15:00"}
SLOT = {"start": "2030-01-07T12:00:00Z", "end": "2030-01-07T13:00:00Z"}


def test_events_work_on_all_nodes(nodes: Nodes) -> None:
    nodes.wait_until_healthy()
    with Service("user-service", None, **nodes.env, REDIS_REPLICAS="1") as users:
        ann = factories.create_user(users.url, "ann-of-events", "monday 09-17")
        for _ in range(12):
            created = requests.post(f"{users.url}/events", json=LUNCH, timeout=30).json()
            path, key = f"{users.url}/events/{created['id']}", {"Authorization": f"Bearer {created['key']}"}
            for name, body in {"Ann": {"email": ann}, "Ben": {"intervals": []}}.items():
                assert requests.put(f"{path}/people/{name}", json=body, timeout=30).status_code == 201
            assert requests.put(f"{path}/slot", json=SLOT, headers=key, timeout=30).json()["state"] == "agreed"
            group = requests.post(f"{users.url}/events/query", json={"event": created["id"]}, timeout=30).json()
            assert group["event"]["attendees"] == ["Ann", "Ben"]
            assert requests.delete(path, headers=key, timeout=30).status_code == 204
        calendars = requests.get(f"{users.url}/users/{ann}/calendars", timeout=30).json()["calendars"]
        assert calendars == []
