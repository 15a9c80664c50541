"""The worker extends the bookings of release 2.1, which has kept them for only 30 days."""

import time

import pytest
import requests

from tests.support.calendars.calendar_api import NINE, interval
from tests.support.system.releases import OldService, run_command, unpack_release
from tests.support.system.servers import ROOT, Redis
from tests.support.users import factories
from user_service.contrib.meetings.identifiers import derive_booking_event_id
from user_service.store import keys

RELEASE_2_1 = "626c7a5f"


@pytest.mark.long
def test_stored_booking_is_extended(tmp_path):
    source = unpack_release(RELEASE_2_1, tmp_path / "source")
    end = NINE.timestamp() + 2 * 3600
    with Redis(tmp_path) as redis, redis.client() as client:

        def get_days_kept():
            return (client.ttl(keys.event(derive_booking_event_id("exam"))) + time.time() - end) // 86400

        with OldService(source, "user-service", REDIS_URL=redis.url) as old:
            ann = factories.create_user(old.url, "ann", *factories.ALWAYS)
            exam = {"title": "Exam", "attendees": [ann], **interval(1, 2)}
            requests.put(f"{old.url}/bookings/exam", json=exam, timeout=30).raise_for_status()
        assert get_days_kept() == 30

        run_command(ROOT, "run_worker", "--once", REDIS_URL=redis.url)

        assert get_days_kept() == 400
