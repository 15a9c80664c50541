"""Prometheus metrics."""

from collections.abc import Iterator

from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector

from user_service.contrib.notifications import store


class OutboxCollector(Collector):
    """Reports the number of events with unsent notifications."""

    def collect(self) -> Iterator[GaugeMetricFamily]:
        count = store.count_queued_events()
        yield GaugeMetricFamily("w2meet_mail_waiting", "Events and bookings with unsent emails.", value=count)
