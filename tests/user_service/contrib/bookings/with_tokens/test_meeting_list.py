"""GET /users/{email}/meetings, with all three kinds of meeting."""

import base64
from urllib.parse import parse_qs, urlsplit

import pytest
from django.test import Client

from common.api import authentication
from tests.support.access.tokens import ANN, BOB, APIRequest, CreateToken
from tests.support.api.problems import assert_problem
from tests.support.pages.page_bookings import book

PATH = f"/users/{BOB}/meetings"


def browse(token: str) -> Client:
    browser = Client(headers={"Sec-Fetch-Site": "same-origin"})
    browser.cookies[authentication.SESSION_COOKIE] = token
    return browser


def get_slot(day: int, hour: int = 9) -> dict[str, str]:
    return {"start": f"2030-01-{day:02}T{hour:02}:00:00+00:00", "end": f"2030-01-{day:02}T{hour + 1:02}:00:00+00:00"}


@pytest.fixture
def links(api_request: APIRequest, ann: str, bob: str, root: str) -> list[str]:
    """Give Bob a weekly page booking, an API booking and a scheduled poll. Return the paths of the two pages."""
    weekly = book(browse(ann), [BOB], **get_slot(7), timezone="UTC", repeat="weekly", until="2030-01-28")
    booking = {"title": "Interview", "place": "Room 1", "attendees": [ANN, BOB], **get_slot(7, 10)}
    assert api_request("PUT", "/bookings/interview", root, booking).status_code == 201
    lunch = {"title": "Lunch", "place": "Cafe", "timezone": "UTC", "dates": ["2030-01-14"], "start": "09:00"}
    poll = api_request("POST", "/events", root, lunch | {"end": "12:00"}).json()
    assert api_request("PUT", f"/events/{poll['id']}/people/Bob", bob, {"email": BOB}).status_code == 201
    assert api_request("PUT", f"/events/{poll['id']}/slot", poll["key"], get_slot(14, 11)).status_code == 200
    return [weekly, f"/event/{poll['id']}"]


def test_user_gets_every_kind_of_meeting_in_order(links: list[str], bob: str, api_request: APIRequest) -> None:
    response = api_request("GET", PATH, bob)

    weekly, interview, lunch = response.json()["results"]
    assert weekly.items() >= {**get_slot(7), "repeat": "weekly", "until": "2030-01-28", "timezone": "UTC"}.items()
    assert weekly["meetings"] == [get_slot(day) for day in (7, 14, 21, 28)]
    assert interview == {
        "title": "Interview",
        "place": "Room 1",
        "booking": "interview",
        "url": None,
        **get_slot(7, 10),
        "meetings": [get_slot(7, 10)],
    }
    assert (lunch["title"], lunch["place"], lunch["booking"]) == ("Lunch", "Cafe", None)
    assert [urlsplit(meeting["url"]).path for meeting in (weekly, lunch)] == links
    assert ANN not in response.text


def test_declined_dates_are_omitted(links: list[str], ann: str, bob: str, api_request: APIRequest) -> None:
    assert browse(bob).post(f"{links[0]}/absences", {"person": "Bob", "miss": "2030-01-07"}).status_code == 302

    interview, weekly, _ = api_request("GET", PATH, bob).json()["results"]

    assert interview["booking"] == "interview"
    assert weekly.items() >= {**get_slot(14), "skipped": ["2030-01-07"]}.items()
    assert weekly["meetings"] == [get_slot(day) for day in (14, 21, 28)]
    assert api_request("GET", f"/users/{ANN}/meetings", ann).json()["results"][0]["skipped"] == []


@pytest.mark.usefixtures("links")
def test_window_and_times_are_in_the_time_zone_of_the_user(bob: str, api_request: APIRequest) -> None:
    assert api_request("PATCH", f"/users/{BOB}", bob, {"timezone": "Pacific/Honolulu"}).status_code == 200

    def list_starts(query: str) -> list[str]:
        return [meeting["start"] for meeting in api_request("GET", f"{PATH}?{query}", bob).json()["results"]]

    assert list_starts("start=2030-01-13&end=2030-01-14") == ["2030-01-13T23:00:00-10:00"]
    assert list_starts("start=2030-01-13&end=2030-01-14&timezone=UTC") == []
    assert list_starts("start=2030-01-22&timezone=Asia/Tokyo") == ["2030-01-28T18:00:00+09:00"]


def test_pages_reveal_no_link_to_an_administrator(links: list[str], root: str, api_request: APIRequest) -> None:
    meetings, cursors = [], []
    url = f"{PATH}?limit=1"
    while url:
        page = api_request("GET", url, root).json()
        meetings += page["results"]
        url = page["next"]
        cursors += [base64.urlsafe_b64decode(value) for value in parse_qs(urlsplit(url or "").query).get("cursor", [])]

    assert [meeting["title"] for meeting in meetings[1:]] == ["Interview", "Lunch"]
    assert len(cursors) == 2
    for link in links:
        assert link.removeprefix("/event/") not in f"{meetings} {cursors}"


@pytest.mark.usefixtures("links")
@pytest.mark.parametrize("email", [ANN, BOB])
def test_scope_bookings_reveals_details_of_api_bookings_only(
    email: str, create_token: CreateToken, api_request: APIRequest
) -> None:
    """Without the scope `self`, even Bob's own token does not act as Bob."""
    meetings = api_request("GET", PATH, create_token(email, "bookings", "freebusy:read")).json()["results"]

    assert [(meeting["title"], meeting["place"], meeting["url"]) for meeting in meetings] == [
        (None, None, None),
        ("Interview", "Room 1", None),
        (None, None, None),
    ]


@pytest.mark.parametrize("query", ["start=soon", "start=2030-01-02&end=2030-01-01", "limit=0", f"attendees={ANN}"])
def test_invalid_query_returns_400(query: str, bob: str, api_request: APIRequest) -> None:
    assert_problem(api_request("GET", f"{PATH}?{query}", bob), 400)


def test_unknown_user_returns_404(root: str, api_request: APIRequest) -> None:
    assert_problem(api_request("GET", PATH, root), 404)


def test_start_page_marks_a_series_once_all_of_its_dates_are_declined(links: list[str], bob: str) -> None:
    browser = browse(bob)
    browser.get(links[0])

    for day in (7, 14, 21, 28):
        assert "Can’t come" not in browser.get("/start").text
        browser.post(f"{links[0]}/absences", {"person": "Bob", "miss": f"2030-01-{day:02}"})

    assert "Can’t come" in browser.get("/start").text
