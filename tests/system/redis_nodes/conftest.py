"""A cluster and a Redis behind Sentinels, a user-service on each, and the table of failures."""

from collections.abc import Callable, Iterator

import pytest

from tests.support.store.redis_nodes.cluster import Cluster
from tests.support.store.redis_nodes.failover import FailureResult
from tests.support.store.redis_nodes.nodes import Nodes
from tests.support.store.redis_nodes.sentinels import RedisWithSentinels
from tests.support.system.servers import RELAXED_TIMEOUTS, Service
from tests.support.users import factories

# One replica more than a write waits for, so that writes go on after the loss of a master.
ENGINES: dict[str, Callable[[], Nodes]] = {"cluster": lambda: Cluster(replicas=2), "sentinel": RedisWithSentinels}
HEAD = "| failure | engine | acknowledged | lost | seconds without writes |"


TABLE = pytest.StashKey[list[FailureResult]]()


@pytest.fixture(scope="package", autouse=True)
def _production_timeouts() -> Iterator[None]:
    """Use the default timeouts, because these tests measure how long requests wait for a lost node."""
    with pytest.MonkeyPatch.context() as monkeypatch:
        for name in RELAXED_TIMEOUTS:
            monkeypatch.delenv(name)
        yield


@pytest.fixture(scope="package")
def cluster() -> Iterator[Cluster]:
    """Three masters with one replica each."""
    with Cluster() as running:
        yield running


@pytest.fixture(scope="package", params=ENGINES)
def engine(request: pytest.FixtureRequest) -> str:
    """The name of each engine."""
    return str(request.param)


@pytest.fixture(scope="package")
def nodes(engine: str) -> Iterator[Nodes]:
    """The nodes of an engine, with two replicas for each master."""
    with ENGINES[engine]() as running:
        yield running


@pytest.fixture(scope="package")
def users(nodes: Nodes) -> Iterator[Service]:
    """user-service on these nodes with REDIS_REPLICAS=1. It runs through all failures."""
    with Service("user-service", None, **nodes.env, REDIS_REPLICAS="1") as running:
        yield running


@pytest.fixture(scope="package")
def stored(users: Service) -> list[str]:
    """Store users in all buckets, and return their emails."""
    return [factories.create_user(users.url, email.partition("@")[0]) for email in factories.emails(150)]


@pytest.fixture(scope="package")
def table(pytestconfig: pytest.Config) -> list[FailureResult]:
    """The rows of the table, which is printed at the end."""
    return pytestconfig.stash.setdefault(TABLE, [])


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    """Print the table."""
    if rows := config.stash.get(TABLE, []):
        for line in (HEAD, "| --- | --- | --- | --- | --- |", *rows):
            terminalreporter.write_line(str(line))
