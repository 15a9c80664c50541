"""Overload: requests above the limits are rejected early, and /health/live still responds."""

import json
import socket
import struct
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from urllib.parse import urlsplit

import pytest
import requests

from tests.support.api.problems import assert_problem
from tests.support.pages.parsing import BROWSER
from tests.support.system.servers import HOST, Redis, Service, eventually
from tests.support.users import factories

LIMIT = 4
TOO_MUCH = "The server is overloaded."
BODY_BYTES = 2 * 1024 * 1024
MAPS = 100  # half a minute of drawing
READERS = 40  # their responses have more than 64 MiB
DOMAIN = ".".join(60 * letter for letter in "abc")
MUCH = json.dumps({"emails": [f"{number}@{DOMAIN}" for number in range(10_000)]}).encode()
FORM = {"Content-Type": "application/x-www-form-urlencoded", "Accept": BROWSER, "Cookie": f"csrftoken={32 * 'x'}"}
BODIES = 21  # of 2 MiB, which a worker reads at once

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def redis(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Redis]:
    with Redis(tmp_path_factory.mktemp("redis")) as running:
        yield running


@pytest.fixture(scope="module")
def small_service(redis: Redis) -> Iterator[Service]:
    """A user-service that handles few requests at once."""
    env = {"REDIS_URL": redis.url, "HEALTH_SECONDS": "1", "WEB_CONCURRENCY": "1", "MAX_IN_FLIGHT": str(LIMIT)}
    with Service("user-service", None, **env) as service:
        yield service


@pytest.fixture(scope="module")
def default_service(redis: Redis) -> Iterator[Service]:
    """A user-service with one worker and the default limit."""
    with Service("user-service", REDIS_URL=redis.url, WEB_CONCURRENCY="1") as service:
        yield service


def get(service: Service, path: str = "/users") -> requests.Response:
    return requests.get(service.url + path, timeout=30)


def begin_upload(service: Service) -> socket.socket:
    """Send a large body without its last byte."""
    address = urlsplit(service.url)
    connection = socket.create_connection((address.hostname or "", address.port or 0), timeout=30)
    head = f"POST /users HTTP/1.1\r\nHost: {address.netloc}\r\nContent-Type: application/json\r\n"
    connection.sendall(f"{head}Content-Length: {BODY_BYTES}\r\nConnection: close\r\n\r\n".encode())
    connection.sendall(b" " * (BODY_BYTES - 1))
    return connection


def status(connection: socket.socket) -> int:
    return int(connection.recv(64).split()[1])


def resident_bytes(process: int) -> int:
    pages = Path(f"/proc/{process}/statm").read_text().split()[1]
    return int(pages) * 4096


def test_incomplete_head_is_disconnected(redis: Redis) -> None:
    with Service(
        "user-service", None, REDIS_URL=redis.url, GUNICORN_CMD_ARGS="--keep-alive 1"
    ) as short_timeout_service:
        with socket.create_connection((HOST, urlsplit(short_timeout_service.url).port or 0), timeout=30) as half:
            half.sendall(b"GET /users HTTP/1.1\r\nHo")
            assert half.recv(1) == b""
        assert "Traceback" not in short_timeout_service.log


def test_aborted_upload_leaves_no_traceback(default_service: Service) -> None:
    upload = begin_upload(default_service)
    upload.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))  # close it with a reset
    upload.close()

    eventually(lambda: "POST /users 400" in default_service.log, "the upload in the log")
    assert "Traceback" not in default_service.log


def test_requests_above_the_limit_are_rejected_immediately(small_service: Service, redis: Redis) -> None:
    with ThreadPoolExecutor(10 * LIMIT) as pool:
        redis.freeze()
        try:
            futures = [pool.submit(get, small_service) for _ in range(10 * LIMIT)]
            eventually(lambda: sum(future.done() for future in futures) >= 9 * LIMIT, "rejected requests")
            operation = [get(small_service, path).status_code for path in ("/health/live", "/health", "/metrics")]
        finally:
            redis.thaw()
        responses = sorted((future.result() for future in futures), key=lambda response: response.status_code)

    assert operation == [200, 503, 200]
    assert [response.status_code for response in responses] == [200] * LIMIT + [503] * 9 * LIMIT
    for response in responses[LIMIT:]:
        assert_problem(response, 503, TOO_MUCH)
        assert response.json()["type"] == "urn:w2meet:problem:overloaded"
        assert int(response.headers["Retry-After"]) > 0
    eventually(lambda: get(small_service).status_code == 200, "a response")


def test_browser_above_the_limit_gets_a_page(small_service: Service, redis: Redis) -> None:
    def read() -> str:
        browser = {"Accept": BROWSER, "Accept-Language": "de"}
        return requests.get(f"{small_service.url}/start", headers=browser, timeout=30).text

    with ThreadPoolExecutor(LIMIT) as pool:
        redis.freeze()
        try:
            futures = [pool.submit(get, small_service) for _ in range(LIMIT)]
            eventually(lambda: "Gerade ist zu viel los." in read(), "a page")
        finally:
            redis.thaw()
    assert {future.result().status_code for future in futures} <= {200, 503}


