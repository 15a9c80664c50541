"""Access to the pages for overrides and calendars."""

import re
from typing import Any

import pytest
from django.test import Client

from common.api import authentication
from tests.support.access.tokens import ANN, APIRequest
from tests.support.pages.login import OTHER_ORIGIN, log_in, submit_form
from tests.support.pages.page_polls import open_browser
from tests.support.pages.parsing import read_form

DATES, CALENDARS = f"/week/{ANN}/dates", f"/week/{ANN}/calendars"
CHANGES = {
    DATES: {"first": "2030-08-01", "choice": "away"},
    CALENDARS: {"add": "feed", "name": "Work", "url": "https://calendar.example.org/"},
}


@pytest.fixture(autouse=True)
def _keys(settings: Any) -> None:
    """Set an encryption key for calendar URLs."""
    settings.CALENDAR_KEYS = ["MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="]


def count_stored(api_request: APIRequest, token: str) -> list[int]:
    """Return how many overrides and calendars Ann has."""
    return [len(api_request("GET", f"/users/{ANN}/{what}", token).json()[what]) for what in ("overrides", "calendars")]


@pytest.mark.parametrize("path", CHANGES)
def test_pages_without_a_session_redirect_to_the_login(ann: str, path: str) -> None:
    response = Client().get(path)

    assert (response.status_code, response["Location"].partition("?")[0]) == (302, "/login")


def test_users_change_their_own_pages(ann: str, api_request: APIRequest) -> None:
    browser = log_in(ann)

    for path, change in CHANGES.items():
        assert submit_form(browser, path, **change).status_code == 302

    assert count_stored(api_request, ann) == [1, 1]


def test_other_pages_need_an_administrator(ann: str, bob: str, root: str, api_request: APIRequest) -> None:
    other = log_in(bob)
    for path, change in CHANGES.items():
        read, changed = (
            other.get(path),
            submit_form(other, path, page=f"/week/bob@example.org/{path.rpartition('/')[2]}", **change),
        )
        for rejected in read, changed:
            assert rejected.status_code == 403
            assert f"This is the week of {ANN}, and you are logged in as bob@example.org." in rejected.content.decode()
    assert count_stored(api_request, ann) == [0, 0]

    administrator = log_in(root)
    for path, change in CHANGES.items():
        assert submit_form(administrator, path, **change).status_code == 302
    assert count_stored(api_request, ann) == [1, 1]


@pytest.mark.parametrize("path", CHANGES)
def test_cross_origin_changes_are_rejected(ann: str, api_request: APIRequest, path: str) -> None:
    assert submit_form(log_in(ann), path, origin=OTHER_ORIGIN, **CHANGES[path]).status_code == 403
    assert count_stored(api_request, ann) == [0, 0]


def test_too_many_requests_return_a_page_with_the_time_to_wait(ann: str, settings: Any) -> None:
    browser = log_in(ann)
    settings.RATE_PER_MINUTE = 2
    while (page := browser.get(DATES)).status_code == 200:
        pass

    assert page.status_code == 429
    wait = int(page["Retry-After"])
    assert 1 <= wait <= 30
    assert re.search(rf"Try again in {wait} seconds?\.", page.content.decode())
    assert "Expected available" not in page.content.decode()


def test_script_can_tell_a_saved_week_from_an_ended_session(ann: str) -> None:
    """A page that autosaves in the background uses the ETag to detect whether saving succeeded."""
    browser = log_in(ann)
    path, headers = f"/week/{ANN}", {"Prefer": "return=minimal", "Sec-Fetch-Site": "same-origin"}
    form = read_form(browser.get(path))

    saved = browser.post(path, form | {"hours": ["0.9"]}, headers=headers)
    browser.cookies.pop(authentication.SESSION_COOKIE)
    rejected = browser.post(path, form, headers=headers)

    assert (saved.status_code, rejected.status_code) == (204, 204)
    assert saved["Location"] == f"{path}#saved"
    assert rejected["Location"].startswith("/login?")


def test_calendars_page_says_that_the_feed_has_no_polls(ann: str) -> None:
    page = open_browser(token=ann).get(f"/week/{ANN}/calendars")

    assert "booked meetings, but no polls. A scheduled poll’s page offers a copy" in page.text
