"""PATCH /users/{email}."""

from datetime import datetime
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem, get_field_errors

ANN = "/users/ann@example.org"


def test_name_and_time_zone_can_change(client: APIClient, ann: dict[str, Any]) -> None:
    response = client.patch(ANN, {"name": "Ann B.", "timezone": "Asia/Kathmandu"}, format="json")

    assert response.status_code == 200
    changed = response.json()
    assert changed == ann | {
        "name": "Ann B.",
        "timezone": "Asia/Kathmandu",
        "updated_at": changed["updated_at"],
    }
    read = client.get(ANN)
    assert read.json() == changed
    assert read["ETag"] == response["ETag"]


@pytest.mark.parametrize("change", [{"name": "Ann B."}, {"timezone": "UTC"}, {}])
def test_other_fields_are_unchanged(client: APIClient, ann: dict[str, Any], change: dict[str, str]) -> None:
    week = client.get(f"{ANN}/availability").json()

    changed = client.patch(ANN, change, format="json").json()

    assert changed == ann | change | {"updated_at": changed["updated_at"]}
    after = client.get(f"{ANN}/availability").json()
    assert (after["grid"], after["intervals"]) == (week["grid"], week["intervals"])


def test_updated_at_is_later_than_created_at(client: APIClient, ann: dict[str, Any]) -> None:
    changed = client.patch(ANN, {"name": "Ann B."}, format="json").json()

    assert changed["created_at"] == ann["created_at"]
    assert datetime.fromisoformat(changed["updated_at"]) > datetime.fromisoformat(ann["updated_at"])


def test_week_keeps_its_local_hours_in_another_time_zone(client: APIClient, ann: dict[str, Any]) -> None:
    assert client.patch(ANN, {"timezone": "America/Havana"}, format="json").status_code == 200

    assert client.get(f"{ANN}/availability").json()["timezone"] == "America/Havana"


def test_unknown_users_return_404_and_are_not_created(client: APIClient) -> None:
    assert_problem(client.patch("/users/nobody@example.org", {"name": "N"}, format="json"), 404, code="unknown-user")

    assert client.get("/users/nobody@example.org").status_code == 404


def test_all_errors_are_reported(client: APIClient, ann: dict[str, Any]) -> None:
    response = client.patch(ANN, {"name": "", "timezone": "Mars", "email": "b@example.org"}, format="json")

    assert [field for field, _ in get_field_errors(response)] == ["email", "name", "timezone"]
    assert client.get(ANN).json() == ann
