"""The pages under a session, and what they add to the login."""

import html
import re
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import quote

import pytest
import requests
import time_machine
from django.test import Client

from common.api import authentication
from tests.support.access.tokens import ANN, BOB, ROOT, APIRequest
from tests.support.api.stub_server import closed_port
from tests.support.meetings.events import LUNCH
from tests.support.pages.login import log_in, submit_form, throttle, unreachable_redis
from tests.support.pages.page_polls import save
from tests.support.system.servers import Service
from user_service.access.services.tokens import issue_token, start_session
from user_service.contrib.openid import services
from user_service.contrib.openid.backends import authenticate_claims
from user_service.contrib.openid.models import Claims
from user_service.contrib.pages.cookies import MAX_RECENT_EVENTS


def test_login_returns_to_the_page_that_needed_it(ann: str) -> None:
    browser = Client(enforce_csrf_checks=True)
    next_url = f"/week/{quote(ANN, safe='@')}"

    redirect = browser.get(next_url)
    assert (redirect.status_code, redirect["Location"]) == (302, f"/login?next={quote(next_url, safe='')}")
    back = submit_form(browser, redirect["Location"], token=ann)

    assert (back.status_code, back["Location"]) == (302, next_url)
    assert browser.get(next_url).status_code == 200


def test_query_that_is_too_long_to_return_to_still_leads_to_the_login(system: dict[str, Service]) -> None:
    attendees = [f"firstname.lastname.{number}@example.org" for number in range(600)]

    page = requests.get(f"{system['suggestion-service'].url}/find", {"attendees": attendees}, timeout=30)

    assert (page.status_code, page.url) == (200, f"{system['user-service'].url}/login")


def test_other_services_redirect_to_the_login_of_user_service(system: dict[str, Service]) -> None:
    service, login = system["suggestion-service"].url, f"{system['user-service'].url}/login"
    next_url = f"/find?attendees={ANN}"

    redirect = requests.get(service + next_url, timeout=30, allow_redirects=False)
    assert (redirect.status_code, redirect.headers["Location"]) == (302, f"/login?next={quote(next_url, safe='')}")
    second_redirect = requests.get(service + redirect.headers["Location"], timeout=30, allow_redirects=False)

    assert (second_redirect.status_code, second_redirect.headers["Location"]) == (
        302,
        f"{login}?next={quote(service + next_url, safe='')}",
    )


def test_only_administrators_see_the_weeks_of_others(ann: str, bob: str, root: str) -> None:
    ann_browser, admin_browser = log_in(ann), log_in(root)

    assert ann_browser.get("/week")["Location"] == f"/week/{ANN}"
    assert ann_browser.get(f"/week/{ANN}").status_code == 200
    rejected = ann_browser.get(f"/week/{BOB}")
    assert rejected.status_code == 403
    assert f"This is the week of {BOB}, and you are logged in as {ANN}." in rejected.content.decode()
    assert admin_browser.get(f"/week/{BOB}").status_code == 200


def test_only_administrators_can_look_up_weeks(ann: str, root: str) -> None:
    offered = []
    for session in (log_in(ann), log_in(root)):
        response = submit_form(session, "/week", "/login", email="no email", name="Eve", timezone="UTC")
        assert response.status_code == 400
        offered.append("Been here before?" in response.content.decode())

    assert offered == [False, True]


def test_users_cannot_change_the_week_of_others(ann: str, bob: str) -> None:
    session = log_in(ann)

    response = submit_form(session, f"/week/{BOB}", f"/week/{ANN}", name="Changed", timezone="UTC", hours=["0.1"])

    assert response.status_code == 403
    assert Client().get(f"/users/{BOB}", headers={"Authorization": f"Bearer {bob}"}).json()["name"] == "Bob"


def test_users_change_their_week_without_scripts(ann: str) -> None:
    session = log_in(ann)

    response = submit_form(session, f"/week/{ANN}", name="Anna", timezone="UTC", hours=["0.1"])

    assert response.status_code == 302
    assert session.get(f"/users/{ANN}").json()["name"] == "Anna"


def log_in_at_provider(email: str) -> str:
    """Log in at an OpenID provider that has verified this email, and return the session."""
    return start_session(authenticate_claims(Claims("anyone", "1-anyone", email, frozenset(), "-"))).secret


@pytest.mark.parametrize("page", [None, "/week"])
def test_session_continues_after_signing_up(api_request: APIRequest, page: str | None, settings: Any) -> None:
    settings.SIGN_UP = True
    session = log_in_at_provider(ANN)
    if page:
        browser = Client()
        browser.cookies[authentication.SESSION_COOKIE] = session
        assert submit_form(browser, page, "/login", email=ANN, name="Ann", timezone="UTC").status_code == 302
    else:
        assert api_request("POST", "/users", session, {"email": ANN, "name": "Ann"}).status_code == 201

    with time_machine.travel(datetime.now(UTC) + timedelta(hours=1), tick=True):
        assert api_request("GET", f"/users/{ANN}", session).status_code == 200


