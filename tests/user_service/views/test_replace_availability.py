"""PUT /users/{email}/availability."""

import time
from collections.abc import Callable
from datetime import datetime
from typing import Any

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from rest_framework.test import APIClient

from common.domain.week import DAYS
from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.users.user_data import NEVER, grid, interval

ANN = "/users/ann@example.org"
WEEK = f"{ANN}/availability"
# Hypothesis reuses the fixtures across examples, which is safe: each replaces the whole week.
EXAMPLES = settings(suppress_health_check=[HealthCheck.function_scoped_fixture])

grids = st.lists(st.lists(st.sampled_from([0, 1]), min_size=24, max_size=24), min_size=7, max_size=7)
spans = st.tuples(st.integers(0, 6), st.integers(0, 23), st.integers(1, 24)).filter(lambda span: span[1] < span[2])


def put(client: APIClient, body: object) -> Any:
    return client.put(WEEK, body, format="json")


def test_week_is_replaced(client: APIClient, ann: dict[str, Any]) -> None:
    response = put(client, {"intervals": [interval("tuesday", "13:00", "15:00")]})

    assert response.status_code == 200
    assert response.json() == {
        "email": "ann@example.org",
        "timezone": "Europe/Berlin",
        "grid": grid((1, 13), (1, 14)),
        "intervals": [interval("tuesday", "13:00", "15:00")],
    }
    read = client.get(WEEK)
    assert read.json() == response.json()
    assert read["ETag"] == response["ETag"]


def test_new_week_changes_only_updated_at_of_the_user(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, {"grid": NEVER})

    after = client.get(ANN).json()
    assert after == ann | {"updated_at": after["updated_at"]}
    assert datetime.fromisoformat(after["updated_at"]) > datetime.fromisoformat(ann["updated_at"])


@EXAMPLES
@given(week=grids)
def test_grid_and_intervals_convert_into_each_other(
    client: APIClient, create_user: Callable[..., Any], week: list[Any]
) -> None:
    assert client.delete(ANN).status_code in (204, 404)  # 404 in the first example
    create_user("ann@example.org")

    first = put(client, {"grid": week}).json()
    second = put(client, {"intervals": first["intervals"]}).json()
    third = put(client, {"grid": second["grid"]}).json()

    assert first["grid"] == week
    assert first == second == third == client.get(WEEK).json()


@EXAMPLES
@given(spans_to_send=st.lists(spans, max_size=8))
def test_overlapping_and_adjacent_intervals_are_merged(
    client: APIClient, create_user: Callable[..., Any], spans_to_send: list[tuple[int, int, int]]
) -> None:
    assert client.delete(ANN).status_code in (204, 404)  # 404 in the first example
    create_user("ann@example.org")
    free = {(day, hour) for day, start, end in spans_to_send for hour in range(start, end)}
    intervals = [interval(DAYS[day], f"{start:02}:00", f"{end:02}:00") for day, start, end in spans_to_send]

    data = put(client, {"intervals": intervals}).json()

    assert data["grid"] == grid(*free)
    ends = [(item["day"], item["end"]) for item in data["intervals"]]
    assert not {(item["day"], item["start"]) for item in data["intervals"]} & set(ends)
    assert len(ends) == sum(
        (day, hour) in free and (day, hour + 1) not in free for day in range(7) for hour in range(24)
    )


@pytest.mark.parametrize(
    "body", [{"grid": [[1] * 24] * 7}, {"intervals": [interval(d, "00:00", "24:00") for d in DAYS]}]
)
def test_user_can_always_be_available(client: APIClient, ann: dict[str, Any], body: dict[str, Any]) -> None:
    data = put(client, body).json()

    assert data["grid"] == [[1] * 24] * 7
    assert data["intervals"] == [interval(day, "00:00", "24:00") for day in DAYS]


@pytest.mark.parametrize("day", ["Monday", "MONDAY"])
def test_days_are_case_insensitive(client: APIClient, ann: dict[str, Any], day: str) -> None:
    data = put(client, {"intervals": [interval(day, "09:00", "12:00")]}).json()

    assert data["intervals"] == [interval("monday", "09:00", "12:00")]


@pytest.mark.parametrize("day", ["mon", "", 1, None, ["monday"], "x" * 100_000])
def test_unknown_day_lists_the_valid_ones(client: APIClient, ann: dict[str, Any], day: Any) -> None:
    (error,) = put(client, {"intervals": [interval(day, "09:00", "12:00")]}).json()["errors"]

    assert error["field"] == "intervals[0].day"
    if day is not None:
        assert error["message"] == "One of monday, tuesday, wednesday, thursday, friday, saturday, sunday."


