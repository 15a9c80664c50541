"""Health checks. A service is healthy if what it depends on is: the next service, or Redis."""

import time
from collections.abc import Iterator, Mapping
from typing import Any

from django.conf import settings

from common import __version__
from common import downstream as common_downstream
from common.api.exceptions import APIProblem
from common.clients import HEALTHY, UNHEALTHY


def get_health_report() -> dict[str, Any]:
    """Return the health of this service: `{service, version, status, warnings, dependencies}`.

    Warnings are about dependencies that still answer. Releases before 1.3 know no other status than these two.
    """
    downstream = common_downstream.get_downstream_client()
    began = time.perf_counter()
    try:
        result = {"status": HEALTHY, **downstream.check_health()}
    except APIProblem as problem:
        result = {"status": UNHEALTHY, "error": str(problem.detail), **problem.extra}
    result["response_time_ms"] = round((time.perf_counter() - began) * 1000, 1)
    dependencies = {downstream.name: result}
    return {
        "service": settings.SERVICE_NAME,
        "version": __version__,
        "status": result["status"],
        "warnings": list(_find_warnings(dependencies)),
        "dependencies": dependencies,
    }


def _find_warnings(dependencies: Mapping[str, Any]) -> Iterator[Any]:
    """Yield the warnings of all dependencies, also of indirect ones."""
    for result in dependencies.values():
        if isinstance(result, Mapping):  # another service may have sent anything
            yield from result.get("warnings", [])
            yield from _find_warnings(result.get("dependencies", {}))
