"""Suggestions for the participants of an event."""

from typing import Any

import icalendar
import pytest
import requests
from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.system.servers import Service

LUNCH = {
    "title": "Team lunch",
    "timezone": "Europe/Berlin",
    "dates": ["2030-01-07", "2030-01-08"],
    "start": "11:00",
    "end": "15:00",
    "duration": 90,
}


def _hours(date: str, start: str, end: str, **extra: Any) -> dict[str, Any]:
    return {"date": date, "start": start, "end": end, **extra}


@pytest.fixture
def event(availability: Service, users: Service) -> str:
    """Create an event. Ann and Ben are free on Monday from 11 (Ben only if needed) and on Tuesday from 12."""
    created = requests.post(f"{users.url}/events", json=LUNCH, timeout=30).json()
    answers = {
        "Ann": [_hours("2030-01-07", "11:00", "15:00"), _hours("2030-01-08", "11:00", "15:00")],
        "Ben": [_hours("2030-01-07", "11:00", "13:00", if_needed=True), _hours("2030-01-08", "12:00", "15:00")],
    }
    for name, intervals in answers.items():
        participant_url = f"{users.url}/events/{created['id']}/people/{name}"
        assert requests.put(participant_url, json={"intervals": intervals}, timeout=30).status_code == 201
    return str(created["id"])


@pytest.fixture
def trio(availability: Service, users: Service) -> Any:
    """Create an event. Ann shares 15 minutes with Cleo, and two hours with Ben."""
    created = requests.post(f"{users.url}/events", json=LUNCH, timeout=30).json()
    for name, start, end in (("Ann", "11:00", "15:00"), ("Ben", "13:00", "15:00"), ("Cleo", "11:00", "11:15")):
        answer = {"intervals": [_hours("2030-01-07", start, end)]}
        requests.put(f"{users.url}/events/{created['id']}/people/{name}", json=answer, timeout=30)
    return created


def _starts(response: Any) -> list[str]:
    return [suggestion["start"][8:16] for suggestion in response.json()["suggestions"]]


def test_duration_defaults_to_that_of_the_event(client: APIClient, event: str) -> None:
    response = client.get("/suggestions", {"event": event})

    assert response.json()["duration"] == 90
    assert _starts(response) == ["07T11:00"]
    assert _starts(client.get("/suggestions", {"event": event, "duration": 180})) == ["08T12:00"]


def test_best_avoids_times_that_are_marked_if_needed(client: APIClient, event: str) -> None:
    query = {"event": event, "prefer": "best", "limit": 3}

    assert _starts(client.get("/suggestions", query)) == ["08T12:00", "08T13:00", "07T11:00"]


def test_meeting_ends_within_the_hours_of_the_event(client: APIClient, event: str) -> None:
    query = {"event": event, "min_attendees": 1, "step": 30, "limit": 50}

    starts = _starts(client.get("/suggestions", query))

    assert max(start for start in starts if start.startswith("07")) == "07T13:30"


def test_calendar_file_has_the_title_of_the_event(client: APIClient, event: str) -> None:
    response = client.get("/suggestions", {"event": event, "format": "ics"})

    (meeting,) = icalendar.Calendar.from_ical(response.content).walk("VEVENT")
    assert meeting["SUMMARY"] == "Team lunch"


def test_event_accepts_no_organizer(client: APIClient, event: str) -> None:
    query = {"event": event, "organizer": "ann@example.org"}

    assert get_field_errors(client.get("/suggestions", query)) == [("organizer", "one_of")]
    assert_problem(client.get("/suggestions", {"event": "0" * 16}), 404, code="unknown-event")


@pytest.mark.parametrize(
    ("zone", "day", "end"),
    [
        ("Europe/Berlin", "2030-03-31T00:00:00+01:00", "2030-04-01T00:00:00+02:00"),  # 23 hours
        ("Europe/Berlin", "2030-10-27T00:00:00+02:00", "2030-10-28T00:00:00+01:00"),  # 25 hours
        ("Africa/Cairo", "2030-04-26T01:00:00+03:00", "2030-04-27T00:00:00+03:00"),  # has no midnight
    ],
)
def test_all_day_meeting_is_found_on_the_day_of_a_dst_change(
    client: APIClient, availability: Service, users: Service, zone: str, day: str, end: str
) -> None:
    whole = {"start": "00:00", "end": "24:00"}
    fields = {"title": "Hike", "timezone": zone, "duration": 1440, **whole}
    weekday = icalendar.prop.vDDDTypes.from_ical(day[:10].replace("-", "")).strftime("%A").lower()
    for days, interval in (({"dates": [day[:10]]}, {"date": day[:10]}), ({"weekdays": [weekday]}, {"day": weekday})):
        event = requests.post(f"{users.url}/events", json=fields | days, timeout=30).json()["id"]
        participant_url = f"{users.url}/events/{event}/people/Ann"
        assert requests.put(participant_url, json={"intervals": [interval | whole]}, timeout=30).status_code == 201
        window = {"start": day[:10], "end": end[:10]}
        for extra in ({}, {"stretches": "true", "prefer": "best", "align": 15, "step": 15}, {"repeat": "weekly"}):
            if "repeat" in extra and "dates" in days:
                continue
            # A query in another time zone gets the same date.
            query = {"event": event, "timezone": "Pacific/Auckland", **window, **extra}
            (actual,) = client.get("/suggestions", query).json()["suggestions"]
            assert (actual["start"], actual["end"], actual["available"]) == (day, end, ["Ann"])

            calendar = icalendar.Calendar.from_ical(client.get("/suggestions", query | {"format": "ics"}).content)
            assert [f"{calendar.events[0][side].dt}" for side in ("DTSTART", "DTEND")] == [day[:10], end[:10]]


def test_quorum_does_not_replace_a_required_participant(
    client: APIClient, trio: dict[str, str], users: Service
) -> None:
    headers = {"Authorization": f"Bearer {trio['key']}"}
    requests.patch(f"{users.url}/events/{trio['id']}", json={"required_people": ["Ben"]}, headers=headers, timeout=30)

    assert _starts(client.get("/suggestions", {"event": trio["id"], "min_attendees": 1})) == ["07T13:00"]


def test_blockers_depend_on_the_duration_of_the_event(client: APIClient, trio: dict[str, str]) -> None:
    assert client.get("/suggestions", {"event": trio["id"]}).json()["blockers"] == ["Cleo"]


def test_poll_lists_series_that_a_participant_cannot_attend(users, suggest):
    hours = {"start": "09:00", "end": "10:00"}
    poll = {"title": "Choir", "timezone": "UTC", "weekdays": ["monday", "tuesday"], **hours}
    event = requests.post(f"{users.url}/events", json=poll, timeout=30).json()["id"]
    for name, days in {"Ann": ["monday", "tuesday"], "Bob": ["monday"]}.items():
        answer = {"intervals": [{"day": day, **hours} for day in days]}
        requests.put(f"{users.url}/events/{event}/people/{name}", json=answer, timeout=30).raise_for_status()

    result = suggest(event=event, repeat="weekly", limit=7)

    assert [series["missing"] for series in result["suggestions"]] == [[], ["Bob"]]
