"""GET and POST /suggestions."""

from datetime import datetime
from functools import partial
from itertools import permutations
from typing import Any

import pytest
from rest_framework.test import APIClient
from time_machine import TimeMachineFixture

from tests.support.scheduling.queries import FUTURE_DAY, FUTURE_WEEK, SendQuery
from tests.support.system.servers import Service
from tests.support.users.factories import ALWAYS, StoreUser


@pytest.fixture
def two_attendees(store_user: StoreUser) -> list[str]:
    """Ann and Bob can meet on Monday from 9 to 11 and on Wednesday from 14 to 16."""
    return [store_user("ann", "monday 09-12", "wednesday 14-16"), store_user("bob", "monday 08-11", "wednesday 13-18")]


@pytest.fixture
def three_attendees(store_user: StoreUser) -> list[str]:
    """Ann is free from 9 to 12, Bob from 8 to 11, Cyd from 10 to 13."""
    return [store_user("ann", "monday 09-12"), store_user("bob", "monday 08-11"), store_user("cyd", "monday 10-13")]


def starts(result: Any) -> list[str]:
    """Return the start of each suggestion as day of the month, hour and minute."""
    return [suggestion["start"][8:16].replace("T", " ") for suggestion in result["suggestions"]]


def test_the_first_common_hour_is_suggested(two_attendees: list[str], suggest: SendQuery) -> None:
    assert suggest(*two_attendees, timezone="Europe/Berlin", **FUTURE_WEEK) == {
        "attendees": two_attendees,
        "timezone": "Europe/Berlin",
        "start": "2037-11-23T00:00:00+01:00",
        "end": "2037-11-30T00:00:00+01:00",
        "duration": 60,
        "prefer": "first",
        "suggestions": [
            {
                "start": "2037-11-23T10:00:00+01:00",
                "end": "2037-11-23T11:00:00+01:00",
                "day": "monday",
                "available_count": 2,
                "available": two_attendees,
                "missing": [],
            }
        ],
        "empty_reason": None,
        "calendars": None,
    }


def test_get_and_post_return_the_same(three_attendees: list[str], client: APIClient, availability: Service) -> None:
    query: dict[str, Any] = {
        "attendees": three_attendees[:2],
        "optional_attendees": three_attendees[2:],
        "min_attendees": 1,
        "duration": 90,
        "prefer": "random",
        "step": 15,
        "align": 30,
        "limit": 5,
        "seed": 7,
        "names": True,
        "timezone": "Asia/Kathmandu",
        **FUTURE_WEEK,
    }

    by_query = client.get("/suggestions", query)
    by_body = client.post("/suggestions", query, format="json")

    assert by_query.status_code == by_body.status_code == 200
    assert by_query.json() == by_body.json()
    assert len(by_query.json()["suggestions"]) == 5


@pytest.mark.parametrize(
    ("params", "expected"),
    [
        ({}, ["23 09:00"]),
        ({"limit": 50}, ["23 09:00", "23 10:00", "25 14:00", "25 15:00"]),
        ({"limit": 3, "prefer": "last"}, ["25 15:00", "25 14:00", "23 10:00"]),
        ({"limit": 2, "prefer": "best"}, ["23 09:00", "23 10:00"]),
        ({"limit": 50, "duration": 120}, ["23 09:00", "25 14:00"]),
        ({"limit": 50, "duration": 90, "step": 30}, ["23 09:00", "23 09:30", "25 14:00", "25 14:30"]),
        (
            {"limit": 50, "duration": 110, "step": 5},
            ["23 09:00", "23 09:05", "23 09:10", "25 14:00", "25 14:05", "25 14:10"],
        ),
        ({"limit": 50, "duration": 1, "step": 60}, ["23 09:00", "23 10:00", "25 14:00", "25 15:00"]),
        ({"limit": 1, "prefer": "last", "duration": 45, "step": 15}, ["25 15:15"]),
        (
            {"limit": 50, "duration": 30, "step": 45},
            ["23 09:00", "23 09:45", "23 10:30", "25 14:00", "25 14:45", "25 15:30"],
        ),
    ],
)
def test_duration_step_limit_and_prefer_take_effect(
    two_attendees: list[str], suggest: SendQuery, params: dict[str, Any], expected: list[str]
) -> None:
    assert starts(suggest(*two_attendees, **FUTURE_WEEK, **params)) == expected


def test_all_half_hours_of_a_week_fit_into_one_response(store_user: StoreUser, suggest: SendQuery) -> None:
    always = store_user("ann", *ALWAYS)

    assert len(suggest(always, step=30, duration=30, limit=500, **FUTURE_WEEK)["suggestions"]) == 7 * 48


def test_align_uses_the_requested_time_zone(store_user: StoreUser, suggest: SendQuery) -> None:
    ann = store_user("ann", *ALWAYS)
    send_query = partial(suggest, ann, start="2037-11-23T10:50:00Z", end="2037-11-23T13:30:00Z", limit=50)

    assert starts(send_query(align=60)) == ["23 11:00", "23 12:00"]
    assert starts(send_query(align=60, timezone="Asia/Kathmandu")) == ["23 17:00", "23 18:00"]


