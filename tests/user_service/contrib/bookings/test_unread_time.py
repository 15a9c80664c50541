"""Bookings and polls take no time that W2Meet has not read of an attendee's calendar."""

import pytest
import time_machine

from tests.support.api.problems import assert_problem
from tests.support.calendars.calendar_api import WORK, calendar, put, sync_due
from tests.support.calendars.unread_time import CUT_OFF
from tests.support.meetings.events import ANN, BEN, MONDAY, hour
from tests.support.scheduling.reference_model import minute


@pytest.fixture
def break_calendar(client):
    return lambda: put(client, WORK, CUT_OFF)


def test_unread_time_is_booked_only_without_if_free(book, break_calendar):
    break_calendar()

    rejected = book("1", hour(10))

    detail = f"{ANN} is not free at this time. A calendar of {ANN} has not been read, so none of their time is free."
    assert_problem(rejected, 409, detail, code="not-free")
    assert rejected.json()["people"] == [ANN]
    assert book("1", hour(10), if_free=False).status_code == 201


def test_unread_time_is_no_conflict_for_a_booking_that_she_has(book, break_calendar):
    book("1", hour(10, 12))
    book("2", hour(14), BEN)
    break_calendar()

    assert book("1", hour(10, 12)).status_code == 200
    assert book("1", hour(10, 11), buffer=15).status_code == 200
    assert book("1", hour(10, 12)).status_code == 409
    assert book("2", hour(14), ANN, BEN).status_code == 409


def test_query_that_ignores_her_booking_has_only_its_time_free(api_request, book, break_calendar):
    book("1", hour(10))
    break_calendar()
    start, end = minute("2030-01-07T10:00Z"), minute("2030-01-07T11:00Z")

    query = {"emails": [ANN], "start": start - 60, "end": end + 60, "booking": "1"}
    busy = api_request("POST", "/users/availability/query", query).json()["busy"]

    assert busy == {ANN: [[start - 60, start], [end, end + 60]]}


def test_poll_is_scheduled_in_unread_time_only_without_her(api_request, create_event, join, break_calendar):
    poll = create_event(**MONDAY)
    join(poll, "Ann")
    join(poll, "Ben")
    break_calendar()

    rejected = api_request("PUT", f"{poll.path}/slot", hour(10) | {"if_free": True}, poll.key)

    detail = "Ann is not free at this time. Someone’s calendar isn’t fully synced."
    assert_problem(rejected, 409, detail, code="not-free")
    assert api_request("PUT", f"{poll.path}/slot", hour(10) | {"if_free": ["Ben"]}, poll.key).status_code == 200


def test_conflict_in_a_poll_does_not_tell_whose_calendar_is_unread(api_request, create_event, join, break_calendar):
    poll = create_event(**MONDAY)
    join(poll, "Ann")
    join(poll, "Ben")
    api_request("PUT", f"/users/{BEN}/overrides/2030-01-07", {"intervals": []})
    break_calendar()

    rejected = api_request("PUT", f"{poll.path}/slot", hour(10) | {"if_free": ["Ben"]}, poll.key)

    assert rejected.json()["detail"].startswith("Ben is not free at this time. Someone’s calendar")


@pytest.mark.parametrize(("fields", "time"), [({}, "00:00"), ({"timezone": "Asia/Tokyo"}, "09:00")])
def test_conflict_says_how_far_a_calendar_has_been_read(client, book, fields, time):
    with time_machine.travel("2028-01-04T12:00Z"):
        put(client, WORK, calendar())
        sync_due()

        detail = book("1", hour(10), **fields).json()["detail"]

    assert f"A calendar of {ANN} has only been read until Sun 6 Jan 2030, {time}, " in detail


def test_conflict_does_not_mention_the_calendar_of_an_attendee_who_is_free(client, book):
    book("1", hour(10), ANN)
    book("2", hour(10), BEN)
    put(client, WORK, CUT_OFF)

    assert "calendar" not in book("1", hour(10), ANN, BEN).json()["detail"]
