"""Read-only WebDAV requests and their multistatus responses (RFC 4918)."""

from collections.abc import Mapping
from http import HTTPStatus
from typing import NamedTuple
from urllib.parse import unquote, urlsplit
from xml.etree.ElementTree import Element, ParseError, TreeBuilder, XMLParser

from urllib3.util import parse_url

from user_service.contrib.calendars.sandbox.clients.http import ConnectionDropped, Fetcher, FetchResponse, resolve_url
from user_service.contrib.calendars.sandbox.exceptions import RetryableSyncError

MAX_ELEMENTS = 200_000

DAV = "{DAV:}"
HREF = f"{DAV}href"
CALDAV = "{urn:ietf:params:xml:ns:caldav}"
NAMESPACES = 'xmlns="DAV:" xmlns:C="urn:ietf:params:xml:ns:caldav" xmlns:S="http://calendarserver.org/ns/"'

# The properties of a resource, by qualified tag.
Properties = Mapping[str, Element]


class Resource(NamedTuple):
    """One response in a multistatus. `status` is empty unless it applies to the whole resource."""

    url: str  # its href, which can name any host
    source_url: str  # where the multistatus has come from, after any redirects
    status: str
    properties: Properties


class StrictTreeBuilder(TreeBuilder):
    """Raises ParseError for too many elements, and for a DOCTYPE, which could define entities."""

    element_count = 0

    def doctype(self, name: str, pubid: str | None, system: str | None) -> None:
        raise ParseError("a document type is not allowed")

    def start(self, tag: str, attrs: dict[str, str], /) -> Element:
        self.element_count += 1
        if self.element_count > MAX_ELEMENTS:
            raise ParseError("too many elements")
        return super().start(tag, attrs)


def send_request(fetcher: Fetcher, method: str, url: str, depth: int, body: str) -> FetchResponse:
    """Send a request, and retry once if the connection is dropped. Raise SyncError."""
    headers = {"Content-Type": "application/xml; charset=utf-8", "Depth": str(depth)}
    content = f'<?xml version="1.0" encoding="utf-8"?>\n{body}'.encode()
    try:
        return fetcher.fetch(method, url, headers, content)
    except ConnectionDropped:  # SOGo closes some keep-alive connections
        return fetcher.fetch(method, url, headers, content)


def parse_multistatus(response: FetchResponse) -> list[Resource]:
    """Return the resources in a response, with the properties that the server found. Raise SyncError."""
    response.raise_for_status()
    not_caldav = f"{parse_url(response.url).host} did not answer as a CalDAV server does."
    parser = XMLParser(target=StrictTreeBuilder())  # noqa: S314  the builder rejects entities
    try:
        parser.feed(response.content)
        root = parser.close()
    except ParseError, ValueError, LookupError:  # LookupError: unknown encoding
        raise RetryableSyncError(not_caldav) from None
    if response.status != HTTPStatus.MULTI_STATUS or root.tag != f"{DAV}multistatus":
        raise RetryableSyncError(not_caldav)

    resources = []
    for element in root.iterfind(f"{DAV}response"):
        properties: dict[str, Element] = {}
        for propstat in element.iterfind(f"{DAV}propstat"):
            if " 200" in propstat.findtext(f"{DAV}status", ""):
                properties.update((prop.tag, prop) for prop in propstat.iterfind(f"{DAV}prop/*"))
        url = resolve_url(response.url, element.findtext(HREF, ""))
        resources.append(Resource(url, response.url, element.findtext(f"{DAV}status", ""), properties))
    return resources


def has_element(properties: Properties, name: str, tag: str) -> bool:
    """Return whether the property `name` contains an element with this tag, at any depth."""
    return name in properties and properties[name].find(f".//{tag}") is not None


def normalize_path(url: str) -> str:
    """Return the path of a URL for comparison. Servers are inconsistent about percent-encoding and trailing slashes."""
    return unquote(urlsplit(url).path).rstrip("/")
