"""Requests to user-service, and expected output, that several test modules share."""

from collections.abc import Callable
from typing import Any

from rest_framework.test import APIClient

OVERRIDES_PATH = "/users/ann@example.org/overrides"
CHRISTMAS_EVE_PATH = f"{OVERRIDES_PATH}/2026-12-24"
MORNING = {"intervals": [{"start": "08:30", "end": "12:00"}]}
AWAY: dict[str, Any] = {"intervals": []}


def put_json(client: APIClient, path: str, body: Any, **headers: str) -> Any:
    return client.put(path, body, format="json", headers=headers)


CreateUser = Callable[..., dict[str, Any]]
BATCH_PATH = "/users/availability/query"


def query_availability(client: APIClient, *emails: object, **extra: object) -> Any:
    return client.post(BATCH_PATH, {"emails": list(emails)} | extra, format="json")


EST_ERROR = "'EST' has no summer time. Did you mean 'America/New_York'?"


def get_timezone_error(response: Any) -> str:
    """Return the only error, which is about the time zone."""
    [error] = response.json()["errors"]
    assert (response.status_code, error["field"], error["code"]) == (400, "timezone", "unknown_timezone")
    return str(error["message"])


HOUR_HEADINGS = "          00    03    06    09    12    15    18    21"
