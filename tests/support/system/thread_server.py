"""The base of the stub servers that run in the test process."""

import selectors
import socket
import socketserver
import threading
from typing import Self


class ThreadServer(socketserver.ThreadingTCPServer):
    """Serves inside its context. Unlike `serve_forever`, it does not poll, which would interrupt the test's thread."""

    daemon_threads = True
    timeout = 0  # of `handle_request`, if the client has already left

    def __enter__(self) -> Self:
        self._stop_sender, self._stop_receiver = socket.socketpair()
        self._selector = selectors.PollSelector()
        self._selector.register(self.fileno(), selectors.EVENT_READ)
        self._selector.register(self._stop_receiver, selectors.EVENT_READ)
        self._thread = threading.Thread(target=self._serve, daemon=True)
        self._thread.start()
        return self

    def _serve(self) -> None:
        while all(key.fileobj is not self._stop_receiver for key, _events in self._selector.select()):
            self.handle_request()

    def __exit__(self, *exc_info: object) -> None:
        if self._thread.is_alive():  # a test may stop it before its fixture does
            self._stop_sender.send(b".")
            self._thread.join()
        for resource in (self._selector, self._stop_sender, self._stop_receiver):
            resource.close()
        self.server_close()
