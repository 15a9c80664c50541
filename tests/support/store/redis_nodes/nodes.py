"""The base of a cluster and of a Redis behind Sentinels: starting the nodes, and injecting failures."""

import signal
import ssl
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import ClassVar, Self
from urllib.parse import quote

from tests.support.store.redis_nodes.network import Network
from tests.support.store.redis_nodes.node import PASSWORD, USER, DataNode, Node
from tests.support.system.certificates import create_server_context
from tests.support.system.servers import HOST, eventually

# A node that is unresponsive for this long is considered dead.
DEAD_AFTER_MILLISECONDS = 2000


class Nodes:
    """Nodes that run while the context is open. With `is_secure`, clients need TLS and a password."""

    scheme: ClassVar[str]

    def __init__(self, *, is_secure: bool = False, network: Network | None = None) -> None:
        self.is_secure = is_secure
        self.network = network or Network()
        self.authority: Path | None = None

    @property
    def url(self) -> str:
        """The value of REDIS_URL for these nodes."""
        scheme = self.scheme.replace("redis", "rediss") if self.is_secure else self.scheme
        credentials = f"{USER}:{quote(PASSWORD, safe='')}@" if self.is_secure else ""
        return f"{scheme}://{credentials}{','.join(f'{HOST}:{node.port}' for node in self.seed_nodes())}"

    @property
    def env(self) -> dict[str, str]:
        """The settings with which a service uses these nodes."""
        tls = {"SSL_CERT_FILE": str(self.authority)} if self.authority else {}
        return {"REDIS_URL": self.url, **tls}

    def seed_nodes(self) -> Sequence[Node]:
        """Return the nodes that are in REDIS_URL."""
        raise NotImplementedError

    def build(self, folder: Path, tls: ssl.SSLContext | None) -> Iterator[Sequence[Node]]:
        """Yield groups of nodes. Each group is started when the one before it is ready."""
        raise NotImplementedError

    def connect(self) -> None:
        """Connect the started nodes with each other."""

    def master_of(self, key: str) -> DataNode:
        """Return the master for a key."""
        raise NotImplementedError

    def replicas_of(self, master: DataNode) -> Sequence[DataNode]:
        """Return the replicas of a master."""
        raise NotImplementedError

    def wait_for_another_master(self, key: str, old_master: DataNode) -> None:
        """Wait until the nodes agree on a new master for a key."""
        raise NotImplementedError

    def is_healthy(self) -> bool:
        """Return whether all nodes know each other, and all replicas are up to date."""
        raise NotImplementedError

    def wait_until_healthy(self) -> None:
        """Wait until the nodes have recovered from all failures."""
        eventually(self.is_healthy, "health of all nodes", 60, 0.1)

    @contextmanager
    def killed(self, node: Node) -> Iterator[None]:
        """Kill a node, and start it again at the end."""
        node.stop(signal.SIGKILL)
        try:
            yield
        finally:
            node.start().wait_until_ready()

    @contextmanager
    def frozen(self, node: Node) -> Iterator[None]:
        """Freeze a node with its connections open, and thaw it at the end."""
        node.freeze()
        try:
            yield
        finally:
            node.thaw()

    @contextmanager
    def cut_off(self, *nodes: Node) -> Iterator[None]:
        """Cut nodes off from all others, while clients still reach them."""
        for node in nodes:
            self.network.cut_off(node.address)
        try:
            yield
        finally:
            self.network.reconnect()

    def __enter__(self) -> Self:
        with ExitStack() as started:
            folder = Path(started.enter_context(tempfile.TemporaryDirectory(prefix="w2meet-test-")))
            started.enter_context(self.network)
            tls = None
            if self.is_secure:
                tls, self.authority = create_server_context(folder)
            for group in self.build(folder, tls):
                for node in group:
                    started.callback(node.close)
                    node.start()
                for node in group:
                    node.wait_until_ready()
            self.connect()
            self.wait_until_healthy()
            self._started = started.pop_all()
        return self

    def __exit__(self, *exc_info: object) -> None:
        self._started.close()
