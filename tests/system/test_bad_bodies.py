"""A bad body gets the same status with both kinds of access, and whether or not the client prefers HTML."""

import gzip
import html
from collections.abc import Iterator
from typing import NamedTuple

import pytest
import requests

from tests.support.access.tokens import ANN, ROOT, auth_headers
from tests.support.system import commands
from tests.support.system.servers import System
from user_service.access import crypto


class Body(NamedTuple):
    """A bad body, and the status of a request that reads it."""

    content: bytes
    headers: dict[str, str]
    status: int


JSON = {"Content-Type": "application/json"}
GZIP = {"Content-Encoding": "gzip"}
BODIES = {
    "trailing comma": Body(b'{"name": "</textarea>",}', JSON, 400),
    "plain text": Body(b"some text", {"Content-Type": "text/plain"}, 415),
    "3 MB": Body(b" " * 3_000_000, JSON, 413),
    "gzip": Body(gzip.compress(b"{}"), JSON | GZIP, 415),
    "form in gzip": Body(gzip.compress(b"--x--"), {"Content-Type": "multipart/form-data; boundary=x"} | GZIP, 415),
}
PATHS = {"user-service": "/users", "availability-service": "/availability/common", "suggestion-service": "/suggestions"}
JAVA_ACCEPT = "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2"

each_body = pytest.mark.parametrize("body", BODIES.values(), ids=BODIES)
each_accept = pytest.mark.parametrize("accept", ["application/json", JAVA_ACCEPT], ids=["JSON", "HTML"])


@pytest.fixture(scope="module", params=["open", "token"])
def system(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    with System(ACCESS=request.param, DATA_DIR=str(tmp_path_factory.mktemp("data")), WEB_CONCURRENCY="1") as running:
        yield running


@pytest.fixture(scope="module")
def token(system: System) -> str:
    """The token of an administrator."""
    options = "--new-user=Root", "--scope=users:read", "--scope=users:write"
    created = commands.run("user_service", "create_token", ROOT, *options, REDIS_URL=system.redis_url)
    assert created.code == 0, created.err
    return created.out.strip()


@pytest.fixture(params=PATHS)
def url(request: pytest.FixtureRequest, system: System) -> str:
    """An endpoint of each service that accepts POST, but neither PUT nor DELETE."""
    return system.urls[request.param] + PATHS[request.param]


def send(method: str, url: str, body: Body, accept: str, token: str | None) -> requests.Response:
    headers = body.headers | {"Accept": accept, "Sec-Fetch-Site": "same-origin"}
    if token:
        headers |= auth_headers(token)
    return requests.request(method, url, data=body.content, headers=headers, timeout=30)


@each_body
@each_accept
def test_only_the_method_that_reads_a_bad_body_rejects_it(url: str, token: str, body: Body, accept: str) -> None:
    expected = {"POST": body.status, "PUT": 405, "DELETE": 405, "OPTIONS": 200}

    assert {method: send(method, url, body, accept, token).status_code for method in expected} == expected


@each_body
@each_accept
def test_401_comes_first_if_a_token_is_required(system: System, url: str, body: Body, accept: str) -> None:
    expected = 401 if system.env["ACCESS"] == "token" else body.status

    for token in (None, crypto.generate_secret()):
        assert send("POST", url, body, accept, token).status_code == expected


@each_body
@each_accept
def test_put_and_patch_reject_a_bad_body_and_delete_ignores_it(
    system: System, token: str, body: Body, accept: str
) -> None:
    url, headers = f"{system.users}/users/{ANN}", auth_headers(token)
    requests.post(f"{system.users}/users", json={"email": ANN, "name": "Ann"}, headers=headers, timeout=30)

    assert send("PUT", f"{url}/availability", body, accept, token).status_code == body.status
    assert send("PATCH", url, body, accept, token).status_code == body.status
    assert send("DELETE", url, body, accept, token).ok
    assert requests.get(url, headers=headers, timeout=30).status_code == 404


def test_raw_data_keeps_a_text_with_a_syntax_error(url: str, token: str) -> None:
    body = BODIES["trailing comma"]

    page = send("POST", url, body, JAVA_ACCEPT, token)

    assert f"{html.escape(body.content.decode())}</textarea>" in page.text


@pytest.mark.parametrize("name", ["3 MB", "gzip"])
def test_page_offers_the_form_again_after_an_unread_body(url: str, token: str, name: str) -> None:
    page = send("POST", url, BODIES[name], JAVA_ACCEPT, token)

    assert 'name="_content"' in page.text
    assert page.headers["Connection"] == "close"
