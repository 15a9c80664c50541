"""What becomes of a decline if the organizer reopens the poll, removes the guest, or deletes the poll."""

import pytest

from tests.support.access.tokens import BOB
from tests.support.pages.page_polls import BEN, SLOT, Poll, open_browser, press, read_text

MORNING = {"start": "09:00", "end": "12:00"}


def decline_on_page(poll, browser, name="Ben"):
    assert browser.post(f"{poll.path}/people", {"remove": name, "sure": "remove"}).status_code == 302


@pytest.fixture
def poll(api_request, ann):
    poll = Poll(api_request, ann)
    poll.call("PUT", "/people/Ben", {"intervals": [{"date": "2030-01-07", **MORNING, "if_needed": True}]}, BEN)
    poll.schedule()
    return poll


@pytest.fixture
def read_hours(api_request):
    def read(poll, secret=BEN, name="Ben"):
        response = api_request("GET", f"/events/{poll.id}/people/{name}", secret)
        return response.status_code == 200 and [(each["start"], each["end"]) for each in response.json()["intervals"]]

    return read


@pytest.mark.quick
@pytest.mark.parametrize("is_moved", [False, True])
def test_marks_return_without_the_declined_time(poll, read_hours, is_moved):
    decline_on_page(poll, open_browser(BEN))
    if is_moved:
        poll.schedule(start="2030-01-07T11:00:00Z", end="2030-01-07T12:00:00Z")
    organizer = open_browser(poll.key)

    confirmation = organizer.post(f"{poll.path}/slot", {"drop": "1"})
    press(organizer, confirmation, "Cancel it")

    assert "Their answer returns, without the declined time." in read_text(confirmation)
    assert "will be deleted" not in read_text(confirmation)
    assert read_hours(poll) == [("10:00", "12:00")]
    assert "Ben (you)" in read_text(open_browser(BEN).get(poll.path))


def test_series_is_taken_out_of_marks_in_another_time_zone(api_request, ann, read_hours):
    poll = Poll(api_request, ann, weekdays=["monday"])
    hours = [{"day": "sunday", "start": "23:00", "end": "24:00"}, {"day": "monday", "start": "00:00", "end": "02:00"}]
    poll.call("PUT", "/people/Ben", {"timezone": "Pacific/Honolulu", "intervals": hours}, BEN)
    poll.schedule(start="2030-01-07T09:30:00Z", end="2030-01-07T10:30:00Z", repeat="weekly", until="2030-01-21")
    decline_on_page(poll, open_browser(BEN))

    poll.call("DELETE", "/slot")

    assert read_hours(poll) == [("00:30", "02:00"), ("23:00", "23:30")]


def test_whole_day_is_taken_out_by_its_date(api_request, ann):
    days, whole_day = ["2030-01-07", "2030-01-08"], {"start": "00:00", "end": "24:00"}
    poll = Poll(api_request, ann, dates=days, duration=1440, **whole_day)
    answer = {"timezone": "Asia/Tokyo", "intervals": [{"date": day, **whole_day} for day in days]}
    poll.call("PUT", "/people/Ben", answer, BEN)
    poll.schedule(start="2030-01-07T00:00:00Z", end="2030-01-08T00:00:00Z")
    decline_on_page(poll, open_browser(BEN))

    poll.call("DELETE", "/slot")

    [interval] = api_request("GET", f"/events/{poll.id}/people/Ben", BEN).json()["intervals"]
    assert interval == {"date": "2030-01-08", **whole_day, "if_needed": False}


def test_undone_decline_takes_nothing_out(poll, read_hours):
    decline_on_page(poll, open_browser(BEN))
    open_browser(BEN).post(f"{poll.path}/people", {"rejoin": "Ben"})

    poll.call("DELETE", "/slot")

    assert read_hours(poll) == [("09:00", "12:00")]


def test_deleted_answer_and_week_do_not_return(poll, root, bob):
    poll.call("DELETE", "/slot")
    poll.call("PUT", "/people/Bob", {"email": BOB}, bob)
    poll.schedule()
    decline_on_page(poll, open_browser(token=bob), "Bob")
    decline_on_page(poll, open_browser(BEN))
    open_browser(BEN).post(f"{poll.path}/people", {"rejoin": "Ben"})
    poll.call("DELETE", "/people/Ben", key=BEN)

    confirmation = open_browser(poll.key).post(f"{poll.path}/slot", {"drop": "1"})
    poll.call("DELETE", "/slot")

    assert "returns" not in read_text(confirmation)
    assert list(poll.stored.participants) == ["cleo"]


@pytest.mark.parametrize("uses_page", [False, True])
def test_organizer_removes_a_guest_who_has_declined(poll, uses_page):
    decline_on_page(poll, open_browser(BEN))
    organizer = open_browser(poll.key)

    if uses_page:
        press(organizer, press(organizer, organizer.get(poll.path), "Remove"), "Remove Ben")
    else:
        poll.call("DELETE", "/people/ben")

    assert "Ben" not in repr(poll.stored)
    assert open_browser(BEN).post(f"{poll.path}/people", {"rejoin": "Ben"}).status_code == 404


def test_nobody_else_removes_a_guest_who_has_declined(api_request, poll, bob):
    for _ in range(2):
        decline_on_page(poll, open_browser(BEN))

    statuses = [api_request("DELETE", f"/events/{poll.id}/people/Ben", secret).status_code for secret in (bob, BEN)]

    assert (statuses, list(poll.stored.absent_participants)) == ([404, 204], ["ben"])


def test_organizer_removes_an_attendee_who_has_declined_a_booking(api_request, ann, bob):
    url = f"/event/book?attendees={BOB}&start={SLOT['start']}&end={SLOT['end']}"
    path = open_browser(token=ann).post(url, {"key": "f" * 24})["Location"]
    person = f"{path.replace('event', 'events')}/people/Bob"
    api_request("DELETE", person, bob)

    assert api_request("DELETE", person, ann).status_code == 204

    assert open_browser(token=bob).post(f"{path}/people", {"rejoin": "Bob"}).status_code == 404
    assert "Bob" not in read_text(open_browser(token=ann).get(path))


def test_poll_that_is_reopened_and_deleted_leaves_an_empty_feed(api_request, poll):
    poll.call("DELETE", "/slot")

    poll.call("DELETE", "")

    feed, page = api_request("GET", f"/events/{poll.id}?format=ics", None), open_browser().get(poll.path)
    assert (feed.status_code, "BEGIN:VCALENDAR" in feed.text, "VEVENT" in feed.text) == (200, True, False)
    assert (page.status_code, "was canceled" in page.text, "Lunch" in feed.text + page.text) == (404, False, False)
