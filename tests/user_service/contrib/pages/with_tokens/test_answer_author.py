"""Bob's login has drawn a poll's form. Who saves it must be Bob, or say who they are."""

import pytest

from common.api.authentication import SESSION_COOKIE
from tests.support.access.tokens import BOB
from tests.support.pages.page_polls import BEN, Poll, open_browser, read_text, save
from tests.support.pages.parsing import read_form

NINE, TEN = "2030-01-07.09", "2030-01-07.10"
LOGIN_ENDED = "Your login has ended"


@pytest.fixture
def poll(api_request, ann):
    return Poll(api_request, ann)


@pytest.fixture
def browser(bob):
    browser = open_browser()
    browser.defaults["HTTP_SEC_FETCH_SITE"] = "same-origin"
    browser.cookies[SESSION_COOKIE] = bob
    return browser


def list_names(poll):
    return [participant.name for participant in poll.stored.participants.values()]


@pytest.mark.parametrize("access", ["token", "open"])
def test_week_under_another_name_needs_a_confirmation(poll, browser, settings, access):
    settings.IS_OPEN = access == "open"
    form = read_form(browser.get(poll.path))

    page = browser.post(poll.path, form | {"name": "Gus", "week": BOB})

    assert "Is Bob now called Gus?" in read_text(page)
    assert list_names(poll) == ["Ben", "Cleo"]
    assert f'name="confirmed_week" value="{BOB}">Yes, change the name' in page.text
    assert browser.post(poll.path, read_form(page) | {"confirmed_week": BOB}).status_code == 302
    assert poll.stored.get_participant("Gus").email == BOB


@pytest.mark.parametrize("name", ["", "bob"])
def test_week_under_his_own_name_is_saved_at_once(poll, browser, name):
    save(browser, poll.path, name=name, week=BOB)

    assert poll.stored.get_participant("Bob").is_user


@pytest.mark.quick
@pytest.mark.parametrize("has_answered", [False, True])
@pytest.mark.parametrize("next_session", ["none", "unknown", "another user"])
def test_form_needs_his_login_and_keeps_his_marks(poll, browser, *, bob, root, has_answered, next_session):
    if has_answered:
        save(browser, poll.path, free=NINE)
    form, revision = read_form(browser.get(poll.path)), poll.stored.revision
    browser.cookies[SESSION_COOKIE] = {"none": "", "unknown": bob[:-4] + "0000", "another user": root}[next_session]

    page = browser.post(poll.path, form | {"free": TEN})

    assert (page.status_code, poll.stored.revision) == (403, revision)
    assert LOGIN_ENDED in read_text(page)
    assert browser.post(poll.path, read_form(page)).status_code == 403

    browser.cookies[SESSION_COOKIE] = bob
    assert browser.post(poll.path, read_form(page)).status_code == 302
    assert poll.stored.get_participant("Bob").owner.email == BOB
    assert read_form(browser.get(poll.path))["free"] in (TEN, [TEN])


def test_organizer_who_logs_in_again_saves_her_own_answer(poll, browser, ann):
    browser.cookies[SESSION_COOKIE] = ann
    form = read_form(browser.get(poll.path))
    del browser.cookies[SESSION_COOKIE]
    page = browser.post(poll.path, form | {"free": TEN})

    browser.cookies[SESSION_COOKIE] = ann
    browser.post(poll.path, read_form(page))

    assert poll.stored.get_participant("Ann").reserves_time


def test_guest_in_his_browser_needs_no_login(poll, bob):
    form = read_form(open_browser(BEN, token=bob).get(poll.path))

    assert open_browser(BEN).post(poll.path, form | {"free": TEN}).status_code == 302
    assert poll.stored.get_participant("Ben").marks.hours
