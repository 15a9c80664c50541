"""`traceparent` (W3C Trace Context) is forwarded to user-service, if it is valid."""

import pytest
import requests

from tests.support.api.metrics import sample
from tests.support.api.stub_server import StubServer, respond_with, respond_with_problem
from tests.support.scheduling.queries import WEEK
from tests.support.system.servers import Service
from tests.support.users.factories import email

PARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
VALID_BODY = {"timezones": {"UTC": {email("ann"): "f" * 42}}, "unknown": []}


@pytest.fixture(autouse=True)
def _valid_response(stub_server: StubServer) -> None:
    stub_server.behave = respond_with(VALID_BODY)


def send_query(service: Service, **headers: str) -> int:
    query = {"attendees": [email("ann")], **WEEK}
    response = requests.get(f"{service.url}/availability/common", query, headers=headers, timeout=30)
    return response.status_code


def forwarded_headers(service: Service, stub_server: StubServer, **headers: str) -> tuple[str | None, str | None]:
    """Return `traceparent` and `tracestate` as user-service receives them."""
    stub_server.received.clear()
    assert send_query(service, **headers) == 200
    (received,) = stub_server.received
    return received.headers["traceparent"], received.headers["tracestate"]


@pytest.mark.parametrize("parent", [PARENT, PARENT.replace("00-", "01-", 1), f"cc{PARENT[2:]}-what-will-be"])
def test_a_valid_trace_is_forwarded(service: Service, stub_server: StubServer, parent: str) -> None:
    assert forwarded_headers(service, stub_server, traceparent=parent) == (parent, None)
    assert forwarded_headers(service, stub_server, traceparent=parent, tracestate="a=1,b=2") == (parent, "a=1,b=2")


@pytest.mark.parametrize(
    "parent",
    [
        "",
        "nonsense",
        PARENT.upper(),
        PARENT + "-more",
        PARENT[:-1],
        f"ff{PARENT[2:]}",
        PARENT.replace("4bf92f3577b34da6a3ce929d0e0e4736", "0" * 32),
        PARENT.replace("00f067aa0ba902b7", "0" * 16),
    ],
)
def test_an_invalid_trace_is_not_forwarded(service: Service, stub_server: StubServer, parent: str) -> None:
    assert forwarded_headers(service, stub_server, traceparent=parent, tracestate="a=1") == (None, None)


def test_a_trace_ends_with_its_request(service: Service, stub_server: StubServer) -> None:
    assert forwarded_headers(service, stub_server, traceparent=PARENT) == (PARENT, None)
    assert forwarded_headers(service, stub_server) == (None, None)


def test_errors_of_user_service_are_counted_but_not_those_of_clients(service: Service, stub_server: StubServer) -> None:
    for status, code in (("503 Service Unavailable", "unavailable"), ("413 Content Too Large", "body-too-large")):
        stub_server.behave = respond_with_problem(status, code)
        send_query(service)

    def errors(code: str) -> float | None:
        return sample(service.url, "w2meet_downstream_errors_total", service="user-service", problem=code)

    assert errors("unavailable") == 1
    assert errors("body-too-large") is None
