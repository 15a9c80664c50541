"""Requests to suggestion-service, with the real services."""

import os
from collections.abc import Callable, Iterator
from typing import Any
from urllib.parse import urlsplit

import pytest
from rest_framework.test import APIClient

from tests.support.config.service_settings import use_service_settings
from tests.support.system.servers import Service


@pytest.fixture(scope="package", autouse=True)
def service_settings() -> Iterator[None]:
    """Run this package with the settings of suggestion-service."""
    with use_service_settings("suggestion_service.settings"):
        yield


@pytest.fixture(scope="package")
def availability(users: Service) -> Iterator[Service]:
    """Start availability-service at the URL in the settings of this suite."""
    with Service("availability-service", urlsplit(os.environ["AVAILABILITY_SERVICE_URL"]).port) as service:
        yield service


@pytest.fixture
def suggest(client: APIClient, availability: Service) -> Callable[..., Any]:
    """Return a function that sends GET /suggestions and checks the status: 200 by default."""

    def send_query(*attendees: str, status: int = 200, **params: Any) -> Any:
        response = client.get("/suggestions", {"attendees": attendees, **params})
        assert response.status_code == status, response.content
        return response.json()

    return send_query
