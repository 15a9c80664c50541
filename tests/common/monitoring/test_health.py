"""Health checks of a service and its dependencies."""

from collections.abc import Callable
from typing import Any

import pytest
from rest_framework.test import APIClient

from common import __version__
from common.clients import ServiceClient
from common.exceptions import ServiceUnavailable
from tests.common import urls
from tests.support.api.stub_server import HOST, Behavior, StubServer, respond_with, respond_with_problem
from tests.support.system.commands import run
from tests.support.system.servers import free_port

REDIS = {"redis": {"status": "healthy", "response_time_ms": 0.2}}
FULL = {"code": "redis-full", "message": "Redis is full."}


class UnhealthyDependency:
    """A dependency that is unhealthy."""

    name = "bad"

    def check_health(self) -> dict[str, Any]:
        raise ServiceUnavailable("It is broken.")


bad = UnhealthyDependency()


@pytest.fixture
def get_health(client: APIClient, monkeypatch: pytest.MonkeyPatch) -> Callable[..., Any]:
    """Return a function that requests /health of a service with the given dependency."""

    def request_health(dependency: object) -> Any:
        monkeypatch.setattr(urls, "healthy_dependency", dependency)
        return client.get("/health")

    return request_health


def build_client(stub_server: StubServer) -> ServiceClient:
    return ServiceClient("user-service", stub_server.url, 60)


def test_report_has_the_version(client: APIClient) -> None:
    data = client.get("/health").json()

    assert data.keys() == {"service", "version", "status", "warnings", "dependencies"}
    assert (data["service"], data["version"], data["status"]) == ("a-service", __version__, "healthy")


def test_liveness_ignores_dependencies(get_health: Callable[..., Any], client: APIClient) -> None:
    get_health(bad)

    response = client.get("/health/live")

    assert response.status_code == 200
    assert response.json() == {"service": "a-service", "status": "healthy"}


def test_health_checks_are_not_logged_at_info(client: APIClient, log: Callable[[], str]) -> None:
    client.get("/health/live")
    client.get("/health")
    client.get("/")

    (line,) = log().splitlines()
    assert "GET / 200" in line


def test_healthy_dependency_has_a_response_time(client: APIClient) -> None:
    response = client.get("/health")

    assert response.status_code == 200
    result = response.json()["dependencies"]["good"]
    assert result.keys() == {"status", "response_time_ms"}
    assert result["status"] == "healthy"
    assert result["response_time_ms"] >= 0


def test_unhealthy_dependency_returns_503(get_health: Callable[..., Any]) -> None:
    response = get_health(bad)

    assert response.status_code == 503
    assert response.json()["status"] == response.json()["dependencies"]["bad"]["status"] == "unhealthy"
    assert response.json()["dependencies"]["bad"]["error"] == "It is broken."


def test_dependencies_of_a_dependency_are_included(get_health: Callable[..., Any], stub_server: StubServer) -> None:
    stub_server.behave = respond_with({"service": "user-service", "status": "healthy", "dependencies": REDIS})

    response = get_health(build_client(stub_server))

    assert response.status_code == 200
    assert (
        response.json()["dependencies"]["user-service"].items() >= {"status": "healthy", "dependencies": REDIS}.items()
    )


def test_warnings_of_indirect_dependencies_are_included(
    get_health: Callable[..., Any], stub_server: StubServer
) -> None:
    redis = {"redis": REDIS["redis"] | {"warnings": [FULL]}}
    users = {"user-service": {"status": "healthy", "dependencies": redis}}
    stub_server.behave = respond_with({"service": "user-service", "status": "healthy", "dependencies": users})

    response = get_health(build_client(stub_server))

    assert response.status_code == 200
    assert response.json()["warnings"] == [FULL]


