"""Quorum, optional attendees, names, and the reason why there is no common time."""

from typing import Any

import pytest
from rest_framework.test import APIClient

from common.domain.week import DAYS
from tests.support.scheduling.queries import WEEK, SendQuery, list_common_intervals
from tests.support.users.factories import StoreUser, email


@pytest.fixture
def three_attendees(store_user: StoreUser) -> list[str]:
    """Ann is free from 9 to 12, Bob from 8 to 11, Cyd from 10 to 13."""
    return [store_user("ann", "monday 09-12"), store_user("bob", "monday 08-11"), store_user("cyd", "monday 10-13")]


def present(result: Any) -> list[tuple[str, str, str]]:
    """Return for each interval its hours, and the initials of the available and the missing attendees."""
    return [
        (
            f"{interval['start'][11:13]}-{interval['end'][11:13]}",
            "".join(name[0] for name in interval["available"]),
            "".join(name[0] for name in interval["missing"]),
        )
        for interval in result["common"]
    ]


def test_intervals_with_a_quorum_are_split_where_attendees_change(
    three_attendees: list[str], common: SendQuery
) -> None:
    result = common(*three_attendees, min_attendees=2, **WEEK)

    assert result["common"][0] == {
        "start": "2026-11-23T09:00:00+00:00",
        "end": "2026-11-23T10:00:00+00:00",
        "day": "monday",
        "minutes": 60,
        "available_count": 2,
        "available": [email("ann"), email("bob")],
        "missing": [email("cyd")],
    }
    assert present(result) == [("09-10", "ab", "c"), ("10-11", "abc", ""), ("11-12", "ac", "b")]
    assert result["empty_reason"] is None


def test_intervals_have_no_names_if_everyone_is_required(three_attendees: list[str], common: SendQuery) -> None:
    (interval,) = common(*three_attendees, names="true", **WEEK)["common"]

    assert interval.keys() == {"start", "end", "day", "minutes"}


def test_optional_attendees_are_listed_but_not_needed(three_attendees: list[str], common: SendQuery) -> None:
    result = common(three_attendees[0], optional_attendees=three_attendees[1:], **WEEK)

    assert result["attendees"] == [email("ann")]
    assert result["optional_attendees"] == [email("bob"), email("cyd")]
    assert present(result) == [("09-10", "ab", "c"), ("10-11", "abc", ""), ("11-12", "ac", "b")]


def test_optional_attendees_do_not_count_towards_the_quorum(three_attendees: list[str], common: SendQuery) -> None:
    result = common(*three_attendees[:2], optional_attendees=three_attendees[2], min_attendees=1, **WEEK)

    assert present(result) == [
        ("08-09", "b", "ac"),
        ("09-10", "ab", "c"),
        ("10-11", "abc", ""),
        ("11-12", "ac", "b"),
    ]


def test_attendee_in_both_lists_is_required(three_attendees: list[str], common: SendQuery) -> None:
    result = common(*three_attendees[:2], optional_attendees=[" ANN@example.org", three_attendees[1]], **WEEK)

    assert result == common(*three_attendees[:2], **WEEK)


def test_adjacent_intervals_of_the_same_attendees_are_merged(store_user: StoreUser, common: SendQuery) -> None:
    ann, bob = store_user("ann", "monday 22-24", "tuesday 00-02"), store_user("bob", "monday 12-13")

    result = common(ann, bob, min_attendees=1, **WEEK)

    assert list_common_intervals(result)[-1] == ("2026-11-23T22:00:00+00:00", "2026-11-24T02:00:00+00:00")


def test_names_false_omits_names(three_attendees: list[str], common: SendQuery) -> None:
    result = common(*three_attendees, min_attendees=2, names="false", **WEEK)

    assert [interval["available_count"] for interval in result["common"]] == [2, 3, 2]
    assert all(interval.keys().isdisjoint({"available", "missing"}) for interval in result["common"])


def test_names_false_omits_blockers(store_user: StoreUser, common: SendQuery) -> None:
    result = common(store_user("ann", "monday 09-12"), store_user("bob"), names="false", **WEEK)

    assert result["blockers_count"] == 1
    assert "blockers" not in result


def test_names_are_off_by_default_above_100_attendees(store_user: StoreUser, client: APIClient) -> None:
    hundred = [store_user(f"p{number:03}", "monday 09-10") for number in range(100)]
    last = store_user("zoe")
    query = {"attendees": hundred, "min_attendees": 100, **WEEK}
    extra = query | {"optional_attendees": [last]}

    def intervals(query: dict[str, object]) -> list[dict[str, object]]:
        actual: list[dict[str, object]] = client.post("/availability/common", query, format="json").json()["common"]
        return actual

    assert intervals(query)[0]["available"] == hundred
    assert "available" not in intervals(extra)[0]
    assert intervals(extra)[0]["available_count"] == 100
    assert intervals(extra | {"names": True})[0]["missing"] == [last]


def test_attendees_without_free_time_in_the_window_are_blockers(store_user: StoreUser, common: SendQuery) -> None:
    ann, bob, cyd = store_user("ann", "monday 09-12"), store_user("bob", "friday 09-12"), store_user("cyd")

    result = common(ann, bob, cyd, start="2026-11-23", end="2026-11-24")

    assert result["common"] == []
    assert result["empty_reason"] == "no_availability"
    assert result["blockers"] == [bob, cyd]
    assert result["blockers_count"] == 2


def test_optional_attendees_are_never_blockers(store_user: StoreUser, common: SendQuery) -> None:
    ann, bob = store_user("ann", "monday 09-12"), store_user("bob")

    result = common(ann, optional_attendees=bob, **WEEK)

    assert result["empty_reason"] is None
    assert "blockers" not in result
    assert present(result) == [("09-12", "a", "b")]


@pytest.mark.long
def test_too_many_names_are_rejected(store_user: StoreUser, client: APIClient) -> None:
    every_other_hour = [f"{day} {hour:02}-{hour + 1:02}" for day in DAYS for hour in range(0, 24, 2)]
    zones = ["UTC", "Asia/Kathmandu", "Asia/Kolkata"]
    few = [store_user(f"p{number}", *every_other_hour, timezone=zone) for number, zone in enumerate(zones)]
    many = [store_user(f"q{number}") for number in range(200)]
    query = {
        "attendees": few + many,
        "min_attendees": 1,
        "names": True,
        "start": "2026-09-01",
        "end": "2026-12-01",
    }

    rejected = client.post("/availability/common", query, format="json")
    counted = client.post("/availability/common", query | {"names": False}, format="json")

    assert rejected.status_code == 400
    assert rejected.json()["type"] == "urn:w2meet:problem:too-many-names"
    assert counted.status_code == 200
