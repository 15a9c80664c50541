"""The audit log: denied requests, and actions on other users."""

import logging
import re
from typing import Any

import pytest

from tests.support.access.tokens import ANN, BOB, APIRequest, CreateToken
from user_service.access import crypto
from user_service.store import users


@pytest.fixture(autouse=True)
def _debug(caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level(logging.DEBUG)


def pop_audit_lines(caplog: pytest.LogCaptureFixture, response: Any) -> list[str]:
    """Return the audit lines since the previous call. Passing `response` ensures that its request ran first."""
    assert response.status_code
    lines = [record.getMessage() for record in caplog.records if record.name == "audit"]
    caplog.clear()
    return lines


@pytest.mark.usefixtures("bob")
def test_denied_request_is_logged_with_the_token_id(
    ann: str, api_request: APIRequest, caplog: pytest.LogCaptureFixture
) -> None:
    (token,) = api_request("GET", "/tokens", ann).json()["results"]

    assert pop_audit_lines(caplog, api_request("DELETE", f"/users/{BOB}", ann)) == [
        f"DELETE /users/<path:email> 403 token {token['id']} object user:{users.get(BOB).id}"
    ]


@pytest.mark.parametrize("token", [None, "nonsense", pytest.param(crypto.generate_secret(), id="unknown")])
def test_401_is_logged_without_a_token(
    token: str | None, api_request: APIRequest, caplog: pytest.LogCaptureFixture
) -> None:
    assert pop_audit_lines(caplog, api_request("GET", "/users", token)) == ["GET /users 401 token -"]


@pytest.mark.usefixtures("ann")
def test_every_action_of_an_administrator_is_logged(
    root: str, api_request: APIRequest, caplog: pytest.LogCaptureFixture
) -> None:
    (token,) = api_request("GET", "/tokens", root).json()["results"]
    for method, path, body, status in [
        ("GET", "/users", None, 200),
        ("GET", f"/users/{ANN}", None, 200),
        ("PATCH", f"/users/{ANN}", {"name": "Anna"}, 200),
        ("PATCH", f"/users/{ANN}", {"name": ""}, 400),
        ("POST", "/users", {"email": "new@example.org", "name": "New"}, 201),
        ("DELETE", "/users/nobody@example.org", None, 404),
    ]:
        (line,) = pop_audit_lines(caplog, api_request(method, path, root, body))
        assert f" {status} token {token['id']}" in line


def test_line_names_a_user_by_id_from_creation_to_deletion(
    root: str, api_request: APIRequest, caplog: pytest.LogCaptureFixture
) -> None:
    lines = pop_audit_lines(caplog, api_request("POST", "/users", root, {"email": BOB, "name": "Bob"}))
    user_id = users.get(BOB).id
    lines += pop_audit_lines(caplog, api_request("GET", f"/users/{BOB.upper()}", root))
    lines += pop_audit_lines(caplog, api_request("GET", f"/users/{BOB.upper()}/overrides"))
    lines += pop_audit_lines(caplog, api_request("DELETE", f"/users/{BOB}", root))

    assert [line.partition(" object ")[2] for line in lines] == [f"user:{user_id}"] * 4
    assert pop_audit_lines(caplog, api_request("DELETE", f"/users/{BOB}", root))[0].endswith(" object user:-")
    assert " object " not in pop_audit_lines(caplog, api_request("GET", "/users", root))[0]


@pytest.mark.usefixtures("bob")
def test_own_records_and_availability_are_not_logged(
    ann: str, api_request: APIRequest, caplog: pytest.LogCaptureFixture
) -> None:
    for path in (f"/users/{ANN}", f"/users/{BOB}/availability", "/me"):
        assert pop_audit_lines(caplog, api_request("GET", path, ann)) == []


def test_no_log_has_tokens_or_emails(
    ann: str, bob: str, root: str, api_request: APIRequest, caplog: pytest.LogCaptureFixture
) -> None:
    for token in (ann, bob, root, f"{ann}x", "Bearer"):
        api_request("GET", f"/users/{ANN}?token={token}", token)
        api_request("POST", "/tokens", token, {"name": token})

    assert "GET /users/<path:email>" in caplog.text
    assert not any(token[4:] in caplog.text for token in (ann, bob, root))
    assert not re.search(r"w2m_|example\.org", caplog.text)


def test_administrator_who_reads_their_own_record_is_not_logged(
    ann: str, create_token: CreateToken, api_request: APIRequest, caplog: pytest.LogCaptureFixture
) -> None:
    assert pop_audit_lines(caplog, api_request("GET", f"/users/{ANN}", create_token(ANN, "users:read"))) == []
