"""GET /users/{email}/availability."""

from collections.abc import Callable
from typing import Any

from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem
from tests.support.users.user_data import grid, interval

WEEK = "/users/ann@example.org/availability"


def test_week_has_a_grid_and_intervals(client: APIClient, ann: dict[str, Any]) -> None:
    response = client.get(WEEK)

    assert response.status_code == 200
    assert response["ETag"]
    assert response.json() == {
        "email": "ann@example.org",
        "timezone": "Europe/Berlin",
        "grid": grid((0, 9), (0, 10), (0, 11)),
        "intervals": [interval("monday", "09:00", "12:00")],
    }


def test_intervals_are_sorted_and_end_at_midnight(client: APIClient, create_user: Callable[..., Any]) -> None:
    free = [(6, 23), (0, 0), (2, 23), (3, 0), (3, 1), (3, 5)]
    create_user("ann@example.org", availability={"grid": grid(*free)})

    assert client.get(WEEK).json()["intervals"] == [
        interval("monday", "00:00", "01:00"),
        interval("wednesday", "23:00", "24:00"),
        interval("thursday", "00:00", "02:00"),
        interval("thursday", "05:00", "06:00"),
        interval("sunday", "23:00", "24:00"),
    ]


def test_every_spelling_of_an_email_finds_the_week(client: APIClient, ann: dict[str, Any]) -> None:
    assert client.get("/users/%20ANN@Example.org/availability").json() == client.get(WEEK).json()


def test_unknown_users_return_404(client: APIClient) -> None:
    assert_problem(client.get("/users/nobody@example.org/availability"), 404, code="unknown-user")
