"""Syncs a CalDAV account (RFC 4791): fetches the calendars that have changed since the previous sync.

The requests are in `caldav_discovery` and `caldav_events`.
"""

import hashlib
import re
import time
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any, Self, TypedDict

import orjson
from urllib3.util import parse_url

from user_service.contrib.calendars.models import MAX_SELECTED_CALENDARS
from user_service.contrib.calendars.sandbox.clients.caldav_discovery import (
    Location,
    RemoteCalendar,
    ResourceNotFound,
    contains_any,
    discover_locations,
    list_calendars,
)
from user_service.contrib.calendars.sandbox.clients.caldav_events import (
    fetch_calendar,
    fetch_missed_series,
    is_matched_by_recurrence,
    may_miss_series,
)
from user_service.contrib.calendars.sandbox.clients.http import (
    Credentials,
    Fetcher,
    FetchLimits,
    NetworkPolicy,
    NoResponse,
    normalize_url,
)
from user_service.contrib.calendars.sandbox.clients.webdav import DAV, Properties, normalize_path
from user_service.contrib.calendars.sandbox.exceptions import (
    TIMED_OUT,
    RetryableSyncError,
    SerializedError,
    SyncError,
    UserActionRequired,
)

MAX_NAME_LENGTH = 100
MAX_ACCOUNT_BYTES = 10 << 20
TOO_LARGE = f"It is larger than {MAX_ACCOUNT_BYTES >> 20} MiB. Choose other calendars."
READ_TIMEOUT_SECONDS = 10.0
# The sandbox's time limit for an account. It leaves time for other calendars after a request has timed out.
CALDAV_TIMEOUT_SECONDS = 2 * READ_TIMEOUT_SECONDS
# After this time, no request is sent. The margin is for returning the calendars fetched so far before the time limit.
DEADLINE_SECONDS = CALDAV_TIMEOUT_SECONDS - 4
RECENT_CHANGE_SECONDS = 60

# The calendars of an account by URL: the name of each, and whether it is selected.
CalendarNames = dict[str, tuple[str, bool]]

# The version of a whole calendar: RFC 6578, section 4, and Apple's older property.
_VERSION_PROPERTIES = (f"{DAV}sync-token", "{http://calendarserver.org/ns/}getctag")
# Appended to the stored version of a calendar that the next sync must fetch again.
_UNFINISHED = "?"
# On SOGo and EGroupware, a calendar's version ends with the Unix time of its last change.
_VERSION_TIMESTAMP = re.compile(r"(?<!\d)(\d{10})\D*$")


@dataclass(frozen=True, slots=True, kw_only=True)
class AccountState:
    """What one sync of an account stores for the next. The JSON keys are a released format and must not change.

    Attributes:
        account_hash: Identifies the URL and the username for which the state is valid.
        versions: The version of each calendar, by URL. If it is "" or ends with `_UNFINISHED`, it is fetched again.
        resume_url: Where the next sync starts, if this one ran out of time or bytes. Otherwise "".
        expands_recurrences: Whether the server is known to match a series by its later occurrences.
    """

    account_hash: str
    versions: dict[str, str]
    resume_url: str
    expands_recurrences: bool
    location: Location

    def to_json(self) -> dict[str, Any]:
        return {
            "account": self.account_hash,
            "seen": self.versions,
            "next": self.resume_url,
            "knows_rules": self.expands_recurrences,
            "urls": self.location.urls,
            "is_calendar": self.location.is_calendar,
            "addresses": self.location.emails,
            "others": self.location.shared_urls,
            "is_verified": True,
        }

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Self:
        """Raise KeyError for an empty state, or one of an earlier release that lacks a required key."""
        location = Location(data["urls"], data["is_calendar"], data["addresses"], data["others"])
        if not data.get("is_verified"):
            # Unverified URLs could be those of a redirect's host, which must not get the password.
            location = location.without_urls()
        return cls(
            account_hash=data["account"],
            versions=data["seen"],
            resume_url=data.get("next", ""),
            expands_recurrences=data.get("knows_rules", False),
            location=location,
        )


def without_versions(state: Mapping[str, Any]) -> dict[str, Any]:
    """Return a stored AccountState with which the next sync fetches every calendar, even an unchanged one."""
    versions = {url: version if version.endswith(_UNFINISHED) else "" for url, version in state.get("seen", {}).items()}
    return {**state, "seen": versions}


def get_synced_urls(state: Mapping[str, Any]) -> Collection[str]:
    """Return the calendars that a stored AccountState has a version for. The server has listed them in that sync."""
    return set(state.get("seen", ()))


