"""The effect of each scope on the caller's own record, and on others."""

from collections.abc import Callable
from typing import Any

import pytest
from rest_framework.exceptions import PermissionDenied

from tests.support.access.tokens import ANN, BOB, ROOT, APIRequest, CreateToken, find_allowed_scopes
from tests.support.api.problems import assert_problem
from user_service.access.models import Caller
from user_service.access.services.scopes import SCOPE_DESCRIPTIONS, require_any_scope

WEEK = {"intervals": [{"day": "tuesday", "start": "09:00", "end": "12:00"}]}
REQUESTS: dict[str, tuple[str, str, Any]] = {
    "read": ("GET", "/users/{email}", None),
    "change": ("PATCH", "/users/{email}", {"name": "Changed"}),
    "read the week": ("GET", "/users/{email}/availability", None),
    "change the week": ("PUT", "/users/{email}/availability", WEEK),
    "read the sharing": ("GET", "/users/{email}/sharing", None),
    "change the sharing": ("PUT", "/users/{email}/sharing", {"rule": "everyone"}),
    "delete": ("DELETE", "/users/{email}", None),
}
# The scopes that allow each request about another user.
SCOPES_FOR_OTHERS = {
    "read": {"users:read", "users:write"},
    "change": {"users:write"},
    "read the week": {"freebusy:read", "freebusy:read:all", "users:write"},
    "change the week": {"users:write"},
    "read the sharing": {"users:write"},
    "change the sharing": {"users:write"},
    "delete": {"users:write"},
}
SPELLINGS = [
    BOB,
    "BOB@Example.ORG",
    " bob@example.org",
    "bob%40example.org",
    "b%6Fb@example.org",
    "bob@\uff45xample.org",
]


@pytest.mark.usefixtures("ann", "bob")
@pytest.mark.parametrize("scope", SCOPE_DESCRIPTIONS)
@pytest.mark.parametrize("action", REQUESTS)
def test_each_scope_allows_only_its_endpoints(
    action: str, scope: str, create_token: CreateToken, api_request: APIRequest
) -> None:
    method, path, body = REQUESTS[action]
    token = create_token(ANN, scope)
    scopes_for_own_record = {"self"} | SCOPES_FOR_OTHERS[action]

    other_response = api_request(method, path.format(email=BOB), token, body)
    own_response = api_request(method, path.format(email=ANN), token, body)

    assert (other_response.status_code < 300) == (scope in SCOPES_FOR_OTHERS[action]), other_response.content
    assert other_response.status_code < 300 or assert_problem(other_response, 403)
    assert (own_response.status_code < 300) == (scope in scopes_for_own_record), own_response.content


@pytest.mark.usefixtures("bob")
@pytest.mark.parametrize("email", SPELLINGS)
@pytest.mark.parametrize("action", ["read", "change", "change the week", "read the sharing", "delete"])
def test_other_spellings_of_an_email_grant_no_access(
    action: str, email: str, ann: str, api_request: APIRequest
) -> None:
    method, path, body = REQUESTS[action]

    assert_problem(api_request(method, path.format(email=email), ann, body), 403)


@pytest.mark.parametrize("email", ["ann@example.org", "ANN@example.org", "%20ann%40example.org"])
def test_every_spelling_of_your_own_email_works(email: str, ann: str, api_request: APIRequest) -> None:
    assert api_request("GET", f"/users/{email}", ann).json()["email"] == ANN


@pytest.mark.usefixtures("bob")
@pytest.mark.parametrize("header", ["X-HTTP-Method-Override", "X-HTTP-Method", "X-Method-Override"])
def test_headers_do_not_override_the_method(header: str, ann: str, api_request: APIRequest) -> None:
    api_request("GET", f"/users/{BOB}/availability", ann, **{header: "DELETE"})
    api_request("POST", f"/users/{BOB}/availability", ann, {"_method": "DELETE"}, **{header: "DELETE"})
    api_request("POST", f"/users/{BOB}/availability?_method=DELETE", ann)

    assert api_request("GET", f"/users/{BOB}/availability", ann).status_code == 200


@pytest.mark.usefixtures("bob")
def test_head_reveals_no_more_than_get(ann: str, api_request: APIRequest) -> None:
    rejected = api_request("HEAD", f"/users/{BOB}", ann)

    assert (rejected.status_code, rejected.content) == (403, b"")
    assert "ETag" not in rejected.headers


