"""Injected failures: no acknowledged change is lost, and the services recover by themselves."""

import http.client
import json
import os
import resource
import shutil
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from urllib.parse import urlsplit

import pytest
import requests

from tests.support.api.problems import assert_problem
from tests.support.store.redis_data import stored_emails
from tests.support.system.load_clients import Clients, post_user
from tests.support.system.servers import ROOT, TIMEOUT_SECONDS, Redis, Server, Service, System, eventually
from tests.support.users import factories

ANN = factories.email("ann")
CLOCK_SHIFT_DIR = ROOT / "tests" / "clocks"


def read(connection: http.client.HTTPConnection, name: str) -> None:
    """Request the list of users."""
    connection.request("GET", "/users")


def suggest(connection: http.client.HTTPConnection, name: str) -> None:
    """Request suggestions for Ann."""
    connection.request("GET", f"/suggestions?attendees={ANN}")


def get(service: Service, path: str = "/users") -> requests.Response:
    return requests.get(service.url + path, timeout=30)


def stored(redis: Redis) -> set[str]:
    """Return the names of all stored users. Each has a record and an entry in the index."""
    with redis.client() as client:
        emails = stored_emails(client)
        records = {key.decode().split(":", 2)[2] for key in client.scan_iter("user:*", 1000)}
        assert records == emails
    return {email.partition("@")[0] for email in emails}


def stop_gracefully(service: Service) -> int:
    """Stop a service as a container engine does, by a signal to its first process. Return the exit code."""
    assert service.process
    service.process.terminate()
    return service.wait()


def open_files(process: int) -> int:
    return len(list(Path(f"/proc/{process}/fd").iterdir()))


def last_file(folder: Path) -> Path:
    """Return the append-only file that Redis writes to."""
    (path,) = folder.glob("appendonlydir/*.incr.aof")
    return path


def test_no_acknowledged_write_is_lost_when_redis_is_killed(redis: Redis, users: Service) -> None:
    with Clients(users.url, post_user).running(4) as clients:
        eventually(lambda: len(clients.acknowledged) > 100, "a hundred users")
        redis.stop(signal.SIGKILL)
        eventually(lambda: clients.status_counts[503] > 4, "rejected requests")
        before = len(clients.acknowledged)
        redis.start().wait_until_ready()
        eventually(
            lambda: len(clients.acknowledged) > before + 100, "a hundred more, without a restart of user-service"
        )

    assert set(clients.status_counts) == {201, 503}
    assert clients.cut_off == []
    assert set(clients.acknowledged) <= stored(redis)
    assert users.is_healthy()


def test_forms_return_503_while_redis_is_down(redis: Redis, users: Service) -> None:
    ann = factories.create_user(users.url, "ann")
    letters = 32 * "x"
    forms = {
        "/week": {"email": factories.email("bob"), "name": "Bob", "timezone": "UTC"},
        f"/week/{ann}/dates": {"first": "2030-01-07", "holds": "away"},
    }
    redis.stop()

    for path, fields in forms.items():
        data = fields | {"csrfmiddlewaretoken": letters}
        page = requests.post(users.url + path, data, cookies={"csrftoken": letters}, timeout=30)
        assert (page.status_code, page.headers.get("Retry-After")) == (503, "1"), path
        assert "Redis cannot be reached" in page.text
    redis.start().wait_until_ready()


@pytest.mark.long
def test_full_disk_rejects_writes_and_loses_none(tmp_path: Path) -> None:
    with Redis(tmp_path) as redis, Service("user-service", REDIS_URL=redis.url) as users:
        redis.stop()
        # Writes above the limit fail, as on a full disk. The default action of the signal would end the process.
        redis.command = ["sh", "-c", "trap '' XFSZ; exec \"$@\"", "sh", *redis.command]
        redis.start().wait_until_ready()
        assert redis.process
        limit = last_file(tmp_path).stat().st_size + 10_000
        resource.prlimit(redis.process.pid, resource.RLIMIT_FSIZE, (limit, resource.RLIM_INFINITY))
        with Clients(users.url, post_user).running(2) as clients:
            eventually(lambda: clients.status_counts[503], "a rejected request")
        rejected = get(users)
        redis.wait()

        redis.start().wait_until_ready()

        assert_problem(rejected, 503, "Redis cannot be reached.")
        assert set(clients.status_counts) == {201, 503}
        assert set(clients.acknowledged) <= stored(redis)
        eventually(users.is_healthy, "health")


