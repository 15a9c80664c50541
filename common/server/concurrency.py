"""A limit on concurrent heavy requests per worker, so that small requests never queue behind many large ones."""

import random
from contextvars import ContextVar
from dataclasses import dataclass
from threading import BoundedSemaphore

from common.exceptions import Overloaded

MAX_HEAVY_REQUESTS = 2  # one can compute while the other waits for a downstream service
PERMIT_TIMEOUT_SECONDS = 3  # shorter than the timeout of any request between services
MAX_WAITING = 512


@dataclass
class PermitPool:
    """The permits of one worker, and the number of requests that are waiting for one."""

    semaphore: BoundedSemaphore
    waiting: int = 0


permits = PermitPool(BoundedSemaphore(MAX_HEAVY_REQUESTS))
has_permit: ContextVar[bool] = ContextVar("has_permit", default=False)


def acquire_heavy_request_permit() -> None:
    """Acquire one of this worker's permits for expensive requests, unless the request already has one.

    LoadSheddingMiddleware releases the permit when the response is ready.

    Raises:
        Overloaded: Too many requests are waiting, or no permit became free in time.
    """
    if has_permit.get():
        return
    if permits.waiting >= MAX_WAITING:
        raise Overloaded
    permits.waiting += 1
    try:
        # Jitter spreads the timeouts of requests that arrive together.
        timeout = random.uniform(0.5, 1) * PERMIT_TIMEOUT_SECONDS  # noqa: S311  not used for security
        if not permits.semaphore.acquire(timeout=timeout):
            raise Overloaded
    finally:
        permits.waiting -= 1
    has_permit.set(True)


def release_permit() -> None:
    has_permit.set(False)
    permits.semaphore.release()
