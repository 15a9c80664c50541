"""Monitoring works under overload, also at the paths that a single public address routes to this service."""

from typing import Any

import pytest
from rest_framework.test import APIClient


@pytest.mark.usefixtures("availability")
@pytest.mark.parametrize("path", ["/health/live", "/suggestions/health", "/suggestions/health/live"])
def test_health_responds_while_queries_are_rejected(client: APIClient, settings: Any, path: str) -> None:
    settings.MAX_IN_FLIGHT = 0

    assert client.get("/suggestions").status_code == 503
    assert client.get(path).status_code == 200
