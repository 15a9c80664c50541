"""W2Meet tokens: how they are created, used, revoked, and how they expire."""

import re
import zlib
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from typing import Any

import django_redis
import pytest
import time_machine
from hypothesis import given
from hypothesis import strategies as st

from tests.support.access.tokens import ANN, BOB, APIRequest, CreateToken
from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.system.commands import call
from tests.support.system.servers import eventually
from user_service.access import crypto
from user_service.access.models import DEFAULT_SCOPES, Scope
from user_service.store import keys

TOKEN = re.compile(r"w2m_[0-9A-Za-z]{36}")


def test_new_token_is_shown_once_and_works(ann: str, api_request: APIRequest) -> None:
    created = api_request("POST", "/tokens", ann, {"name": "My script", "scopes": ["self"], "days": 2})

    assert created.status_code == 201, created.content
    assert created.headers["Cache-Control"] == "no-store"
    issued = created.json()
    token = issued.pop("token")
    assert TOKEN.fullmatch(token)
    assert token.endswith(issued["hint"])
    assert (issued["name"], issued["scopes"], issued["is_session"], issued["used_at"]) == (
        "My script",
        ["self"],
        False,
        None,
    )
    lifetime = datetime.fromisoformat(issued["expires_at"]) - datetime.fromisoformat(issued["created_at"])
    assert lifetime == timedelta(days=2)
    me = api_request("GET", "/me", token)
    assert me.json() == {"email": ANN, "name": "Ann", "is_stored": True, "scopes": ["self"]}
    listed = api_request("GET", "/tokens", ann).json()["results"]
    assert issued in [{name: item[name] for name in issued} | {"used_at": None} for item in listed]
    assert not any("token" in item for item in listed)
    detail = api_request("GET", f"/tokens/{issued['id']}", ann)
    assert detail.headers["Cache-Control"] == "no-store"
    assert [detail.json() | {"url": f"http://testserver/tokens/{issued['id']}"}] == [
        item for item in listed if item["id"] == issued["id"]
    ]


def test_default_scopes_and_lifetime(ann: str, api_request: APIRequest) -> None:
    created = api_request("POST", "/tokens", ann, {}).json()

    assert created["scopes"] == ["self", "freebusy:read"] == list(DEFAULT_SCOPES)
    assert datetime.fromisoformat(created["expires_at"]) - datetime.fromisoformat(created["created_at"]) == timedelta(
        days=90
    )


@pytest.mark.parametrize(
    ("body", "error"),
    [
        ({"days": 0}, ("days", "min_value")),
        ({"days": 366}, ("days", "max_value")),
        ({"days": "2"}, ("days", "invalid")),
        ({"scopes": []}, ("scopes", "min_length")),
        ({"scopes": ["everything"]}, ("scopes[0]", "invalid_choice")),
        ({"scopes": "self"}, ("scopes", "not_a_list")),
        ({"name": ""}, ("name", "blank")),
        ({"name": "x" * 101}, ("name", "max_length")),
        ({"email": BOB}, ("email", "unknown")),
    ],
)
def test_invalid_input_creates_no_token(
    body: dict[str, Any], error: tuple[str, str], ann: str, api_request: APIRequest
) -> None:
    assert get_field_errors(api_request("POST", "/tokens", ann, body)) == [error]
    assert len(api_request("GET", "/tokens", ann).json()["results"]) == 1


@pytest.mark.parametrize("scope", ["users:read", "users:write", "freebusy:read:all"])
def test_scopes_that_the_caller_lacks_are_rejected(scope: str, ann: str, api_request: APIRequest) -> None:
    assert_problem(
        api_request("POST", "/tokens", ann, {"scopes": ["self", scope]}), 403, "You cannot grant scopes you do not have"
    )
    assert len(api_request("GET", "/tokens", ann).json()["results"]) == 1


def test_users_write_grants_bookings(ann: str, root: str, api_request: APIRequest) -> None:
    assert api_request("POST", "/tokens", root, {"scopes": ["bookings"]}).json().get("scopes") == ["bookings"]
    assert_problem(api_request("POST", "/tokens", ann, {"scopes": ["bookings"]}), 403)


def test_tokens_need_the_scope_self(bob: str, create_token: CreateToken, api_request: APIRequest) -> None:
    reader = create_token(BOB, "freebusy:read")

    assert_problem(api_request("GET", "/tokens", reader), 403)
    assert_problem(api_request("POST", "/tokens", reader, {}), 403)
    assert_problem(api_request("DELETE", f"/tokens/{get_token_id(bob, api_request)}", reader), 403)
    assert api_request("GET", "/me", bob).status_code == 200


def get_token_id(token: str, api_request: APIRequest) -> str:
    """Return the id of a token."""
    token_id: str = next(
        item["id"] for item in api_request("GET", "/tokens", token).json()["results"] if token.endswith(item["hint"])
    )
    return token_id


def test_revoked_token_returns_401(ann: str, create_token: CreateToken, api_request: APIRequest) -> None:
    other = create_token(ANN)

    assert api_request("DELETE", f"/tokens/{get_token_id(other, api_request)}", ann).status_code == 204
    assert_problem(api_request("GET", "/me", other), 401, "This token is not valid")
    assert api_request("GET", "/me", ann).status_code == 200


def test_tokens_of_other_users_return_404(ann: str, bob: str, api_request: APIRequest) -> None:
    bobs = get_token_id(bob, api_request)

    rejected, unknown = api_request("DELETE", f"/tokens/{bobs}", ann), api_request("DELETE", "/tokens/nothing", ann)
    assert_problem(api_request("GET", f"/tokens/{bobs}", ann), 404, code="unknown-token")

    assert_problem(rejected, 404, f"There is no token {bobs}")
    assert_problem(unknown, 404, "There is no token nothing")
    assert api_request("GET", "/me", bob).status_code == 200


