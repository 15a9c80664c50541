"""Subscribers keep what they have if a feed returns 404, so the feed of a canceled meeting is empty instead."""

import pytest
from django_redis import get_redis_connection
from icalendar import Calendar

from tests.support.pages.page_polls import Poll
from tests.support.system import commands
from user_service.store import keys


@pytest.fixture
def poll(api_request, ann):
    return Poll(api_request, ann, place="Room 5")


@pytest.fixture
def get_feed(api_request, poll):
    return lambda **headers: api_request("GET", f"/events/{poll.id}?format=ics&language=de", **headers)


def test_feed_of_a_deleted_poll_loses_its_meeting(api_request, poll, get_feed):
    poll.schedule()
    etag = get_feed()["ETag"]

    poll.call("DELETE", "")

    feed = get_feed(**{"If-None-Match": etag})
    assert feed.status_code == 200
    calendar = Calendar.from_ical(feed.content)
    assert (calendar.events, calendar["X-WR-CALNAME"]) == ([], "Lunch")
    assert get_feed(**{"If-None-Match": feed["ETag"]}).status_code == 304
    assert api_request("GET", f"/events/{poll.id}").status_code == 404


@pytest.mark.parametrize("by_operator", [False, True])
def test_feed_omits_a_title_that_the_page_omits(poll, get_feed, by_operator):
    poll.schedule()
    if by_operator:
        assert commands.call("delete_event", poll.id, "--yes").code == 0
    else:
        poll.call("PATCH", "", {"title": "Lunch with Ben"})
        poll.call("DELETE", "")

    assert Calendar.from_ical(get_feed().content)["X-WR-CALNAME"] == "W2Meet"


def test_feed_ends_with_the_record_of_the_canceled_meeting(poll, get_feed):
    poll.schedule()
    poll.call("DELETE", "")

    assert get_redis_connection().expire(keys.canceled_meeting(poll.id), 0)

    assert get_feed().status_code == 404


def test_unscheduled_poll_leaves_an_empty_feed_that_expires(poll, get_feed):
    poll.call("DELETE", "")

    assert (get_feed().status_code, "VEVENT" in get_feed().text) == (200, False)
    assert get_redis_connection().ttl(keys.canceled_meeting(poll.id)) > 0
