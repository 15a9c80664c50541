"""Cooperative yielding in long computations. Without it, a gevent worker serves no other request meanwhile."""

import time
from collections.abc import Iterable, Iterator

YIELD_INTERVAL_SECONDS = 0.005


class YieldingList[Item](list[Item]):
    """A list that is always iterated with `yield_often`, also by templates."""

    def __iter__(self) -> Iterator[Item]:
        return yield_often(super().__iter__())


def yield_often[Item](items: Iterable[Item]) -> Iterator[Item]:
    """Iterate over the items, and pause every few milliseconds, so that gevent can switch to other requests."""
    resumed_at = time.monotonic()
    for item in items:
        yield item
        if time.monotonic() - resumed_at > YIELD_INTERVAL_SECONDS:
            time.sleep(1e-6)  # after a sleep of 0, gevent would resume without polling its sockets
            resumed_at = time.monotonic()
