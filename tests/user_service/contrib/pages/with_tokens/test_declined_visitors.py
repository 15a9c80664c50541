"""The key says who the visitor is, even if that person has declined and someone else is logged in."""

import pytest

from tests.support.access.tokens import BOB
from tests.support.pages.page_polls import AFTER_MEETING, BEN, SLOT, Poll, open_browser, press, read_text
from user_service.contrib.events.services.events import renew_organizer_key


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


@pytest.mark.parametrize("has_answered", [False, True])
def test_guest_gets_their_undo_instead_of_the_controls_of_a_logged_in_organizer(poll, ann, has_answered):
    if has_answered:
        poll.answer("Ann", poll.key)
    poll.schedule()
    poll.decline("Ben", BEN)
    browser = open_browser(token=ann)

    page = browser.post(f"{poll.path}/key", {"key": BEN}, follow=True)

    assert page.redirect_chain == [(f"{poll.path}?switched", 302)]
    assert "Choose another time" not in read_text(page)
    assert "You declined this meeting." in read_text(page)
    press(browser, page, "I can come after all")
    assert "ben" in poll.stored.participants


def test_organizer_who_has_reopened_in_the_tab_of_a_declined_guest_can_switch_back(poll, ann):
    poll.schedule()
    poll.decline("Ben", BEN)
    browser = open_browser(BEN, token=ann)

    press(browser, browser.post(f"{poll.path}/slot", {"drop": "1", "as": "Ben"}), "Cancel it")

    assert poll.stored.event.slot is None
    assert "Edit poll" in read_text(press(browser, browser.get(f"{poll.path}?as=Ben"), "I’m the organizer"))


def test_no_undo_is_offered_after_the_meeting(poll, time_machine):
    poll.schedule()
    poll.decline("Ben", BEN)
    time_machine.move_to(AFTER_MEETING)

    text = read_text(open_browser(BEN).get(poll.path))

    assert "This meeting is over." in text
    assert "I can come after all" not in text


def test_no_undo_is_offered_while_the_organizer_answers_for_someone_else(poll, ann):
    poll.schedule()
    poll.decline("Ben", BEN)

    text = read_text(open_browser(BEN, token=ann).get(f"{poll.path}?person="))

    assert "Answer for someone else" in text
    assert "I can come after all" not in text


def test_guest_whom_the_organizer_adds_again_has_not_declined(poll):
    poll.schedule()
    poll.decline("Ben", BEN)

    poll.answer("BEN", poll.key)

    assert poll.stored.absent_participants == {}


def test_organizer_of_a_booking_gets_neither_the_undo_nor_the_button_of_an_attendee(api_request, ann, bob):
    url = f"/event/book?attendees={BOB}&start={SLOT['start']}&end={SLOT['end']}"
    path = open_browser(token=ann).post(url, {"key": "f" * 24})["Location"]
    event_id = path.removeprefix("/event/")
    key = renew_organizer_key(event_id)
    assert api_request("DELETE", f"/events/{event_id}/people/Bob", bob).status_code == 204
    assert api_request("DELETE", f"/events/{event_id}/people/Ann", key).status_code == 204

    text = read_text(open_browser(key, token=bob).get(path))

    assert "Cancel meeting" in text
    assert "I can come after all" not in text
    assert "I’m Bob" not in text
