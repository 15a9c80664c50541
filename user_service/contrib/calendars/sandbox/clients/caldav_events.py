"""CalDAV queries that fetch the events of one calendar (RFC 4791, sections 7.8 to 7.10)."""

import re
from collections.abc import Collection
from functools import partial
from http import HTTPStatus
from urllib.parse import urlsplit
from xml.sax.saxutils import escape

from urllib3.util import parse_url

from common.domain.timezones import DAY, EPOCH
from user_service.contrib.calendars.sandbox.clients import webdav
from user_service.contrib.calendars.sandbox.clients.http import PRECONDITION_STATUSES, Fetcher, FetchResponse
from user_service.contrib.calendars.sandbox.clients.webdav import (
    CALDAV,
    DAV,
    NAMESPACES,
    Properties,
    has_element,
    normalize_path,
)
from user_service.contrib.calendars.sandbox.exceptions import READING_FORBIDDEN, RetryableSyncError

MULTIGET_BATCH_SIZE = 200

# How servers reject a query that they do not support.
_UNSUPPORTED_QUERY_STATUSES = set(range(400, 502)) - {HTTPStatus.TOO_MANY_REQUESTS}
_RADICALE_SYNC_PREFIX = "http://radicale.org/ns/sync/"

_PROPFIND_MEMBERS = f"<propfind {NAMESPACES}><prop><getetag/></prop></propfind>"
_FREE_BUSY_QUERY = f"<C:free-busy-query {NAMESPACES}>{{time_range}}</C:free-busy-query>"
_CALENDAR_QUERY = f"""<C:calendar-query {NAMESPACES}><prop>{{prop}}</prop>
<C:filter><C:comp-filter name="VCALENDAR"><C:comp-filter name="VEVENT">{{filter}}</C:comp-filter></C:comp-filter>
</C:filter></C:calendar-query>"""
_MULTIGET = f"<C:calendar-multiget {NAMESPACES}><prop><C:calendar-data/></prop>{{hrefs}}</C:calendar-multiget>"

# A placeholder for an event that the server lists but does not send. The parser counts it as unread.
_UNREADABLE_EVENT = b"BEGIN:VCALENDAR\r\nBEGIN:VEVENT\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"
_VTIMEZONE = re.compile(rb"^BEGIN:VTIMEZONE.*?(?:^END:VTIMEZONE|\Z)", re.DOTALL | re.MULTILINE)
_START_OR_END_DATE = re.compile(rb"^DT(?:START|END)\b.*?:(\d{8})", re.MULTILINE)


def fetch_calendar(fetcher: Fetcher, url: str, properties: Properties, days: range) -> dict[str, bytes]:
    """Return a calendar's events by path (RFC 4791, section 7.8), or its VFREEBUSY if the server shares only that."""
    reports = f"{DAV}supported-report-set"
    # Free/busy is only a fallback: servers treat all-day events as UTC days there, and declined invitations as busy.
    shares_events = has_element(properties, reports, f"{CALDAV}calendar-query")
    if not shares_events and has_element(properties, reports, f"{CALDAV}free-busy-query"):
        query = _FREE_BUSY_QUERY.format(time_range=_format_time_range(days.start, days.stop))
        response = _send_query(fetcher, "REPORT", url, query)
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


def may_miss_series(properties: Properties) -> bool:
    """Return whether a calendar needs `fetch_missed_series`.

    Radicale's time-range query finds every series, unless only RANGE=THISANDFUTURE moves it into the window. For any
    other query, it parses all past events, and times out.
    """
    sync_token = properties.get(f"{DAV}sync-token")
    return sync_token is None or not (sync_token.text or "").startswith(_RADICALE_SYNC_PREFIX)


def fetch_missed_series(fetcher: Fetcher, url: str, fetched: Collection[str], rule_property: str) -> dict[str, bytes]:
    """Return the events with an RRULE or RDATE that the time-range query missed because they start before the window.

    Xandikos and Zimbra match only the first occurrence of a series, and so does sabre/dav for an RDATE. Some releases
    of Stalwart never match anything. Raise SyncError, unless the server does not support the query.
    """
    if url in fetched:  # `fetch_calendar` returned a VFREEBUSY, not events
        return {}
    remaining_bytes = fetcher.remaining_bytes  # this workaround must not use up the budget of other calendars
    probe = partial(_query_events, fetcher, url, ignored_statuses=_UNSUPPORTED_QUERY_STATUSES)
    try:
        query = _CALENDAR_QUERY.format(prop="<getetag/>", filter=f'<C:prop-filter name="{rule_property}"/>')
        paths = set(probe(query))
        if rule_property == "RRULE" and not fetched and not paths:
            # No query has matched anything, so queries may be broken. List all events with PROPFIND instead.
            paths = set(probe(_PROPFIND_MEMBERS, "PROPFIND"))
            if paths and probe(_CALENDAR_QUERY.format(prop="<getetag/>", filter="")):
                return {}  # queries work, so all events are outside the window
        return _multiget_events(fetcher, url, sorted(paths.difference(fetched)))
    finally:
        fetcher.remaining_bytes = remaining_bytes


def _multiget_events(fetcher: Fetcher, url: str, paths: list[str]) -> dict[str, bytes]:
    """Fetch events by path. Those that the server does not send are omitted."""
    events: dict[str, bytes] = {}
    for start in range(0, len(paths), MULTIGET_BATCH_SIZE):
        hrefs = "".join(f"<href>{escape(path)}</href>" for path in paths[start : start + MULTIGET_BATCH_SIZE])
        events.update(_query_events(fetcher, url, _MULTIGET.format(hrefs=hrefs)))
    return {path: event for path, event in events.items() if event}


def _send_query(fetcher: Fetcher, method: str, url: str, body: str) -> FetchResponse:
    """Raise SyncError, also if the query ends after the server's `max-date-time` (RFC 4791, section 7.8)."""
    response = webdav.send_request(fetcher, method, url, 1, body)
    if response.status in PRECONDITION_STATUSES and b"max-date-time" in response.content:
        raise RetryableSyncError(READING_FORBIDDEN.format(server=parse_url(url).host))
    return response


def _query_events(
    fetcher: Fetcher, url: str, body: str, method: str = "REPORT", *, ignored_statuses: Collection[int] = ()
) -> dict[str, bytes]:
    """Return the events in a response by path, with b"" for one without data. Raise SyncError if it is truncated."""
    response = _send_query(fetcher, method, url, body)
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


def is_matched_by_recurrence(event: bytes, days: range) -> bool:
    """Return whether the server had to expand a series to match it: its first occurrence ends before the window."""
    text = _VTIMEZONE.sub(b"", event)
    # The query starts one day before `days`. The second day allows for the event's time zone.
    cutoff = f"{EPOCH + (days.start - 2) * DAY:%Y%m%d}".encode()
    # Two kinds of series prove nothing. Without DTEND, the end of the first occurrence is not known here. With a
    # RECURRENCE-ID, the server may have matched that override without expanding the rule.
    is_simple_series = b"\nRRULE" in text and b"\nDTEND" in text and b"\nRECURRENCE-ID" not in text
    return is_simple_series and all(day < cutoff for day in _START_OR_END_DATE.findall(text))


def _format_time_range(start_day: int, end_day: int) -> str:
    start, end = EPOCH + start_day * DAY, EPOCH + end_day * DAY
    return f'<C:time-range start="{start:%Y%m%dT%H%M%SZ}" end="{end:%Y%m%dT%H%M%SZ}"/>'
