"""Alternatives for the participants of an event."""

import pytest
import requests
from rest_framework.test import APIClient

from tests.support.scheduling.queries import summarize_alternatives
from tests.support.system.servers import Service


def test_an_event_has_alternatives(client: APIClient, users: Service, availability: Service) -> None:
    lunch = {"title": "Lunch", "dates": ["2030-01-07"], "start": "11:00", "end": "15:00", "timezone": "Europe/Berlin"}
    event = requests.post(f"{users.url}/events", json=lunch, timeout=30).json()["id"]
    for name, start, end in (("Ann", "11:00", "13:00"), ("Ben", "12:00", "14:00"), ("Cleo", "14:00", "15:00")):
        hours = {"intervals": [{"date": "2030-01-07", "start": start, "end": end}]}
        assert requests.put(f"{users.url}/events/{event}/people/{name}", json=hours, timeout=30).status_code == 201

    assert summarize_alternatives(client.get("/suggestions", {"event": event}).json()) == [
        ("monday 12:00-13:00", ["Cleo"])
    ]


@pytest.mark.parametrize(("duration", "blocker"), [(60, "Ben"), (1440, "Cleo")])
def test_blockers_depend_on_the_duration_of_the_event(
    client: APIClient, users: Service, availability: Service, duration: int, blocker: str
) -> None:
    """DST begins on the second date, so a whole day has only 23 hours."""
    dates = ["2030-03-30", "2030-03-31"]
    hike = {"title": "Hike", "dates": dates, "start": "00:00", "end": "24:00", "timezone": "Europe/Berlin"}
    event = requests.post(f"{users.url}/events", json=hike | {"duration": duration}, timeout=30).json()["id"]
    for name, days, end in (("Ann", dates, "24:00"), ("Ben", dates[1:], "24:00"), ("Cleo", dates[:1], "12:00")):
        hours = {"intervals": [{"date": day, "start": "00:00", "end": end} for day in days]}
        assert requests.put(f"{users.url}/events/{event}/people/{name}", json=hours, timeout=30).status_code == 201

    assert client.get("/suggestions", {"event": event}).json()["blockers"] == [blocker]
