"""Trailing slashes in paths, although emails may have slashes."""

import pytest
from rest_framework.test import APIClient


@pytest.mark.parametrize("email", ["a/b@example.org", "/a@example.org", "a//b/@example.org", "a%2f?b@example.org"])
@pytest.mark.parametrize("end", ["", "/availability"])
def test_emails_with_slashes_work_with_a_trailing_slash(client: APIClient, email: str, end: str) -> None:
    created = client.post("/users", {"email": email, "name": "Test User"}, format="json")
    path = f"{created['Location']}{end}"

    assert client.get(path).json()["email"] == email
    redirect = client.get(f"{path}/")
    assert redirect.status_code == 301
    assert client.get(redirect["Location"]).json()["email"] == email


@pytest.mark.usefixtures("ann")
def test_changes_are_redirected_with_their_method(client: APIClient) -> None:
    response = client.patch("/users/ann@example.org/", {"name": "Anna"}, format="json", follow=True)

    assert response.status_code == 200
    assert client.get("/users/ann@example.org").json()["name"] == "Anna"


def test_unknown_users_return_404_with_a_trailing_slash(client: APIClient) -> None:
    assert client.get("/users/nobody@example.org/", follow=True).status_code == 404
    assert client.get("/users/nobody/evil.example/", follow=True).status_code == 404
