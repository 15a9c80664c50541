"""The overrides API."""

from concurrent.futures import ThreadPoolExecutor
from datetime import date, timedelta
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.users.user_requests import AWAY, CHRISTMAS_EVE_PATH, MORNING, OVERRIDES_PATH, put_json

ROW = [int(9 <= hour < 12) for hour in range(24)]


def dates(client: APIClient, query: str = "") -> list[str]:
    """Return the dates of Ann's overrides."""
    return [override["date"] for override in client.get(f"{OVERRIDES_PATH}{query}").json()["overrides"]]


def test_new_users_have_no_overrides(client: APIClient, ann: dict[str, Any]) -> None:
    response = client.get(OVERRIDES_PATH)

    assert response.status_code == 200
    assert response.json() == {"email": "ann@example.org", "timezone": "Europe/Berlin", "overrides": []}


def test_override_is_created_read_replaced_and_deleted(client: APIClient, ann: dict[str, Any]) -> None:
    created = put_json(client, CHRISTMAS_EVE_PATH, MORNING)
    assert created.status_code == 201, created.content
    override = {"date": "2026-12-24", "row": ROW, "intervals": MORNING["intervals"]}
    assert created.json()["overrides"] == [override] == client.get(OVERRIDES_PATH).json()["overrides"]
    assert created["ETag"] == client.get(OVERRIDES_PATH)["ETag"]

    replaced = put_json(client, CHRISTMAS_EVE_PATH, {"row": ROW})
    assert replaced.status_code == 200
    assert replaced.json()["overrides"] == [override | {"intervals": [{"start": "09:00", "end": "12:00"}]}]

    assert client.delete(CHRISTMAS_EVE_PATH).status_code == 204
    assert dates(client) == []
    assert_problem(client.delete(CHRISTMAS_EVE_PATH), 404, "There is no override for 2026-12-24.")


def test_one_override_is_read_and_can_be_sent_back(client: APIClient, ann: dict[str, Any]) -> None:
    assert_problem(client.get(CHRISTMAS_EVE_PATH), 404, "There is no override for 2026-12-24.")
    saved = put_json(client, CHRISTMAS_EVE_PATH, {"intervals": [{"start": "09:15", "end": "12:00"}]})

    response = client.get(CHRISTMAS_EVE_PATH)
    sent_back = client.put(CHRISTMAS_EVE_PATH, response.json(), format="json", headers={"If-Match": response["ETag"]})

    assert [response.json()] == saved.json()["overrides"]
    assert (sent_back.status_code, sent_back.json()) == (200, saved.json())
    assert_problem(client.get(f"{OVERRIDES_PATH}/2026-02-30"), 400)


def test_empty_list_means_unavailable_all_day(client: APIClient, ann: dict[str, Any]) -> None:
    assert put_json(client, CHRISTMAS_EVE_PATH, AWAY).json()["overrides"] == [
        {"date": "2026-12-24", "row": [0] * 24, "intervals": []}
    ]


def test_range_is_replaced_read_and_deleted(client: APIClient, ann: dict[str, Any]) -> None:
    put_json(client, CHRISTMAS_EVE_PATH, MORNING)

    created = client.post(OVERRIDES_PATH, {"from": "2026-12-23", "to": "2026-12-26"} | AWAY, format="json")

    assert created.status_code == 200, created.content
    assert [item["date"] for item in created.json()["overrides"]] == dates(client)
    assert dates(client) == ["2026-12-23", "2026-12-24", "2026-12-25", "2026-12-26"]
    assert dates(client, "?from=2026-12-24&to=2026-12-25") == ["2026-12-24", "2026-12-25"]
    assert dates(client, "?from=2026-12-26") == ["2026-12-26"]
    assert dates(client, "?to=2026-12-23") == ["2026-12-23"]
    assert client.delete(f"{OVERRIDES_PATH}?from=2026-12-24&to=2026-12-25").status_code == 204
    assert dates(client) == ["2026-12-23", "2026-12-26"]
    assert client.delete(f"{OVERRIDES_PATH}?from=2000-01-01&to=2000-01-02").status_code == 204


