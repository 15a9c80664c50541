"""A schedule that a client sends again: as a retry, with outdated skipped dates, or with a slip in the month."""

from datetime import UTC, datetime

import pytest
import time_machine

from tests.support.api.problems import assert_problem
from tests.support.meetings.events import ANN, BEN, MONDAY, hour


def weekly(day, *skipped, **fields):
    """Return a series that starts on this day of 2030, and skips days of January."""
    slot = {"start": f"2030-{day}T10:00:00Z", "end": f"2030-{day}T11:00:00Z"}
    return slot | {"repeat": "weekly", "until": "2030-03-31", "skipped": [f"2030-01-{day}" for day in skipped]} | fields


@pytest.fixture(params=["booking", "poll"])
def schedule(request, api_request, book, create_event):
    """Return a function that sends the schedule of one meeting, and returns the response."""
    if request.param == "booking":
        return lambda body: book("seminar", body, ANN, timezone="UTC")
    poll = create_event(dates=None, weekdays=["monday", "tuesday"], start="09:00", end="18:00", timezone="UTC")
    assert api_request("PUT", f"{poll.path}/people/Ann", {"email": ANN}).status_code == 201
    return lambda body: api_request("PUT", f"{poll.path}/slot", body | {"if_free": False}, poll.key)


def test_retry_of_a_saved_booking_succeeds_despite_a_new_absence(api_request, book):
    saved = book("one", hour(10), ANN, BEN)
    api_request("PUT", f"/users/{ANN}/overrides/2030-01-07", {"intervals": []})

    retried, moved = book("one", hour(10), ANN, BEN), book("one", hour(11), ANN, BEN)

    assert (retried.status_code, retried.get("ETag")) == (200, saved["ETag"])
    assert_problem(moved, 409, f"{ANN} is not free at this time. The existing booking is unchanged.")


@pytest.mark.parametrize("meanwhile", ["absence", "meeting in the buffer", "decline"])
def test_retry_of_a_scheduled_poll_succeeds(api_request, book, create_event, meanwhile):
    poll = create_event(**MONDAY)
    key = api_request("PUT", f"{poll.path}/people/Ann", {"email": ANN}).json()["key"]
    body = hour(10) | {"if_free": ["Ann"], "buffer": 15}
    assert api_request("PUT", f"{poll.path}/slot", body, poll.key).status_code == 200
    changes = {
        "absence": lambda: api_request("PUT", f"/users/{ANN}/overrides/2030-01-07", {"intervals": []}),
        "meeting in the buffer": lambda: book("next", hour(11), ANN),
        "decline": lambda: api_request("DELETE", f"{poll.path}/people/Ann", key=key),
    }
    assert changes[meanwhile]().status_code < 300

    assert api_request("PUT", f"{poll.path}/slot", body, poll.key).status_code == 200


def test_skipped_date_of_the_former_weekday_is_rejected(schedule, api_request):
    schedule(weekly("01-07", 14))

    rejected = schedule(weekly("01-08", 14))

    remedy = "Skip 2030-01-15 instead, or remove 2030-01-14 to meet then."
    assert_problem(rejected, 400, f"skipped: 2030-01-14 is no longer a date of the series. {remedy}")
    [meeting] = api_request("GET", f"/users/{ANN}/meetings").json()["results"]
    assert meeting["start"].startswith("2030-01-07")


@pytest.mark.parametrize(
    "body",
    [weekly("01-08", 15), weekly("01-08", 14, 15), weekly("01-08", 16), weekly("01-22", 14), weekly("01-08")],
    ids=["moved along", "both dates", "never stored", "before the start", "removed"],
)
def test_other_dates_outside_the_series_are_accepted_also_in_a_retry(schedule, body):
    schedule(weekly("01-07", 14))

    assert [schedule(body).status_code for _ in range(2)] == [200, 200]


@time_machine.travel(datetime(2030, 1, 20, tzinfo=UTC))
def test_upcoming_booking_cannot_move_into_the_past(api_request, book):
    book("one", {"start": "2030-02-07T10:00:00Z", "end": "2030-02-07T11:00:00Z"})

    assert_problem(book("one", hour(10)), 400, "end: This time has passed.")
    assert api_request("GET", "/bookings/one").json()["start"] == "2030-02-07T10:00:00Z"
    assert book("one", {"start": "2030-01-19T23:45:00Z", "end": "2030-01-20T00:45:00Z"}).status_code == 200


def test_series_can_start_in_the_past_only_once_it_has_begun(schedule):
    with time_machine.travel(datetime(2030, 1, 20, tzinfo=UTC)):
        schedule(weekly("02-04"))
        assert_problem(schedule(weekly("01-07")), 400, "end: This time has passed.")
    with time_machine.travel(datetime(2030, 2, 6, tzinfo=UTC)):
        assert schedule(weekly("02-05")).status_code == 200
