"""Send WebDAV requests that change nothing, and read the responses (RFC 4918)."""

from collections.abc import Mapping
from http import HTTPStatus
from urllib.parse import unquote, urlsplit
from xml.etree.ElementTree import Element, ParseError, TreeBuilder, XMLParser

from urllib3.util import parse_url

from user_service.contrib.calendars.sandbox.clients.http import ConnectionDropped, Fetcher, FetchResponse, resolve_url
from user_service.contrib.calendars.sandbox.exceptions import RetryableSyncError

MAX_ELEMENTS = 200_000

DAV = "{DAV:}"
HREF = f"{DAV}href"

Properties = Mapping[str, Element]


def ask(fetcher: Fetcher, method: str, url: str, depth: int, body: str) -> FetchResponse:
    """Send a request at most twice. Raise Refused or Failing."""
    headers = {"Content-Type": "application/xml; charset=utf-8", "Depth": str(depth)}
    content = f'<?xml version="1.0" encoding="utf-8"?>\n{body}'.encode()
    try:
        return fetcher.fetch(method, url, headers, content)
    except ConnectionDropped:  # SOGo closes some connections on which it has answered before
        return fetcher.fetch(method, url, headers, content)


class StrictBuilder(TreeBuilder):
    """Limit the number of elements, and refuse document types, which could define entities. Raise ParseError."""

    count = 0

    def doctype(self, name: str, pubid: str | None, system: str | None) -> None:
        raise ParseError("a document type")

    def start(self, tag: str, attrs: dict[str, str], /) -> Element:
        self.count += 1
        if self.count > MAX_ELEMENTS:
            raise ParseError("too many elements")
        return super().start(tag, attrs)


def read_multistatus(answer: FetchResponse) -> list[tuple[str, str, Properties]]:
    """Return URL, status (empty unless the whole response has one), and the properties found, for each resource.

    Raise Refused or Failing.
    """
    answer.check()
    host = parse_url(answer.url).host
    parser = XMLParser(target=StrictBuilder())  # noqa: S314 - it refuses the entities that the rule is about
    try:
        parser.feed(answer.content)
        root = parser.close()
    except (ParseError, ValueError, LookupError):  # LookupError: unknown encoding
        raise RetryableSyncError(f"{host} did not answer as a CalDAV server does.") from None
    if answer.status != HTTPStatus.MULTI_STATUS or root.tag != f"{DAV}multistatus":
        raise RetryableSyncError(f"{host} did not answer as a CalDAV server does.")
    responses: list[tuple[str, str, Properties]] = []
    for response in root.iterfind(f"{DAV}response"):
        properties: dict[str, Element] = {}
        for group in response.iterfind(f"{DAV}propstat"):
            if " 200" in group.findtext(f"{DAV}status", ""):
                properties |= {found.tag: found for found in group.iterfind(f"{DAV}prop/*")}
        address = resolve_url(answer.url, response.findtext(HREF, ""))
        responses.append((address, response.findtext(f"{DAV}status", ""), properties))
    return responses


def contains(properties: Properties, name: str, element: str) -> bool:
    """Return whether a property has the element, at any depth."""
    return name in properties and properties[name].find(f".//{element}") is not None


def find_path(url: str) -> str:
    """Return the path of a URL to compare: servers spell some characters in several ways."""
    return unquote(urlsplit(url).path).rstrip("/")
