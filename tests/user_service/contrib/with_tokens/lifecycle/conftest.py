"""Fixtures: each kind of Redis, a mail server, and a team whose member Bob is referenced in every possible way."""

import os
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import urlsplit

import pytest
import redis
from cryptography.fernet import Fernet

from common.config.redis_url import parse_redis_url
from tests.support.mail.mail_server import MailServer
from tests.support.store.crashes import Primaries
from tests.support.store.redis_nodes.cluster import Cluster
from tests.support.store.redis_nodes.network import DirectNetwork
from tests.support.store.scenarios import Scenarios
from tests.user_service.contrib.with_tokens.lifecycle.team import Team
from user_service.contrib.notifications import store as outbox
from user_service.contrib.notifications import tasks
from user_service.store import connection
from user_service.store.config import build_cache_config


@pytest.fixture(scope="package")
def cluster() -> Iterator[Cluster]:
    # A relay would run in this process. If that stalled for two seconds, the nodes would take each other for dead.
    with Cluster(replicas=0, network=DirectNetwork()) as running:
        yield running


@pytest.fixture(autouse=True, params=["single", pytest.param("cluster", marks=pytest.mark.nodes)])
def primaries(request: pytest.FixtureRequest, settings: Any) -> Iterator[Primaries]:
    """Connect user-service in this process to an empty Redis of each kind."""
    with ExitStack() as stack:
        if request.param == "single":
            clients = [redis.Redis.from_url(os.environ["REDIS_URL"])]
        else:
            cluster = request.getfixturevalue("cluster")
            clients = [node.client() for node in cluster.nodes]
            settings.REDIS = parse_redis_url(cluster.url)
            config = build_cache_config(settings.REDIS, sentinel_password="", seconds=30)
            for alias in (connection.DEFAULT_ALIAS, connection.HEALTH_ALIAS):
                connection.add_connection(alias, config)
                stack.callback(connection.add_connection, alias, settings.CACHES[alias])
        primaries = Primaries([stack.enter_context(client) for client in clients])
        primaries.flush()
        yield primaries


@pytest.fixture
def receive_emails(settings: Any, time_machine: Any) -> Iterator[Callable[[], list[tuple[str, str, str]]]]:
    """Return a function that sends all pending emails, and returns the recipient, subject and text of each."""

    def receive_emails() -> list[tuple[str, str, str]]:
        time_machine.move_to(datetime.now(UTC) + timedelta(seconds=tasks.DEBOUNCE_SECONDS + 1))
        while outbox.get_due_event_ids():
            tasks.send_due(threading.Event())
        return sorted(
            (str(email["To"]), str(email["Subject"]), email.get_body(("plain",)).get_content())
            for email in mail_server.take()
        )

    with MailServer() as mail_server:
        settings.MAIL_URL, settings.MAIL_FROM = urlsplit(mail_server.url), "W2Meet <meetings@example.org>"
        settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
        yield receive_emails


@pytest.fixture
def team(
    primaries: Primaries,
    scenarios: Scenarios,
    api_request: Any,
    create_user: Any,
    create_token: Any,
    receive_emails: Any,
) -> Team:
    def build() -> Team:
        team = Team(api_request, create_user, create_token)
        receive_emails()
        team.decline_as_bob()
        receive_emails()
        return team

    return scenarios.restore_or_build(f"team on {len(primaries.clients)} nodes", build, primaries)
