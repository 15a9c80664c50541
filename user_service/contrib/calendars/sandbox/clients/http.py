"""Fetches calendars from addresses that users choose: only from public servers, and with limits on size."""

import re
import socket
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from http import HTTPStatus
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_network
from math import inf
from typing import Any
from urllib.parse import unquote, urljoin

import requests
from requests.auth import HTTPBasicAuth, HTTPDigestAuth
from requests_hardened.ip_filter import InvalidIPAddress, get_ip_address
from urllib3.exceptions import HTTPError, LocationParseError
from urllib3.util import Url, parse_url

from user_service.contrib.calendars.sandbox.exceptions import (
    RetryableSyncError,
    SyncError,
    UserActionRequired,
    error_for_status,
)
from user_service.contrib.calendars.sandbox.files import MAX_BYTES
from user_service.contrib.lib.http import CachedTLSAdapter

MAX_REDIRECTS = 5
MAX_HEADER_CHARACTERS = 1024
FETCH_SECONDS = 10.0
CONNECT_SECONDS = 5.0
DEFAULT_PORTS = {"http": 80, "https": 443}

INVALID_URL = "Its address must begin with https:// and the name of a host."
NOT_PUBLIC = "Its address leads to a network that is not public."
NOT_ENCRYPTED = "Passwords are sent over https only."

# Private until RFC 3879 deprecated it; requests-hardened takes it for public.
_SITE_LOCAL = ip_network("fec0::/10")
_PIECE_BYTES = 64 * 1024
_REDIRECTS = (301, 302, 303, 307, 308)
_HEADERS = {"User-Agent": "W2Meet", "Accept-Encoding": "gzip, deflate"}
_FEED_HEADERS = {
    "Accept": "text/calendar, */*;q=0.1",
    # Many tenants of Microsoft 365 answer 500 to clients that name no browser (nextcloud/server#54799).
    "User-Agent": "Mozilla/5.0 (Linux) Chrome/139.0.0.0 W2Meet",
}

Network = IPv4Network | IPv6Network


@dataclass(frozen=True, slots=True)
class Credentials:
    """A username and its password."""

    username: str
    password: str = field(repr=False)


def normalize_url(text: str) -> tuple[str, Credentials | None]:
    """Return a normalized URL without its fragment, and the credentials in it. `webcal` becomes https.

    Raise Refused for anything that is no http or https URL.
    """
    try:
        parsed = parse_url(re.sub("^webcals?:", "https:", text.strip(), flags=re.IGNORECASE))
    except LocationParseError:
        raise UserActionRequired(INVALID_URL) from None
    host = (parsed.host or "").rstrip(".")
    if parsed.scheme not in DEFAULT_PORTS or not host:
        raise UserActionRequired(INVALID_URL)
    username, _, password = map(unquote, (parsed.auth or "").partition(":"))
    url = Url(parsed.scheme, None, host, parsed.port, parsed.path or "/", parsed.query).url
    return url, Credentials(username, password) if parsed.auth else None


def resolve_url(base: str, reference: str) -> str:
    """Resolve a reference, such as a Location header (RFC 3986, section 5). Raise Refused."""
    try:
        return normalize_url(urljoin(base, reference.strip()))[0]
    except ValueError:
        raise UserActionRequired(INVALID_URL) from None


def get_origin(url: str) -> tuple[str | None, str | None, int | None]:
    """Return scheme, host and port of a URL (RFC 6454, section 4)."""
    parsed = parse_url(url)
    return parsed.scheme, parsed.host, parsed.port or DEFAULT_PORTS.get(parsed.scheme or "")


def resolve_public_address(host: str, port: int, networks: tuple[Network, ...]) -> IPv4Address | IPv6Address:
    """Look up a host and return the IP address to connect to.

    Raise Refused unless it is public or in one of `networks`. Connect to the returned address and not to the host:
    a second look-up may have another result. Raise socket.gaierror if the host is unknown.
    """
    try:
        address, _ = get_ip_address(host, port, allow_loopback=False)
        is_public = not address.is_reserved and address not in _SITE_LOCAL
    except InvalidIPAddress as fault:
        [address] = fault.args
        is_public = False
    if not is_public and not is_in_networks(address, networks):
        raise UserActionRequired(NOT_PUBLIC)
    return address


def is_in_networks(address: IPv4Address | IPv6Address, networks: tuple[Network, ...]) -> bool:
    return any(address in network for network in networks)


@dataclass(frozen=True, slots=True)
class NetworkPolicy:
    """Settings of the operator: private networks that are allowed, and a file of trusted certificates."""

    networks: tuple[Network, ...] = ()
    ca_bundle: str | None = None


