"""GET and POST /availability/heatmap, as JSON."""

import gzip
from collections.abc import Callable
from typing import Any

import pytest
from django.test import Client
from rest_framework.test import APIClient

from tests.availability_service.test_common import WEEK
from tests.support.factories import ALWAYS, StoreUser
from tests.support.servers import Service

Heat = Callable[..., Any]
MONDAY = {"start": "2026-11-23", "end": "2026-11-24"}


@pytest.fixture
def heat(client: APIClient, users: Service) -> Heat:
    """Return a function that sends GET /availability/heatmap and checks the status: 200 by default."""

    def ask(*attendees: str, status: int = 200, **parameters: Any) -> Any:
        answer = client.get("/availability/heatmap", {"attendees": attendees, **parameters})
        assert answer.status_code == status, answer.content
        return answer.json()

    return ask


def hours(answer: Any) -> dict[str, Any]:
    """Return the hours of all days by their start."""
    return {hour["start"]: hour for day in answer["days"] for hour in day["hours"]}


def test_each_hour_has_counts_and_names_of_free_people(store_user: StoreUser, heat: Heat) -> None:
    ann, raj = store_user("ann", "monday 09-12"), store_user("raj", "monday 15-18", timezone="Asia/Kathmandu")

    answer = heat(ann, raj, **MONDAY)

    assert answer["attendees"] == [ann, raj]
    assert (answer["people_count"], answer["min_attendees"], answer["empty_reason"]) == (2, 2, None)
    (day,) = answer["days"]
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


def test_get_and_post_return_the_same(store_user: StoreUser, heat: Heat, client: APIClient) -> None:
    ann = store_user("ann", "monday 09-12")

    posted = client.post("/availability/heatmap", {"attendees": [ann], **MONDAY}, format="json")

    assert posted.status_code == 200
    assert posted.json() == heat(ann, **MONDAY)


def test_names_are_compressed_for_clients_that_want_it(store_user: StoreUser, users: Service) -> None:
    question = {"attendees": store_user("ann", "monday 09-12"), **MONDAY}

    plain = Client().get("/availability/heatmap", question)
    packed = Client().get("/availability/heatmap", question, headers={"Accept-Encoding": "gzip"})

    assert "Content-Encoding" not in plain
    assert gzip.decompress(packed.content) == plain.content


def test_days_follow_the_time_zone_and_hours_are_cut_by_the_window(store_user: StoreUser, heat: Heat) -> None:
    ann = store_user("ann", *ALWAYS)

    answer = heat(ann, start="2026-11-23T17:00:00Z", end="2026-11-23T19:00:00Z", timezone="Asia/Kathmandu")

    assert [(day["date"], [hour["minutes"] for hour in day["hours"]]) for day in answer["days"]] == [
        ("2026-11-23", [15, 60]),
        ("2026-11-24", [45]),
    ]


def test_quorum_minutes_count_only_required_attendees(store_user: StoreUser, heat: Heat) -> None:
    ann, bob, cyd = (
        store_user("ann", "monday 09-10"),
        store_user("bob", "monday 09-11"),
        store_user("cyd", "monday 09-12"),
    )

    found = hours(heat(ann, bob, optional_attendees=cyd, min_attendees=1, **MONDAY))

    minutes = [found[f"2026-11-23T{hour:02}:00:00+00:00"]["quorum_minutes"] for hour in (9, 10, 11)]
    counts = [found[f"2026-11-23T{hour:02}:00:00+00:00"]["available_count"] for hour in (9, 10, 11)]
    assert (minutes, counts) == ([60, 60, 0], [3, 2, 1])


def test_quorum_minutes_need_somebody_of_each_pool(store_user: StoreUser, client: APIClient, users: Service) -> None:
    ann, rob, ray = (
        store_user("ann", "monday 09-12"),
        store_user("rob", "monday 10-11"),
        store_user("ray", "monday 10-12"),
    )
    question = {"attendees": [ann], "pools": [{"attendees": [rob, ray]}], **MONDAY}

    answer = client.post("/availability/heatmap", question, format="json")

    assert answer.status_code == 200, answer.content
    assert [hour["quorum_minutes"] for hour in answer.json()["days"][0]["hours"][9:13]] == [0, 60, 60, 0]


def test_names_false_returns_only_counts(store_user: StoreUser, heat: Heat) -> None:
    ann, bob = store_user("ann", "monday 09-10"), store_user("bob", "tuesday 09-10")

    answer = heat(ann, bob, names="false", **MONDAY)

    assert answer["days"][0]["hours"][9].keys() == {
        "start",
        "end",
        "minutes",
        "quorum_minutes",
        "available_count",
        "partly_count",
    }
    assert (answer["empty_reason"], answer["blockers_count"]) == ("no_availability", 1)
    assert "blockers" not in answer


def test_reason_for_no_common_time_is_returned(store_user: StoreUser, heat: Heat) -> None:
    ann, bob = store_user("ann", "monday 09-10"), store_user("bob", "tuesday 09-10")

    answer = heat(ann, bob, **WEEK)

    assert (answer["empty_reason"], answer["blockers"]) == ("no_overlap", [bob])


@pytest.mark.long
def test_too_many_names_are_refused(store_user: StoreUser, client: APIClient) -> None:
    group = [store_user(f"p{number}") for number in range(460)]
    question = {"attendees": group, "start": "2026-11-23", "end": "2027-02-23"}

    named = client.post("/availability/heatmap", question | {"names": True}, format="json")
    assert (named.status_code, named.json()["type"]) == (400, "urn:w2meet:problem:too-many-names")
    assert client.post("/availability/heatmap", question, format="json").status_code == 200


def test_the_root_links_to_it(client: APIClient) -> None:
    assert client.get("/").json()["heatmap"] == "http://testserver/availability/heatmap"
