"""A CalDAV client (RFC 4791): discovers the calendars of an account, and fetches those that have changed."""

import hashlib
import re
import time
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Any, NamedTuple, Self, TypedDict
from urllib.parse import unquote, urljoin, urlsplit
from xml.sax.saxutils import escape

import orjson
from urllib3.util import parse_url

from common.domain.timezones import DAY, EPOCH
from user_service.contrib.calendars.models import MAX_SELECTED_CALENDARS
from user_service.contrib.calendars.sandbox.clients import webdav
from user_service.contrib.calendars.sandbox.clients.http import (
    Credentials,
    Fetcher,
    FetchLimits,
    NetworkPolicy,
    get_origin,
    normalize_url,
    resolve_url,
)
from user_service.contrib.calendars.sandbox.clients.webdav import (
    DAV,
    HREF,
    Properties,
    Resource,
    has_element,
    normalize_path,
)
from user_service.contrib.calendars.sandbox.exceptions import (
    RetryableSyncError,
    SerializedError,
    SyncError,
    UserActionRequired,
)

MAX_HREFS = 20  # per property
MAX_NAME_LENGTH = 100
MAX_ACCOUNT_BYTES = 10 << 20
READ_SECONDS = 10.0
# Twice the timeout of a request, so that there is time for other calendars after one has timed out.
CALDAV_SECONDS = 2 * READ_SECONDS
# After this time, no request is sent, and the calendars fetched so far are returned.
REQUEST_SECONDS = CALDAV_SECONDS - 4
MULTIGET_BATCH_SIZE = 200
RECENT_CHANGE_SECONDS = 60

WELL_KNOWN_PATH = "/.well-known/caldav"
CALDAV = "{urn:ietf:params:xml:ns:caldav}"
NAMESPACES = 'xmlns="DAV:" xmlns:C="urn:ietf:params:xml:ns:caldav" xmlns:S="http://calendarserver.org/ns/"'

# After one of these statuses, discovery tries the next URL.
_NOT_FOUND_STATUSES = (400, 403, 404, 405, 410, 501)
# How servers reject a query that they do not support.
_UNSUPPORTED_QUERY_STATUSES = range(400, 502)

_PROPFIND_RESOURCE = f"""<propfind {NAMESPACES}><prop>
<current-user-principal/><C:calendar-home-set/><C:calendar-user-address-set/><owner/><resourcetype/>
</prop></propfind>"""
# Some of these are defined only on calendars. If requested of a parent collection, Cyrus crashes and DAViCal fails.
_PROPFIND_CALENDARS = f"""<propfind {NAMESPACES}><prop>
<displayname/><resourcetype/><supported-report-set/><sync-token/><S:getctag/>
<C:supported-calendar-component-set/><C:schedule-calendar-transp/>
</prop></propfind>"""
_PROPFIND_MEMBERS = f"<propfind {NAMESPACES}><prop><getetag/></prop></propfind>"
_FREE_BUSY_QUERY = f"<C:free-busy-query {NAMESPACES}>{{time_range}}</C:free-busy-query>"
_CALENDAR_QUERY = f"""<C:calendar-query {NAMESPACES}><prop>{{prop}}</prop>
<C:filter><C:comp-filter name="VCALENDAR"><C:comp-filter name="VEVENT">{{filter}}</C:comp-filter></C:comp-filter>
</C:filter></C:calendar-query>"""
_MULTIGET = f"<C:calendar-multiget {NAMESPACES}><prop><C:calendar-data/></prop>{{hrefs}}</C:calendar-multiget>"

# A placeholder for an event that the server lists but does not send. The parser counts it as unread.
_UNREADABLE_EVENT = b"BEGIN:VCALENDAR\r\nBEGIN:VEVENT\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"
# The version of a whole calendar: RFC 6578, section 4, and Apple's older property.
_VERSION_PROPERTIES = (f"{DAV}sync-token", "{http://calendarserver.org/ns/}getctag")
# The versions of SOGo and EGroupware end with the Unix time of the last change.
_VERSION_TIMESTAMP = re.compile(r"(?<!\d)(\d{10})\D*$")
_VTIMEZONE = re.compile(rb"^BEGIN:VTIMEZONE.*?^END:VTIMEZONE", re.DOTALL | re.MULTILINE)
_START_OR_END_DATE = re.compile(rb"^DT(?:START|END)\b.*?:(\d{8})", re.MULTILINE)


