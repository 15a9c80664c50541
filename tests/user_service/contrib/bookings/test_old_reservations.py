"""Reservations that are over 30 days past move to the user's history, where lists still find them."""

import tracemalloc
from datetime import UTC, datetime, timedelta

import pytest
from django_redis import get_redis_connection

from common.clock import current_minute
from tests.benchmarks.office_data import store_bookings
from tests.support.meetings.events import ANN, BEN, MONDAY, RED, hour
from tests.support.system.commands import call
from user_service.contrib.calendars import store as calendar_store
from user_service.contrib.calendars.models import RESERVATIONS_CALENDAR
from user_service.contrib.meetings.identifiers import derive_booking_event_id
from user_service.contrib.meetings.services.history import build_calendar
from user_service.contrib.meetings.services.reserved_time import get_reserved_starts
from user_service.contrib.meetings.tasks import apply_booking_days, release_orphaned
from user_service.store import keys, users

END = datetime(2030, 1, 7, 10, tzinfo=UTC)  # of `hour(9)`
EXAM, COURSE = map(derive_booking_event_id, ["exam", "course"])
WEEKLY = {"repeat": "weekly", "until": "2030-04-29"}  # 17 Mondays


def after(days):
    start = END + timedelta(days=days, hours=4)
    return {"start": start.isoformat(), "end": (start + timedelta(hours=1)).isoformat()}


@pytest.fixture
def book_later(book, time_machine):
    """Return a function that lets days pass after END, and then books Ann, which rewrites her reservations."""

    def book_later(days):
        time_machine.move_to(END + timedelta(days=days))
        assert book(f"after-{days}", after(days), ANN).status_code == 201

    return book_later


def count(event_id, email=ANN):
    """Return how many reservations of an event are in the user's calendar, and how many in the history."""
    calendar = calendar_store.get_reservations_calendars([email]).get(email)
    parts = calendar.reservations if calendar else {}, calendar_store.get_history(email)
    return tuple(sum(key.startswith(event_id) for key in part) for part in parts)


def list_ids(api_request, email=ANN):
    page = api_request("GET", f"/bookings?attendees={email}&start=2030-01-07&end=2030-01-08").json()
    return [item["id"] for item in page["results"]]


def store_like_2_2(slots):
    """Write Ann's reservations without touching her history."""
    calendar_store.change_calendars([ANN], RESERVATIONS_CALENDAR, lambda *_: build_calendar(slots, 0))


def measure_peak_bytes(function):
    tracemalloc.start()
    try:
        function()
        return tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()


def run_worker():
    assert call("run_worker", "--once").code == 0


def test_booking_moves_the_old_reservations_of_its_attendees(book, book_later, api_request):
    book("exam", hour(9))
    book("course", hour(12), ANN, **WEEKLY)

    book_later(29)
    assert (count(EXAM), count(COURSE)) == ((1, 0), (17, 0))
    book_later(40)

    assert (count(EXAM), count(COURSE)) == ((0, 1), (15, 2))
    assert list_ids(api_request) == ["exam", "course"]
    assert len(get_reserved_starts([ANN], 0, 1 << 40)[COURSE]) == 17


def test_present_bookings_and_lists_do_not_read_the_history(book, book_later, api_request):
    book("exam", hour(9))
    book_later(40)
    redis = get_redis_connection()
    [field] = set(redis.hkeys(keys.sync_cache(ANN))) - {RESERVATIONS_CALENDAR.encode()}
    redis.hset(keys.sync_cache(ANN), field, "damaged")

    assert book("checkup", after(41), ANN).status_code == 201
    assert book("checkup", after(42), ANN).status_code == 200
    assert book("forced", after(42), ANN, if_free=False).status_code == 201
    assert api_request("DELETE", "/bookings/checkup").status_code == 204
    assert len(api_request("GET", "/bookings?start=2030-02-01").json()["results"]) == 2


def test_change_of_an_old_booking_changes_the_history(book, book_later, api_request):
    book("exam", hour(9), ANN)
    book_later(40)

    book("exam", hour(9), BEN)
    assert (count(EXAM), count(EXAM, BEN)) == ((0, 0), (0, 1))
    book("exam", after(41), BEN)
    assert (count(EXAM, BEN), list_ids(api_request, BEN)) == ((1, 0), [])


def test_deleting_the_last_old_booking_leaves_nothing(book, time_machine, api_request):
    book("exam", hour(9))
    time_machine.move_to(END + timedelta(days=31))
    run_worker()
    assert (count(EXAM), list_ids(api_request)) == ((0, 1), ["exam"])

    api_request("DELETE", "/bookings/exam")

    assert not get_redis_connection().exists(keys.sync_cache(ANN), keys.calendars(ANN))


def test_expired_poll_is_not_reported_as_an_unlisted_meeting(book_later, create_event, join, api_request):
    poll = create_event(**MONDAY)
    join(poll, "Ann", is_new=False)
    api_request("PUT", f"{poll.path}/slot", hour(9), poll.key)

    book_later(40)

    assert not api_request("GET", f"/bookings?attendees={ANN}&start=2030-01-07").json()["unlisted"]


def test_history_follows_a_new_email_and_is_deleted_with_its_user(book, book_later, api_request):
    book("exam", hour(9), ANN, BEN)
    book_later(40)

    assert call("change_email", ANN, "a@example.org").code == 0
    assert list_ids(api_request, "a@example.org") == ["exam"]
    assert call("delete_user", "a@example.org", "--yes").code == 0

    assert get_redis_connection().keys("kept:*") == [keys.sync_cache(BEN).encode()]


