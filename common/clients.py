"""The HTTP client with which one service calls the next."""

import functools
import itertools
import os
from collections.abc import Mapping
from http import HTTPStatus
from http.client import HTTPException
from typing import Any

import gevent
import orjson
import requests
from django.conf import settings
from requests.adapters import HTTPAdapter
from urllib3.exceptions import IncompleteRead

from common import request_context
from common.api import authentication
from common.exceptions import (
    PROBLEM_MEDIA_TYPE,
    PROBLEM_TYPE_PREFIX,
    APIProblem,
    BadGateway,
    DownstreamClientError,
    GatewayTimeout,
    ServiceUnavailable,
)
from common.monitoring import downstream
from common.monitoring.causes import find_cause
from common.monitoring.health import HEALTHY, UNHEALTHY

CONNECT_SECONDS = 0.5
MAX_RESPONSE_BYTES = 64 * 1024 * 1024
# A keep-alive connection always reaches the same replica. Closing it after every nth request spreads the load over all
# replicas, including new ones.
RECONNECT_EVERY = 100

_CHUNK_BYTES = 64 * 1024
_JSON_MEDIA_TYPE = "application/json"
# Our caller can fix these errors, so they are passed on unchanged.
_RELAYED_STATUSES = (400, 401, 403, 404, 413, 429)
_RELAYED_HEADERS = ("WWW-Authenticate", "Retry-After")
# A 404 of this type is not passed on: requesting an unknown path is our mistake, not the caller's.
_UNKNOWN_PATH_TYPE = f"{PROBLEM_TYPE_PREFIX}not-found"
# The server closed the connection. http.client raises a subclass of ConnectionResetError.
_CONNECTION_CLOSED_ERRORS = (ConnectionResetError, BrokenPipeError)


class UnknownDownstreamPath(BadGateway):
    """The downstream service lacks an optional app, or the URL belongs to another service."""


