"""Clients who have only an email are in UTC for lack of a choice, so they do not decide on a time zone."""

import json

import pytest

from tests.support.api.problems import assert_problem
from tests.support.meetings.events import ALWAYS
from tests.support.system.commands import call

LOS_ANGELES = "America/Los_Angeles"
TEACHER, PIA, PAUL = "teacher@example.org", "pia@example.org", "paul@example.org"
MONDAY_EVENING = {"start": "2030-01-07T18:00:00-08:00", "end": "2030-01-07T19:00:00-08:00"}
SERIES = {"repeat": "weekly", "until": "2030-04-01", "if_free": False}


@pytest.fixture(autouse=True)
def school(api_request, create_user):
    create_user(TEACHER, availability=ALWAYS, timezone=LOS_ANGELES)
    for email in (PIA, PAUL):
        assert api_request("POST", "/users", {"email": email, "name": "Pupil"}).status_code == 201


@pytest.mark.parametrize("attendees", ["", f"&attendees={TEACHER},{PIA}"])
def test_list_shows_the_teachers_day(api_request, book, attendees):
    assert book("lesson", MONDAY_EVENING, TEACHER, PIA, PAUL, if_free=False).status_code == 201

    monday = api_request("GET", f"/bookings?start=2030-01-07&end=2030-01-08{attendees}").json()
    tuesday = api_request("GET", f"/bookings?start=2030-01-08&end=2030-01-09{attendees}").json()

    assert (monday["timezone"], len(monday["results"]), tuesday["results"]) == (LOS_ANGELES, 1, [])


def test_day_sheet_shows_the_teachers_day(book):
    book("lesson", MONDAY_EVENING, TEACHER, PIA, PAUL, if_free=False)

    sheets = [json.loads(call("list_meetings", "--json", "--from", day).out) for day in ("2030-01-07", "2030-01-08")]

    assert [len(sheet["results"]) for sheet in sheets] == [1, 0]


def test_list_has_the_bookings_of_users_without_a_time_zone(api_request, book):
    book("practice", MONDAY_EVENING, PIA, PAUL, if_free=False)

    page = api_request("GET", "/bookings").json()

    assert (page["timezone"], [item["id"] for item in page["results"]]) == ("UTC", ["practice"])


@pytest.mark.parametrize(("attendees", "expected"), [([PIA, TEACHER, PAUL], LOS_ANGELES), ([PIA, PAUL], "UTC")])
def test_series_gets_the_time_zone_of_those_who_have_one(book, attendees, expected):
    booked = book("course", MONDAY_EVENING, *attendees, **SERIES)

    assert (booked.status_code, booked.json()["timezone"]) == (201, expected)


@pytest.mark.parametrize(
    ("path", "body"),
    [
        ("availability", {"intervals": []}),
        ("overrides/2031-05-05", {"intervals": [{"start": "09:00", "end": "10:00"}]}),
    ],
    ids=["week", "override"],
)
def test_utc_counts_once_hours_are_saved_in_it(api_request, book, path, body):
    assert api_request("PUT", f"/users/{PIA}/{path}", body).status_code in {200, 201}

    assert_problem(book("course", MONDAY_EVENING, TEACHER, PIA, **SERIES), 400)
    book("lesson", MONDAY_EVENING, TEACHER, PIA, if_free=False)
    assert api_request("GET", "/bookings").json()["timezone"] == "UTC"


def test_day_off_does_not_choose_utc(api_request, book):
    assert api_request("PUT", f"/users/{PIA}/overrides/2031-05-05", {"intervals": []}).status_code in {200, 201}

    assert book("course", MONDAY_EVENING, TEACHER, PIA, **SERIES).json()["timezone"] == LOS_ANGELES
    assert api_request("GET", "/bookings").json()["timezone"] == LOS_ANGELES
