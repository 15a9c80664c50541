"""A browser without JavaScript, and a service without Redis."""

from collections.abc import Iterator

import pytest
from django.test import Client

from tests.support.system.servers import HOST, Service, free_port


@pytest.fixture
def visitor() -> Client:
    """A browser without JavaScript. CSRF tokens are checked."""
    return Client(enforce_csrf_checks=True)


@pytest.fixture(scope="package")
def without_redis() -> Iterator[Service]:
    """A running user-service that cannot reach Redis."""
    with Service("user-service", REDIS_URL=f"redis://{HOST}:{free_port()}/0", WEB_CONCURRENCY="1") as running:
        yield running
