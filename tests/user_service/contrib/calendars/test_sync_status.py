"""`as_of` and `stale` in queries, as time passes without a sync."""

import json
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from typing import Any

import django_redis
import pytest
import time_machine
from rest_framework.test import APIClient

from common.clock import current_minute
from common.config.optional_apps import get_enabled_apps
from common.domain.sync_status import CalendarSyncStatus
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars.calendar_api import WORK, calendar, event, put, sync_due
from user_service.contrib.calendars import store
from user_service.contrib.calendars.models import RESERVATIONS_CALENDAR, Calendar
from user_service.store import keys
from user_service.store.availability import get_availabilities

pytestmark = pytest.mark.usefixtures("calendar_keys", "ann")
ANN = "ann@example.org"
# The worker drops a reservation without an event if it is upcoming, or long past.
SLOT = (current_minute() - 120, current_minute() - 60)


@pytest.fixture
def feed(client: APIClient, ann: dict[str, Any], calendar_keys: None) -> Iterator[None]:
    with StubServer() as server:
        server.behave = respond_with(calendar(event(0, 1)), "200 OK", "text/calendar")
        put(client, WORK, {"kind": "feed", "url": server.url})
        sync_due()
        yield


def get_status() -> CalendarSyncStatus:
    [availability], _ = get_availabilities([ANN])
    assert availability.sync_status
    return availability.sync_status


def store_as_release_1_6(**status: Any) -> None:
    redis = django_redis.get_redis_connection()
    record = json.loads(redis.get(keys.user(ANN)))
    del record["calendars"]["next_sync"]
    record["calendars"].update(status)
    redis.set(keys.user(ANN), json.dumps(record))


def reserve() -> None:
    reservations = Calendar.for_reservations({"event": SLOT}, busy=(SLOT,), as_of=5)
    store.change_calendars([ANN], RESERVATIONS_CALENDAR, lambda *_: reservations)


def test_last_booking_is_not_a_sync() -> None:
    reserve()

    assert get_status() == CalendarSyncStatus(as_of=None, is_unread=False)


def test_worker_removes_a_last_booking_that_release_1_6_stored_as_a_sync() -> None:
    reserve()
    store_as_release_1_6(as_of=5)

    sync_due()

    assert get_status().as_of is None
    assert store.get_reservations_calendars([ANN])[ANN].reservations == {"event": SLOT}


@pytest.mark.usefixtures("feed")
def test_feed_is_stale_while_no_worker_syncs_it() -> None:
    with time_machine.travel(datetime.now(UTC) + timedelta(hours=1)) as clock:
        assert not get_status().is_stale
        clock.shift(timedelta(minutes=30))
        assert get_status().is_stale
        sync_due()
        assert not get_status().is_stale


def test_upload_does_not_become_stale(client: APIClient) -> None:
    put(client, WORK, calendar(event(0, 1)))
    sync_due()

    with time_machine.travel(datetime.now(UTC) + timedelta(days=30)):
        assert not get_status().is_stale


@pytest.mark.usefixtures("feed")
@pytest.mark.parametrize("is_of_release_1_6", [False, True])
def test_feed_is_stale_while_the_app_is_off(monkeypatch: pytest.MonkeyPatch, is_of_release_1_6: bool) -> None:
    if is_of_release_1_6:
        store_as_release_1_6()
    assert not get_status().is_stale

    monkeypatch.setenv("ADDITIONS", "none")
    get_enabled_apps.cache_clear()
    try:
        assert get_status().is_stale
    finally:
        monkeypatch.undo()
        get_enabled_apps.cache_clear()
