"""POST /users/availability/query."""

from collections.abc import Callable
from datetime import datetime
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.problems import get_field_errors
from tests.support.users.user_data import grid
from tests.support.users.user_requests import BATCH_PATH, CreateUser, query_availability


def test_weeks_are_hexadecimal_and_grouped_by_time_zone(
    client: APIClient, ann: dict[str, Any], create_user: CreateUser
) -> None:
    create_user("bob@example.org", timezone="Europe/Berlin", availability={"grid": grid((6, 23))})
    create_user("carl@example.org", timezone="Asia/Kathmandu", availability={"grid": [[1] * 24] * 7})
    emails = ["ann@example.org", "bob@example.org", "carl@example.org", "nobody@example.org"]

    response = query_availability(client, *emails)

    assert response.status_code == 200
    assert response.json() == {
        "timezones": {
            "Europe/Berlin": {"ann@example.org": f"{'007':0<42}", "bob@example.org": f"{'1':0>42}"},
            "Asia/Kathmandu": {"carl@example.org": "f" * 42},
        },
        "unknown": ["nobody@example.org"],
    }


def test_10000_users_take_two_round_trips_to_redis(
    client: APIClient, ann: dict[str, Any], redis_commands: Callable[[], list[tuple[str, str]]]
) -> None:
    strangers = [f"{number}@example.org" for number in range(9_999)]

    response = query_availability(client, "ann@example.org", *strangers)

    assert len(response.json()["unknown"]) == 9_999
    round_trips = [command.partition(" ")[0] for client_type, command in redis_commands() if client_type == "tcp"]
    assert round_trips == ["EVAL", "MGET"]  # the size first, to limit the memory for the response


def test_10001_emails_return_400_but_duplicates_do_not_count(client: APIClient) -> None:
    emails = [f"{number}@example.org" for number in range(10_001)]

    assert get_field_errors(query_availability(client, *emails)) == [("emails", "max_length")]
    assert query_availability(client, *emails[:10_000], emails[0]).status_code == 200


@pytest.mark.parametrize("emails", [None, [], {}, "ann@example.org", 5, {"0": "ann@example.org"}])
def test_at_least_one_email_is_required(client: APIClient, emails: object) -> None:
    response = client.post(BATCH_PATH, {"emails": emails}, format="json")

    assert [field for field, _ in get_field_errors(response)] == ["emails"]


@pytest.mark.parametrize(
    ("timezone", "start", "end", "local_date"),
    [
        ("America/Los_Angeles", "2030-01-08T00:00Z", "2030-01-08T04:00Z", "2030-01-07"),
        ("Pacific/Pago_Pago", "2030-01-08T10:45Z", "2030-01-08T11:00Z", "2030-01-07"),
        ("UTC", "2030-01-08T00:00Z", "2030-01-08T04:00Z", "2030-01-08"),
        ("Asia/Tokyo", "2030-01-08T20:00Z", "2030-01-08T23:45Z", "2030-01-09"),
        ("Pacific/Kiritimati", "2030-01-08T10:00Z", "2030-01-08T10:15Z", "2030-01-09"),
    ],
)
def test_overrides_reach_one_day_beyond_the_window_in_utc(
    client: APIClient, create_user: CreateUser, timezone: str, start: str, end: str, local_date: str
) -> None:
    create_user("ann@example.org", timezone=timezone)
    away = {"from": "2030-01-05", "to": "2030-01-11", "intervals": []}
    assert client.post("/users/ann@example.org/overrides", away, format="json").status_code == 200
    start_minute, end_minute = (int(datetime.fromisoformat(text).timestamp()) // 60 for text in (start, end))

    overrides = query_availability(client, "ann@example.org", start=start_minute, end=end_minute).json()["overrides"]

    assert local_date in overrides["ann@example.org"]
    assert list(overrides["ann@example.org"]) == ["2030-01-07", "2030-01-08", "2030-01-09"]


@pytest.mark.parametrize(("start", "end"), [(0, 0), (600, 600), (601, 600)])
def test_empty_window_has_no_overrides(client: APIClient, ann: dict[str, Any], start: int, end: int) -> None:
    assert (
        client.put("/users/ann@example.org/overrides/1970-01-01", {"intervals": []}, format="json").status_code == 201
    )

    assert "overrides" not in query_availability(client, "ann@example.org", start=start, end=end).json()
