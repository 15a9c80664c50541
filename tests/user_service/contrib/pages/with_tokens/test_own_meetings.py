"""The start page lists the meetings of a logged-in user, and *Find a time* suggests the people in them."""

import json
import re
from typing import Any
from urllib.parse import urlencode

import django_redis
import pytest
from django.test import Client

from common.api import authentication
from tests.support.access.tokens import ANN, BOB, APIRequest, CreateToken
from tests.support.pages.parsing import read_form
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.identifiers import derive_booking_event_id
from user_service.store import keys, users

EVE = "eve@example.org"


def browse(token: str | None = None) -> Client:
    """Return a new browser in which the owner of this token is logged in."""
    browser = Client(headers={"Sec-Fetch-Site": "same-origin", "Accept-Language": "en-GB"})
    browser.cookies["w2meet_zone"] = "UTC"
    if token:
        browser.cookies[authentication.SESSION_COOKIE] = token
    return browser


def get_slot(day: int) -> dict[str, str]:
    return {"start": f"2030-01-{day:02}T09:00:00Z", "end": f"2030-01-{day:02}T10:00:00Z"}


def book(browser: Client, title: str, day: int, **fields: str) -> str:
    """Book a meeting with Bob on a Monday in January 2030, and return the path of its page."""
    url = f"/event/book?{urlencode({'attendees': BOB, 'timezone': 'UTC'} | get_slot(day) | fields)}"
    response = browser.post(url, read_form(browser.get(url)) | {"title": title})
    assert response.status_code == 302, response.text
    return str(response["Location"])


def list_meetings(browser: Client) -> list[str]:
    section = browser.get("/start").text.partition('id="upcoming"')[2].partition("</section>")[0]
    return [re.sub("<.*?>", "", row) for row in re.findall("<li>(.*?)</li>", section)]


def list_contacts(token: str) -> list[str]:
    return [contact["email"] for contact in browse(token).get("/contacts").json()["results"]]


def test_another_device_lists_the_next_meeting_first(ann: str, bob: str) -> None:
    book(browse(ann), "Review", 14)
    path = book(browse(ann), "Kickoff", 7)

    for token, other in ((ann, "Bob"), (bob, "Ann")):
        assert list_meetings(browse(token)) == [
            f"Kickoff Mon 7 Jan, 09:00 to 10:00 With {other}",
            f"Review Mon 14 Jan, 09:00 to 10:00 With {other}",
        ]
    assert f'href="{path}"' in browse(bob).get("/start").text


def test_list_names_a_conflict_as_far_as_the_attendee_shares_it(ann: str, bob: str, api_request: APIRequest) -> None:
    book(browse(ann), "Kickoff", 7)
    api_request("PUT", f"/users/{BOB}/overrides/2030-01-07", bob, {"intervals": []})

    assert list_meetings(browse(ann)) == ["Kickoff Mon 7 Jan, 09:00 to 10:00 With Bob No longer free: Bob"]
    assert list_meetings(browse(bob)) == ["Kickoff Mon 7 Jan, 09:00 to 10:00 With Ann You’re no longer free"]

    api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"})
    assert list_meetings(browse(ann)) == ["Kickoff Mon 7 Jan, 09:00 to 10:00 With Bob"]


def test_open_poll_is_listed_with_its_number_of_answers(ann: str, api_request: APIRequest) -> None:
    lunch = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "11:00", "end": "14:00"}
    poll = api_request("POST", "/events", ann, lunch).json()
    assert "have answered" not in browse(ann).get("/start").text

    for name in ("Ben", "Cleo"):
        api_request("PUT", f"/events/{poll['id']}/people/{name}", None, {"intervals": []})

    assert "2 people have answered" in browse(ann).get("/start").text


def test_meeting_that_this_browser_has_opened_is_listed_once(ann: str, bob: str) -> None:
    browser = browse(ann)
    path = book(browser, "Kickoff", 7)
    browser.get(path)

    assert browser.get("/start").text.count(path) == 1


def test_series_is_listed_with_the_next_date_that_the_user_attends(ann: str, bob: str) -> None:
    path = book(browse(ann), "Weekly", 7, repeat="weekly", until="2030-01-28")
    assert browse(bob).post(f"{path}/absences", {"person": "Bob", "miss": "2030-01-07"}).status_code == 302

    assert list_meetings(browse(ann)) == ["Weekly Mon 7 Jan, 09:00 to 10:00 · Every week With Bob"]
    assert list_meetings(browse(bob)) == ["Weekly Mon 14 Jan, 09:00 to 10:00 · Every week With Ann"]