def test_range_can_be_for_some_weekdays(client: APIClient, ann: dict[str, Any]) -> None:
    """From Thursday to Tuesday, without the weekend."""
    weekdays = {"days": ["Monday", "tuesday", "wednesday", "thursday", "friday"]}

    created = client.post(
        OVERRIDES_PATH, {"from": "2026-12-24", "to": "2026-12-29"} | weekdays | MORNING, format="json"
    )

    assert created.status_code == 200, created.content
    assert dates(client) == ["2026-12-24", "2026-12-25", "2026-12-28", "2026-12-29"]
    assert (
        client.post(
            OVERRIDES_PATH, {"from": "2026-12-24", "to": "2026-12-29", "days": []} | MORNING, format="json"
        ).status_code
        == 400
    )


BAD_DATES = [
    "2026-02-30",
    "2026-1-1",
    "24.12.2026",
    "1969-12-31",
    "2101-01-01",
    "20261224",
    "2026-12-24T00:00",
    "today",
]


@pytest.mark.parametrize("day", BAD_DATES)
def test_invalid_dates_return_400(client: APIClient, ann: dict[str, Any], day: str) -> None:
    assert get_field_errors(put_json(client, f"{OVERRIDES_PATH}/{day}", MORNING)) == [("date", "invalid_date")]
    assert get_field_errors(client.delete(f"{OVERRIDES_PATH}/{day}")) == [("date", "invalid_date")]
    assert get_field_errors(client.get(f"{OVERRIDES_PATH}?from={day}")) == [("from", "invalid_date")]
    assert get_field_errors(client.delete(f"{OVERRIDES_PATH}?from=2026-01-01&to={day}")) == [("to", "invalid_date")]
    body = {"from": day, "to": "2026-12-24"} | AWAY
    assert get_field_errors(client.post(OVERRIDES_PATH, body, format="json")) == [("from", "invalid_date")]
    assert dates(client) == []


BAD_BODIES: list[tuple[Any, tuple[str, str]]] = [
    ({}, ("", "one_of")),
    (MORNING | {"row": [0] * 24}, ("", "one_of")),
    ({"intervals": [{"start": "12:00", "end": "09:00"}]}, ("intervals[0].end", "invalid_interval")),
    ({"intervals": [{"start": "09:10", "end": "12:00"}]}, ("intervals[0].start", "invalid_time")),
    ({"intervals": [{"start": "09:00", "end": "12:00", "day": "monday"}]}, ("intervals[0].day", "unknown")),
    ({"intervals": [{"start": "09:00", "end": "12:00"}] * 97}, ("intervals", "max_length")),
    ({"row": ROW[1:]}, ("row", "invalid_row")),
    ({"row": [*ROW[1:], 2]}, ("row[23]", "invalid_row")),
    ({"row": None}, ("row", "invalid_row")),
    (MORNING | {"date": "2026-12-25"}, ("date", "unknown")),
]


@pytest.mark.parametrize(("body", "error"), BAD_BODIES)
def test_invalid_input_changes_nothing(
    client: APIClient, ann: dict[str, Any], body: dict[str, Any], error: tuple[str, str]
) -> None:
    assert get_field_errors(put_json(client, CHRISTMAS_EVE_PATH, body)) == [error]
    assert dates(client) == []


@pytest.mark.parametrize(
    ("bounds", "error"),
    [
        ({"to": "2026-12-24"}, ("from", "required")),
        ({"from": "2026-12-24", "to": "2026-12-23"}, ("to", "invalid_range")),
        ({"from": "2026-01-01", "to": "2027-01-02"}, ("to", "too_many")),
    ],
)
def test_range_needs_a_start_and_no_earlier_end(
    client: APIClient, ann: dict[str, Any], bounds: dict[str, str], error: tuple[str, str]
) -> None:
    assert get_field_errors(client.post(OVERRIDES_PATH, bounds | AWAY, format="json")) == [error]
    assert dates(client) == []


