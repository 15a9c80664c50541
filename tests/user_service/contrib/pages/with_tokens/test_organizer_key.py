"""An organizer's power ends with their login: the browser keeps no key for an event that the login manages."""

import hashlib
import html
import re
from collections.abc import Callable
from typing import Any
from urllib.parse import urlencode

import pytest
from django.test import Client

from common.contrib.pages.cookies import TIMEZONE_COOKIE
from tests.support.access.tokens import ANN, BOB, APIRequest, CreateToken
from tests.support.pages.login import SAME_ORIGIN, log_in, submit_form
from tests.support.pages.page_polls import KEY_COOKIES
from tests.support.pages.parsing import read_form
from tests.support.system.commands import call
from user_service.access.services.tokens import verify_token
from user_service.contrib.events.services.events import renew_organizer_key
from user_service.contrib.pages.cookies import KEY_COOKIE
from user_service.store import tokens

ORIGIN = {"Origin": SAME_ORIGIN}
LUNCH = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "11:00", "end": "15:00"}
BOOKING_URL = f"/event/book?{urlencode({'attendees': BOB, 'start': '2030-01-07T09:00Z', 'end': '2030-01-07T10:00Z'})}"


def create_poll(browser: Client) -> str:
    form = read_form(browser.get("/event/new")) | {"title": "Lunch", "dates": "2030-01-07"}
    return str(submit_form(browser, "/event/new", **form)["Location"])


def book(browser: Client) -> str:
    return str(submit_form(browser, BOOKING_URL)["Location"])


def answer(browser: Client, path: str, name: str) -> None:
    form = read_form(browser.get(path)) | {"name": name, "free": ["2030-01-07.12"], "sure": "renamed"}
    assert browser.post(path, form, headers=ORIGIN).status_code == 302


def get_keys(browser: Client) -> list[str]:
    return re.findall(r"\w+", " ".join(browser.cookies[name].value for name in KEY_COOKIES if name in browser.cookies))


def can_manage(browser: Client, path: str) -> bool:
    return {200: True, 403: False}[browser.get(f"{path}/change").status_code]


def log_out_there(token: str) -> None:
    [session_id] = [session.id for session in tokens.get_all(ANN) if session.is_session]
    assert submit_form(log_in(token), "/login/tokens", revoke=session_id).status_code == 302


def revoke_with_descendants(token: str) -> None:
    assert call("revoke_token", ANN, verify_token(token).token_id, "--with-descendants").code == 0


@pytest.fixture
def lunch(api_request: APIRequest, ann: str) -> tuple[str, str]:
    """The page and the organizer's key of a poll that Ann has created through the API."""
    created = api_request("POST", "/events", ann, LUNCH).json()
    return f"/event/{created['id']}", created["key"]


@pytest.mark.usefixtures("bob")
@pytest.mark.parametrize("create", [create_poll, book])
@pytest.mark.parametrize("end_session", [log_out_there, revoke_with_descendants])
def test_browser_cannot_manage_an_event_after_its_session_was_ended_elsewhere(
    ann: str, create: Callable[[Client], str], end_session: Callable[[str], None]
) -> None:
    browser = log_in(ann)
    path = create(browser)
    assert can_manage(browser, path)

    end_session(ann)

    assert not can_manage(browser, path)


@pytest.mark.usefixtures("bob")
@pytest.mark.parametrize("create", [create_poll, book])
def test_logged_in_organizer_gets_no_key_cookie(ann: str, create: Callable[[Client], str]) -> None:
    browser = log_in(ann)

    create(browser)

    assert get_keys(browser) == []


def test_personal_link_leaves_no_key_in_a_browser_that_is_logged_in(ann: str, lunch: tuple[str, str]) -> None:
    path, key = lunch
    browser = log_in(ann)

    assert submit_form(browser, f"{path}/key", "/login", key=key).status_code == 302
    submit_form(browser, "/logout", "/login")

    assert not can_manage(browser, path)


