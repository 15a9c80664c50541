"""Shared data and helpers for the tests of availability queries and suggestions."""

from collections.abc import Callable
from datetime import UTC, datetime
from typing import Any
from zoneinfo import ZoneInfo

import requests

from tests.support.system.servers import Service

SendQuery = Callable[..., Any]  # the fixtures `common` and `suggest`

MONDAY = "2026-11-23"
DAY = {"start": MONDAY, "end": "2026-11-24"}
WEEK = {"start": MONDAY, "end": "2026-11-30"}
# For suggestions, which are never past.
FUTURE_MONDAY = "2037-11-23"
FUTURE_DAY = {"start": FUTURE_MONDAY, "end": "2037-11-24"}
FUTURE_WEEK = {"start": FUTURE_MONDAY, "end": "2037-11-30"}


def get_local_noon() -> datetime:
    """Return the current time in a zone without DST in which it is between 12:00 and 13:00."""
    now = datetime.now(UTC)
    return now.astimezone(ZoneInfo(f"Etc/GMT{now.hour - 12:+}"))


def list_common_intervals(result: Any) -> list[tuple[str, str]]:
    """Return start and end of each common interval."""
    return [(interval["start"], interval["end"]) for interval in result["common"]]


def summarize_alternatives(result: Any) -> list[tuple[str, list[str]]]:
    """Return the day and the hours of each alternative, and who is missing."""
    return [
        (f"{item['day']} {item['start'][11:16]}-{item['end'][11:16]}", item["missing"])
        for item in result["alternatives"]
    ]


def put_resource(users: Service, email: str, path: str, body: Any) -> None:
    response = requests.put(f"{users.url}/users/{email}/{path}", json=body, timeout=30)
    assert response.status_code in {200, 201}, response.text


def busy_calendar(start: str, end: str) -> dict[str, Any]:
    """Return a calendar with one meeting."""
    return {"kind": "busy", "intervals": [{"start": start, "end": end}]}