def test_user_has_at_most_1000_overrides(client: APIClient, ann: dict[str, Any]) -> None:
    first = date(2026, 1, 1)
    for number, days in ((0, 366), (366, 366), (732, 268)):
        begin = first + timedelta(days=number)
        bounds = {"from": begin.isoformat(), "to": (begin + timedelta(days=days - 1)).isoformat()}
        assert client.post(OVERRIDES_PATH, bounds | AWAY, format="json").status_code == 200
    assert len(dates(client)) == 1000

    assert_problem(put_json(client, f"{OVERRIDES_PATH}/2050-01-01", AWAY), 409, code="too-many-overrides")
    assert put_json(client, f"{OVERRIDES_PATH}/2026-01-01", MORNING).status_code == 200
    assert len(dates(client)) == 1000


def test_stale_etag_changes_nothing(client: APIClient, ann: dict[str, Any]) -> None:
    stale = client.get(OVERRIDES_PATH)["ETag"]
    put_json(client, CHRISTMAS_EVE_PATH, AWAY)
    match = {"If-Match": stale}

    assert_problem(put_json(client, CHRISTMAS_EVE_PATH, MORNING, **match), 412)
    assert_problem(client.delete(CHRISTMAS_EVE_PATH, headers=match), 412)
    assert_problem(client.delete(f"{OVERRIDES_PATH}?from=2026-01-01&to=2026-12-31", headers=match), 412)
    body = {"from": "2026-12-24", "to": "2026-12-24"} | MORNING
    assert_problem(client.post(OVERRIDES_PATH, body, format="json", headers=match), 412)
    assert client.get(OVERRIDES_PATH).json()["overrides"][0]["intervals"] == []
    fresh = {"If-None-Match": client.get(OVERRIDES_PATH)["ETag"]}
    assert client.get(OVERRIDES_PATH, headers=fresh).status_code == 304


def test_if_none_match_creates_only_new_overrides(client: APIClient, ann: dict[str, Any]) -> None:
    if_absent, if_present = {"If-None-Match": "*"}, {"If-Match": "*"}

    assert_problem(put_json(client, CHRISTMAS_EVE_PATH, AWAY, **if_present), 412)
    assert dates(client) == []
    assert put_json(client, CHRISTMAS_EVE_PATH, AWAY, **if_absent).status_code == 201
    assert_problem(put_json(client, CHRISTMAS_EVE_PATH, MORNING, **if_absent), 412)
    assert put_json(client, CHRISTMAS_EVE_PATH, MORNING, **if_present).status_code == 200
    assert client.get(OVERRIDES_PATH).json()["overrides"][0]["intervals"]
    assert client.delete(CHRISTMAS_EVE_PATH, headers=if_present).status_code == 204


def test_unknown_users_return_404(client: APIClient) -> None:
    assert_problem(client.get(OVERRIDES_PATH), 404, code="unknown-user")
    assert_problem(put_json(client, CHRISTMAS_EVE_PATH, AWAY), 404, code="unknown-user")
    assert_problem(client.delete(f"{OVERRIDES_PATH}?from=2026-01-01&to=2026-12-31"), 404, code="unknown-user")


def test_concurrent_changes_are_all_kept(client: APIClient, ann: dict[str, Any]) -> None:
    days = [f"2026-12-{number:02}" for number in range(1, 21)]

    with ThreadPoolExecutor(len(days)) as pool:
        created = pool.map(lambda day: put_json(APIClient(), f"{OVERRIDES_PATH}/{day}", AWAY).status_code, days)
        assert set(created) == {201}

    assert dates(client) == days
