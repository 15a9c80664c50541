"""The log of the service under test, and a stub of its downstream service."""

import logging
from collections.abc import Callable, Iterator
from io import StringIO

import pytest
from rest_framework.test import APIClient

from tests.support.api.stub_server import StubServer
from tests.support.config.service_settings import use_service_settings


@pytest.fixture(scope="package", autouse=True)
def service_settings() -> Iterator[None]:
    """Run this package with the settings of a minimal service."""
    with use_service_settings("tests.common.settings"):
        yield


@pytest.fixture(scope="package")
def _client() -> APIClient:
    """A client that checks no schemas: the views of these tests have none."""
    return APIClient(raise_request_exception=False)


@pytest.fixture
def log(monkeypatch: pytest.MonkeyPatch) -> Callable[[], str]:
    """Return a function that reads the log so far."""
    printed = StringIO()
    (handler,) = (handler for handler in logging.getLogger().handlers if handler.name == "stderr")
    monkeypatch.setattr(handler, "stream", printed)
    return printed.getvalue


@pytest.fixture
def stub_server() -> Iterator[StubServer]:
    """Start a stub of the downstream service. Each test gets a new one."""
    with StubServer() as started:
        yield started