def test_declined_and_canceled_meetings_are_not_listed(ann: str, bob: str) -> None:
    path = book(browse(ann), "Kickoff", 7)

    browse(bob).post(f"{path}/people", {"remove": "Bob", "sure": "remove"})
    assert (len(list_meetings(browse(ann))), list_meetings(browse(bob))) == (1, [])

    browse(ann).post(f"{path}/change", {"delete": "1", "sure": "delete"})
    assert list_meetings(browse(ann)) == []


def test_only_attendees_see_a_meeting(ann: str, bob: str, create_user: Any, create_token: CreateToken) -> None:
    create_user(EVE, name="Eve")
    book(browse(ann), "Kickoff", 7)

    for token in (None, create_token(EVE), create_token(ANN, "freebusy:read")):
        assert "Kickoff" not in browse(token).get("/start").text


@pytest.mark.parametrize("missing_keys", [(), ("uid", "booking")], ids=["current", "release 1.4"])
def test_api_booking_has_no_link_and_reveals_no_attendees(
    ann: str, bob: str, root: str, api_request: APIRequest, missing_keys: tuple[str, ...]
) -> None:
    booking = {"title": "Course", "attendees": [ANN, BOB]} | get_slot(7)
    assert api_request("PUT", "/bookings/course", root, booking).status_code == 201
    redis, key = django_redis.get_redis_connection(), keys.event(derive_booking_event_id("course"))
    stored = json.loads(redis.hget(key, "event"))
    redis.hset(key, "event", json.dumps({name: value for name, value in stored.items() if name not in missing_keys}))

    start_page = browse(ann).get("/start").text

    assert re.search("<li><div>.*<bdi>Course</bdi>", start_page)
    assert BOB not in start_page
    assert list_contacts(ann) == []


def test_contacts_are_the_people_from_own_meetings(
    ann: str, bob: str, create_user: Any, create_token: CreateToken
) -> None:
    create_user(EVE, name="Eve")
    book(browse(ann), "Kickoff", 7)

    assert browse(ann).get("/contacts").json() == {"results": [{"email": BOB, "name": "Bob"}]}
    assert list_contacts(bob) == [ANN]
    assert list_contacts(create_token(EVE)) == []
    assert list_contacts(create_token(ANN, "self")) == []


def test_contacts_omit_a_user_who_has_stopped_sharing(ann: str, bob: str, api_request: APIRequest) -> None:
    book(browse(ann), "Kickoff", 7)
    assert api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"}).status_code == 200

    assert list_contacts(ann) == []


def test_poll_reveals_emails_only_to_its_creator(ann: str, bob: str, api_request: APIRequest) -> None:
    poll = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "11:00"}
    event = api_request("POST", "/events", ann, poll).json()
    for name, email, token in (("Ann", ANN, ann), ("Bob", BOB, bob)):
        assert api_request("PUT", f"/events/{event['id']}/people/{name}", token, {"email": email}).status_code == 201
    assert api_request("PUT", f"/events/{event['id']}/slot", event["key"], get_slot(7)).status_code == 200

    assert list_meetings(browse(bob)) == ["Lunch Mon 7 Jan, 09:00 to 10:00"]
    assert (list_contacts(ann), list_contacts(bob)) == ([BOB], [])


@pytest.mark.parametrize(("origin", "is_allowed"), [("https://find.example.org", True), ("https://example.net", False)])
def test_only_our_own_services_can_read_the_contacts(ann: str, settings: Any, origin: str, is_allowed: bool) -> None:
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": "https://find.example.org"}

    response = browse(ann).get("/contacts", headers={"Origin": origin})

    assert response.get("Access-Control-Allow-Origin") == (origin if is_allowed else None)


def test_calendars_page_does_not_list_the_reservations(ann: str, bob: str, api_request: APIRequest) -> None:
    book(browse(ann), "Kickoff", 7)

    assert "w2meet-events" in api_request("GET", f"/users/{ANN}/calendars", ann).text
    assert "w2meet-events" not in browse(ann).get(f"/week/{ANN}/calendars").text


@pytest.mark.parametrize("path", ["/?format=api", "/docs"])
def test_start_page_links_to_the_api(path: str) -> None:
    assert f'href="{path}"' in browse().get("/start").text
    assert browse().get(path, headers={"Accept": "text/html"}).status_code == 200


