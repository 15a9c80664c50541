"""The Prometheus metrics that only user-service has."""

from collections.abc import Iterator

from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector

from user_service.health import get_app_warnings, get_redis_status
from user_service.store import users
from user_service.store.errors import HealthWarning


class RedisMetrics(Collector):
    """The number of users and the status of Redis."""

    def collect(self) -> Iterator[GaugeMetricFamily]:
        status = get_redis_status()
        user_count = users.count()
        yield GaugeMetricFamily("w2meet_users_stored", "Number of users.", value=user_count)
        if status.used_memory is not None:
            yield GaugeMetricFamily("w2meet_redis_memory_bytes", "Memory that Redis uses.", value=status.used_memory)
        if status.max_memory:
            yield GaugeMetricFamily(
                "w2meet_redis_memory_limit_bytes", "The maxmemory of Redis.", value=status.max_memory
            )
        warnings = GaugeMetricFamily("w2meet_warning", "1 for each warning in /health.", labels=["code"])
        messages = status.warnings | get_app_warnings()
        for warning in HealthWarning:
            warnings.add_metric([warning.value], warning in messages)
        yield warnings
