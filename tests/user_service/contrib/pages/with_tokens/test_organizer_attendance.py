"""Ann is logged in, and schedules a poll that she has not answered. She may be doing that for others."""

import pytest

from tests.support.access.tokens import ANN
from tests.support.pages.page_polls import BEN, SLOT, Poll, open_browser, press, read_text, save
from user_service.contrib.meetings.services.reserved_time import get_user_reservations
from user_service.store import users

NOTICE, BUTTON = "this meeting doesn’t reserve your time", "I’m coming, too"


def count_reservations(poll):
    return sum(each.event_id == poll.id for each in get_user_reservations(users.get(ANN)).reservations)


@pytest.fixture
def browser(ann):
    return open_browser(token=ann)


@pytest.fixture
def poll(api_request, ann):
    return Poll(api_request, ann, weekdays=["monday"], timezone="Europe/Berlin")


@pytest.fixture
def book(api_request, root):
    body = {"title": "Interview", "attendees": [ANN], **SLOT}
    return lambda: api_request("PUT", "/bookings/interview", root, body).status_code


@pytest.mark.quick
def test_she_is_reserved_only_once_she_says_that_she_is_coming(poll, browser, book):
    poll.schedule()
    page = browser.get(poll.path)
    assert (NOTICE in read_text(page), count_reservations(poll)) == (True, 0)

    page = press(browser, page, BUTTON)

    assert (NOTICE in read_text(page), book()) == (False, 409)
    assert not poll.stored.get_participant("Ann").is_user  # the link does not show her week


def test_she_joins_the_dates_on_which_she_has_no_other_meeting(poll, browser, book):
    poll.schedule(repeat="weekly", until="2030-04-01")  # across the start of DST
    assert book() == 201

    page = press(browser, browser.get(poll.path), BUTTON)

    assert count_reservations(poll) == len(poll.stored.event.meetings) - 1
    assert "This meeting takes place without you on" in read_text(page)


def test_pressing_twice_adds_her_once_and_keeps_a_namesake(poll, browser):
    poll.call("PUT", "/people/Ann", {"intervals": []})
    poll.schedule()

    for _ in range(2):
        assert browser.post(f"{poll.path}/people", {"attend_as_organizer": "1"}).status_code == 302

    assert [other.name for other in poll.stored.participants.values() if other.owner] == ["Ann (2)"]
    assert len(poll.stored.participants) == 4


def test_nobody_else_can_join_a_scheduled_poll(poll, bob):
    poll.schedule()

    for browser in (open_browser(token=bob), open_browser(BEN), open_browser(poll.key)):
        assert BUTTON not in read_text(browser.get(poll.path))
        browser.post(f"{poll.path}/people", {"attend_as_organizer": "1"})

    assert len(poll.stored.participants) == 2


def test_organizer_who_has_answered_is_not_asked(poll, browser):
    save(browser, poll.path, free="monday.10", timezone="Europe/Berlin")
    poll.schedule()

    assert BUTTON not in read_text(browser.get(poll.path))


def test_she_is_refused_during_another_meeting(poll, browser, book):
    poll.schedule()
    assert book() == 201
    before = poll.stored

    page = press(browser, browser.get(poll.path), BUTTON)

    assert (page.status_code, poll.stored) == (409, before)
    assert "You have another meeting at that time." in read_text(page)


@pytest.mark.parametrize(("has_login", "reserved"), [(True, 2), (False, 0)], ids=["login", "key"])
def test_she_moves_with_her_series_where_she_has_no_other_meeting(api_request, ann, browser, book, has_login, reserved):
    poll = Poll(api_request, ann, weekdays=["monday", "tuesday"], min_attendees=1)
    poll.call("PUT", "/people/Ben", {"intervals": [{"day": "monday", "start": "09:00", "end": "12:00"}]})
    series = {"repeat": "weekly", "until": "2030-01-22"}
    poll.schedule(start="2030-01-08T09:00:00Z", end="2030-01-08T10:00:00Z", **series)
    press(browser, browser.get(poll.path), BUTTON)
    assert book() == 201
    mover = browser if has_login else open_browser(poll.key)

    page = mover.post(f"{poll.path}/slot", {"begin": "2030-01-07T09:00", "timezone": "UTC", **series})
    press(mover, page, "Change it")

    assert count_reservations(poll) == reserved
    assert ("You attend at the new time too" in read_text(page)) == has_login


@pytest.mark.parametrize("tab", [{}, {"as": ""}], ids=["no-script", "tab"])
def test_organizer_in_the_browser_of_a_user_marks_no_hours_for_her(poll, bob, tab):
    save(open_browser(token=bob), poll.path, name="Bob", free="monday.10", timezone="Europe/Berlin")
    poll.schedule()
    slot, hours = poll.stored.event.slot, poll.stored.get_participant("Bob").marks.hours
    shared = open_browser(poll.key, token=bob)

    page = shared.post(f"{poll.path}/slot", {"begin": "2030-01-07T15:00", "timezone": "UTC", **tab})
    result = press(shared, page, "Change it")
    if "Schedule anyway" in read_text(result):
        press(shared, result, "Schedule anyway")

    assert poll.stored.event.slot != slot
    assert poll.stored.get_participant("Bob").marks.hours == hours
    assert "You attend at the new time too" not in read_text(page)


@pytest.mark.quick
def test_only_her_login_sees_that_the_poll_overlaps_her_meeting(poll, browser, bob, book):
    overlap = "This meeting overlaps another of your meetings on 7 Jan. You can choose another time."
    poll.schedule(repeat="weekly", until="2030-01-21")
    assert "overlaps" not in read_text(browser.get(poll.path))

    assert book() == 201

    assert overlap in read_text(browser.get(poll.path, headers={"Accept-Language": "en-GB"}))
    for other in (open_browser(poll.key), open_browser(poll.key, token=bob), open_browser(BEN)):
        assert "overlaps" not in read_text(other.get(poll.path))
