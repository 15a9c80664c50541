"""Removing one's own answer does what its confirmation says."""

import pytest

from tests.support.access.tokens import BOB
from tests.support.pages.page_polls import AFTER_MEETING, BEN, SLOT, Poll, open_browser, press, read_text
from tests.support.pages.parsing import read_form
from user_service.contrib.meetings import store


def test_confirmation_names_who_declines_a_running_series(api_request, ann, time_machine):
    poll, browser = Poll(api_request, ann, weekdays=["monday"]), open_browser(BEN)
    poll.schedule(repeat="weekly", until="2030-01-21")
    time_machine.move_to(AFTER_MEETING)

    confirmation = press(browser, browser.get(poll.path), "Decline series")

    assert "The organizer will see that Ben can’t come." in read_text(confirmation)
    text = read_text(press(browser, confirmation, "Decline series"))
    assert "I can come after all" in text
    assert "was deleted" not in text


@pytest.mark.parametrize(
    ("series", "message"),
    [({"repeat": "weekly", "until": "2030-01-21"}, "This series was canceled."), ({}, "This meeting was canceled.")],
)
def test_decline_after_a_cancellation_keeps_the_answer(api_request, ann, series, message):
    poll, browser = Poll(api_request, ann, weekdays=["monday"]), open_browser(BEN)
    poll.schedule(**series)
    decline = read_form(browser.get(poll.path)) | {"remove": "Ben"}
    confirmation = read_form(browser.post(f"{poll.path}/people", decline))
    poll.call("DELETE", "/slot")

    for form in (decline, confirmation):
        page = browser.post(f"{poll.path}/people", form)
        assert (page.status_code, message in read_text(page)) == (409, True)
    assert list(poll.stored.participants) == ["ben", "cleo"]


def test_only_removing_ones_own_answer_is_reported_as_such(api_request, ann):
    poll, browser = Poll(api_request, ann), open_browser(BEN)

    own = press(browser, press(browser, browser.get(poll.path), "Remove my answer"), "Remove my answer")
    other = open_browser(poll.key).post(f"{poll.path}/people", {"remove": "Cleo", "sure": "remove"}, follow=True)

    assert "Your answer was deleted." in read_text(own)
    assert own.redirect_chain == [(poll.path, 302)]  # an anchor would scroll past the message
    assert "Your answer was deleted." not in read_text(browser.get(poll.path)) + read_text(other)


def test_answer_is_deleted_after_the_meeting(api_request, ann, time_machine):
    poll = Poll(api_request, ann)
    poll.answer("Ann", poll.key)
    poll.schedule()
    time_machine.move_to(AFTER_MEETING)

    for browser in (open_browser(BEN), open_browser(poll.key)):
        confirmation = press(browser, browser.get(poll.path), "Remove my answer")
        assert "Your answer will be deleted, and can’t be brought back." in read_text(confirmation)
        press(browser, confirmation, "Remove my answer")

    assert list(poll.stored.participants) == ["cleo"]
    assert poll.stored.event.absent_records == poll.stored.event.withdrawn_names == ()


def test_leaving_a_booking_that_is_over_is_a_decline(api_request, ann, bob, create_token, time_machine):
    url = f"/event/book?attendees={BOB}&start={SLOT['start']}&end={SLOT['end']}"
    event_id = open_browser(token=ann).post(url, {"key": "f" * 24})["Location"].removeprefix("/event/")
    time_machine.move_to(AFTER_MEETING)

    api_request("DELETE", f"/events/{event_id}/people/Bob", create_token(BOB))

    assert list(store.get(event_id).absent_participants) == ["bob"]
