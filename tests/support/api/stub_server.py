"""A stub HTTP server, for errors that real services cannot be made to produce."""

import json
import socket
import socketserver
import ssl
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http.client import HTTPMessage, parse_headers
from typing import Any, NamedTuple, Self

from tests.support.system.thread_server import ThreadServer

HOST = "127.0.0.1"
DRIP_SECONDS = 0.02
DRIPS = 3000

Behavior = Callable[[socket.socket], object]


class ReceivedRequest(NamedTuple):
    """A request, and the number of its connection."""

    line: str
    headers: HTTPMessage
    body: bytes
    connection: int

    @property
    def json(self) -> Any:
        """The body, parsed."""
        return json.loads(self.body)


def respond_with(body: object, status: str = "200 OK", content_type: str = "application/json", *extra: str) -> Behavior:
    """Respond with a body: bytes as they are, anything else as JSON."""
    content = body if isinstance(body, bytes) else json.dumps(body).encode()
    head = [f"HTTP/1.1 {status}", f"Content-Type: {content_type}", f"Content-Length: {len(content)}", *extra]
    return send_raw("\r\n".join([*head, "", ""]).encode() + content)


def respond_with_problem(status: str, code: str, /, **members: object) -> Behavior:
    """Respond with a problem document, as W2Meet's services do."""
    body = {"type": f"urn:w2meet:problem:{code}", "detail": "So it is.", **members}
    return respond_with(body, status, "application/problem+json")


def send_raw(content: bytes) -> Behavior:
    """Send these bytes, and nothing else."""
    return lambda connection: connection.sendall(content)


def close_connection(connection: socket.socket) -> None:
    """Close the connection."""
    connection.shutdown(socket.SHUT_RDWR)


@contextmanager
def closed_port() -> Iterator[str]:
    """Return the URL of a port that refuses connections. No other process can take the port meanwhile."""
    with socket.socket() as bound:
        bound.bind((HOST, 0))
        yield f"http://{HOST}:{bound.getsockname()[1]}"


def in_sequence(*behaviors: Behavior) -> Behavior:
    """Use each behavior for one request, in order."""
    left = iter(behaviors)

    def behave(connection: socket.socket) -> None:
        next(left)(connection)

    return behave


class StubServer:
    """A server in this process, running inside its context. A test may replace `behave` at any time."""

    def __init__(self, host: str = HOST, port: int = 0) -> None:
        self.behave: Behavior = close_connection
        self.received: list[ReceivedRequest] = []
        self.over = threading.Event()
        self._server = _Server(self, (host, port))
        self.url = f"http://{host}:{self._server.server_address[1]}"

    def wrap(self, context: ssl.SSLContext) -> None:
        """Use TLS for new connections."""
        self._server.socket = context.wrap_socket(self._server.socket, server_side=True, do_handshake_on_connect=False)

    def hang(self, connection: socket.socket) -> None:
        """Send nothing until the test ends."""
        self.over.wait()

    def drip(self, before: bytes) -> Behavior:
        """Send some bytes at once, then one space at a time for longer than any test waits."""

        def behave(connection: socket.socket) -> None:
            connection.sendall(before)
            for _ in range(DRIPS):
                self.over.wait(DRIP_SECONDS)
                connection.sendall(b" ")

        return behave

    def flood(self, connection: socket.socket) -> None:
        """Send an endless response."""
        connection.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
        while not self.over.is_set():
            connection.sendall(b" " * 65536)

    def __enter__(self) -> Self:
        self._server.__enter__()
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.over.set()
        self._server.__exit__(*exc_info)


class _Server(ThreadServer):
    request_queue_size = 64

    def __init__(self, stub_server: StubServer, address: tuple[str, int]) -> None:
        self.stub_server = stub_server
        self.connections = 0
        super().__init__(address, _Handler)

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Ignore clients that disconnect."""


class _Handler(socketserver.StreamRequestHandler):
    server: _Server
    disable_nagle_algorithm = True

    def handle(self) -> None:
        self.server.connections += 1
        number = self.server.connections
        if not isinstance(self.connection, ssl.SSLSocket) and self.connection.recv(1, socket.MSG_PEEK) == b"\x16":
            self.connection.sendall(b"HTTP/1.1 400 Bad Request\r\n\r\n")  # the client tries TLS
            return
        while line := self.rfile.readline():
            headers = parse_headers(self.rfile)
            body = self.rfile.read(int(headers.get("Content-Length", 0)))
            self.server.stub_server.received.append(ReceivedRequest(line.decode().strip(), headers, body, number))
            self.server.stub_server.behave(self.connection)
