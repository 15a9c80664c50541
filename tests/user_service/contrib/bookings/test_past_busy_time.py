"""Past meetings stay busy time, whatever their user books afterwards."""

from datetime import UTC, datetime, timedelta

import pytest
from django_redis import get_redis_connection

from common.domain.timezones import DAY_MINUTES, to_epoch_minutes
from tests.support.meetings.events import ANN, BEN, hour
from tests.support.system.commands import call_json
from user_service.access.models import get_administrator
from user_service.contrib.calendars import store as calendar_store
from user_service.contrib.calendars.models import RESERVATIONS_CALENDAR, Calendar
from user_service.contrib.meetings.tasks import apply_booking_days
from user_service.services.availability import get_visible_availability
from user_service.store import keys

END = datetime(2030, 1, 7, 10, tzinfo=UTC)  # of `hour(9)`
LESSON = (to_epoch_minutes(END) - 60, to_epoch_minutes(END))


@pytest.fixture(params=[0.1, 3.9, 4.1, 20, 100], ids="{} days later".format)
def later(request, book, time_machine):
    """The minute at which Ann books something else after her lesson."""
    book("lesson", hour(9), ANN)
    now = END + timedelta(days=request.param)
    time_machine.move_to(now)
    start = now.replace(minute=0, second=0) + timedelta(days=2)
    slot = {"start": start.isoformat(), "end": (start + timedelta(hours=1)).isoformat()}
    assert book("other", slot, ANN, if_free=False).status_code == 201
    return to_epoch_minutes(now)


def query_busy(start, end):
    """Return the busy time of Ben and Ann, as availability-service gets it."""
    users, _ = get_visible_availability(get_administrator(), ["nobody@example.org", BEN, ANN], start, end)
    return [tuple(user.busy) for user in users]


@pytest.mark.usefixtures("later")
def test_past_window_has_the_meetings_in_it(api_request):
    start, end = LESSON

    assert query_busy(start - 60, end + 60) == [(), (LESSON,)]
    assert query_busy(start + 15, end - 15) == [(), ((start + 15, end - 15),)]
    assert api_request("GET", f"/users/{ANN}/busy?start=2030-01-07&end=2030-01-08").json()["busy"] == [
        {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}
    ]
    assert len(call_json("show_user", ANN, "--from", "2030-01-07")["dates"][0]["busy"]) == 1


@pytest.mark.usefixtures("later")
def test_deleted_meeting_is_free_time_again(api_request):
    api_request("DELETE", "/bookings/lesson")

    assert query_busy(*LESSON) == [(), ()]


def test_window_that_starts_today_reads_no_reservations(later):
    get_redis_connection().hset(keys.sync_cache(ANN), "w2meet-events", "damaged")

    assert query_busy(later - 3 * DAY_MINUTES, later + 7 * DAY_MINUTES)[1]


def test_worker_adds_the_recent_meetings_that_2_2_has_left_out_of_a_record(book, time_machine):
    book("lesson", hour(9), ANN)
    time_machine.move_to(END + timedelta(days=1))
    calendar = calendar_store.get_reservations_calendars([ANN])[ANN]
    without_past = Calendar.for_reservations(calendar.reservations, busy=(), as_of=calendar.as_of)
    calendar_store.change_calendars([ANN], RESERVATIONS_CALENDAR, lambda *_: without_past)

    apply_booking_days(lambda: True)
    repaired = get_redis_connection().get(keys.user(ANN))
    assert query_busy(*LESSON) == [(), (LESSON,)]

    for days in (2, 10):  # later repairs write nothing
        time_machine.move_to(END + timedelta(days=days))
        apply_booking_days(lambda: True)
        assert get_redis_connection().get(keys.user(ANN)) == repaired
