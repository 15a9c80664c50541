"""Replacing one service after the other, under load, fails no request and loses nothing."""

import json
import shutil
import signal
from collections.abc import Sequence
from contextlib import ExitStack
from functools import partial
from http.client import HTTPConnection
from pathlib import Path

import pytest
import requests

from tests.support.system.commands import run
from tests.support.system.load_clients import Clients, post_user
from tests.support.system.releases import PREVIOUS_RELEASE, OldService, unpack_release
from tests.support.system.servers import HOST, ROOT, Redis, Server, Service, eventually, free_port
from tests.support.users import factories

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not shutil.which("haproxy"), reason="haproxy is not installed"),
]

SERVICES = ("user-service", "availability-service", "suggestion-service")
ANN, BOB = factories.email("ann"), factories.email("bob")
QUERY = {"attendees": [ANN, BOB], "start": "2030-01-07", "timezone": "Europe/Berlin"}
CONFIGURATION = """
defaults
    mode http
    timeout connect 500ms
    timeout check 10s
    timeout client 30s
    timeout server 30s
    option http-server-close
    option redispatch 1
    option httpchk
    http-check send meth GET uri /health/live ver HTTP/1.1 hdr Host localhost
    default-server check inter 200ms fall 1 rise 1
"""


class Balancer(Server):
    """Distributes the requests for each service to two replicas, as the gateway or a Service of Kubernetes does."""

    def __init__(self, folder: Path) -> None:
        self.ports = {name: free_port() for name in SERVICES}
        self.replicas = {name: (free_port(), free_port()) for name in SERVICES}
        lines = [
            f"listen {name}\n    bind {HOST}:{self.ports[name]}\n    server 1 {HOST}:{one}\n    server 2 {HOST}:{two}"
            for name, (one, two) in self.replicas.items()
        ]
        file = folder / "haproxy.cfg"
        file.write_text("\n".join([CONFIGURATION, *lines, ""]))
        super().__init__(["haproxy", "-db", "-f", str(file)])

    def url(self, name: str) -> str:
        return f"http://{HOST}:{self.ports[name]}"

    def ready(self) -> bool:
        try:
            return all(requests.get(f"{self.url(name)}/health/live", timeout=30).ok for name in SERVICES)
        except requests.ConnectionError:
            return False


def build_replica(name: str, port: int, source: Path, balancer: Balancer, redis: Redis) -> Service:
    """Return a service of the release in `source`, with its dependencies behind the balancer."""
    urls = {f"{service.replace('-', '_').upper()}_URL": balancer.url(service) for service in SERVICES}
    return OldService(source, name, port, REDIS_URL=redis.url, WEB_CONCURRENCY="1", LOG_LEVEL="INFO", **urls)


def read_user(connection: HTTPConnection, name: str) -> None:
    connection.request("GET", f"/users/{ANN}")


def send_request(path: str, connection: HTTPConnection, name: str) -> None:
    connection.request("POST", path, json.dumps(QUERY), {"Content-Type": "application/json"})


def test_an_upgrade_under_load_fails_no_request_and_loses_no_user(tmp_path: Path) -> None:
    source = unpack_release(PREVIOUS_RELEASE, tmp_path / "source")
    with ExitStack() as running:
        redis = running.enter_context(Redis(tmp_path))
        balancer = Balancer(tmp_path)
        old = {
            name: running.enter_context(build_replica(name, balancer.replicas[name][0], source, balancer, redis))
            for name in SERVICES
        }
        running.enter_context(balancer)
        users, availability, suggestions = map(balancer.url, SERVICES)
        factories.create_user(users, "ann", "monday 09-12")
        factories.create_user(users, "bob", "monday 10-15")
        clients = [
            Clients(users, post_user),
            Clients(users, read_user),
            Clients(availability, partial(send_request, "/availability/common")),
            Clients(suggestions, partial(send_request, "/suggestions")),
        ]
        with ExitStack() as load:
            for client in clients:
                load.enter_context(client.running(2))
            for name in SERVICES:  # each service only calls the ones before it
                new = running.enter_context(build_replica(name, balancer.replicas[name][1], ROOT, balancer, redis))
                eventually(partial(have_responded, new), "a request to the new replica")
                assert old[name].stop(signal.SIGTERM) == 0
                wait_for_more(clients)

        assert [client.cut_off + client.error_bodies for client in clients] == [[]] * len(clients)
        emails = {factories.email(name) for name in clients[0].acknowledged}
        stored = run("user_service", "export_users", REDIS_URL=redis.url).out.splitlines()
        assert emails <= {json.loads(line)["email"] for line in stored}


def have_responded(replica: Service) -> bool:
    return " 200 " in replica.log or " 201 " in replica.log


def wait_for_more(clients: Sequence[Clients]) -> None:
    before = [len(client.acknowledged) for client in clients]
    eventually(
        lambda: all(len(client.acknowledged) > count + 20 for client, count in zip(clients, before, strict=True)),
        "more responses",
    )
