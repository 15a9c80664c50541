"""The previous release keeps what this one stores with a booking, and can end the need for a substitute."""

import pytest
import requests

from tests.support.meetings.events import ALWAYS, ANN, BEN, RED, hour
from tests.support.system.releases import PREVIOUS_RELEASE, OldService, unpack_release
from tests.support.system.servers import Redis, Service


def send(service, method, path, body=None):
    response = requests.request(method, f"{service.url}{path}", json=body, timeout=30)
    response.raise_for_status()
    return response.content and response.json()


@pytest.mark.long
def test_metadata_and_a_lost_attendee_outlast_a_put_of_the_previous_release(tmp_path):
    code = unpack_release(PREVIOUS_RELEASE, tmp_path / "old")
    with (
        Redis(tmp_path) as redis,
        Service("user-service", REDIS_URL=redis.url) as new,
        OldService(code, "user-service", REDIS_URL=redis.url) as old,
    ):

        def book(service, *attendees, **fields):
            send(service, "PUT", "/bookings/exam", {"title": "Exam", "attendees": attendees, **hour(9), **fields})
            [item] = send(new, "GET", "/bookings?conflicts=true")["results"]
            return item["metadata"], [conflict["because"] for conflict in item["conflicts"]]

        for email in (ANN, BEN, RED):
            send(new, "POST", "/users", {"email": email, "name": "Someone", "availability": ALWAYS})
        book(new, ANN, BEN, metadata={"room": "2"})
        send(new, "DELETE", f"/users/{BEN}")
        book(new, ANN)

        assert book(old, ANN, place="Hall") == ({"room": "2"}, ["deleted_attendee"])
        assert book(old, ANN, RED) == ({"room": "2"}, [])
