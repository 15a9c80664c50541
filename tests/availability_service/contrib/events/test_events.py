"""Common time and heat maps of the participants of an event."""

from typing import Any

import pytest
import requests
from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.calendars.calendar_files import calendar
from tests.support.scheduling.reference_model import minute
from tests.support.system.servers import Service
from tests.support.users.factories import email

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
    participants_url = f"{users.url}/events/{created['id']}/people"
    for name, hours in {"Ben": ("12:00", "18:00"), "Cleo": ("11:00", "13:00")}.items():
        interval = dict(zip(("start", "end"), hours, strict=True)) | {"date": "2030-01-07"}
        assert requests.put(f"{participants_url}/{name}", json={"intervals": [interval]}, timeout=30).status_code == 201
    assert requests.put(f"{participants_url}/Ann", json={"email": ann}, timeout=30).status_code == 201
    return str(created["id"])


def test_common_time_of_an_event_needs_only_its_id(client: APIClient, event: str) -> None:
    result = client.get("/availability/common", {"event": event}).json()

    assert result["event"] == event
    assert result["attendees"] == ["Ann", "Ben", "Cleo"]
    assert (result["start"], result["end"]) == ("2030-01-07T11:00:00+01:00", "2030-01-08T14:00:00+01:00")
    (common,) = result["common"]
    assert (common["start"], common["end"]) == ("2030-01-07T12:00:00+01:00", "2030-01-07T13:00:00+01:00")


def test_no_one_is_available_outside_of_the_hours_of_the_event(client: APIClient, event: str) -> None:
    query = {"event": event, "min_attendees": 1, "timezone": "UTC"}

    actual = client.get("/availability/common", query).json()["common"]

    assert [(item["start"][11:16], item["end"][11:16], item["available"]) for item in actual] == [
        ("10:00", "11:00", ["Ann", "Cleo"]),
        ("11:00", "12:00", ["Ann", "Ben", "Cleo"]),
        ("12:00", "13:00", ["Ann", "Ben"]),
    ]


def test_heat_map_has_exactly_the_hours_of_the_event(client: APIClient, event: str) -> None:
    result = client.get("/availability/heatmap", {"event": event, "timezone": "Asia/Kathmandu"}).json()

    assert [(day["date"], len(day["hours"])) for day in result["days"]] == [("2030-01-07", 4), ("2030-01-08", 4)]
    hours = result["days"][0]["hours"]
    assert [(hour["start"][11:16], hour["minutes"], hour["available_count"]) for hour in hours] == [
        ("15:45", 15, 2),
        ("16:00", 60, 2),
        ("17:00", 60, 2),
        ("18:00", 45, 2),
    ]
    assert hours[1]["partly"] == [{"email": "Ben", "minutes": 15}]
    image = client.get("/availability/heatmap", {"event": event, "format": "svg"})
    assert image.status_code == 200
    assert image["Content-Type"].startswith("image/svg+xml")


def test_reason_considers_only_the_hours_of_the_event(client: APIClient, users: Service, event: str) -> None:
    participants_url = f"{users.url}/events/{event}/people"
    evening = {"date": "2030-01-07", "start": "18:00", "end": "20:00"}
    requests.put(f"{participants_url}/Dan", json={"intervals": [evening]}, timeout=30)

    result = client.get("/availability/common", {"event": event}).json()

    assert (result["empty_reason"], result["because"]) == ("no_availability", {"Dan": "week"})


def test_blockers_by_stored_week_show_no_reason(client: APIClient, users: Service, event: str) -> None:
    """Ann is away on one day, and has no free time on the other."""
    ann_url = f"{users.url}/users/{email('ann')}"
    for day in LUNCH["dates"]:
        away = requests.put(f"{ann_url}/overrides/{day}", json={"intervals": []}, timeout=30)
        assert away.status_code == 201, away.text

    result = client.get("/availability/common", {"event": event}).json()

    assert (result["blockers"], result["because"]) == (["Ann"], {"Ann": "week"})


def test_incomplete_calendar_has_no_owner(client: APIClient, users: Service, event: str) -> None:
    assert client.get("/availability/common", {"event": event}).json()["calendars"] is None
    url, headers = f"{users.url}/users/{email('ann')}/calendars/home", {"Content-Type": "text/calendar"}
    assert requests.put(url, calendar(), headers=headers, timeout=30).json()["state"] == "waiting"

    result = client.get("/availability/common", {"event": event}).json()
    page = client.get("/availability/heatmap", {"event": event, "format": "html"}).text

    unknown = {name: [] for name in ("stale", "unread", "beyond", "not_connected")}
    assert result["calendars"] == {"as_of": None, **unknown, "partial": ["someone"]}
    assert "Someone’s calendar isn’t fully synced" in page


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


def test_segments_of_a_series_have_the_event_zones_and_preferred_times(client: APIClient, users: Service) -> None:
    """The client validates the response against the schema, which must declare each of these keys."""
    fields = {"title": "Team lunch", "timezone": "UTC", "weekdays": ["monday"], "start": "11:00", "end": "14:00"}
    event_id = requests.post(f"{users.url}/events", json=fields, timeout=30).json()["id"]
    interval = {"day": "monday", "start": "11:00", "end": "13:00", "if_needed": True}
    requests.put(f"{users.url}/events/{event_id}/people/Ben", json={"intervals": [interval]}, timeout=30)
    query = {"event": event_id, "repeat": "weekly", "start": "2030-01-07", "end": "2030-01-21"}

    result = client.post("/availability/segments", query, format="json").json()

    assert (result["event"]["title"], result["event"]["attendees"]) == ("Team lunch", ["Ben"])
    assert (result["zones"], result["must"]) == ({"UTC": "1"}, [])
    assert {present for _, _, present in result["segments"]} == {"0", "1"}
    assert {present for _, _, present in result["gladly"]} == {"0"}


def test_long_query_about_an_event_is_queued(client: APIClient, event: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("common.server.concurrency.MAX_WAITING", 0)

    assert_problem(client.get("/availability/common", {"event": event, "end": "2030-02-01"}), 503, code="overloaded")


def test_common_time_of_an_event_may_run_over_the_window(client: APIClient, event: str) -> None:
    query = {"event": event, "end": "2030-01-07T11:15Z", "run_over": 30}

    [(start, end, _)] = client.post("/availability/segments", query, format="json").json()["segments"]

    assert (start, end) == (minute("2030-01-07T11:00Z"), minute("2030-01-07T11:45Z"))