def test_session_ends_when_somebody_else_becomes_the_user_of_its_email(
    api_request: APIRequest, root: str, settings: Any
) -> None:
    """The email may belong to another person by then, whose record the first owner must not read."""
    settings.SIGN_UP = True
    first = log_in_at_provider(ANN)
    assert api_request("GET", "/me", first).status_code == 200

    with time_machine.travel(datetime.now(UTC) + timedelta(days=2), tick=True):
        assert (
            api_request(
                "POST",
                "/users",
                issue_token(ROOT, name="", scopes=["users:write"], days=1).secret,
                {"email": ANN, "name": "Another Ann"},
            ).status_code
            == 201
        )
        assert api_request("GET", f"/users/{ANN}", first).status_code == 401
        assert api_request("GET", f"/users/{ANN}", log_in_at_provider(ANN)).status_code == 200


def test_events_that_a_login_has_opened_are_listed_only_for_that_login(api_request, ann, bob, root) -> None:
    guests, anns = (
        api_request("POST", "/events", root, LUNCH | {"title": title})["Location"].replace("/events/", "/event/")
        for title in ("Choir", "Therapy")
    )
    browser = Client()

    def list_titles() -> list[str]:
        page = browser.get("/start").text
        return [title for title in ("Choir", "Therapy") if title in page]

    save(browser, guests, name="Gus")
    submit_form(browser, "/login", token=ann)
    browser.get(anns)
    assert list_titles() == ["Therapy"]
    assert "Choir" not in browser.get("/event/new").text

    del browser.cookies[authentication.SESSION_COOKIE]  # it has expired
    browser.get(anns, {"timezone": "UTC"})  # her tab still polls
    assert list_titles() == ["Choir"]
    submit_form(browser, "/login", token=bob)
    assert list_titles() == []

    submit_form(browser, "/logout", "/login")
    assert list_titles() == []
    assert not any(anns.removeprefix("/event/") in cookie.value for cookie in browser.cookies.values())


def test_lists_of_a_shared_browser_fit_the_header_limits_of_proxies(api_request, ann, bob, root) -> None:
    """By default, nginx accepts 4 kB of response headers."""
    path = api_request("POST", "/events", root, LUNCH)["Location"].replace("/events/", "/event/")
    browser = Client()

    for token in (ann, bob, root):
        submit_form(browser, "/login", token=token)
        [name] = (name for name, cookie in browser.get(path).cookies.items() if path[-16:] == cookie.value)
        browser.cookies[name] = ".".join(f"{number:016}" for number in range(MAX_RECENT_EVENTS))
        response = browser.get(path)
        del browser.cookies[authentication.SESSION_COOKIE]

    assert len(response.cookies.output()) + len(response.serialize_headers()) < 4000
    assert [cookie.key for cookie in browser.cookies.values() if path[-16:] in cookie.value] == [name]
    assert browser.cookies[name].value.count(".") + 1 == MAX_RECENT_EVENTS


def test_failed_logout_still_forgets_events_and_prompts_at_the_provider(ann: str, settings: Any) -> None:
    settings.OIDC_CLIENT_ID = "w2meet"
    browser = Client()
    browser.cookies[authentication.SESSION_COOKIE] = log_in_at_provider(ANN)
    browser.cookies["w2meet_events"] = "0" * 16

    with unreachable_redis():
        response = submit_form(browser, "/logout", "/login")

    assert (response.status_code, browser.cookies["w2meet_events"].value) == (503, "")
    assert services.PROMPT_COOKIE in browser.cookies


def test_throttled_user_is_not_treated_as_a_guest(api_request: APIRequest, ann: str, settings: Any) -> None:
    """Otherwise the page would save an answer that does not belong to the user."""
    lunch = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "11:00", "end": "15:00"}
    page = api_request("POST", "/events", ann, lunch)["Location"].replace("/events/", "/event/")
    browser = log_in(ann)
    throttle(ANN, settings)

    assert [browser.get(path).status_code for path in (page, "/start", "/event/new")] == [429] * 3


@pytest.mark.parametrize("path", ["/start", "/login", "/event/new"])
def test_pages_that_depend_on_the_visitor_are_in_no_shared_cache(path: str) -> None:
    page = Client().get(path)

    assert page["Cache-Control"] in {"private", "no-store"}
    assert "Cookie" in page["Vary"]


@pytest.mark.parametrize("language", ["de", "fr", "es"])
def test_pages_for_logging_in_are_in_one_language(language: str, ann: str, settings: Any) -> None:
    settings.OIDC_CLIENT_ID = "w2meet"

    def get_texts(client: Client, path: str, language: str) -> set[str]:
        response = client.get(path, headers={"Accept-Language": language})
        assert response.status_code in (200, 403, 404, 503), path
        texts = re.findall(r">([^<>]*[a-z]{2}[^<>]*)<", response.content.decode().partition("<body>")[2])
        return {html.unescape(text).strip(" .…") for text in texts}

    stranger, logged_in = Client(), log_in(ann)
    stranger.cookies[services.PROMPT_COOKIE] = "1"
    pages = [(stranger, "/login"), (stranger, "/login/provider"), (stranger, "/login/callback")]
    with closed_port() as settings.OIDC_ISSUER:
        for client, path in [*pages, (logged_in, "/login"), (logged_in, "/login/tokens")]:
            same = get_texts(client, path, "en") & get_texts(client, path, language)

            assert {text for text in same if ANN not in text} <= {"W2Meet", "Token", "A test", "create_token"}, path
