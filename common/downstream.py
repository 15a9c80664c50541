"""The dependency of a service (the next service, or Redis): its client, latency and outages."""

import functools
import logging
import mmap
import time
from collections.abc import Iterator
from contextlib import contextmanager
from http import HTTPStatus
from typing import Any

from django.conf import settings
from django.utils.module_loading import import_string
from rest_framework.exceptions import APIException

from common.metrics import (
    downstream_duration,
    downstream_errors,
)
from common.request_context import (
    downstream_seconds,
    problem_code,
)

# Seconds after the last failure until an outage is over: under overload, failures and successes may alternate.
RECOVERY_SECONDS = 2.0
outage_logger = logging.getLogger("outages")


class Outage:
    """The state of a dependency, or of a part of it. Processes that are forked later share it."""

    def __init__(self, what: str) -> None:
        self._what = what
        self._failed_at = memoryview(mmap.mmap(-1, 8)).cast("d")  # 0 while it works

    def begin(self, reason: str) -> None:
        is_new = not self._failed_at[0]
        self._failed_at[0] = time.time()
        if is_new:
            outage_logger.warning("%s failed: %s", self._what, reason)

    def end(self) -> None:
        failed_at = self._failed_at[0]
        if failed_at and time.time() - failed_at >= RECOVERY_SECONDS:
            self._failed_at[0] = 0
            outage_logger.warning("%s works again", self._what)


# Always the same object for a dependency. Call it before forking, so that workers share it.
get_outage = functools.cache(Outage)


@contextmanager
def measure_downstream(name: str) -> Iterator[None]:
    """Measure a request to a downstream service or Redis. Count it as failed if it raises a 5xx APIException.

    The log says when such failures begin and end. An error with `is_outage = False` is an answer, and no outage.
    """
    began = time.perf_counter()
    outage = get_outage(name)
    try:
        yield
    except APIException as fault:
        if fault.status_code >= HTTPStatus.INTERNAL_SERVER_ERROR:
            downstream_errors.labels(name, fault.default_code).inc()
            problem_code.set(fault.default_code)
            if getattr(fault, "is_outage", True):
                outage.begin(str(fault.detail))
        raise
    else:
        outage.end()
    finally:
        seconds = time.perf_counter() - began
        downstream_seconds.set(downstream_seconds.get() + seconds)
        downstream_duration(name).observe(seconds)


def get_downstream_client() -> Any:
    """Return what this service depends on: the client of the next service, or the check of Redis."""
    return import_string(settings.DOWNSTREAM_CLIENT)
