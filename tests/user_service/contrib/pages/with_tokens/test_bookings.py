"""Permissions for page bookings."""

import re
from datetime import datetime
from typing import Any
from urllib.parse import urlencode

import pytest
import requests
from django.test import Client

from common.api import authentication
from tests.support.access.tokens import ANN, BOB, CreateToken, http_get
from tests.support.pages.parsing import read_form
from tests.support.system.commands import get_audit_lines
from tests.support.system.servers import Service
from user_service.contrib.events.services.events import renew_organizer_key
from user_service.contrib.meetings.audit import identify_event_id

EVE = "eve@example.org"
NINE = {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}


def browse(token: str | None = None) -> Client:
    """Return a browser in which the owner of this token is logged in."""
    browser = Client(enforce_csrf_checks=True, headers={"Sec-Fetch-Site": "same-origin"})
    if token:
        browser.cookies[authentication.SESSION_COOKIE] = token
    return browser


def link(*attendees: str, **fields: Any) -> str:
    return f"/event/book?{urlencode({'attendees': attendees} | NINE | fields, doseq=True)}"


def book(browser: Client, *attendees: str) -> str:
    response = browser.post(link(*attendees), read_form(browser.get(link(*attendees))))
    assert response.status_code == 302, response.text
    return str(response["Location"])


def get_participant_names(browser: Client, path: str) -> list[str]:
    return [participant["name"] for participant in browser.get(path.replace("event", "events")).json()["people"]]


def test_visitors_log_in_first_and_take_part(ann: str, bob: str) -> None:
    assert browse().get(link(BOB))["Location"].startswith("/login?next=%2Fevent%2Fbook%3Fattendees")

    path = book(browse(ann), BOB)

    assert get_participant_names(browse(), path) == ["Ann", "Bob"]


@pytest.mark.usefixtures("bob")
def test_audit_line_names_the_new_booking_by_a_digest(ann: str, caplog: pytest.LogCaptureFixture) -> None:
    event_id = re.search(r"/event/(\w+)", book(browse(ann), BOB))[1]

    assert get_audit_lines(caplog)[-1].endswith(f" object {identify_event_id(event_id)}")


def test_hidden_users_are_reported_as_unknown(
    ann: str, create_user: Any, api_request: Any, create_token: CreateToken
) -> None:
    create_user(EVE, name="Eve")
    assert api_request("PUT", f"/users/{EVE}/sharing", create_token(EVE), {"rule": "nobody"}).status_code == 200

    hidden, stranger = (browse(ann).get(link(email)) for email in (EVE, "nobody@example.org"))

    assert (hidden.status_code, stranger.status_code) == (404, 404)
    texts = [re.findall(r'role="alert">(.*?)<', page.text) for page in (hidden, stranger)]
    assert texts[0] == [texts[1][0].replace("nobody@example.org", EVE)]


def test_rescheduling_does_not_reveal_availability_that_is_no_longer_shared(
    ann: str, bob: str, api_request: Any
) -> None:
    browser = browse(ann)
    path = book(browser, BOB)
    assert api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"}).status_code == 200

    form = read_form(browser.get(f"{path}/reschedule?manual")) | {"timezone": "UTC"}
    afternoon = {"intervals": [{"start": "10:00", "end": "18:00"}]}
    assert api_request("PUT", f"/users/{ANN}/overrides/2030-01-07", ann, afternoon).status_code == 201
    for begin in ("2030-01-07T10:00", "2030-01-07T15:00"):  # one suits Bob, the other does not
        response = browser.post(f"{path}/reschedule", form | {"begin": begin})
        assert ("Bob no longer shares" in response.text, "Bob can’t come" in response.text) == (True, False)


def test_token_needs_both_scopes(ann: str, bob: str, create_token: CreateToken) -> None:
    for scope in ("self", "freebusy:read"):
        assert browse(create_token(ANN, scope)).get(link(BOB)).status_code == 403


def test_attendee_can_decline_after_logging_in(ann: str, bob: str) -> None:
    organizer, attendee, guest = browse(ann), browse(bob), browse()
    path = book(organizer, BOB)
    assert "/login?next=" in guest.get(path).text
    form = read_form(guest.get(path)) | {"remove": "Bob", "sure": "remove"}
    assert guest.post(f"{path}/people", form).status_code == 403

    confirmation = attendee.post(f"{path}/people", read_form(attendee.get(path)) | {"remove": "Bob"})
    assert attendee.post(f"{path}/people", read_form(confirmation)).status_code == 302

    assert get_participant_names(guest, path) == ["Ann"]
    assert re.search(r"Can’t come any more:</b>\s*Bob", organizer.get(path).text)


