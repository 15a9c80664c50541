"""availability-service and suggestion-service pass on tokens and relay errors."""

import http.client
from collections.abc import Iterator
from urllib.parse import urlsplit

import pytest
import requests

from common.api.authentication import SESSION_COOKIE
from tests.support.access.tokens import ANN, BOB, QUERY_PATHS, RELAYING_SERVICES, APIRequest, auth_headers, http_get
from tests.support.api.problems import assert_problem
from tests.support.api.stub_server import StubServer, respond_with, respond_with_problem
from tests.support.system.commands import run
from tests.support.system.servers import Service


@pytest.mark.usefixtures("bob")
@pytest.mark.parametrize("service", RELAYING_SERVICES)
def test_token_is_passed_on(service: str, ann: str, system: dict[str, Service]) -> None:
    response = http_get(system[service], QUERY_PATHS[service], ann, attendees=[ANN, BOB])

    assert response.status_code == 200, response.text
    assert http_get(system[service], "/me", ann).json()["email"] == ANN


@pytest.mark.usefixtures("bob")
@pytest.mark.parametrize("service", RELAYING_SERVICES)
def test_connection_does_not_remember_the_token(service: str, ann: str, system: dict[str, Service]) -> None:
    connection = http.client.HTTPConnection(urlsplit(system[service].url).netloc, timeout=30)
    statuses = []
    for token in (ann, None, "w2m_nonsense", ann, None):
        connection.request("GET", f"{QUERY_PATHS[service]}?attendees={ANN}", headers=auth_headers(token))
        response = connection.getresponse()
        response.read()
        statuses.append(response.status)
    connection.close()

    assert statuses == [200, 401, 401, 200, 401]


@pytest.mark.parametrize("service", RELAYING_SERVICES)
def test_missing_scope_returns_403(service: str, ann: str, api_request: APIRequest, system: dict[str, Service]) -> None:
    token = api_request("POST", "/tokens", ann, {"scopes": ["self"]}).json()["token"]

    rejected = http_get(system[service], QUERY_PATHS[service], token, attendees=ANN)

    assert_problem(rejected, 403, "This needs a token with the scope freebusy:read")


def test_revoked_token_stops_working_in_every_worker(
    ann: str, api_request: APIRequest, system: dict[str, Service]
) -> None:
    created = api_request("POST", "/tokens", ann, {}).json()
    for _ in range(10):
        assert (
            http_get(system["suggestion-service"], "/suggestions", created["token"], attendees=ANN).status_code == 200
        )

    assert api_request("DELETE", f"/tokens/{created['id']}", ann).status_code == 204

    for _ in range(10):
        assert (
            http_get(system["suggestion-service"], "/suggestions", created["token"], attendees=ANN).status_code == 401
        )


REJECTIONS = {
    401: (
        "401 Unauthorized",
        "authentication-failed",
        'WWW-Authenticate: Bearer realm="w2meet", error="invalid_token"',
    ),
    403: ("403 Forbidden", "permission-denied", "X-Other: not relayed"),
    429: ("429 Too Many Requests", "throttled", "Retry-After: 7"),
}


@pytest.fixture(scope="module")
def service(stub_server: StubServer) -> Iterator[Service]:
    """availability-service, with a fake user-service."""
    with Service("availability-service", USER_SERVICE_URL=stub_server.url) as service:
        yield service


@pytest.mark.parametrize("status", REJECTIONS)
def test_rejections_are_relayed_with_their_headers(status: int, stub_server: StubServer, service: Service) -> None:
    line, code, header = REJECTIONS[status]
    body = {"type": f"urn:w2meet:problem:{code}", "detail": "The reason."}
    stub_server.behave = respond_with(body, line, "application/problem+json", header)

    rejected = http_get(service, "/availability/common", "a-token", attendees=ANN)

    assert_problem(rejected, status, "The reason.", code=code)
    name, _, value = header.partition(": ")
    assert rejected.headers.get(name) == (None if name == "X-Other" else value)
    assert stub_server.received[-1].headers["Authorization"] == "Bearer a-token"


@pytest.mark.parametrize("path", ["/availability/common", "/nothing"])
def test_every_path_returns_503_while_user_service_is_down(
    path: str, stub_server: StubServer, service: Service
) -> None:
    stub_server.behave = respond_with_problem("503 Service Unavailable", "unavailable")

    assert_problem(http_get(service, path, "a-token"), 503)


def test_request_without_a_token_does_not_reach_user_service(stub_server: StubServer, service: Service) -> None:
    before = len(stub_server.received)

    assert_problem(http_get(service, "/availability/common", attendees=ANN), 401)

    assert len(stub_server.received) == before


def test_health_does_not_pass_tokens_on(stub_server: StubServer, service: Service) -> None:
    stub_server.behave = respond_with({"service": "user-service", "status": "healthy", "dependencies": {}})

    for token in (None, "a-token"):
        assert http_get(service, "/health", token).status_code == 200
        assert stub_server.received[-1].headers["Authorization"] is None


@pytest.mark.long
@pytest.mark.usefixtures("bob")
def test_commands_read_the_token_from_the_environment(ann: str, system: dict[str, Service]) -> None:
    urls = {"AVAILABILITY_SERVICE_URL": system["availability-service"].url}

    assert run("suggestion_service", "suggest", ANN, BOB, **urls, W2MEET_TOKEN=ann).code == 0

    for wrong, message in (
        ("", "A token is required. Set W2MEET_TOKEN to a valid token."),
        ("w2m_nonsense", "revoked. Set W2MEET_TOKEN to a valid token."),
    ):
        rejected = run("suggestion_service", "suggest", ANN, **urls, W2MEET_TOKEN=wrong)
        assert (rejected.code, rejected.out) == (1, "")
        assert message in rejected.err


@pytest.mark.usefixtures("users")
def test_user_service_rejects_requests_of_a_service_with_open_access(ann: str) -> None:
    with Service("availability-service", ACCESS="open") as service:
        assert_problem(http_get(service, "/availability/common", attendees=ANN), 401)
        assert requests.get(f"{service.url}/health", timeout=30).status_code == 200


def test_query_from_another_site_cannot_use_the_session(ann: str, availability: Service) -> None:
    response = requests.post(
        f"{availability.url}/availability/common",
        json={"attendees": [ANN]},
        cookies={SESSION_COOKIE: ann},
        headers={"Origin": "https://other.example.org"},
        timeout=30,
    )

    assert_problem(response, 403, "Cross-origin request refused")


def test_malformed_body_with_a_valid_token_returns_400(ann: str, availability: Service) -> None:
    headers = auth_headers(ann) | {"Content-Type": "application/json"}

    assert_problem(requests.post(f"{availability.url}/availability/common", "{", headers=headers, timeout=30), 400)