def test_short_burst_is_served(default_service: Service) -> None:
    with ThreadPoolExecutor(60) as pool:
        responses = list(pool.map(lambda _: get(default_service), range(240)))

    assert {response.status_code for response in responses} == {200}


def test_overload_of_user_service_is_reported_by_availability_service(small_service: Service, redis: Redis) -> None:
    path = f"/availability/common?attendees={factories.email('ann')}"
    with (
        Service("availability-service", USER_SERVICE_URL=small_service.url) as above,
        ThreadPoolExecutor(3 * LIMIT) as pool,
    ):
        redis.freeze()
        try:
            futures = [pool.submit(get, above, path) for _ in range(3 * LIMIT)]
            eventually(lambda: any(future.done() for future in futures), "a rejected request")
            rejected = [future.result() for future in futures if future.done()]
        finally:
            redis.thaw()

    for response in rejected:
        assert_problem(response, 503, TOO_MUCH)


def test_many_heat_maps_do_not_block_other_requests(redis: Redis) -> None:
    ann = f"attendees={factories.email('ann')}"
    env = {"WEB_CONCURRENCY": "1", "GUNICORN_CMD_ARGS": "--timeout 10"}
    with (
        Service("user-service", REDIS_URL=redis.url) as users,
        Service("availability-service", None, USER_SERVICE_URL=users.url, **env) as service,
        ThreadPoolExecutor(MAPS) as pool,
    ):
        factories.create_user(users.url, "ann", *factories.ALWAYS)
        before = service.workers
        futures = [pool.submit(get, service, f"/heatmap?{ann}&start=2030-01-01&end=2030-04-02") for _ in range(MAPS)]
        other = get(service, f"/availability/common?{ann}")
        statuses = {future.result().status_code for future in futures}

        assert other.status_code == 200
        assert statuses == {200, 503}
        assert service.workers == before


def test_memory_for_large_bodies_is_bounded(default_service: Service) -> None:
    (worker,) = default_service.workers
    before = resident_bytes(worker)
    with ExitStack() as stack:
        first = [stack.enter_context(begin_upload(default_service)) for _ in range(BODIES)]
        extra = [stack.enter_context(begin_upload(default_service)) for _ in range(BODIES)]
        assert {status(connection) for connection in extra} == {503}
        assert resident_bytes(worker) - before < 3 * BODIES * BODY_BYTES
        page = requests.post(f"{default_service.url}/week", "x" * BODY_BYTES, headers=FORM, timeout=30)
        assert (page.status_code, page.headers["Retry-After"], "Too much is going on" in page.text) == (503, "1", True)
        assert get(default_service).status_code == 200

        for connection in first:
            connection.sendall(b" ")
            assert status(connection) == 400

    assert get(default_service).status_code == 200


def send_request(service: Service) -> int:
    """Return the status of a request whose response has 1.9 MB."""
    headers = {"Content-Type": "application/json"}
    return requests.post(f"{service.url}/users/availability/query", MUCH, headers=headers, timeout=30).status_code


def send_without_reading(service: Service) -> socket.socket:
    """Send the same request and do not read the response, which is larger than all buffers."""
    address = urlsplit(service.url)
    connection = socket.socket()
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    connection.settimeout(30)
    connection.connect((address.hostname, address.port))
    head = f"POST /users/availability/query HTTP/1.1\r\nHost: {address.netloc}\r\nContent-Type: application/json\r\n"
    connection.sendall(f"{head}Content-Length: {len(MUCH)}\r\n\r\n".encode() + MUCH)
    return connection


def test_memory_for_unread_responses_is_bounded(redis: Redis) -> None:
    env = {"REDIS_URL": redis.url, "WEB_CONCURRENCY": "1", "READER_SECONDS": "3600"}
    with Service("user-service", None, **env) as service, ExitStack() as stack:
        statuses = [status(stack.enter_context(send_without_reading(service))) for _ in range(READERS)]

        assert statuses == sorted(statuses)
        assert set(statuses) == {200, 503}
        assert send_request(service) == 503
        assert get(service).status_code == 200


def test_clients_that_do_not_read_are_disconnected_and_their_memory_is_released(redis: Redis) -> None:
    env = {"REDIS_URL": redis.url, "WEB_CONCURRENCY": "1", "READER_SECONDS": "3"}
    message = "connections: Disconnected a client that read nothing for 3 s"
    with Service("user-service", None, **env) as service, ExitStack() as stack:
        # Together, these responses exceed the memory limit.
        statuses = [status(stack.enter_context(send_without_reading(service))) for _ in range(READERS)]

        assert 200 in statuses
        eventually(lambda: service.log.count(message) >= statuses.count(200), "the disconnection of all clients")
        assert send_request(service) == 200
        assert "Traceback" not in service.log