def test_organizer_needs_no_key_on_another_device(ann: str, bob: str) -> None:
    path = book(browse(ann), BOB)
    laptop = browse(ann)

    page = laptop.get(path)
    moved = read_form(laptop.get(f"{path}/reschedule?manual")) | {"begin": "2030-01-07T10:30", "timezone": "UTC"}

    assert f'href="{path}/reschedule"' in page.text
    assert f"{path}#" not in page.text, "there is no personal link to show"
    assert laptop.post(f"{path}/reschedule", moved).status_code == 302
    assert laptop.post(f"{path}/change", read_form(page) | {"delete": "1", "sure": "delete"}).status_code == 302
    assert browse().get(path).status_code == 404


def test_key_alone_cannot_reschedule_or_invite(ann: str, bob: str) -> None:
    browser = browse(ann)
    path = book(browser, BOB)
    phone = browse()
    phone.cookies["w2meet_event"] = renew_organizer_key(path.rpartition("/")[2])

    form = read_form(phone.get(f"{path}/reschedule?manual")) | {
        "begin": "2030-01-07T10:30",
        "timezone": "UTC",
        "email": EVE,
    }

    for action in ("reschedule", "invite"):
        assert phone.post(f"{path}/{action}", form)["Location"].startswith("/login?next=")


def test_link_and_key_alone_reveal_no_other_free_time(ann: str, bob: str, api_request: Any, settings: Any) -> None:
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": "https://find.example.org"}
    browser = browse(ann)
    path = book(browser, BOB)
    event_id = path.rpartition("/")[2]
    key = renew_organizer_key(event_id)
    phone = browse()
    phone.cookies["w2meet_event"] = key
    form = read_form(phone.get(f"{path}/reschedule?manual"))

    assert browser.get(f"{path}/reschedule")["Location"].startswith("https://find.example.org/find?")
    assert phone.get(f"{path}/reschedule")["Location"].startswith("/login?next=")
    for day in ("2030-01-14", "2030-01-15"):  # one suits them, the other does not
        suggestion = f"{path}/reschedule?start={day}T10:00:00Z&end={day}T11:00:00Z"
        assert phone.get(suggestion)["Location"].startswith("/login?next=")
        assert phone.post(f"{path}/reschedule", form | {"begin": f"{day}T10:00"})["Location"].startswith("/login?next=")
        assert [visitor.get(suggestion).status_code for visitor in (browse(), browse(bob))] == [403, 403]
    query = {"emails": [BOB], "start": 31_000_000, "end": 31_010_000, "booking": event_id}
    assert [api_request("POST", "/users/availability/query", token, query).status_code for token in (None, key)] == [
        401,
        401,
    ]


def test_search_for_a_new_time_follows_the_sharing_rules(ann: str, bob: str, api_request: Any, settings: Any) -> None:
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": "https://find.example.org"}
    browser = browse(ann)
    path = book(browser, BOB)
    nine = int(datetime.fromisoformat(NINE["start"]).timestamp()) // 60
    query = {"emails": [ANN, BOB], "start": nine, "end": nine + 600}

    def fetch(**fields: str) -> Any:
        return api_request("POST", "/users/availability/query", ann, query | fields)

    assert fetch().json()["busy"][BOB] == [[nine, nine + 60]]
    assert fetch(booking=path.rpartition("/")[2]).json()["busy"][BOB] == []
    assert fetch(booking="0" * 16).status_code == 403

    assert api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"}).status_code == 200
    hidden = fetch(booking=path.rpartition("/")[2]).json()
    assert (hidden["unknown"], list(hidden["busy"])) == ([BOB], [ANN])
    assert "bob" not in browser.get(f"{path}/reschedule")["Location"]


def test_attendee_who_declined_and_no_longer_shares_is_not_invited_again(ann: str, bob: str, api_request: Any) -> None:
    organizer, attendee = browse(ann), browse(bob)
    path = book(organizer, BOB)
    attendee.post(f"{path}/people", read_form(attendee.get(path)) | {"remove": "Bob", "sure": "remove"})
    assert api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"}).status_code == 200

    form = read_form(organizer.get(f"{path}/reschedule?manual")) | {"begin": "2030-01-07T10:30"}

    confirmation = organizer.post(f"{path}/reschedule", form)
    assert organizer.post(f"{path}/reschedule", read_form(confirmation)).status_code == 302
    assert get_participant_names(organizer, path) == ["Ann"]