@dataclass(frozen=True, slots=True)
class Location:
    """The result of discovery: where a user's calendars are.

    Attributes:
        urls: The user's calendar homes or, if `is_calendar`, the URL of a single calendar.
        emails: The user's addresses at the server.
        shared_urls: Other people's calendar homes. Their calendars are synced only if the user selects them.
    """

    urls: list[str]
    is_calendar: bool = False
    emails: list[str] = field(default_factory=list)
    shared_urls: list[str] = field(default_factory=list)


@dataclass(frozen=True, slots=True, kw_only=True)
class AccountState:
    """What one sync of an account stores for the next. The JSON keys are a released format and must not change.

    Attributes:
        account_hash: Identifies the URL and the username for which the state is valid.
        versions: The version of each calendar that was fetched, by URL.
        resume_url: The first calendar for which the sync ran out of time, or "".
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
        }

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Self:
        """Raise KeyError for an empty state, or one of an earlier release that lacks a required key."""
        return cls(
            account_hash=data["account"],
            versions=data["seen"],
            resume_url=data.get("next", ""),
            expands_recurrences=data.get("knows_rules", False),
            location=Location(data["urls"], data["is_calendar"], data["addresses"], data["others"]),
        )


class AccountResult(TypedDict):
    """The result of `fetch_account`. Calendars are keyed by URL."""

    state: dict[str, Any]  # an AccountState
    names: dict[str, tuple[str, bool]]  # of all calendars, each with whether it is selected
    event_counts: dict[str, int]  # of the calendars that have changed
    errors: dict[str, SerializedError]


class RemoteCalendar(NamedTuple):
    """A calendar collection, and whether it is synced."""

    properties: Properties
    is_selected: bool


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
        SyncError: Discovery failed, or no calendar is selected.
    """
    url, _ = normalize_url(url)
    too_large_message = f"It is larger than {MAX_ACCOUNT_BYTES >> 20} MiB. Choose other calendars."
    limits = FetchLimits(MAX_ACCOUNT_BYTES, too_large_message, READ_SECONDS)
    fetcher = Fetcher(policy, url, credentials, limits, time.monotonic() + REQUEST_SECONDS)
    account_hash = hashlib.sha256(orjson.dumps((url, credentials.username))).hexdigest()
    previous = _load_state(state, account_hash)
    location, calendars = find_calendars(fetcher, url, previous, {normalize_path(url) for url in selected_urls})
    selected = {url: calendar.properties for url, calendar in calendars.items() if calendar.is_selected}
    if len(selected) > MAX_SELECTED_CALENDARS:
        raise UserActionRequired(f"It has more than {MAX_SELECTED_CALENDARS} calendars.")

    download = _Download(fetcher, days, previous)
    download.fetch_changed(selected)
    new_state = AccountState(
        account_hash=account_hash,
        versions=download.versions,
        resume_url=download.resume_url,
        expands_recurrences=download.expands_recurrences,
        location=location,
    )
    result = AccountResult(
        state=new_state.to_json(),
        names={url: (_get_display_name(url, props), is_selected) for url, (props, is_selected) in calendars.items()},
        event_counts={url: len(events) for url, events in download.events.items()},
        errors={url: error.serialize() for url, error in download.errors.items()},
    )
    return result, [event for events in download.events.values() for event in events.values()]


def _load_state(data: Mapping[str, Any], account_hash: str) -> AccountState | None:
    """Return the stored state, unless it is incomplete or the user has changed the URL or the username since."""
    try:
        state = AccountState.from_json(data)
    except KeyError:
        return None
    return state if state.account_hash == account_hash else None


class _Download:
    """Fetches the changed calendars of an account, and collects the results by URL."""

    def __init__(self, fetcher: Fetcher, days: range, previous: AccountState | None) -> None:
        self._fetcher = fetcher
        self._days = days
        self._previous_versions = previous.versions if previous else {}
        self._first_url = previous.resume_url if previous else ""
        self.expands_recurrences = previous.expands_recurrences if previous else False
        self.resume_url = ""
        self.versions: dict[str, str] = {}
        self.events: dict[str, dict[str, bytes]] = {}
        self.errors: dict[str, SyncError] = {}

    def fetch_changed(self, calendars: Mapping[str, Properties]) -> None:
        # Start with the calendar for which the previous sync ran out of time.
        urls = list(calendars)
        offset = urls.index(self._first_url) if self._first_url in calendars else 0
        for index, url in enumerate(urls[offset:] + urls[:offset]):
            version = _compute_version(calendars[url], self._days)
            if not version or version != self._previous_versions.get(url):
                try:
                    self.events[url] = self._fetch_calendar(url, calendars[url], is_first=index == 0)
                except SyncError as exc:
                    self.errors[url] = exc
                    # The first calendar had the whole time budget, so starting with it again would not help.
                    if self._fetcher.is_past_deadline and index > 0 and not self.resume_url:
                        self.resume_url = url
                    continue
            self.versions[url] = version
        for url, events in self.events.items():
            events.update(fetch_missed_series(self._fetcher, url, events, "RDATE"))

    def _fetch_calendar(self, url: str, properties: Properties, *, is_first: bool) -> dict[str, bytes]:
        events = fetch_calendar(self._fetcher, url, properties, self._days)
        if not self.expands_recurrences:
            self.expands_recurrences = any(_is_matched_by_recurrence(event, self._days) for event in events.values())
        if not self.expands_recurrences:
            events.update(fetch_missed_series(self._fetcher, url, events, "RRULE"))
            if self._fetcher.is_past_deadline and not is_first:
                raise RetryableSyncError(f"{parse_url(url).host} does not answer in time.")
        return events


