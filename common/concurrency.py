"""Turns for large requests: a worker works on two at a time, so that small ones never wait behind many of them."""

import random
from contextvars import ContextVar
from threading import BoundedSemaphore
from types import SimpleNamespace

from common.api.exceptions import Overloaded

MAX_HEAVY_REQUESTS = 2  # while one request waits for a downstream service, the other one computes
PERMIT_TIMEOUT_SECONDS = 3  # less than any service waits for a downstream one
MAX_WAITING = 512

has_permit: ContextVar[bool] = ContextVar("has a turn", default=False)

permits = SimpleNamespace(places=BoundedSemaphore(MAX_HEAVY_REQUESTS), waiting=0)  # those of this worker


def acquire_heavy_request_permit() -> None:
    """Wait until this request may do something large. Its turn ends with its response.

    Raise Overloaded if that takes too long.
    """
    if has_permit.get():
        return
    if permits.waiting >= MAX_WAITING:
        raise Overloaded
    permits.waiting += 1
    try:
        # Spread the timeouts of requests that arrive together.
        patience = random.uniform(0.5, 1) * PERMIT_TIMEOUT_SECONDS  # noqa: S311  nothing secret
        if not permits.places.acquire(timeout=patience):
            raise Overloaded
    finally:
        permits.waiting -= 1
    has_permit.set(True)


def release_permit() -> None:
    has_permit.set(False)
    permits.places.release()
