"""Cross-origin requests (CORS) to a real service."""

from collections.abc import Iterator

import pytest
import requests

from tests.support.system.servers import Redis, Service

PAGE = "https://app.example.org"
OTHER = "https://evil.example.org"
PREFLIGHT = {"Access-Control-Request-Method": "PUT", "Access-Control-Request-Headers": "authorization,if-match"}


@pytest.fixture(scope="module")
def service(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Service]:
    env = {"ALLOWED_ORIGINS": f"{PAGE}, http://localhost:3000", "ACCESS": "token", "WEB_CONCURRENCY": "1"}
    with Redis(tmp_path_factory.mktemp("redis")) as redis, Service("user-service", REDIS_URL=redis.url, **env) as user:
        yield user


def send_request(service: Service, method: str, path: str, origin: str, **headers: str) -> requests.Response:
    return requests.request(method, service.url + path, headers={"Origin": origin, **headers}, timeout=30)


def test_listed_origin_may_send_a_token(service: Service) -> None:
    response = send_request(service, "OPTIONS", "/users/ann@example.org", PAGE, **PREFLIGHT)

    assert response.status_code == 200
    assert response.headers["Access-Control-Allow-Origin"] == PAGE
    assert "PUT" in response.headers["Access-Control-Allow-Methods"]
    assert {"authorization", "if-match"} <= set(response.headers["Access-Control-Allow-Headers"].split(", "))
    assert "Access-Control-Allow-Credentials" not in response.headers


@pytest.mark.parametrize(("path", "status"), [("/health", 200), ("/users", 401), ("/nowhere", 401)])
def test_errors_have_cors_headers_too(service: Service, path: str, status: int) -> None:
    response = send_request(service, "GET", path, PAGE)

    assert (response.status_code, response.headers["Access-Control-Allow-Origin"]) == (status, PAGE)
    assert "Retry-After" in response.headers["Access-Control-Expose-Headers"]


def test_other_origins_get_no_cors_headers(service: Service) -> None:
    for method in ("OPTIONS", "GET"):
        assert "Access-Control-Allow-Origin" not in send_request(service, method, "/users", OTHER, **PREFLIGHT).headers
