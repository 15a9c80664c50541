"""Request bodies over a socket: in pieces, in chunks, too long, broken, or missing."""

import json
import re
import select
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

import pytest

from tests.support.api.problems import REQUIRED_MEMBERS
from tests.support.api.raw_http import (
    BODY_SECONDS,
    END,
    MAX_BODY_BYTES,
    UNREADABLE_BODIES,
    connect,
    read_until_closed,
    send_raw,
)
from tests.support.system.servers import Service

BODY_TIMEOUT_MESSAGE = "The body did not arrive within 0.5 s."
GET_LIVENESS = b"GET /health/live HTTP/1.1\r\nHost: localhost\r\n"
CREATE = b"POST /users HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
CHUNKED = CREATE + b"Transfer-Encoding: chunked\r\n"


@pytest.fixture(scope="module")
def short_timeout_service() -> Iterator[Service]:
    with Service("user-service", BODY_SECONDS=str(BODY_SECONDS)) as service:
        yield service


def user(email: str) -> bytes:
    return json.dumps({"email": email, "name": "Test User"}).encode()


def length(body: bytes) -> bytes:
    return f"Content-Length: {len(body)}\r\n".encode()


def chunk(content: bytes) -> bytes:
    return f"{len(content):x}\r\n".encode() + content + b"\r\n"


def statuses(responses: bytes) -> list[int]:
    return [int(status) for status in re.findall(rb"HTTP/1\.1 (\d{3}) ", responses)]


def content(response: bytes) -> Any:
    return json.loads(response.partition(b"\r\n\r\n")[2])


def assert_problem_sent(response: bytes, status: int, detail: str) -> None:
    assert statuses(response) == [status]
    assert b"\r\nContent-Type: application/problem+json\r\n" in response
    problem = content(response)
    assert problem.keys() == REQUIRED_MEMBERS
    assert detail in problem["detail"]


def test_body_can_arrive_byte_by_byte(server: Service) -> None:
    body = user("slow@example.org")
    whole = CREATE + length(body) + END + body

    response = send_raw(server, *(whole[i : i + 1] for i in range(len(whole))))

    assert statuses(response) == [201]


def test_chunked_bodies_are_read(server: Service) -> None:
    body = user("chunked@example.org")
    chunks = b"".join(chunk(body[i : i + 7]) for i in range(0, len(body), 7)) + chunk(b"")

    responses = send_raw(server, CHUNKED + b"\r\n" + chunks + GET_LIVENESS + END)

    assert statuses(responses) == [201, 200]


