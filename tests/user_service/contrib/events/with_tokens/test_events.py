"""Events with ACCESS=token: guests only need the link, and users need a token to answer with their availability."""

from typing import Any

import pytest
import requests
from django.test import Client, override_settings

from common.api import authentication
from tests.support.access.tokens import ANN, BOB
from tests.support.api.problems import assert_problem
from tests.support.pages.parsing import read_form
from tests.support.system.servers import Service
from user_service.access.models import Scope
from user_service.contrib.meetings.models import MAX_PARTICIPANTS
from user_service.contrib.meetings.permissions import REQUESTS_PER_MINUTE, RateLimit

LUNCH = {
    "title": "Team lunch",
    "timezone": "Europe/Berlin",
    "dates": ["2030-01-07"],
    "start": "11:00",
    "end": "15:00",
}


@pytest.fixture
def lunch(api_request: Any, ann: str) -> str:
    """An event of Ann's."""
    created = api_request("POST", "/events", ann, LUNCH)
    assert created.status_code == 201, created.content
    return str(created["Location"])


@pytest.mark.parametrize(
    ("setting", "guest_status", "user_status"), [("users", 401, 201), ("everyone", 201, 201), ("nobody", 403, 403)]
)
def test_setting_decides_who_can_create_events(
    api_request: Any, ann: str, setting: str, guest_status: int, user_status: int
) -> None:
    with override_settings(EVENTS=setting):
        assert api_request("POST", "/events", None, LUNCH).status_code == guest_status
        assert api_request("POST", "/events", ann, LUNCH).status_code == user_status


@pytest.mark.parametrize(
    ("setting", "guest_status", "user_status"), [("users", 302, 200), ("everyone", 200, 200), ("nobody", 403, 403)]
)
def test_start_page_has_the_form_or_redirects_to_the_login(
    ann: str, setting: str, guest_status: int, user_status: int
) -> None:
    guest, user = Client(), Client()
    user.post("/login", {"token": ann})
    with override_settings(EVENTS=setting):
        for visitor, status in ((guest, guest_status), (user, user_status)):
            page = visitor.get("/start").content.decode()
            assert ("Create the link" in page) == (status == 200)
            assert ('class="button" href="/event/new"' in page) == (status == 302)
            assert ('<a href="/event/new">Log in</a> to create a poll.' in page) == (status == 302)
            assert "No one needs an account." not in page
            assert visitor.get("/event/new").status_code == status


def test_guest_needs_only_the_link(api_request: Any, lunch: str) -> None:
    assert api_request("GET", lunch).status_code == 200
    saved = api_request("PUT", f"{lunch}/people/Ben", None, {"intervals": []})

    assert saved.status_code == 201
    assert api_request("POST", "/events/query", None, {"event": lunch.rpartition("/")[2]}).status_code == 200
    assert_problem(api_request("PUT", f"{lunch}/people/Ben", None, {"intervals": []}), 403, code="name-taken")
    assert api_request("PUT", f"{lunch}/people/Ben", saved.json()["key"], {"intervals": []}).status_code == 200


def test_event_can_be_queried_with_only_the_link(api_request: Any, lunch: str, system: dict[str, Service]) -> None:
    assert api_request("PUT", f"{lunch}/people/Ben", None, {"intervals": []}).status_code == 201
    query = {"event": lunch.rpartition("/")[2]}

    for service, path in [
        ("availability-service", "/availability/common"),
        ("availability-service", "/availability/heatmap"),
        ("suggestion-service", "/suggestions"),
    ]:
        url = f"{system[service].url}{path}"
        response = requests.get(url, query, timeout=30)
        assert response.status_code == 200, response.text
        missing = requests.get(url, {"event": 16 * "0"}, timeout=30)
        assert_problem(missing, 404)
        for result in (response, missing):
            assert result.headers["Access-Control-Allow-Origin"] == "*"
        assert requests.post(url, json=query, timeout=30).status_code == 200
        assert requests.get(url, {"attendees": ANN}, timeout=30).status_code == 401
        assert requests.post(url, json={"attendees": [ANN]}, timeout=30).status_code == 401


def test_invalid_token_returns_401_although_none_is_needed(api_request: Any, lunch: str) -> None:
    assert_problem(api_request("GET", lunch, f"w2m_{'0' * 36}"), 401)


