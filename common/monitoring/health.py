"""Health checks. A service is healthy if its dependency is: the downstream service, or Redis."""

import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from django.conf import settings

from common import __version__, request_context
from common.exceptions import APIProblem
from common.monitoring.downstream import get_downstream_client

HEALTHY, UNHEALTHY = "healthy", "unhealthy"


@dataclass(frozen=True, slots=True)
class HealthReport:
    """The health of this service.

    `dependencies` has a JSON object for each dependency, by name. Parts of it come unchanged from another service.
    A degraded dependency only adds `warnings`, because callers accept no status but HEALTHY and UNHEALTHY.
    """

    service: str
    version: str
    status: str
    warnings: list[Any]
    dependencies: dict[str, dict[str, Any]]

    @property
    def is_healthy(self) -> bool:
        return self.status == HEALTHY


def get_health_report() -> HealthReport:
    """Check the dependency of this service, which in turn checks its own."""
    client = get_downstream_client()
    started_at = time.perf_counter()
    try:
        result = {"status": HEALTHY, **client.check_health()}
    except APIProblem as exc:
        request_context.problem_code.set(exc.default_code)
        result = {"status": UNHEALTHY, "code": exc.default_code, "error": str(exc.detail), **exc.extra}
    result["response_time_ms"] = round((time.perf_counter() - started_at) * 1000, 1)
    dependencies = {client.name: result}
    return HealthReport(
        service=settings.SERVICE_NAME,
        version=__version__,
        status=result["status"],
        warnings=list(_collect_warnings(dependencies)),
        dependencies=dependencies,
    )


def _collect_warnings(dependencies: Mapping[str, Any]) -> Iterator[Any]:
    """Yield the warnings of all direct and indirect dependencies."""
    for result in dependencies.values():
        if isinstance(result, Mapping):  # another service may have sent anything
            yield from result.get("warnings", [])
            yield from _collect_warnings(result.get("dependencies", {}))
