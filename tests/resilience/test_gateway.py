"""The gateway: a real HAProxy in front of a real user-service."""

import json
import shutil
import socket
import time
from collections.abc import Iterator
from contextlib import ExitStack

import pytest
import requests

from tests.support.api.problems import assert_problem
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.system.gateway import MAX_CONNECTIONS, Gateway
from tests.support.system.servers import HOST, Redis, Service, eventually

pytestmark = pytest.mark.skipif(not shutil.which("haproxy"), reason="haproxy is not installed")

TIMEOUT_SECONDS = 30
SHORT_TIMEOUTS = {"CLIENT_TIMEOUT": "1s", "SERVER_TIMEOUT": "1s"}
MEBIBYTE = 1024 * 1024
UNFINISHED = b"POST /users HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 9\r\n\r\n"
FORGED = {
    "X-Forwarded-Proto": "https",
    "X-Forwarded-For": "192.0.2.1",
    "X-Forwarded-Host": "example.org",
    "Forwarded": "proto=https",
}


@pytest.fixture(scope="module")
def users(running_redis: Redis, running_users: Service) -> Service:
    with running_redis.client() as client:
        client.flushdb()
    eventually(running_users.is_healthy, "health")
    return running_users


@pytest.fixture(scope="module")
def gateway(users: Service) -> Iterator[Gateway]:
    with Gateway(users.url) as running:
        yield running


@pytest.fixture(scope="module")
def short_timeout_gateway(users: Service) -> Iterator[Gateway]:
    with Gateway(users.url, **SHORT_TIMEOUTS) as running:
        yield running


@pytest.fixture
def stub_server() -> Iterator[StubServer]:
    with StubServer() as running:
        running.behave = respond_with({})
        yield running


def read_all(connection: socket.socket) -> bytes:
    """Read until the connection is closed."""
    content = b""
    while chunk := connection.recv(65536):
        content += chunk
    return content


def test_request_reaches_the_service(gateway: Gateway) -> None:
    response = requests.post(f"{gateway.url}/users", json={"email": "ann@example.org", "name": "Ann"}, timeout=30)

    assert response.status_code == 201
    assert requests.get(f"{gateway.url}/users/ann@example.org", timeout=30).json()["name"] == "Ann"


def test_incomplete_head_is_disconnected(short_timeout_gateway: Gateway) -> None:
    with short_timeout_gateway.connect() as connection:
        connection.sendall(b"GET /users HTTP/1.1\r\nHost: localhost\r\n")
        read_all(connection)  # fails if the connection stays open


@pytest.mark.parametrize("part", [b"", b"{"], ids=["nothing", "a part"])
def test_incomplete_body_returns_408(short_timeout_gateway: Gateway, part: bytes) -> None:
    with short_timeout_gateway.connect() as connection:
        connection.sendall(UNFINISHED + part)
        response = read_all(connection)

    head, _, body = response.partition(b"\r\n\r\n")
    assert head.startswith(b"HTTP/1.1 408 ")
    assert b"content-type: application/problem+json" in head.lower()
    assert json.loads(body)["instance"] == "/users"


@pytest.mark.long
def test_client_that_does_not_read_is_disconnected(stub_server: StubServer) -> None:
    stub_server.behave = respond_with(b" " * 64 * MEBIBYTE)
    with Gateway(stub_server.url, **SHORT_TIMEOUTS) as gateway, gateway.connect() as connection:
        connection.sendall(b"GET /users HTTP/1.1\r\nHost: localhost\r\n\r\n")
        time.sleep(3)

        assert len(read_all(connection)) < 64 * MEBIBYTE


def test_idle_connections_do_not_count(gateway: Gateway) -> None:
    with ExitStack() as stack:
        for _ in range(2 * MAX_CONNECTIONS):
            session = stack.enter_context(requests.Session())
            assert session.get(f"{gateway.url}/users", timeout=30).status_code == 200


def test_too_many_concurrent_requests_from_one_address_return_429(users: Service) -> None:
    responses: list[requests.Response] = []

    def status_is(status: int) -> bool:
        responses.append(requests.get(f"{gateway.url}/users", timeout=30))
        return responses[-1].status_code == status

    with Gateway(users.url) as gateway:
        with ExitStack() as stack:
            # More than needed: the gateway may reject one of them while it still counts an earlier request.
            for _ in range(2 * MAX_CONNECTIONS):
                stack.enter_context(gateway.connect()).sendall(UNFINISHED)
            # A thread of HAProxy may read this request before another has read all of those.
            eventually(lambda: status_is(429), "a rejected request")

        assert_problem(responses[-1], 429, "Too many requests or connections")
        assert responses[-1].headers["Retry-After"] == "1"
        eventually(lambda: status_is(200), "a place")


