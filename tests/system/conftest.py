"""Running systems that the tests share."""

import os
from collections.abc import Iterator

import pytest

from compose.launcher import conda_forge
from tests.support.system import containers
from tests.support.system.core_flow import REDIS_PASSWORD
from tests.support.system.kubernetes import OVERLAYS, Cluster
from tests.support.system.servers import HOST, Redis, System

OLD_REDIS = """#!/bin/sh
test "$1" = --version && exec echo 'Redis server v=6.0.16 sha=00000000:0 malloc=jemalloc-5.2.1 bits=64 build=0'
touch "$DATA_DIR/old-redis"
exit 1
"""


@pytest.fixture(scope="package")
def container_engine() -> None:
    """Skip a test that needs Docker where there is none."""
    if reason := containers.get_unavailable_reason():
        pytest.skip(reason)


@pytest.fixture(scope="package")
def redis(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Redis]:
    """The Redis of `system`. It accepts any password."""
    with Redis(tmp_path_factory.mktemp("redis")) as running:
        yield running


@pytest.fixture(scope="package")
def system(redis: Redis) -> Iterator[System]:
    """A system on `redis`, with a password."""
    with System(REDIS_URL=f"redis://default:{REDIS_PASSWORD}@{HOST}:{redis.port}/0") as running:
        yield running


@pytest.fixture(scope="package")
def running(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """A system with one worker per service, behind a proxy, where a Redis that is too old comes first on the PATH."""
    conda_forge.get_or_install_valkey()  # beforehand, so that the log is that of any later start
    script = tmp_path_factory.mktemp("bin") / "redis-server"
    script.write_text(OLD_REDIS)
    script.chmod(0o755)
    env = {"PATH": f"{script.parent}:{os.environ['PATH']}", "http_proxy": f"http://{HOST}:1", "no_proxy": "example.org"}
    with System(DATA_DIR=str(tmp_path_factory.mktemp("data")), WEB_CONCURRENCY="1", **env) as system:
        yield system


@pytest.fixture(scope="package", params=OVERLAYS)
def cluster(request: pytest.FixtureRequest) -> Cluster:
    """The manifests of each overlay in compose/kubernetes."""
    return Cluster(request.param)


@pytest.fixture(scope="package")
def one_redis() -> Cluster:
    """The manifests of the overlay with a Redis in the cluster."""
    return Cluster("one-redis")