@pytest.mark.parametrize(
    ("start", "end"),
    [("9:00", "17:00"), (" 09:00", "17:00:00"), ("9am", "5pm"), ("9:00 a.m.", "5 PM"), ("9.00", "17h00")],
)
def test_times_may_be_written_in_other_ways(client: APIClient, ann: dict[str, Any], start: str, end: str) -> None:
    data = put(client, {"intervals": [interval("monday", start, end)]}).json()

    assert data["intervals"] == [interval("monday", "09:00", "17:00")]


@pytest.mark.parametrize("body", [{"grid": NEVER}, {"intervals": []}])
def test_user_can_never_be_available(client: APIClient, ann: dict[str, Any], body: dict[str, Any]) -> None:
    data = put(client, body).json()

    assert (data["grid"], data["intervals"]) == (NEVER, [])


def test_up_to_1000_intervals_are_merged(client: APIClient, ann: dict[str, Any]) -> None:
    item = interval("monday", "09:00", "10:00")

    assert put(client, {"intervals": [item] * 1000}).json()["intervals"] == [item]
    assert get_field_errors(put(client, {"intervals": [item] * 1001})) == [("intervals", "max_length")]


def test_validation_stops_after_200_errors(client: APIClient, ann: dict[str, Any]) -> None:
    invalid = {f"k{number}": 1 for number in range(200)}

    started_at = time.process_time()
    response = put(client, {"intervals": [invalid] * 1000})

    assert len(get_field_errors(response)) == 200
    assert time.process_time() - started_at < 10  # collecting all errors would take longer


@pytest.mark.parametrize("body", [{}, {"grid": [[1] * 24] * 7, "intervals": []}, {"grid": 5, "intervals": []}])
def test_missing_or_conflicting_grid_and_intervals_are_rejected(
    client: APIClient, ann: dict[str, Any], body: dict[str, Any]
) -> None:
    before = client.get(WEEK).json()

    assert ("", "one_of") in get_field_errors(put(client, body))

    assert client.get(WEEK).json() == before


@pytest.mark.parametrize(("start", "end"), [("22:00", "02:00"), ("23:00", "00:00"), ("24:00", "01:00")])
def test_interval_over_midnight_gets_a_hint(client: APIClient, ann: dict[str, Any], start: str, end: str) -> None:
    response = put(client, {"intervals": [interval("friday", start, end)]})

    assert get_field_errors(response) == [("intervals[0].end", "invalid_interval")]
    (error,) = response.json()["errors"]
    assert "For a night, send two intervals" in error["message"]
    assert "24:00" in error["message"]


@pytest.mark.parametrize("hour", ["00:00", "09:00", "24:00"])
def test_empty_intervals_are_rejected(client: APIClient, ann: dict[str, Any], hour: str) -> None:
    response = put(client, {"intervals": [interval("friday", hour, hour)]})

    assert get_field_errors(response) == [("intervals[0].end", "invalid_interval")]


@pytest.mark.parametrize(
    "time", ["9", "09:20", "24:15", "0900", "13pm", "25:00", "-1:00", "", "\N{ARABIC-INDIC DIGIT ZERO}9:00", 9, None]
)
def test_times_are_quarters_of_an_hour(client: APIClient, ann: dict[str, Any], time: object) -> None:
    response = put(
        client, {"intervals": [interval("monday", "00:00", "24:00") | {at: time} for at in ("start", "end")]}
    )

    assert [field for field, _ in get_field_errors(response)] == ["intervals[0].start", "intervals[1].end"]


def test_unknown_users_return_404_and_are_not_created(client: APIClient) -> None:
    assert_problem(put(client, {"grid": NEVER}), 404, code="unknown-user")

    assert client.get("/users").json()["results"] == []


def test_intervals_are_exact_to_a_quarter_of_an_hour(client: APIClient, ann: dict[str, Any]) -> None:
    free = [interval("monday", "08:30", "12:15"), interval("tuesday", "23:45", "24:00")]
    inside = [interval("monday", "08:30", "09:00"), interval("monday", "12:00", "12:15")]

    response = put(client, {"intervals": inside + free})

    assert response.status_code == 200, response.content
    stored = client.get(f"{ANN}/availability").json()
    assert stored == response.json()
    assert stored["intervals"] == free
    monday = [int(9 <= hour < 12) for hour in range(24)]
    assert stored["grid"] == [monday, *[[0] * 24] * 6]  # a partly free hour is not free
