"""Busy time that was pushed as dates follows the user's time zone."""

import json

import django_redis
import pytest

from common.domain.intervals import pack
from tests.support.calendars.calendar_api import BUSY, WORK, get_work_calendar, put, sync_due
from tests.support.scheduling.reference_model import minute
from user_service.contrib.calendars import store
from user_service.store import keys

ANN = "ann@example.org"
MEETING = {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}
DAY_IN_TOKYO = {"start": "2030-01-13T15:00:00Z", "end": "2030-01-14T15:00:00Z"}


@pytest.fixture(autouse=True)
def _pushed(client, ann):
    put(client, WORK, {"kind": "busy", "intervals": [MEETING, {"start": "2030-01-14", "end": "2030-01-15"}]})


def move_to(client, timezone):
    assert client.patch(f"/users/{ANN}", {"timezone": timezone}, format="json").status_code == 200


def get_busy(client):
    return client.get(BUSY, {"start": "2030-01-01", "end": "2030-02-01"}).json()["busy"]


def test_dates_move_with_each_new_time_zone_and_times_stay(client):
    for timezone in ("America/New_York", "Asia/Tokyo"):
        move_to(client, timezone)
        sync_due()

    assert (get_busy(client), store.count_queued_calendars()) == ([MEETING, DAY_IN_TOKYO], 0)


def test_dates_move_if_the_calendar_is_edited_before_the_worker_runs(client):
    move_to(client, "Asia/Tokyo")

    assert put(client, WORK, get_work_calendar(client) | {"tentative": "free"}).status_code < 300
    sync_due()

    assert get_busy(client) == [MEETING, DAY_IN_TOKYO]


def test_dates_do_not_return_after_a_push_by_release_1_26(client):
    redis = django_redis.get_redis_connection()
    record = json.loads(redis.hget(keys.calendars(ANN), "work"))
    record["busy"] = pack([(minute(MEETING["start"]), minute(MEETING["end"]))])
    redis.hset(keys.calendars(ANN), "work", json.dumps(record))

    move_to(client, "Asia/Tokyo")
    sync_due()

    assert get_work_calendar(client)["busy_count"] == 1
