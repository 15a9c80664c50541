"""Pauses in long computations: without them, a worker answers nobody else meanwhile."""

import time
from collections.abc import Iterable, Iterator
from typing import TypeVar

YIELD_INTERVAL_SECONDS = 0.005  # without a pause

Item = TypeVar("Item")


class YieldingList(list[Item]):
    """A list that pauses like `yield_often` in every loop over it, also in one of a template."""

    def __iter__(self) -> Iterator[Item]:
        return yield_often(super().__iter__())


def yield_often(items: Iterable[Item]) -> Iterator[Item]:
    """Iterate over the items, and pause every few milliseconds, so that gevent can switch to other requests."""
    since = time.monotonic()
    for item in items:
        yield item
        if time.monotonic() - since > YIELD_INTERVAL_SECONDS:
            time.sleep(1e-6)  # after a sleep of 0, gevent would go on without checking its sockets
            since = time.monotonic()