class ServiceClient:
    """A client for one service. `timeout` is in seconds, covers a whole response, and must be below our caller's.

    It uses an HTTPAdapter without a Session, so it follows no redirects and ignores cookies and proxies.
    """

    def __init__(self, name: str, base_url: str, timeout: float) -> None:
        self.name = name
        self.base_url = base_url
        self.timeout = timeout
        downstream.get_outage(name)  # create it before gunicorn forks
        self._request_counter = itertools.count(1)
        self._adapter = HTTPAdapter(pool_maxsize=settings.MAX_IN_FLIGHT)
        self._verify = os.environ.get("REQUESTS_CA_BUNDLE") or True

    def request(
        self, method: str, path: str, body: dict[str, Any] | None = None, timeout: float | None = None
    ) -> dict[str, Any]:
        """Send a request with our caller's token, and return the JSON object of the response.

        The request may be retried, so it must have no side effects. `timeout` overrides the client's default.

        Raises:
            DownstreamClientError: The service found a mistake of our caller.
            ServiceUnavailable: The service, or its own dependency, cannot be reached.
            GatewayTimeout: The response did not arrive in time.
            BadGateway: The response is invalid.
        """
        content = None if body is None else orjson.dumps(body)
        token = authentication.current_token.get()
        with downstream.measure_downstream(self.name):
            response, data = self._send(method, path, timeout or self.timeout, content, token)
            if response.status_code != HTTPStatus.OK:
                raise self._build_status_error(response, data)
            return self._require_object(response, data)

    def check_health(self) -> dict[str, Any]:
        """Return the service's version and dependencies. If it is unhealthy, raise APIProblem with these as `extra`."""
        # Queries use this prefix too, so a base URL at which they fail also fails here.
        path = f"/{settings.PATH_PREFIXES[self.name]}health"
        with downstream.measure_downstream(self.name):
            response, data = self._send("GET", path, settings.HEALTH_SECONDS)
            report = self._require_object(response, data)
        status = response.status_code
        details: dict[str, Any] = {name: report[name] for name in ("version", "dependencies") if name in report}
        # The configured URL may belong to another service.
        is_health_report = (
            report.get("service") == self.name
            and report.get("status") in (HEALTHY, UNHEALTHY)
            and isinstance(report.get("dependencies", {}), dict)
        )
        if not is_health_report:
            message = f"{self.name} answered its health check with status {status} and another kind of document."
            raise BadGateway(message)
        if status != HTTPStatus.OK or report["status"] != HEALTHY:
            raise ServiceUnavailable(f"{self.name} says that it is unhealthy.", **details)
        return details

    def _send(
        self, method: str, path: str, timeout: float, body: bytes | None = None, token: str | None = None
    ) -> tuple[requests.Response, Any]:
        """Return the response and its JSON, or None. Retry once after a connect timeout or a closed connection."""
        headers = request_context.trace_headers()
        if token:
            headers[authentication.AUTH_HEADER] = f"{authentication.AUTH_SCHEME} {token}"
        try:
            # The timeouts of requests apply to each read. In a gevent worker, this one bounds the whole exchange.
            with gevent.Timeout(timeout):
                try:
                    return self._send_once(method, path, timeout, body, headers)
                except requests.ConnectTimeout:
                    pass  # the replica may be gone; the retry can reach another one
                except requests.RequestException as exc:
                    if not find_cause(exc, IncompleteRead, *_CONNECTION_CLOSED_ERRORS):
                        raise
                    self._adapter.close()  # the other pooled connections may be just as stale
                return self._send_once(method, path, timeout, body, headers)
        except (gevent.Timeout, requests.RequestException) as exc:
            raise self._build_transport_error(exc, timeout) from None

    def _send_once(
        self, method: str, path: str, timeout: float, body: bytes | None, headers: Mapping[str, str]
    ) -> tuple[requests.Response, Any]:
        request = _prepare_request(method, self.base_url + path).copy()
        request.headers.update(headers)
        if body:
            request.headers["Content-Type"] = _JSON_MEDIA_TYPE
            request.prepare_body(body, None)
        if next(self._request_counter) % RECONNECT_EVERY == 0:
            request.headers["Connection"] = "close"
        socket_timeouts = (min(CONNECT_SECONDS, timeout), timeout)
        with self._adapter.send(request, stream=True, timeout=socket_timeouts, verify=self._verify) as response:
            content = self._read_content(response)
        try:
            return response, orjson.loads(content)
        except orjson.JSONDecodeError:
            return response, None

    def _read_content(self, response: requests.Response) -> bytearray:
        content = bytearray()
        chunks = response.iter_content(_CHUNK_BYTES)
        is_too_long = (response.raw.length_remaining or 0) > MAX_RESPONSE_BYTES
        while not is_too_long and (chunk := next(chunks, b"")):
            content += chunk
            is_too_long = len(content) > MAX_RESPONSE_BYTES
        if is_too_long:
            raise BadGateway(f"{self.name} answered with more than {MAX_RESPONSE_BYTES} bytes.")
        return content

    def _require_object(self, response: requests.Response, data: Any) -> dict[str, Any]:
        if not isinstance(data, dict):
            status = response.status_code
            raise BadGateway(f"{self.name} answered with status {status} and a body that is not a JSON object.")
        return data

    def _build_status_error(self, response: requests.Response, data: Any) -> APIProblem:
        status = response.status_code
        if status in (HTTPStatus.SERVICE_UNAVAILABLE, HTTPStatus.GATEWAY_TIMEOUT):
            error_class = ServiceUnavailable if status == HTTPStatus.SERVICE_UNAVAILABLE else GatewayTimeout
            detail = data.get("detail") if isinstance(data, dict) else None
            return error_class(str(detail or f"{self.name} is unavailable."))
        problem = self._require_object(response, data)
        media_type = response.headers.get("Content-Type", "").partition(";")[0].strip().lower()
        message = f"{self.name} answered with status {status}."
        if status not in _RELAYED_STATUSES or media_type != PROBLEM_MEDIA_TYPE:
            return BadGateway(message)
        if problem.get("type") == _UNKNOWN_PATH_TYPE:
            return UnknownDownstreamPath(message)
        headers = {name: response.headers[name] for name in _RELAYED_HEADERS if name in response.headers}
        return DownstreamClientError(status, problem, headers)

    def _build_transport_error(self, exc: BaseException, timeout: float) -> APIProblem:
        timed_out = isinstance(exc, gevent.Timeout) or find_cause(exc, TimeoutError, requests.ReadTimeout)
        if timed_out and not isinstance(exc, requests.ConnectTimeout):
            return GatewayTimeout(f"{self.name} did not answer within {timeout:g} s.")
        is_protocol_error = find_cause(exc, HTTPException) and not find_cause(exc, *_CONNECTION_CLOSED_ERRORS)
        if isinstance(exc, requests.ConnectionError) and not is_protocol_error:
            return ServiceUnavailable(f"{self.name} cannot be reached.")
        return BadGateway(f"{self.name} answered with something that is not HTTP.")


@functools.cache
def _prepare_request(method: str, url: str) -> requests.PreparedRequest:
    # Preparing a request takes ten times as long as copying one.
    return requests.Request(method, url, {"Accept": _JSON_MEDIA_TYPE, "Accept-Encoding": "identity"}).prepare()
