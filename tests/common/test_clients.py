"""The HTTP client between services, and its errors when the other service misbehaves."""

import socket
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from common import request_context
from common.clients import RECONNECT_EVERY, ServiceClient
from common.exceptions import BadGateway, DownstreamClientError, GatewayTimeout, ServiceUnavailable
from tests.support.api.stub_server import (
    HOST,
    Behavior,
    StubServer,
    close_connection,
    in_sequence,
    respond_with,
    respond_with_problem,
    send_raw,
)
from tests.support.system.certificates import NO_KEY_USAGE, create_private_ca
from tests.support.system.servers import ROOT, eventually, free_port

SHORT_TIMEOUT = 0.4
LONG_TIMEOUT = 20
HEAD = b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n"
OK_BODY = {"all": "well"}


@pytest.fixture
def client(stub_server: StubServer) -> ServiceClient:
    return ServiceClient("neighbour", stub_server.url, LONG_TIMEOUT)


def query(client: ServiceClient) -> dict[str, object]:
    return client.request("POST", "/query", {"name": "Zoë"})


def test_post_sends_json_with_the_request_id_and_returns_the_response(
    client: ServiceClient, stub_server: StubServer
) -> None:
    stub_server.behave = respond_with(OK_BODY)
    request_context.begin_request({"HTTP_X_REQUEST_ID": "the-id"})

    assert query(client) == OK_BODY
    (received,) = stub_server.received
    assert received.line == "POST /query HTTP/1.1"
    assert received.headers["X-Request-ID"] == "the-id"
    assert received.headers["Content-Type"] == received.headers["Accept"] == "application/json"
    assert received.json == {"name": "Zoë"}


def test_non_ascii_characters_are_sent_unescaped(client: ServiceClient, stub_server: StubServer) -> None:
    stub_server.behave = respond_with(OK_BODY)

    client.request("POST", "/query", {"emails": ["ann@exämple.org"]})

    assert stub_server.received[0].body == '{"emails":["ann@exämple.org"]}'.encode()


def test_base_url_may_have_a_path(stub_server: StubServer) -> None:
    stub_server.behave = respond_with(OK_BODY)

    query(ServiceClient("neighbour", f"{stub_server.url}/below", LONG_TIMEOUT))

    assert stub_server.received[0].line == "POST /below/query HTTP/1.1"


@pytest.mark.parametrize(
    "raw",
    [
        HEAD + b'Transfer-Encoding: chunked\r\n\r\n7\r\n{"all":\r\n7\r\n"well"}\r\n0\r\n\r\n',
        HEAD + b'Content-Length: 14\r\n\r\n{"all":"well"}',
        b"HTTP/1.1 100 Continue\r\n\r\n" + HEAD + b'Content-Length: 14\r\n\r\n{"all":"well"}',
    ],
    ids=["chunked", "with a length", "after a 100"],
)
def test_response_may_be_chunked_or_have_a_length(client: ServiceClient, stub_server: StubServer, raw: bytes) -> None:
    stub_server.behave = send_raw(raw)

    assert query(client) == query(client) == OK_BODY
    assert {received.connection for received in stub_server.received} == {1}


def test_response_may_end_with_its_connection(client: ServiceClient, stub_server: StubServer) -> None:
    def respond_and_close(connection: socket.socket) -> None:
        connection.sendall(b'HTTP/1.0 200 OK\r\n\r\n{"all":"well"}')
        close_connection(connection)

    stub_server.behave = respond_and_close

    assert query(client) == query(client) == OK_BODY
    assert [received.connection for received in stub_server.received] == [1, 2]


@pytest.mark.parametrize(
    ("status", "code"), [("400 Bad Request", "invalid"), ("404 Not Found", "unknown-user"), ("413 Too Large", "body")]
)
def test_client_errors_are_relayed(client: ServiceClient, stub_server: StubServer, status: str, code: str) -> None:
    stub_server.behave = respond_with_problem(
        status, code, unknown=["bob@example.org"], code="its own", instance="/below"
    )

    with pytest.raises(DownstreamClientError) as exc_info:
        query(client)

    assert exc_info.value.status_code == int(status[:3])
    assert exc_info.value.default_code == code
    assert str(exc_info.value.detail) == "So it is."
    assert exc_info.value.extra == {"unknown": ["bob@example.org"], "code": "its own"}


@pytest.mark.parametrize(
    "behavior",
    [
        respond_with(b"<html>", "503 Service Unavailable", "text/html"),
        respond_with_problem("503 Service Unavailable", "unavailable"),
        respond_with([], "503 Service Unavailable"),
    ],
    ids=["page", "problem", "list"],
)
def test_response_503_raises_unavailable(client: ServiceClient, stub_server: StubServer, behavior: Behavior) -> None:
    stub_server.behave = behavior

    with pytest.raises(ServiceUnavailable, match=r"So it is\.|neighbour is unavailable\."):
        query(client)


