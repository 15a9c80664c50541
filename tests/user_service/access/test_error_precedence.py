"""A 401 takes precedence over every other error."""

import http.client
from typing import Any

import pytest
import requests

from common.api.authentication import MAX_TOKEN_LENGTH
from tests.support.access.tokens import ANN, APIRequest
from tests.support.api.problems import assert_problem
from tests.support.pages.parsing import BROWSER
from tests.support.system.servers import Service
from user_service.access import crypto

INVALID_TOKEN = crypto.generate_secret()
REQUESTS: dict[str, tuple[str, str, Any]] = {
    "an invalid value": ("GET", "/users?limit=none", None),
    "an unknown parameter": ("GET", f"/users/{ANN}?verbose=1", None),
    "invalid JSON": ("POST", "/users", "{"),
    "an unknown user": ("GET", "/users/nobody@example.org", None),
    "an unknown path": ("GET", "/nothing/is/here", None),
    "an unknown format": ("GET", "/users?format=xml", None),
    "a method that is not allowed": ("PUT", "/users", {}),
    "a body that is too large": ("POST", "/users", "x" * (2 * 1024 * 1024 + 1)),
    "an unsupported media type": ("POST", "/users", "{}"),
    "an existing user": ("GET", f"/users/{ANN}", None),
}


@pytest.mark.usefixtures("ann")
@pytest.mark.parametrize("token", [None, INVALID_TOKEN], ids=["no token", "invalid token"])
@pytest.mark.parametrize("case", REQUESTS)
def test_401_wins_in_user_service(case: str, token: str | None, users: Service) -> None:
    method, path, body = REQUESTS[case]
    headers = {"Authorization": f"Bearer {token}"} if token else {}
    data = body if isinstance(body, str) or body is None else "{}"

    response = requests.request(method, users.url + path, data=data, headers=headers, timeout=30)

    assert_problem(response, 401)
    assert response.headers["WWW-Authenticate"].startswith("Bearer ")


QUERY = "attendees=ann@example.org"
INVALID_QUERIES = {
    "an invalid value": ("GET", f"{QUERY}&start=never", None),
    "no attendee": ("GET", "", None),
    "invalid JSON": ("POST", "", "{"),
    "a body that is too large": ("POST", "", "x" * (2 * 1024 * 1024 + 1)),
    "an unknown attendee": ("GET", "attendees=nobody@example.org", None),
    "an unknown format": ("GET", f"{QUERY}&format=xml", None),
    "a method that is not allowed": ("DELETE", "", None),
    "nothing": ("GET", QUERY, None),
}


@pytest.mark.usefixtures("ann")
@pytest.mark.parametrize("token", [None, INVALID_TOKEN], ids=["no token", "invalid token"])
@pytest.mark.parametrize("case", INVALID_QUERIES)
def test_401_wins_in_the_other_services(case: str, token: str | None, system: dict[str, Service]) -> None:
    method, query, body = INVALID_QUERIES[case]
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"} if token else {}
    for service, path in (("availability-service", "/availability/common"), ("suggestion-service", "/suggestions")):
        url = f"{system[service].url}{path}?{query}".rstrip("?")

        response = requests.request(method, url, data=body, headers=headers, timeout=30)

        assert_problem(response, 401)
        assert response.headers["WWW-Authenticate"].startswith("Bearer ")


@pytest.mark.parametrize("service", ["user-service", "availability-service"])
def test_401_wins_in_a_browser(service: str, system: dict[str, Service]) -> None:
    headers = {"Content-Type": "application/json", "Accept": BROWSER}
    path = {"user-service": "/users", "availability-service": "/availability/common"}[service]

    response = requests.post(
        f"{system[service].url}{path}", REQUESTS["a body that is too large"][2], headers=headers, timeout=30
    )

    assert (response.status_code, response.headers["Content-Type"]) == (401, "text/html; charset=utf-8")


def test_valid_tokens_see_the_other_errors(ann: str, system: dict[str, Service]) -> None:
    headers = {"Authorization": f"Bearer {ann}"}
    for service, path in (("availability-service", "/availability/common"), ("suggestion-service", "/suggestions")):
        url = system[service].url
        statuses = [
            requests.get(f"{url}{path}", headers=headers, timeout=30).status_code,
            requests.get(f"{url}{path}?attendees=nobody@example.org", headers=headers, timeout=30).status_code,
            requests.get(f"{url}/nothing", headers=headers, timeout=30).status_code,
            requests.delete(f"{url}{path}", headers=headers, timeout=30).status_code,
            requests.options(f"{url}{path}", headers=headers, timeout=30).status_code,
        ]
        assert statuses == [400, 404, 404, 405, 200]


MALFORMED_HEADERS = {
    "another scheme": "Basic YW5uOmFubg==",
    "no token": "Bearer",
    "an empty token": "Bearer ",
    "two tokens": "Bearer {token} {token}",
    "two headers in one": "Bearer {token}, Bearer {token}",
    "characters that no token has": "Bearer {token}%00",
    "characters that are not ASCII": "Bearer {token}é",
    "one character too many": f"Bearer {'x' * (MAX_TOKEN_LENGTH + 1)}",
    "the token alone": "{token}",
    "nothing": "",
}


@pytest.mark.parametrize("header", MALFORMED_HEADERS.values(), ids=MALFORMED_HEADERS)
def test_malformed_authorization_headers_return_401(header: str, ann: str, api_request: APIRequest) -> None:
    assert_problem(api_request("GET", "/me", Authorization=header.format(token=ann)), 401)


@pytest.mark.parametrize("service", ["user-service", "availability-service", "suggestion-service"])
def test_two_authorization_headers_return_401(service: str, ann: str, system: dict[str, Service]) -> None:

    for second_token in (ann, INVALID_TOKEN):
        connection = http.client.HTTPConnection(system[service].url.removeprefix("http://"), timeout=30)
        connection.putrequest("GET", "/me")
        for token in (ann, second_token):
            connection.putheader("Authorization", f"Bearer {token}")
        connection.endheaders()

        assert connection.getresponse().status == 401
        connection.close()


def test_scheme_is_case_insensitive(ann: str, api_request: APIRequest) -> None:
    assert api_request("GET", "/me", Authorization=f"bEARER {ann}").status_code == 200


@pytest.mark.parametrize("name", ["access_token", "token", "Authorization"])
def test_tokens_in_urls_are_ignored(name: str, ann: str, api_request: APIRequest) -> None:
    assert_problem(api_request("GET", f"/me?{name}={ann}"), 401)