class HostUnreachable(RetryableSyncError):  # noqa: N818
    """No connection, or none over TLS."""


class ConnectionDropped(HostUnreachable):
    """The connection was refused, or closed before an answer."""


@dataclass(frozen=True, slots=True)
class FetchResponse:
    """The response after all redirects, from `url`. `content` is empty unless the status is a success.

    `asked` is the URL before the redirects. `has_sent_password` is None if there is none.
    """

    url: str
    status: int
    headers: Mapping[str, str]
    content: bytes
    asked: str
    has_sent_password: bool | None

    def check(self) -> None:
        """Raise the fault that the status means, unless it is a success."""
        if 200 <= self.status < 300:
            return
        host = parse_url(self.url).host or ""
        if self.status == HTTPStatus.UNAUTHORIZED and self.has_sent_password is None:
            raise RetryableSyncError(f"{host} asks for a password.")
        if self.status == HTTPStatus.UNAUTHORIZED and not self.has_sent_password:
            first = parse_url(self.asked).host
            raise UserActionRequired(
                f"{first} redirects to {host}, which asks for a password. Yours is sent to {first} only: "
                f"enter the address at {host} instead."
            )
        raise error_for_status(self.status, self.headers, host)


class PublicAdapter(CachedTLSAdapter):
    """Connect only to the IP address that `resolve_public_address` has looked up and checked.

    Raise Refused for other addresses, and for a password that would travel unencrypted over a public network.
    """

    def __init__(self, networks: tuple[Network, ...]) -> None:
        super().__init__()
        self.networks = networks

    def build_connection_pool_key_attributes(
        self, request: requests.PreparedRequest, verify: Any, cert: Any = None
    ) -> tuple[Any, Any]:
        """Replace the host of the connection by its IP address; requests calls this before each request."""
        where, how = super().build_connection_pool_key_attributes(request, verify, cert)
        host, port, is_https = where["host"], where["port"], where["scheme"] == "https"
        address = resolve_public_address(host, port or DEFAULT_PORTS[where["scheme"]], self.networks)
        if not is_https and "Authorization" in request.headers and not is_in_networks(address, self.networks):
            raise UserActionRequired(NOT_ENCRYPTED)
        name = f"[{host}]" if ":" in host else host
        request.headers["Host"] = name if port is None else f"{name}:{port}"
        if is_https:
            how |= {"assert_hostname": host, "server_hostname": host}
        return where | {"host": f"[{address}]" if address.version == 6 else str(address)}, how


class PublicSession(requests.Session):
    """A session that uses PublicAdapter, and neither proxies nor .netrc."""

    def __init__(self, networks: tuple[Network, ...]) -> None:
        super().__init__()
        self.trust_env = False
        for scheme in DEFAULT_PORTS:
            self.mount(f"{scheme}://", PublicAdapter(networks))

    def get_redirect_target(self, resp: requests.Response) -> None:
        """Leave redirects to Fetcher: requests would read their bodies, however large."""


class PasswordAuth(HTTPDigestAuth):
    """Basic authentication, or Digest (RFC 7616) once a server has asked for that.

    requests reads the body of that refusal. Only the limits of the process apply to it.
    """

    def __init__(self, credentials: Credentials) -> None:
        super().__init__(credentials.username, credentials.password)
        self._basic = HTTPBasicAuth(credentials.username.encode(), credentials.password.encode())

    def __call__(self, r: requests.PreparedRequest) -> requests.PreparedRequest:
        super().__call__(r)  # type: ignore[no-untyped-call]
        return r if "Authorization" in r.headers else self._basic(r)


