"""With ACCESS=open, every caller is an administrator without an email."""

from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem
from user_service.access.models import ADMINISTRATOR, ALL_SCOPES
from user_service.services.sharing import is_visible
from user_service.store import users


@pytest.mark.parametrize(("method", "path"), [("GET", "/tokens"), ("DELETE", "/tokens/5f2d8c1e9a7b4c60")])
def test_caller_has_no_tokens(client: APIClient, method: str, path: str) -> None:
    assert_problem(client.generic(method, path), 403, "Tokens belong to users")


def test_caller_has_every_scope(client: APIClient) -> None:
    assert client.get("/me").json()["scopes"] == list(ALL_SCOPES)


def test_sharing_hides_nobody(ann: dict[str, Any], settings: Any) -> None:
    settings.SHARING = "nobody"

    assert is_visible(ADMINISTRATOR, users.get(ann["email"]))
