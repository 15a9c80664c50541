"""A login belongs to one account at the provider, whatever email the provider shows for it."""

import re
from collections.abc import Callable
from dataclasses import replace
from typing import Any

import django_redis
import orjson
import pytest
from rest_framework.exceptions import AuthenticationFailed

from tests.support.access.tokens import ANN, BOB, APIRequest
from tests.support.system import commands
from tests.support.system.commands import call
from user_service.access.authentication import authenticate_token
from user_service.access.models import Caller
from user_service.access.services.tokens import start_session
from user_service.contrib.openid.backends import authenticate_claims
from user_service.contrib.openid.exceptions import AccountMismatch
from user_service.contrib.openid.models import Claims
from user_service.store import keys, users

NEW = "new@example.org"
A, B = (f"{kind}-{'0' * 23}1" for kind in ("aaaaaaaa", "bbbbbbbb"))
OTHER_A = f"aaaaaaaa-{'0' * 23}2"


def log_in(account: str, email: str) -> Caller:
    """Return the caller of an account at a provider that has verified this email."""
    return authenticate_claims(Claims("the subject", account, email, frozenset(), "-"))


def index() -> set[bytes]:
    """Return the entries of the account index."""
    redis = django_redis.get_redis_connection()
    return {entry for key in redis.scan_iter("accounts:*") for entry in redis.zrange(key, 0, -1)}


def test_a_second_account_with_the_same_email_is_rejected(create_user: Callable[..., None]) -> None:
    create_user(ANN)
    assert log_in(A, ANN).email == ANN

    with pytest.raises(AccountMismatch) as exc_info:
        log_in(OTHER_A, ANN)

    assert exc_info.value.status_code == 403
    assert f"allow_account {ANN} {OTHER_A}" in str(exc_info.value.detail)
    assert log_in(A, ANN).email == ANN


def test_an_administrator_allows_a_second_account(create_user: Callable[..., None], caplog: Any) -> None:
    create_user(ANN)
    log_in(A, ANN)

    assert commands.call("allow_account", ANN, OTHER_A) == (0, f"allowed {OTHER_A}\n", "")
    assert commands.get_audit_lines(caplog) == [
        f"command allow_account linked an account object user:{users.get(ANN).id}"
    ]

    assert log_in(OTHER_A, ANN).email == log_in(A, ANN).email == ANN


@pytest.mark.parametrize(
    ("email", "account", "message"),
    [(ANN, "bob", "Copy it from the login error page"), (BOB, A, f"There is no user with the email {BOB}")],
)
def test_an_unknown_account_or_user_cannot_be_allowed(
    email: str, account: str, message: str, create_user: Callable[..., None]
) -> None:
    create_user(ANN)

    code, out, err = commands.call("allow_account", email, account)

    assert (code, out) == (1, "")
    assert message in err
    assert index() == set()


def test_an_account_with_a_new_email_is_the_same_person(create_user: Callable[..., None]) -> None:
    create_user(ANN)
    log_in(A, ANN)

    assert log_in(A, NEW).email == ANN
    create_user(NEW)
    caller = log_in(A, NEW)
    assert (caller.email, caller.user_id) == (ANN, users.get(ANN).id)


def test_the_next_owner_of_an_email_is_rejected(create_user: Callable[..., None]) -> None:
    create_user(ANN)
    log_in(A, ANN)
    log_in(A, NEW)

    with pytest.raises(AccountMismatch):
        log_in(OTHER_A, ANN)


def test_one_account_is_linked_per_issuer_and_audience(create_user: Callable[..., None]) -> None:
    """The subject differs between issuers and, at some providers, between audiences."""
    create_user(ANN)

    assert log_in(A, ANN).email == log_in(B, ANN).email == ANN
    assert users.get(ANN).accounts == (A, B)