def test_the_response_includes_align_if_requested(store_user: StoreUser, suggest: SendQuery) -> None:
    ann = store_user("ann", *ALWAYS)

    plain, aligned = suggest(ann, **FUTURE_DAY), suggest(ann, align=60, **FUTURE_DAY)

    assert aligned == plain | {"align": 60}


def test_longest_minutes_begins_at_an_aligned_start(store_user: StoreUser, suggest: SendQuery) -> None:
    ann = store_user("ann", *ALWAYS)
    window = {"start": "2037-11-23T10:50:00Z", "end": "2037-11-23T12:20:00Z"}

    result = suggest(ann, align=60, duration=90, **window)
    never = suggest(ann, align=60, duration=5, start=window["start"], end="2037-11-23T10:55:00Z")

    assert (result["suggestions"], result["empty_reason"], result["longest_minutes"]) == ([], "too_short", 80)
    assert starts(suggest(ann, align=60, duration=80, **window)) == ["23 11:00"]
    assert starts(suggest(ann, duration=90, **window)) == ["23 10:50"]
    assert (never["suggestions"], never["empty_reason"], never["longest_minutes"]) == ([], "too_short", 0)


@pytest.fixture
def thursday_at_two(time_machine: TimeMachineFixture) -> None:
    time_machine.move_to(datetime.fromisoformat("2037-11-26T02:00:00Z"), tick=False)


@pytest.mark.usefixtures("thursday_at_two")
def test_a_meeting_may_run_over_the_default_end_only(store_user: StoreUser, suggest: SendQuery) -> None:
    ann = store_user("ann", "thursday 00-05")

    result = suggest(ann, duration=240, timezone="UTC")
    longer = suggest(ann, duration=301, timezone="UTC")
    cut = suggest(ann, duration=240, end=result["end"], timezone="UTC")

    assert result["end"] == "2037-12-03T02:00:00+00:00"
    assert [meeting["end"] for meeting in result["suggestions"]] == ["2037-12-03T04:00:00+00:00"]
    assert (longer["empty_reason"], longer["longest_minutes"]) == ("too_short", 300)
    assert (cut["empty_reason"], cut["longest_minutes"]) == ("too_short", 180)


@pytest.mark.usefixtures("thursday_at_two")
def test_no_meeting_starts_after_the_default_window(store_user: StoreUser, suggest: SendQuery) -> None:
    result = suggest(store_user("ann", *ALWAYS), duration=1440, limit=1, prefer="last", timezone="UTC")

    assert starts(result) == ["03 01:00"]


def test_time_after_the_window_does_not_count(
    store_user: StoreUser, suggest: SendQuery, time_machine: TimeMachineFixture
) -> None:
    # On 29 March, DST in Berlin skips the hour from 2 to 3, the only one in which Ann is free.
    ann = store_user("ann", "sunday 02-03", timezone="Europe/Berlin")
    time_machine.move_to(datetime.fromisoformat("2037-03-29T01:00:00+01:00"), tick=False)

    result = suggest(ann, duration=120, timezone="Europe/Berlin")

    assert result["end"] == "2037-04-05T01:00:00+02:00"
    assert (result["suggestions"], result["empty_reason"], result["blockers"]) == ([], "no_availability", [ann])


def test_no_meeting_ends_after_the_year_2100(store_user: StoreUser, suggest: SendQuery) -> None:
    result = suggest(store_user("ann", *ALWAYS), duration=120, prefer="last", start="2100-12-25")

    assert starts(result) == ["31 22:00"]


def test_a_meeting_may_last_a_day_across_a_dst_change(store_user: StoreUser, suggest: SendQuery) -> None:
    ann = store_user("ann", *ALWAYS, timezone="Europe/Berlin")

    result = suggest(ann, duration=1440, start="2037-10-24T12:00:00+02:00", end="2037-10-26", timezone="Europe/Berlin")

    (suggestion,) = result["suggestions"]
    assert suggestion["start"] == "2037-10-24T12:00:00+02:00"
    assert suggestion["end"] == "2037-10-25T11:00:00+01:00"
    assert suggestion["day"] == "saturday"


def test_the_response_has_a_seed_that_repeats_it(store_user: StoreUser, suggest: SendQuery) -> None:
    ann = store_user("ann", *ALWAYS)

    drawn = suggest(ann, prefer="random", limit=3, **FUTURE_WEEK)
    again = suggest(ann, prefer="random", limit=3, seed=drawn["seed"], **FUTURE_WEEK)

    assert again == drawn
    assert 0 <= drawn["seed"] < 2**53


def test_different_seeds_give_different_suggestions(store_user: StoreUser, suggest: SendQuery) -> None:
    ann = store_user("ann", *ALWAYS)

    supplied = [suggest(ann, prefer="random", limit=3, seed=seed, **FUTURE_WEEK) for seed in range(5)]
    drawn = [suggest(ann, prefer="random", limit=3, **FUTURE_WEEK) for _ in range(3)]

    assert [result["seed"] for result in supplied] == [0, 1, 2, 3, 4]
    assert len({tuple(starts(result)) for result in supplied}) == 5
    assert len({result["seed"] for result in drawn}) == 3


