"""A poll's page says that its time was canceled, or which time it had before. That was Monday at 9:00 UTC."""

import json
import re

import pytest
from django_redis import get_redis_connection

from tests.support.meetings.reserved_time import SERIES, at
from tests.support.pages.page_polls import BEN, Poll, open_browser, read_text
from user_service.contrib.meetings.store.hashes import EVENT_FIELD
from user_service.store import keys

CANCELED = "The scheduled time was canceled."
NINE = "Mon 7 Jan, 09:00 to 10:00"


@pytest.fixture(autouse=True)
def new_year(time_machine):
    time_machine.move_to("2030-01-01T00:00:00Z")


@pytest.fixture
def poll(api_request, ann):
    poll = Poll(api_request, ann, weekdays=["monday"])
    poll.schedule()
    return poll


def read_page(poll, key="", query=""):
    return read_text(open_browser(key).get(poll.path + query))


@pytest.mark.quick
def test_everyone_sees_a_cancellation_and_the_organizer_can_pass_it_on(poll):
    poll.call("DELETE", "/slot")

    for key in ("", BEN, poll.key):
        assert f"{CANCELED} Previously: {NINE} (UTC)" in read_page(poll, key)
        assert ("Tell everyone" in read_page(poll, key)) == (key == poll.key)
    page = open_browser(poll.key).get(poll.path, {"timezone": "Asia/Tokyo"})
    assert "18:00 to 19:00 (Asia/Tokyo)" in read_text(page)
    assert f'data-tell="Lunch: {CANCELED} Previously: {NINE} (UTC)"' in page.text


def test_cancellation_outlasts_changes_and_its_own_time(poll, time_machine):
    for _ in range(2):
        poll.call("DELETE", "/slot")
    poll.call("PATCH", "", {"title": "Brunch", "end": "13:00"})
    poll.answer("Dan", "d" * 24)
    time_machine.move_to("2030-01-08T00:00:00Z")

    assert CANCELED in read_page(poll)


@pytest.mark.parametrize("is_reopened", [False, True])
def test_former_time_is_shown_until_it_has_passed(poll, time_machine, is_reopened):
    if is_reopened:
        poll.call("DELETE", "/slot")
    poll.schedule(**at("09:00", "10:00", "01-14"))
    poll.schedule(**at("09:00", "11:00", "01-14"))

    time_machine.move_to("2030-01-07T09:59:00Z")
    assert f"Previously: {NINE}" in read_page(poll)
    assert CANCELED not in read_page(poll)
    time_machine.move_to("2030-01-07T10:00:00Z")
    assert "Previously" not in read_page(poll)


@pytest.mark.parametrize("schedule", [{}, at("09:00", "11:00"), SERIES], ids=["same", "longer", "series"])
@pytest.mark.parametrize("is_reopened", [False, True])
def test_time_that_keeps_its_start_has_no_former_one(poll, schedule, is_reopened):
    if is_reopened:
        poll.call("DELETE", "/slot")

    poll.schedule(**schedule)

    assert "Previously" not in read_page(poll)


def test_series_names_its_next_meeting_but_no_skipped_one(poll, time_machine):
    poll.schedule(**SERIES)
    open_browser(poll.key).post(f"{poll.path}/slot", {"skip": "2030-01-14"})
    assert "Previously" not in read_page(poll)
    time_machine.move_to("2030-01-08T00:00:00Z")

    poll.call("DELETE", "/slot")

    assert f"{CANCELED} Previously: Mon 21 Jan" in read_page(poll)


def test_reopening_after_the_meeting_cancels_nothing(poll, time_machine):
    poll.schedule(**at("10:00", "11:00"))
    time_machine.move_to("2030-01-08T00:00:00Z")

    poll.call("DELETE", "/slot")

    assert CANCELED not in read_page(poll)


def test_whole_day_keeps_its_date_in_every_time_zone(api_request, ann):
    poll = Poll(api_request, ann, duration=1440, start="00:00", end="24:00")
    poll.schedule(start="2030-01-07T00:00:00Z", end="2030-01-08T00:00:00Z")
    poll.call("DELETE", "/slot")

    poll.call("PATCH", "", {"timezone": "Asia/Tokyo"})

    notice = re.search(
        r"Previously: (.*?)\s*</p>", open_browser().get(poll.path, {"timezone": "Pacific/Honolulu"}).text
    )
    assert notice[1] == "Mon 7 Jan"


def test_canceled_series_names_its_repetition(poll):
    poll.schedule(**SERIES)

    poll.call("DELETE", "/slot")

    assert f"{CANCELED} Previously: {NINE}, every week (UTC)" in read_page(poll)


@pytest.mark.parametrize("schedule", [{}, SERIES | {"repeat": "fortnightly"}], ids=["single", "fortnightly"])
@pytest.mark.parametrize("is_reopened", [False, True])
def test_series_that_loses_its_repetition_is_a_former_time(poll, schedule, is_reopened):
    poll.schedule(**SERIES)
    if is_reopened:
        poll.call("DELETE", "/slot")

    poll.schedule(**schedule)
    assert f"Previously: {NINE}, every week (UTC)" in read_page(poll)

    poll.schedule(**SERIES)
    assert "every week (UTC)" not in read_page(poll)


def test_repetition_does_not_apply_to_a_former_time_that_another_release_has_stored(poll):
    poll.schedule(**SERIES)
    poll.call("DELETE", "/slot")
    redis, key = get_redis_connection(), keys.event(poll.id)
    stored = json.loads(redis.hget(key, EVENT_FIELD))

    stored["former_slot"] = [minute + 60 for minute in stored["former_slot"]]
    redis.hset(key, EVENT_FIELD, json.dumps(stored))

    assert "Previously: Mon 7 Jan, 10:00 to 11:00 (UTC)" in read_page(poll)