@pytest.mark.parametrize("cookie_name", [KEY_COOKIE, "w2meet_event_others"])
def test_key_from_before_the_login_is_hidden_and_dropped_by_the_page(
    ann: str, lunch: tuple[str, str], cookie_name: str
) -> None:
    path, key = lunch
    browser = log_in(ann)
    browser.cookies.load({KEY_COOKIE: "0" * 24} | {cookie_name: key})

    page = browser.get(path)

    assert key not in page.text + browser.cookies.output()


def test_personal_link_works_under_another_login(bob: str, lunch: tuple[str, str]) -> None:
    path, key = lunch
    browser = log_in(bob)

    submit_form(browser, f"{path}/key", "/login", key=key)

    assert f"{path}#{key}" in browser.get(path).text
    assert can_manage(browser, path)


@pytest.mark.usefixtures("ann")
def test_read_only_login_keeps_the_key_because_it_cannot_manage_its_poll(create_token: CreateToken) -> None:
    browser = log_in(create_token(ANN, "freebusy"))
    path = create_poll(browser)
    assert 'id="personal"' in browser.get(path).text

    submit_form(browser, "/logout", "/login")

    assert can_manage(browser, path)


@pytest.mark.usefixtures("bob")
def test_booking_form_holds_no_key_to_the_meeting(ann: str, api_request: APIRequest) -> None:
    """The Back button can show the form after a logout."""
    browser = log_in(ann)
    form = read_form(browser.get(BOOKING_URL))

    [path] = {browser.post(BOOKING_URL, form, headers=ORIGIN)["Location"] for _ in range(2)}

    assert api_request("DELETE", path.replace("event", "events"), form["key"][0]).status_code == 403


@pytest.mark.parametrize("is_canceled", [False, True])
def test_next_login_cannot_submit_the_booking_form_again(
    ann: str, bob: str, api_request: APIRequest, is_canceled: bool
) -> None:
    browser = log_in(ann)
    [key] = read_form(browser.get(BOOKING_URL))["key"]
    event = submit_form(browser, BOOKING_URL, "/login", key=key, title="Review")["Location"].replace("event", "events")
    if is_canceled:
        api_request("DELETE", event, ann)

    rejected = submit_form(log_in(bob), BOOKING_URL, "/login", key=key, title="Party")

    assert rejected.status_code == 403
    assert "Party" not in api_request("GET", event, ann).text
    submit_form(browser, BOOKING_URL, "/login", key=key, title="Retro")
    assert api_request("GET", event, ann).json()["title"] == "Retro"


def test_logged_in_organizer_answers_and_retries_without_any_key(ann: str, api_request: APIRequest) -> None:
    browser = log_in(ann)
    path = create_poll(browser)
    form = read_form(browser.get(f"{path}?person="))

    for url, name in [(f"{path}?person=", "Dora"), (path, "Annie")] * 2:
        assert browser.post(url, form | {"name": name, "sure": "renamed"}, headers=ORIGIN).status_code == 302

    people = api_request("GET", path.replace("event", "events"), ann).json()["people"]
    assert (sorted(person["name"] for person in people), get_keys(browser)) == (["Annie", "Dora"], [])


def test_namesake_that_is_added_on_another_device_overwrites_nobody(ann: str, lunch: tuple[str, str]) -> None:
    url, phone = f"{lunch[0]}?person=", log_in(ann)
    answer(log_in(ann), url, "Dora")

    assert phone.post(url, read_form(phone.get(url)) | {"name": "Dora"}, headers=ORIGIN).status_code == 403


def test_cookie_does_not_lead_to_an_answer_that_the_organizer_has_entered(
    ann: str, lunch: tuple[str, str], api_request: APIRequest
) -> None:
    """Release 1.10 stored an unused key in the cookie, and derived the participant's key from it."""
    (path, _), browser, unused_key = lunch, log_in(ann), "0" * 24
    browser.cookies[KEY_COOKIE] = unused_key
    digest = hashlib.sha256(f"{unused_key} dora".encode()).digest()
    derived_key = "".join("0123456789abcdefghjkmnpqrstvwxyz"[byte % 32] for byte in digest[:24])

    answer(browser, f"{path}?person=", "Dora")

    for key in (derived_key, *get_keys(browser)):
        assert api_request("GET", f"{path.replace('event', 'events')}/people/Dora", key).status_code == 403