def test_users_behind_a_trusted_proxy_have_limits_of_their_own(stub_server: StubServer) -> None:
    """The proxy adds the address of the user to X-Forwarded-For, which the user may have filled in."""
    env = {"TRUSTED_PROXIES": "10.0.0.0/8 127.0.0.0/8", "RATE_PER_ADDRESS": "5"}
    with Gateway(stub_server.url, **env) as gateway, requests.Session() as proxy:

        def statuses(user: str) -> list[int]:
            headers = {"X-Forwarded-For": f"203.0.113.9, {user}"}
            return [proxy.get(f"{gateway.url}/users", headers=headers, timeout=30).status_code for _ in range(7)]

        assert statuses("198.51.100.1") == [200] * 5 + [429] * 2
        assert statuses("2001:db8::1") == [200] * 5 + [429] * 2

    passed_on = {received.headers["X-Forwarded-For"] for received in stub_server.received if "/users" in received.line}
    assert passed_on == {"198.51.100.1", "2001:db8::1"}


@pytest.mark.long
def test_replica_with_slow_health_checks_stays_in_use(stub_server: StubServer) -> None:
    """Two failed checks remove a replica. Each of the ten slots for replicas has its own checks."""
    with Gateway(stub_server.url) as gateway:
        quick = stub_server.behave
        checks = len(stub_server.received)

        def slow(connection: socket.socket) -> None:
            if "/users" not in stub_server.received[-1].line:
                stub_server.over.wait(1.5)
            quick(connection)

        stub_server.behave = slow
        eventually(lambda: len(stub_server.received) >= checks + 30, "three checks for each slot")

        assert requests.get(f"{gateway.url}/users", timeout=30).status_code == 200


@pytest.mark.parametrize("sent", ['abc, "x\\', "a b", "x" * 129])
def test_malformed_request_id_is_replaced(sent: str, gateway: Gateway) -> None:
    problem = requests.get(f"{gateway.url}/metrics", headers={"X-Request-ID": sent}, timeout=30)

    assert_problem(problem, 404, "No such path.")
    assert problem.json()["request_id"] == problem.headers["X-Request-ID"] != sent


def test_long_request_line_reaches_the_service(gateway: Gateway) -> None:
    emails = "&".join(f"email={'%61' * 60}{number}@{'example.' * 20}org" for number in range(50))
    address = f"{gateway.url}/users/availability?{emails}&email=" + "a" * (60_000 - len(emails))

    response = requests.get(address, timeout=30)

    assert response.status_code == 400
    assert response.json()["instance"] == "/users/availability"
    assert "errors" in response.json()
    assert_problem(requests.get(address + "a" * 20_000, timeout=30), 414, code="request-line-too-long")


@pytest.mark.parametrize(("content_type", "mebibytes"), [("application/json", 2), ("text/calendar", 10)])
def test_body_above_the_limit_returns_413(content_type: str, mebibytes: int, short_timeout_gateway: Gateway) -> None:
    def send_head(length: int) -> bytes:
        with short_timeout_gateway.connect() as connection:
            head = f"POST /users HTTP/1.1\r\nHost: localhost\r\nContent-Type: {content_type}\r\n"
            connection.sendall(f"{head}Content-Length: {length}\r\n\r\n".encode())
            return connection.recv(65536)

    allowed = send_head(mebibytes * MEBIBYTE)
    rejected = send_head(mebibytes * MEBIBYTE + 1)

    assert allowed.startswith(b"HTTP/1.1 408 ")  # it waited for the body
    assert rejected.startswith(b"HTTP/1.1 413 ")
    assert b'"detail":"A body may have 2 MiB, a calendar file 10 MiB. Upload a larger calendar' in rejected


def test_body_of_2_mib_reaches_the_service(gateway: Gateway) -> None:
    headers = {"Content-Type": "application/json"}
    response = requests.post(f"{gateway.url}/users", b" " * (2 * MEBIBYTE), headers=headers, timeout=30)

    assert response.status_code == 400
    assert response.json()["type"] == "urn:w2meet:problem:parse-error"


def test_access_token_of_16_kb_reaches_the_service(gateway: Gateway) -> None:
    headers = {"Authorization": f"Bearer {'x' * 16_384}"}

    assert requests.get(f"{gateway.url}/users", headers=headers, timeout=30).status_code == 200


