"""The calendar feed of an event."""

from datetime import UTC, date, datetime
from typing import Any

import icalendar


def _read(api_request: Any, event: Any) -> Any:
    response = api_request("GET", f"{event.path}?format=ics")
    assert response["Content-Type"] == "text/calendar; charset=utf-8"
    return icalendar.Calendar.from_ical(response.content)


def test_scheduled_time_is_in_utc(api_request: Any, lunch: Any, answer: Any) -> None:
    answer(lunch, "Ben")
    slot = {"start": "2030-01-08T12:00:00+01:00", "end": "2030-01-08T13:00:00+01:00"}
    api_request("PUT", f"{lunch.path}/slot", slot, lunch.key)

    (event,) = _read(api_request, lunch).walk("VEVENT")

    assert event["DTSTART"].dt == datetime(2030, 1, 8, 11, tzinfo=UTC)
    assert event["DTEND"].dt == datetime(2030, 1, 8, 12, tzinfo=UTC)
    assert event["SUMMARY"] == "Team lunch"


def test_unscheduled_event_lists_its_participants(api_request: Any, lunch: Any, answer: Any) -> None:
    answer(lunch, "Ben")
    answer(lunch, "Cleo")

    calendar = _read(api_request, lunch)

    (event,) = calendar.walk("VEVENT")
    assert event["DTSTART"].dt == date(2030, 1, 8)
    assert event["SUMMARY"] == "Team lunch: 2 answered, no time yet"
    assert "SUMMARY:Team lunch: noch keine Zeit" in api_request("GET", f"{lunch.path}?format=ics&language=de").text
    assert event["DESCRIPTION"].startswith("Ben, Cleo\n")
    assert event["TRANSP"] == "TRANSPARENT"
    assert b"REFRESH-INTERVAL;VALUE=DURATION:PT1H" in calendar.to_ical()
    assert b"X-PUBLISHED-TTL:PT1H" in calendar.to_ical()


def test_place_is_the_location_until_it_is_removed(api_request: Any, create_event: Any) -> None:
    event = create_event(place="Room 5, main building; ask at the desk")
    assert _read(api_request, event).walk("VEVENT")[0]["LOCATION"] == "Room 5, main building; ask at the desk"

    assert api_request("PATCH", event.path, {"place": None}, event.key).json()["place"] is None
    assert "LOCATION" not in _read(api_request, event).walk("VEVENT")[0]


def test_names_and_titles_are_escaped(api_request: Any, create_event: Any, answer: Any) -> None:
    event = create_event(title="Lunch; BEGIN:VEVENT, \\n")
    answer(event, "Ben; DTSTART:20300101")

    (component,) = _read(api_request, event).walk("VEVENT")

    assert component["SUMMARY"].startswith("Lunch; BEGIN:VEVENT, \\n:")
    assert component["DESCRIPTION"].startswith("Ben; DTSTART:20300101\n")
