"""The list commands find the data on all nodes of a cluster."""

import json
from typing import Any

import pytest
import requests

from tests.support.store.redis_nodes.cluster import Cluster
from tests.support.system.commands import run
from tests.support.system.servers import Service
from tests.support.users import factories

pytestmark = pytest.mark.nodes

COUNT = 12  # with these ids, each of the three primaries gets some


def test_commands_inspect_and_delete_on_a_cluster(cluster: Cluster) -> None:
    def call(*arguments: str) -> Any:
        output = run("user_service", *arguments, "--json", **cluster.env)
        assert output.code == 0, output.err
        return json.loads(output.out)

    cluster.wait_until_healthy()
    booking_ids = [f"inspected-{number}" for number in range(COUNT)]
    with Service("user-service", None, **cluster.env) as users:
        emails = [factories.create_user(users.url, booking_id, "monday 09-17") for booking_id in booking_ids]
        for booking_id, email in zip(booking_ids, emails, strict=True):
            slot = {"start": "2030-01-07T12:00:00Z", "end": "2030-01-07T13:00:00Z"}
            body = {"title": "Inspected", "attendees": [email], **slot}
            assert requests.put(f"{users.url}/bookings/{booking_id}", json=body, timeout=30).status_code == 201
    token_ids = [call("create_token", emails[days], "--days", str(days))["id"] for days in (1, 2, 3)]

    assert [event["id"] for event in call("list_events", "--search", "inspected")["results"]] == booking_ids
    assert [user["email"] for user in call("list_users", "--search", "inspected-")["results"]] == sorted(emails)
    assert [token["id"] for token in call("list_tokens")["results"] if token["email"] in emails] == token_ids
    assert [meeting["id"] for meeting in call("show_user", emails[0], "--from", "2030-01-07")["meetings"]] == [
        booking_ids[0]
    ]
    call("delete_event", booking_ids[0], "--yes")
    assert call("list_meetings", emails[0], "--from", "2030-01-07") == {"results": []}
