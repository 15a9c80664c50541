"""Fetch the events of CalDAV accounts (RFC 4791), unless nothing has changed."""

import hashlib
import re
import time
from collections.abc import Collection, Iterator
from dataclasses import asdict, dataclass, field, fields
from functools import partial
from http import HTTPStatus
from typing import Any
from urllib.parse import unquote, urljoin, urlsplit
from xml.sax.saxutils import escape

import orjson
from urllib3.util import parse_url

from common.domain.timezones import DAY, EPOCH
from user_service.contrib.calendars.sandbox.clients import http, webdav
from user_service.contrib.calendars.sandbox.clients.http import (
    Credentials,
    Fetcher,
    NetworkPolicy,
    get_origin,
    resolve_url,
)
from user_service.contrib.calendars.sandbox.clients.webdav import DAV, HREF, Properties, contains, find_path
from user_service.contrib.calendars.sandbox.exceptions import RetryableSyncError, SyncError, UserActionRequired

MAX_ADDRESSES = 20
MAX_CALENDARS = 50
MAX_NAME = 100
CALDAV_SECONDS = 2 * http.FETCH_SECONDS  # so that others are read after one that does not answer
REQUEST_SECONDS = CALDAV_SECONDS - 4  # after that, what has been read is returned
BATCH = 200  # events
RECENT_SECONDS = 60

WELL_KNOWN = "/.well-known/caldav"
CALDAV = "{urn:ietf:params:xml:ns:caldav}"
NAMESPACES = 'xmlns="DAV:" xmlns:C="urn:ietf:params:xml:ns:caldav" xmlns:S="http://calendarserver.org/ns/"'
# Discovery tries the next address after one of these.
_NOT_HERE = (400, 403, 404, 405, 410, 501)
_REFUSALS = range(400, 502)  # of a query that the server does not know
_RESOURCE = f"""<propfind {NAMESPACES}><prop>
<current-user-principal/><C:calendar-home-set/><C:calendar-user-address-set/><owner/><resourcetype/>
</prop></propfind>"""
# Some of these are defined on calendars only. Asked of collections above them, Cyrus crashes, and DAViCal answers 500.
_CALENDARS = f"""<propfind {NAMESPACES}><prop>
<displayname/><resourcetype/><supported-report-set/><sync-token/><S:getctag/>
<C:supported-calendar-component-set/><C:schedule-calendar-transp/>
</prop></propfind>"""
# Stands for an event that the server lists but does not send.
_UNREADABLE_EVENT = b"BEGIN:VCALENDAR\r\nBEGIN:VEVENT\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"
# The version of a whole calendar: RFC 6578, section 4, and Apple's older property.
_VERSIONS = (f"{DAV}sync-token", "{http://calendarserver.org/ns/}getctag")
# The versions of SOGo and EGroupware end with the time of the last change, in seconds since 1970.
_CHANGED_AT = re.compile(r"(?<!\d)(\d{10})\D*$")
_BUSY_TIME = f"""<C:free-busy-query {NAMESPACES}><C:time-range start="{{start}}" end="{{end}}"/></C:free-busy-query>"""
_EVENTS = f"""<C:calendar-query {NAMESPACES}><prop>{{prop}}</prop>
<C:filter><C:comp-filter name="VCALENDAR"><C:comp-filter name="VEVENT">{{only}}</C:comp-filter></C:comp-filter>
</C:filter></C:calendar-query>"""
_MULTIGET = f"""<C:calendar-multiget {NAMESPACES}><prop><C:calendar-data/></prop>{{links}}</C:calendar-multiget>"""
_MEMBERS = f"<propfind {NAMESPACES}><prop><getetag/></prop></propfind>"
_ZONES = re.compile(rb"^BEGIN:VTIMEZONE.*?^END:VTIMEZONE", re.DOTALL | re.MULTILINE)
_DAYS = re.compile(rb"^DT(?:START|END)\b.*?:(\d{8})", re.MULTILINE)


@dataclass(frozen=True, slots=True)
class Place:
    """A single calendar, or the collections that have all calendars of an account, and the emails of its user.

    `others` are collections of other people: their calendars only count if the user chooses them.
    """

    urls: list[str]
    is_calendar: bool = False
    addresses: list[str] = field(default_factory=list)
    others: list[str] = field(default_factory=list)


# The properties of each calendar of an account by its URL, and whether it makes the user busy.
Listed = dict[str, tuple[Properties, bool]]
_STATE = {each.name for each in fields(Place)} | {"seen"}


