"""Health checks and other requests while Redis is down, frozen or restarted."""

import signal
from collections.abc import Iterator
from pathlib import Path

import pytest
import requests

from common import __version__
from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.system.servers import Redis, Service, eventually
from tests.support.users.user_data import NEVER, interval

ANN = "/users/ann@example.org"
USER, PASSWORD = "w2meet", "s3cret"
REQUESTS = [
    ("GET", "/users", None),
    ("POST", "/users", {"email": "bob@example.org", "name": "Bob"}),
    ("GET", ANN, None),
    ("PATCH", ANN, {"name": "Ann B."}),
    ("DELETE", ANN, None),
    ("GET", f"{ANN}/availability", None),
    ("PUT", f"{ANN}/availability", {"grid": NEVER}),
    ("GET", "/users/availability?email=ann@example.org", None),
    ("POST", "/users/availability/query", {"emails": ["ann@example.org"]}),
]


@pytest.fixture(scope="module")
def _redis(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Redis]:
    account = ("--user", USER, "on", f">{PASSWORD}", "~*", "&*", "+@all")
    with Redis(tmp_path_factory.mktemp("redis"), None, *account) as redis:
        yield redis


def build_service(redis: Redis, **limits: str) -> Service:
    address = redis.url.replace("redis://", f"redis://{USER}:{PASSWORD}@")
    return Service("user-service", None, REDIS_URL=address, WEB_CONCURRENCY="1", **limits)


@pytest.fixture(scope="module")
def _service(_redis: Redis) -> Iterator[Service]:
    with build_service(_redis) as service:
        yield service


@pytest.fixture
def service(_service: Service, redis: Redis) -> Service:
    """user-service with Ann, on a Redis that the test may stop."""
    body = {
        "email": "ann@example.org",
        "name": "Ann",
        "availability": {"intervals": [interval("monday", "09:00", "12:00")]},
    }
    assert requests.post(f"{_service.url}/users", json=body, timeout=30).status_code == 201
    return _service


@pytest.fixture
def redis(_redis: Redis, _service: Service) -> Iterator[Redis]:
    """A Redis that the test may stop. It runs again, and is empty, afterwards."""
    yield _redis
    if not _redis.running:
        _redis.start()
    _redis.thaw()
    _redis.wait_until_ready()
    with _redis.client() as client:
        client.acl_setuser(USER, enabled=True, reset_passwords=True, passwords=[f"+{PASSWORD}"])
        client.flushdb()
    eventually(lambda: health(_service).status_code == 200, "health")


def health(service: Service) -> requests.Response:
    return requests.get(f"{service.url}/health", timeout=30)


def send(service: Service, method: str, path: str, body: object = None) -> requests.Response:
    return requests.request(method, service.url + path, json=body, timeout=30)


def test_health_includes_the_response_time_of_redis(service: Service) -> None:
    response = health(service)

    assert response.status_code == 200
    report = response.json()
    milliseconds = report["dependencies"]["redis"].pop("response_time_ms")
    assert report == {
        "service": "user-service",
        "version": __version__,
        "status": "healthy",
        "warnings": [],
        "dependencies": {"redis": {"status": "healthy", "layout": "buckets"}},
    }
    assert milliseconds > 0


def test_health_warns_if_the_rate_limit_may_not_read_the_time(service: Service, redis: Redis) -> None:
    with redis.client() as client:
        client.execute_command("ACL", "SETUSER", USER, "-time")
        try:
            warnings = health(service).json()["warnings"]
        finally:
            client.execute_command("ACL", "SETUSER", USER, "+time")

    assert [warning["code"] for warning in warnings] == ["redis-rights"]


@pytest.mark.long
def test_health_warns_if_the_provider_keeps_the_time_from_scripts(tmp_path: Path) -> None:
    """ElastiCache Serverless does. Here, TIME is the name of another command that no script may run."""
    renames = ("--rename-command", "TIME", "CLOCK", "--rename-command", "SAVE", "TIME")
    with Redis(tmp_path, None, *renames) as redis, Service("user-service", None, REDIS_URL=redis.url) as service:
        response = health(service)

    assert response.status_code == 200
    assert [warning["code"] for warning in response.json()["warnings"]] == ["redis-rights"]


