"""Problems of a Redis that still responds appear in /health of all services, in a metric, and in the log."""

import re
import shlex
import signal
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

import pytest
import requests
from tzdata import IANA_VERSION

from common import __version__
from tests.support.api.metrics import labels, samples
from tests.support.api.problems import assert_problem
from tests.support.system.commands import run
from tests.support.system.servers import ROOT, TIMEOUT_SECONDS, Redis, Service, eventually
from user_service.store.errors import HealthWarning

NEW_USER = {"email": "eve@example.org", "name": "Eve"}
LOST = re.compile(r"WARNING \[\S+\] outages: (.*)")
PRODUCTION = {"PRODUCTION": "true", "ACCESS": "token", "REDIS_PASSWORD": "a secret of its own"}

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def redis(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Redis]:
    with Redis(tmp_path_factory.mktemp("redis")) as running:
        yield running


@pytest.fixture(scope="module")
def services(redis: Redis) -> Iterator[list[Service]]:
    """All three services. The first has two workers."""
    with ExitStack() as running:
        users = running.enter_context(Service("user-service", REDIS_URL=redis.url))
        common = running.enter_context(Service("availability-service", USER_SERVICE_URL=users.url, WEB_CONCURRENCY="1"))
        suggestions = running.enter_context(
            Service("suggestion-service", AVAILABILITY_SERVICE_URL=common.url, WEB_CONCURRENCY="1")
        )
        yield [users, common, suggestions]


def report(service: Service) -> dict[str, Any]:
    """Return the response of /health, which a warning leaves healthy."""
    response = requests.get(f"{service.url}/health", timeout=TIMEOUT_SECONDS)
    assert (response.status_code, response.json()["status"]) == (200, "healthy")
    body: dict[str, Any] = response.json()
    return body


def find_codes(service: Service) -> set[str]:
    """Return the codes of all warnings in /health. The metric has the same."""
    codes = {warning["code"] for warning in report(service)["warnings"]}
    metrics = samples(service.url)
    assert codes == {code for code in HealthWarning if metrics["w2meet_warning", labels(code=code)]}
    return codes


def find_outages(service: Service) -> list[str]:
    """Return the log messages about outages."""
    return LOST.findall(service.log)


@pytest.mark.parametrize(
    ("setting", "value", "normal", "code"),
    [("maxmemory", 1, 0, "redis-full"), ("min-replicas-to-write", 1, 0, "redis-replicas")],
)
def test_redis_that_rejects_writes(
    redis: Redis, services: Sequence[Service], setting: str, value: int, normal: int, code: str
) -> None:
    users, _, suggestions = services
    with redis.client() as client:
        client.config_set(setting, value)
        try:
            rejected = requests.post(f"{users.url}/users", json=NEW_USER, timeout=TIMEOUT_SECONDS)
            (warning,) = report(suggestions)["warnings"]
            assert find_codes(users) == {code} == {warning["code"]}
        finally:
            client.config_set(setting, normal)

    assert_problem(rejected, 503, warning["message"])
    assert f"changes to redis failed: {warning['message']}" in find_outages(users)
    eventually(lambda: not find_codes(users), "no warning")
    eventually(lambda: report(users) and find_outages(users)[-1] == "changes to redis works again", "the end")


def test_redis_that_a_migration_has_left(redis: Redis, services: Sequence[Service], tmp_path: Path) -> None:
    users, _, suggestions = services
    settings = {"REDIS_URL": redis.url, "REDIS_SECONDS": "2"}
    with Redis(tmp_path) as other:
        assert run("user_service", "migrate_store", "--to", other.url, **settings).code == 0
    try:
        (warning,) = report(suggestions)["warnings"]
        assert find_codes(users) == {"redis-closed"} == {warning["code"]}
    finally:
        assert run("user_service", "migrate_store", "--reopen", **settings).code == 0

    assert f"changes to redis failed: {warning['message']}" in find_outages(users)
    assert not find_codes(users)


def test_redis_that_may_delete_data(tmp_path: Path) -> None:
    with Redis(tmp_path, None, "--maxmemory-policy", "volatile-lru") as redis:
        with Service("user-service", REDIS_URL=redis.url, WEB_CONCURRENCY="1") as users:
            assert find_codes(users) == {"redis-evicts"}
            (warning,) = report(users)["warnings"]
            assert "its maxmemory-policy is volatile-lru. Set it to noeviction." in warning["message"]
            assert f"ERROR [-] user_service.health: {warning['message']}" in users.log
            assert requests.post(f"{users.url}/users", json=NEW_USER, timeout=TIMEOUT_SECONDS).status_code == 201

        with Service("user-service", REDIS_URL=redis.url, **PRODUCTION) as running:
            assert warning["message"] in running.log, "it has data by now, so refusing would be an outage"

        with redis.client() as client:
            client.flushall()
        with closing(Service("user-service", REDIS_URL=redis.url, **PRODUCTION).start()) as rejected:
            assert rejected.wait() == 1
            assert rejected.log.strip().endswith(f"This service does not start: {warning['message']}")