def fetch_account(
    rules: NetworkPolicy,
    text: str,
    credentials: Credentials,
    state: dict[str, Any],
    days: range,
    chosen: Collection[str] = (),
) -> tuple[dict[str, Any], list[bytes]]:
    """Read the calendars of an account that have changed since the read that returned `state`.

    Return the new `state`, the `names` of all calendars by URL, each with whether it counts, the `counts` of events in
    those that have changed, the `faults` of those that cannot be read, and all events as iCalendar texts. If nothing
    has changed, that costs one request. `days` count from 1970-01-01 in UTC. `chosen` has the URLs of the calendars
    that count, if the user has chosen. Raise a CalendarFault if none counts.
    """
    address, _ = http.normalize_url(text)
    fetcher = Fetcher(rules, address, credentials, time.monotonic() + REQUEST_SECONDS)
    # The user may have changed the address or the name since the state was stored.
    account = hashlib.sha256(orjson.dumps((address, credentials.username))).hexdigest()
    known = state if state.get("account") == account and state.keys() >= _STATE else {}
    place, listed = find_calendars(fetcher, address, known, {find_path(url) for url in chosen})
    calendars = {url: properties for url, (properties, counts) in listed.items() if counts}
    if len(calendars) > MAX_CALENDARS:
        raise UserActionRequired(f"It has more than {MAX_CALENDARS} calendars.")
    # Begin with the calendar for which the last read had no time.
    first = [*calendars].index(known["next"]) if known.get("next") in calendars else 0
    urls = [*calendars][first:] + [*calendars][:first]
    seen: dict[str, str] = {}
    found: dict[str, dict[str, bytes]] = {}
    faults: dict[str, SyncError] = {}
    following, knows_rules = "", known.get("knows_rules", False)
    for url in urls:
        version = _read_version(calendars[url], days)
        if not version or known.get("seen", {}).get(url) != version:
            try:
                events = read_calendar(fetcher, url, calendars[url], days)
                knows_rules = knows_rules or any(_is_found_by_rule(event, days) for event in events.values())
                if not knows_rules:
                    events |= find_hidden(fetcher, url, events, "RRULE")
                    if fetcher.is_late and url != urls[0]:
                        raise RetryableSyncError(f"{parse_url(url).host} does not answer in time.")
            except SyncError as fault:
                faults[url] = fault
                if fetcher.is_late and url != urls[0]:  # the first had all the time there is
                    following = following or url
                continue
            found[url] = events
        seen[url] = version
    for url, events in found.items():
        events.update(find_hidden(fetcher, url, events, "RDATE"))
    return {
        "state": {"account": account, "seen": seen, "next": following, "knows_rules": knows_rules, **asdict(place)},
        "names": {url: (_read_name(url, properties), counts) for url, (properties, counts) in listed.items()},
        "counts": {url: len(events) for url, events in found.items()},
        "faults": {url: fault.pack() for url, fault in faults.items()},
    }, [event for events in found.values() for event in events.values()]


def _read_name(url: str, properties: Properties) -> str:
    """Return the name that the owner gave to a calendar, or else the last part of its path."""
    shown = properties[f"{DAV}displayname"].text if f"{DAV}displayname" in properties else ""
    return (shown or unquote(urlsplit(url).path).rstrip("/").rpartition("/")[2])[:MAX_NAME]


def _read_version(properties: Properties, days: range) -> str:
    """Return a version that changes with the days and the calendar, or "" if the server has none.

    The time of a recent change is none: after another change in the same second, it would be the same.
    """
    version = next((properties[name].text for name in _VERSIONS if name in properties), "") or ""
    changed_at = _CHANGED_AT.search(version)
    if not version or (changed_at and abs(time.time() - int(changed_at[1])) < RECENT_SECONDS):
        return ""
    return hashlib.sha256(orjson.dumps((days.start, days.stop, version))).hexdigest()[:16]


def read_calendar(fetcher: Fetcher, url: str, properties: Properties, days: range) -> dict[str, bytes]:
    """Return the events of some days by path, or only the busy time if the server shares no more.

    See RFC 4791, section 7.8.
    """
    reports = f"{DAV}supported-report-set"
    # Busy time is the second choice: servers treat all-day events as days in UTC, and declined invitations as busy.
    shares_events = contains(properties, reports, f"{CALDAV}calendar-query")
    if not shares_events and contains(properties, reports, f"{CALDAV}free-busy-query"):
        answer = webdav.ask(fetcher, "REPORT", url, 1, _BUSY_TIME.format(**_format_days(days.start, days.stop)))
        if answer.status == HTTPStatus.OK and b"BEGIN:VCALENDAR" in answer.content:
            return {url: answer.content}
    # One more day on both sides: the user's days may begin earlier or end later than those in UTC.
    only = '<C:time-range start="{start}" end="{end}"/>'.format(**_format_days(days.start - 1, days.stop + 1))
    events = _find_events(fetcher, url, _EVENTS.format(prop="<C:calendar-data/>", only=only))
    if unsent := [path for path, event in events.items() if not event]:
        events |= _fetch_events(fetcher, url, unsent)
    if events and not any(events.values()):
        raise RetryableSyncError(f"{parse_url(url).host} returned only a part of a calendar.")
    return {path: event or _UNREADABLE_EVENT for path, event in events.items()}


