"""Release 1.7 loads bookings that have the fields of a later release, and keeps those fields."""

from pathlib import Path

import pytest
import requests

from tests.support import factories
from tests.support.releases import RELEASE_1_7, OldService, unpack_release
from tests.support.servers import Redis, Service

pytestmark = pytest.mark.long

BOOKING = {
    "title": "Interview",
    "place": "https://call.example.org/".ljust(2000, "x"),
    "attendees": [factories.email("ann")],
    "start": "2030-01-07T10:00:00Z",
    "end": "2030-01-07T11:00:00Z",
}
NEW_FIELDS = {"description": "Ask for Ann.\nFloor 2", "reply_to": "jobs@example.org", "timezone": "Asia/Tokyo"}


def test_booking_with_the_fields_of_an_invitation_survives_a_rollback(tmp_path: Path) -> None:
    source = unpack_release(RELEASE_1_7, tmp_path / "source")
    with (
        Redis(tmp_path) as redis,
        Service("user-service", REDIS_URL=redis.url) as new,
        OldService(source, "user-service", REDIS_URL=redis.url) as old,
    ):
        factories.create_user(new.url, "ann", *factories.ALWAYS)
        assert requests.put(f"{new.url}/bookings/one", json=BOOKING | NEW_FIELDS, timeout=30).status_code == 201

        assert requests.get(f"{old.url}/bookings/one", timeout=30).json() == BOOKING | {"buffer": 0}
        assert requests.put(f"{old.url}/bookings/one", json=BOOKING | {"place": "Room 1"}, timeout=30).ok

        shown = requests.get(f"{new.url}/bookings/one", timeout=30).json()
        assert shown.items() >= {"place": "Room 1", **NEW_FIELDS}.items()
