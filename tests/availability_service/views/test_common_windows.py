"""The window of a request, and DST changes within it."""

from collections.abc import Callable
from datetime import datetime

import pytest
from time_machine import TimeMachineFixture

from tests.support.scheduling.queries import SendQuery, list_common_intervals
from tests.support.scheduling.reference_model import minute
from tests.support.users.factories import ALWAYS, StoreUser

Freeze = Callable[[str], None]

BERLIN, KATHMANDU = "Europe/Berlin", "Asia/Kathmandu"


@pytest.fixture
def freeze(time_machine: TimeMachineFixture) -> Freeze:
    """Return a function that freezes time."""
    return lambda local_time: time_machine.move_to(datetime.fromisoformat(local_time), tick=False)


def test_default_window_is_a_week_from_the_next_hour_in_the_requested_time_zone(
    freeze: Freeze, store_user: StoreUser, common: SendQuery
) -> None:
    ann = store_user("ann", *ALWAYS, timezone=BERLIN)
    freeze("2026-10-21T10:20:30Z")

    result = common(ann, timezone=BERLIN)

    assert list_common_intervals(result) == [("2026-10-21T13:00:00+02:00", "2026-10-28T13:00:00+01:00")]
    assert (result["start"], result["end"]) == list_common_intervals(result)[0]


def test_window_may_have_a_time_and_a_date(store_user: StoreUser, common: SendQuery) -> None:
    result = common(store_user("ann"), timezone=KATHMANDU, start="2026-11-23t09:00z", end="2026-11-24")

    assert (result["start"], result["end"]) == ("2026-11-23T14:45:00+05:45", "2026-11-24T00:00:00+05:45")


@pytest.mark.parametrize(
    ("attendees", "zone", "days", "expected"),
    [
        (
            [("monday 09-12", BERLIN), ("monday 13-16", KATHMANDU)],
            BERLIN,
            ("2026-11-23", "2026-11-24"),
            [("2026-11-23T09:00:00+01:00", "2026-11-23T11:15:00+01:00")],
        ),
        (
            [("sunday 02-03", BERLIN)],
            BERLIN,
            ("2026-10-25", "2026-10-26"),
            [("2026-10-25T02:00:00+02:00", "2026-10-25T03:00:00+01:00")],
        ),
        ([("sunday 02-03", BERLIN)], BERLIN, ("2026-03-29", "2026-03-30"), []),
    ],
    ids=["quarters of an hour", "a repeated hour", "a skipped hour"],
)
def test_dst_changes_of_each_attendee_are_applied(
    store_user: StoreUser,
    common: SendQuery,
    attendees: list[tuple[str, str]],
    zone: str,
    days: tuple[str, str],
    expected: list[tuple[str, str]],
) -> None:
    emails = [
        store_user(f"p{number}", hours, timezone=local_time) for number, (hours, local_time) in enumerate(attendees)
    ]

    result = common(*emails, timezone=zone, start=days[0], end=days[1])

    assert list_common_intervals(result) == expected
    for interval in result["common"]:
        length = datetime.fromisoformat(interval["end"]) - datetime.fromisoformat(interval["start"])
        assert interval["minutes"] == length.total_seconds() / 60


@pytest.mark.parametrize(
    ("params", "field", "message"),
    [
        ({"start": "yesterday"}, "start", "Write a date"),
        ({"end": ""}, "end", ""),
        ({"start": "2026-11-23T09:00:00"}, "start", "Add `timezone`"),
        ({"end": "2026-11-23T09:00", "timezone": "Berlin"}, "timezone", "Did you mean"),
        ({"start": "2026-11-23", "end": "2026-11-23"}, "end", "To include that whole day, use end=2026-11-24."),
        ({"start": "2026-09-01", "end": "2026-12-02T00:01:00Z", "timezone": "UTC"}, "end", "at most 92 days"),
        ({"timezone": ""}, "timezone", ""),
        ({"timezone": "UTC\0"}, "timezone", ""),
    ],
)
def test_error_about_an_invalid_window_names_one_parameter(
    common: SendQuery, params: dict[str, str], field: str, message: str
) -> None:
    result = common("ann@example.org", status=400, **params)

    (error,) = result["errors"]
    assert error["field"] == field
    assert message in error["message"]


