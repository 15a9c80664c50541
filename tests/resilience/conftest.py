"""A user-service that the tests share, and its Redis, which they may stop."""

from collections.abc import Iterator

import pytest

from tests.support.system.servers import Redis, Service, eventually


@pytest.fixture(scope="package")
def running_redis(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Redis]:
    with Redis(tmp_path_factory.mktemp("redis")) as running:
        yield running


@pytest.fixture
def redis(running_redis: Redis) -> Redis:
    """An empty Redis."""
    with running_redis.client() as client:
        client.flushdb()
    return running_redis


@pytest.fixture(scope="package")
def running_users(running_redis: Redis) -> Iterator[Service]:
    with Service("user-service", REDIS_URL=running_redis.url) as service:
        yield service


@pytest.fixture
def users(redis: Redis, running_users: Service) -> Service:
    """A user-service with two workers, on an empty Redis."""
    eventually(running_users.is_healthy, "health")
    return running_users