@pytest.mark.parametrize("missing", [1, 60])
def test_truncated_file_loses_only_the_last_write(redis: Redis, users: Service, missing: int) -> None:
    for name in ("ann", "bob", "eve"):
        factories.create_user(users.url, name)
    redis.stop(signal.SIGKILL)
    file = last_file(redis.folder)
    os.truncate(file, file.stat().st_size - missing)

    redis.start().wait_until_ready()

    assert stored(redis) == {"ann", "bob"}
    assert factories.create_user(users.url, "eve")


def test_copy_of_the_data_folder_during_writes_is_a_backup(redis: Redis, users: Service, tmp_path: Path) -> None:
    with Clients(users.url, post_user).running(4) as clients:
        eventually(lambda: len(clients.acknowledged) > 100, "a hundred users")
        before = set(clients.acknowledged)
        shutil.copytree(redis.folder / "appendonlydir", tmp_path / "copy" / "appendonlydir")

    with Redis(tmp_path / "copy") as restored:
        assert before <= stored(restored)


def test_killed_worker_is_replaced_while_the_other_responds(users: Service) -> None:
    killed = users.workers[0]
    os.kill(killed, signal.SIGKILL)
    eventually(lambda: not Path(f"/proc/{killed}/fd").exists() or killed not in users.workers, "the end of the worker")

    assert {get(users).status_code for _ in range(20)} == {200}
    eventually(lambda: len(users.workers) == 2 and killed not in users.workers, "another worker")
    assert {get(users).status_code for _ in range(20)} == {200}


@pytest.mark.long
def test_stopping_service_serves_every_accepted_request(redis: Redis) -> None:
    with (
        Service("user-service", REDIS_URL=redis.url) as users,
        Clients(users.url, post_user).running(4) as clients,
    ):
        eventually(lambda: len(clients.acknowledged) > 100, "a hundred users")
        assert stop_gracefully(users) == 0

    assert set(clients.status_counts) == {201}
    assert clients.cut_off == []
    assert stored(redis) == set(clients.acknowledged)


@pytest.mark.long
def test_stopping_service_serves_the_connections_in_its_backlog(redis: Redis) -> None:
    """An upload that does not end takes the only connection of the worker, so the others wait in the kernel."""
    narrow = {
        "WEB_CONCURRENCY": "1",
        "GUNICORN_CMD_ARGS": f"--worker-connections 1 --graceful-timeout {TIMEOUT_SECONDS}",
    }
    with Service("user-service", None, REDIS_URL=redis.url, **narrow) as users, ExitStack() as stack:
        connect = partial(http.client.HTTPConnection, urlsplit(users.url).netloc, timeout=TIMEOUT_SECONDS)
        upload, *waiting = (stack.enter_context(closing(connect())) for _ in range(4))
        upload.request("POST", "/users", "{", {"Content-Type": "application/json", "Content-Length": "2"})
        for connection, name in zip(waiting, ("ann", "bob", "eve"), strict=True):
            post_user(connection, name)
        assert users.process
        users.process.terminate()

        assert [connection.getresponse().status for connection in waiting] == [201] * 3


@pytest.mark.long
def test_stopping_service_refuses_connections_during_a_slow_upload(redis: Redis) -> None:
    """Otherwise clients would wait for a worker that accepts no more requests."""
    body = json.dumps({"email": ANN, "name": "Ann"}).encode()
    long_grace_period = {"GUNICORN_CMD_ARGS": f"--graceful-timeout {TIMEOUT_SECONDS}"}
    with (
        Service("user-service", None, REDIS_URL=redis.url, **long_grace_period) as users,
        closing(http.client.HTTPConnection(urlsplit(users.url).netloc, timeout=TIMEOUT_SECONDS)) as upload,
    ):
        upload.putrequest("POST", "/users")
        upload.putheader("Content-Type", "application/json")
        upload.putheader("Content-Length", str(len(body)))
        upload.endheaders(body[:5])
        assert users.process
        users.process.terminate()

        # A connection is reset if it arrives just when the last socket closes.
        with pytest.raises(requests.ConnectionError, match=r"Connection (refused|reset)"):
            eventually(lambda: get(users, "/health/live").status_code != 200, "a rejected request")

        upload.send(body[5:])
        assert upload.getresponse().status == 201
        assert users.wait() == 0