def _get_display_name(url: str, properties: Properties) -> str:
    """Return a calendar's display name, or else the last segment of its path."""
    element = properties.get(f"{DAV}displayname")
    display_name = "" if element is None else element.text
    return (display_name or normalize_path(url).rpartition("/")[2])[:MAX_NAME_LENGTH]


def _compute_version(properties: Properties, days: range) -> str:
    """Return a version that changes with the calendar and the window, or "" if the server has no reliable one.

    A recent timestamp is unreliable: a second change within the same second would not alter it.
    """
    version = next((properties[name].text for name in _VERSION_PROPERTIES if name in properties), "") or ""
    timestamp = _VERSION_TIMESTAMP.search(version)
    if not version or (timestamp and abs(time.time() - int(timestamp[1])) < RECENT_CHANGE_SECONDS):
        return ""
    return hashlib.sha256(orjson.dumps((days.start, days.stop, version))).hexdigest()[:16]


def fetch_calendar(fetcher: Fetcher, url: str, properties: Properties, days: range) -> dict[str, bytes]:
    """Return a calendar's events by path (RFC 4791, section 7.8), or its VFREEBUSY if the server shares only that."""
    reports = f"{DAV}supported-report-set"
    # Free/busy is only a fallback: servers treat all-day events as UTC days there, and declined invitations as busy.
    shares_events = has_element(properties, reports, f"{CALDAV}calendar-query")
    if not shares_events and has_element(properties, reports, f"{CALDAV}free-busy-query"):
        query = _FREE_BUSY_QUERY.format(time_range=_format_time_range(days.start, days.stop))
        response = webdav.send_request(fetcher, "REPORT", url, 1, query)
        if response.status == HTTPStatus.OK and b"BEGIN:VCALENDAR" in response.content:
            return {url: response.content}

    # Add a day on both sides, because the user's days are offset from UTC days.
    time_range = _format_time_range(days.start - 1, days.stop + 1)
    events = _query_events(fetcher, url, _CALENDAR_QUERY.format(prop="<C:calendar-data/>", filter=time_range))
    if paths_without_data := [path for path, event in events.items() if not event]:
        events.update(_multiget_events(fetcher, url, paths_without_data))
    if events and not any(events.values()):
        raise RetryableSyncError(f"{parse_url(url).host} returned only a part of a calendar.")
    return {path: event or _UNREADABLE_EVENT for path, event in events.items()}


def fetch_missed_series(fetcher: Fetcher, url: str, fetched: Collection[str], rule_property: str) -> dict[str, bytes]:
    """Return the events with an RRULE or RDATE that the time-range query missed because they start before the window.

    Xandikos and Zimbra match only the first occurrence of a series, and so does sabre/dav for an RDATE. Some releases
    of Stalwart never match anything. If the RRULE query fails, one unread event stands in for the missing series.
    """
    if url in fetched:  # a VFREEBUSY
        return {}
    remaining_bytes = fetcher.remaining_bytes  # this workaround must not use up the budget of other calendars
    try:
        query = _CALENDAR_QUERY.format(prop="<getetag/>", filter=f'<C:prop-filter name="{rule_property}"/>')
        paths = set(_query_events(fetcher, url, query, ignored_statuses=_UNSUPPORTED_QUERY_STATUSES))
        if rule_property == "RRULE" and not fetched and not paths:
            paths = set(_query_events(fetcher, url, _PROPFIND_MEMBERS, "PROPFIND"))
            if paths and _query_events(fetcher, url, _CALENDAR_QUERY.format(prop="<getetag/>", filter="")):
                return {}  # queries work, so all events are outside the window
        return _multiget_events(fetcher, url, sorted(paths.difference(fetched)))
    except RetryableSyncError:
        return {"": _UNREADABLE_EVENT} if rule_property == "RRULE" else {}
    finally:
        fetcher.remaining_bytes = remaining_bytes