@pytest.mark.parametrize("command", ["wait", "info", "set"])
def test_redis_that_denies_a_command(command: str, tmp_path: Path) -> None:
    account = ("--user", "w2meet", "on", ">secret", "~*", "&*", "+@all", f"-{command}")
    text = f"The Redis user has no permission to run {command.upper()}."
    with Redis(tmp_path, None, *account) as redis, redis.client() as client:
        # SET is tried in a script, and before 7.2, Redis does not say which command of a script it has denied.
        if command == "set" and client.info("server")["redis_version"].startswith(("6.", "7.0.")):
            text = "The Redis user has no permission to run a required command."
        url = redis.url.replace("//", "//w2meet:secret@")
        env = {"REDIS_REPLICAS": "1"} if command == "wait" else {}
        with Service("user-service", REDIS_URL=url, WEB_CONCURRENCY="1", **env) as users:
            assert find_codes(users) == {"redis-rights"}
            assert report(users)["warnings"] == [{"code": "redis-rights", "message": text}]
            assert f"ERROR [-] user_service.health: {text}" in users.log
            created = requests.post(f"{users.url}/users", json=NEW_USER, timeout=TIMEOUT_SECONDS)

    if command == "info":
        assert created.status_code == 201
    else:
        assert_problem(created, 503, text)


@pytest.mark.parametrize(
    "options",
    [("--user", "default", "on", "nopass", "~*", "&*", "+@all", "-time"), ("--rename-command", "TIME", "CLOCK")],
    ids=["denied", "removed"],
)
def test_redis_without_the_time_that_tokens_need(options: tuple[str, ...], tmp_path: Path) -> None:
    with (
        Redis(tmp_path, None, *options) as redis,
        Service("user-service", REDIS_URL=redis.url, WEB_CONCURRENCY="1") as users,
    ):
        assert find_codes(users) == {"redis-rights"}


def test_documented_acl_is_sufficient(tmp_path: Path) -> None:
    manual = (ROOT / "common/manual/operating/redis.md").read_text()
    (words,) = re.findall(r"^redis-cli acl setuser w2meet (.*?)^```", manual, re.MULTILINE | re.DOTALL)
    rights = shlex.split(words.replace("\\\n", " "))
    event = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "17:00"}
    with Redis(tmp_path, None, "--user", "w2meet", *rights) as redis, redis.client() as client:
        url = redis.url.replace("//", "//w2meet:PASSWORD@")
        with Service("user-service", REDIS_URL=url, WEB_CONCURRENCY="1") as users:
            assert not find_codes(users)
            assert requests.post(f"{users.url}/users", json=NEW_USER, timeout=TIMEOUT_SECONDS).status_code == 201
            assert requests.post(f"{users.url}/events", json=event, timeout=TIMEOUT_SECONDS).status_code == 201
        for command in (["create_token", "--scope", "self"], ["delete_user", "--yes"]):
            assert run("user_service", command[0], NEW_USER["email"], *command[1:], REDIS_URL=url).code == 0

        assert client.acl_log() == []


def test_acl_without_the_client_command_is_reported(tmp_path: Path) -> None:
    """Each connection needs CLIENT SETNAME, so nothing works."""
    account = ("--user", "w2meet", "on", ">secret", "~*", "&*", "+@all", "-client")
    with Redis(tmp_path, None, *account) as redis:
        url = redis.url.replace("//", "//w2meet:secret@")
        with Service("user-service", REDIS_URL=url, WEB_CONCURRENCY="1") as users:
            response = requests.get(f"{users.url}/health", timeout=TIMEOUT_SECONDS)

    assert response.status_code == 503
    assert response.json()["dependencies"]["redis"]["error"] == "The Redis user has no permission to run CLIENT."


def test_lost_redis_is_logged_once_and_again_when_it_is_back(redis: Redis, services: Sequence[Service]) -> None:
    users, common, _ = services
    before = [len(find_outages(service)) for service in (users, common)]

    def send_request() -> requests.Response:
        return requests.get(f"{common.url}/availability/common?attendees=eve@example.org", timeout=TIMEOUT_SECONDS)

    redis.stop(signal.SIGKILL)
    responses = [send_request() for _ in range(20)]
    assert {response.status_code for response in responses} == {503}
    redis.start().wait_until_ready()

    def is_over() -> bool:
        response = send_request()
        return response.status_code == 404 and all(find_outages(item)[-1].endswith("again") for item in (users, common))

    eventually(is_over, "the end of both outages")

    cause = "Redis cannot be reached."
    assert find_outages(users)[before[0] :] == [f"redis failed: {cause}", "redis works again"]
    assert find_outages(common)[before[1] :] == [f"user-service failed: {cause}", "user-service works again"]
    for service in (users, common):
        (line,) = (
            line
            for line in service.log.splitlines()
            if responses[0].headers["X-Request-ID"] in line and "access" in line
        )
        assert line.endswith(", problem unavailable")
    assert samples(users.url)["w2meet_downstream_errors_total", labels(service="redis", problem="unavailable")] >= 20


def test_every_service_reports_its_version(services: Sequence[Service]) -> None:
    for service in services:
        assert report(service)["version"] == __version__
        assert samples(service.url)["w2meet_info", labels(version=__version__, tzdata=IANA_VERSION)] == 1
        assert requests.get(f"{service.url}/schema?format=json", timeout=30).json()["info"]["version"] == __version__
    assert report(services[2])["dependencies"]["availability-service"]["version"] == __version__


def test_head_requests_leave_no_warning(services: Sequence[Service]) -> None:
    paths = ["/", "/health", "/start", "/users", "/nowhere"]
    responses = [requests.head(services[0].url + path, timeout=TIMEOUT_SECONDS) for path in paths]

    assert [response.status_code for response in responses] == [200] * 4 + [404]
    eventually(lambda: "HEAD /.* 404" in services[0].log, "the last request in the log")
    assert "WARNING" not in "".join(line for line in services[0].log.splitlines() if "gunicorn" in line)