def test_a_seed_only_affects_random(two_attendees: list[str], suggest: SendQuery) -> None:
    assert suggest(*two_attendees, seed=1, **FUTURE_WEEK) == suggest(*two_attendees, **FUTURE_WEEK)


def test_best_counts_optional_attendees(three_attendees: list[str], suggest: SendQuery) -> None:
    ann, bob, cyd = three_attendees

    result = suggest(ann, optional_attendees=[bob, cyd], prefer="best", limit=3, **FUTURE_DAY)

    assert result["optional_attendees"] == [bob, cyd]
    assert starts(result) == ["23 10:00", "23 09:00", "23 11:00"]
    assert result["suggestions"][1]["missing"] == [cyd]


def test_the_order_of_attendees_does_not_matter(three_attendees: list[str], suggest: SendQuery) -> None:
    first, *others = [
        suggest(*order, min_attendees=2, step=15, limit=50, prefer="random", seed=1, **FUTURE_DAY)
        for order in permutations(three_attendees)
    ]

    assert len(first["suggestions"]) > 1
    assert all(other == first for other in others)


def test_names_false_returns_only_counts(three_attendees: list[str], suggest: SendQuery) -> None:
    (suggestion,) = suggest(*three_attendees, names="false", **FUTURE_DAY)["suggestions"]

    assert suggestion.keys() == {"start", "end", "day", "available_count"}
    assert suggestion["available_count"] == 3


def test_too_short_includes_the_longest_minutes(two_attendees: list[str], suggest: SendQuery) -> None:
    result = suggest(*two_attendees, duration=121, **FUTURE_WEEK)

    assert result["suggestions"] == []
    assert result["empty_reason"] == "too_short"
    assert result["longest_minutes"] == 120


def test_the_reason_of_availability_service_is_forwarded(store_user: StoreUser, suggest: SendQuery) -> None:
    ann, bob, cyd = store_user("ann", "monday 09-12"), store_user("bob", "tuesday 09-12"), store_user("cyd")

    apart, never = suggest(ann, bob, **FUTURE_WEEK), suggest(ann, cyd, **FUTURE_WEEK)

    assert (apart["suggestions"], apart["empty_reason"]) == ([], "no_overlap")
    assert (apart["blockers"], apart["blockers_count"]) == ([bob], 1)
    assert (never["suggestions"], never["empty_reason"]) == ([], "no_availability")
    assert (never["blockers"], never["blockers_count"]) == ([cyd], 1)
    assert "longest_minutes" not in never


def test_the_next_common_hour_is_the_default(
    store_user: StoreUser, suggest: SendQuery, time_machine: TimeMachineFixture
) -> None:
    ann = store_user("ann", "wednesday 09-11", timezone="Asia/Kathmandu")
    time_machine.move_to(datetime.fromisoformat("2037-11-25T03:50:00Z"), tick=False)

    result = suggest(ann, timezone="Asia/Kathmandu", limit=50)

    assert (result["start"], result["end"]) == ("2037-11-25T10:00:00+05:45", "2037-12-02T10:00:00+05:45")
    assert starts(result) == ["25 10:00", "02 09:00"]


def test_time_zone_defaults_to_the_one_that_all_attendees_share(store_user: StoreUser, suggest: SendQuery) -> None:
    ann, bob = (store_user(name, "monday 09-12", timezone="Europe/Berlin") for name in ("ann", "bob"))

    result = suggest(ann, bob, start="2037-11-23", end="2037-11-24")

    assert (result["timezone"], result["end"]) == ("Europe/Berlin", "2037-11-24T00:00:00+01:00")
    assert result["suggestions"][0]["start"] == "2037-11-23T09:00:00+01:00"


@pytest.mark.parametrize(
    ("names", "expected", "start"),
    [
        (("Asia/Calcutta", "Asia/Kolkata"), "Asia/Kolkata", "09:00:00+05:30"),
        (("Europe/Kyiv", "Europe/Kiev"), "Europe/Kyiv", "09:00:00+02:00"),
        (("Europe/Copenhagen", "Europe/Stockholm", "Europe/Stockholm"), "Europe/Stockholm", "09:00:00+01:00"),
        (("Etc/UTC", "UTC"), "UTC", "09:00:00+00:00"),
    ],
)
def test_two_names_of_a_time_zone_are_one_zone(store_user, suggest, names, expected, start):
    attendees = [store_user(f"user{index}", "monday 09-11", timezone=name) for index, name in enumerate(names)]
    window = {"start": "2037-11-23", "end": "2037-12-07", "align": 60}

    single, series = suggest(*attendees, prefer="first", **window), suggest(*attendees, repeat="weekly", **window)

    assert single["timezone"] == series["timezone"] == expected
    assert single["suggestions"][0]["start"] == series["suggestions"][0]["start"] == f"2037-11-23T{start}"
    assert series["suggestions"][0]["local_times"].keys() == set(names)
