"""The core flow over HTTP: create users, find their common time, and get a suggestion."""

import requests

from tests.support.system.servers import System

REDIS_PASSWORD = "correct-horse"

TIMEOUT_SECONDS = 30


def create_monday_user(system: System, email: str, timezone: str, start: str, end: str) -> None:
    monday = {"day": "monday", "start": start, "end": end}
    body = {"email": email, "name": "Someone", "timezone": timezone, "availability": {"intervals": [monday]}}
    created = requests.post(f"{system.users}/users", json=body, timeout=TIMEOUT_SECONDS)
    assert created.status_code == 201, created.text


def create_group(system: System) -> list[str]:
    """Create two users who share Mondays from 9:00 to 10:15, Berlin time."""
    emails = ["berlin@main.example", "kathmandu@main.example"]
    create_monday_user(system, emails[0], "Europe/Berlin", "09:00", "12:00")
    create_monday_user(system, emails[1], "Asia/Kathmandu", "12:00", "15:00")
    return emails


def _query(url: str, emails: list[str], **headers: str) -> requests.Response:
    window = {"start": "2030-01-07", "timezone": "Europe/Berlin"}
    return requests.get(url, {"attendees": emails, **window}, headers=headers, timeout=TIMEOUT_SECONDS)


def fetch_common_time(system: System, emails: list[str]) -> requests.Response:
    return _query(f"{system.availability}/availability/common", emails)


def fetch_suggestions(system: System, emails: list[str], **headers: str) -> requests.Response:
    return _query(f"{system.suggestions}/suggestions", emails, **headers)


def is_healthy(system: System) -> bool:
    return requests.get(f"{system.suggestions}/health", timeout=TIMEOUT_SECONDS).status_code == 200


def assert_group_gets_its_meeting(system: System, group: list[str]) -> None:
    """Check the common time and the suggestion for the users of `create_group`."""
    data = fetch_suggestions(system, group).json()

    assert fetch_common_time(system, group).json()["common"] == [
        {"start": "2030-01-07T09:00:00+01:00", "end": "2030-01-07T10:15:00+01:00", "day": "monday", "minutes": 75}
    ]
    (meeting,) = data["suggestions"]
    assert (meeting["start"], meeting["end"]) == ("2030-01-07T09:00:00+01:00", "2030-01-07T10:00:00+01:00")
    assert meeting["available"] == group
