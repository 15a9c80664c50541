"""Bob is free on Mondays, and answers a poll on weekdays with his week. That answer reaches only so far ahead."""

from datetime import date, timedelta

import pytest

from tests.support.access.tokens import BOB
from tests.support.pages.page_polls import Poll, open_browser, read_text, save
from user_service.contrib.calendars.models import DAYS_AHEAD

pytestmark = pytest.mark.quick

TODAY = date(2030, 1, 1)
LIMIT = TODAY + timedelta(days=DAYS_AHEAD)
LATE_MONDAY = LIMIT + timedelta(days=7 - LIMIT.weekday())
MESSAGE = f"Choose a last date before {LIMIT}."


def weekly(first, last):
    return {"start": f"{first}T09:00:00Z", "end": f"{first}T10:00:00Z", "repeat": "weekly", "until": str(last)}


@pytest.fixture
def poll(api_request, ann, bob, time_machine):
    time_machine.move_to(f"{TODAY}T12:00:00Z")
    return Poll(api_request, ann, weekdays=["monday"])


@pytest.fixture
def answer(poll, create_token):
    poll.call("PUT", "/people/Bob", {"email": BOB}, create_token(BOB))


@pytest.mark.usefixtures("answer")
def test_year_that_starts_in_three_weeks_is_reserved_in_full(poll):
    poll.schedule(**weekly("2030-01-21", "2031-01-20"))

    bob = poll.stored.get_participant("Bob")
    assert len(poll.stored.slots_for_user(BOB, bob.user_id, "UTC")) == 53


@pytest.mark.usefixtures("answer")
@pytest.mark.parametrize("min_attendees", [None, 1], ids=["needed", "not needed"])
def test_series_beyond_the_limit_is_rejected_with_that_date(api_request, poll, min_attendees):
    poll.call("PATCH", "", {"min_attendees": min_attendees})
    series = weekly(LATE_MONDAY - timedelta(weeks=4), LATE_MONDAY)

    rejected = api_request("PUT", f"/events/{poll.id}/slot", poll.key, series)

    assert (rejected.status_code, poll.stored.event.slot) == (400, None)
    assert [(error["field"], error["code"]) for error in rejected.json()["errors"]] == [("until", "too_far")]
    assert MESSAGE in rejected.text


@pytest.mark.usefixtures("answer")
def test_series_that_was_forced_beyond_the_limit_can_be_sent_again_or_shortened(poll):
    first = LATE_MONDAY - timedelta(weeks=4)
    poll.schedule_anyway(**weekly(first, LATE_MONDAY + timedelta(weeks=1)))

    poll.schedule(**weekly(first, LATE_MONDAY + timedelta(weeks=1)))
    poll.schedule(**weekly(first, LATE_MONDAY))

    assert len(poll.stored.event.meetings) == 5


def test_marked_hours_have_no_limit(poll, create_token):
    save(open_browser(token=create_token(BOB)), poll.path, free="monday.09")

    poll.schedule(**weekly(LATE_MONDAY, LATE_MONDAY))

    assert poll.stored.event.slot


@pytest.mark.usefixtures("answer")
def test_page_names_the_limit_in_place_of_suggestions_and_for_a_typed_time(poll, settings):
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": "http://localhost:8003"}
    browser = open_browser(poll.key)
    fields = {"repeat": "weekly", "first": LATE_MONDAY - timedelta(weeks=4), "until": LATE_MONDAY}
    typed = {"begin": f"{LATE_MONDAY}T09:00", "timezone": "UTC", "slot": ""}

    assert MESSAGE in browser.get(poll.path, fields).context["group_queries"].best_times.error
    assert MESSAGE in read_text(browser.post(f"{poll.path}/slot", typed))
