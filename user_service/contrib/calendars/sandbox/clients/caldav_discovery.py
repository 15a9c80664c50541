"""CalDAV discovery: finds a user's calendar homes (RFC 6764, section 6), and lists the calendars in them."""

from collections.abc import Collection, Iterator
from dataclasses import dataclass, field, replace
from typing import NamedTuple, Self
from urllib.parse import unquote, urljoin

from user_service.contrib.calendars.sandbox.clients import webdav
from user_service.contrib.calendars.sandbox.clients.http import Fetcher, get_origin, resolve_url
from user_service.contrib.calendars.sandbox.clients.webdav import (
    CALDAV,
    DAV,
    HREF,
    NAMESPACES,
    Properties,
    Resource,
    has_element,
    normalize_path,
)
from user_service.contrib.calendars.sandbox.exceptions import RetryableSyncError, SyncError

MAX_HREFS = 20  # per property
WELL_KNOWN_PATH = "/.well-known/caldav"

# After one of these statuses, discovery tries the next URL. A 200 instead of a 207 comes from an ordinary web page.
_NOT_FOUND_STATUSES = (200, 400, 403, 404, 405, 410, 501)

_PROPFIND_RESOURCE = f"""<propfind {NAMESPACES}><prop>
<current-user-principal/><C:calendar-home-set/><C:calendar-user-address-set/><owner/><resourcetype/>
</prop></propfind>"""
# Some of these are defined only on calendars. If requested of a parent collection, Cyrus crashes and DAViCal fails.
_PROPFIND_CALENDARS = f"""<propfind {NAMESPACES}><prop>
<displayname/><resourcetype/><supported-report-set/><sync-token/><S:getctag/>
<C:supported-calendar-component-set/><C:schedule-calendar-transp/>
</prop></propfind>"""


class ResourceNotFound(RetryableSyncError):  # noqa: N818
    """A URL is no WebDAV resource, or the server does not show it to this user."""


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

    def without_urls(self) -> Self:
        """Return a location that has to be discovered again."""
        return replace(self, urls=[], shared_urls=[])

    def is_above(self, url: str) -> bool:
        """Return whether a URL is below one of the homes."""
        return any(normalize_path(url).startswith(f"{normalize_path(home)}/") for home in self.urls + self.shared_urls)


class RemoteCalendar(NamedTuple):
    """A calendar collection, and whether it is synced."""

    properties: Properties
    is_selected: bool


def discover_locations(fetcher: Fetcher, url: str, previous: Location | None) -> Iterator[Location]:
    """Yield candidate locations: the previous one, then those discovered from `url` (RFC 6764, section 6).

    A single calendar can move, but is never replaced by a home, whose calendars the user has not asked for. For the
    same reason, a `url` below a home has to exist.

    Raises:
        SyncError: A request failed, or `url` is below a home and was not found.
    """
    if previous:
        for home in previous.urls + previous.shared_urls:
            fetcher.trust(home)
        yield previous

    candidates = [urljoin(url, WELL_KNOWN_PATH), urljoin(url, "/")]
    was_calendar = previous is not None and previous.is_calendar
    has_own_path = url not in candidates
    if has_own_path:
        # After a redirect to another host, no URL is stored, and any candidate may have led there.
        candidates = [url] if previous and previous.urls and was_calendar else [url, *candidates]
    for location in _discover_from(fetcher, candidates):
        if has_own_path and not location.is_calendar and location.is_above(url):
            _propfind(fetcher, url, 0, _PROPFIND_RESOURCE)  # raises unless it exists
        if location.is_calendar or not was_calendar:
            yield location


def _discover_from(fetcher: Fetcher, candidates: list[str]) -> Iterator[Location]:
    fallback_urls = []
    for candidate in candidates:
        resource = fetch_resource(fetcher, candidate)
        if resource is None:
            continue
        if _is_calendar(resource.properties):
            yield Location([resource.url], is_calendar=True)
            return
        if principal_urls := _resolve_and_trust_hrefs(fetcher, resource, f"{DAV}current-user-principal"):
            resource = fetch_resource(fetcher, principal_urls[0]) or resource
        if homes := _resolve_and_trust_hrefs(fetcher, resource, f"{CALDAV}calendar-home-set"):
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
    return Location(own_homes, emails=_get_emails(principal), shared_urls=shared_homes)


def _has_other_owner(fetcher: Fetcher, home: str, principal_url: str) -> bool:
    resource = fetch_resource(fetcher, home)
    owners = _get_hrefs(resource, f"{DAV}owner") if resource else []
    return bool(owners) and normalize_path(resolve_url(home, owners[0])) != normalize_path(principal_url)