def test_worker_restores_all_old_reservations_of_a_user_in_one_write(book, book_later, api_request):
    for start in (9, 10, 11):
        book(f"exam-{start}", hour(start))
    book_later(40)
    get_redis_connection().delete(keys.sync_cache(ANN), keys.calendars(ANN))
    before, _ = calendar_store.get_user_calendars(ANN)

    run_worker()

    user, _ = calendar_store.get_user_calendars(ANN)
    assert list_ids(api_request) == ["exam-9", "exam-10", "exam-11"]
    assert user.sync_status["change"] == before.sync_status["change"] + 1


def test_worker_removes_from_the_history_what_2_2_has_deleted(book, book_later):
    book("exam", hour(9))
    book_later(40)
    get_redis_connection().delete(keys.event(EXAM))

    run_worker()

    assert count(EXAM) == (0, 0)


def test_worker_removes_from_the_history_the_dates_that_2_2_has_dropped(book, book_later):
    book("course", hour(12), ANN, repeat="weekly", until="2030-01-07")
    book_later(60)
    start, end = first = calendar_store.get_history(ANN)[COURSE]
    stale = {COURSE: first, f"{COURSE}1": (start, end + 60), f"{COURSE}2": (start + 10_080, end + 10_080)}
    for key in (f"{COURSE}1", f"{COURSE}2"):
        calendar = build_calendar({COURSE: first}, 0).with_history({COURSE: first, key: stale[key]})
        calendar_store.change_calendars([ANN], RESERVATIONS_CALENDAR, lambda *_, stored=calendar: stored)

        apply_booking_days(lambda: True)

        assert calendar_store.get_history(ANN) == {COURSE: first}


@pytest.mark.long
def test_deletion_reaches_more_bookings_than_fit_in_a_batch(book, api_request):
    for day in range(120):
        book(f"visit-{day}", after(day), ANN, *([BEN] if day % 2 else []))

    assert api_request("DELETE", f"/users/{ANN}").status_code == 204

    redis = get_redis_connection()
    stored = [b"".join(redis.hvals(key)) for key in redis.keys(keys.EVENT_PATTERN)]
    assert len(stored) == 60
    assert not any(ANN.encode() in fields for fields in stored)


def test_earlier_part_takes_over_the_old_reservations_of_its_series(book, book_later, api_request):
    book("course", hour(12), ANN, **WEEKLY)
    book_later(60)

    [part] = book("course", hour(12), BEN, **WEEKLY).json()["earlier_parts"]

    part_id = derive_booking_event_id(part)
    assert (count(part_id), count(COURSE), count(COURSE, BEN)) == ((4, 5), (0, 0), (8, 0))
    assert api_request("DELETE", f"/bookings/{part}").status_code == 204
    assert count(part_id) == (0, 0)


def test_canceled_booking_leaves_the_history_also_if_2_2_has_restored_it(book, book_later, api_request):
    book("exam", hour(9), ANN)
    book_later(40)
    store_like_2_2(calendar_store.get_reservations_calendars([ANN])[ANN].reservations | calendar_store.get_history(ANN))

    api_request("DELETE", "/bookings/exam")

    assert count(EXAM) == (0, 0)


def test_worker_restores_dates_from_the_middle_of_a_series(book, book_later, time_machine):
    book("course", hour(9), ANN, **WEEKLY)
    book_later(40)
    time_machine.move_to(END + timedelta(days=65))
    stored = calendar_store.get_reservations_calendars([ANN])[ANN].reservations
    store_like_2_2({key: slot for key, slot in stored.items() if key not in (f"{COURSE}2", f"{COURSE}3")})

    assert call("run_worker", "--once").code == 0

    assert sum(count(COURSE)) == 17


@pytest.mark.long
def test_memory_of_the_repair_does_not_grow_with_the_meetings_of_all_users(book, create_user, time_machine):
    emails = [f"pupil{number}@example.org" for number in range(40)]
    for email in emails:
        create_user(email)

    def measure_peak(attendees):
        time_machine.move_to(END - timedelta(days=1))
        for start in range(9, 13):
            book(f"{attendees[0]}-{start}", hour(start), *attendees, repeat="weekly", until="2030-12-30", if_free=False)
        time_machine.move_to(END + timedelta(days=390))
        apply_booking_days(lambda: True)  # moves them to the history
        return measure_peak_bytes(lambda: apply_booking_days(lambda: True))

    few_bytes = measure_peak(emails[:4])
    all_bytes = measure_peak(emails[4:])

    assert len(calendar_store.get_history(emails[-1])) == 4 * 52
    assert all_bytes - few_bytes < 36 * 4 * 52 * 50  # the meetings themselves take over 100 bytes each


@pytest.mark.long
def test_search_for_orphaned_reservations_does_not_keep_all_upcoming_bookings_in_memory():
    start, emails = current_minute() + 60, [f"room{number}@example.org" for number in range(25)]
    store_bookings([((start + number, start + number + 1), [emails[number % 25]]) for number in range(2500)])
    page = list(map(users.get, emails))

    few_bytes = measure_peak_bytes(lambda: release_orphaned(page[:10]))

    assert measure_peak_bytes(lambda: release_orphaned(page)) < 1.7 * few_bytes


def test_damaged_booking_does_not_stop_the_repair_of_others(book, time_machine):
    book("exam", hour(9), ANN, RED)
    book("course", hour(12), ANN, BEN)
    get_redis_connection().hset(keys.event(EXAM), "event", "{}")
    time_machine.move_to(END + timedelta(days=40))

    apply_booking_days(lambda: True)

    assert count(COURSE, BEN) == count(COURSE, ANN) == (0, 1)
