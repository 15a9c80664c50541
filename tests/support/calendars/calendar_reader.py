"""Fetch and parse calendars in sandbox processes, as the worker does."""

import zlib
from collections.abc import Sequence
from datetime import UTC, datetime
from itertools import islice
from typing import Any, NamedTuple

from tests.support.calendars.calendar_files import ANN, BERLIN, END, START, minute
from user_service.contrib.calendars import sync
from user_service.contrib.calendars.models import Calendar, CalendarKind
from user_service.contrib.calendars.sandbox.clients import caldav, feed, http
from user_service.contrib.calendars.sandbox.exceptions import RetryableSyncError, SyncError
from user_service.contrib.calendars.sandbox.runner import run_in_sandbox
from user_service.models import User

USER = User(email=ANN, name="Ann", created_at=datetime.now(UTC), updated_at=datetime.now(UTC), timezone=BERLIN)


def sync_file(
    content: bytes | None = None, *, stored: Calendar | None = None, start: str = START, end: str = END
) -> Calendar:
    """Parse a file or, without one, the reduced file of the `stored` calendar."""
    calendar = stored or Calendar(name="work", kind=CalendarKind.UPLOAD)
    if content is not None:
        calendar = calendar.with_file(content)
    return sync.sync_upload(calendar, USER, minute(start), minute(end))


class Fetched(NamedTuple):
    """A feed, or None if it has not changed."""

    content: bytes | None
    etag: str
    last_modified: str


def fetch_feed(url: str, etag: str = "", last_modified: str = "") -> Fetched:
    arguments = sync.get_network_policy(), url, etag, last_modified
    (*validators, _), contents = run_in_sandbox(
        feed.FEED_TIMEOUT_SECONDS, RetryableSyncError, feed.fetch_feed, *arguments
    )
    return Fetched(zlib.decompress(contents[0]) if contents else None, *validators)


class Account(NamedTuple):
    """A CalDAV account. By URL, `names` has all calendars, `vevents` the changed ones, `errors` those that failed."""

    state: dict[str, Any]
    names: dict[str, str]
    vevents: dict[str, list[bytes]]
    errors: dict[str, tuple[str, str, int]]


def fetch_caldav(
    url: str,
    username: str,
    password: str,
    *,
    state: dict[str, Any] | None = None,
    start: int,
    end: int,
    selected_urls: Sequence[str] = (),
) -> Account:
    """Fetch an account between two minutes since the epoch, which begin and end a day."""
    days = range(start // 1440, -(-end // 1440))
    arguments = sync.get_network_policy(), url, http.Credentials(username, password), state or {}, days, selected_urls
    result, vevents = run_in_sandbox(
        caldav.CALDAV_TIMEOUT_SECONDS, RetryableSyncError, caldav.fetch_account, *arguments
    )
    names = {url: name for url, (name, is_selected) in result["names"].items() if is_selected}
    if result["errors"].keys() - result["event_counts"].keys() == names.keys():
        raise SyncError.deserialize(*next(iter(result["errors"].values())))
    remaining = iter(vevents)
    changed = {url: list(islice(remaining, count)) for url, count in result["event_counts"].items()}
    return Account(result["state"], names, changed, result["errors"])
