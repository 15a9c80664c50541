"""Only the owner can connect a calendar. Otherwise users could be tricked into sharing theirs."""

from typing import Any

import pytest
import requests
from cryptography.fernet import Fernet
from django.test import Client

from common.api import authentication
from tests.support.access.tokens import ANN, BOB, APIRequest, CreateToken
from tests.support.calendars.oauth_calendars import CLIENT, Google
from user_service.contrib.calendars import store as calendars
from user_service.contrib.calendars.models import Calendar, CalendarKind, MissingCalendar

pytestmark = pytest.mark.quick

CALENDAR = f"/users/{ANN}/calendars/google"


def browser_of(token: str) -> Client:
    """Return a browser in which the owner of the token is logged in."""
    browser = Client(headers={"Sec-Fetch-Site": "same-origin"})
    assert browser.post("/login", {"token": token}).status_code == 302
    assert authentication.SESSION_COOKIE in browser.cookies
    return browser


@pytest.fixture
def _google(settings: Any) -> Any:
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    settings.GOOGLE_CLIENT_ID, settings.GOOGLE_CLIENT_SECRET = CLIENT["client_id"], CLIENT["client_secret"]
    with Google() as started:
        settings.GOOGLE_URL = started.url
        yield started


@pytest.mark.usefixtures("_google")
def test_consent_belongs_to_the_owner_of_the_calendar(api_request: APIRequest, ann: str, bob: str) -> None:
    connect = (
        api_request("PUT", CALENDAR, ann, {"kind": "google"}).json()["connect_url"].removeprefix("http://testserver")
    )
    anns, bobs = browser_of(ann), browser_of(bob)

    assert Client().get(connect)["Location"].startswith("/login?")
    assert bobs.get(connect).status_code == 403

    # Ann starts the flow and tricks Bob into opening the callback. His browser even has her cookie.
    consent = anns.get(connect)["Location"]
    back = (
        requests.get(consent, allow_redirects=False, timeout=30).headers["Location"].removeprefix("http://testserver")
    )
    bobs.cookies["w2meet_login"] = anns.cookies["w2meet_login"].value
    assert bobs.get(back).status_code == 403
    assert api_request("GET", CALENDAR, ann).json()["account"] == ""


@pytest.mark.usefixtures("_google")
def test_only_the_owner_of_an_account_selects_its_calendars(
    api_request: APIRequest, ann: str, bob: str, create_token: CreateToken
) -> None:
    """An administrator may change everything else on the page."""
    api_request("PUT", CALENDAR, ann, {"kind": "google"})
    page = f"/week/{ANN}/calendars"
    administrator = browser_of(create_token(BOB, "users:write"))

    assert administrator.get(page).status_code == 200
    assert administrator.get(f"{page}?choose=google").status_code == 403
    assert administrator.post(page, {"choose": "google", "counts": "primary"}).status_code == 403
    assert browser_of(ann).get(f"{page}?choose=google")["Location"].startswith("/connect/google?")


@pytest.mark.usefixtures("_google")
def test_administrators_cannot_connect_an_account_for_another_user(
    api_request: APIRequest, ann: str, root: str
) -> None:
    """They would share their own calendars with that user."""
    connect = (
        api_request("PUT", CALENDAR, ann, {"kind": "google"}).json()["connect_url"].removeprefix("http://testserver")
    )
    administrator, anns = browser_of(root), browser_of(ann)
    page = administrator.get(f"/week/{ANN}/calendars").text

    assert administrator.get(connect).status_code == 403
    assert "Only its owner can connect it" in page
    assert connect.replace("&", "&amp;") not in page
    consent = anns.get(connect)["Location"]
    back = requests.get(consent, allow_redirects=False, timeout=30).headers["Location"]
    administrator.cookies["w2meet_login"] = anns.cookies["w2meet_login"].value
    assert administrator.get(back.removeprefix("http://testserver")).status_code == 403
    assert api_request("GET", CALENDAR, ann).json()["account"] == ""


@pytest.mark.usefixtures("_google")
def test_read_only_login_cannot_connect_an_account(
    api_request: APIRequest, ann: str, create_token: CreateToken
) -> None:
    connect = api_request("PUT", CALENDAR, ann, {"kind": "google"}).json()["connect_url"]
    anns, read_only = browser_of(ann), browser_of(create_token(ANN, "freebusy:read"))

    denied = read_only.get(connect)

    assert (denied.status_code, "This is the week of" in denied.text) == (403, False)
    back = requests.get(anns.get(connect)["Location"], allow_redirects=False, timeout=30).headers["Location"]
    read_only.cookies["w2meet_login"] = anns.cookies["w2meet_login"].value
    assert read_only.get(back).status_code == 403


@pytest.mark.usefixtures("_google")
def test_api_clients_cannot_select_calendars_of_an_account(api_request: APIRequest, ann: str, root: str) -> None:
    chosen = {"kind": "google", "calendars": ["primary", "team@example.org"]}
    assert api_request("PUT", CALENDAR, ann, chosen).status_code == 202

    assert api_request("PUT", CALENDAR, root, chosen | {"calendars": ["boss@example.org"]}).status_code == 403
    assert api_request("PUT", CALENDAR, root, chosen).status_code == 202
    assert api_request("GET", f"/week/{ANN}/calendars?choose=google", root).status_code == 403

    # Nor can they restore a calendar that the owner has deselected.
    assert api_request("PUT", CALENDAR, ann, chosen | {"calendars": ["team@example.org"]}).status_code == 202
    assert api_request("PUT", CALENDAR, root, {"kind": "google"}).status_code == 202
    form = {"add": "google", "name": "google", "may_replace": "on"}
    assert browser_of(root).post(f"/week/{ANN}/calendars", form)["Location"].endswith("/calendars#saved")
    assert api_request("PUT", CALENDAR, root, chosen | {"calendars": ["primary"]}).status_code == 403


@pytest.mark.usefixtures("_google")
def test_password_is_changed_only_by_those_who_may_replace_the_account(api_request, ann, bob, root, create_token):
    account = {"kind": "caldav", "url": "https://dav.example.org", "username": "ann", "password": "old"}
    assert api_request("PUT", f"/users/{ANN}/calendars/home", ann, account).status_code == 202
    form = {"change_password": "home", "host": "dav.example.org", "password": "new"}

    tokens = (bob, create_token(ANN, "freebusy:read"), ann, root)
    statuses = [browser_of(token).post(f"/week/{ANN}/calendars", form).status_code for token in tokens]

    assert statuses == [403, 403, 302, 302]


def test_only_the_owner_sees_the_calendar_names_of_an_account(api_request: APIRequest, ann: str, root: str) -> None:
    private = Calendar(name="home", kind=CalendarKind.FEED, missing=(MissingCalendar("Therapy", "It is gone."),))
    calendars.change_calendar(ANN, "home", lambda *_: private)

    def get_missing_name(token: str) -> str:
        return str(api_request("GET", f"/users/{ANN}/calendars/home", token).json()["missing"][0]["name"])

    assert (get_missing_name(ann), get_missing_name(root)) == ("Therapy", "a calendar of this account")