class AccountResult(TypedDict):
    """The result of `fetch_account`. Calendars are keyed by URL, and a partly fetched one also has an error."""

    state: dict[str, Any]  # an AccountState
    names: CalendarNames
    event_counts: dict[str, int]  # of the calendars that have changed
    errors: dict[str, SerializedError]


def fetch_account(
    policy: NetworkPolicy,
    url: str,
    credentials: Credentials,
    state: dict[str, Any],
    days: range,
    selected_urls: Collection[str] = (),
) -> tuple[AccountResult, list[bytes]]:
    """Sandbox task: fetch the calendars of an account that have changed since the sync that returned `state`.

    `days` are UTC days since the epoch. Without `selected_urls`, the user's own calendars are fetched. The files are
    the events of all changed calendars, in the order of `event_counts`. An unchanged account takes one request.

    Raises:
        SyncError: Discovery failed, or the user has neither a selection nor calendars.
    """
    url, _ = normalize_url(url)
    limits = FetchLimits(MAX_ACCOUNT_BYTES, TOO_LARGE, READ_TIMEOUT_SECONDS)
    fetcher = Fetcher(policy, url, credentials, limits, time.monotonic() + DEADLINE_SECONDS)
    account_hash = hashlib.sha256(orjson.dumps((url, credentials.username))).hexdigest()
    previous = _load_state(state, account_hash)
    location, calendars = find_calendars(fetcher, url, previous, {normalize_path(url) for url in selected_urls})
    selected = {url: calendar.properties for url, calendar in calendars.items() if calendar.is_selected}
    if len(selected) > MAX_SELECTED_CALENDARS:
        raise UserActionRequired(f"It has more than {MAX_SELECTED_CALENDARS} calendars.")

    downloader = _AccountDownloader(fetcher, days, previous)
    downloader.fetch_changed(selected)
    if not all(map(fetcher.trusts, location.urls + location.shared_urls)):
        # A redirect has led there. The next sync must discover it again, because stored URLs get the password.
        location = location.without_urls()
    new_state = AccountState(
        account_hash=account_hash,
        versions=downloader.versions,
        resume_url=downloader.resume_url,
        expands_recurrences=downloader.expands_recurrences,
        location=location,
    )
    result = AccountResult(
        state=new_state.to_json(),
        names={url: (_get_display_name(url, props), is_selected) for url, (props, is_selected) in calendars.items()},
        event_counts={url: len(events) for url, events in downloader.events.items()},
        errors=downloader.errors,
    )
    return result, [event for events in downloader.events.values() for event in events.values()]


def _load_state(data: Mapping[str, Any], account_hash: str) -> AccountState | None:
    """Return the stored state, unless it is incomplete or the user has changed the URL or the username since."""
    try:
        state = AccountState.from_json(data)
    except KeyError:
        return None
    return state if state.account_hash == account_hash else None


class _AccountDownloader:
    """Fetches the changed calendars of an account, and collects the results by URL."""

    def __init__(self, fetcher: Fetcher, days: range, previous: AccountState | None) -> None:
        self._fetcher = fetcher
        self._days = days
        self._previous_versions = previous.versions if previous else {}
        self._previous_resume_url = previous.resume_url if previous else ""
        self._first_url = ""
        self._has_unanswered_query = False
        self.expands_recurrences = previous.expands_recurrences if previous else False
        self.resume_url = ""
        self.versions: dict[str, str] = {}
        self.events: dict[str, dict[str, bytes]] = {}
        self.errors: dict[str, SerializedError] = {}  # an exception would keep its response in memory

    def fetch_changed(self, calendars: Mapping[str, Properties]) -> None:
        """Fetch the calendars that have changed, or that the previous sync has left unfinished.

        Even a server that expands RRULEs may miss RDATEs. Those queries come last, so that they hold up no events. But
        an unfinished calendar is finished at once, so that an account that runs out of time makes progress.
        """
        urls = list(calendars)
        offset = urls.index(self._previous_resume_url) if self._previous_resume_url in calendars else 0
        postponed_urls = []
        for url in urls[offset:] + urls[:offset]:
            version = self.versions[url] = _compute_version(calendars[url], self._days)
            if version and version == self._previous_versions.get(url):
                continue
            self._first_url = self._first_url or url
            remaining_bytes = self._fetcher.remaining_bytes
            try:
                self.events[url] = self._fetch_calendar(url, calendars[url])
            except SyncError as exc:
                self.errors[url] = exc.serialize()
                self._leave_unfinished(url)
                self._fetcher.remaining_bytes = remaining_bytes  # only what is kept counts against the limit
                continue
            if not may_miss_series(calendars[url]):
                continue
            if self._previous_versions.get(url) == version + _UNFINISHED and not self._has_unanswered_query:
                self._add_missed_series(url, self.events[url], "RDATE")
            else:
                postponed_urls.append(url)
        # A slow calendar may use up the next sync too, so resume at the postponed calendars. Skip that if this sync has
        # resumed already, because calendars that change all the time would starve the slow one.
        if postponed_urls and self._fetcher.is_past_deadline and not self._previous_resume_url:
            self.resume_url = postponed_urls[0]
        for url in postponed_urls:
            self._add_missed_series(url, self.events[url], "RDATE")

    def _fetch_calendar(self, url: str, properties: Properties) -> dict[str, bytes]:
        events = fetch_calendar(self._fetcher, url, properties, self._days)
        if not self.expands_recurrences:
            self.expands_recurrences = any(is_matched_by_recurrence(event, self._days) for event in events.values())
        if not self.expands_recurrences and may_miss_series(properties):
            self._add_missed_series(url, events, "RRULE")
            # The deadline may have cut that query short. Fail, so that the next sync starts with this calendar.
            if self._fetcher.is_past_deadline and url != self._first_url:
                raise RetryableSyncError(TIMED_OUT.format(server=parse_url(url).host))
        return events

    def _add_missed_series(self, url: str, events: dict[str, bytes], rule_property: str) -> None:
        """Add to `events`, which count even if this fails. After a failure, the next sync tries again."""
        try:
            events.update(fetch_missed_series(self._fetcher, url, events, rule_property))
        except RetryableSyncError as exc:
            self.errors[url] = exc.serialize()
            self._leave_unfinished(url)
            if isinstance(exc, NoResponse):
                self._has_unanswered_query = True

    def _leave_unfinished(self, url: str) -> None:
        self.versions[url] = self.versions[url].removesuffix(_UNFINISHED) + _UNFINISHED
        is_budget_spent = self._fetcher.is_past_deadline or self._fetcher.remaining_bytes < 0
        # The first calendar had the whole budget, so starting with it again would not help.
        if is_budget_spent and url != self._first_url and not self.resume_url:
            self.resume_url = url


