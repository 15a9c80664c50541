"""create_token --new-user: the first user of a system that needs tokens."""

from typing import Any

from rest_framework.test import APIClient

from tests.support.system.commands import call


def test_new_user_is_stored_with_a_token(client: APIClient) -> None:
    created = call("create_token", "bob@example.org", "--new-user", "Bob")

    assert (created.code, created.out[:4]) == (0, "w2m_")
    assert client.get("/users/bob@example.org").json()["name"] == "Bob"


def test_existing_user_is_unchanged(client: APIClient, ann: dict[str, Any]) -> None:
    assert call("create_token", "ann@example.org", "--new-user", "Other").code == 0

    assert client.get("/users/ann@example.org").json() == ann


def test_user_without_a_name_is_rejected(client: APIClient) -> None:
    created = call("create_token", "bob@example.org", "--new-user", "")

    assert created.code == 1
    assert "name" in created.err
    assert client.get("/users/bob@example.org").status_code == 404


def test_invalid_options_create_no_user(client: APIClient) -> None:
    assert call("create_token", "bob@example.org", "--new-user", "Bob", "--scope", "nothing").code == 1

    assert client.get("/users/bob@example.org").status_code == 404