@pytest.mark.long
def test_worker_that_has_just_started_can_be_stopped(redis: Redis) -> None:
    """The signal arrives before the worker can handle it."""
    users = Service("user-service", REDIS_URL=redis.url, WEB_CONCURRENCY="1").start()
    with closing(users):
        eventually(lambda: users.workers, "a worker", pause_seconds=0)
        (worker,) = users.workers
        os.kill(worker, signal.SIGTERM)
        eventually(lambda: worker not in users.workers, "the end of the worker")


@pytest.mark.long
def test_idle_connection_does_not_delay_the_stop(redis: Redis) -> None:
    with (
        Service(
            "user-service", REDIS_URL=redis.url, GUNICORN_CMD_ARGS=f"--graceful-timeout {TIMEOUT_SECONDS}"
        ) as users,
        requests.Session() as kept,
    ):
        assert kept.get(f"{users.url}/users", timeout=30).status_code == 200
        started = time.monotonic()
        assert stop_gracefully(users) == 0

        assert time.monotonic() - started < TIMEOUT_SECONDS / 2


@pytest.mark.long
def test_make_run_serves_every_accepted_request_when_it_stops(tmp_path: Path) -> None:
    with System(DATA_DIR=str(tmp_path)) as system:
        factories.create_user(system.users, "ann", *factories.ALWAYS)
        with Clients(system.suggestions, suggest).running(4) as clients:
            eventually(lambda: len(clients.acknowledged) > 20, "suggestions")
            system.send(signal.SIGTERM)
            system.wait()

    assert set(clients.status_counts) == {200}
    assert clients.cut_off == []


@pytest.mark.long
def test_services_may_start_in_any_order(tmp_path: Path) -> None:
    redis = Redis(tmp_path)
    users = Service("user-service", REDIS_URL=redis.url)
    availability = Service("availability-service", USER_SERVICE_URL=users.url)
    suggestions = Service("suggestion-service", AVAILABILITY_SERVICE_URL=availability.url)
    servers: list[Server] = [suggestions, availability, users, redis]
    with ExitStack() as stack:
        for server in servers:
            stack.enter_context(server)
            if server is not redis:
                assert get(suggestions, "/health").status_code == 503

        eventually(suggestions.is_healthy, "health")
        factories.create_user(users.url, "ann", *factories.ALWAYS)
        assert len(get(suggestions, f"/suggestions?attendees={ANN}").json()["suggestions"]) == 1


@pytest.mark.long
def test_default_window_is_the_same_in_services_with_different_clocks(users: Service) -> None:
    factories.create_user(users.url, "ann", *factories.ALWAYS)
    ahead = {"PYTHONPATH": str(CLOCK_SHIFT_DIR), "CLOCK_AHEAD_HOURS": "72"}
    with (
        Service("availability-service", None, USER_SERVICE_URL=users.url, **ahead) as availability,
        Service("suggestion-service", AVAILABILITY_SERVICE_URL=availability.url) as service,
    ):

        def send_request() -> tuple[str, str]:
            common = get(availability, f"/availability/common?attendees={ANN}").json()
            (meeting,) = get(service, f"/suggestions?attendees={ANN}").json()["suggestions"]
            return common["start"], meeting["start"]

        # The window begins with the next hour, and another one may begin between the two requests.
        eventually(lambda: len(set(send_request())) == 1, "the same start from both")
        assert datetime.fromisoformat(send_request()[1]) - datetime.now(UTC) > timedelta(days=2)


@pytest.mark.long
def test_failing_requests_leave_no_files_or_connections_open(redis: Redis, users: Service) -> None:
    env = {"USER_SERVICE_URL": users.url, "USER_SERVICE_SECONDS": "1", "WEB_CONCURRENCY": "1"}
    path = f"/availability/common?attendees={ANN}"
    clients = 10
    with Service("availability-service", None, **env) as service, ThreadPoolExecutor(clients) as pool:

        def statuses() -> set[int]:
            return {response.status_code for response in pool.map(lambda _: get(service, path), range(30))}

        eventually(lambda: statuses() == {404}, "responses in time")
        before = open_files(service.workers[0])
        users.freeze()
        assert statuses() == {504}
        users.thaw()
        users.stop()
        assert statuses() == {503}
        users.start().wait_until_ready()

        eventually(lambda: statuses() == {404}, "recovery")
        # Each client may keep one idle connection to user-service. Sixty requests have failed.
        eventually(lambda: open_files(service.workers[0]) <= before + clients, "closed files and connections")
