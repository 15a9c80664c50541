"""A stub SMTP server, for failures that real servers cannot be made to produce."""

import socketserver
import threading
from email import message_from_bytes, policy
from email.message import EmailMessage

from tests.support.system.thread_server import ThreadServer

HOST = "127.0.0.1"


class MailServer(ThreadServer):
    """Stores the emails that it accepts. `replies` overrides the default reply to commands with a given prefix.

    An empty reply closes the connection. The "." that ends a message gets its reply only while
    `is_responsive` is set. After `max_messages` on one connection, the sender gets `limit_reply`.
    """

    allow_reuse_address = True

    def __init__(self) -> None:
        super().__init__((HOST, 0), _SMTPHandler)
        self.mails: list[EmailMessage] = []
        self.replies: dict[str, str] = {}
        self.max_messages: int | None = None
        self.limit_reply = "421 too many messages in this connection"
        self.is_responsive = threading.Event()
        self.is_responsive.set()
        self.url = f"smtp://{HOST}:{self.server_address[1]}"

    def take(self) -> list[EmailMessage]:
        """Return the emails received since the last call."""
        mails = self.mails[:]
        del self.mails[: len(mails)]  # in place, because a handler may be about to append to this list
        return mails


class _SMTPHandler(socketserver.StreamRequestHandler):
    server: MailServer

    def handle(self) -> None:
        """Reply to commands until the client sends QUIT."""
        self.wfile.write(b"220 test\r\n")
        message_count = 0
        while line := self.rfile.readline().decode().strip():
            default_reply = {"data": "354 go on", "quit": "221 bye"}.get(line.lower(), "250 ok")
            if line.lower().startswith("mail") and message_count == self.server.max_messages:
                default_reply = self.server.limit_reply
            reply = self._reply(line, default_reply)
            if not reply:
                return
            if reply.startswith("354"):
                message_count += 1
                lines = [item.removeprefix(b".") for item in iter(self.rfile.readline, b".\r\n")]
                self.server.mails.append(message_from_bytes(b"".join(lines), policy=policy.default))  # type: ignore[arg-type]
                if not self._reply(".", "250 taken"):
                    return

    def _reply(self, line: str, default_reply: str) -> str:
        """Send a reply and return it. Return "" if the session is over."""
        reply = next(
            (reply for start, reply in self.server.replies.items() if line.lower().startswith(start.lower())),
            default_reply,
        )
        if line == ".":
            self.server.is_responsive.wait(60)
        self.wfile.write(f"{reply}\r\n".encode() if reply else b"")
        return "" if reply.startswith("221") else reply