def test_response_504_raises_gateway_timeout(client: ServiceClient, stub_server: StubServer) -> None:
    stub_server.behave = respond_with_problem("504 Gateway Timeout", "gateway-timeout")

    with pytest.raises(GatewayTimeout, match=r"So it is\."):
        query(client)


@pytest.mark.parametrize(
    "behavior",
    [
        respond_with(b"<html>", content_type="text/html"),
        respond_with(["a", "list"]),
        respond_with(b"[" * 100_000),
        respond_with(b'{"latin": "\xe4"}'),
        respond_with(b""),
        respond_with(OK_BODY, "201 Created"),
        respond_with(OK_BODY, "400 Bad Request"),
        respond_with(OK_BODY, "500 Internal Server Error"),
        respond_with_problem("500 Internal Server Error", "error"),
        respond_with_problem("404 Not Found", "not-found"),
        respond_with(OK_BODY, "302 Found", "application/json", "Location: /query"),
        send_raw(b"HTTP/1.1 204 No Content\r\n\r\n"),
        send_raw(b"SSH-2.0-OpenSSH_9.6\r\n"),
        send_raw(HEAD + b"A: " + b"a" * 70_000),
        send_raw(HEAD + b"Transfer-Encoding: chunked\r\n\r\nmany\r\n"),
    ],
    ids=[
        "page",
        "list",
        "deeply nested",
        "not UTF-8",
        "empty",
        "created",
        "400 without a problem document",
        "500",
        "500 problem",
        "unknown path",
        "redirect",
        "no content",
        "not HTTP",
        "endless header",
        "broken chunks",
    ],
)
def test_invalid_response_raises_bad_gateway(
    client: ServiceClient, stub_server: StubServer, behavior: Behavior
) -> None:
    stub_server.behave = behavior

    with pytest.raises(BadGateway, match="neighbour answered"):
        query(client)
    assert len(stub_server.received) == 1


def truncate_response(connection: socket.socket) -> None:
    connection.sendall(HEAD + b"Content-Length: 100\r\n\r\n{}")
    close_connection(connection)


def test_request_is_repeated_if_the_server_dies_during_its_response(
    client: ServiceClient, stub_server: StubServer
) -> None:
    stub_server.behave = in_sequence(truncate_response, respond_with(OK_BODY))

    assert query(client) == OK_BODY


def test_truncated_response_raises_bad_gateway(client: ServiceClient, stub_server: StubServer) -> None:
    stub_server.behave = truncate_response

    with pytest.raises(BadGateway):
        query(client)


def test_response_with_a_too_large_content_length_is_not_read(client: ServiceClient, stub_server: StubServer) -> None:
    stub_server.behave = send_raw(HEAD + b"Content-Length: 67108865\r\n\r\n")

    with pytest.raises(BadGateway, match="neighbour answered with more than 67108864 bytes"):
        query(client)


def test_endless_response_is_cut_off(client: ServiceClient, stub_server: StubServer) -> None:
    stub_server.behave = stub_server.flood

    with pytest.raises(BadGateway, match="neighbour answered with more than 67108864 bytes"):
        query(client)


@pytest.mark.long
@pytest.mark.parametrize(
    "before", [b"HTTP/1.1 200", HEAD + b"A: ", HEAD + b"\r\n", HEAD + b"Content-Length: 9999\r\n\r\n"]
)
def test_response_sent_byte_by_byte_times_out(stub_server: StubServer, before: bytes) -> None:
    stub_server.behave = stub_server.drip(before)
    command = [sys.executable, "-m", "tests.support.api.gevent_request", stub_server.url, str(SHORT_TIMEOUT)]

    output = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, timeout=LONG_TIMEOUT, check=True).stdout

    assert output == "GatewayTimeout: neighbour did not answer within 0.4 s."


def test_request_body_that_is_never_read_times_out() -> None:
    with socket.create_server((HOST, 0)) as silent_server:
        url = f"http://{HOST}:{silent_server.getsockname()[1]}"
        assert_times_out(ServiceClient("neighbour", url, SHORT_TIMEOUT), {"long": " " * 20_000_000})


def assert_times_out(client: ServiceClient, body: dict[str, object]) -> None:
    with pytest.raises(GatewayTimeout, match=r"neighbour did not answer within 0\.4 s\."):
        client.request("POST", "/query", body, SHORT_TIMEOUT)


def test_refused_connection_raises_unavailable() -> None:
    with pytest.raises(ServiceUnavailable, match=r"neighbour cannot be reached\."):
        query(ServiceClient("neighbour", f"http://{HOST}:{free_port()}", LONG_TIMEOUT))


