"""Choose the node that a test makes fail, and record the effect."""

from collections.abc import Callable, Iterable
from typing import NamedTuple
from zlib import crc32

from tests.support.store.redis_nodes.node import DataNode
from tests.support.store.redis_nodes.nodes import Nodes

BUCKETS = 64
FAILING_BUCKET = "{07}"  # the bucket whose node fails or moves


class FailureResult(NamedTuple):
    """The effect of a failure."""

    failure: str
    engine: str
    acknowledged: int
    lost: int
    seconds_without_writes: float

    def __str__(self) -> str:
        *words, seconds = self
        return f"| {' | '.join(map(str, words))} | {seconds:.1f} |"


def get_hash_tag(email: str) -> str:
    """Return the hash tag in the keys of a user."""
    return f"{{{crc32(email.encode()) % BUCKETS:02}}}"


def choose_master(nodes: Nodes, emails: Iterable[str]) -> tuple[DataNode, Callable[[str], bool]]:
    """Wait for healthy nodes. Return a master, and a function that checks whether an email is on it.

    `emails` must include all buckets.
    """
    nodes.wait_until_healthy()
    master = nodes.master_of(FAILING_BUCKET)
    buckets = {key for key in set(map(get_hash_tag, emails)) if nodes.master_of(key) is master}
    return master, lambda email: get_hash_tag(email) in buckets