def test_forged_forwarding_headers_are_replaced(stub_server: StubServer) -> None:
    with Gateway(stub_server.url) as gateway:
        requests.get(f"{gateway.url}/users", headers=FORGED, timeout=30)

    (headers,) = (received.headers for received in stub_server.received if "/users" in received.line)
    passed_on = {name: headers.get_all(name) for name in FORGED}
    assert passed_on == {
        "X-Forwarded-Proto": ["http"],
        "X-Forwarded-For": [HOST],
        "X-Forwarded-Host": None,
        "Forwarded": ["for=unknown"],
    }


def test_open_system_serves_local_requests_through_the_gateway_but_no_proxy(running_redis: Redis) -> None:
    with (
        Service("user-service", REDIS_URL=running_redis.url, HAS_GATEWAY="true", ACCESS="") as users,
        Gateway(users.url) as gateway,
    ):

        def get_status(url: str, **headers: str) -> int:
            return requests.get(url, headers=headers, timeout=30).status_code

        assert get_status(f"{gateway.url}/users") == 200
        for name, value in {**FORGED, "X-Real-IP": "192.0.2.1"}.items():
            assert get_status(f"{gateway.url}/users", **{name: value}) == 503, name
            assert get_status(f"{gateway.url}/health", **{name: value}) == 200
        # All that the gateway sends without a proxy.
        assert get_status(f"{users.url}/users", **{"X-Forwarded-For": HOST, "X-Forwarded-Proto": "http"}) == 200


def test_missing_service_returns_503(gateway: Gateway) -> None:
    response = requests.get(f"{gateway.url}/suggestions", headers={"X-Request-ID": "mine"}, timeout=30)

    assert_problem(response, 503, "No replica of the service is running.")
    assert (response.json()["request_id"], response.json()["instance"]) == ("mine", "/suggestions")
    assert response.headers["Retry-After"] == "1"


def test_malformed_response_returns_502(stub_server: StubServer) -> None:
    with Gateway(stub_server.url) as gateway:
        stub_server.behave = respond_with({}, "nonsense")

        response = requests.get(f"{gateway.url}/users", timeout=30)

    assert_problem(response, 502, "The service stopped before")


def test_slow_service_returns_504(stub_server: StubServer) -> None:
    with Gateway(stub_server.url, **SHORT_TIMEOUTS) as gateway:
        stub_server.behave = stub_server.hang

        response = requests.get(f"{gateway.url}/users", timeout=TIMEOUT_SECONDS)

    assert_problem(response, 504, "The service did not answer in time.")


def test_malformed_request_returns_400(gateway: Gateway) -> None:
    with gateway.connect() as connection:
        connection.sendall(b"GET\r\n\r\n")
        response = read_all(connection)

    assert b" 400 " in response.splitlines()[0]


def test_rate_limit_counts_all_callers_of_one_address(users: Service) -> None:
    with Gateway(users.url, RATE_PER_ADDRESS="50") as gateway, requests.Session() as session:
        statuses = []
        for number in range(60):
            credentials = {"Authorization": f"Bearer {number}"}
            response = session.get(f"{gateway.url}/health/live", headers=credentials, timeout=30)
            statuses.append(response.status_code)

        assert statuses == sorted(statuses)
        assert 0 < statuses.count(200) <= 50  # some were sent until it was ready
        assert_problem(response, 429, "Too many requests or connections", code="throttled")
        assert response.headers["Retry-After"] == "60"


@pytest.mark.parametrize("path", ["/metrics", "/metrics/", "/%6Detrics", "//metrics", "/metrics?x=1"])
def test_metrics_are_not_public(path: str, gateway: Gateway, users: Service) -> None:
    assert requests.get(f"{users.url}/metrics", timeout=30).status_code == 200
    assert_problem(requests.get(gateway.url + path, timeout=30), 404, code="not-found")


@pytest.mark.parametrize("name", ["SCRIPT_NAME", "PATH_INFO"])
def test_headers_cannot_change_the_path(name: str, gateway: Gateway) -> None:
    response = requests.get(f"{gateway.url}/a/metrics", headers={name: "/a"}, timeout=30)

    assert_problem(response, 404, "No such path.")
    assert requests.get(f"{gateway.url}/users", headers={name: "/a"}, timeout=30).status_code == 200


def test_other_paths_that_end_with_metrics_reach_the_service(gateway: Gateway) -> None:
    rejected = requests.get(f"{gateway.url}/users/metrics", timeout=30)

    assert_problem(rejected, 404, "There is no user with the email metrics.")
