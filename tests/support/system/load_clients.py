"""Clients that repeat requests on persistent connections, and record the results."""

import errno
import http.client
import json
import threading
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from urllib.parse import urlsplit

from tests.support.api.threads import run_in_threads
from tests.support.users import factories

Send = Callable[[http.client.HTTPConnection, str], None]


def post_user(connection: http.client.HTTPConnection, name: str) -> None:
    """Send a request that creates a user."""
    body = json.dumps({"email": factories.email(name), "name": name})
    connection.request("POST", "/users", body, {"Content-Type": "application/json"})


def _connect(connection: http.client.HTTPConnection) -> bool:
    """Open a connection, and return whether the port is open."""
    try:
        connection.connect()
    except ConnectionRefusedError, ConnectionResetError:
        return False
    return True


class Clients:
    """`status_counts` counts the responses by status, and `error_bodies` has the bodies of all errors.

    `cut_off` has the exceptions of requests that were sent and got no response. A connection that arrives just when the
    port closes is reset before a server can accept it. That counts as a rejected connection.
    """

    def __init__(self, url: str, send: Send) -> None:
        self.address = urlsplit(url).netloc
        self.send = send
        self.status_counts: Counter[int] = Counter()
        self.acknowledged: list[str] = []
        self.error_bodies: list[bytes] = []
        self.cut_off: list[OSError | http.client.HTTPException] = []
        self._over = threading.Event()

    @contextmanager
    def running(self, count: int) -> Iterator[Clients]:
        """Run `count` clients until the context ends."""
        with run_in_threads([partial(self._send, f"c{number}") for number in range(count)], self._over):
            yield self

    def _send(self, name: str) -> None:
        """Repeat requests until the context ends or the server refuses connections."""
        connection = http.client.HTTPConnection(self.address, timeout=30)
        number = 0
        while not self._over.is_set():
            is_new = connection.sock is None
            if is_new and not _connect(connection):
                return
            number += 1
            try:
                self._once(connection, f"{name}-{number}")
            except (OSError, http.client.HTTPException) as exc:
                connection.close()
                is_unread = isinstance(exc, OSError) and exc.errno in {errno.ECONNRESET, errno.EPIPE}
                if is_new and is_unread and not _connect(connection):
                    return
                self.cut_off.append(exc)
        connection.close()

    def _once(self, connection: http.client.HTTPConnection, name: str) -> None:
        self.send(connection, name)
        response = connection.getresponse()
        body = response.read()
        self.status_counts[response.status] += 1
        if response.status < 300:
            self.acknowledged.append(name)
        else:
            self.error_bodies.append(body)
