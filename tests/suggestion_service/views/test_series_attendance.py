"""Who can come decides which series are suggested, and what is said about them."""

import pytest

from common.domain.week import DAYS
from tests.support.scheduling.queries import put_resource
from tests.support.system.commands import call
from tests.support.users.factories import ALWAYS

SPRING = {"repeat": "weekly", "timezone": "Europe/Berlin", "start": "2030-02-18", "end": "2030-04-15"}
SPRING_IN_UTC = SPRING | {"timezone": "UTC"}
WORKDAYS = DAYS[:5]


def on(days, *hours):
    return [f"{day} {interval}" for day in days for interval in hours]


def list_days(result):
    return [series["day"] for series in result["suggestions"]]


@pytest.mark.parametrize("absent_count", [0, 40])
def test_optional_attendees_rank_before_convenient_hours(store_user, suggest, absent_count):
    ana = store_user("ana", *on(WORKDAYS, "09-12", "13-17"), timezone="Europe/Berlin")
    ben = store_user("ben", *on(WORKDAYS, "08-12"), timezone="America/New_York")
    cleo = store_user("cleo", *on(["monday", "wednesday", "thursday"], "14-20"), timezone="Asia/Kolkata")
    never_free = [store_user(f"absent{number}") for number in range(absent_count)]

    result = suggest(ana, ben, optional_attendees=[cleo, *never_free], limit=5, **SPRING)

    assert list_days(result) == ["monday", "wednesday", "thursday", "tuesday", "friday"]
    assert [cleo in series["available"] for series in result["suggestions"]] == [True, True, True, False, False]


def test_required_attendees_rank_before_optional_ones(store_user, suggest, users):
    ann, bob = store_user("ann", "monday 09-10", "tuesday 09-10"), store_user("bob", "monday 09-10")
    put_resource(users, ann, "overrides/2030-03-04", {"intervals": []})

    assert list_days(suggest(ann, optional_attendees=[bob], limit=5, **SPRING)) == ["tuesday", "monday"]


@pytest.mark.parametrize("names", ["--names", "--no-names"])
@pytest.mark.parametrize(("has_day_off", "dates"), [(False, "each time"), (True, "on 7 of 8 dates")])
def test_everyone_is_not_said_to_come_if_an_optional_attendee_cannot(
    store_user, users, availability, has_day_off, dates, names
):
    ann, bob, cyd = store_user("ann", "monday 09-10"), store_user("bob", "monday 09-10"), store_user("cyd")
    if has_day_off:
        put_resource(users, ann, "overrides/2030-03-04", {"intervals": []})
    options = SPRING | {"optional-attendees": cyd, "timezone": "UTC"}

    output = call("suggest", ann, bob, names, *(f"--{name}={value}" for name, value in options.items()))

    assert output.out.splitlines()[1] == f"  Everyone who must come is free {dates}."


@pytest.fixture
def therapy(store_user):
    return [store_user("client", *ALWAYS), store_user("therapist", "monday 09-12", "thursday 09-12")]


def test_series_without_a_required_attendee_is_omitted(suggest, therapy):
    assert list_days(suggest(*therapy, limit=7, **SPRING)) == ["monday", "thursday"]


def test_attendee_who_is_never_free_omits_no_series(suggest, store_user, therapy):
    assert list_days(suggest(*therapy, store_user("absent"), limit=7, **SPRING)) == ["monday", "thursday"]


def test_higher_quorum_keeps_series_without_an_attendee(suggest, store_user, therapy):
    room = store_user("room", *ALWAYS)

    assert len(suggest(*therapy, room, min_attendees=2, limit=7, **SPRING)["suggestions"]) == 7


def test_first_meeting_finds_a_series_that_would_be_omitted(suggest, store_user, therapy):
    room = store_user("room", *ALWAYS)

    assert list_days(suggest(*therapy, room, first_meeting="2030-02-24T10:00", **SPRING)) == ["sunday"]


@pytest.mark.parametrize("others", [None, "optional_attendees", "pools"])
def test_series_for_two_skips_the_dates_that_one_of_them_misses(store_user, client, users, availability, others):
    ann, bob, room = store_user("ann", "monday 09-10"), store_user("bob", "monday 09-10"), store_user("room", *ALWAYS)
    put_resource(users, ann, "overrides/2030-03-04", {"intervals": []})
    with_room = {"optional_attendees": [room], "pools": [{"attendees": [room]}]}
    query = {"attendees": [ann, bob], **SPRING_IN_UTC, **({others: with_room[others]} if others else {})}

    [series] = client.post("/suggestions", query, format="json").json()["suggestions"]

    assert (series["skipped"], series["absences"], series["meetings_count"]) == (["2030-03-04"], {}, 7)


def test_command_does_not_say_each_time_if_a_date_is_skipped(store_user, users, availability):
    ann, bob = store_user("ann", "monday 09-10"), store_user("bob", "monday 09-10")
    put_resource(users, ann, "overrides/2030-03-04", {"intervals": []})

    output = call("suggest", ann, bob, *(f"--{name}={value}" for name, value in SPRING_IN_UTC.items()))

    assert output.out.splitlines()[1:3] == [
        "  Everyone can come on 7 of 8 dates.",
        "  No meeting, because too few can come: 4 Mar",
    ]


@pytest.mark.parametrize("count", [2, 3])
def test_attendees_who_never_overlap_get_a_series_only_with_a_quorum_of_one(store_user, suggest, count):
    attendees = [store_user(day, f"{day} 09-17") for day in WORKDAYS[:count]]

    result = suggest(*attendees, **SPRING_IN_UTC)

    assert (result["suggestions"], result["empty_reason"]) == ([], "no_overlap")
    assert len(result["blockers"]) == (1 if count == 2 else 0), "without one of three, the others still cannot meet"
    assert list_days(suggest(*attendees, min_attendees=1, **SPRING_IN_UTC)) == ["monday"]


def test_larger_group_keeps_the_dates_that_only_one_can_attend(store_user, suggest, users):
    ann, bob, cyd = (store_user(name, "monday 09-10") for name in ("ann", "bob", "cyd"))
    for email in (ann, bob):
        put_resource(users, email, "overrides/2030-03-04", {"intervals": []})

    [series] = suggest(ann, bob, cyd, **SPRING_IN_UTC)["suggestions"]

    assert (series["skipped"], series["absences"]) == ([], {ann: ["2030-03-04"], bob: ["2030-03-04"]})


def test_series_of_one_does_not_displace_one_in_which_two_meet(store_user, suggest, users):
    ann, bob, cyd = store_user("ann", "monday 09-10"), store_user("bob"), store_user("cyd")
    for email in (bob, cyd):
        put_resource(users, email, "overrides/2030-03-04", {"intervals": [{"start": "14:00", "end": "15:00"}]})

    [series] = suggest(ann, bob, cyd, **SPRING_IN_UTC)["suggestions"]

    assert series["start"] == "2030-03-04T14:00:00+00:00"


def test_larger_group_is_told_if_its_overlap_is_too_short(store_user, suggest):
    attendees = [store_user("ann", "monday 09-11"), store_user("bob", "monday 10-12"), store_user("cyd")]

    result = suggest(*attendees, duration=120, **SPRING_IN_UTC)

    assert (result["empty_reason"], result["longest_minutes"]) == ("too_short", 60)
