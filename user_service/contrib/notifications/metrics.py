"""Prometheus metrics."""

from collections.abc import Iterator

from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector

from common.api.exceptions import ServiceUnavailable
from user_service.contrib.notifications import store


class OutboxCollector(Collector):
    """Reports the number of events with unsent notifications. The metric is absent while Redis is down."""

    def collect(self) -> Iterator[GaugeMetricFamily]:
        try:
            count = store.count_queued_events()
        except ServiceUnavailable:
            return
        yield GaugeMetricFamily("w2meet_mail_waiting", "Events and bookings with unsent emails.", value=count)
