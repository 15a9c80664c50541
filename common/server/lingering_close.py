"""Ends a connection whose request body is partly unread, without losing the response (RFC 9112, section 9.6).

Closing the socket at once would reset a client that reads only after it has sent its whole body, as browsers do.
Keeping it would make gunicorn parse the rest 1 KiB at a time, without yielding to other requests.
"""

import socket
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from typing import Any

import gevent
from django.conf import settings
from gunicorn.http.wsgi import Response

READ_BYTES = 1024 * 1024
# Between two reads. It lets other requests run, and limits the CPU time that a client can cause.
PAUSE_SECONDS = 0.005


def close_after(content: Iterable[bytes], start_response: Callable[..., Any]) -> Iterable[bytes]:
    """Return WSGI content that ends the connection after it has been sent. Only gunicorn needs that."""
    # gunicorn drops a Connection header of the application, and offers its response object in no other way.
    response = getattr(start_response, "__self__", None)
    if not isinstance(response, Response):
        return content
    response.force_close()
    return _LingeringContent(content, response.sock)


class _LingeringContent:
    def __init__(self, content: Iterable[bytes], connection: socket.socket) -> None:
        self._content = content
        self._connection = connection

    def __iter__(self) -> Iterator[bytes]:
        return iter(self._content)

    def close(self) -> None:
        """Discard what the client still sends, unparsed, until it closes its side or BODY_SECONDS have passed."""
        if hasattr(self._content, "close"):
            self._content.close()
        with suppress(OSError), gevent.Timeout(settings.BODY_SECONDS, TimeoutError):
            self._connection.shutdown(socket.SHUT_WR)
            while self._connection.recv(READ_BYTES):
                gevent.sleep(PAUSE_SECONDS)
