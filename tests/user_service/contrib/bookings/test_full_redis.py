"""A full Redis accepts deletions. They must free the time that was reserved."""

from contextlib import contextmanager

import django_redis

from tests.support.api.problems import assert_problem
from tests.support.meetings.events import ANN, MONDAY, hour


@contextmanager
def full_redis():
    redis = django_redis.get_redis_connection()
    redis.config_set("maxmemory", 1)
    try:
        yield
    finally:
        redis.config_set("maxmemory", 0)


def test_canceled_booking_frees_its_time(api_request, book, busy_hours):
    book("1", hour(10))
    book("2", hour(14))

    with full_redis():
        assert api_request("DELETE", "/bookings/1").status_code == 204

    assert busy_hours(ANN) == ["14-15"]


def test_decline_and_deleted_poll_free_their_time(api_request, create_event, join, busy_hours):
    poll = create_event(**MONDAY)
    ann, ben = join(poll, "Ann"), join(poll, "Ben")
    api_request("PUT", f"{poll.path}/slot", hour(10), poll.key)

    with full_redis():
        assert api_request("DELETE", f"{poll.path}/people/Ann", key=poll.key).status_code == 204
        assert (busy_hours(ann), busy_hours(ben)) == ([], ["10-11"])
        assert api_request("DELETE", poll.path, key=poll.key).status_code == 204
        assert busy_hours(ben) == []


def test_new_booking_is_rejected_and_holds_nothing(book, busy_hours):
    with full_redis():
        rejected = book("1", hour(10))

    assert_problem(rejected, 503, "Redis is full")
    assert busy_hours(ANN) == []
