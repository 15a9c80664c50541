"""The requests to user-service, and the handling of its responses."""

import secrets
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
import requests

from tests.support.api.problems import assert_problem
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.scheduling.queries import WEEK
from tests.support.scheduling.reference_model import minute
from tests.support.system.servers import Service, eventually
from tests.support.users.factories import email

ANN = email("ann")
ALWAYS = "f" * 42
VALID_BODY = {"timezones": {"UTC": {ANN: ALWAYS}}, "unknown": []}


def send_query(service: Service, **headers: str) -> requests.Response:
    query = {"attendees": [ANN], **WEEK}
    return requests.get(f"{service.url}/availability/common", query, headers=headers, timeout=30)


def test_all_attendees_are_fetched_with_one_request(service: Service, stub_server: StubServer) -> None:
    stub_server.behave = respond_with(
        {"timezones": {"UTC": {ANN: ALWAYS}, "Asia/Kathmandu": {"bob@b.cd": ALWAYS}}, "unknown": []}
    )
    stub_server.received.clear()

    query = {"attendees": ["bob@b.cd", ANN], **WEEK, "timezone": "UTC"}
    response = requests.post(f"{service.url}/availability/common", json=query, timeout=30)

    assert response.status_code == 200
    assert len(response.json()["common"]) == 1
    (received,) = stub_server.received
    assert received.line == "POST /users/availability/query HTTP/1.1"
    start, end = (minute(WEEK[side]) for side in ("start", "end"))
    assert received.json == {"emails": [ANN, "bob@b.cd"], "start": start, "end": end}


@pytest.mark.parametrize(
    "document",
    [
        {},
        {"timezones": [], "unknown": []},
        {"timezones": {"UTC": [ANN]}, "unknown": []},
        {"timezones": {"Mars/Olympus": {ANN: ALWAYS}}, "unknown": []},
        {"timezones": {"UTC": {ANN: "f" * 41}}, "unknown": []},
        {"timezones": {"UTC": {ANN: 1}}, "unknown": []},
    ],
)
def test_an_unexpected_document_returns_502(
    service: Service, stub_server: StubServer, document: dict[str, Any]
) -> None:
    stub_server.behave = respond_with(document)

    assert_problem(send_query(service), 502, "user-service answered ")


def test_ids_of_concurrent_requests_are_not_mixed_up(service: Service, stub_server: StubServer) -> None:
    def slowly(connection: Any) -> None:
        time.sleep(0.1)
        respond_with(VALID_BODY)(connection)

    stub_server.behave = slowly
    stub_server.received.clear()
    ids = [secrets.token_hex(8) for _ in range(6)]

    with ThreadPoolExecutor(len(ids)) as pool:
        supplied = list(pool.map(lambda name: send_query(service, **{"X-Request-ID": name}), ids))

    assert [response.headers["X-Request-ID"] for response in supplied] == ids
    assert sorted(received.headers["X-Request-ID"] for received in stub_server.received) == sorted(ids)
    for name in ids:
        eventually(lambda name=name: f"[{name}] access: GET /availability/common 200" in service.log, name)
