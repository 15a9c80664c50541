"""Dora has marked her hours while logged in, and opens the poll in a browser that does not know her."""

import re

import pytest

from tests.support.pages.login import submit_form
from tests.support.pages.page_polls import BEN, Poll, get_poll_fields, open_browser, read_text, save

DORA = "dora@example.org"
ADVICE = "If there is no personal link, log in instead."


@pytest.fixture
def dora(create_user, create_token):
    create_user(DORA, name="Dora")
    return create_token(DORA)


@pytest.fixture
def poll(api_request, ann):
    return Poll(api_request, ann)


@pytest.mark.parametrize("state", ["open", "scheduled", "a series"])
def test_login_returns_to_her_answer(api_request, ann, dora, state, time_machine):
    poll = Poll(api_request, ann, **get_poll_fields(state))
    save(open_browser(token=dora), poll.path)
    poll.advance_to(state, time_machine)
    browser = open_browser()

    offer = re.search(r'Have an account\? <a [^>]*href="([^"]+)">Log in</a>', browser.get(poll.path).text)
    redirect = submit_form(browser, offer[1], token=dora)

    assert redirect["Location"] == poll.path
    assert "Dora (you)" in read_text(browser.get(poll.path))


@pytest.mark.parametrize("is_logged_in", [False, True])
def test_advice_on_personal_links_names_the_login_unless_she_has_it(poll, dora, is_logged_in):
    browser = open_browser(token=dora if is_logged_in else None)

    page = read_text(browser.get(poll.path))
    rejection = read_text(browser.post(f"{poll.path}/key", {"key": f"http://testserver{poll.path}"}))

    assert "If your other device shows a personal link" in page
    assert (ADVICE not in page, ADVICE not in rejection) == (is_logged_in, is_logged_in)


def test_known_visitors_are_offered_no_login(poll, dora):
    visits = [
        (open_browser(BEN), poll.path),
        (open_browser(poll.key), poll.path),
        (open_browser(token=dora), poll.path),
        (open_browser(token=dora), f"{poll.path}?new"),
    ]

    assert [browser.get(path).text.count("/login?next") for browser, path in visits] == [0, 0, 0, 0]


def test_open_access_mentions_no_login(poll, settings):
    settings.IS_OPEN = True
    browser = open_browser()

    pages = [browser.get(poll.path), browser.post(f"{poll.path}/key", {"key": poll.path})]

    assert not any(re.search("log(ged|ging)? in", read_text(page), re.IGNORECASE) for page in pages)
