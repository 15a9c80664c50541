"""A Redis Cluster."""

import ssl
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

import redis
from redis.crc import key_slot

from tests.support.store.redis_nodes.network import Destination, Network
from tests.support.store.redis_nodes.node import PASSWORD, USER, DataNode
from tests.support.store.redis_nodes.nodes import DEAD_AFTER_MILLISECONDS, Nodes
from tests.support.system.servers import HOST, eventually, free_port

SLOTS = 16384
MASTERS = 3
KEYS_PER_BATCH = 10
MOVE_MILLISECONDS = 5000


class Member(NamedTuple):
    """A line of CLUSTER NODES: what a node knows about another, or about itself."""

    id: str
    port: int
    flags: set[str]
    slots: list[range]


class ClusterNode(DataNode):
    """A node of a cluster."""

    def __init__(self, network: Network, folder: Path, tls: ssl.SSLContext | None = None) -> None:
        super().__init__(network, folder, tls)
        listen_bus_port = free_port()
        self.bus_port = network.open_port(Destination(self.address, listen_bus_port))
        self.configure(
            "cluster-enabled yes",
            f"cluster-node-timeout {DEAD_AFTER_MILLISECONDS}",
            # The loss of a node only affects the users on it.
            "cluster-require-full-coverage no",
            "cluster-allow-replica-migration no",
            f"cluster-port {listen_bus_port}",
            f"cluster-announce-ip {HOST}",
            f"cluster-announce-port {self.port}",
            f"cluster-announce-bus-port {self.bus_port}",
        )

    def id(self) -> str:
        """Return the id by which the others know it."""
        return str(self.execute("CLUSTER", "MYID").decode())

    def members(self) -> list[Member]:
        """Return the nodes that it knows."""
        lines = self.execute("CLUSTER", "NODES").decode().splitlines()
        return [_read_member(line) for line in lines]

    def sees_all(self, count: int) -> bool:
        """Return whether it knows so many nodes, and all of them are alive."""
        errors = {"fail", "fail?", "handshake", "noaddr"}
        members = self.members()
        return len(members) == count and not any(member.flags & errors for member in members)

    def sees_all_slots(self) -> bool:
        """Return whether it knows a master for every slot."""
        info = self.execute("CLUSTER", "INFO").decode()
        return "cluster_state:ok" in info and f"cluster_slots_ok:{SLOTS}" in info


class Cluster(Nodes):
    """Three masters, each with `replicas`. At first, they are the first three nodes."""

    scheme = "redis+cluster"

    def __init__(self, replicas: int = 1, *, is_secure: bool = False, network: Network | None = None) -> None:
        super().__init__(is_secure=is_secure, network=network)
        self.size = MASTERS * (1 + replicas)

    def seed_nodes(self) -> Sequence[ClusterNode]:
        """All nodes."""
        return self.nodes

    def build(self, folder: Path, tls: ssl.SSLContext | None) -> Iterator[Sequence[ClusterNode]]:
        """Yield all nodes, before any knows another."""
        self.nodes = [ClusterNode(self.network, folder / f"node-{number}", tls) for number in range(self.size)]
        yield self.nodes

    def connect(self) -> None:
        """Let the nodes meet, and divide the slots among the masters."""
        first, *others = self.nodes
        bounds = [SLOTS * number // MASTERS for number in range(MASTERS + 1)]
        for number, (master, start, end) in enumerate(zip(self.nodes, bounds, bounds[1:], strict=False), start=1):
            master.execute("CLUSTER", "SET-CONFIG-EPOCH", number)
            master.execute("CLUSTER", "ADDSLOTSRANGE", start, end - 1)
        for node in others:
            node.execute("CLUSTER", "MEET", HOST, first.port, first.bus_port)
        eventually(lambda: all(node.sees_all(self.size) for node in self.nodes), "a meeting of all nodes")
        for number, replica in enumerate(self.nodes[MASTERS:]):
            replica.execute("CLUSTER", "REPLICATE", self.nodes[number % MASTERS].id())

    def is_healthy(self) -> bool:
        """Return whether all nodes know each other and a master for each slot, and all replicas are up to date."""
        try:
            return len(self.masters()) == MASTERS and all(
                node.sees_all(self.size) and node.sees_all_slots() and node.is_in_sync() for node in self.nodes
            )
        except redis.RedisError:
            return False

    def master_of(self, key: str) -> ClusterNode:
        """Return the node that serves the slot of a key, according to the first reachable node."""
        return self._master_as_seen_by(next(filter(ClusterNode.ready, self.nodes)), key)

    def masters(self) -> list[ClusterNode]:
        """Return the nodes that serve slots."""
        return [node for node in self.nodes if node.is_master()]

    def replicas_of(self, master: DataNode) -> list[ClusterNode]:
        """Return the replicas of a master."""
        return [node for node in self.nodes if node.execute("ROLE")[:3] == [b"slave", HOST.encode(), master.port]]

    def wait_for_another_master(self, key: str, old_master: DataNode) -> None:
        """Wait until all other nodes know a new master for the slot of a key."""
        others = [node for node in self.nodes if node is not old_master]
        eventually(
            lambda: all(self._master_as_seen_by(node, key) is not old_master for node in others), "another master"
        )

    def move_keys(self, key: str, to: ClusterNode) -> None:
        """Move the slot of a key to another master, a few keys at a time."""
        source, slot = self.master_of(key), key_slot(key.encode())
        to.execute("CLUSTER", "SETSLOT", slot, "IMPORTING", source.id())
        source.execute("CLUSTER", "SETSLOT", slot, "MIGRATING", to.id())
        access = ("AUTH2", USER, PASSWORD) if self.is_secure else ()
        while keys := source.execute("CLUSTER", "GETKEYSINSLOT", slot, KEYS_PER_BATCH):
            source.execute("MIGRATE", to.address, to.listen_port, "", 0, MOVE_MILLISECONDS, *access, "KEYS", *keys)
        for node in (to, source, *(node for node in self.masters() if node not in (to, source))):
            node.execute("CLUSTER", "SETSLOT", slot, "NODE", to.id())
        self._wait_for_master(key, to)

    def move_slot(self, key: str, to: ClusterNode) -> None:
        """Move the whole slot of a key to another master at once, as Valkey 9 can."""
        slot = key_slot(key.encode())
        self.master_of(key).execute("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", to.id())
        self._wait_for_master(key, to)

    def _wait_for_master(self, key: str, master: ClusterNode) -> None:
        eventually(lambda: {self._master_as_seen_by(node, key) for node in self.nodes} == {master}, "a slot that moves")

    def _master_as_seen_by(self, node: ClusterNode, key: str) -> ClusterNode:
        slot = key_slot(key.encode())
        (port,) = {member.port for member in node.members() if any(slot in slots for slots in member.slots)}
        return next(node for node in self.nodes if node.port == port)


def _read_member(line: str) -> Member:
    """Read a line: id, address, flags, master, ping, pong, epoch, link, and slots. Moving slots are in brackets."""
    member_id, address, flags, _, _, _, _, _, *slots = line.split()
    port = int(address.partition("@")[0].rpartition(":")[2])
    bounds = [slot.split("-") for slot in slots if not slot.startswith("[")]
    return Member(member_id, port, set(flags.split(",")), [range(int(ends[0]), int(ends[-1]) + 1) for ends in bounds])
