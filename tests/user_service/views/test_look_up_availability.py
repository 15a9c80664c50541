"""GET /users/availability."""

from collections.abc import Callable
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.problems import get_field_errors
from tests.support.users.user_requests import CreateUser

PATH = "/users/availability"


def test_several_users_are_returned_in_one_response(
    client: APIClient, ann: dict[str, Any], create_user: CreateUser
) -> None:
    create_user("bob@example.org", timezone="Asia/Kathmandu")

    response = client.get(f"{PATH}?email=bob@example.org&email=ann@example.org")

    assert response.status_code == 200
    weeks = [client.get(f"/users/{email}/availability").json() for email in ("ann@example.org", "bob@example.org")]
    assert response.json() == {"results": weeks, "unknown": []}


def test_unknown_emails_are_listed(client: APIClient, ann: dict[str, Any]) -> None:
    data = client.get(PATH, {"email": ["z@example.org", "ann@example.org", "b@example.org"]}).json()

    assert [week["email"] for week in data["results"]] == ["ann@example.org"]
    assert data["unknown"] == ["b@example.org", "z@example.org"]


def test_duplicate_emails_are_ignored(client: APIClient, ann: dict[str, Any]) -> None:
    response = client.get(
        PATH, {"email": ["ann@example.org", " ANN@example.org", "Nobody@x.org", "nobody@x.org "]}
    ).json()

    assert [week["email"] for week in response["results"]] == ["ann@example.org"]
    assert response["unknown"] == ["nobody@x.org"]


def test_50_emails_work_and_51_return_400(client: APIClient) -> None:
    emails = [f"{number}@example.org" for number in range(51)]

    assert client.get(PATH, {"email": emails[:50]}).json()["unknown"] == sorted(emails[:50])
    assert get_field_errors(client.get(PATH, {"email": emails})) == [("email", "max_length")]


def test_50_users_take_one_round_trip_to_redis(
    client: APIClient, ann: dict[str, Any], redis_commands: Callable[[], list[tuple[str, str]]]
) -> None:
    client.get(PATH, {"email": ["ann@example.org", *(f"{number}@example.org" for number in range(49))]})

    ((client_type, command),) = redis_commands()
    assert client_type == "tcp"
    assert len(command.split()) == 1 + 50


@pytest.mark.parametrize("query", ["", "?", "?email"])
def test_at_least_one_email_is_required(client: APIClient, query: str) -> None:
    assert [field.split("[")[0] for field, _ in get_field_errors(client.get(PATH + query))] == ["email"]