def test_users_can_only_answer_with_their_own_availability(api_request: Any, lunch: str, ann: str, bob: str) -> None:
    assert api_request("PUT", f"{lunch}/people/Ann", ann, {"email": ANN}).status_code == 201
    for token in (None, ann):
        assert_problem(api_request("PUT", f"{lunch}/people/Bob", token, {"email": BOB}), 403, f"Log in as {BOB}")

    assert_problem(api_request("PUT", f"{lunch}/people/Ann", bob, {"intervals": []}), 403, code="name-taken")
    assert api_request("GET", f"{lunch}/people/Ann", ann).json()["email"] == ANN
    assert api_request("PUT", f"{lunch}/people/Ann", ann, {"intervals": []}).status_code == 200


def test_clients_that_manage_users_can_answer_for_them(
    api_request: Any, lunch: str, root: str, bob: str, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level("INFO", "audit")
    assert api_request("PUT", f"{lunch}/people/Bob", root, {"email": BOB}).status_code == 201
    assert [record.args["outcome"] for record in caplog.records if record.name == "audit"] == [201]
    assert api_request("DELETE", f"{lunch}/people/Bob", bob).status_code == 204

    api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"})
    rejected = api_request("PUT", f"{lunch}/people/Bob", root, {"email": BOB})
    assert_problem(rejected, 403, detail=f"{BOB} shares with nobody, so only they can answer with their week.")
    assert api_request("PUT", f"{lunch}/people/Bob", bob, {"email": BOB}).status_code == 201


def test_personal_link_opens_its_answer_whoever_is_logged_in(api_request: Any, lunch: str, ann: str) -> None:
    """Save would otherwise replace the week of the user with the hours of the guest."""
    assert api_request("PUT", f"{lunch}/people/Ann", ann, {"email": ANN}).status_code == 201
    bens = api_request("PUT", f"{lunch}/people/Ben", None, {"intervals": []}).json()["key"]
    page, browser = lunch.replace("/events/", "/event/"), Client(headers={"Sec-Fetch-Site": "same-origin"})
    browser.cookies[authentication.SESSION_COOKIE] = ann

    assert read_form(browser.get(page))["name"] == ["Ann"]
    browser.post(f"{page}/key", {"key": bens})
    shown = read_form(browser.get(page))
    assert shown["name"] == ["Ben"]
    browser.post(page, shown | {"name": "Benjamin", "sure": "renamed"})

    people = {participant["name"]: participant["is_user"] for participant in api_request("GET", lunch).json()["people"]}
    assert people == {"Ann": True, "Benjamin": False}


def test_someone_else_can_answer_in_the_browser_of_a_user(api_request: Any, lunch: str, ann: str) -> None:
    assert api_request("PUT", f"{lunch}/people/Ann", ann, {"email": ANN}).status_code == 201
    page, browser = lunch.replace("/events/", "/event/"), Client(headers={"Sec-Fetch-Site": "same-origin"})
    browser.cookies[authentication.SESSION_COOKIE] = ann
    assert read_form(browser.get(page))["name"] == ["Ann"]

    form = browser.post(f"{page}/key", {}, follow=True)
    assert read_form(form)["before"] == [""]
    assert "Use my week" not in form.text  # it is Ann's
    browser.post(form.redirect_chain[0][0], read_form(form) | {"name": "Eve"})

    eves = browser.get(page)
    assert read_form(eves)["name"] == ["Eve"]
    assert "I’m Ann" in eves.text
    browser.post(f"{page}/key", {"person": "Ann"})
    assert read_form(browser.get(page))["name"] == ["Ann"]
    people = {participant["name"]: participant["is_user"] for participant in api_request("GET", lunch).json()["people"]}
    assert people == {"Ann": True, "Eve": False}


def test_personal_link_is_offered_only_with_its_key(api_request: Any, lunch: str, bob: str) -> None:
    assert api_request("PUT", f"{lunch}/people/Bob", bob, {"email": BOB}).status_code == 201
    browser = Client()
    browser.cookies[authentication.SESSION_COOKIE] = bob

    for _ in range(2):  # the first page sets a new key
        page = browser.get(lunch.replace("/events/", "/event/"))
        assert read_form(page)["name"] == ["Bob"]
        assert 'id="personal"' not in page.text


@pytest.mark.long
def test_new_answers_are_rate_limited_per_address(api_request: Any, lunch: str) -> None:
    def answer(name: object, address: str, key: str = "") -> Any:
        headers = {"X-Forwarded-For": address}
        return api_request("PUT", f"{lunch}/people/{name}", key or None, {"intervals": []}, **headers)

    school, key = "203.0.113.1", answer("Ann", "203.0.113.1").json()["key"]
    # Neither corrections nor rejected answers count as new ones.
    assert {answer("Ann", school, key).status_code for _ in range(REQUESTS_PER_MINUTE[RateLimit.CREATE])} == {200}
    assert {answer("Ann", school).status_code for _ in range(REQUESTS_PER_MINUTE[RateLimit.CREATE])} == {403}
    assert {answer(number, school).status_code for number in range(MAX_PARTICIPANTS - 1)} == {201}
    assert_problem(answer("Late", school), 409, code="too-many-people")

    with override_settings(EVENTS="everyone"):

        def create(address: str) -> Any:
            return api_request("POST", "/events", None, LUNCH, **{"X-Forwarded-For": address})

        # The seconds until now have allowed a few more.
        while (rejected := create(f"198.51.100.7, {school}")).status_code == 201:
            pass
        assert create("203.0.113.2").status_code == 201

    assert_problem(rejected, 429)
    assert int(rejected["Retry-After"]) >= 1
    assert answer("Ann", school, key).status_code == 200


def test_page_keeps_the_hours_of_a_throttled_guest(lunch: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(REQUESTS_PER_MINUTE, RateLimit.CREATE, 1)
    path = lunch.replace("events", "event")

    def answer(name: str) -> Any:
        guest = Client(enforce_csrf_checks=True, headers={"X-Forwarded-For": "203.0.113.9"})
        return guest.post(path, read_form(guest.get(path)) | {"name": name, "free": ["2030-01-07.12"]})

    assert answer("Ben").status_code == 302
    rejected = answer("Cleo")

    assert rejected.status_code == 429
    assert "Try again in" in rejected.content.decode()
    assert read_form(rejected)["free"] == ["2030-01-07.12"]


def test_bookings_need_a_scope_before_any_email_is_looked_up(api_request: Any, ann: str, root: str) -> None:
    body = {"title": "Talk", "attendees": [ANN], "start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}

    for method, sent in (("PUT", body), ("PUT", body | {"attendees": ["no@example.org"]}), ("GET", None)):
        assert_problem(api_request(method, "/bookings/talk", ann, sent), 403, code="permission-denied")
    assert api_request("GET", "/bookings/talk").status_code == 401
    assert api_request("PUT", "/bookings/talk", root, body).status_code == 201
    assert api_request("PUT", "/bookings/other", root, body).json()["people"] == [ANN]


def test_token_that_created_an_event_is_as_good_as_its_key(
    api_request: Any, ann: str, bob: str, create_token: Any
) -> None:
    event = api_request("POST", "/events", ann, LUNCH)["Location"]
    slot = {"start": "2030-01-07T11:00:00+01:00", "end": "2030-01-07T12:00:00+01:00"}

    for token in (bob, create_token(ANN, Scope.FREEBUSY)):
        assert_problem(api_request("PUT", f"{event}/slot", token, slot), 401)
    assert api_request("PUT", f"{event}/people/Guest", ann, {"intervals": []}).status_code == 201
    assert api_request("PUT", f"{event}/slot", ann, slot).status_code == 200
    assert api_request("DELETE", event, create_token(ANN, Scope.SELF)).status_code == 204


def test_client_with_a_token_is_exempt_from_the_limit_per_address(
    api_request: Any, ann: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(REQUESTS_PER_MINUTE, RateLimit.CREATE, 1)
    event = api_request("POST", "/events", ann, LUNCH)["Location"]

    assert {api_request("PUT", f"{event}/people/{name}", ann, {"intervals": []}).status_code for name in "abc"} == {201}


def test_page_that_needs_a_key_does_not_tell_a_user_to_log_in(api_request: Any, lunch: str, bob: str) -> None:
    assert api_request("PUT", f"{lunch}/people/Guest", None, {"intervals": []}).status_code == 201

    page = api_request("GET", f"{lunch}/people/Guest", bob, Accept="text/html")

    assert page.status_code == 401
    assert "You are not logged in" not in page.text


def test_page_of_a_scheduled_poll_offers_an_answer_only_to_its_organizer(
    api_request: Any, lunch: str, ann: str
) -> None:
    slot = {"start": "2030-01-07T12:00:00+01:00", "end": "2030-01-07T13:00:00+01:00"}
    assert api_request("PUT", f"{lunch}/slot", ann, slot).status_code == 200

    guest, organizer = (api_request("GET", f"{lunch}/people/Dan", token, Accept="text/html") for token in (None, ann))

    assert 'data-method="PUT"' in organizer.text
    assert 'data-method="PUT"' not in guest.text
    assert "takes no more answers" in guest.text
