"""GET /users/{email}."""

from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem


def test_user_has_an_etag(client: APIClient, ann: dict[str, Any]) -> None:
    response = client.get("/users/ann@example.org")

    assert response.status_code == 200
    assert response.json() == ann
    assert response["ETag"]


@pytest.mark.parametrize("spelling", ["ANN@Example.org", "%20ann@example.org%20", "ann%40example.org"])
def test_every_spelling_of_an_email_finds_the_user(client: APIClient, ann: dict[str, Any], spelling: str) -> None:
    assert client.get(f"/users/{spelling}").json() == ann


@pytest.mark.parametrize("path", ["nobody@example.org", "nobody", "a%00b", "a%ff", "%", "../users"])
def test_unknown_users_return_404(client: APIClient, ann: dict[str, Any], path: str) -> None:
    assert_problem(client.get(f"/users/{path}"), 404, code="unknown-user")


def test_404_names_the_email_and_the_path(client: APIClient) -> None:
    members = assert_problem(client.get("/users/N%C3%B3%20body%23@Example.org"), 404, code="unknown-user")

    assert members["detail"] == "There is no user with the email Nó body#@Example.org."
    assert members["instance"] == "/users/N%C3%B3%20body%23@Example.org"


def test_head_returns_the_headers_of_get(client: APIClient, ann: dict[str, Any]) -> None:
    response = client.head("/users/ann@example.org")

    assert response.status_code == 200
    assert response["ETag"] == client.get("/users/ann@example.org")["ETag"]
    assert client.head("/users/nobody@example.org").status_code == 404