def test_connect_timeout_is_retried_once() -> None:
    with socket.create_server((HOST, 0), backlog=0) as server, ThreadPoolExecutor(1) as pool:
        port = server.getsockname()[1]
        with socket.create_connection((HOST, port)):  # fills the queue: the kernel now drops new connections
            request_headers = pool.submit(query, ServiceClient("neighbour", f"http://{HOST}:{port}", LONG_TIMEOUT))
            # The kernel itself repeats a dropped SYN after a second, which is later than our timeout.
            eventually(lambda: is_connecting(port), "a dropped connection attempt")
            server.accept()[0].close()
        connection, _ = server.accept()
        with connection:
            connection.recv(65536)
            respond_with(OK_BODY)(connection)
            assert request_headers.result() == OK_BODY


def is_connecting(port: int) -> bool:
    """Check whether a socket is connecting to the port (state SYN_SENT)."""
    connections = [line.split()[2:4] for line in Path("/proc/net/tcp").read_text().splitlines()[1:]]
    return [f"0100007F:{port:04X}", "02"] in connections


def test_rejected_certificate_is_explained_only_in_the_log(stub_server, tmp_path, monkeypatch, caplog):
    context, authority = create_private_ca(tmp_path)
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(authority))
    stub_server.wrap(context)

    with pytest.raises(ServiceUnavailable, match=r"^private cannot be reached\.$"):
        query(ServiceClient("private", stub_server.url.replace("http:", "https:"), LONG_TIMEOUT))

    assert f"private failed: private cannot be reached. OpenSSL reports: {NO_KEY_USAGE}." in caplog.text


def test_https_url_uses_tls() -> None:
    with socket.create_server((HOST, 0)) as server, ThreadPoolExecutor(1) as pool:
        client = ServiceClient("neighbour", f"https://{HOST}:{server.getsockname()[1]}", SHORT_TIMEOUT)
        request_headers = pool.submit(query, client)
        connection, _ = server.accept()
        server.close()
        with connection:
            hello = connection.recv(1)

    assert hello == b"\x16"  # the handshake of RFC 8446, section 5.1
    with pytest.raises(ServiceUnavailable, match=r"neighbour cannot be reached\."):
        request_headers.result()


def test_connection_is_reused(client: ServiceClient, stub_server: StubServer) -> None:
    stub_server.behave = respond_with(OK_BODY)

    for _ in range(3):
        query(client)
    client.request("GET", "/me")

    assert [received.connection for received in stub_server.received] == [1, 1, 1, 1]


def test_connection_is_renewed_regularly(client: ServiceClient, stub_server: StubServer) -> None:
    stub_server.behave = respond_with(OK_BODY)

    for _ in range(2 * RECONNECT_EVERY):
        query(client)

    closed = [received.headers["Connection"] == "close" for received in stub_server.received]
    assert (closed.count(True), closed[RECONNECT_EVERY - 1]) == (2, True)


def test_connection_closed_while_idle_is_replaced(client: ServiceClient, stub_server: StubServer) -> None:
    stub_server.behave = in_sequence(respond_with(OK_BODY), close_connection, respond_with(OK_BODY))

    assert query(client) == query(client) == OK_BODY
    assert [received.connection for received in stub_server.received] == [1, 1, 2]


def test_all_idle_connections_are_dropped_after_one_was_closed(client: ServiceClient, stub_server: StubServer) -> None:
    both = threading.Barrier(2)

    def wait_for_both(connection: socket.socket) -> None:
        both.wait(LONG_TIMEOUT)
        respond_with(OK_BODY)(connection)

    stub_server.behave = wait_for_both
    with ThreadPoolExecutor(2) as pool:
        assert list(pool.map(query, [client, client])) == [OK_BODY, OK_BODY]
    stub_server.behave = in_sequence(close_connection, respond_with(OK_BODY))

    assert query(client) == OK_BODY
    assert stub_server.received[-1].connection == 3


def test_request_is_sent_twice_at_most(client: ServiceClient, stub_server: StubServer) -> None:
    stub_server.behave = close_connection

    with pytest.raises(ServiceUnavailable):
        query(client)

    assert len(stub_server.received) == 2


def test_request_that_timed_out_is_not_retried(client: ServiceClient, stub_server: StubServer) -> None:
    stub_server.behave = in_sequence(respond_with(OK_BODY), stub_server.hang)
    query(client)

    assert_times_out(client, {})

    assert len(stub_server.received) == 2


def test_connection_is_not_reused_after_a_timeout(client: ServiceClient, stub_server: StubServer) -> None:
    stub_server.behave = in_sequence(send_raw(HEAD + b"Content-Length: 99\r\n\r\n"), respond_with(OK_BODY))
    assert_times_out(client, {})

    assert query(client) == OK_BODY
    assert [received.connection for received in stub_server.received] == [1, 2]
