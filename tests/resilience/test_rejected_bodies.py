"""The rest of a rejected body: its sender gets the response, and cannot occupy the worker."""

import socket
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import pytest
import requests

from tests.support.api.raw_http import BODY_SECONDS, END, connect, read_until_closed, send_raw
from tests.support.system.servers import Redis, Service, eventually

BLOCK = b" " * 1_000_000
BLOCKS = 100
LENGTH = b"Content-Length: %d\r\n" % (BLOCKS * len(BLOCK))
CHUNKED = b"Transfer-Encoding: chunked\r\n"
GZIP = b"Content-Encoding: gzip\r\n"
# One byte each, and slower to parse than to send.
COSTLY_CHUNKS = (b"1%s\r\n \r\n" % (b";a" * 5000)) * 3000


@pytest.fixture(scope="module")
def impatient_service(running_redis: Redis) -> Iterator[Service]:
    env = {"REDIS_URL": running_redis.url, "WEB_CONCURRENCY": "1", "BODY_SECONDS": str(BODY_SECONDS)}
    with Service("user-service", None, GUNICORN_CMD_ARGS="--keep-alive 3600", **env) as service:
        yield service


def build_head(headers: bytes, request: bytes = b"POST /users") -> bytes:
    return b"%s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n%s" % (request, headers)


def count_sockets(service: Service) -> int:
    (worker,) = service.workers
    count = 0
    for descriptor in Path(f"/proc/{worker}/fd").iterdir():
        with suppress(FileNotFoundError):  # it has just been closed
            count += descriptor.readlink().name.startswith("socket:")
    return count


def is_disconnected_after(connection: socket.socket, data: bytes) -> bool:
    try:
        connection.sendall(data)
    except ConnectionError:
        return True
    return False


@pytest.mark.parametrize(
    ("head", "block", "status"),
    [
        pytest.param(build_head(LENGTH), BLOCK, 413, id="too-large"),
        pytest.param(build_head(CHUNKED), b"%x\r\n%s\r\n" % (len(BLOCK), BLOCK), 413, id="chunked"),
        pytest.param(build_head(CHUNKED), b"x" * len(BLOCK), 400, id="broken-chunks"),
        pytest.param(build_head(GZIP + LENGTH), BLOCK, 415, id="compressed"),
        pytest.param(build_head(LENGTH, b"POST /nowhere"), BLOCK, 404, id="unknown-path"),
        pytest.param(build_head(LENGTH, b"GET /health/live"), BLOCK, 200, id="get"),
    ],
)
def test_client_that_sends_everything_before_it_reads_gets_the_response(
    users: Service, head: bytes, block: bytes, status: int
) -> None:
    assert send_raw(users, head + END, *[block] * BLOCKS).startswith(b"HTTP/1.1 %d " % status)


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "path"),
    [
        ("user-service", b"/users"),
        ("availability-service", b"/availability/common"),
        ("suggestion-service", b"/suggestions"),
    ],
)
def test_large_body_without_a_token_gets_401_in_each_service(name: str, path: bytes, redis: Redis) -> None:
    env = {"REDIS_URL": redis.url, "WEB_CONCURRENCY": "1", "ACCESS": "token"}
    with Service(name, None, **env) as service:
        response = send_raw(service, build_head(LENGTH, b"POST " + path) + END, *[BLOCK] * BLOCKS)

    assert response.startswith(b"HTTP/1.1 401 ")


def test_response_announces_the_end_of_the_connection(users: Service) -> None:
    with requests.Session() as session:
        headers = {"Content-Type": "application/json", "Content-Encoding": "gzip"}
        rejected = session.post(f"{users.url}/users", b"{}", headers=headers, timeout=30)
        following = session.post(f"{users.url}/users", json={}, timeout=30)

    assert (rejected.status_code, rejected.headers["Connection"]) == (415, "close")
    assert (following.status_code, following.headers["Connection"]) == (400, "keep-alive")


@pytest.mark.parametrize(
    ("headers", "status"), [(CHUNKED, 408), (GZIP + CHUNKED, 415)], ids=["while-reading", "at-once"]
)
def test_endless_body_is_cut_off_and_the_worker_survives(
    impatient_service: Service, headers: bytes, status: int
) -> None:
    workers = impatient_service.workers
    with connect(impatient_service) as connection, ThreadPoolExecutor() as pool:
        connection.sendall(build_head(headers) + b"\r\n")
        end = pool.submit(
            eventually, lambda: is_disconnected_after(connection, COSTLY_CHUNKS), "the disconnection", pause_seconds=0
        )
        assert impatient_service.is_healthy()
        assert read_until_closed(connection).startswith(b"HTTP/1.1 %d " % status)
        end.result()

    assert impatient_service.workers == workers
    assert "Traceback" not in impatient_service.log


def test_client_that_trickles_is_disconnected(impatient_service: Service) -> None:
    with connect(impatient_service) as connection:
        connection.sendall(build_head(LENGTH) + b"\r\n")

        eventually(lambda: is_disconnected_after(connection, b" "), "the end of the connection")


def test_client_that_stalls_is_disconnected(impatient_service: Service) -> None:
    before = count_sockets(impatient_service)
    with connect(impatient_service) as connection:
        connection.sendall(build_head(LENGTH) + b"\r\n")

        assert read_until_closed(connection).startswith(b"HTTP/1.1 413 ")
        eventually(lambda: count_sockets(impatient_service) <= before, "the release of the socket")
