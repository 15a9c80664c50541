"""Bob must come to Ann's scheduled poll, and Dora is optional. Bob declines."""

import pytest

from tests.support.pages.page_polls import Poll, open_browser, press, save

DORA = "dora@example.org"
LATER = {"start": "2030-01-07T11:00:00Z", "end": "2030-01-07T12:00:00Z"}


@pytest.fixture
def browser(bob):
    return open_browser(token=bob)


@pytest.fixture
def poll(api_request, ann, browser, create_user, create_token):
    create_user(DORA, name="Dora")
    poll = Poll(api_request, ann)
    save(browser, poll.path, free=["2030-01-07.09", "2030-01-07.10"])
    save(open_browser(token=create_token(DORA)), poll.path, free="2030-01-07.09")
    poll.call("PATCH", "", {"required_people": ["Bob"]})
    poll.schedule()
    assert browser.post(f"{poll.path}/people", {"remove": "Bob", "sure": "remove"}).status_code == 302
    return poll


@pytest.fixture
def undo(poll, browser):
    return lambda: press(browser, browser.get(poll.path), "I can come after all")


@pytest.mark.quick
def test_he_must_come_again_after_his_undo(poll, undo):
    undo()

    assert poll.stored.event.required_names == ("bob",)


def test_he_must_come_again_once_the_poll_is_reopened(poll):
    poll.call("DELETE", "/slot")

    assert poll.stored.event.required_names == ("bob",)


def test_he_must_come_again_if_the_organizer_adds_him(poll):
    poll.call("PUT", "/people/Bob", {"intervals": []})

    assert poll.stored.event.required_names == ("bob",)


@pytest.mark.parametrize("fields", [{}, {"if_free": True}], ids=["plain", "true"])
def test_others_stay_optional_meanwhile(api_request, poll, fields):
    query = api_request("POST", "/events/query", None, {"event": poll.id}).json()

    assert query["event"]["min_attendees"] == 1
    assert api_request("PUT", f"/events/{poll.id}/slot", poll.key, LATER | fields).status_code == 200


def test_api_shows_the_others_as_optional_meanwhile(api_request, poll):
    people = api_request("GET", f"/events/{poll.id}", None).json()["people"]

    assert {person["required"] for person in people} == {False}


def test_new_choice_of_the_organizer_replaces_the_old_one(poll, undo):
    poll.call("PATCH", "", {"required_people": ["Dora"]})

    undo()

    assert poll.stored.event.required_names == ("dora",)
