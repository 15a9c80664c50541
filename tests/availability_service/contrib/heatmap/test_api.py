"""GET and POST /availability/heatmap, as JSON."""

import gzip
from collections.abc import Callable
from typing import Any

import pytest
from django.test import Client
from rest_framework.test import APIClient

from tests.support.pages.parsing import BROWSER, read_raw_body
from tests.support.scheduling.queries import WEEK
from tests.support.system.servers import Service
from tests.support.users.factories import ALWAYS, StoreUser

GetHeatmap = Callable[..., Any]
MONDAY = {"start": "2026-11-23", "end": "2026-11-24"}


@pytest.fixture
def get_heatmap(client: APIClient, users: Service) -> GetHeatmap:
    """Return a function that sends GET /availability/heatmap and checks the status: 200 by default."""

    def send_query(*attendees: str, status: int = 200, **params: Any) -> Any:
        response = client.get("/availability/heatmap", {"attendees": attendees, **params})
        assert response.status_code == status, response.content
        return response.json()

    return send_query


def hours(result: Any) -> dict[str, Any]:
    """Return the hours of all days by their start."""
    return {hour["start"]: hour for day in result["days"] for hour in day["hours"]}


@pytest.mark.quick
def test_each_hour_has_counts_and_names_of_free_attendees(store_user: StoreUser, get_heatmap: GetHeatmap) -> None:
    ann, raj = store_user("ann", "monday 09-12"), store_user("raj", "monday 15-18", timezone="Asia/Kathmandu")

    result = get_heatmap(ann, raj, **MONDAY)

    assert result["attendees"] == [ann, raj]
    assert (result["people_count"], result["min_attendees"], result["empty_reason"]) == (2, 2, None)
    (day,) = result["days"]
    assert (day["date"], day["day"], len(day["hours"])) == ("2026-11-23", "monday", 24)
    assert day["hours"][9] == {
        "start": "2026-11-23T09:00:00+00:00",
        "end": "2026-11-23T10:00:00+00:00",
        "minutes": 60,
        "quorum_minutes": 45,
        "available_count": 1,
        "partly_count": 1,
        "available": [ann],
        "partly": [{"email": raj, "minutes": 45}],
        "missing": [],
    }
    assert day["hours"][13]["missing"] == [ann, raj]


def test_get_and_post_return_the_same(store_user: StoreUser, get_heatmap: GetHeatmap, client: APIClient) -> None:
    ann = store_user("ann", "monday 09-12")

    posted = client.post("/availability/heatmap", {"attendees": [ann], **MONDAY}, format="json")

    assert posted.status_code == 200
    assert posted.json() == get_heatmap(ann, **MONDAY)


def test_names_are_compressed_for_clients_that_want_it(store_user: StoreUser, users: Service) -> None:
    query = {"attendees": store_user("ann", "monday 09-12"), **MONDAY}

    plain = Client().get("/availability/heatmap", query)
    compressed = Client().get("/availability/heatmap", query, headers={"Accept-Encoding": "gzip"})

    assert "Content-Encoding" not in plain
    assert gzip.decompress(compressed.content) == plain.content


def test_days_follow_the_time_zone_and_hours_are_cut_by_the_window(
    store_user: StoreUser, get_heatmap: GetHeatmap
) -> None:
    ann = store_user("ann", *ALWAYS)

    result = get_heatmap(ann, start="2026-11-23T17:00:00Z", end="2026-11-23T19:00:00Z", timezone="Asia/Kathmandu")

    assert [(day["date"], [hour["minutes"] for hour in day["hours"]]) for day in result["days"]] == [
        ("2026-11-23", [15, 60]),
        ("2026-11-24", [45]),
    ]


def test_quorum_minutes_count_only_required_attendees(store_user: StoreUser, get_heatmap: GetHeatmap) -> None:
    ann, bob, cyd = (
        store_user("ann", "monday 09-10"),
        store_user("bob", "monday 09-11"),
        store_user("cyd", "monday 09-12"),
    )

    actual = hours(get_heatmap(ann, bob, optional_attendees=cyd, min_attendees=1, **MONDAY))

    minutes = [actual[f"2026-11-23T{hour:02}:00:00+00:00"]["quorum_minutes"] for hour in (9, 10, 11)]
    counts = [actual[f"2026-11-23T{hour:02}:00:00+00:00"]["available_count"] for hour in (9, 10, 11)]
    assert (minutes, counts) == ([60, 60, 0], [3, 2, 1])


def test_quorum_minutes_need_someone_of_each_pool(store_user: StoreUser, client: APIClient, users: Service) -> None:
    ann, rob, ray = (
        store_user("ann", "monday 09-12"),
        store_user("rob", "monday 10-11"),
        store_user("ray", "monday 10-12"),
    )
    query = {"attendees": [ann], "pools": [{"attendees": [rob, ray]}], **MONDAY}

    response = client.post("/availability/heatmap", query, format="json")

    assert response.status_code == 200, response.content
    assert [hour["quorum_minutes"] for hour in response.json()["days"][0]["hours"][9:13]] == [0, 60, 60, 0]


def test_names_false_returns_only_counts(store_user: StoreUser, get_heatmap: GetHeatmap) -> None:
    ann, bob = store_user("ann", "monday 09-10"), store_user("bob", "tuesday 09-10")

    result = get_heatmap(ann, bob, names="false", **MONDAY)

    assert result["days"][0]["hours"][9].keys() == {
        "start",
        "end",
        "minutes",
        "quorum_minutes",
        "available_count",
        "partly_count",
    }
    assert (result["empty_reason"], result["blockers_count"]) == ("no_availability", 1)
    assert "blockers" not in result


def test_reason_for_no_common_time_is_returned(store_user: StoreUser, get_heatmap: GetHeatmap) -> None:
    ann, bob = store_user("ann", "monday 09-10"), store_user("bob", "tuesday 09-10")

    result = get_heatmap(ann, bob, **WEEK)

    assert (result["empty_reason"], result["blockers"]) == ("no_overlap", [bob])


@pytest.mark.long
def test_too_many_names_are_rejected(store_user: StoreUser, client: APIClient) -> None:
    group = [store_user(f"p{number}") for number in range(460)]
    query = {"attendees": group, "start": "2026-11-23", "end": "2027-02-23"}

    named = client.post("/availability/heatmap", query | {"names": True}, format="json")
    assert (named.status_code, named.json()["type"]) == (400, "urn:w2meet:problem:too-many-names")
    assert client.post("/availability/heatmap", query, format="json").status_code == 200


def test_the_root_links_to_the_heat_map(client: APIClient) -> None:
    assert client.get("/").json()["heatmap"] == "http://testserver/availability/heatmap"


def test_raw_tab_starts_with_the_query_of_the_page(store_user: StoreUser, client: APIClient) -> None:
    query = {"attendees": [store_user("kim", "monday 09-12")], **WEEK}

    page = client.get("/availability/heatmap", query | {"format": "api"}, headers={"Accept": BROWSER})

    assert read_raw_body(page) == query
