"""Weekly availability that starts in the future is rejected, because it would apply at once."""

from collections.abc import Iterator
from datetime import UTC, datetime

import pytest
import time_machine
from rest_framework.test import APIClient

from tests.support.users.vavailability import AVAILABILITY_PATH, ICS, available_calendar

pytestmark = pytest.mark.usefixtures("ann")


@pytest.fixture(autouse=True)
def _late_on_january_7() -> Iterator[None]:
    with time_machine.travel(datetime(2030, 1, 7, 23, 30, tzinfo=UTC), tick=False):
        yield


def starting(dtstart: str) -> str:
    return available_calendar().replace("BEGIN:AVAILABLE", f"{dtstart}\r\nBEGIN:AVAILABLE")


@pytest.mark.parametrize(
    ("calendar", "field", "day"),
    [
        (starting("DTSTART;TZID=Europe/Berlin:20300601T000000"), "VAVAILABILITY.DTSTART", "2030-06-01"),
        (starting("DTSTART:20300108T000000Z"), "VAVAILABILITY.DTSTART", "2030-01-08"),
        (starting("DTSTART;VALUE=DATE:99991231"), "VAVAILABILITY.DTSTART", "9999-12-31"),
        (available_calendar("DTSTART:20300603T090000", "DURATION:PT1H"), "AVAILABLE[0].DTSTART", "2030-06-03"),
    ],
    ids=["months ahead", "tomorrow", "last date", "one interval"],
)
def test_later_start_is_rejected_and_changes_nothing(client: APIClient, calendar: str, field: str, day: str) -> None:
    before = client.get(AVAILABILITY_PATH).json()

    response = client.put(AVAILABILITY_PATH, calendar, content_type=ICS)

    assert response.status_code == 400
    assert [error["field"] for error in response.json()["errors"]] == [field]
    assert f"This starts on {day}, but weekly availability applies at once. Upload it on that date" in response.text
    assert client.get(AVAILABILITY_PATH).json() == before


@pytest.mark.parametrize(
    "calendar",
    [
        starting("DTSTART;TZID=Europe/Berlin:20300108T090000"),
        starting("DTSTART;VALUE=DATE:20300108"),
        available_calendar("DTSTART;TZID=Europe/Berlin:20300114T090000", "DURATION:PT1H"),
    ],
    ids=["today in its time zone", "today somewhere", "next occurrence"],
)
def test_start_today_is_accepted(client: APIClient, calendar: str) -> None:
    assert client.put(AVAILABILITY_PATH, calendar, content_type=ICS).status_code == 200