def _get_display_name(url: str, properties: Properties) -> str:
    """Return a calendar's display name, or else the last segment of its path."""
    element = properties.get(f"{DAV}displayname")
    display_name = "" if element is None else element.text
    return (display_name or normalize_path(url).rpartition("/")[2])[:MAX_NAME_LENGTH]


def find_unlisted(selected_urls: Collection[str], listed: CalendarNames, last_known: CalendarNames) -> CalendarNames:
    """Return the selected calendars that the server does not list, under their last known URLs and names."""
    listed_paths = {normalize_path(url) for url in listed}
    known_by_path = {normalize_path(url): (url, name) for url, (name, _) in last_known.items()}
    urls_by_path = {normalize_path(url): url for url in selected_urls}
    unlisted = [
        known_by_path.get(path) or (url, _get_display_name(url, {}))
        for path, url in urls_by_path.items()
        if path not in listed_paths
    ]
    return {url: (name, True) for url, name in unlisted}


def _compute_version(properties: Properties, days: range) -> str:
    """Return a version that changes with the calendar and the window, or "" if the server has no reliable one.

    A recent timestamp is unreliable: a second change within the same second would not alter it.
    """
    version = next((properties[name].text for name in _VERSION_PROPERTIES if name in properties), "") or ""
    timestamp = _VERSION_TIMESTAMP.search(version)
    if not version or (timestamp and abs(time.time() - int(timestamp[1])) < RECENT_CHANGE_SECONDS):
        return ""
    return hashlib.sha256(orjson.dumps((days.start, days.stop, version))).hexdigest()[:16]


def find_calendars(
    fetcher: Fetcher, url: str, previous: AccountState | None, selected_paths: Collection[str]
) -> tuple[Location, dict[str, RemoteCalendar]]:
    """Return the first location that has a selected calendar, and all its calendars by URL. Raise SyncError.

    If all `selected_paths` are gone, return the location with the most calendars, so that the user can select others.
    Only a list proves that they are gone: one with other calendars, or the empty one of their home.
    """
    synced_urls = previous.versions if previous else ()
    alternatives = []
    # Retryable, because a failing server may temporarily list no calendars.
    error = RetryableSyncError(f"{parse_url(url).host} shows no calendars of this user.")
    for location in discover_locations(fetcher, url, previous.location if previous else None):
        try:
            calendars = list_calendars(fetcher, location, synced_urls, selected_paths)
        except ResourceNotFound as exc:
            error = exc
            continue
        if any(calendar.is_selected for calendar in calendars.values()):
            return location, calendars
        if calendars or any(contains_any(home, selected_paths) for home in location.urls + location.shared_urls):
            alternatives.append((location, calendars))
    if selected_paths and alternatives:
        return max(alternatives, key=lambda alternative: len(alternative[1]))
    raise error