def test_large_chunked_bodies_return_413(server: Service) -> None:
    chunks = chunk(b" " * (MAX_BODY_BYTES // 2)) * 2 + chunk(b" ") + chunk(b"")

    assert_problem_sent(send_raw(server, CHUNKED + END + chunks), 413, "A body can have at most 2097152 bytes.")


@pytest.mark.parametrize("chunks", [b"two\r\n{}\r\n0\r\n\r\n", b"2\r\n{}..0\r\n\r\n", b"-2\r\n{}\r\n0\r\n\r\n"])
def test_broken_chunks_end_the_connection(server: Service, chunks: bytes) -> None:
    response = send_raw(server, CHUNKED + b"\r\n" + chunks + GET_LIVENESS + END)

    assert_problem_sent(response, 400, "The request body is incomplete.")


def test_pipelined_requests_get_responses_in_order(server: Service) -> None:
    body = user("first@example.org")
    read = b"GET /users/first@example.org HTTP/1.1\r\nHost: localhost\r\n"

    responses = send_raw(server, CREATE + length(body) + b"\r\n" + body + GET_LIVENESS + b"\r\n" + read + END)

    assert statuses(responses) == [201, 200, 200]
    assert content(responses[responses.rindex(b"HTTP/1.1") :])["email"] == "first@example.org"


def test_expect_100_continue_is_supported(server: Service) -> None:
    body = user("polite@example.org")
    with connect(server) as connection:
        connection.sendall(CREATE + length(body) + b"Expect: 100-Continue\r\n" + END)
        assert connection.recv(65536) == b"HTTP/1.1 100 Continue\r\n\r\n"
        connection.sendall(body)
        assert statuses(read_until_closed(connection)) == [201]


def test_large_body_is_rejected_before_it_is_sent(server: Service) -> None:
    with connect(server) as connection:
        connection.sendall(CREATE + f"Content-Length: {MAX_BODY_BYTES + 1}\r\n".encode() + END)

        assert_problem_sent(read_until_closed(connection), 413, "A body can have at most 2097152 bytes.")


def test_unread_body_is_not_parsed_as_a_request(server: Service) -> None:
    body = (GET_LIVENESS + b"\r\n").ljust(MAX_BODY_BYTES + 1)

    responses = send_raw(server, CREATE + length(body) + b"\r\n" + body + GET_LIVENESS + END)

    assert statuses(responses) == [413]


@pytest.mark.long
@pytest.mark.parametrize("sent", [b"", b'{"email":', b" " * 100_000])
def test_missing_body_returns_408(short_timeout_service: Service, sent: bytes) -> None:
    with connect(short_timeout_service) as connection:
        connection.sendall(CREATE + b"Content-Length: 200000\r\n\r\n" + sent)

        assert_problem_sent(read_until_closed(connection), 408, BODY_TIMEOUT_MESSAGE)


def test_slow_body_returns_408(short_timeout_service: Service) -> None:
    with connect(short_timeout_service) as connection:
        connection.sendall(CHUNKED + b"\r\n")
        with suppress(ConnectionError):
            while not select.select([connection], [], [], 0.05)[0]:
                connection.sendall(chunk(b" "))

        assert_problem_sent(read_until_closed(connection), 408, BODY_TIMEOUT_MESSAGE)


@pytest.mark.parametrize("beginning", [b"/metrics?", b"/users/"])
def test_request_line_has_at_most_64_kib(server: Service, beginning: bytes) -> None:
    longest = beginning.ljust(64 * 1024 - len(b"GET  HTTP/1.1"), b"a")

    read = send_raw(server, GET_LIVENESS.replace(b"/health/live", longest) + END)
    rejected = send_raw(server, GET_LIVENESS.replace(b"/health/live", longest + b"a") + END)

    if b"?" in beginning:
        assert statuses(read) == [400]
        assert content(read)["errors"][0]["code"] == "unknown"
    else:
        assert_problem_sent(read, 404, "There is no user")
    assert_problem_sent(rejected, 414, "A request line can have at most 65536 bytes.")


def test_gunicorn_stops_reading_a_request_line_after_128_kib(server: Service) -> None:
    longest = b"/users/".ljust(128 * 1024 - len(b"GET  HTTP/1.1"), b"a")

    ours = send_raw(server, GET_LIVENESS.replace(b"/health/live", longest) + END)
    unfinished = send_raw(server, b"GET " + b"/".ljust(128 * 1024, b"a"))

    assert_problem_sent(ours, 414, "A request line can have at most 65536 bytes.")
    assert statuses(unfinished) == [414]


def test_trusted_proxy_sets_the_scheme(server: Service) -> None:
    root = b"GET / HTTP/1.1\r\nHost: localhost\r\nAccept: application/json\r\n"

    assert content(send_raw(server, root + END))["docs"] == "http://localhost/docs"
    assert content(send_raw(server, root + b"X-Forwarded-Proto: https\r\n" + END))["docs"] == "https://localhost/docs"


@pytest.mark.parametrize(("head", "status"), UNREADABLE_BODIES)
def test_browser_gets_a_page_for_an_unreadable_body(short_timeout_service: Service, head: bytes, status: int) -> None:
    response = send_raw(short_timeout_service, CREATE + b"Accept: text/html\r\n" + head + END, b"1")

    assert statuses(response) == [status]
    assert b"\r\nContent-Type: text/html; charset=utf-8\r\n" in response
