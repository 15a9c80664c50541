"""Common time and heat maps of the people who answered an event."""

from typing import Any

import pytest
import requests
from rest_framework.test import APIClient

from tests.support.calendar_files import calendar
from tests.support.factories import email
from tests.support.problems import assert_problem, get_field_errors
from tests.support.servers import Service

LUNCH = {
    "title": "Team lunch",
    "timezone": "Europe/Berlin",
    "dates": ["2030-01-07", "2030-01-08"],
    "start": "11:00",
    "end": "14:00",
}


@pytest.fixture
def event(users: Service, store_user: Any) -> str:
    """Create an event. On Monday, Ben is free from 12:00, Cleo until 13:00, and Ann, by her week, all day."""
    ann = store_user("ann", "monday 00-24", timezone="Europe/Berlin")
    created = requests.post(f"{users.url}/events", json=LUNCH, timeout=30).json()
    people = f"{users.url}/events/{created['id']}/people"
    for name, hours in {"Ben": ("12:00", "18:00"), "Cleo": ("11:00", "13:00")}.items():
        interval = dict(zip(("start", "end"), hours, strict=True)) | {"date": "2030-01-07"}
        assert requests.put(f"{people}/{name}", json={"intervals": [interval]}, timeout=30).status_code == 201
    assert requests.put(f"{people}/Ann", json={"email": ann}, timeout=30).status_code == 201
    return str(created["id"])


def test_common_time_of_an_event_needs_only_its_id(client: APIClient, event: str) -> None:
    answer = client.get("/availability/common", {"event": event}).json()

    assert answer["event"] == event
    assert answer["attendees"] == ["Ann", "Ben", "Cleo"]
    assert (answer["start"], answer["end"]) == ("2030-01-07T11:00:00+01:00", "2030-01-08T14:00:00+01:00")
    (common,) = answer["common"]
    assert (common["start"], common["end"]) == ("2030-01-07T12:00:00+01:00", "2030-01-07T13:00:00+01:00")


def test_nobody_is_available_outside_of_the_hours_of_the_event(client: APIClient, event: str) -> None:
    query = {"event": event, "min_attendees": 1, "timezone": "UTC"}

    found = client.get("/availability/common", query).json()["common"]

    assert [(each["start"][11:16], each["end"][11:16], each["available"]) for each in found] == [
        ("10:00", "11:00", ["Ann", "Cleo"]),
        ("11:00", "12:00", ["Ann", "Ben", "Cleo"]),
        ("12:00", "13:00", ["Ann", "Ben"]),
    ]


def test_heat_map_has_exactly_the_hours_of_the_event(client: APIClient, event: str) -> None:
    answer = client.get("/availability/heatmap", {"event": event, "timezone": "Asia/Kathmandu"}).json()

    assert [(day["date"], len(day["hours"])) for day in answer["days"]] == [("2030-01-07", 4), ("2030-01-08", 4)]
    hours = answer["days"][0]["hours"]
    assert [(hour["start"][11:16], hour["minutes"], hour["available_count"]) for hour in hours] == [
        ("15:45", 15, 2),
        ("16:00", 60, 2),
        ("17:00", 60, 2),
        ("18:00", 45, 2),
    ]
    assert hours[1]["partly"] == [{"email": "Ben", "minutes": 15}]
    picture = client.get("/availability/heatmap", {"event": event, "format": "svg"})
    assert picture.status_code == 200
    assert picture["Content-Type"].startswith("image/svg+xml")


def test_reason_considers_only_the_hours_of_the_event(client: APIClient, users: Service, event: str) -> None:
    people = f"{users.url}/events/{event}/people"
    evening = {"date": "2030-01-07", "start": "18:00", "end": "20:00"}
    requests.put(f"{people}/Dan", json={"intervals": [evening]}, timeout=30)

    answer = client.get("/availability/common", {"event": event}).json()

    assert (answer["empty_reason"], answer["because"]) == ("no_availability", {"Dan": "week"})


def test_blockers_by_stored_week_show_no_reason(client: APIClient, users: Service, event: str) -> None:
    """Ann is away on one day, and has no free time on the other."""
    people = f"{users.url}/users/{email('ann')}"
    for day in LUNCH["dates"]:
        away = requests.put(f"{people}/overrides/{day}", json={"intervals": []}, timeout=30)
        assert away.status_code == 201, away.text

    answer = client.get("/availability/common", {"event": event}).json()

    assert (answer["blockers"], answer["because"]) == (["Ann"], {"Ann": "week"})


def test_incomplete_calendar_has_no_owner(client: APIClient, users: Service, event: str) -> None:
    assert client.get("/availability/common", {"event": event}).json()["calendars"] is None
    url, headers = f"{users.url}/users/{email('ann')}/calendars/home", {"Content-Type": "text/calendar"}
    assert requests.put(url, calendar(), headers=headers, timeout=30).json()["state"] == "waiting"

    answer = client.get("/availability/common", {"event": event}).json()
    page = client.get("/availability/heatmap", {"event": event, "format": "html"}).text

    unknown = {name: [] for name in ("stale", "unread", "beyond")}
    assert answer["calendars"] == {"as_of": None, **unknown, "partial": ["someone"]}
    assert "A calendar of someone could be read only in part." in page


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ({}, ("attendees", "required")),
        ({"event": "x"}, ("event", "invalid")),
        ({"event": "0" * 16, "attendees": "ann@example.org"}, ("attendees", "one_of")),
    ],
)
def test_request_needs_either_attendees_or_an_event(client: APIClient, query: Any, expected: Any) -> None:
    assert get_field_errors(client.get("/availability/common", query)) == [expected]


def test_errors_about_the_event_are_returned(client: APIClient, users: Service, event: str) -> None:
    assert_problem(client.get("/availability/common", {"event": "0" * 16}), 404, code="unknown-event")
    empty = requests.post(f"{users.url}/events", json=LUNCH, timeout=30).json()["id"]
    assert_problem(client.get("/availability/common", {"event": empty}), 404, code="no-answers")
    backwards = {"event": event, "start": "2030-01-08", "end": "2030-01-07"}
    assert get_field_errors(client.get("/availability/common", backwards)) == [("end", "invalid_window")]
