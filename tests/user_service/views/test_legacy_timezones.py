"""EST and MST: users mean a region with DST, but the tz database defines a fixed offset."""

from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.system.commands import call
from tests.support.users.user_requests import EST_ERROR, get_timezone_error
from user_service.store import users

ANN = "/users/ann@example.org"
WEEK = """BEGIN:VCALENDAR
VERSION:2.0
PRODID:-//test//EN
BEGIN:VAVAILABILITY
UID:1
DTSTAMP:20260101T000000Z
BEGIN:AVAILABLE
UID:2
DTSTAMP:20260101T000000Z
DTSTART;TZID=EST:20260105T090000
DTEND;TZID=EST:20260105T120000
RRULE:FREQ=WEEKLY
END:AVAILABLE
END:VAVAILABILITY
END:VCALENDAR
""".replace("\n", "\r\n")


@pytest.fixture
def stored(ann: dict[str, Any]) -> dict[str, Any]:
    """Ann, whose time zone an earlier release has stored."""
    users.update("ann@example.org", lambda user: {"timezone": "EST"})
    return ann | {"timezone": "EST"}


def test_new_abbreviation_is_rejected_with_a_suggestion(client: APIClient, ann: dict[str, Any]) -> None:
    new = {"email": "bob@example.org", "name": "Bob"}

    assert get_timezone_error(client.post("/users", new | {"timezone": "EST"}, format="json")) == EST_ERROR
    assert "'America/Denver'" in get_timezone_error(client.post("/users", new | {"timezone": "MST"}, format="json"))
    assert get_timezone_error(client.patch(ANN, {"timezone": "EST"}, format="json")) == EST_ERROR
    assert get_timezone_error(client.generic("PUT", f"{ANN}/availability", WEEK, "text/calendar")) == EST_ERROR
    assert client.get(ANN).json() == ann


def test_stored_abbreviation_may_be_sent_back(client: APIClient, stored: dict[str, Any]) -> None:
    assert client.patch(ANN, {"timezone": "EST", "name": "Anna"}, format="json").json()["name"] == "Anna"
    assert client.generic("PUT", f"{ANN}/availability", WEEK, "text/calendar").status_code == 200
    exported = client.get(f"{ANN}/availability", HTTP_ACCEPT="text/calendar").content.decode()
    assert client.generic("PUT", f"{ANN}/availability", exported, "text/calendar").status_code == 200
    assert "'America/Denver'" in get_timezone_error(client.patch(ANN, {"timezone": "MST"}, format="json"))
    assert client.get(ANN).json()["timezone"] == "EST"


def test_list_users_warns_about_abbreviations(stored: dict[str, Any]) -> None:
    assert call("list_users").err == "ann@example.org: EST has no summer time. Is it America/New_York?\n"
