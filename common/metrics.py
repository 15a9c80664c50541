"""Prometheus metrics."""

import functools
import os

from prometheus_client import CollectorRegistry, Counter, Histogram, Info, generate_latest
from prometheus_client.multiprocess import MultiProcessCollector
from prometheus_client.registry import Collector

from common import __version__

_BUCKETS = (0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10)
_own = CollectorRegistry()
_histogram = functools.partial(Histogram, registry=_own, buckets=_BUCKETS)
_requests = _histogram(
    "w2meet_request_seconds", "Requests answered, and how long it took.", ["method", "route", "status"]
)
_downstream = _histogram(
    "w2meet_downstream_seconds", "Requests to a downstream service or Redis, and how long they took.", ["service"]
)
downstream_errors = Counter(
    "w2meet_downstream_errors",
    "Requests to a downstream service or Redis that failed.",
    ["service", "problem"],
    registry=_own,
)
request_duration = functools.cache(_requests.labels)
downstream_duration = functools.cache(_downstream.labels)
collectors: list[Collector] = []  # additional ones of a service


def render_metrics() -> bytes:
    """Return the metrics of all workers in the text format of Prometheus."""
    registry = CollectorRegistry()
    if "PROMETHEUS_MULTIPROC_DIR" in os.environ:  # gunicorn.conf.py creates it for the workers of a service
        MultiProcessCollector(registry)  # type: ignore[no-untyped-call]
    else:
        registry.register(_own)
    Info("w2meet", "The version that runs.", registry=registry).info({"version": __version__})
    for collector in collectors:
        registry.register(collector)
    return generate_latest(registry)
