"""How the audit log names events and bookings."""

import hashlib

import pytest

from tests.support.access.tokens import BOB, APIRequest
from tests.support.system.commands import get_audit_lines
from user_service.store import users

pytestmark = pytest.mark.quick

LUNCH = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "12:00"}


@pytest.mark.usefixtures("bob")
def test_event_is_named_by_a_digest_of_its_id(
    root: str, ann: str, api_request: APIRequest, caplog: pytest.LogCaptureFixture
) -> None:
    event_id = api_request("POST", "/events", ann, LUNCH).json()["id"]
    name = f"event:{hashlib.sha256(event_id.encode()).hexdigest()[:12]}"

    assert api_request("PUT", f"/events/{event_id}/people/Bob", root, {"email": BOB}).status_code == 201
    assert api_request("DELETE", f"/events/{event_id.upper()}").status_code == 401

    objects = [line.partition(" object ")[2] for line in get_audit_lines(caplog)]
    assert objects == [f"user:{users.get(BOB).id} {name}", name]
    assert event_id not in caplog.text.lower()


@pytest.mark.usefixtures("bob")
def test_api_booking_is_named_by_its_id(root: str, api_request: APIRequest, caplog: pytest.LogCaptureFixture) -> None:
    booking = {"title": "Visit", "attendees": [BOB], "start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}

    assert api_request("PUT", "/bookings/visit-42", root, booking).status_code == 201
    assert api_request("DELETE", "/bookings/one%0Atwo").status_code == 401

    assert [line.partition(" object ")[2] for line in get_audit_lines(caplog)] == ["booking:visit-42", "booking:-"]