def test_secret_in_place_of_the_id_names_the_remedy_and_is_not_repeated(ann: str, api_request: APIRequest) -> None:
    result = call("revoke_token", ANN, ann)
    response = api_request("DELETE", f"/tokens/{ann}", ann)

    assert (result.code, response.status_code) == (1, 404)
    for message in (result.err, response.json()["detail"]):
        assert "This is a token, not its id. Nothing has changed." in message
        assert ann not in message


def test_expired_token_returns_401(ann: str, create_token: CreateToken, api_request: APIRequest) -> None:
    create_token(ANN, days=1)
    redis = django_redis.get_redis_connection()

    for key in redis.scan_iter("token*"):
        assert 86_000 <= redis.ttl(key) <= 86_400
    for key in redis.scan_iter("token:*"):
        redis.pexpire(key, 1)
    eventually(lambda: api_request("GET", "/me", ann).status_code == 401, "the end of the token")


def test_new_user_with_the_same_email_has_no_tokens(
    ann: str, root: str, create_user: Callable[..., None], api_request: APIRequest
) -> None:
    assert api_request("DELETE", f"/users/{ANN}", root).status_code == 204
    assert not django_redis.get_redis_connection().exists(keys.token_index(ANN))
    create_user(ANN)

    assert_problem(api_request("GET", "/me", ann), 401)


def test_token_does_not_work_for_a_restored_user_with_another_id(
    ann: str, create_user: Callable[..., None], api_request: APIRequest
) -> None:
    redis = django_redis.get_redis_connection()
    redis.delete(keys.user(ANN))  # as restoring a backup or an older release would do
    assert_problem(api_request("GET", "/me", ann), 401)
    create_user(ANN)

    assert_problem(api_request("GET", "/me", ann), 401)


def test_users_of_early_releases_get_an_id_with_their_first_token(
    create_user: Callable[..., None], create_token: CreateToken, api_request: APIRequest
) -> None:
    create_user(ANN)
    redis = django_redis.get_redis_connection()
    old = re.sub(rb',"id":"[^"]+"', b"", redis.get(keys.user(ANN)))
    redis.set(keys.user(ANN), old)
    token = create_token(ANN)

    assert api_request("GET", "/me", token).status_code == 200
    redis.set(keys.user(ANN), old)  # another user, created by an older release
    assert_problem(api_request("GET", "/me", token), 401)


def test_last_use_is_stored_to_the_minute(ann: str, api_request: APIRequest) -> None:
    api_request("GET", "/me", ann)
    before = datetime.now(UTC).replace(second=0, microsecond=0)

    (used,) = [item["used_at"] for item in api_request("GET", "/tokens", ann).json()["results"]]

    assert before - timedelta(minutes=1) <= datetime.fromisoformat(used) <= datetime.now(UTC)


def test_using_a_revoked_token_stores_nothing(ann: str, api_request: APIRequest) -> None:
    assert api_request("DELETE", f"/tokens/{get_token_id(ann, api_request)}", ann).status_code == 204

    assert_problem(api_request("GET", "/me", ann), 401)
    redis = django_redis.get_redis_connection()
    assert [(redis.hkeys(key), redis.ttl(key) > 0) for key in redis.scan_iter("token*")] == [([b"revoked"], True)]


def test_user_has_at_most_100_tokens(ann: str, create_token: CreateToken, api_request: APIRequest) -> None:
    others = [create_token(ANN) for _ in range(99)]

    assert_problem(api_request("POST", "/tokens", ann, {}), 409, code="too-many-tokens")
    assert api_request("DELETE", f"/tokens/{get_token_id(others[0], api_request)}", ann).status_code == 204
    assert api_request("POST", "/tokens", ann, {}).status_code == 201
    expired = f"{crypto.hash_secret(others[1])} 1"
    django_redis.get_redis_connection().hset(keys.token_index(ANN), get_token_id(others[1], api_request), expired)
    assert api_request("POST", "/tokens", ann, {}).status_code == 201


def test_tokens_are_not_stored_in_plain_text(ann: str) -> None:
    redis = django_redis.get_redis_connection()
    stored = list(redis.scan_iter())
    for key in list(stored):
        key_type = redis.type(key)
        if key_type == b"hash":
            stored += redis.hvals(key)
        elif key_type == b"string":
            stored.append(redis.get(key))

    assert not any(ann.encode() in value or ann[4:].encode() in value for value in stored)


@given(st.integers(4, 39), st.characters(exclude_categories=["Cs"]))
def test_checksum_detects_typos(position: int, character: str) -> None:
    token = crypto.generate_secret()
    typo = token[:position] + character + token[position + 1 :]

    assert crypto.is_well_formed(token)
    assert crypto.is_well_formed(typo) == (typo == token)
    assert not crypto.is_well_formed(token[:-1])
    assert not crypto.is_well_formed(f"{token}0")


def test_checksum_is_crc_32_in_base_62() -> None:
    token = crypto.generate_secret()
    alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

    number = 0
    for character in token[34:]:
        number = number * 62 + alphabet.index(character)

    assert number == zlib.crc32(token[4:34].encode())


def test_skewed_system_time_does_not_matter(ann: str, api_request: APIRequest) -> None:
    with time_machine.travel(datetime.now(UTC) - timedelta(days=400)):
        assert api_request("GET", "/me", ann).status_code == 200


@pytest.mark.usefixtures("ann")
def test_scopes_of_other_releases_are_ignored(create_token: CreateToken, api_request: APIRequest) -> None:
    assert_problem(
        api_request("GET", "/users", create_token(ANN, "users:everything")),
        403,
        f"This needs a token with the scope {Scope.READ_USERS}",
    )