def _multiget_events(fetcher: Fetcher, url: str, paths: list[str]) -> dict[str, bytes]:
    """Fetch events by path. Those that the server does not send are omitted."""
    events: dict[str, bytes] = {}
    for start in range(0, len(paths), MULTIGET_BATCH_SIZE):
        hrefs = "".join(f"<href>{escape(path)}</href>" for path in paths[start : start + MULTIGET_BATCH_SIZE])
        events.update(_query_events(fetcher, url, _MULTIGET.format(hrefs=hrefs)))
    return {path: event for path, event in events.items() if event}


def _query_events(
    fetcher: Fetcher, url: str, body: str, method: str = "REPORT", *, ignored_statuses: Collection[int] = ()
) -> dict[str, bytes]:
    """Return the events in a response by path, with b"" for one without data. Raise SyncError if it is truncated."""
    response = webdav.send_request(fetcher, method, url, 1, body)
    if response.status in ignored_statuses:
        return {}
    events = {}
    for resource in webdav.parse_multistatus(response):
        if normalize_path(resource.url) != normalize_path(url):  # iCloud also lists the calendar itself
            data = resource.properties.get(f"{CALDAV}calendar-data")
            events[urlsplit(resource.url).path] = b"" if data is None else (data.text or "").encode()
        elif resource.status:  # the server has truncated the result
            raise RetryableSyncError(f"{parse_url(url).host} returned only a part of a calendar.")
    return events


def _is_matched_by_recurrence(event: bytes, days: range) -> bool:
    """Return whether the server had to expand a series to match it: its first occurrence ends before the window."""
    text = _VTIMEZONE.sub(b"", event)
    cutoff = f"{EPOCH + (days.start - 2) * DAY:%Y%m%d}".encode()
    is_series = b"\nRRULE" in text and b"\nDTEND" in text and b"\nRECURRENCE-ID" not in text
    return is_series and all(day < cutoff for day in _START_OR_END_DATE.findall(text))


def _format_time_range(start_day: int, end_day: int) -> str:
    start, end = EPOCH + start_day * DAY, EPOCH + end_day * DAY
    return f'<C:time-range start="{start:%Y%m%dT%H%M%SZ}" end="{end:%Y%m%dT%H%M%SZ}"/>'


def find_calendars(
    fetcher: Fetcher, url: str, previous: AccountState | None, selected_paths: Collection[str]
) -> tuple[Location, dict[str, RemoteCalendar]]:
    """Return the first location that has a selected calendar, and all its calendars by URL. Raise SyncError."""
    synced_urls = previous.versions if previous else ()
    for location in discover_locations(fetcher, url, previous.location if previous else None):
        calendars = list_calendars(fetcher, location, synced_urls, selected_paths)
        if any(calendar.is_selected for calendar in calendars.values()):
            return location, calendars
    # Retryable, because a failing server may temporarily list no calendars.
    host = parse_url(url).host
    if selected_paths:
        raise RetryableSyncError(f"{host} shows none of the chosen calendars.")
    raise RetryableSyncError(f"{host} shows no calendars of this user.")


def discover_locations(fetcher: Fetcher, url: str, previous: Location | None) -> Iterator[Location]:
    """Yield candidate locations: the previous one, then those discovered from `url` (RFC 6764, section 6)."""
    if previous:
        for home in previous.urls + previous.shared_urls:
            fetcher.trust(home)
        yield previous

    candidates = [urljoin(url, WELL_KNOWN_PATH), urljoin(url, "/")]
    if url not in candidates:
        candidates.insert(0, url)
    fallback_urls = []
    for candidate in candidates:
        resource = fetch_resource(fetcher, candidate)
        if resource is None:
            continue
        if _is_calendar(resource.properties):
            yield Location([resource.url], is_calendar=True)
            return
        if principal_urls := _follow_hrefs(fetcher, resource.url, resource.properties, f"{DAV}current-user-principal"):
            resource = fetch_resource(fetcher, principal_urls[0]) or resource
        if homes := _follow_hrefs(fetcher, resource.url, resource.properties, f"{CALDAV}calendar-home-set"):
            yield _classify_homes(fetcher, resource, homes)
            return
        fallback_urls.append(resource.url)
    # GMX and Kerio report no principal: the URL itself lists the calendars.
    for fallback_url in fallback_urls:
        yield Location([fallback_url])


