"""Bob's pages list the polls in which he has answered."""

import pytest

from tests.support.access.tokens import BOB
from tests.support.pages.page_polls import Poll, open_browser, read_text, save
from user_service.contrib.lib.worker import repair_started
from user_service.contrib.meetings import store
from user_service.store import users

WEEK_PAGE = f"/week/{BOB}"


@pytest.fixture
def polls(api_request, ann, bob):
    """Bob has marked hours in the first poll, and given his week to the second. A program has added it to the third."""
    polls = [Poll(api_request, ann, title=title) for title in ("Lunch", "<b>Retro", "Party")]
    save(open_browser(token=bob), polls[0].path, free="2030-01-07.09")
    save(open_browser(token=bob), polls[1].path, week=BOB)
    polls[2].call("PUT", "/people/Bobby", {"email": BOB}, bob)
    return polls


@pytest.fixture
def list_titles(polls, bob):
    def list_titles(path, token=bob):
        text = read_text(open_browser(token=token).get(path))
        return [title for title in ("Lunch", "<b>Retro", "Party") if title in text]

    return list_titles


def test_start_page_lists_his_answers_on_any_device_until_they_are_no_longer_his(polls, list_titles):
    assert list_titles("/start") == ["Lunch", "<b>Retro", "Party"]

    polls[0].call("DELETE", "/people/Bob")
    polls[1].call("DELETE", "")

    assert list_titles("/start") == ["Party"]


def test_sharing_setting_lists_the_polls_in_which_he_owns_an_answer(api_request, polls, bob, list_titles):
    assert api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"}).status_code == 200
    browser = open_browser(token=bob)
    setting = browser.get(WEEK_PAGE).text.partition('id="sharing"')[2].partition("</details>")[0]

    assert list_titles(WEEK_PAGE) == ["Lunch", "<b>Retro", "Party"]
    assert "your other meetings show there as gaps" in setting
    assert f'href="{polls[2].path}?person=Bobby"' in setting
    polls[0].call("DELETE", "/people/Bob")
    assert list_titles(WEEK_PAGE) == ["<b>Retro", "Party"]


def test_nobody_else_learns_the_links_of_his_polls(root, list_titles, settings):
    assert list_titles(WEEK_PAGE, root) == []
    settings.IS_OPEN = True
    assert list_titles(WEEK_PAGE) == list_titles("/start") == []


def test_worker_adds_the_answers_that_an_earlier_release_has_stored(list_titles):
    store.delete_user_polls(users.get(BOB).id)
    assert list_titles("/start") == []

    repair_started.send(None, should_continue=lambda: True)

    assert list_titles("/start") == ["Lunch", "<b>Retro", "Party"]


def test_sharing_setting_lists_a_declined_poll_while_his_marks_can_return(polls, bob, list_titles):
    for poll in polls[:2]:
        poll.schedule_anyway()
        open_browser(token=bob).post(f"{poll.path}/people", {"remove": "Bob", "sure": "remove"})
    assert list_titles(WEEK_PAGE) == ["Lunch", "Party"]  # a week never returns

    polls[0].decline("Bob", bob)  # the API deletes the answer

    assert list_titles(WEEK_PAGE) == ["Party"]
