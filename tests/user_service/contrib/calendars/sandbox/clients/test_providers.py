"""Calendars of large providers, on fake servers."""

from ipaddress import ip_network
from typing import Any

import pytest

from tests.support.calendars.calendar_providers import (
    EVENT,
    PASSWORD,
    USERNAME,
    CalDAVProvider,
    Google,
    ICloud,
    Nextcloud,
    Outlook,
)
from tests.support.calendars.calendar_reader import fetch_caldav, fetch_feed
from user_service.contrib.calendars.sandbox.exceptions import RetryableSyncError, UserActionRequired

DAYS = {"start": 29_000_000, "end": 31_000_000}


@pytest.fixture(autouse=True)
def _private_networks(settings: Any) -> None:
    settings.CALENDAR_PRIVATE_NETWORKS = [ip_network("127.0.0.1/32")]


def as_stored(event: str) -> list[bytes]:
    """Return an event with the line endings of parsed XML."""
    return [event.replace("\r\n", "\n").encode()]


def test_icloud_calendars_are_synced_from_their_own_host() -> None:
    with CalDAVProvider() as calendars, ICloud(calendars) as icloud:
        first = fetch_caldav(icloud.url, USERNAME, PASSWORD, **DAYS)
        second = fetch_caldav(icloud.url, USERNAME, PASSWORD, state=first.state, **DAYS)

        assert list(first.vevents.values()) == [as_stored(EVENT)]
        assert second.vevents == {}
        assert first.state["addresses"] == second.state["addresses"] == ["ann@icloud.example"]
        with pytest.raises(UserActionRequired, match="does not accept this username and password"):
            fetch_caldav(icloud.url, USERNAME, "the Apple password", **DAYS)


@pytest.mark.parametrize("path", ["", "/remote.php/dav/", "/remote.php/dav/calendars/ann@example.org/work/"])
def test_nextcloud_calendars_are_found(path: str) -> None:
    with Nextcloud() as nextcloud:
        first = fetch_caldav(nextcloud.url + path, USERNAME, PASSWORD, **DAYS)

        assert list(first.vevents.values()) == [as_stored(EVENT)]
        nextcloud.begin_maintenance()
        with pytest.raises(RetryableSyncError, match="answered with status 503"):
            fetch_caldav(nextcloud.url + path, USERNAME, PASSWORD, state=first.state, **DAYS)


def test_published_calendar_of_microsoft_365_is_synced() -> None:
    with Outlook() as outlook:
        assert fetch_feed(outlook.calendar).content == EVENT.encode()
        with pytest.raises(RetryableSyncError, match="has nothing at this address"):
            fetch_feed(f"{outlook.url}/owa/calendar/gone/calendar.ics")


def test_secret_address_of_a_google_calendar_is_synced() -> None:
    with Google() as google:
        assert fetch_feed(google.url + google.path).content == EVENT.encode()
        with pytest.raises(RetryableSyncError, match="has nothing at this address"):
            fetch_feed(google.url + google.path.replace("7c1d", "reset"))
        google.is_busy = True
        with pytest.raises(RetryableSyncError, match="answered with status 429") as exc_info:
            fetch_feed(google.url + google.path)
        assert exc_info.value.retry_after == 3600
