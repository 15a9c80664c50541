"""Who can come decides which series are suggested, and what is said about them."""

import pytest

from common.domain.week import DAYS
from tests.support.scheduling.queries import put_resource
from tests.support.system.commands import call
from tests.support.users.factories import ALWAYS

SPRING = {"repeat": "weekly", "timezone": "Europe/Berlin", "start": "2030-02-18", "end": "2030-04-15"}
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


def test_first_meeting_finds_a_series_that_would_be_omitted(suggest, therapy):
    assert list_days(suggest(*therapy, first_meeting="2030-02-24T10:00", **SPRING)) == ["sunday"]
