"""An API booking that 2.0 has stored belongs to its creator. One from before has none, and stays open."""

import pytest
import requests

from tests.compat import stores
from tests.support.access.tokens import auth_headers
from tests.support.meetings.events import hour
from tests.support.system.commands import run
from tests.support.system.servers import Redis, Service


@pytest.mark.long
def test_stored_booking_is_protected_only_if_it_has_a_creator(tmp_path):
    with Redis(tmp_path) as redis, redis.client() as client:
        stores.load("34696fae", client)
        scopes = ("--scope=bookings", "--scope=freebusy:read:all")
        creator, other = (
            run("user_service", "create_token", email, *scopes, REDIS_URL=redis.url).out.strip()
            for email in ("xena@example.org", "zoe@example.org")
        )

        def move(booking_id, token, start):
            body = {"title": "Talk", "attendees": ["yuri@example.org"], "if_free": False, **hour(start)}
            url = f"{service.url}/bookings/{booking_id}"
            return requests.put(url, json=body, headers=auth_headers(token), timeout=30).status_code

        with Service("user-service", REDIS_URL=redis.url, ACCESS="token") as service:
            assert [move("appraisal", other, 9), move("appraisal", creator, 9)] == [403, 200]
            assert [move("wes-1", creator, 14), move("wes-1", other, 15), move("wes-1", creator, 16)] == [200] * 3
