"""Past bookings stay for BOOKING_DAYS. Redis ignores the tests' clock, so they read its time of expiry."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest
from django_redis import get_redis_connection

from tests.support.meetings.events import ANN, BEN, MONDAY, hour
from tests.support.system.commands import call, call_json
from user_service.contrib.meetings import store
from user_service.contrib.meetings.identifiers import derive_booking_event_id
from user_service.contrib.meetings.services.reserved_time import get_reserved_events
from user_service.store import keys

END = datetime(2030, 1, 7, 10, tzinfo=UTC)  # of `hour(9)`
WEEKLY = {"repeat": "weekly", "until": "2030-04-29"}


@pytest.fixture
def book_later(book, time_machine):
    """Return a function that lets days pass after END, and then books Ann, which rewrites her reservations."""

    def book_later(days):
        now = END + timedelta(days=days)
        time_machine.move_to(now)
        slot = {"start": (now + timedelta(hours=3)).isoformat(), "end": (now + timedelta(hours=4)).isoformat()}
        assert book(f"after-{days}", slot, ANN).status_code == 201

    return book_later


@pytest.fixture
def list_first_day(api_request):
    def list_first_day():
        page = api_request("GET", f"/bookings?attendees={ANN}&start=2030-01-07&end=2030-01-08").json()
        return [item["id"] for item in page["results"]]

    return list_first_day


def get_days_kept(event_id):
    expiry = datetime.fromtimestamp(get_redis_connection().expiretime(keys.event(event_id)), UTC)
    return (expiry - END).days


def without_stored_id(aggregate):
    """Make an edit that is written, but does not count as a change."""
    return aggregate.with_event(replace(aggregate.event, origin=replace(aggregate.event.origin, booking_id=None)))


def run_worker():
    assert call("run_worker", "--once").code == 0


def test_booking_is_listed_for_400_days(book, book_later, list_first_day, api_request):
    book("exam", hour(9))
    assert get_days_kept(derive_booking_event_id("exam")) == 400

    book_later(399)

    assert list_first_day() == ["exam"]
    assert api_request("GET", f"/users/{ANN}/meetings?start=2030-01-07").json()["results"][0]["booking"] == "exam"
    assert len(call_json("list_meetings", ANN, "--from", "2030-01-07", "--to", "2030-01-07")["results"]) == 1
    book_later(401)
    assert list_first_day() == []


def test_old_booking_can_be_corrected_and_canceled_without_emails(
    book, book_later, list_first_day, api_request, send_emails
):
    book("exam", hour(9), invite=[ANN])
    assert send_emails() == [(ANN, "REQUEST")]
    book_later(100)
    get_redis_connection().delete(keys.delivery_log(derive_booking_event_id("exam")))  # it has expired by now

    assert book("exam", hour(9), invite=[ANN], title="Oral exam").status_code == 200
    assert (list_first_day(), send_emails()) == (["exam"], [])
    assert api_request("DELETE", "/bookings/exam").status_code == 204
    assert (len(get_reserved_events([ANN], 0, 1 << 40)), send_emails()) == (1, [])


def test_poll_is_still_kept_for_30_days(book_later, create_event, join, api_request):
    poll = create_event(**MONDAY)
    join(poll, "Ann", is_new=False)
    api_request("PUT", f"{poll.path}/slot", hour(9), poll.key)
    poll_id = poll.path.rpartition("/")[2]

    book_later(31)
    run_worker()

    assert get_days_kept(poll_id) == 30
    assert poll_id not in get_reserved_events([ANN], 0, 1 << 40)


@pytest.mark.parametrize(("before", "after"), [(30, 400), (400, 60)])
def test_worker_extends_stored_bookings_and_never_shortens_them(book, settings, before, after):
    settings.BOOKING_DAYS = before
    book("exam", hour(9))
    event_id = derive_booking_event_id("exam")
    stored = store.get(event_id)
    get_redis_connection().hset(keys.event(derive_booking_event_id("damaged")), "event", "{")
    settings.BOOKING_DAYS = after

    run_worker()

    assert (get_days_kept(event_id), store.get(event_id)) == (400, stored)


def test_archive_survives_a_forgotten_setting(book, settings, time_machine, api_request):
    now = datetime.now(UTC)
    start = (now - timedelta(days=500)).replace(minute=0, second=0, microsecond=0)
    slot = {"start": start.isoformat(), "end": (start + timedelta(hours=1)).isoformat()}
    settings.BOOKING_DAYS = 3650
    time_machine.move_to(start - timedelta(days=1))
    assert book("exam", slot).status_code == 201
    time_machine.move_to(now)

    settings.BOOKING_DAYS = 400
    run_worker()
    store.update(derive_booking_event_id("exam"), without_stored_id)
    assert book("exam", slot).status_code == 200
    settings.BOOKING_DAYS = 3650
    run_worker()

    page = api_request("GET", f"/bookings?attendees={ANN}&start={start.date()}&timezone=UTC").json()
    assert [item["id"] for item in page["results"]] == ["exam"]


def test_write_that_changes_nothing_does_not_shorten_the_life_of_a_booking(book, settings):
    settings.BOOKING_DAYS = 3650
    book("exam", hour(9))
    event_id = derive_booking_event_id("exam")
    settings.BOOKING_DAYS = 400

    store.update(event_id, without_stored_id)
    assert book("exam", hour(9)).status_code == 200

    assert get_days_kept(event_id) == 3650


def test_worker_restores_the_reservations_that_a_shorter_period_has_dropped(book, book_later, list_first_day, settings):
    book("exam", hour(9))  # before a rollback
    settings.BOOKING_DAYS = 30
    book("course", hour(12), ANN, BEN, **WEEKLY)
    book_later(60)
    assert list_first_day() == []
    settings.BOOKING_DAYS = 400

    run_worker()

    assert list_first_day() == ["exam", "course"]
    record = get_redis_connection().get(keys.user(ANN))
    run_worker()
    assert get_redis_connection().get(keys.user(ANN)) == record
