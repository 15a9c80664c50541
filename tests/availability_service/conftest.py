"""Requests to availability-service, with a real user-service."""

from collections.abc import Callable, Iterator
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.stub_server import StubServer
from tests.support.config.service_settings import use_service_settings
from tests.support.system.servers import Service


@pytest.fixture(scope="package", autouse=True)
def service_settings() -> Iterator[None]:
    """Run this package with the settings of availability-service."""
    with use_service_settings("availability_service.settings"):
        yield


@pytest.fixture
def common(client: APIClient, users: Service) -> Callable[..., Any]:
    """Return a function that sends GET /availability/common and checks the status: 200 by default."""

    def send_query(*attendees: str, status: int = 200, **params: Any) -> Any:
        response = client.get("/availability/common", {"attendees": attendees, **params})
        assert response.status_code == status, response.content
        return response.json()

    return send_query


@pytest.fixture(scope="package")
def stub_server() -> Iterator[StubServer]:
    """Stand in for user-service."""
    with StubServer() as started:
        yield started


@pytest.fixture(scope="package")
def service(stub_server: StubServer) -> Iterator[Service]:
    """A running availability-service that calls the stub server."""
    with Service("availability-service", USER_SERVICE_URL=stub_server.url) as running:
        yield running
