"""Suggestions with `booking`, and the manual's ways to change one date of an API series."""

import pytest
import requests

from tests.support.scheduling.queries import put_resource, summarize_alternatives
from tests.support.users.factories import ALWAYS, email

CLIENT, THERAPIST = email("client"), email("therapist")
SESSION = {"start": "2030-01-14T09:00", "end": "2030-01-14T10:00", "timezone": "UTC"}
REPLACES = {"booking": "therapy", "replaces": "2030-01-14"}
SERIES = {"start": "2030-01-07T09:00", "end": "2030-01-07T10:00", "timezone": "UTC", "until": "2030-02-25"}


@pytest.fixture
def book(users):
    def book(booking_id, attendees=(CLIENT, THERAPIST), **fields):
        body = {"title": "Session", "attendees": attendees, **fields}
        return requests.put(f"{users.url}/bookings/{booking_id}", json=body, timeout=30).status_code

    return book


@pytest.fixture(autouse=True)
def _series(store_user, book):
    store_user("client", *ALWAYS)
    store_user("therapist", "monday 09-12")
    assert book("therapy", repeat="weekly", **SERIES) == 201


def get_start(result):
    return result["suggestions"][0]["start"][:16]


def test_next_session_is_not_offered_as_a_new_date(suggest, users):
    put_resource(users, THERAPIST, "overrides/2030-01-14", {"intervals": []})

    result = suggest(CLIENT, THERAPIST, booking="therapy", start="2030-01-15")

    assert (get_start(result), result["booking"]) == ("2030-01-21T10:00", "therapy")


def test_next_session_is_not_an_alternative(suggest, store_user):
    result = suggest(CLIENT, THERAPIST, store_user("absent"), booking="therapy", start="2030-01-15")

    assert summarize_alternatives(result) == [("monday 10:00-11:00", [email("absent")])]


def test_replaced_date_is_offered_with_a_free_colleague(client, store_user, users, availability, book):
    put_resource(users, THERAPIST, "overrides/2030-01-14", {"intervals": []})
    sam = store_user("sam", "monday 09-10")
    query = {"attendees": [CLIENT], "pools": [{"attendees": [THERAPIST, sam]}], "start": "2030-01-14", **REPLACES}

    [found] = client.post("/suggestions", query, format="json").json()["suggestions"]

    assert (found["start"][:16], found["available"]) == (SESSION["start"], [CLIENT, sam])
    assert book("substitute", found["available"], **REPLACES, **SESSION) == 201


@pytest.mark.parametrize(("day", "freed"), [("2030-01-14", ["2030-01-14"]), ("2030-01-15", [])])
def test_only_the_replaced_date_is_freed(suggest, day, freed):
    window = {"start": "2030-01-07", "end": "2030-01-29"}

    result = suggest(CLIENT, THERAPIST, booking="therapy", replaces=day, duration=180, limit=9, **window)

    assert [item["start"][:10] for item in result["suggestions"]] == freed


def test_other_meeting_at_the_replaced_time_stays_busy(suggest, book):
    assert book("clash", [CLIENT], if_free=False, **SESSION | {"end": "2030-01-14T09:30"}) == 201

    assert get_start(suggest(CLIENT, THERAPIST, start="2030-01-14", **REPLACES)) == "2030-01-14T09:30"


def test_time_in_replaces_returns_400(suggest):
    result = suggest(CLIENT, booking="therapy", replaces="2030-01-14T09:00:00Z", start="2030-01-14", status=400)

    assert [(error["field"], error["code"]) for error in result["errors"]] == [("replaces", "invalid_date")]


@pytest.mark.parametrize("params", [{"booking": "therapy"}, REPLACES])
def test_search_for_a_series_frees_its_dates(suggest, params):
    result = suggest(CLIENT, THERAPIST, repeat="weekly", start="2030-01-07", duration=180, **params)

    assert (get_start(result), result["suggestions"][0]["absences"]) == ("2030-01-07T09:00", {})


def test_single_booking_is_freed(suggest, book):
    assert book("intake", **SESSION | {"start": "2030-01-14T10:00", "end": "2030-01-14T11:00"}) == 201

    assert get_start(suggest(CLIENT, THERAPIST, booking="intake", start="2030-01-14")) == "2030-01-14T10:00"


def test_common_time_frees_the_dates(availability):
    query = {"attendees": [CLIENT, THERAPIST], "booking": "therapy", "start": "2030-01-14"}

    [interval] = requests.get(f"{availability.url}/availability/common", query, timeout=30).json()["common"]

    assert interval["minutes"] == 180


def test_substitute_is_searched_alone_and_booked_with_the_client(suggest, store_user, book):
    candidates = [store_user("sam", "monday 09-10"), store_user("tom", "monday 10-11")]

    [found] = suggest(*candidates, min_attendees=1, **SESSION)["suggestions"]

    assert found["available"] == [email("sam")]
    assert book("substitute", [CLIENT, *found["available"]], **REPLACES, **SESSION) == 201


@pytest.mark.parametrize(("hour", "status"), [(9, 201), (8, 409)])
def test_date_is_shifted_without_a_search(book, hour, status):
    shifted = {"start": f"2030-01-14T{hour:02}:30", "end": f"2030-01-14T{hour + 1:02}:30"}

    assert book("shifted", **REPLACES, **SESSION | shifted) == status