def test_taken_name_asks_for_a_login_if_the_answer_belongs_to_one(
    ann: str, bob: str, lunch: tuple[str, str], api_request: APIRequest, settings: Any
) -> None:
    path, _ = lunch
    answer(log_in(ann), path, "Annie")
    api_request("PUT", f"{path.replace('event', 'events')}/people/Bob", bob, {"email": BOB})
    api_request("PUT", f"{path.replace('event', 'events')}/people/Cleo", None, {"intervals": []})

    def get_advice(name: str) -> str:
        page = Client().post(path, {"name": name, "timezone": "UTC"})
        [advice] = re.findall(r"If that is you, (.*?);", page.text)
        assert (page.status_code, f'href="/login?next={path}"' in page.text) == (403, advice == "log in")
        return str(advice)

    assert [get_advice(name) for name in ("annie", "Bob", "Cleo")] == ["log in", "log in", "use your personal link"]
    settings.IS_OPEN = True
    assert {get_advice(name) for name in ("Annie", "Bob")} == {"use your personal link"}


def test_new_key_replaces_the_login_after_a_switch_to_open_access(
    ann: str, lunch: tuple[str, str], settings: Any
) -> None:
    (path, _), browser = lunch, log_in(ann)
    answer(browser, path, "Annie")
    settings.IS_OPEN = True
    assert "open your personal link" in browser.get(f"{path}/change").text

    submit_form(browser, f"{path}/key", path, key=renew_organizer_key(path.rpartition("/")[2]))

    assert can_manage(browser, path)
    assert read_form(browser.get(path))["before"] == ["Annie"]


def test_answer_of_the_organizer_belongs_to_their_login(ann: str) -> None:
    browser = log_in(ann)
    path = create_poll(browser)
    answer(browser, path, "Annie")

    submit_form(browser, "/logout", "/login")

    assert read_form(browser.get(path))["before"] == [""]
    assert read_form(log_in(ann).get(path))["before"] == ["Annie"]


def test_guests_who_answer_in_the_organizers_browser_do_not_become_the_organizer(
    ann: str, api_request: APIRequest
) -> None:
    browser = log_in(ann)
    path = create_poll(browser)
    ben = api_request("PUT", f"{path.replace('event', 'events')}/people/Ben", None, {"intervals": []}).json()
    submit_form(browser, f"{path}/key", "/login", key=ben["key"])

    answer(browser, submit_form(browser, f"{path}/key", "/login")["Location"], "Cleo")

    assert read_form(log_in(ann).get(path))["before"] == [""]
    assert "I’m the organizer" in browser.get(path).text
    submit_form(browser, f"{path}/key", "/login", person="")
    assert "I’m the organizer" not in browser.get(path).text
    answer(browser, path, "Annie")
    assert read_form(log_in(ann).get(path))["before"] == ["Annie"]


def test_guest_stays_a_guest_after_switching_the_time_zone(ann: str) -> None:
    browser = log_in(ann)
    path = create_poll(browser)
    browser.cookies[TIMEZONE_COOKIE] = "Asia/Tokyo"

    page = browser.get(submit_form(browser, f"{path}/key", "/login")["Location"])
    [query] = re.findall(r'href="(\?clock=[^"]*)"', page.text)
    answer(browser, path + html.unescape(query), "Cleo")

    assert read_form(log_in(ann).get(path))["before"] == [""]


def test_organizer_whose_session_has_ended_is_told_to_log_in(ann: str) -> None:
    path = create_poll(log_in(ann))

    assert "If that is you, log in" in Client().get(f"{path}/change").text
