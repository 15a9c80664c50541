"""The scope `bookings:read` reads what `bookings` does, and changes nothing."""

import logging

import pytest

from tests.support.access.tokens import ANN, BOB
from tests.support.api.problems import assert_problem
from tests.support.meetings.events import hour

TALK = {"title": "Talk", "attendees": [BOB], **hour(9)}
READS = ("/bookings", f"/bookings?attendees={BOB}", "/bookings/talk", f"/users/{BOB}/meetings")


@pytest.fixture
def registrar(api_request, create_token, ann, bob, root):
    assert api_request("PUT", "/bookings/talk", root, TALK).status_code == 201
    return create_token(ANN, "bookings:read", "freebusy:read:all", "users:read")


@pytest.mark.parametrize("rule", ["everyone", "nobody"])
def test_scope_reads_what_bookings_does(api_request, create_token, registrar, bob, rule):
    booker = create_token(ANN, "bookings", "freebusy:read:all", "users:read")
    api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": rule})

    for path in READS:
        response, expected = (api_request("GET", path, token) for token in (registrar, booker))
        assert (response.status_code, "Talk" in response.text) == (expected.status_code, rule == "everyone")


def test_scope_changes_nothing(api_request, registrar):
    for method, path, body in (("PUT", "talk", TALK), ("PUT", "new", TALK | hour(10)), ("DELETE", "talk", None)):
        rejected = api_request(method, f"/bookings/{path}", registrar, body)
        assert_problem(rejected, 403, "This needs a token with the scope bookings or users:write.")


@pytest.mark.parametrize("params", [{}, {"replaces": "2030-01-07"}])
def test_query_can_ignore_a_booking(api_request, registrar, bob, params):
    query = {"emails": [BOB], "start": 31_560_000, "end": 31_570_000, "booking": "talk", **params}

    assert api_request("POST", "/users/availability/query", bob, query).status_code == 403
    assert api_request("POST", "/users/availability/query", registrar, query).status_code == 200


def test_use_of_the_scope_is_in_the_audit_log(api_request, create_token, registrar, caplog):
    token = create_token(ANN, "bookings:read", "freebusy:read:all")
    caplog.set_level(logging.INFO)
    caplog.clear()

    for path in READS[1:]:
        api_request("GET", path, token)

    assert len([record for record in caplog.records if record.name == "audit"]) == len(READS[1:])


@pytest.mark.parametrize("scope", ["bookings", "users:write"])
def test_wider_scope_grants_it_but_only_the_new_token_names_it(api_request, create_token, ann, scope):
    token = create_token(ANN, "self", scope)

    created = api_request("POST", "/tokens", token, {"scopes": ["self", "bookings:read"]}).json()["token"]

    assert api_request("GET", "/me", token).json()["scopes"] == ["self", scope]
    assert api_request("GET", "/me", created).json()["scopes"] == ["self", "bookings:read"]
    assert_problem(api_request("POST", "/tokens", created, {"scopes": ["bookings"]}), 403, "You cannot grant")
    assert_problem(api_request("POST", "/tokens", ann, {"scopes": ["bookings:read"]}), 403, "You cannot grant")