def _classify_homes(fetcher: Fetcher, principal: Resource, homes: list[str]) -> Location:
    """Separate the user's calendar homes from those of colleagues, which Stalwart and RustiCal also list."""
    own_homes = homes
    if len(homes) > 1:
        own_homes = [home for home in homes if not _has_other_owner(fetcher, home, principal.url)] or homes[:1]
    shared_homes = [home for home in homes if home not in own_homes]
    return Location(own_homes, emails=_get_emails(principal.properties), shared_urls=shared_homes)


def _has_other_owner(fetcher: Fetcher, home: str, principal_url: str) -> bool:
    resource = fetch_resource(fetcher, home)
    owner_urls = _follow_hrefs(fetcher, home, resource.properties, f"{DAV}owner") if resource else []
    return bool(owner_urls) and normalize_path(owner_urls[0]) != normalize_path(principal_url)


def _get_emails(properties: Properties) -> list[str]:
    """Return the `mailto:` addresses among a principal's calendar user addresses (RFC 6638, section 2.4.1)."""
    address_set = properties.get(f"{CALDAV}calendar-user-address-set")
    uris = [] if address_set is None else [href.text or "" for href in address_set.iterfind(HREF)]
    emails = [unquote(uri[len("mailto:") :]).strip().lower() for uri in uris if uri.lower().startswith("mailto:")]
    return emails[:MAX_HREFS]


def _follow_hrefs(fetcher: Fetcher, base_url: str, properties: Properties, name: str) -> list[str]:
    """Return the URLs in a property. If the server that lists them is trusted with the password, so are they.

    iCloud, for example, serves calendars and principals from different hosts.
    """
    hrefs = properties[name].iterfind(HREF) if name in properties else ()
    urls = [resolve_url(base_url, href.text) for href in hrefs if href.text][:MAX_HREFS]
    if fetcher.trusts(base_url):
        for url in urls:
            fetcher.trust(url)
    return urls


def list_calendars(
    fetcher: Fetcher, location: Location, synced_urls: Collection[str], selected_paths: Collection[str]
) -> dict[str, RemoteCalendar]:
    """Return the event calendars at a location, by URL.

    Without `selected_paths`, the user's own calendars are selected, except transparent ones (RFC 6638, section 9.1). A
    calendar in `synced_urls` is returned even if the server temporarily omits its resource type.
    """
    calendars = {}
    for home in location.urls + location.shared_urls:
        is_own_home = home in location.urls
        try:
            resources = _propfind(fetcher, home, 0 if location.is_calendar else 1, _PROPFIND_CALENDARS)
        except RetryableSyncError:
            if is_own_home or any(path.startswith(normalize_path(home)) for path in selected_paths):
                raise
            continue
        for url, _, properties in resources:
            is_calendar = _is_calendar(properties) or (url in synced_urls and f"{DAV}resourcetype" not in properties)
            if not (is_calendar and get_origin(url) == get_origin(home) and _supports_events(properties)):
                continue
            if selected_paths:
                is_selected = normalize_path(url) in selected_paths
            else:
                is_transparent = has_element(properties, f"{CALDAV}schedule-calendar-transp", f"{CALDAV}transparent")
                is_selected = location.is_calendar or (is_own_home and not is_transparent)
            calendars[url] = RemoteCalendar(properties, is_selected)
    return calendars


def fetch_resource(fetcher: Fetcher, url: str) -> Resource | None:
    """Return the discovery properties of a URL, or None if it is not a WebDAV resource.

    A request with depth 0 has one response (RFC 4918, section 9.1). Its URL may be spelled differently from `url`.
    """
    return next(iter(_propfind(fetcher, url, 0, _PROPFIND_RESOURCE)), None)


def _propfind(fetcher: Fetcher, url: str, depth: int, body: str) -> list[Resource]:
    response = webdav.send_request(fetcher, "PROPFIND", url, depth, body)
    if response.status in _NOT_FOUND_STATUSES or response.status == HTTPStatus.OK:
        return []
    return webdav.parse_multistatus(response)


def _is_calendar(properties: Properties) -> bool:
    return has_element(properties, f"{DAV}resourcetype", f"{CALDAV}calendar")


def _supports_events(properties: Properties) -> bool:
    names = {component.get("name") for component in properties.get(f"{CALDAV}supported-calendar-component-set", ())}
    return not names or "VEVENT" in names
