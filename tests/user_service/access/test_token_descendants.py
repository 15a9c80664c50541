"""Which token created which: in the audit log, in list_tokens, and in revoke_token."""

import json
import logging
from collections.abc import Callable

import pytest
from rest_framework.exceptions import AuthenticationFailed

from tests.support.access.tokens import ANN, APIRequest
from tests.support.api.problems import assert_problem
from tests.support.system.commands import call, get_audit_lines
from user_service.access.services.tokens import (
    RECENT_ANCESTORS,
    issue_token,
    revoke_descendants,
    start_session,
    verify_token,
)
from user_service.store import tokens, users


@pytest.fixture
def create_child(api_request: APIRequest) -> Callable[[str], str]:
    return lambda secret: api_request("POST", "/tokens", secret, {"name": "Child", "days": 365}).json()["token"]


@pytest.fixture
def are_valid(api_request: APIRequest) -> Callable[..., list[bool]]:
    return lambda *secrets: [api_request("GET", "/me", secret).status_code == 200 for secret in secrets]


def get_id(secret: str) -> str:
    return verify_token(secret).token_id


def test_rotation_works_and_both_steps_are_audited(
    ann: str, create_child, are_valid, api_request: APIRequest, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.INFO)
    old_id, user = get_id(ann), f"user:{users.get(ANN).id}"

    new = create_child(ann)
    assert api_request("DELETE", f"/tokens/{old_id}", new).status_code == 204

    assert get_audit_lines(caplog) == [
        f"token created by token {old_id} object {user} token:{get_id(new)}",
        f"token revoked by token {get_id(new)} object {user} token:{old_id}",
    ]
    assert are_valid(ann, new) == [False, True]


def test_list_shows_the_creator(ann: str, create_child) -> None:
    child = create_child(ann)

    header, *rows = (line.split("\t") for line in call("list_tokens", ANN).out.splitlines())
    listed = json.loads(call("list_tokens", "--json").out)["results"]

    assert header[-1] == "created_by"
    assert {row[0]: row[-1] for row in rows} == {get_id(ann): "-", get_id(child): get_id(ann)}
    assert [token["created_by"] for token in listed] == [None, get_id(ann)]


def test_revocation_ends_the_descendants(
    ann: str, create_child, are_valid, api_request: APIRequest, caplog: pytest.LogCaptureFixture
) -> None:
    leaked, sibling = create_child(ann), create_child(ann)
    child = create_child(leaked)
    grandchild = create_child(child)
    ended_ids = [get_id(secret) for secret in (leaked, child, grandchild)]
    caplog.set_level(logging.INFO)
    caplog.clear()

    assert api_request("DELETE", f"/tokens/{ended_ids[0]}", ann).status_code == 204

    assert sorted(line.rpartition("token:")[2] for line in get_audit_lines(caplog)) == sorted(ended_ids)
    assert are_valid(ann, sibling, leaked, child, grandchild) == [True, True, False, False, False]


def test_revocation_spares_the_caller_and_what_it_made(ann: str, create_child, are_valid, api_request) -> None:
    new, stolen = create_child(ann), create_child(ann)
    made_by_new = create_child(new)

    api_request("DELETE", f"/tokens/{get_id(ann)}?descendants=end", new)

    assert are_valid(ann, stolen, new, made_by_new) == [False, False, True, True]


def test_rotation_asks_about_another_descendant(ann, create_child, are_valid, api_request):
    script = api_request("POST", "/tokens", ann, {"name": "Nightly export"}).json()
    new = create_child(ann)
    made_by_new, path = create_child(new), f"/tokens/{get_id(ann)}"

    response = api_request("DELETE", path, new)

    assert_problem(response, 409, "Nothing was revoked", code="token-has-descendants")
    assert f"still valid: Nightly export ({script['id']})." in response.json()["detail"]
    assert are_valid(ann, script["token"]) == [True, True]
    assert api_request("DELETE", f"{path}?descendants=keep", new).status_code == 204
    assert are_valid(ann, script["token"], new, made_by_new) == [False, True, True, True]


def test_rotation_does_not_ask_about_the_descendants_of_the_caller(ann, create_child, are_valid, api_request):
    new = create_child(ann)
    made_by_new = create_child(new)

    assert api_request("DELETE", f"/tokens/{get_id(ann)}", new).status_code == 204
    assert are_valid(ann, new, made_by_new) == [False, True, True]


@pytest.mark.parametrize(("choice", "stay_valid"), [("keep", True), ("end", False)])
def test_token_that_revokes_itself_must_choose(ann, create_child, are_valid, api_request, choice, stay_valid):
    child = create_child(ann)
    grandchild, path = create_child(child), f"/tokens/{get_id(ann)}"

    response = api_request("DELETE", path, ann)

    detail = assert_problem(response, 409, code="token-has-descendants")["detail"]
    assert all(text in detail for text in (get_id(child), get_id(grandchild), f"descendants={choice}"))
    assert api_request("DELETE", f"{path}?descendants={choice}", ann).status_code == 204
    assert are_valid(ann, child, grandchild) == [False, stay_valid, stay_valid]


def test_sessions_and_ended_tokens_do_not_count(ann, create_child, are_valid, api_request):
    session = start_session(verify_token(ann), ann).secret
    tokens.revoke(ANN, get_id(create_child(ann)))

    assert api_request("DELETE", f"/tokens/{get_id(ann)}", ann).status_code == 204
    assert are_valid(ann, session) == [False, False]


