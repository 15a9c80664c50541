"""POST /users."""

from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.api.threads import call_concurrently
from tests.support.users.user_data import NEVER, grid, interval

ANN = {"email": "ann@example.org", "name": "Ann"}


def has_no_users(client: APIClient) -> bool:
    """Return whether the list of users is empty."""
    return bool(client.get("/users").json() == {"results": [], "next": None})


def test_created_user_can_be_read(client: APIClient) -> None:
    created = client.post("/users", {"email": " Ann@Example.org ", "name": "Ann"}, format="json")

    assert created.status_code == 201
    assert created["Location"] == "/users/ann@example.org"
    assert created.json().items() >= {"email": "ann@example.org", "name": "Ann", "timezone": "UTC"}.items()
    read = client.get(created["Location"])
    assert read.json() == created.json()
    assert read["ETag"] == created["ETag"]


def test_created_at_is_the_current_time(ann: dict[str, Any]) -> None:
    assert ann["created_at"] == ann["updated_at"]
    assert ann["created_at"].endswith("Z")
    assert abs(datetime.now(UTC) - datetime.fromisoformat(ann["created_at"])) < timedelta(minutes=1)


def test_new_users_are_never_available_by_default(client: APIClient, create_user: Callable[..., Any]) -> None:
    create_user("ann@example.org")

    week = client.get("/users/ann@example.org/availability").json()

    assert week == {"email": "ann@example.org", "timezone": "UTC", "grid": NEVER, "intervals": []}


@pytest.mark.parametrize(
    "availability", [{"grid": grid((6, 22), (6, 23))}, {"intervals": [interval("sunday", "22:00", "24:00")]}]
)
def test_week_can_be_sent_with_the_user(client: APIClient, availability: dict[str, Any]) -> None:
    created = client.post("/users", ANN | {"availability": availability}, format="json")

    assert created.status_code == 201
    week = client.get("/users/ann@example.org/availability").json()
    assert week["grid"] == grid((6, 22), (6, 23))
    assert week["intervals"] == [interval("sunday", "22:00", "24:00")]


@pytest.mark.parametrize("again", ["ann@example.org", "ANN@EXAMPLE.ORG", "\t ann@Example.org\n"])
def test_taken_email_returns_409(client: APIClient, ann: dict[str, Any], again: str) -> None:
    response = client.post("/users", {"email": again, "name": "Another"}, format="json")

    assert "ann@example.org" in assert_problem(response, 409, code="email-taken")["detail"]
    assert client.get("/users/ann@example.org").json() == ann
    assert len(client.get("/users").json()["results"]) == 1


def test_concurrent_requests_create_a_user_once() -> None:
    def create(name: str) -> tuple[int, str]:
        response = APIClient().post("/users", ANN | {"name": name}, format="json")
        return response.status_code, name

    responses = call_concurrently([partial(create, name) for name in "abcdefgh"])

    assert sorted(status for status, _ in responses) == [201] + [409] * 7
    winner = next(name for status, name in responses if status == 201)
    assert APIClient().get("/users/ann@example.org").json()["name"] == winner


def test_deleted_email_can_be_used_again(client: APIClient, ann: dict[str, Any]) -> None:
    assert client.delete("/users/ann@example.org").status_code == 204

    created = client.post("/users", ANN | {"name": "Another"}, format="json")

    assert created.status_code == 201
    assert created.json()["timezone"] == "UTC"
    assert client.get("/users/ann@example.org/availability").json()["grid"] == NEVER


@pytest.mark.parametrize("wrong", [None, 5, ["ann@example.org"], {"a": 1}])
@pytest.mark.parametrize("field", ["email", "name", "timezone", "availability"])
def test_values_are_not_converted_to_another_type(client: APIClient, field: str, wrong: object) -> None:
    response = client.post("/users", ANN | {field: wrong}, format="json")

    assert {path.split(".")[0] for path, _ in get_field_errors(response)} == {field}
    assert has_no_users(client)


def test_missing_body_lists_the_required_fields(client: APIClient) -> None:
    assert get_field_errors(client.post("/users")) == [("email", "required"), ("name", "required")]


def test_all_errors_are_reported_with_their_fields(client: APIClient) -> None:
    week = {
        "grid": [[2, *[0] * 23], *[[0] * 24] * 5, []],
        "intervals": [
            interval("monday", "09:00", "10:00"),
            interval("someday", "9", "25:00"),
            interval("friday", "22:00", "02:00"),
            {"day": "friday", "from": "10:00"},
            7,
        ],
        "colour": "red",
    }
    body = {"email": "ann", "name": 5, "timezone": "Mars/Olympus", "availability": week, "nmae": "Ann"}

    response = client.post("/users", body, format="json")

    assert get_field_errors(response) == [
        ("availability", "one_of"),
        ("availability.colour", "unknown"),
        ("availability.grid[0][0]", "invalid_grid"),
        ("availability.grid[6]", "invalid_grid"),
        ("availability.intervals[1].day", "invalid_choice"),
        ("availability.intervals[1].end", "invalid_time"),
        ("availability.intervals[1].start", "invalid_time"),
        ("availability.intervals[2].end", "invalid_interval"),
        ("availability.intervals[3].end", "required"),
        ("availability.intervals[3].from", "unknown"),
        ("availability.intervals[3].start", "required"),
        ("availability.intervals[4]", "invalid"),
        ("email", "invalid"),
        ("name", "invalid"),
        ("nmae", "unknown"),
        ("timezone", "unknown_timezone"),
    ]
    assert has_no_users(client)
