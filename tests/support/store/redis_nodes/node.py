"""A single node."""

import ssl
from itertools import count
from pathlib import Path
from typing import Any, ClassVar

import redis

from compose.launcher import conda_forge, config
from tests.support.store.redis_nodes.network import Destination, Network
from tests.support.system.servers import HOST, Server, free_port

USER, PASSWORD = "w2meet", "correct-horse/7@home"

_addresses = (f"127.0.{number // 250 + 1}.{number % 250 + 1}" for number in count())


class Node(Server):
    """A process with its own address. Others reach it through the network, at `port` of this machine.

    With `tls`, clients need TLS and the `credentials`.
    """

    credentials: ClassVar[dict[str, str]]

    def __init__(self, network: Network, folder: Path, tls: ssl.SSLContext | None = None) -> None:
        self.folder = folder
        self.address = next(_addresses)
        self.listen_port = free_port()
        self.port = network.open_port(Destination(self.address, self.listen_port, tls))
        self.is_secure = tls is not None
        # Each node rewrites its configuration file.
        self.file = folder / "redis.conf"
        # The server on the PATH may be too old for bind-source-addr.
        super().__init__([conda_forge.get_or_install_valkey(), str(self.file)])

    def configure(self, *lines: str) -> None:
        """Write the configuration: the address and these lines."""
        self.folder.mkdir()
        place = (
            f"bind {self.address} {HOST}",
            f"bind-source-addr {self.address}",
            f"port {self.listen_port}",
            f"dir {self.folder}",
            "protected-mode no",
        )
        self.file.write_text("\n".join([*place, *lines, ""]))

    def client(self) -> redis.Redis:
        """Return a client that reaches this node directly, whatever is wrong with the network."""
        own: dict[str, Any] = self.credentials if self.is_secure else {}
        return redis.Redis(self.address, self.listen_port, socket_timeout=5, **own)

    def execute(self, *command: str | int) -> Any:
        """Run a command and return its reply."""
        with self.client() as client:
            return client.execute_command(*command)

    def ready(self) -> bool:
        """Return whether it replies to a PING."""
        try:
            return bool(self.execute("PING"))
        except redis.RedisError:
            return False


class DataNode(Node):
    """A node for our data, with the configuration of the project."""

    credentials = {"username": USER, "password": PASSWORD}

    def configure(self, *lines: str) -> None:
        """Write the configuration: that of a single Redis and these lines."""
        access = (
            "user default off",
            f"user {USER} on ~* &* +@all >{PASSWORD}",
            f"masteruser {USER}",
            f"masterauth {PASSWORD}",
        )
        extra = access if self.is_secure else ()
        super().configure(f"include {config.COMPOSE_DIR / 'redis.conf'}", "repl-diskless-sync-delay 0", *extra, *lines)

    def is_master(self) -> bool:
        """Return whether it is a master, according to itself."""
        return bool(self.execute("ROLE")[0] == b"master")

    def is_in_sync(self) -> bool:
        """Return whether it is a master or an up-to-date replica."""
        role = self.execute("ROLE")
        return bool(role[0] == b"master" or role[3] == b"connected")