def test_errors_of_indirect_dependencies_are_included(get_health: Callable[..., Any], stub_server: StubServer) -> None:
    broken = {"redis": {"status": "unhealthy", "error": "Redis cannot be reached.", "response_time_ms": 0.2}}
    report = {"service": "user-service", "status": "unhealthy", "dependencies": broken}
    stub_server.behave = respond_with(report, "503 Service Unavailable")

    response = get_health(build_client(stub_server))

    assert response.status_code == 503
    result = response.json()["dependencies"]["user-service"]
    assert result.keys() == {"status", "code", "error", "dependencies", "response_time_ms"}
    assert result["error"] == "user-service says that it is unhealthy."
    assert result["dependencies"] == broken


@pytest.mark.parametrize(
    "behavior",
    [
        respond_with(b"<html>", content_type="text/html"),
        respond_with([]),
        respond_with({}),
        respond_with({"service": "user-service", "status": "splendid"}),
        respond_with({"service": "user-service", "status": ["healthy"]}),
        respond_with({"service": "user-service", "status": "healthy", "dependencies": []}),
        respond_with({"service": "another-service", "status": "healthy"}),
        respond_with({"service": "user-service", "status": "healthy"}, "503 Service Unavailable"),
        respond_with({"service": "user-service", "status": "healthy"}, "302 Found"),
        respond_with_problem("404 Not Found", "not-found"),
    ],
    ids=[
        "page",
        "list",
        "empty object",
        "unknown status",
        "list as status",
        "list as dependencies",
        "another service",
        "healthy with 503",
        "redirect",
        "problem",
    ],
)
def test_dependency_with_an_invalid_response_is_unhealthy(
    get_health: Callable[..., Any], stub_server: StubServer, behavior: Behavior
) -> None:
    stub_server.behave = behavior

    response = get_health(build_client(stub_server))

    assert response.status_code == 503
    assert response.json()["dependencies"]["user-service"]["status"] == "unhealthy"
    assert response.json()["dependencies"]["user-service"]["error"].startswith("user-service ")


def test_command_names_the_part_that_is_down_and_not_a_service_that_responds(stub_server):
    redis = {"redis": {"status": "unhealthy", "error": "Redis cannot be reached."}}
    stub_server.behave = respond_with({"service": "user-service", "status": "unhealthy", "dependencies": redis})

    result = run("availability_service", "check_health", USER_SERVICE_URL=stub_server.url)

    assert result.code == 1
    assert result.err == "CommandError: availability-service is unhealthy.\nCheck redis: Redis cannot be reached.\n"


def test_unreachable_dependency_is_unhealthy(get_health: Callable[..., Any]) -> None:
    url = f"http://{HOST}:{free_port()}"

    response = get_health(ServiceClient("user-service", url, 60))

    assert response.status_code == 503
    assert response.json()["dependencies"]["user-service"]["error"] == "user-service cannot be reached."


def test_health_check_of_a_dependency_has_its_own_timeout(
    get_health: Callable[..., Any], stub_server: StubServer, settings: Any
) -> None:
    settings.HEALTH_SECONDS = 0.4
    stub_server.behave = stub_server.hang

    response = get_health(build_client(stub_server))

    assert response.status_code == 503
    assert response.json()["dependencies"]["user-service"]["error"] == "user-service did not answer within 0.4 s."
    assert stub_server.received[0].line == "GET /health HTTP/1.1"


@pytest.mark.parametrize(("service", "problem"), [("user-service", "unavailable"), ("another-service", "bad-gateway")])
def test_cascaded_503_logs_its_problem(get_health, stub_server, log, service, problem):
    stub_server.behave = respond_with({"service": service, "status": "unhealthy"}, "503 Service Unavailable")

    response = get_health(build_client(stub_server))

    assert response.status_code == 503
    assert f", problem {problem}" in log()


@pytest.mark.parametrize("path", ["/health?t=1", "/health?1700000000", "/health/live?t=1&t=2"])
def test_parameters_against_caches_are_ignored(client: APIClient, path: str) -> None:
    assert client.get(path).json()["status"] == "healthy"