def test_without_redis_the_service_is_unhealthy_but_alive(service: Service, redis: Redis) -> None:
    redis.stop(signal.SIGKILL)

    response = health(service)

    assert response.status_code == 503
    report = response.json()
    assert (report["service"], report["status"]) == ("user-service", "unhealthy")
    assert report["dependencies"]["redis"]["status"] == "unhealthy"
    assert report["dependencies"]["redis"]["error"] == "Redis cannot be reached."
    live = requests.get(f"{service.url}/health/live", timeout=30)
    assert (live.status_code, live.json()) == (200, {"service": "user-service", "status": "healthy"})


@pytest.mark.long
@pytest.mark.usefixtures("service")
def test_frozen_redis_is_reported_after_the_timeout(redis: Redis) -> None:
    with build_service(redis, REDIS_SECONDS="1", HEALTH_SECONDS="0.5") as short_timeout_service:
        redis.freeze()
        result, response = health(short_timeout_service), send(short_timeout_service, "GET", "/users")
        live = requests.get(f"{short_timeout_service.url}/health/live", timeout=30)
        redis.thaw()

        late = "Redis does not answer in time."
        assert (result.status_code, result.json()["dependencies"]["redis"]["error"]) == (503, late)
        assert assert_problem(response, 503, code="unavailable")["detail"] == late
        assert live.status_code == 200
        eventually(lambda: health(short_timeout_service).status_code == 200, "health")
        assert send(short_timeout_service, "GET", ANN).json()["name"] == "Ann", "the response to the earlier request"


def test_invalid_input_returns_400_even_without_redis(service: Service, redis: Redis) -> None:
    redis.stop(signal.SIGKILL)

    assert get_field_errors(send(service, "PATCH", ANN, {"name": ""})) == [("name", "blank")]
    assert_problem(send(service, "GET", "/nothing"), 404, code="not-found")


def test_restarted_redis_has_all_data(service: Service, redis: Redis) -> None:
    before = send(service, "GET", ANN).json()
    redis.stop(signal.SIGKILL)
    assert health(service).status_code == 503

    redis.start().wait_until_ready()

    eventually(lambda: health(service).status_code == 200, "health")
    assert send(service, "GET", ANN).json() == before
    assert send(service, "PATCH", ANN, {"name": "Ann B."}).status_code == 200


def test_every_request_returns_503_while_redis_is_down_and_logs_no_email(service: Service, redis: Redis) -> None:
    redis.stop(signal.SIGKILL)

    for method, path, body in REQUESTS:
        response = send(service, method, path, body)
        assert assert_problem(response, 503, code="unavailable")["detail"] == "Redis cannot be reached."
        assert int(response.headers["Retry-After"]) > 0
        eventually(lambda sent=response.headers["X-Request-ID"]: f"[{sent}]" in service.log, "the request in the log")

    assert "ann@" not in service.log
    assert "Traceback" not in service.log


def test_only_failed_health_checks_are_logged(service: Service, redis: Redis) -> None:
    healthy = health(service).headers["X-Request-ID"]
    redis.stop(signal.SIGKILL)
    unhealthy = health(service).headers["X-Request-ID"]

    eventually(lambda: f"INFO [{unhealthy}] access: GET /health 503" in service.log, "the failure in the log")
    assert healthy not in service.log


@pytest.mark.long
def test_rejected_redis_password_is_neither_returned_nor_logged(service: Service, redis: Redis) -> None:
    with redis.client() as client:
        client.acl_setuser(USER, enabled=True, reset_passwords=True, passwords=["+another"])
        client.execute_command("CLIENT", "KILL", "USER", USER)

    responses = [health(service), send(service, "GET", "/users")]

    assert [response.status_code for response in responses] == [503, 503]
    assert PASSWORD not in responses[0].text + responses[1].text + service.log