def find_hidden(fetcher: Fetcher, url: str, events: Collection[str], rule: str) -> dict[str, bytes]:
    """Return the events with RRULE or RDATE that a query for some days has not found, because they began before.

    Xandikos and Zimbra look at the first occurrence of a series only, and sabre/dav if it is a list of dates. Some
    releases of Stalwart never find anything. If the answer is too large, or late, an unread event stands for the rest.
    """
    if url in events:  # busy time
        return {}
    left = fetcher.bytes_left  # this must not use up what other calendars need
    query = partial(_EVENTS.format, prop="<getetag/>")
    try:
        with_rule = query(only=f'<C:prop-filter name="{rule}"/>')
        found = {*_find_events(fetcher, url, with_rule, refusals=_REFUSALS)}
        if rule == "RRULE" and not events and not found:
            found = {*_find_events(fetcher, url, _MEMBERS, "PROPFIND")}
            if found and _find_events(fetcher, url, query(only="")):
                return {}  # all of them are over
        return _fetch_events(fetcher, url, sorted(found.difference(events)))
    except RetryableSyncError:
        return {"": _UNREADABLE_EVENT} if rule == "RRULE" else {}
    finally:
        fetcher.bytes_left = left


def _fetch_events(fetcher: Fetcher, url: str, paths: list[str]) -> dict[str, bytes]:
    """Return those of the events that the server sends."""
    found: dict[str, bytes] = {}
    for start in range(0, len(paths), BATCH):
        links = "".join(f"<href>{escape(path)}</href>" for path in paths[start : start + BATCH])
        found |= _find_events(fetcher, url, _MULTIGET.format(links=links))
    return {path: event for path, event in found.items() if event}


def _find_events(
    fetcher: Fetcher, url: str, body: str, method: str = "REPORT", *, refusals: Collection[int] = ()
) -> dict[str, bytes]:
    """Return the events in an answer by path, empty if it has no more than that. Raise Failing for a part of them."""
    found: dict[str, bytes] = {}
    answer = webdav.ask(fetcher, method, url, 1, body)
    for address, status, properties in webdav.read_multistatus(answer) if answer.status not in refusals else ():
        data = properties.get(f"{CALDAV}calendar-data")
        if find_path(address) != find_path(url):  # iCloud lists the calendar itself, too
            found[urlsplit(address).path] = (data.text or "").encode() if data is not None else b""
        elif status:  # there are too many events
            raise RetryableSyncError(f"{parse_url(url).host} returned only a part of a calendar.")
    return found


def _is_found_by_rule(event: bytes, days: range) -> bool:
    """Return whether the server must know when a series takes place to find this event: it began and ended before."""
    text = _ZONES.sub(b"", event)
    first = f"{EPOCH + (days.start - 2) * DAY:%Y%m%d}".encode()
    is_series = b"\nRRULE" in text and b"\nDTEND" in text and b"\nRECURRENCE-ID" not in text
    return is_series and all(day < first for day in _DAYS.findall(text))


def _format_days(first: int, last: int) -> dict[str, str]:
    start, end = (EPOCH + day * DAY for day in (first, last))
    return {"start": f"{start:%Y%m%dT%H%M%SZ}", "end": f"{end:%Y%m%dT%H%M%SZ}"}


def find_calendars(fetcher: Fetcher, url: str, known: dict[str, Any], chosen: Collection[str]) -> tuple[Place, Listed]:
    """Return the calendars at the first place where one counts. Raise Failing."""
    for place in find_places(fetcher, url, known):
        calendars = list_calendars(fetcher, place, known.get("seen", ()), chosen)
        if any(counts for _, counts in calendars.values()):
            return place, calendars
    # A server in trouble may show none for some time.
    host = parse_url(url).host
    shown = f"{host} shows none of the chosen calendars." if chosen else f"{host} shows no calendars of this user."
    raise RetryableSyncError(shown)


