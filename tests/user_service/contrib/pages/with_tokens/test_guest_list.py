"""The start page of a visitor without a login lists only the events for which this browser has a key."""

import pytest

from tests.support.pages.page_polls import BEN, Poll, open_browser, read_text
from tests.support.pages.parsing import read_form


@pytest.fixture
def poll(api_request, ann):
    return Poll(api_request, ann)


def is_listed(browser):
    return "Lunch" in read_text(browser.get("/start"))


@pytest.mark.quick
def test_page_that_back_loads_after_a_logout_is_not_listed(poll):
    browser = open_browser()

    for _ in range(2):  # the first load issues a key that opens nothing
        assert browser.get(poll.path).status_code == 200

    assert not is_listed(browser)


def test_key_of_a_guest_or_of_the_organizer_lists_the_poll(poll):
    for browser in (open_browser(BEN), open_browser(poll.key)):
        browser.get(poll.path)

        assert is_listed(browser)


def test_autosave_lists_the_poll_without_a_reload(poll):
    browser = open_browser()
    form = read_form(browser.get(poll.path))

    browser.post(poll.path, form | {"name": "Dan", "free": "2030-01-07.09", "by_itself": "1"})

    assert is_listed(browser)


def test_open_system_lists_every_poll_that_was_opened(poll, settings):
    settings.IS_OPEN = True
    browser = open_browser()

    browser.get(poll.path)

    assert is_listed(browser)