def test_only_errors_about_accounts_offer_to_switch_the_account(ann: str, bob: str, settings: Any) -> None:
    path = book(browse(ann), BOB)
    assert "Switch account" in browse(bob).get(f"{path}/reschedule").text
    assert "Switch account" in browse(bob).get(f"/week/{ANN}").text

    pages = [browse(ann).get(link("nobody@example.org")), browse(ann).get(link(BOB, end="x")), browse(ann).post(path)]
    settings.EVENTS = "nobody"
    pages.append(browse(ann).get(link(BOB)))

    assert [page.status_code for page in pages] == [404, 400, 403, 403]
    assert not any("Switch account" in page.text for page in pages)


@pytest.mark.long
def test_find_a_time_needs_a_login_to_reschedule(ann: str, bob: str, suggestions: Service) -> None:
    event_id = book(browse(ann), BOB).rpartition("/")[2]
    search = f"/find?attendees={ANN},{BOB}&start=2030-01-07&end=2030-01-08&timezone=UTC&reschedule={event_id}"

    assert '<time datetime="2030-01-07T09:00:00' in http_get(suggestions, search, ann).text
    anonymous = requests.get(suggestions.url + search, allow_redirects=False, timeout=30)
    assert anonymous.headers["Location"].startswith("/login?next=")


@pytest.mark.long
def test_search_for_a_canceled_meeting_says_so(ann: str, bob: str, suggestions: Service) -> None:
    organizer = browse(ann)
    path = book(organizer, BOB)
    event_id = path.rpartition("/")[2]
    search = f"/find?attendees={ANN},{BOB}&start=2030-01-07&end=2030-01-08&timezone=UTC&reschedule={event_id}"
    organizer.post(f"{path}/change", read_form(organizer.get(path)) | {"delete": "1", "sure": "delete"})

    cookies = {authentication.SESSION_COOKIE: ann}
    response = requests.get(suggestions.url + search, cookies=cookies, allow_redirects=False, timeout=30)

    assert response.status_code == 302, response.text
    assert response.headers["Location"].endswith(path)
    assert "This meeting was canceled" in organizer.get(path).text


def test_booking_is_denied_if_creating_events_is_disabled(ann: str, bob: str, settings: Any) -> None:
    settings.EVENTS = "nobody"

    assert browse(ann).get(link(BOB)).status_code == 403


@pytest.mark.long
def test_find_a_time_identifies_the_logged_in_user(ann: str, suggestions: Service) -> None:
    assert f"{ANN}\n</textarea>" in http_get(suggestions, "/find", ann).text


@pytest.mark.long
def test_find_a_time_searches_with_the_user_who_would_book(
    ann: str, bob: str, create_user: Any, suggestions: Service
) -> None:
    create_user(EVE, name="Eve")
    book(browse(ann), ANN)  # from 9 to 10
    search = f"/find?attendees={BOB},{EVE}&start=2030-01-07&end=2030-01-08&timezone=UTC"

    def get_bookable_starts(query: str) -> list[str]:
        page = http_get(suggestions, search + query, ann).text
        return re.findall(r"/event/book\?[^>]*start=2030-01-07T(\d\d:\d\d)", page)

    assert get_bookable_starts("") == ["10:00"]
    assert get_bookable_starts("&min_attendees=1") == ["10:00"]
    assert get_bookable_starts(f"&optional_attendees={ANN}") == ["10:00"]
    assert "You can’t come then." in http_get(suggestions, f"{search}&optional_attendees={ANN}", ann).text


def test_page_names_the_organizer_who_cannot_decline(ann: str, bob: str) -> None:
    organizer = browse(ann)
    path = book(organizer, BOB)

    assert "Organized by Ann" in browse().get(path).text
    assert 'name="remove" value="Ann"' not in organizer.get(path).text
    assert 'name="remove" value="Bob">Decline<' in browse(bob).get(path).text


def test_logged_in_users_are_offered_no_personal_link(ann: str, bob: str) -> None:
    organizer = browse(ann)
    path = book(organizer, BOB)

    for browser in (organizer, browse(bob)):
        assert "<details>" not in browser.get(path).text
        assert 'id="personal"' not in browser.get(path).text
