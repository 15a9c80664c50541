"""Requests of additions to servers of others, with limits on time and size, and without redirects."""

import io
from functools import cache
from http import HTTPStatus
from pathlib import Path
from ssl import SSLContext
from typing import Any

import gevent
import orjson
import requests
import urllib3
from requests.adapters import HTTPAdapter
from requests.utils import DEFAULT_CA_BUNDLE_PATH
from urllib3.util.ssl_ import create_urllib3_context

MAX_ANSWER_BYTES = 1024 * 1024


@cache
def trust(ca_bundle: str | bool) -> SSLContext:
    """Return a TLS context that trusts the certificates in a file or folder, or those of requests if that is True."""
    place = ca_bundle if isinstance(ca_bundle, str) else DEFAULT_CA_BUNDLE_PATH
    context = create_urllib3_context()
    context.load_verify_locations(**{"capath" if Path(place).is_dir() else "cafile": place})
    return context


class TrustingAdapter(HTTPAdapter):
    """Load trusted certificates once. requests does so for each connection, which takes longer than the request."""

    def build_connection_pool_key_attributes(
        self, request: requests.PreparedRequest, verify: Any, cert: Any = None
    ) -> tuple[Any, Any]:
        """Return where and how to connect; requests calls this before each request."""
        found: Any = super().build_connection_pool_key_attributes(request, True, cert)
        return found[0], found[1] | ({"ssl_context": trust(verify)} if found[0]["scheme"] == "https" else {})

    def cert_verify(self, conn: Any, url: str, verify: Any, cert: Any) -> None:
        """Leave this to the context, except for the connection to a proxy, which has none."""
        if self.proxy_manager:
            super().cert_verify(conn, url, verify, cert)  # type: ignore[no-untyped-call]


class BoundedAdapter(TrustingAdapter):
    """Limit a whole response to `seconds` and MAX_ANSWER_BYTES.

    Raise requests.Timeout, requests.ConnectionError, or requests.RequestException for a longer response.
    """

    def __init__(self, seconds: float) -> None:
        self.seconds = seconds
        super().__init__()

    def send(self, request: requests.PreparedRequest, **options: Any) -> requests.Response:  # type: ignore[override]
        """Return the response with its body read. Ignores `stream` and `timeout`."""
        options |= {"stream": True, "timeout": self.seconds}
        try:
            # Timeouts of requests apply to each read. That of gevent, in its workers, applies to the whole response.
            with gevent.Timeout(self.seconds):
                response = super().send(request, **options)
                content = response.raw.read(MAX_ANSWER_BYTES + 1, decode_content=True)
        except gevent.Timeout:
            raise requests.ReadTimeout(f"No answer within {self.seconds:g} s.", request=request) from None
        except urllib3.exceptions.HTTPError as fault:
            raise requests.ConnectionError(fault, request=request) from fault
        # Otherwise the next request on this connection could read the rest of this response.
        response.raw.close()
        if len(content) > MAX_ANSWER_BYTES:
            raise requests.RequestException(f"The response has more than {MAX_ANSWER_BYTES} bytes.", request=request)
        response.raw = io.BytesIO(content)
        return response


def bound(session: requests.Session, seconds: float) -> None:
    """Make a session use BoundedAdapter, and raise requests.TooManyRedirects instead of following a redirect."""
    session.max_redirects = 0
    for scheme in ("http://", "https://"):
        session.mount(scheme, BoundedAdapter(seconds))


def fetch_object(url: str, seconds: float) -> dict[str, Any]:
    """Return the JSON object at a URL. Raise requests.RequestException for anything else."""
    with requests.Session() as session:
        bound(session, seconds)
        response = session.get(url, headers={"Accept": "application/json"})
    response.raise_for_status()
    try:
        document = orjson.loads(response.content)
    except orjson.JSONDecodeError:
        document = None
    if not isinstance(document, dict):
        raise requests.exceptions.InvalidJSONError("The response is not a JSON object.", response=response)
    return document


def is_outage(fault: Exception) -> bool:
    """Return whether the provider cannot be reached or has a fault. Otherwise our settings may be wrong."""
    if isinstance(fault, requests.HTTPError):
        return fault.response.status_code >= HTTPStatus.INTERNAL_SERVER_ERROR
    return isinstance(fault, requests.ConnectionError | requests.Timeout)
