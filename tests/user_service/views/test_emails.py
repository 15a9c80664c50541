"""Every valid email works with every endpoint, whatever characters it contains."""

from typing import Any
from urllib.parse import quote

import pytest
import requests
from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem
from tests.support.system.servers import Service
from tests.support.users.user_data import NEVER, UNUSUAL_EMAILS, user_path


def test_one_unusual_email_has_the_maximum_length() -> None:
    assert max(map(len, UNUSUAL_EMAILS)) == 254


@pytest.mark.parametrize("email", UNUSUAL_EMAILS)
def test_every_endpoint_accepts_unusual_emails(client: APIClient, email: str) -> None:
    created = client.post("/users", {"email": email, "name": "Test User"}, format="json")

    assert created.status_code == 201
    assert created.json()["email"] == email
    assert created["Location"].isascii()
    for path in (created["Location"], user_path(email)):
        assert client.get(path).json() == created.json()
    assert client.patch(user_path(email), {"name": "Ann"}, format="json").json()["name"] == "Ann"
    assert client.put(f"{user_path(email)}/availability", {"grid": [[1] * 24] * 7}, format="json").status_code == 200
    assert client.get(f"{user_path(email)}/availability").json()["email"] == email
    assert client.get(f"/users/availability?email={quote(email, safe='')}").json()["results"]
    assert client.delete(created["Location"]).status_code == 204
    assert client.get(user_path(email)).status_code == 404


@pytest.mark.long
@pytest.mark.parametrize("email", UNUSUAL_EMAILS)
def test_unusual_emails_work_over_http(server: Service, email: str) -> None:
    def send(method: str, path: str, body: Any = None) -> requests.Response:
        return requests.request(method, server.url + path, json=body, timeout=30)

    created = send("POST", "/users", {"email": email, "name": "Test User"})

    assert created.status_code == 201
    location = created.headers["Location"]
    assert send("GET", location).json() == send("GET", user_path(email)).json() == created.json()
    assert send("PATCH", user_path(email), {"name": "Ann"}).json()["name"] == "Ann"
    assert send("PUT", f"{location}/availability", {"grid": NEVER}).json()["grid"] == NEVER
    assert send("GET", f"{user_path(email)}/availability").json()["email"] == email
    assert send("GET", f"/users/availability?email={quote(email, safe='')}").json()["results"]
    assert send("POST", "/users/availability/query", {"emails": [email]}).json()["unknown"] == []
    assert send("GET", "/users?limit=1").json()["results"][0]["email"] == email
    assert send("DELETE", location).status_code == 204
    assert send("GET", user_path(email)).status_code == 404


SPELLINGS = ["A@Exämple.org", "a@xn--exmple-cua.org", "a@exa\u0308mple.org", "a@\uff45\uff58ämple\uff0eorg"]


@pytest.mark.parametrize("created", SPELLINGS)
def test_all_spellings_of_an_email_are_one_user(client: APIClient, created: str) -> None:
    user = client.post("/users", {"email": created, "name": "Ann"}, format="json").json()

    assert user["email"] == "a@exämple.org"
    for spelling in SPELLINGS:
        assert_problem(
            client.post("/users", {"email": spelling, "name": "Eve"}, format="json"), 409, code="email-taken"
        )
        assert client.get(user_path(spelling)).json() == user
    weeks = client.get("/users/availability", {"email": SPELLINGS}).json()
    assert [week["email"] for week in weeks["results"]] == [user["email"]]
    assert client.delete(user_path(SPELLINGS[1])).status_code == 204
    assert client.get("/users").json()["results"] == []


@pytest.mark.long
def test_50_long_emails_fit_into_a_request_line(server: Service) -> None:
    # Long emails, percent-encoded: the query has 64,432 bytes.
    emails = [f"a@{number:02}{'ü' * 52}.{'ü' * 56}.{'ü' * 56}.{'ü' * 48}" for number in range(50)]

    response = requests.get(f"{server.url}/users/availability", {"email": emails}, timeout=30)

    assert response.json() == {"results": [], "unknown": emails}
