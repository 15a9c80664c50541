"""Helpers for managing Ann's calendars through the API, and for running the worker."""

from datetime import UTC, datetime, timedelta
from typing import Any

import requests
from django.test import Client
from rest_framework.test import APIClient

from tests.support.calendars.oauth_calendars import OAuthCalendars
from tests.support.system.commands import call

CALENDARS = "/users/ann@example.org/calendars"
WORK = f"{CALENDARS}/work"
BUSY = "/users/ann@example.org/busy"
NINE = datetime.now(UTC).replace(hour=9, minute=0, second=0, microsecond=0) + timedelta(days=2)


def format_time(hours: float) -> str:
    """Return the time this many hours after 9:00 on the day after tomorrow."""
    return (NINE + timedelta(hours=hours)).isoformat().replace("+00:00", "Z")


def interval(start: float, end: float) -> dict[str, str]:
    return {"start": format_time(start), "end": format_time(end)}


def event(start: float, end: float, *more: str) -> list[str]:
    """Return an event as lines of a calendar file."""
    times = (f"{(NINE + timedelta(hours=hours)):%Y%m%dT%H%M%SZ}" for hours in (start, end))
    begin, until = times
    return [
        "BEGIN:VEVENT",
        f"UID:{begin}",
        "SUMMARY:Secret plans",
        f"DTSTART:{begin}",
        f"DTEND:{until}",
        *more,
        "END:VEVENT",
    ]


def calendar(*events: list[str]) -> bytes:
    lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//test//EN", *(line for item in events for line in item)]
    return "\r\n".join([*lines, "END:VCALENDAR", ""]).encode()


def put(client: APIClient, path: str, body: Any) -> Any:
    if isinstance(body, bytes):
        return client.generic("PUT", path, body.decode(), "text/calendar")
    return client.put(path, body, format="json")


def busy(client: APIClient) -> list[dict[str, str]]:
    """Return Ann's busy times."""
    response = client.get(BUSY)
    assert response.status_code == 200, response.content
    result: list[dict[str, str]] = response.json()["busy"]
    return result


def get_warnings(client: APIClient) -> set[str]:
    """Return the sync warnings that an availability query reports for Ann."""
    start = int(NINE.timestamp()) // 60
    window = {"emails": ["ann@example.org"], "start": start, "end": start + 1440}
    data = client.post("/users/availability/query", window, format="json").json()
    _, is_stale, is_unread, until = data["calendars"]["ann@example.org"]
    warnings = {
        "stale": is_stale,
        "unread": is_unread,
        "beyond": until < start,
        "partial": bool(data.get("partial")),
    }
    return {name for name, is_set in warnings.items() if is_set}


def sync_due() -> None:
    """Sync all calendars that are due."""
    assert call("run_worker", "--once").code == 0


HOUR = timedelta(hours=1)


def kind(provider: OAuthCalendars) -> str:
    return type(provider).__name__.lower()


def authorize(calendar: dict[str, Any], browser: Client) -> str:
    """Open `connect_url` and respond at the provider. Return the path of the callback."""
    sent = browser.get(calendar["connect_url"].removeprefix("http://testserver"))
    assert sent.status_code == 302, sent.content
    back = requests.get(sent["Location"], allow_redirects=False, timeout=30)
    return back.headers["Location"].removeprefix("http://testserver")


def give_consent(calendar: dict[str, Any]) -> Any:
    """Do the user's part of connecting a calendar."""
    browser = Client()
    return browser.get(authorize(calendar, browser))


def connect(client: APIClient, provider: OAuthCalendars, **more: Any) -> dict[str, Any]:
    """Connect a calendar, sync it, and return it."""
    created = client.put(WORK, {"kind": kind(provider)} | more, format="json")
    assert created.status_code == 202, created.content
    assert give_consent(created.json())["Location"] == "/week/ann@example.org/calendars#saved"
    sync_due()
    return get_work_calendar(client)


def get_work_calendar(client: APIClient) -> dict[str, Any]:
    result: dict[str, Any] = client.get(WORK).json()
    return result


def sync_again(client: APIClient) -> dict[str, Any]:
    client.post(f"{WORK}/refresh")
    sync_due()
    return get_work_calendar(client)
