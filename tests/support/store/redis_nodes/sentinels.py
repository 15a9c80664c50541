"""A master with two replicas, and three Sentinels."""

import ssl
from collections.abc import Iterator, Sequence
from pathlib import Path

import redis

from tests.support.store.redis_nodes.network import Network
from tests.support.store.redis_nodes.node import PASSWORD, USER, DataNode, Node
from tests.support.store.redis_nodes.nodes import DEAD_AFTER_MILLISECONDS, Nodes
from tests.support.system.servers import HOST, eventually

SERVICE = "w2meet-data"
REPLICAS = 2
# The timeout of a failover. If the Sentinels do not agree, they vote again after twice that.
FAILOVER_MILLISECONDS = 2500
SENTINELS = 3
# Sentinels have their own password, and no users.
SENTINEL_PASSWORD = "another-horse"


class Sentinel(Node):
    """A process that watches the nodes. Two of three can replace a dead master."""

    credentials = {"password": SENTINEL_PASSWORD}

    def __init__(self, network: Network, folder: Path, master: DataNode, tls: ssl.SSLContext | None = None) -> None:
        super().__init__(network, folder, tls)
        self.command += ["--sentinel"]
        access = (
            f"sentinel auth-user {SERVICE} {USER}",
            f"sentinel auth-pass {SERVICE} {PASSWORD}",
            f"requirepass {SENTINEL_PASSWORD}",
            f"sentinel sentinel-pass {SENTINEL_PASSWORD}",
        )
        self.configure(
            f"sentinel announce-ip {HOST}",
            f"sentinel announce-port {self.port}",
            f"sentinel monitor {SERVICE} {HOST} {master.port} {SENTINELS // 2 + 1}",
            f"sentinel down-after-milliseconds {SERVICE} {DEAD_AFTER_MILLISECONDS}",
            f"sentinel failover-timeout {SERVICE} {FAILOVER_MILLISECONDS}",
            *(access if tls else ()),
        )

    def master_port(self) -> int:
        """Return the port of the master, according to this Sentinel."""
        return int(self.execute("SENTINEL", "GET-MASTER-ADDR-BY-NAME", SERVICE)[1])

    def sees_all(self) -> bool:
        """Return whether it knows all others, and all are alive."""
        master = self.execute("SENTINEL", "MASTER", SERVICE)
        replicas = self.execute("SENTINEL", "REPLICAS", SERVICE)
        return (
            master[b"flags"] == b"master"
            and int(master[b"num-other-sentinels"]) == SENTINELS - 1
            and [replica[b"flags"] for replica in replicas] == [b"slave"] * REPLICAS
        )


class RedisWithSentinels(Nodes):
    """Redis behind Sentinels. At first, the first node is the master."""

    scheme = "redis+sentinel"

    @property
    def url(self) -> str:
        """The value of REDIS_URL for these nodes."""
        return f"{super().url}/{SERVICE}"

    @property
    def env(self) -> dict[str, str]:
        """The settings with which a service uses these nodes."""
        return super().env | ({"REDIS_SENTINEL_PASSWORD": SENTINEL_PASSWORD} if self.is_secure else {})

    def seed_nodes(self) -> Sequence[Sentinel]:
        """Return the Sentinels, which know the master."""
        return self.sentinels

    def build(self, folder: Path, tls: ssl.SSLContext | None) -> Iterator[Sequence[Node]]:
        """Yield the nodes, then the Sentinels."""
        self.nodes = [DataNode(self.network, folder / f"node-{number}", tls) for number in range(1 + REPLICAS)]
        master, *replicas = self.nodes
        for node in self.nodes:
            announced = (f"replica-announce-ip {HOST}", f"replica-announce-port {node.port}")
            node.configure(*announced, *([f"replicaof {HOST} {master.port}"] if node in replicas else []))
        yield self.nodes
        folders = [folder / f"sentinel-{number}" for number in range(SENTINELS)]
        self.sentinels = [Sentinel(self.network, own, master, tls) for own in folders]
        yield self.sentinels

    def is_healthy(self) -> bool:
        """Return whether all know each other, and the replicas are up to date."""
        try:
            return (
                all(node.is_in_sync() for node in self.nodes)
                and [node.is_master() for node in self.nodes].count(True) == 1
                and all(sentinel.sees_all() for sentinel in self.sentinels)
            )
        except redis.RedisError:
            return False

    def master_of(self, key: str) -> DataNode:
        """Return the master, according to most Sentinels. It has all keys."""
        ports = [sentinel.master_port() for sentinel in self.sentinels]
        return next(node for node in self.nodes if ports.count(node.port) > SENTINELS // 2)

    def replicas_of(self, master: DataNode) -> list[DataNode]:
        """Return the other nodes."""
        return [node for node in self.nodes if node is not master]

    def wait_for_another_master(self, key: str, old_master: DataNode) -> None:
        """Wait until most Sentinels know another master."""
        eventually(lambda: self.master_of(key) is not old_master, "another master")
