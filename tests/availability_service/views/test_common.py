"""GET and POST /availability/common."""

from typing import Any

import requests
from rest_framework.test import APIClient

from tests.support.scheduling.queries import WEEK, SendQuery, list_common_intervals
from tests.support.system.servers import Service
from tests.support.users.factories import ALWAYS, StoreUser


def test_two_attendees_meet_when_both_are_free(store_user: StoreUser, common: SendQuery) -> None:
    ann = store_user("ann", "monday 09-12", "wednesday 14-18")
    bob = store_user("bob", "monday 08-11", "friday 10-12")

    assert common(ann, bob, timezone="Europe/Berlin", **WEEK) == {
        "attendees": [ann, bob],
        "timezone": "Europe/Berlin",
        "start": "2026-11-23T00:00:00+01:00",
        "end": "2026-11-30T00:00:00+01:00",
        "common": [
            {
                "start": "2026-11-23T10:00:00+01:00",
                "end": "2026-11-23T12:00:00+01:00",
                "day": "monday",
                "minutes": 120,
            }
        ],
        "empty_reason": None,
        "calendars": None,
    }


def test_get_and_post_return_the_same(store_user: StoreUser, client: APIClient) -> None:
    ann, bob, cyd = (
        store_user("ann", "monday 09-12"),
        store_user("bob", "monday 08-11"),
        store_user("cyd", "monday 10-13"),
    )
    query: dict[str, Any] = {
        "attendees": [bob, ann],
        "optional_attendees": [cyd],
        "min_attendees": 1,
        "timezone": "Asia/Kathmandu",
        "names": True,
        **WEEK,
    }

    by_query = client.get("/availability/common", query)
    by_body = client.post("/availability/common", query, format="json")

    assert by_query.status_code == by_body.status_code == 200
    assert by_query.json() == by_body.json()
    assert len(by_query.json()["common"]) == 4


def test_weeks_of_quarters_and_of_hours_overlap_exactly(store_user: StoreUser, common: SendQuery) -> None:
    group = [store_user("ann", "monday 08:30-12:15"), store_user("bob", "monday 08-10", "monday 12-13")]

    actual = common(*group, start="2026-11-23", timezone="UTC")["common"]

    assert [(item["start"], item["end"]) for item in actual] == [
        ("2026-11-23T08:30:00+00:00", "2026-11-23T10:00:00+00:00"),
        ("2026-11-23T12:00:00+00:00", "2026-11-23T12:15:00+00:00"),
    ]


def test_override_replaces_the_week_on_its_date(users: Service, store_user: StoreUser, common: SendQuery) -> None:
    group = [store_user("ann", "monday 09-12", "tuesday 09-12", timezone="Europe/Berlin"), store_user("bob", *ALWAYS)]
    for day, free in (("2026-11-23", []), ("2026-11-25", [{"start": "22:30", "end": "24:00"}])):
        url = f"{users.url}/users/{group[0]}/overrides/{day}"
        assert requests.put(url, json={"intervals": free}, timeout=30).status_code == 201

    assert list_common_intervals(common(*group, timezone="Europe/Berlin", **WEEK)) == [
        ("2026-11-24T09:00:00+01:00", "2026-11-24T12:00:00+01:00"),
        ("2026-11-25T22:30:00+01:00", "2026-11-26T00:00:00+01:00"),
    ]


def test_repeated_attendees_count_once_in_any_order(store_user: StoreUser, common: SendQuery) -> None:
    ann, bob = store_user("ann", "monday 09-12"), store_user("bob", "monday 08-11")

    result = common(" BOB@Example.org ", ann, "Ann@example.ORG", bob, min_attendees=2, **WEEK)

    assert result["attendees"] == [ann, bob]
    assert result == common(ann, bob, min_attendees=2, **WEEK)


def test_emails_may_contain_special_characters(users: Service, store_user: StoreUser, common: SendQuery) -> None:
    odd = [store_user(name, "monday 09-12") for name in ("a+b", "o'neill", "a/b", "a%2fb", "a{&?#}=b")]

    result = common(*odd, **WEEK)

    assert result["attendees"] == sorted(odd)
    assert len(result["common"]) == 1


def test_free_time_across_midnight_is_one_interval(store_user: StoreUser, common: SendQuery) -> None:
    result = common(store_user("ann", "sunday 22-24", "monday 00-03"), start="2026-11-29", end="2026-12-01")

    assert list_common_intervals(result) == [("2026-11-29T22:00:00+00:00", "2026-11-30T03:00:00+00:00")]
    assert result["common"][0]["day"] == "sunday"
    assert result["common"][0]["minutes"] == 300


def test_changed_week_takes_effect_at_once(users: Service, store_user: StoreUser, common: SendQuery) -> None:
    ann = store_user("ann", "monday 09-12")
    assert common(ann, **WEEK)["common"]

    requests.put(f"{users.url}/users/{ann}/availability", json={"intervals": []}, timeout=30).raise_for_status()

    assert common(ann, **WEEK)["empty_reason"] == "no_availability"


def test_fifty_long_emails_fit_into_a_query(users: Service, client: APIClient) -> None:
    long = [f"{number:02}%{'+' * 60}@{'ä' * 57}.{'b' * 60}.org" for number in range(50)]

    response = client.get("/availability/common", {"attendees": long})

    assert response.status_code == 404
    assert response.json()["unknown_attendees"] == sorted(long)