def test_time_zone_defaults_to_the_one_that_all_attendees_share(store_user: StoreUser, common: SendQuery) -> None:
    ann, bob = (store_user(name, "monday 09-12", timezone="Europe/Berlin") for name in ("ann", "bob"))
    kim = store_user("kim", "monday 09-12", timezone="Asia/Kathmandu")
    monday = {"start": "2026-11-23", "end": "2026-11-24"}

    shared = common(ann, bob, optional_attendees=kim, **monday)
    mixed = common(ann, kim, min_attendees=1, **monday)

    assert (shared["timezone"], shared["start"]) == ("Europe/Berlin", "2026-11-23T00:00:00+01:00")
    assert shared["common"][0]["start"] == "2026-11-23T09:00:00+01:00"
    assert (mixed["timezone"], mixed["start"]) == ("UTC", "2026-11-23T00:00:00+00:00")


def test_dates_are_local_for_cities_whose_clocks_agree(store_user, common):
    zones = {"ann": "Australia/Sydney", "bob": "Australia/Melbourne", "cyd": "Australia/Sydney"}
    team = [store_user(name, "tuesday 09-11", "wednesday 09-10", timezone=zone) for name, zone in zones.items()]

    result = common(*team, start="2030-01-08", end="2030-01-09")

    assert result["timezone"] == "Australia/Sydney"
    assert [(each["start"], each["minutes"]) for each in result["common"]] == [("2030-01-08T09:00:00+11:00", 120)]


def test_window_may_be_valid_in_the_shared_time_zone_alone(store_user: StoreUser, common: SendQuery) -> None:
    kim = store_user("kim", "monday 00-24", timezone="Pacific/Auckland")
    ann = store_user("ann", "monday 00-24")
    # Monday began at 11:00 UTC on Sunday in Auckland.
    monday = {"start": "2026-11-23", "end": "2026-11-22T13:00:00Z"}

    assert common(kim, **monday)["common"][0]["minutes"] == 120
    (error,) = common(ann, status=400, **monday)["errors"]
    assert (error["field"], error["code"]) == ("end", "invalid_window")


def test_one_parameter_may_list_several_attendees(store_user: StoreUser, common: SendQuery) -> None:
    ann, bob = store_user("ann", "monday 09-12"), store_user("bob", "monday 09-12")

    assert common(f"{ann}, {bob}")["attendees"] == [ann, bob]


def test_compact_encoding_returns_minutes_and_bits(store_user: StoreUser, common: SendQuery) -> None:
    ann = store_user("ann", "monday 09-12")
    monday = {"start": "2026-11-23", "end": "2026-11-24"}

    result = common(ann, encoding="compact", **monday)

    nine = minute("2026-11-23T09:00Z")
    assert "common" not in result
    assert (result["people"], result["pieces"]) == ([ann], [[nine, nine + 180, "1"]])
    assert result.keys() - {"people", "pieces"} == common(ann, encoding="plain", **monday).keys() - {"common"}


@pytest.mark.parametrize(
    ("start", "end", "expected"),
    [
        ("2026-11-23T09:30", "2026-11-23T10:15:00", ("2026-11-23T09:30:00+01:00", "2026-11-23T10:15:00+01:00")),
        # Berlin has no 02:30 on this day, and two on the other one: the first counts.
        ("2027-03-28T02:30", "2027-03-28T04:00", ("2027-03-28T03:00:00+02:00", "2027-03-28T04:00:00+02:00")),
        ("2027-10-31T02:30", "2027-10-31T04:00", ("2027-10-31T02:30:00+02:00", "2027-10-31T04:00:00+01:00")),
    ],
)
def test_local_times_are_those_of_the_given_timezone(
    store_user: StoreUser, common: SendQuery, start: str, end: str, expected: tuple[str, str]
) -> None:
    result = common(store_user("ann", *ALWAYS), timezone="Europe/Berlin", start=start, end=end)

    assert (result["start"], result["end"]) == expected


@pytest.mark.parametrize(
    ("now", "start"),
    [("08:59:59.999999", "09:00"), ("09:00:00", "09:00"), ("09:00:00.000001", "10:00"), ("09:00:59", "10:00")],
)
def test_default_start_is_never_in_the_past(
    now: str, start: str, freeze: Freeze, store_user: StoreUser, common: SendQuery
) -> None:
    ann = store_user("ann", "monday 09-12")
    freeze(f"2026-11-23T{now}+00:00")

    assert common(ann)["start"] == f"2026-11-23T{start}:00+00:00"
