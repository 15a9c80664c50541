"""Prometheus metrics."""

from collections.abc import Iterator

from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector

from user_service.contrib.calendars import store
from user_service.contrib.lib import heartbeat


class SyncCollector(Collector):
    """Reports whether a worker runs, and how many calendars fail."""

    def collect(self) -> Iterator[GaugeMetricFamily]:
        is_worker_up = heartbeat.get_latest() is not None
        queued = store.count_queued_calendars()
        failing = store.count_failing_calendars()
        yield GaugeMetricFamily("w2meet_worker_up", "1 if a worker has sent a recent heartbeat.", value=is_worker_up)
        yield GaugeMetricFamily("w2meet_calendars_scheduled", "Calendars that are synced regularly.", value=queued)
        yield GaugeMetricFamily("w2meet_calendars_failing", "Calendars whose last sync failed.", value=failing)