def find_places(fetcher: Fetcher, url: str, known: dict[str, Any]) -> Iterator[Place]:
    """Yield where the calendars of a user may be: as known, and where `url` leads (RFC 6764, section 6)."""
    if known:
        for home in known["urls"] + known["others"]:
            fetcher.trust(home)
        yield Place(**{each.name: known[each.name] for each in fields(Place)})
    addresses = [urljoin(url, WELL_KNOWN), urljoin(url, "/")]
    if url not in addresses:
        addresses.insert(0, url)
    plain = []
    for address in addresses:
        found = find_resource(fetcher, address)
        if found is None:
            continue
        here, properties = found
        if _is_calendar(properties):
            yield Place([here], is_calendar=True)
            return
        if principal := _follow(fetcher, here, properties, f"{DAV}current-user-principal"):
            here, properties = find_resource(fetcher, principal[0]) or found
        if homes := _follow(fetcher, here, properties, f"{CALDAV}calendar-home-set"):
            others = [home for home in homes if len(homes) > 1 and _has_other_owner(fetcher, home, here)]
            own = [home for home in homes if home not in others] or homes[:1]
            yield Place(own, addresses=_read_emails(properties), others=[home for home in others if home not in own])
            return
        plain.append(here)
    # GMX and Kerio name no principal: the address itself lists the calendars.
    yield from (Place([here]) for here in plain)


def _has_other_owner(fetcher: Fetcher, home: str, principal: str) -> bool:
    """Return whether a collection belongs to somebody else. Stalwart and RustiCal also name those of colleagues."""
    found = find_resource(fetcher, home)
    owner = _follow(fetcher, home, found[1], f"{DAV}owner") if found else []
    return bool(owner) and find_path(owner[0]) != find_path(principal)


def _read_emails(properties: Properties) -> list[str]:
    """Return the emails of a user (RFC 6638, section 2.4.1). There are other kinds of addresses, too."""
    found = properties.get(f"{CALDAV}calendar-user-address-set")
    links = [] if found is None else [link.text or "" for link in found.iterfind(HREF)]
    emails = [unquote(link[len("mailto:") :]).strip().lower() for link in links if link.lower().startswith("mailto:")]
    return emails[:MAX_ADDRESSES]


def _follow(fetcher: Fetcher, here: str, properties: Properties, name: str) -> list[str]:
    """Return the URLs in a property, and send the password there too if the server that names them knows it.

    iCloud, for one, keeps calendars on other hosts than users.
    """
    links = properties[name].iterfind(HREF) if name in properties else ()
    urls = [resolve_url(here, link.text) for link in links if link.text][:MAX_ADDRESSES]
    if fetcher.trusts(here):
        for url in urls:
            fetcher.trust(url)
    return urls


def list_calendars(fetcher: Fetcher, place: Place, known: Collection[str], chosen: Collection[str]) -> Listed:
    """Return the calendars at a place. Those with the `chosen` paths count or, without any, those of the user.

    The latter are all whose events make their owner busy (RFC 6638, section 9.1). Those at a `known` URL are returned
    even if the server does not describe them at the moment.
    """
    calendars: Listed = {}
    for home in place.urls + place.others:
        try:
            found = _list_resources(fetcher, home, 0 if place.is_calendar else 1, _CALENDARS)
        except RetryableSyncError:
            if home in place.urls or any(path.startswith(find_path(home)) for path in chosen):
                raise
            continue
        for url, properties in found:
            kinds = {kind.get("name") for kind in properties.get(f"{CALDAV}supported-calendar-component-set", ())}
            if (
                (_is_calendar(properties) or (url in known and f"{DAV}resourcetype" not in properties))
                and get_origin(url) == get_origin(home)
                and (not kinds or "VEVENT" in kinds)
            ):
                is_free = contains(properties, f"{CALDAV}schedule-calendar-transp", f"{CALDAV}transparent")
                counts = place.is_calendar or (home in place.urls and not is_free)
                calendars[url] = properties, find_path(url) in chosen if chosen else counts
    return calendars


def find_resource(fetcher: Fetcher, url: str) -> tuple[str, Properties] | None:
    """Return a resource and its properties, or None if there is nothing of use.

    With depth 0 there is one response (RFC 4918, section 9.1). Its URL may be spelled in another way than ours.
    """
    return next(iter(_list_resources(fetcher, url, 0, _RESOURCE)), None)


def _list_resources(fetcher: Fetcher, url: str, depth: int, body: str) -> list[tuple[str, Properties]]:
    answer = webdav.ask(fetcher, "PROPFIND", url, depth, body)
    if answer.status in _NOT_HERE or answer.status == HTTPStatus.OK:
        return []
    return [(address, properties) for address, _, properties in webdav.read_multistatus(answer)]


def _is_calendar(properties: Properties) -> bool:
    return contains(properties, f"{DAV}resourcetype", f"{CALDAV}calendar")