def create_poll(browser: Client, title: str = "Lunch") -> str:
    form = read_form(browser.get("/event/new")) | {"title": title, "dates": "2030-01-07"}
    return str(browser.post("/event/new", form)["Location"])


def test_creator_manages_a_poll_on_another_device(ann: str, bob: str, create_token: CreateToken) -> None:
    laptop, phone = browse(ann), browse(ann)
    path = create_poll(laptop)
    assert laptop.post(path, read_form(laptop.get(path)) | {"name": "Annie", "sure": "1"}).status_code == 302

    assert read_form(phone.get(path))["name"] == ["Annie"]
    assert phone.post(f"{path}/change", read_form(phone.get(f"{path}/change")) | {"title": "Tea"}).status_code == 302
    assert "<bdi>Tea</bdi>" in laptop.get(path).text
    for stranger in (browse(bob), browse(), browse(create_token(ANN, "freebusy:read"))):
        assert stranger.get(f"{path}/change").status_code == 403
        assert "Annie" not in read_form(stranger.get(path))["name"]


def test_outdated_form_of_a_booking_shows_both_titles_before_it_saves(ann: str, bob: str) -> None:
    laptop, phone = browse(ann), browse(ann)
    path = book(laptop, "Kickoff", 7)
    url = f"{path}/change"
    older_page = phone.get(url)
    laptop.post(url, read_form(laptop.get(url)) | {"title": "Review"})

    conflict = phone.post(url, read_form(older_page) | {"place": "Room 5"})
    page = phone.post(url, read_form(conflict) | {"title": "Review"}, follow=True)

    assert conflict.status_code == 409
    assert "“Review” is saved now, and this form has “Kickoff”" in conflict.text
    assert all(text in page.text for text in ("<b>Saved.</b>", "<bdi>Review</bdi>", "<bdi>Room 5</bdi>"))
    assert "<b>Saved.</b>" not in phone.get(path).text
    assert 'name="delete"' not in older_page.text


def test_saving_an_absence_names_the_meetings_in_it(ann: str, bob: str, root: str) -> None:
    series = book(browse(ann), "Sync", 7, repeat="weekly", until="2030-02-04")
    book(browse(ann), "Review", 14, start="2030-01-14T10:00:00Z", end="2030-01-14T11:00:00Z")
    url, browser = f"/week/{BOB}/dates", browse(bob)
    assert 'id="missed"' not in browser.get(url).text

    def save(**fields: str) -> list[str]:
        page = browser.post(url, read_form(browser.get(url)) | fields, follow=True)
        notice = page.text.partition('id="missed"')[2].partition("</div>")[0]
        return [re.sub("<.*?>", "", row) for row in re.findall("<li>(.*?)</li>", notice)]

    assert save(first="2030-01-14", choice="times", times="10:00-12:00") == ["Sync · Mon 14 Jan, 09:00 to 10:00"]
    assert save(first="2030-01-20", last="2030-01-22") == ["Sync · Mon 14 Jan and Mon 21 Jan"]
    assert f'href="{series}"' in browser.get(url).text
    assert series not in browse(root).get(url).text


def test_polls_are_listed_for_their_creator_on_any_device(ann: str, bob: str, api_request: APIRequest) -> None:
    poll = {"title": "Tea", "timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "11:00"}
    laptop = browse(ann)
    lunch, deleted = create_poll(laptop), create_poll(laptop, "Deleted")
    tea = api_request("POST", "/events", ann, poll).json()["id"]
    api_request("DELETE", deleted.replace("event", "events"), ann)
    laptop.get(lunch)

    def list_polls(browser: Client) -> list[str]:
        return re.findall(r'<li><a href="(/event/\w+)"', browser.get("/start").text)

    assert list_polls(browse(ann)) == [f"/event/{tea}", lunch]
    assert list_polls(laptop) == [lunch, f"/event/{tea}"]
    assert list_polls(browse(bob)) == []


def test_deleting_a_user_deletes_the_index_of_their_polls(ann: str, root: str, api_request: APIRequest) -> None:
    create_poll(browse(ann))
    user_id = users.get(ANN).id
    assert event_store.get_user_poll_ids(user_id)

    assert api_request("DELETE", f"/users/{ANN}", root).status_code == 204

    assert event_store.get_user_poll_ids(user_id) == []