def test_token_revokes_the_session_in_which_it_was_created(ann, create_child, are_valid, api_request):
    session = start_session(verify_token(ann), ann).secret
    made_in_session = create_child(session)

    assert api_request("DELETE", f"/tokens/{get_id(session)}", made_in_session).status_code == 204
    assert are_valid(session, ann, made_in_session) == [False, True, True]


def test_session_is_not_asked(ann, create_child, are_valid, api_request):
    session = start_session(verify_token(ann), ann).secret
    other, made_in_session = create_child(ann), create_child(session)

    assert api_request("DELETE", f"/tokens/{get_id(ann)}", session).status_code == 204
    assert are_valid(ann, other, made_in_session) == [False, False, True]


def test_unrelated_token_can_keep_the_descendants(ann, create_child, create_token, are_valid, api_request):
    child = create_child(ann)

    assert api_request("DELETE", f"/tokens/{get_id(ann)}?descendants=keep", create_token(ANN)).status_code == 204
    assert are_valid(ann, child) == [False, True]


def test_ancestor_that_has_ended_is_a_404_and_no_question(ann, create_child, api_request):
    path, new, _other = f"/tokens/{get_id(ann)}", create_child(ann), create_child(ann)
    api_request("DELETE", f"{path}?descendants=keep", new)

    assert_problem(api_request("DELETE", path, new), 404, code="unknown-token")


def test_unknown_choice_revokes_nothing(ann, are_valid, api_request):
    response = api_request("DELETE", f"/tokens/{get_id(ann)}?descendants=yes", ann)

    assert_problem(response, 400)
    assert "keep" in response.text
    assert are_valid(ann) == [True]


def test_repeated_revocation_of_a_rotated_token_ends_nothing(ann: str, create_child, are_valid, api_request) -> None:
    old = create_child(ann)
    old_id, new = get_id(old), create_child(old)
    api_request("DELETE", f"/tokens/{old_id}", new)

    assert api_request("DELETE", f"/tokens/{old_id}", ann).status_code == 404
    assert are_valid(new) == [True]


def test_command_ends_the_descendants(ann: str, create_child, are_valid, caplog: pytest.LogCaptureFixture) -> None:
    first_id, child = get_id(ann), create_child(ann)
    child_id = get_id(child)
    caplog.set_level(logging.INFO)
    caplog.clear()

    result = call("revoke_token", ANN, first_id)

    assert (result.out, result.err) == (f"revoked {child_id}\nrevoked {first_id}\n", "")
    user = f"user:{users.get(ANN).id}"
    assert get_audit_lines(caplog) == [
        f"command revoke_token revoked a descendant of token {first_id} object {user} token:{child_id}",
        f"command revoke_token revoked object {user} token:{first_id}",
    ]
    assert are_valid(ann, child) == [False, False]


def test_command_needs_the_option_for_a_token_that_has_ended(ann: str, create_child, are_valid) -> None:
    first_id, child = get_id(ann), create_child(ann)
    child_id = get_id(child)
    tokens.revoke(ANN, first_id)

    rejected = call("revoke_token", ANN, first_id)

    assert (rejected.code, are_valid(child)) == (1, [True])
    assert "add --with-descendants" in rejected.err
    result = json.loads(call("revoke_token", ANN, first_id, "--with-descendants", "--json").out)
    assert result == {"revoked": first_id, "revoked_descendants": [child_id]}
    assert are_valid(child) == [False]


def test_ancestors_and_siblings_stay_valid(ann: str, create_child, are_valid) -> None:
    child, sibling = create_child(ann), create_child(ann)
    grandchild = create_child(child)

    assert call("revoke_token", ANN, get_id(child), "--with-descendants").code == 0

    assert are_valid(ann, sibling, child, grandchild) == [True, True, False, False]


@pytest.mark.parametrize("token_id", ["0123", "", "-"])
def test_unknown_id_revokes_nothing(ann: str, create_child, are_valid, token_id: str) -> None:
    child = create_child(ann)

    assert call("revoke_token", ANN, token_id, "--with-descendants").code == 1
    assert are_valid(ann, child) == [True, True]


def test_long_rotation_keeps_the_first_token_and_the_valid_ones_as_ancestors(ann: str, create_child) -> None:
    first_id, second = get_id(ann), create_child(ann)
    second_id, latest = get_id(second), create_child(second)
    tokens.revoke(ANN, first_id)
    for _ in range(RECENT_ANCESTORS + 5):
        caller = verify_token(latest)
        latest = issue_token(ANN, name="Next", scopes=["self"], days=1, creator=caller).secret
        tokens.revoke(ANN, caller.token_id)

    assert tokens.get(ANN, get_id(latest)).ancestor_ids[RECENT_ANCESTORS:] == (second_id, first_id)


def test_token_that_is_created_during_the_revocation_is_revoked_too(ann: str, create_child) -> None:
    first_id = get_id(ann)
    children = {get_id(child): child for child in (create_child(ann), create_child(ann))}
    tokens.revoke(ANN, first_id)
    revocations = revoke_descendants(ANN, first_id)

    del children[next(revocations)]
    create_child(*children.values())

    assert len(list(revocations)) == 2
    assert tokens.get_all(ANN) == []


def test_request_that_was_authenticated_before_the_revocation_creates_no_token(ann: str) -> None:
    caller = verify_token(ann)
    call("revoke_token", ANN, caller.token_id, "--with-descendants")

    with pytest.raises(AuthenticationFailed):
        issue_token(ANN, name="Late", scopes=["self"], days=365, creator=caller)

    assert tokens.get_all(ANN) == []