def test_the_user_who_signs_up_keeps_the_account(api_request: APIRequest, settings: Any) -> None:
    settings.SIGN_UP = True
    session = start_session(log_in(A, ANN)).secret
    assert api_request("POST", "/users", session, {"email": ANN, "name": "Ann"}).status_code == 201

    assert log_in(A, NEW).email == ANN
    with pytest.raises(AccountMismatch):
        log_in(OTHER_A, ANN)


def test_a_session_without_an_account_ends_with_the_next_login(create_user: Callable[..., None], settings: Any) -> None:
    """Releases up to 1.4 let every account with the email log in, and did not store which one it was."""
    settings.SIGN_UP = True
    create_user(ANN)
    earlier = start_session(replace(log_in(A, BOB), email=ANN, account="")).secret
    assert authenticate_token(earlier).email == ANN

    session = start_session(log_in(A, ANN)).secret

    with pytest.raises(AuthenticationFailed):
        authenticate_token(earlier)
    assert authenticate_token(session).email == ANN


def test_a_deleted_user_leaves_no_account(create_user: Callable[..., None]) -> None:
    create_user(ANN)
    log_in(A, ANN)
    log_in(B, ANN)
    assert index() == {f"{account} {ANN}".encode() for account in (A, B)}

    assert call("delete_user", ANN, "--yes").code == 0

    assert index() == set()
    assert log_in(OTHER_A, ANN).user_id == ""


def test_linking_an_account_changes_no_api_response_or_export(
    root: str, api_request: APIRequest, create_user: Callable[..., None]
) -> None:
    create_user(ANN)

    def snapshot() -> list[Any]:
        responses = [api_request("GET", f"/users/{ANN}{part}", root) for part in ("", "/availability", "/sharing")]
        return [(response.content, response["ETag"]) for response in responses] + [commands.call("export_users")]

    before = snapshot()
    log_in(A, ANN)

    assert users.get(ANN).accounts == (A,)
    assert snapshot() == before
    # A change of the user keeps the account.
    assert api_request("PATCH", f"/users/{ANN}", root, {"name": "Anna"}).status_code == 200
    assert users.get(ANN).accounts == (A,)


def test_the_next_login_restores_a_link_that_an_earlier_release_dropped(create_user: Callable[..., None]) -> None:
    create_user(ANN)
    log_in(A, ANN)
    redis = django_redis.get_redis_connection()
    record = orjson.loads(redis.get(keys.user(ANN)))
    del record["accounts"]
    redis.set(keys.user(ANN), orjson.dumps(record))

    assert log_in(A, ANN).email == ANN

    assert users.get(ANN).accounts == (A,)


def test_a_linked_account_logs_in_without_a_write(create_user: Callable[..., None]) -> None:
    create_user(ANN)
    log_in(A, ANN)
    redis = django_redis.get_redis_connection()
    redis.config_set("maxmemory", "1")
    try:
        assert log_in(A, ANN).email == ANN
    finally:
        redis.config_set("maxmemory", "0")


def test_the_command_in_the_error_can_be_pasted_into_a_shell(create_user: Callable[..., None]) -> None:
    email = "`date`$x'@example.org"
    create_user(email)
    log_in(A, email)

    with pytest.raises(AccountMismatch, match=re.escape("allow_account '`date`$x'\"'\"'@example.org' aaaaaaaa")):
        log_in(OTHER_A, email)


def test_allowing_a_linked_account_changes_nothing(create_user: Callable[..., None]) -> None:
    create_user(ANN)
    log_in(A, ANN)

    commands.call("allow_account", ANN, A)

    assert users.get(ANN).accounts == (A,)


def test_sign_up_in_a_session_without_an_account_links_none(api_request: APIRequest, settings: Any) -> None:
    settings.SIGN_UP = True
    session = start_session(replace(log_in(A, ANN), account=""))  # as early releases stored it

    api_request("POST", "/users", session.secret, {"email": ANN, "name": "Ann"})

    assert users.get(ANN).accounts == ()