@pytest.mark.usefixtures("bob")
def test_preconditions_do_not_reveal_other_records(ann: str, api_request: APIRequest) -> None:
    for headers in ({"If-None-Match": "*"}, {"If-Match": "*"}, {"If-Match": '"0"'}):
        for email in (BOB, "nobody@example.org"):
            assert_problem(api_request("GET", f"/users/{email}", ann, **headers), 403)
            assert_problem(api_request("DELETE", f"/users/{email}", ann, **headers), 403)


def test_listing_users_needs_its_scope(ann: str, root: str, api_request: APIRequest) -> None:
    assert_problem(api_request("GET", "/users", ann), 403, "This needs a token with the scope users:read.")
    assert [user["email"] for user in api_request("GET", "/users", root).json()["results"]] == [ANN, ROOT]


@pytest.mark.usefixtures("bob")
def test_403_does_not_reveal_whether_a_user_exists(ann: str, api_request: APIRequest) -> None:
    existing, unknown = (api_request("GET", f"/users/{email}", ann) for email in (BOB, "nob@example.org"))

    assert comparable(existing) == comparable(unknown)
    taken = api_request("POST", "/users", ann, {"email": BOB, "name": "Another"})
    free = api_request("POST", "/users", ann, {"email": "nob@example.org", "name": "Another"})
    assert comparable(taken) == comparable(free)


def comparable(response: Any) -> tuple[int, dict[str, Any], dict[str, str]]:
    """Return a response without its path and its request id."""
    body = {name: value for name, value in response.json().items() if name not in ("request_id", "instance")}
    headers = {
        name: value for name, value in response.headers.items() if name not in ("X-Request-ID", "Content-Length")
    }
    return response.status_code, body, headers


def test_creating_users_needs_the_scope_users_write(
    ann: str, root: str, api_request: APIRequest, create_user: Callable[..., None]
) -> None:
    body = {"email": "new@example.org", "name": "New"}

    assert_problem(api_request("POST", "/users", ann, body), 403, "This needs a token with the scope users:write.")
    assert api_request("POST", "/users", root, body).status_code == 201


@pytest.mark.parametrize("email", [ANN, "nobody@example.org"])
def test_mistyped_path_below_a_user_is_not_blamed_on_the_scopes(api_request: APIRequest, ann: str, email: str) -> None:
    response = api_request("GET", f"/users/{email}/availabilty", ann)

    assert_problem(response, 404, code="not-found")
    assert response.json()["detail"].startswith("Unknown path below a user: availabilty. Known paths: availability")


@pytest.mark.usefixtures("ann", "bob")
@pytest.mark.parametrize(
    ("methods", "path", "scopes"),
    [
        ("GET POST DELETE", f"/users/{ANN}/overrides", {"self", "users:write"}),
        ("GET POST DELETE", f"/users/{BOB}/overrides", {"users:write"}),
        ("GET PUT DELETE", f"/users/{BOB}/overrides/2030-01-07", {"users:write"}),
        ("GET", "/tokens", {"self"}),
        ("GET DELETE", "/tokens/5f2d8c1e9a7b4c60", {"self"}),
    ],
)
def test_overrides_and_tokens_need_their_scopes(
    api_request: APIRequest, create_token: CreateToken, methods: str, path: str, scopes: set[str]
) -> None:
    for method in methods.split():
        assert find_allowed_scopes(api_request, create_token, method, path) == scopes, method


def test_unsupported_method_needs_no_scope(ann: str, api_request: APIRequest) -> None:
    assert_problem(api_request("DELETE", "/users", ann), 405)


def test_scope_self_allows_nothing_to_a_program() -> None:
    with pytest.raises(PermissionDenied):
        require_any_scope(Caller(email=None, scopes=frozenset(["self"]), token_id="-"), ["self"])


def test_scope_self_does_not_replace_another_scope_for_your_own_email(ann: str, api_request: APIRequest) -> None:
    assert_problem(api_request("POST", "/users", ann, {"email": ANN, "name": "Ann"}), 403)


@pytest.mark.usefixtures("ann", "bob")
def test_administrator_reads_the_week_of_a_user_who_shares_with_nobody(
    root: str, api_request: APIRequest, settings: Any
) -> None:
    settings.SHARING = "nobody"

    assert api_request("GET", f"/users/{BOB}/availability", root).status_code == 200


@pytest.mark.usefixtures("ann")
def test_token_without_the_scope_self_cannot_copy_itself(api_request: APIRequest, create_token: CreateToken) -> None:
    response = api_request("POST", "/tokens", create_token(ANN, "users:read"), {"scopes": ["users:read"]})

    assert_problem(response, 403, "This needs a token with the scope self")
