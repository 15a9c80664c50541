"""An API booking keeps its creator through a rollback, and one of the previous release has none."""

import pytest
import requests

from tests.support.access.tokens import ANN, BOB, auth_headers
from tests.support.meetings.events import hour
from tests.support.system.commands import run
from tests.support.system.releases import PREVIOUS_RELEASE, OldService, unpack_release
from tests.support.system.servers import Redis, Service


@pytest.mark.long
def test_creator_survives_a_rollback_and_a_booking_without_one_stays_open(tmp_path):
    source = unpack_release(PREVIOUS_RELEASE, tmp_path / "source")
    with (
        Redis(tmp_path) as redis,
        Service("user-service", REDIS_URL=redis.url, ACCESS="token") as new,
        OldService(source, "user-service", REDIS_URL=redis.url, ACCESS="token") as old,
    ):
        run("user_service", "import_users", "-", stdin=f"email,name\n{ANN},Ann\n{BOB},Bob\n", REDIS_URL=redis.url)
        scopes = ("--scope=bookings", "--scope=freebusy:read:all")
        ann, bob = (
            run("user_service", "create_token", email, *scopes, REDIS_URL=redis.url).out.strip() for email in (ANN, BOB)
        )

        def book(service, token, booking_id, start):
            body = {"title": "Talk", "attendees": [ANN], "if_free": False, **hour(start)}
            url = f"{service.url}/bookings/{booking_id}"
            return requests.put(url, json=body, headers=auth_headers(token), timeout=30).status_code

        assert [book(new, ann, "new", 9), book(old, ann, "new", 10)] == [201, 200]
        assert [book(new, bob, "new", 11), book(new, ann, "new", 11)] == [403, 200]

        assert book(old, ann, "old", 13) == 201
        assert [book(new, token, "old", start) for token, start in ((ann, 14), (bob, 15), (ann, 16))] == [200] * 3
