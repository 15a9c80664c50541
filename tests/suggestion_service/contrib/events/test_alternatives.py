"""Alternatives for the participants of an event."""

import requests
from rest_framework.test import APIClient

from tests.support.queries import summarize_alternatives
from tests.support.servers import Service


def test_an_event_has_alternatives(client: APIClient, users: Service, availability: Service) -> None:
    lunch = {"title": "Lunch", "dates": ["2030-01-07"], "start": "11:00", "end": "15:00", "timezone": "Europe/Berlin"}
    event = requests.post(f"{users.url}/events", json=lunch, timeout=30).json()["id"]
    for name, start, end in (("Ann", "11:00", "13:00"), ("Ben", "12:00", "14:00"), ("Cleo", "14:00", "15:00")):
        hours = {"intervals": [{"date": "2030-01-07", "start": start, "end": end}]}
        assert requests.put(f"{users.url}/events/{event}/people/{name}", json=hours, timeout=30).status_code == 201

    assert summarize_alternatives(client.get("/suggestions", {"event": event}).json()) == [
        ("monday 12:00-13:00", ["Cleo"])
    ]
