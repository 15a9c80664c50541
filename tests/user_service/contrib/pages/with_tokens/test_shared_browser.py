"""People who share a browser can switch between them in every state of a poll."""

import pytest

from tests.support.access.tokens import ANN, BOB
from tests.support.pages.page_polls import BEN, CLEO, STATES, Poll, get_poll_fields, open_browser, press, read_text
from tests.support.pages.parsing import read_form


@pytest.fixture
def poll(request, api_request, ann, time_machine):
    state = getattr(request, "param", "open")
    poll = Poll(api_request, ann, **get_poll_fields(state))
    poll.advance_to(state, time_machine)
    return poll


@pytest.mark.parametrize("access", ["open", "token", "login"])
@pytest.mark.parametrize("poll", STATES, indirect=True)
def test_browser_switches_there_and_back(poll, access, settings, create_token):
    settings.IS_OPEN = access == "open"
    if access == "login":
        browser = open_browser(CLEO, BEN, token=create_token(ANN))
    else:
        browser = open_browser(CLEO, BEN, poll.key)

    ben = press(browser, browser.get(poll.path), "I’m Ben")
    ann = press(browser, ben, "I’m the organizer")
    cleo = press(browser, ann, "I’m Cleo")

    assert "Not Ben?" in read_text(ben)
    assert "Edit poll" in read_text(ann)
    assert "I’m the organizer" not in read_text(ann)
    assert "Not Cleo?" in read_text(cleo)
    assert "I’m Cleo" not in read_text(cleo)
    assert "Edit poll" not in read_text(cleo)


@pytest.mark.parametrize("poll", ["past the deadline", "scheduled", "all declined", "over"], indirect=True)
def test_browser_of_one_person_offers_no_switch(poll):
    for key in (BEN, poll.key, ""):
        text = read_text(open_browser(key).get(poll.path))

        assert "I’m" not in text
        assert "Not Ben?" not in text


@pytest.mark.parametrize(("has_declined", "button"), [(False, "remove"), (True, "rejoin")])
def test_organizer_with_a_key_and_a_logged_in_participant_take_turns(poll, bob, has_declined, button):
    poll.call("PUT", "/people/Bob", {"email": BOB}, key=bob)
    poll.schedule()
    if has_declined:
        poll.decline("Bob", bob)
    browser = open_browser("", poll.key, token=bob)

    page = press(browser, browser.get(poll.path), "I’m the organizer")

    assert "Choose another time" in read_text(page)
    assert "declined this meeting" not in read_text(page)
    assert f'name="{button}" value="Bob"' in press(browser, page, "I’m Bob").text


def test_key_of_a_logged_in_organizer_does_not_hide_their_own_answer(poll, ann):
    poll.call("PUT", "/people/Ann", {"email": ANN}, key=ann)

    assert "Ann (you)" in read_text(open_browser(poll.key, token=ann).get(poll.path))


def test_declined_user_is_offered_by_their_login_but_a_removed_guest_is_not(poll, bob):
    poll.call("PUT", "/people/Bob", {"email": BOB}, key=bob)
    poll.schedule()
    poll.decline("Bob", bob)
    poll.call("DELETE", "/people/Ben")
    browser = open_browser(CLEO, BEN, token=bob)

    page = browser.get(poll.path)

    assert "Ben" not in read_text(page)
    assert "You declined this meeting." in read_text(press(browser, page, "I’m Bob"))


@pytest.mark.parametrize("poll", ["all declined"], indirect=True)
def test_name_alone_does_not_switch_to_a_declined_guest(poll):
    page = open_browser(CLEO).post(f"{poll.path}/key", {"person": "Ben"}, follow=True)

    assert "Ben" not in read_text(page)


@pytest.mark.parametrize("access", ["open", "token", "login"])
def test_guest_answers_before_the_organizer_and_gets_their_own_link(poll, access, settings, ann):
    settings.IS_OPEN = access == "open"
    browser = open_browser(token=ann) if access == "login" else open_browser(poll.key)
    page = browser.get(poll.path)
    assert "Not the organizer? Answer as someone else" in read_text(page)

    form = browser.post(f"{poll.path}/key", follow=True)
    saved = browser.post(form.wsgi_request.get_full_path(), read_form(form) | {"name": "Dan"}, follow=True)

    assert "I’m the organizer" in read_text(form)
    assert "Anyone who has it can change your answer." in read_text(saved)
    assert poll.key not in saved.text
    assert "Edit poll" in read_text(press(browser, saved, "I’m the organizer"))


@pytest.mark.parametrize("is_open", [False, True])
def test_blank_form_of_a_guest_stays_theirs_when_the_organizer_switches_back(poll, settings, is_open):
    settings.IS_OPEN = is_open
    browser = open_browser(poll.key)
    blank = browser.post(f"{poll.path}/key", follow=True)
    press(browser, blank, "I’m the organizer")

    for _ in range(2):
        saved = browser.post(poll.path, read_form(blank) | {"name": "Dan"}, follow=True)

        assert "Dan (you)" in read_text(saved)
        assert poll.key not in saved.text
    assert "Edit poll" in read_text(press(browser, saved, "I’m the organizer"))
