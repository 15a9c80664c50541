"""create_token --new-user: the first user of a system that needs tokens."""

from typing import Any

from rest_framework.test import APIClient

from tests.support.commands import call


def test_new_user_is_stored_with_a_token(client: APIClient) -> None:
    made = call("create_token", "bob@example.org", "--new-user", "Bob")

    assert (made.code, made.out[:4]) == (0, "w2m_")
    assert client.get("/users/bob@example.org").json()["name"] == "Bob"


def test_known_user_stays_as_they_are(client: APIClient, ann: dict[str, Any]) -> None:
    assert call("create_token", "ann@example.org", "--new-user", "Other").code == 0

    assert client.get("/users/ann@example.org").json() == ann


def test_user_without_a_name_is_refused(client: APIClient) -> None:
    made = call("create_token", "bob@example.org", "--new-user", "")

    assert made.code == 1
    assert "name" in made.err
    assert client.get("/users/bob@example.org").status_code == 404


def test_nobody_is_stored_with_invalid_options(client: APIClient) -> None:
    assert call("create_token", "bob@example.org", "--new-user", "Bob", "--scope", "nothing").code == 1

    assert client.get("/users/bob@example.org").status_code == 404
