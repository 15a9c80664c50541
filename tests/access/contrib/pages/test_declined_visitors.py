"""The key says who the visitor is, even if that person has declined and someone else is logged in."""

import pytest

from tests.support.access import BOB
from tests.support.page_polls import BEN, Poll, open_browser, press, read_text


@pytest.fixture
def poll(api_request, ann):
    return Poll(api_request, ann)


def test_guest_who_declines_under_the_login_of_a_participant_gets_their_own_undo(poll, bob):
    poll.call("PUT", "/people/Bob", {"email": BOB}, key=bob)
    poll.schedule()
    browser = open_browser(BEN, token=bob)

    page = press(browser, press(browser, browser.get(poll.path), "Decline"), "Decline")

    assert "You declined this meeting." in read_text(page)
    assert 'name="remove"' not in page.text
    assert f"{poll.path}#{BEN}" in page.text
    press(browser, page, "I can come after all")
    assert set(poll.stored.participants) == {"ben", "bob", "cleo"}


@pytest.mark.parametrize("has_responded", [False, True])
def test_undo_of_a_guest_is_beside_the_controls_of_a_logged_in_organizer(poll, ann, has_responded):
    if has_responded:
        poll.respond("Ann", poll.key)
    poll.schedule()
    poll.decline("Ben", BEN)
    browser = open_browser(token=ann)

    page = browser.post(f"{poll.path}/key", {"key": BEN}, follow=True)

    assert page.redirect_chain == [(f"{poll.path}?switched", 302)]
    assert "Choose another time" in read_text(page)
    assert "Ben declined this meeting." in read_text(page)
    press(browser, page, "I can come after all")
    assert "ben" in poll.stored.participants


def test_organizer_takes_over_the_tab_of_a_declined_guest_by_reopening(poll, ann):
    poll.schedule()
    poll.decline("Ben", BEN)
    browser = open_browser(BEN, token=ann)

    page = press(browser, browser.post(f"{poll.path}/slot", {"drop": "1", "as": "Ben"}), "Cancel it")

    assert page.redirect_chain == [(f"{poll.path}?as=", 302)]  # otherwise the tab's script asks for Ben again
    assert "Edit poll" in read_text(page)
