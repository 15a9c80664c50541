"""Replacing one service after the other, under load, fails no request and loses nothing.

The older version comes from the history of the repository. In a shallow clone, which does not have it, this version
replaces itself: that shows that the steps work.
"""

import json
import shutil
import signal
import subprocess
from collections.abc import Sequence
from contextlib import ExitStack
from functools import partial
from http.client import HTTPConnection
from pathlib import Path

import pytest
import requests

from tests.support import factories
from tests.support.commands import run
from tests.support.load_clients import Clients, post_user
from tests.support.servers import HOST, ROOT, Redis, Server, Service, eventually, free_port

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


class Replica(Service):
    """A service of any version, with its dependencies behind the balancer."""

    def __init__(self, name: str, port: int, source: Path, balancer: Balancer, redis: Redis) -> None:
        service_urls = {
            f"{service_name.replace('-', '_').upper()}_URL": balancer.url(service_name) for service_name in SERVICES
        }
        super().__init__(name, port, REDIS_URL=redis.url, WEB_CONCURRENCY="1", LOG_LEVEL="INFO", **service_urls)
        self.source = source
        # Each version has its own configuration of gunicorn.
        self.command = [part.replace(str(ROOT / "compose"), str(source / "compose")) for part in self.command]

    def start(self) -> "Replica":
        self.process = subprocess.Popen(
            self.command, env=self.env, cwd=self.source, stdout=self._log, stderr=self._log, start_new_session=True
        )
        return self


@pytest.fixture(params=["e898f72", "f66af603", "eea8721f"])
def source(request: pytest.FixtureRequest, tmp_path: Path) -> Path:
    """The files of the older version."""
    archive = tmp_path / "source.tar"
    with archive.open("wb") as file:
        result = subprocess.run(
            ["git", "archive", request.param], cwd=ROOT, stdout=file, stderr=subprocess.DEVNULL, check=False
        )
    if result.returncode:
        return ROOT
    folder = tmp_path / "source"
    shutil.unpack_archive(archive, folder)
    return folder


def read_user(connection: HTTPConnection, name: str) -> None:
    connection.request("GET", f"/users/{ANN}")


def send_request(path: str, connection: HTTPConnection, name: str) -> None:
    connection.request("POST", path, json.dumps(QUERY), {"Content-Type": "application/json"})


def test_an_upgrade_under_load_fails_no_request_and_loses_no_user(source: Path, tmp_path: Path) -> None:
    with ExitStack() as running:
        redis = running.enter_context(Redis(tmp_path))
        balancer = Balancer(tmp_path)
        old = {
            name: running.enter_context(Replica(name, balancer.replicas[name][0], source, balancer, redis))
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
                new = running.enter_context(Replica(name, balancer.replicas[name][1], ROOT, balancer, redis))
                eventually(partial(have_responded, new), "a request to the new replica")
                assert old[name].stop(signal.SIGTERM) == 0
                wait_for_more(clients)

        assert [client.cut_off + client.error_bodies for client in clients] == [[]] * len(clients)
        emails = {factories.email(name) for name in clients[0].acknowledged}
        stored = run("user_service", "export_users", REDIS_URL=redis.url).out.splitlines()
        assert emails <= {json.loads(line)["email"] for line in stored}


def have_responded(replica: Replica) -> bool:
    return " 200 " in replica.log or " 201 " in replica.log


def wait_for_more(clients: Sequence[Clients]) -> None:
    before = [len(client.acknowledged) for client in clients]
    eventually(
        lambda: all(len(client.acknowledged) > count + 20 for client, count in zip(clients, before, strict=True)),
        "more responses",
    )


@pytest.mark.parametrize("source", ["ea1a8339"], indirect=True)
def test_previous_release_keeps_the_reservations_of_a_booked_series(source: Path, tmp_path: Path) -> None:
    if source == ROOT:
        pytest.skip("this is a shallow clone")
    balancer = Balancer(tmp_path)
    with ExitStack() as running:
        redis = running.enter_context(Redis(tmp_path))
        ports = balancer.replicas["user-service"]
        new = running.enter_context(Replica("user-service", ports[0], ROOT, balancer, redis))
        old = running.enter_context(Replica("user-service", ports[1], source, balancer, redis))
        factories.create_user(new.url, "ann", *factories.ALWAYS)

        def book(service: Replica, name: str, day: str, hour: int, **extra: str) -> int:
            time = {"start": f"2030-01-{day}T{hour:02}:00:00Z", "end": f"2030-01-{day}T{hour + 1:02}:00:00Z"}
            body = {"title": "Meeting", "attendees": [ANN], **time, **extra}
            return requests.put(f"{service.url}/bookings/{name}", json=body, timeout=30).status_code

        assert book(new, "seminar", "07", 10, repeat="weekly", until="2030-01-28") == 201
        assert [book(old, "other", "14", hour) for hour in (10, 12)] == [409, 201]
        assert book(old, "seminar", "07", 11) == 400
        shown = requests.get(f"{old.url}/bookings/seminar", timeout=30).json()
        assert shown["start"] == "2030-01-07T10:00:00Z"
        busy = requests.get(f"{new.url}/users/{ANN}/busy?start=2030-01-01&end=2030-02-01", timeout=30).json()["busy"]
        assert [interval["start"][8:13] for interval in busy] == ["07T10", "14T10", "14T12", "21T10", "28T10"]
        assert book(new, "other", "14", 12) == 200
