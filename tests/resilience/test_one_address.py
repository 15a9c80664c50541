"""The gateway serves all services under the address of user-service, and web pages of other origins see its errors."""

import re
import shutil
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from urllib.parse import urljoin, urlsplit

import pytest
import requests

from compose.launcher.config import env_name, package_name
from tests.support.api.problems import assert_problem
from tests.support.api.routes import get_routes
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.pages.parsing import BROWSER, FormReader, find_loaded_urls
from tests.support.system.commands import run
from tests.support.system.gateway import Gateway
from tests.support.system.servers import HOST, Redis, Service, free_port

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not shutil.which("haproxy"), reason="haproxy is not installed"),
]

SERVICES = ("user-service", "availability-service", "suggestion-service")
PAGE, OTHER = "https://app.example.org", "https://evil.example.org"
PREFLIGHT = {"Access-Control-Request-Method": "PUT", "Access-Control-Request-Headers": "authorization,if-match"}


@pytest.fixture(scope="module")
def gateway() -> Iterator[Gateway]:
    """A gateway in front of three servers that respond with the name of a service."""
    with ExitStack() as running:
        urls = []
        for name in SERVICES:
            stub = running.enter_context(StubServer())
            stub.behave = respond_with({"service": name})
            urls.append(stub.url)
        users, availability, suggestions = urls
        hosts = {
            "AVAILABILITY_SERVICE": availability.removeprefix("http://"),
            "SUGGESTION_SERVICE": suggestions.removeprefix("http://"),
        }
        yield running.enter_context(Gateway(users, **hosts))


def paths_of(service: str) -> set[str]:
    return {route.path for route in get_routes(service)}


@pytest.mark.parametrize("service", SERVICES)
def test_each_path_leads_to_its_service(gateway: Gateway, service: str) -> None:
    package = package_name(service)
    own = paths_of(service) | {f"/static/{package}/style.css"}
    if service != SERVICES[0]:
        own -= paths_of(SERVICES[0])  # those that all services have, such as /health and /login

    service_by_path = {
        path: requests.get(gateway.url + path, timeout=30).json().get("service") for path in own - {"/metrics"}
    }

    assert len(service_by_path) > 2
    assert set(service_by_path.values()) == {service}, service_by_path


def send_request(
    gateway: Gateway, origin: str, method: str = "GET", path: str = "/users", **headers: str
) -> requests.Response:
    return requests.request(method, gateway.url + path, headers={"Origin": origin, **headers}, timeout=30)


def test_listed_origins_see_errors_of_the_gateway() -> None:
    with StubServer() as stub:
        stub.behave = respond_with({})
        env = {"RATE_PER_ADDRESS": "5", "ALLOWED_ORIGINS": f"http://localhost:3000, {PAGE}"}
        with Gateway(stub.url, **env) as gateway:
            missing = send_request(gateway, PAGE, path="/suggestions")  # there is no suggestion-service
            rejected = [send_request(gateway, PAGE) for _ in range(6)][-1]
            preflight = send_request(gateway, PAGE, "OPTIONS", **PREFLIGHT)
            foreign = [send_request(gateway, OTHER), send_request(gateway, OTHER, "OPTIONS", **PREFLIGHT)]

    assert_problem(missing, 503, "No replica")
    assert_problem(rejected, 429, "Too many requests")
    for response in (missing, rejected):
        assert response.headers["Access-Control-Allow-Origin"] == PAGE
        assert "Retry-After" in response.headers["Access-Control-Expose-Headers"]
    assert preflight.status_code == 204
    assert preflight.headers["Access-Control-Allow-Methods"] == "PUT"
    assert preflight.headers["Access-Control-Allow-Headers"] == "authorization,if-match"
    for response in foreign:
        assert response.status_code == 429
        assert "Access-Control-Allow-Origin" not in response.headers


def test_one_login_leads_to_the_pages_of_all_services(tmp_path: Path) -> None:
    port = free_port()
    address = f"http://{HOST}:{port}"
    env = {"ACCESS": "token", "WEB_CONCURRENCY": "1", "FORWARDED_ALLOW_IPS": "*"}
    env |= dict.fromkeys((env_name(name, "PUBLIC_URL") for name in SERVICES), address)
    with ExitStack() as running, requests.Session() as browser:
        redis = running.enter_context(Redis(tmp_path))
        new = '{"email": "ann@example.org", "name": "Ann"}'
        assert run("user_service", "import_users", "-", stdin=new, REDIS_URL=redis.url).code == 0
        scopes = [word for scope in ("self", "freebusy:read") for word in ("--scope", scope)]
        token = run("user_service", "create_token", "ann@example.org", *scopes, REDIS_URL=redis.url).out.strip()
        users = running.enter_context(Service(SERVICES[0], REDIS_URL=redis.url, **env))
        common = running.enter_context(Service(SERVICES[1], USER_SERVICE_URL=users.url, **env))
        suggestions = running.enter_context(Service(SERVICES[2], AVAILABILITY_SERVICE_URL=common.url, **env))
        hosts = {
            "AVAILABILITY_SERVICE": common.url.removeprefix("http://"),
            "SUGGESTION_SERVICE": suggestions.url.removeprefix("http://"),
            "USER_SERVICE_BIND": f"{HOST}:{port}",
        }
        gateway = Gateway(users.url, **hosts)
        gateway.url = address
        running.enter_context(gateway)

        browser.headers["Accept"] = BROWSER
        login = browser.get(f"{address}/find?attendees=ann@example.org", timeout=30)
        assert urlsplit(login.url).path == "/login"
        response = browser.post(
            login.url, FormReader(login.text).fields | {"token": [token]}, timeout=30, headers={"Origin": address}
        )
        assert (response.status_code, urlsplit(response.url).path) == (200, "/find"), response.text

        seen: set[str] = set()
        links = {f"{address}/start", f"{address}/heatmap"}
        while missing := links - seen:
            for link in missing:
                linked_page = browser.get(link, timeout=30)
                assert linked_page.status_code == 200, link
                seen.add(link)
                if urlsplit(link).path == "/" or urlsplit(link).path.startswith(("/static", "/docs", "/manual")):
                    continue
                resources = {
                    urljoin(linked_page.url, href)
                    for href in [
                        *find_loaded_urls(linked_page.text),
                        *re.findall(r'<a [^>]*href="([^"#?]+)', linked_page.text),
                    ]
                }
                assert not [resource for resource in resources if not resource.startswith((address, "data:"))], link
                links |= resources
        assert {f"{address}{path}" for path in ("/week", "/find", "/event/new")} <= seen
