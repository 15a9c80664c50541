"""Which routes need credentials: all, except for the few that are listed here."""

from typing import Any

import pytest
import requests

from compose.launcher.config import SERVICES
from tests.support.access.tokens import auth_headers
from tests.support.api.problems import CONTENT_TYPE
from tests.support.api.routes import Route, get_routes
from tests.support.pages.parsing import BROWSER
from tests.support.system.servers import Service

SECRET_PATH = "/users/ann@example.org/bookings/secret"  # a secret URL
PUBLIC_PATHS = {
    *("/", "/metrics", "/start"),
    *(
        prefix + path
        for prefix in ("", "/availability", "/suggestions")
        for path in ("/health", "/health/live", "/docs", "/schema", "/manual", "/manual/guide/api")
    ),
    *("/login", "/login/callback", "/login/provider"),
    SECRET_PATH,
}
PAGES = ("/login/tokens", "/logout", "/week", "/find", "/heatmap", "/connect/", "/contacts")
INVALID_TOKEN = f"w2m_{'0' * 36}"
METHODS_WITH_BODY = ("POST", "PUT", "PATCH")


def get_protected_routes(service: str) -> list[Route]:
    """Return the routes that need credentials. Events have their own keys, and separate tests."""
    return [
        route for route in get_routes(service) if route.path not in PUBLIC_PATHS and not route.path.startswith("/event")
    ]


def is_page(route: Route) -> bool:
    return route.path.startswith(PAGES)


@pytest.mark.parametrize("service", SERVICES)
@pytest.mark.parametrize("token", [None, INVALID_TOKEN])
def test_requests_without_a_valid_token_return_401(service: str, token: str | None, system: dict[str, Service]) -> None:
    challenge = 'Bearer realm="w2meet"' + (', error="invalid_token"' if token else "")
    with requests.Session() as session:
        for route in get_protected_routes(service):
            if is_page(route):
                continue
            url = system[service].url + route.path
            response = session.request(route.method, url, data=b"{", headers=auth_headers(token), timeout=30)

            assert response.status_code == 401, (route, response.text)
            assert response.headers["WWW-Authenticate"] == challenge, route
            assert route.method == "HEAD" or response.headers["Content-Type"] == CONTENT_TYPE, route


@pytest.mark.parametrize("service", SERVICES)
def test_pages_without_a_session_redirect_to_the_login(service: str, system: dict[str, Service]) -> None:
    for route in filter(is_page, get_protected_routes(service)):
        response = requests.request(route.method, system[service].url + route.path, timeout=30, allow_redirects=False)
        location = response.headers.get("Location", "").partition("?")[0]
        assert (response.status_code, location) in {(302, "/login"), (403, ""), (405, "")}, (route, response.text)


@pytest.mark.parametrize("service", SERVICES)
def test_public_routes_ignore_credentials(service: str, system: dict[str, Service]) -> None:
    for path in sorted(
        (PUBLIC_PATHS & {route.path for route in get_routes(service)})
        - {"/login/callback", "/login/provider", SECRET_PATH}
    ):
        for headers in ({}, {"Authorization": "Bearer nonsense"}):
            response = requests.get(system[service].url + path, headers=headers, timeout=30, allow_redirects=False)
            assert response.status_code < 400, (path, response.text)


@pytest.mark.long
@pytest.mark.usefixtures("ann")
@pytest.mark.parametrize("service", SERVICES)
def test_no_route_returns_a_server_error_to_a_browser(service: str, system: dict[str, Service], root: str) -> None:
    headers = auth_headers(root) | {"Accept": BROWSER, "Sec-Fetch-Site": "same-origin"}
    with requests.Session() as session:
        for method, path in get_routes(service):
            if method not in ("GET", "DELETE", *METHODS_WITH_BODY) or path.startswith(("/login/provider", "/connect/")):
                continue  # there is no provider
            body: dict[str, Any] = {}
            if method == "PUT":
                body = {"json": {}}
            elif method in METHODS_WITH_BODY:
                body = {"files": {"name": (None, "Ann")}}
            url = system[service].url + path
            response = session.request(method, url, headers=headers, timeout=30, allow_redirects=False, **body)
            assert response.status_code < 500, (method, path, response.text)
