"""Requests to Google and Microsoft: new refresh tokens, errors, and where a token may go."""

from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.stub_server import close_connection, respond_with
from tests.support.calendars.calendar_api import (
    NINE,
    connect,
    sync_again,
)
from tests.support.calendars.oauth_calendars import Google, Microsoft, OAuthCalendars, respond_with_error
from user_service.contrib.calendars.sandbox.recurrence import MAX_BUSY_TIMES

pytestmark = pytest.mark.usefixtures("oauth_settings")


def test_new_refresh_token_of_microsoft_is_stored_with_the_busy_time(client: APIClient, microsoft: Microsoft) -> None:
    connect(client, microsoft)

    for _ in range(2):
        newest = list(microsoft.grants)[-1]
        microsoft.grants = {newest: microsoft.grants[newest]}
        assert sync_again(client)["state"] == "ok"


def test_new_refresh_token_is_stored_despite_too_many_busy_times(client: APIClient, microsoft: Microsoft) -> None:
    microsoft.others["team"] = []
    connect(client, microsoft, calendars=["primary", "team"])
    microsoft.events.clear()
    for index in range(MAX_BUSY_TIMES + 1):
        start = NINE + timedelta(minutes=2 * index)
        microsoft.add(start, start + timedelta(minutes=1), calendar="team" if index % 2 else "")
    microsoft.expire_access_tokens()
    assert "separate busy times" in sync_again(client)["reason"]

    microsoft.events.clear()
    newest = list(microsoft.grants)[-1]
    microsoft.grants = {newest: microsoft.grants[newest]}

    assert sync_again(client)["state"] == "ok"


@pytest.mark.parametrize(
    "reason", ["rateLimitExceeded", "userRateLimitExceeded", "quotaExceeded", "dailyLimitExceeded"]
)
def test_exceeded_quota_of_google_is_retried(client: APIClient, google: Google, reason: str) -> None:
    google.fail("403 Forbidden", reason)

    work = connect(client, google)

    assert (work["state"], work["reason"]) == ("failing", "Google Calendar gets too many requests from W2Meet.")


def test_retry_after_is_respected(client: APIClient, provider: Any) -> None:
    provider.fail("429 Too Many Requests", "TooManyRequests", "Retry-After: 7200")

    work = connect(client, provider)

    assert work["state"] == "failing"
    assert datetime.fromisoformat(work["next_read"]) > datetime.now(UTC) + timedelta(minutes=118)


@pytest.mark.parametrize(
    ("status", "code", "expected"),
    [
        ("500 Internal Server Error", "backendError", "failing"),
        ("503 Service Unavailable", "serviceNotAvailable", "failing"),
        ("403 Forbidden", "ErrorAccessDenied", "failing"),
        ("404 Not Found", "MailboxNotEnabledForRESTAPI", "failing"),
    ],
)
def test_errors_of_the_api(client: APIClient, provider: Any, status: str, code: str, expected: str) -> None:
    provider.fail(status, code)

    assert connect(client, provider)["state"] == expected


@pytest.mark.parametrize(
    "behavior",
    [close_connection, respond_with(b"<html>", "200 OK", "text/html"), respond_with([]), respond_with({"value": 1})],
)
def test_invalid_responses_are_retried(client: APIClient, provider: OAuthCalendars, behavior: Any) -> None:
    provider.api_behavior = behavior

    assert connect(client, provider)["state"] == "failing"


def test_retry_after_of_the_token_endpoint_is_respected(client: APIClient, provider: Any) -> None:
    connect(client, provider)
    provider.expire_access_tokens()
    provider.token_behavior = respond_with_error("400 Bad Request", "temporarily_unavailable", "Retry-After: 7200")

    work = sync_again(client)

    assert datetime.fromisoformat(work["next_read"]) > datetime.now(UTC) + timedelta(minutes=118)


@pytest.mark.quick
def test_next_page_on_another_host_gets_no_token(client: APIClient, microsoft: Microsoft) -> None:
    with Microsoft() as other:
        microsoft.api_behavior = respond_with({"value": [], "@odata.nextLink": f"{other.url}{other.api_path}"})

        assert connect(client, microsoft)["state"] == "failing"
        assert not other.received