class Fetcher:
    """Fetch what belongs to one calendar: at most MAX_BYTES in all, and until `end` on the monotonic clock.

    `processes` stops a server that drips. Credentials are sent to the origin of `url` and to those that `trust` adds,
    never to where a redirect leads.
    """

    def __init__(self, rules: NetworkPolicy, url: str, credentials: Credentials | None, end: float = inf) -> None:
        self.bytes_left = MAX_BYTES
        self._end = end
        self._auth = PasswordAuth(credentials) if credentials else None
        self._origins = {get_origin(url)}
        self._session = PublicSession(rules.networks)
        self._options: dict[str, Any] = {"stream": True, "verify": rules.ca_bundle or True}

    @property
    def is_late(self) -> bool:
        return time.monotonic() >= self._end

    def trusts(self, url: str) -> bool:
        return get_origin(url) in self._origins

    def trust(self, url: str) -> None:
        """Send the credentials to the origin of this URL as well."""
        self._origins.add(get_origin(url))

    def fetch(self, method: str, url: str, headers: Mapping[str, str], body: bytes | None = None) -> FetchResponse:
        """Send a request and follow redirects, which keep the method except for a 303. Raise Refused or Failing."""
        asked = url
        for _ in range(MAX_REDIRECTS + 1):
            answer = self._fetch_once(method, url, headers, body, asked)
            target = answer.headers.get("Location")
            if answer.status not in _REDIRECTS or target is None:
                return answer
            following = resolve_url(url, target)
            if url.startswith("https:") and following.startswith("http:"):
                raise UserActionRequired("Its address redirects from https to http.")
            if answer.status == HTTPStatus.SEE_OTHER:
                method, body = "GET", None
            url = following
        raise RetryableSyncError(f"Its address redirects more than {MAX_REDIRECTS} times.")

    def _fetch_once(
        self, method: str, url: str, headers: Mapping[str, str], body: bytes | None, asked: str
    ) -> FetchResponse:
        host = parse_url(url).host or ""
        auth = self._auth if self.trusts(url) else None
        left = self._end - time.monotonic()
        if left <= 0:
            raise RetryableSyncError(f"{host} does not answer in time.")
        timeout = min(CONNECT_SECONDS, left), min(FETCH_SECONDS, left)
        try:
            request = requests.Request(method, url, {**_HEADERS, **headers}, data=body, auth=auth).prepare()
            with self._session.send(request, timeout=timeout, **self._options) as response:
                content = self._read(response) if response.ok and not response.is_redirect else b""
                has_sent_password = None if self._auth is None else auth is not None
                return FetchResponse(url, response.status_code, response.headers, content, asked, has_sent_password)
        except socket.gaierror:
            # An error about a name without a dot would reveal which hosts our own network has.
            raise (
                RetryableSyncError(f"{host} is not found.") if "." in host else UserActionRequired(NOT_PUBLIC)
            ) from None
        except requests.exceptions.SSLError:
            raise HostUnreachable(f"{host} has no valid certificate.") from None
        except requests.Timeout as fault:
            kind = HostUnreachable if isinstance(fault, requests.ConnectTimeout) else RetryableSyncError
            raise kind(f"{host} does not answer in time.") from None
        except (requests.exceptions.InvalidURL, requests.exceptions.InvalidSchema, UnicodeError):
            raise UserActionRequired(INVALID_URL) from None
        except (requests.RequestException, HTTPError) as fault:
            kind = ConnectionDropped if isinstance(fault, requests.ConnectionError) else RetryableSyncError
            raise kind(f"{host} cannot be reached, or its answer is invalid.") from None

    def _read(self, response: requests.Response) -> bytes:
        content = bytearray()
        for piece in response.iter_content(_PIECE_BYTES):
            content += piece
            self.bytes_left -= len(piece)
            if self.bytes_left < 0:
                raise RetryableSyncError(f"It is larger than {MAX_BYTES >> 20} MiB.")
            if self.is_late:
                raise requests.Timeout
        return bytes(content)


def fetch_feed(rules: NetworkPolicy, text: str, etag: str, last_modified: str) -> tuple[list[str], list[bytes]]:
    """Return ETag and Last-Modified of a feed, and its content unless nothing has changed (RFC 9110, section 13.1).

    `text` is its address.
    """
    known = {"If-None-Match": etag, "If-Modified-Since": last_modified}
    headers = _FEED_HEADERS | {name: value for name, value in known.items() if value}
    try:
        answer = _get(rules, text, headers)
    except HostUnreachable as fault:
        if not text.lower().startswith("webcal:"):
            raise
        try:
            answer = _get(rules, f"http:{text.partition(':')[2]}", headers)
        except SyncError:
            raise fault from None
    if answer.status == HTTPStatus.NOT_MODIFIED and (etag or last_modified):
        return [etag, last_modified], []
    answer.check()
    validators = [answer.headers.get(name, "") for name in ("ETag", "Last-Modified")]
    if validators[1] == answer.headers.get("Date"):  # it may change again in that second (RFC 9110, section 8.8.2.2)
        validators[1] = ""
    return [value if len(value) <= MAX_HEADER_CHARACTERS else "" for value in validators], [answer.content]


def _get(rules: NetworkPolicy, text: str, headers: Mapping[str, str]) -> FetchResponse:
    url, credentials = normalize_url(text)
    return Fetcher(rules, url, credentials).fetch("GET", url, headers)
