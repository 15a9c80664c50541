"""Send HTTP requests over a plain socket, to control every byte and its timing."""

import socket
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from urllib.parse import urlsplit

from tests.support.system.servers import HOST, Service

BODY_SECONDS = 0.5
MAX_BODY_BYTES = 2 * 1024 * 1024
END = b"Connection: close\r\n\r\n"
UNREADABLE_BODIES = [
    (b"Content-Encoding: gzip\r\nContent-Length: 1\r\n", 415),
    (b"Content-Length: %d\r\n" % (MAX_BODY_BYTES + 1), 413),
    (b"Content-Length: 5\r\n", 408),
    (b"Transfer-Encoding: chunked\r\n", 408),
]


@contextmanager
def connect(server: Service) -> Iterator[socket.socket]:
    with socket.create_connection((HOST, urlsplit(server.url).port or 0), timeout=30) as connection:
        yield connection


def read_until_closed(connection: socket.socket) -> bytes:
    """Return everything until the server closes the connection, even if it resets it."""
    parts = []
    with suppress(ConnectionResetError):
        while part := connection.recv(65536):
            parts.append(part)
    return b"".join(parts)


def send_raw(server: Service, *parts: bytes) -> bytes:
    """Send the parts one by one, and return the responses until the server closes the connection."""
    with connect(server) as connection:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for part in parts:
            connection.sendall(part)
        return read_until_closed(connection)
