"""Deleting a user or changing their email gives nobody more access."""

from dataclasses import replace
from typing import Any

import pytest

from tests.support.access.tokens import ANN, BOB, ROOT, APIRequest
from tests.support.system.commands import call
from user_service.access.crypto import hash_secret
from user_service.models import Sharing
from user_service.services.deletion import remove_references
from user_service.services.email_change import EmailChange, change_email
from user_service.services.sharing import bind_to_current_users
from user_service.store import tokens, users

NEW = "new@example.org"


def test_tokens_are_revoked_before_a_user_is_deleted(ann: str) -> None:
    remove_references({ANN: users.get(ANN)}, track=lambda *_: [], report=print)

    assert tokens.get_by_digest(hash_secret(ann)) is None


def test_tokens_do_not_work_while_the_email_changes(ann: str, api_request: APIRequest) -> None:
    statuses = set()

    def track(*_: Any) -> list[Any]:
        statuses.add(api_request("GET", "/me", ann).status_code)
        return []

    change_email(EmailChange(ANN, NEW, users.get(ANN).id), track=track, warn=print)

    assert statuses == {401}


@pytest.mark.usefixtures("ann", "bob")
@pytest.mark.parametrize("sharing", [Sharing("list", (ROOT,)), Sharing("list", (BOB,), {BOB: "deleted"})])
def test_list_that_does_not_name_a_user_never_gains_them(sharing: Sharing) -> None:
    users.transform(ANN, lambda user: replace(user, sharing=sharing))

    assert bind_to_current_users(sharing) == sharing
    assert call("change_email", BOB, NEW).code == 0
    assert users.get(ANN).sharing == sharing
