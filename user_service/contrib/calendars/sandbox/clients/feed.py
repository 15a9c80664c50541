"""Fetch an iCalendar feed."""

import hashlib
import re
import zlib
from collections.abc import Mapping
from http import HTTPStatus

from user_service.contrib.calendars.sandbox.clients.http import (
    Fetcher,
    FetchLimits,
    FetchResponse,
    HostUnreachable,
    NetworkPolicy,
    normalize_url,
)
from user_service.contrib.calendars.sandbox.exceptions import SIZE_REMEDY
from user_service.contrib.calendars.sandbox.files import MAX_FILE_BYTES

MAX_VALIDATOR_LENGTH = 1024
# For a whole feed. Together with PARSE_TIMEOUT_SECONDS, it must stay below CALENDAR_LEASE_SECONDS.
FEED_TIMEOUT_SECONDS = 25.0
_FEED_HEADERS = {
    "Accept": "text/calendar, */*;q=0.1",
    # Many Microsoft 365 tenants return 500 unless the user agent names a browser (nextcloud/server#54799).
    "User-Agent": "Mozilla/5.0 (Linux) Chrome/139.0.0.0 W2Meet",
}
# Google and Outlook write the time of the request into every event. Busy times depend on none of these properties.
_TIMESTAMP_LINE = re.compile(rb"\n(?:CREATED|DTSTAMP|LAST-MODIFIED):\d{8}T\d{6}Z")

FEED_LIMITS = FetchLimits(
    MAX_FILE_BYTES, f"It is larger than {MAX_FILE_BYTES >> 20} MiB. {SIZE_REMEDY}", FEED_TIMEOUT_SECONDS
)


def fetch_feed(policy: NetworkPolicy, url: str, etag: str, last_modified: str) -> tuple[list[str], list[bytes]]:
    """Sandbox task: fetch a feed with a conditional request (RFC 9110, section 13.1).

    Return its ETag, its Last-Modified and a hash of its content. The only file is the content, compressed with zlib so
    that the worker needs little memory for it. If the feed has not changed, there is no hash and no file.
    """
    headers = dict(_FEED_HEADERS)
    if etag:
        headers["If-None-Match"] = etag
    if last_modified:
        headers["If-Modified-Since"] = last_modified
    response = _fetch_url(policy, url, headers)
    if response.status == HTTPStatus.NOT_MODIFIED and (etag or last_modified):
        return [etag, last_modified, ""], []
    response.raise_for_status()

    etag = response.headers.get("ETag", "")
    last_modified = response.headers.get("Last-Modified", "")
    # The feed could change again within the same second (RFC 9110, section 8.8.2.2).
    if last_modified == response.headers.get("Date"):
        last_modified = ""
    validators = [value if len(value) <= MAX_VALIDATOR_LENGTH else "" for value in (etag, last_modified)]
    return [*validators, _hash_feed(response.content)], [zlib.compress(response.content, zlib.Z_BEST_SPEED)]


def _hash_feed(content: bytes) -> str:
    """Return a hash of a feed without its timestamps. The content is not copied."""
    digest, view, start = hashlib.sha256(), memoryview(content), 0
    for match in _TIMESTAMP_LINE.finditer(content):
        digest.update(view[start : match.start()])
        start = match.end()
    digest.update(view[start:])
    return digest.hexdigest()


def _fetch_url(policy: NetworkPolicy, url: str, headers: Mapping[str, str]) -> FetchResponse:
    """Send a GET. `webcal` means HTTPS only: whoever can block that must not get the secret URL in plain text."""
    normalized_url, credentials = normalize_url(url)
    try:
        return Fetcher(policy, normalized_url, credentials, FEED_LIMITS).fetch("GET", normalized_url, headers)
    except HostUnreachable as exc:
        if url.lower().startswith("webcal:"):
            exc.reason += " A server without TLS needs an http: link, which is not encrypted."
        raise
