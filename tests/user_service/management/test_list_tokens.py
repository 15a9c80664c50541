"""The command list_tokens."""

import json

import pytest

from tests.support.system.commands import call
from user_service.access.models import Caller
from user_service.access.services.tokens import start_session
from user_service.store import users


def create_token(name: str, days: int) -> str:
    created = call("create_token", f"{name}@example.org", "--new-user", name, "--days", str(days), "--json")
    return str(json.loads(created.out)["id"])


def test_tokens_of_all_users_are_listed_by_expiry_up_to_the_limit() -> None:
    late, early, middle = create_token("ann", 300), create_token("bob", 10), create_token("ann", 20)

    everything = json.loads(call("list_tokens", "--json").out)["results"]
    first_two = call("list_tokens", "--limit", "2")

    assert [token["id"] for token in everything] == [early, middle, late]
    assert [line.split("\t")[:2] for line in first_two.out.splitlines()] == [
        ["email", "id"],
        ["bob@example.org", early],
        ["ann@example.org", middle],
    ]
    assert first_two.err.startswith("There are more than 2.")


def test_sessions_and_tokens_that_no_longer_work_are_omitted() -> None:
    valid, revoked = create_token("ann", 30), create_token("ann", 1)
    create_token("bob", 1)
    call("revoke_token", "ann@example.org", revoked)
    users.delete("bob@example.org")
    start_session(Caller(email="ann@example.org", scopes=frozenset(), token_id="-"))

    assert [token["id"] for token in json.loads(call("list_tokens", "--json").out)["results"]] == [valid]


@pytest.mark.parametrize("limit", ["0", "1001", "many"])
def test_invalid_limit_is_rejected(limit: str) -> None:
    listed = call("list_tokens", "--limit", limit)

    assert (listed.code, listed.out) == (1, "")
    assert "limit: " in listed.err


def test_unknown_email_is_an_error():
    listed = call("list_tokens", "nan@example.org")

    assert (listed.code, listed.out) == (1, "")
    assert listed.err == call("show_user", "nan@example.org").err


def test_user_without_tokens_has_an_empty_list():
    users.create(email="ann@example.org", name="Ann")

    assert call("list_tokens", "ann@example.org", "--json") == (0, '{"results": []}\n', "")


def test_session_of_someone_who_has_not_signed_up_is_listed():
    start_session(Caller(email="new@example.org", scopes=frozenset({"self"}), token_id="-", is_provider_verified=True))

    assert len(json.loads(call("list_tokens", "new@example.org", "--json").out)["results"]) == 1
