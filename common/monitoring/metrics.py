"""Prometheus metrics."""

import functools
import logging
import os
from collections.abc import Iterator
from contextlib import suppress

from django.conf import settings
from django.utils.module_loading import import_string
from prometheus_client import CollectorRegistry, Counter, Histogram, Info, Metric, generate_latest
from prometheus_client.multiprocess import MultiProcessCollector
from prometheus_client.registry import Collector

from common import __version__
from common.domain.timezones import RULES_VERSION
from common.exceptions import ServiceUnavailable

_BUCKETS = (0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10)

logger = logging.getLogger("metrics")

_process_registry = CollectorRegistry()
_request_seconds = Histogram(
    "w2meet_request_seconds",
    "Duration of handled requests.",
    ["method", "route", "status"],
    registry=_process_registry,
    buckets=_BUCKETS,
)
_downstream_seconds = Histogram(
    "w2meet_downstream_seconds",
    "Requests to a downstream service or Redis, and how long they took.",
    ["service"],
    registry=_process_registry,
    buckets=_BUCKETS,
)
_downstream_errors = Counter(
    "w2meet_downstream_errors",
    "Requests to a downstream service or Redis that failed.",
    ["service", "problem"],
    registry=_process_registry,
)
# These take the label values. They are cached because every request calls them.
_request_duration = functools.cache(_request_seconds.labels)
_downstream_duration = functools.cache(_downstream_seconds.labels)


class _StorageGuard:
    """Keeps the files of metrics from failing a request, and logs the first error of the process.

    systemd can delete their directory at a logout. prometheus_client then raises OSError, ValueError or TypeError.
    """

    _has_warned = False

    def __enter__(self) -> None:
        pass

    def __exit__(self, exc_type: object, exc: BaseException | None, traceback: object) -> bool:
        if not isinstance(exc, Exception):
            return False
        if not self._has_warned:
            self._has_warned = True
            logger.warning("Request metrics are missing until this service is restarted: %s", exc)
        return True


_storage_guard = _StorageGuard()


def record_request(method: str, route: str, status: int, seconds: float) -> None:
    with _storage_guard:
        _request_duration(method, route, status).observe(seconds)


def record_downstream_request(service: str, seconds: float, problem: str | None) -> None:
    """Record a request to a downstream service or Redis. `problem` is the error type if it failed."""
    with _storage_guard:
        _downstream_duration(service).observe(seconds)
        if problem:
            _downstream_errors.labels(service, problem).inc()


class _WorkersCollector(Collector):
    """Combines the request metrics of all workers. They are absent if their directory is gone."""

    def collect(self) -> Iterator[Metric]:
        with _storage_guard:
            yield from MultiProcessCollector(None).collect()  # type: ignore[no-untyped-call]


class _ServiceCollector(Collector):
    """Runs the METRICS_COLLECTORS. Their metrics are absent while Redis is down."""

    def collect(self) -> Iterator[Metric]:
        with suppress(ServiceUnavailable):  # stop at the first failure, so that a scrape waits for one timeout only
            for path in settings.METRICS_COLLECTORS:
                yield from import_string(path)().collect()


def render_metrics() -> bytes:
    """Return the metrics of all workers in the Prometheus text format."""
    registry = CollectorRegistry()
    if "PROMETHEUS_MULTIPROC_DIR" in os.environ:  # gunicorn.conf.py creates it for the workers of a service
        registry.register(_WorkersCollector())
    else:
        registry.register(_process_registry)
    versions = Info("w2meet", "The versions of W2Meet and of its time zone rules.", registry=registry)
    versions.info({"version": __version__, "tzdata": RULES_VERSION})
    registry.register(_ServiceCollector())
    return generate_latest(registry)
