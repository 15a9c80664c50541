"""The previous release beside bookings that are kept longer, timetables, and the times of retired users."""

import time

import pytest
import requests

from tests.support.calendars.calendar_api import NINE, calendar, event, interval
from tests.support.system.releases import PREVIOUS_RELEASE, OldService, run_command, unpack_release
from tests.support.system.servers import ROOT, Redis, Service
from tests.support.users import factories
from user_service.contrib.meetings.identifiers import derive_booking_event_id
from user_service.store import keys

ANN, BEN = factories.email("ann"), factories.email("ben")


@pytest.mark.long
def test_stored_booking_is_extended_and_a_timetable_outlasts_a_rollback(tmp_path):
    source = unpack_release(PREVIOUS_RELEASE, tmp_path / "source")
    with (
        Redis(tmp_path) as redis,
        redis.client() as client,
        Service("user-service", REDIS_URL=redis.url) as new,
        OldService(source, "user-service", REDIS_URL=redis.url) as old,
    ):

        def send(service, method, path, **arguments):
            response = requests.request(method, service.url + path, timeout=30, **arguments)
            assert response.ok, response.text
            return response

        def get_days_kept():
            return (client.ttl(keys.event(derive_booking_event_id("exam"))) + time.time() - end) // 86400

        def get_reasons():
            [booking] = send(new, "GET", "/bookings?conflicts=true").json()["results"]
            return [conflict["because"] for conflict in booking["conflicts"]]

        for name in ("ann", "ben"):
            factories.create_user(old.url, name, *factories.ALWAYS)
        send(old, "PUT", "/bookings/exam", json={"title": "Exam", "attendees": [ANN], **interval(1, 2)})
        end = NINE.timestamp() + 2 * 3600
        timetable = f"/users/{ANN}/calendars/lectures"
        send(new, "PUT", timetable, data=calendar(event(1, 2)), headers={"Content-Type": "text/calendar"})
        assert get_days_kept() == 30

        run_command(ROOT, "run_worker", "--once", REDIS_URL=redis.url)
        assert (get_days_kept(), get_reasons()) == (400, ["calendar"])

        send(new, "DELETE", f"/users/{BEN}")
        send(old, "POST", f"{timetable}/refresh")  # a write, which reads the retired users
        run_command(source, "run_worker", "--once", REDIS_URL=redis.url)
        assert (get_days_kept(), get_reasons()) == (400, ["calendar"])
