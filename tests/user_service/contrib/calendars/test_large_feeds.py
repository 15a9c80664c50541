"""Large feeds, and syncs on a busy machine."""

from datetime import datetime
from typing import Any

import pytest
import time_machine
from rest_framework.test import APIClient

from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars.calendar_api import (
    NINE,
    WORK,
    busy,
    calendar,
    event,
    get_work_calendar,
    interval,
    put,
    sync_due,
)
from tests.support.calendars.work_calendar import build_work_calendar
from user_service.contrib.calendars import settings as defaults
from user_service.contrib.calendars.sandbox import files, runner
from user_service.contrib.calendars.sandbox.clients import caldav, feed, oauth_busy_times

pytestmark = pytest.mark.usefixtures("calendar_keys", "ann")


@pytest.mark.parametrize(
    "size", [1 << 20, pytest.param(50 << 20, marks=[pytest.mark.long, pytest.mark.extended])], ids=["1 MiB", "50 MiB"]
)
def test_work_calendar_of_eight_years_is_synced(client: APIClient, monkeypatch: pytest.MonkeyPatch, size: int) -> None:
    # The CPU limit still applies. The wall-clock time depends on what else the machine runs.
    monkeypatch.setattr(files, "PARSE_TIMEOUT_SECONDS", 10 * files.PARSE_TIMEOUT_SECONDS)
    with StubServer() as server:
        server.behave = respond_with(build_work_calendar(size, NINE), "200 OK", "text/calendar")
        put(client, WORK, {"kind": "feed", "url": server.url})
        sync_due()

    assert get_work_calendar(client).items() >= {"state": "ok", "reason": "", "unread_events": 0}.items()
    assert busy(client)[-1] == interval(0, 1)  # and not the later meeting, which the owner has declined


def test_lease_outlasts_the_longest_sync() -> None:
    longest = (
        max(feed.FEED_TIMEOUT_SECONDS, caldav.CALDAV_TIMEOUT_SECONDS)
        + files.PARSE_TIMEOUT_SECONDS
        + 2 * runner.GRACE_SECONDS
    )

    assert longest >= oauth_busy_times.ACCOUNT_TIMEOUT_SECONDS + 2 * runner.GRACE_SECONDS
    assert longest < defaults.CALENDAR_LEASE_SECONDS


@pytest.mark.parametrize("kind", ["upload", "feed"])
def test_timeout_on_a_busy_machine_is_retried(client: APIClient, monkeypatch: pytest.MonkeyPatch, kind: str) -> None:
    content = calendar(event(0, 1))
    with StubServer() as server:
        server.behave = respond_with(content, "200 OK", "text/calendar", 'ETag: "1"')
        body: Any = content if kind == "upload" else {"kind": "feed", "url": server.url}
        put(client, WORK, body)
        with monkeypatch.context() as patch:
            patch.setattr(files, "PARSE_TIMEOUT_SECONDS", 1e-6)
            sync_due()
        failed = get_work_calendar(client)
        next_sync = datetime.fromisoformat(failed["next_read"])
        assert (failed["state"], failed["reason"]) == (
            "failing",
            "W2Meet was too busy to read it, and will try again soon.",
        )
        assert (next_sync - datetime.now(next_sync.tzinfo)).total_seconds() <= 120

        with time_machine.travel(next_sync):
            sync_due()

    assert (get_work_calendar(client)["state"], busy(client)) == ("ok", [interval(0, 1)])
