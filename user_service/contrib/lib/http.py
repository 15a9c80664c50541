"""Outgoing HTTP requests to third-party servers, with limits on time and size and without redirects."""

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

MAX_RESPONSE_BYTES = 1024 * 1024


@cache
def get_ssl_context(ca_bundle: str | bool) -> SSLContext:
    """Return a TLS context that trusts a CA file or directory. `True` selects the default bundle of requests."""
    path = ca_bundle if isinstance(ca_bundle, str) else DEFAULT_CA_BUNDLE_PATH
    context = create_urllib3_context()
    if Path(path).is_dir():
        context.load_verify_locations(capath=path)
    else:
        context.load_verify_locations(cafile=path)
    return context


class CachedTLSAdapter(HTTPAdapter):
    """Loads the CA certificates once. requests loads them per connection, which takes longer than the request."""

    def build_connection_pool_key_attributes(
        self, request: requests.PreparedRequest, verify: Any, cert: Any = None
    ) -> tuple[Any, Any]:
        """Add the cached TLS context. requests calls this before each request."""
        # Pass `verify=True`: given a path, urllib3 would load the certificates again for each connection.
        attributes: Any = super().build_connection_pool_key_attributes(request, True, cert)
        host_params, pool_kwargs = attributes
        if host_params["scheme"] == "https":
            pool_kwargs["ssl_context"] = get_ssl_context(verify)
        return host_params, pool_kwargs

    def cert_verify(self, conn: Any, url: str, verify: Any, cert: Any) -> None:
        """Load the CA certificates only if a proxy is used. Direct connections get them from the cached TLS context."""
        if self.proxy_manager:
            super().cert_verify(conn, url, verify, cert)  # type: ignore[no-untyped-call]


class BoundedAdapter(CachedTLSAdapter):
    """Limits a whole response to `seconds` and MAX_RESPONSE_BYTES.

    A shorter `connect_seconds` leaves time to try the next address of the host.
    """

    def __init__(self, seconds: float, connect_seconds: float | None = None) -> None:
        self.seconds = seconds
        self.connect_seconds = connect_seconds or seconds
        super().__init__()

    def send(self, request: requests.PreparedRequest, **options: Any) -> requests.Response:  # type: ignore[override]
        """Return the response with its body already read. The `stream` and `timeout` options are ignored.

        Raises:
            requests.Timeout: The response took too long.
            requests.ConnectionError: The connection failed.
            requests.RequestException: The response is too large.
        """
        options.update(stream=True, timeout=(self.connect_seconds, self.seconds))
        try:
            # The timeout of requests applies to each read. In gevent workers, this one covers the whole response.
            with gevent.Timeout(self.seconds):
                response = super().send(request, **options)
                content = response.raw.read(MAX_RESPONSE_BYTES + 1, decode_content=True)
        except gevent.Timeout:
            raise requests.ReadTimeout(f"No response within {self.seconds:g} s.", request=request) from None
        except urllib3.exceptions.HTTPError as exc:
            raise requests.ConnectionError(exc, request=request) from exc
        # Otherwise the next request on this connection could read the rest of this response.
        response.raw.close()
        if len(content) > MAX_RESPONSE_BYTES:
            raise requests.RequestException(f"The response has more than {MAX_RESPONSE_BYTES} bytes.", request=request)
        response.raw = io.BytesIO(content)
        return response


def limit_session(session: requests.Session, seconds: float, connect_seconds: float | None = None) -> None:
    """Make a session use BoundedAdapter, and raise requests.TooManyRedirects instead of following a redirect."""
    session.max_redirects = 0
    for scheme in ("http://", "https://"):
        session.mount(scheme, BoundedAdapter(seconds, connect_seconds))


def fetch_json_object(url: str, seconds: float) -> dict[str, Any]:
    """Return the JSON object at a URL. Raise requests.RequestException for any other response."""
    with requests.Session() as session:
        limit_session(session, seconds)
        response = session.get(url, headers={"Accept": "application/json"})
    response.raise_for_status()
    try:
        document = orjson.loads(response.content)
    except orjson.JSONDecodeError:
        document = None
    if not isinstance(document, dict):
        raise requests.exceptions.InvalidJSONError("The response is not a JSON object.", response=response)
    return document


def is_outage(exc: Exception) -> bool:
    """Return whether the server is unreachable or failing. Any other error may be caused by our configuration."""
    if isinstance(exc, requests.HTTPError):
        return exc.response.status_code >= HTTPStatus.INTERNAL_SERVER_ERROR
    return isinstance(exc, requests.ConnectionError | requests.Timeout)