def _get_hrefs(resource: Resource, name: str) -> list[str]:
    hrefs = resource.properties[name].iterfind(HREF) if name in resource.properties else ()
    return [href.text for href in hrefs if href.text]


def _get_emails(principal: Resource) -> list[str]:
    """Return the `mailto:` addresses among a principal's calendar user addresses (RFC 6638, section 2.4.1)."""
    uris = _get_hrefs(principal, f"{CALDAV}calendar-user-address-set")
    emails = [unquote(uri[len("mailto:") :]).strip().lower() for uri in uris if uri.lower().startswith("mailto:")]
    return emails[:MAX_HREFS]


def _resolve_and_trust_hrefs(fetcher: Fetcher, resource: Resource, name: str) -> list[str]:
    """Return the URLs in a property. If the server that has sent it is trusted with the password, so are they.

    iCloud, for example, serves calendars and principals from different hosts.
    """
    urls = [resolve_url(resource.url, href) for href in _get_hrefs(resource, name)][:MAX_HREFS]
    if fetcher.trusts(resource.source_url) and fetcher.trusts(resource.url):  # the latter is the base of relative URLs
        for url in urls:
            fetcher.trust(url)
    return urls


def list_calendars(
    fetcher: Fetcher, location: Location, synced_urls: Collection[str], selected_paths: Collection[str]
) -> dict[str, RemoteCalendar]:
    """Return the event calendars at a location, by URL.

    Without `selected_paths`, the user's own calendars are selected, except transparent ones (RFC 6638, section 9.1). A
    calendar in `synced_urls` is returned even if the server temporarily omits its resource type.

    Raises:
        ResourceNotFound: The server did not list a home, for example with a 403 or a 404, and the sync needs that home.
            Either it is the user's only own home, and has one of `selected_paths`. Or it should have calendars to
            sync, and no other home has any.
        SyncError: A request failed in another way. A temporary failure is ignored if the home is a colleague's, and
            has none of `selected_paths`.
    """
    calendars = {}
    not_found = None
    for home in location.urls + location.shared_urls:
        is_own_home, has_selection = home in location.urls, contains_any(home, selected_paths)
        try:
            resources = _propfind(fetcher, home, 0 if location.is_calendar else 1, _PROPFIND_CALENDARS)
        except ResourceNotFound as exc:
            # Of several homes, this may be a colleague's, which stays forbidden once it is no longer shared.
            if has_selection and location.urls == [home]:
                raise
            if has_selection or (is_own_home and not selected_paths):
                not_found = exc
            continue
        except RetryableSyncError:
            if is_own_home or has_selection:
                raise
            continue
        for url, _, _, properties in resources:
            is_calendar = _is_calendar(properties) or (url in synced_urls and f"{DAV}resourcetype" not in properties)
            if not (is_calendar and get_origin(url) == get_origin(home) and _supports_events(properties)):
                continue
            is_transparent = has_element(properties, f"{CALDAV}schedule-calendar-transp", f"{CALDAV}transparent")
            is_default = location.is_calendar or (is_own_home and not is_transparent)
            is_selected = normalize_path(url) in selected_paths if selected_paths else is_default
            calendars[url] = RemoteCalendar(properties, is_selected)
    if not_found and not any(calendar.is_selected for calendar in calendars.values()):
        raise not_found
    return calendars


def contains_any(url: str, paths: Collection[str]) -> bool:
    """Return whether one of these normalized paths is that of a collection, or of one of its members."""
    return any(normalize_path(url) in (path, path.rpartition("/")[0]) for path in paths)


def fetch_resource(fetcher: Fetcher, url: str) -> Resource | None:
    """Return the discovery properties of a URL, or None if it is not a WebDAV resource.

    A request with depth 0 has one response (RFC 4918, section 9.1). Its URL may be spelled differently from `url`.
    """
    try:
        return next(iter(_propfind(fetcher, url, 0, _PROPFIND_RESOURCE)), None)
    except ResourceNotFound:
        return None


def _propfind(fetcher: Fetcher, url: str, depth: int, body: str) -> list[Resource]:
    response = webdav.send_request(fetcher, "PROPFIND", url, depth, body)
    try:
        return webdav.parse_multistatus(response)
    except SyncError as exc:
        if response.status in _NOT_FOUND_STATUSES:
            raise ResourceNotFound(exc.reason) from None
        raise


def _is_calendar(properties: Properties) -> bool:
    return has_element(properties, f"{DAV}resourcetype", f"{CALDAV}calendar")


def _supports_events(properties: Properties) -> bool:
    names = {component.get("name") for component in properties.get(f"{CALDAV}supported-calendar-component-set", ())}
    return not names or "VEVENT" in names
