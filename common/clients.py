"""The HTTP client that one service uses to call the next."""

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

from common import downstream, request_context
from common.api import authentication
from common.api.exceptions import PROBLEM_MEDIA_TYPE as PROBLEM
from common.api.exceptions import (
    PROBLEM_TYPE_PREFIX,
    APIProblem,
    BadGateway,
    DownstreamClientError,
    GatewayTimeout,
    ServiceUnavailable,
)

HEALTHY, UNHEALTHY = "healthy", "unhealthy"
CONNECT_SECONDS = 0.5
MAX_RESPONSE_BYTES = 64 * 1024 * 1024
# A kept connection always leads to the same replica. Renewing it spreads requests over all of them, also new ones.
RECONNECT_EVERY = 100

_JSON = "application/json"
# Problems that the caller of this service can fix: they are passed on unchanged.
_CALLER_ERRORS = (400, 401, 403, 404, 413, 429)
_RELAYED_HEADERS = ("WWW-Authenticate", "Retry-After")
# Except this 404: a path that the service does not know is our mistake, not the caller's.
_UNKNOWN_PATH = f"{PROBLEM_TYPE_PREFIX}not-found"
# The server closed the connection. http.client raises a subclass of the first.
_CLOSED = (ConnectionResetError, BrokenPipeError)


class UnknownDownstreamPath(BadGateway):
    """The downstream service lacks an addition, or it is another service."""


class ServiceClient:
    """Calls one service. `seconds` is the budget for a whole response; it must be less than our own caller's timeout.

    It uses an HTTPAdapter of requests without a Session, so it follows no redirects and knows no cookies or proxies.
    """

    def __init__(self, name: str, base_url: str, seconds: float) -> None:
        self.name = name
        self.base_url = base_url
        self.seconds = seconds
        downstream.get_outage(name)  # before gunicorn forks
        self._numbers = itertools.count(1)
        self._adapter = HTTPAdapter(pool_maxsize=settings.MAX_IN_FLIGHT)
        self._verify = os.environ.get("REQUESTS_CA_BUNDLE") or True

    def request(
        self, method: str, path: str, body: dict[str, Any] | None = None, seconds: float | None = None
    ) -> dict[str, Any]:
        """Return the JSON object of a response, on behalf of our caller. The request must change nothing.

        `seconds` replaces the usual budget. Raise Relayed for mistakes of our caller, Unavailable, GatewayTimeout or
        BadGateway.
        """
        content = None if body is None else orjson.dumps(body)
        with downstream.measure_downstream(self.name):
            response, document = self._send(
                method, path, seconds or self.seconds, content, authentication.current_token.get()
            )
            status = response.status_code
            if status in (HTTPStatus.SERVICE_UNAVAILABLE, HTTPStatus.GATEWAY_TIMEOUT):
                fault = ServiceUnavailable if status == HTTPStatus.SERVICE_UNAVAILABLE else GatewayTimeout
                detail = document.get("detail") if isinstance(document, dict) else None
                raise fault(str(detail or f"{self.name} is unavailable."))
            answer = self._check_object(response, document)
            if status == HTTPStatus.OK:
                return answer
            media_type = response.headers.get("Content-Type", "").partition(";")[0].strip().lower()
            if status in _CALLER_ERRORS and media_type == PROBLEM:
                if answer.get("type") == _UNKNOWN_PATH:
                    raise UnknownDownstreamPath(f"{self.name} answered with status {status}.")
                headers = {name: response.headers[name] for name in _RELAYED_HEADERS if name in response.headers}
                raise DownstreamClientError(status, answer, headers)
            raise BadGateway(f"{self.name} answered with status {status}.")

    ask = request  # BRIDGE: request

    def check_health(self) -> dict[str, Any]:
        """Return version and dependencies of the service. If it is unhealthy, raise a Problem with these in `extra`."""
        with downstream.measure_downstream(self.name):
            response, document = self._send("GET", "/health", settings.HEALTH_SECONDS)
            answer = self._check_object(response, document)
        status, state = response.status_code, answer.get("status")
        nested: dict[str, Any] = {name: answer[name] for name in ("version", "dependencies") if name in answer}
        # The configured URL may belong to another service.
        is_report = answer.get("service") == self.name and isinstance(answer.get("dependencies", {}), dict)
        if not is_report or state not in (HEALTHY, UNHEALTHY):
            detail = f"{self.name} answered its health check with status {status} and another kind of document."
            raise BadGateway(detail)
        if status != HTTPStatus.OK or state != HEALTHY:
            raise APIProblem(f"{self.name} says that it is unhealthy.", **nested)
        return nested

    def _send(
        self, method: str, path: str, seconds: float, body: bytes | None = None, token: str | None = None
    ) -> tuple[requests.Response, Any]:
        """Return the response, and its JSON or None. Retry once after a lost replica or a closed connection."""
        headers = request_context.trace_headers() | (
            {authentication.AUTH_HEADER: f"{authentication.AUTH_SCHEME} {token}"} if token else {}
        )
        try:
            # The timeouts of requests apply to each read. gevent's bounds the whole exchange, in a gevent worker.
            with gevent.Timeout(seconds):
                try:
                    return self._send_once(method, path, seconds, body, headers)
                except requests.ConnectTimeout:
                    pass
                except requests.RequestException as fault:
                    if not _was_caused_by(fault, *_CLOSED):
                        raise
                    self._adapter.close()  # the other kept connections may be just as old
                return self._send_once(method, path, seconds, body, headers)
        except (gevent.Timeout, requests.RequestException) as fault:
            raise self._translate(fault, seconds) from None

    def _send_once(
        self, method: str, path: str, seconds: float, body: bytes | None, headers: Mapping[str, str]
    ) -> tuple[requests.Response, Any]:
        request = _prepare(method, self.base_url + path).copy()
        request.headers.update(headers)
        if body:
            request.headers["Content-Type"] = _JSON
            request.prepare_body(body, None)
        if next(self._numbers) % RECONNECT_EVERY == 0:
            request.headers["Connection"] = "close"
        timeout = (min(CONNECT_SECONDS, seconds), seconds)
        with self._adapter.send(request, stream=True, timeout=timeout, verify=self._verify) as response:
            content, pieces = bytearray(), response.iter_content(64 * 1024)
            is_too_long = (response.raw.length_remaining or 0) > MAX_RESPONSE_BYTES
            while not is_too_long and (piece := next(pieces, b"")):
                content += piece
                is_too_long = len(content) > MAX_RESPONSE_BYTES
            if is_too_long:
                raise BadGateway(f"{self.name} answered with more than {MAX_RESPONSE_BYTES} bytes.")
        try:
            return response, orjson.loads(content)
        except orjson.JSONDecodeError:
            return response, None

    def _translate(self, fault: BaseException, seconds: float) -> APIProblem:
        is_late = isinstance(fault, gevent.Timeout) or _was_caused_by(fault, TimeoutError, requests.ReadTimeout)
        if is_late and not isinstance(fault, requests.ConnectTimeout):
            return GatewayTimeout(f"{self.name} did not answer within {seconds:g} s.")
        is_http = not _was_caused_by(fault, HTTPException) or _was_caused_by(fault, *_CLOSED)
        if is_http and isinstance(fault, requests.ConnectionError):
            return ServiceUnavailable(f"{self.name} cannot be reached.")
        return BadGateway(f"{self.name} answered with something that is not HTTP.")

    def _check_object(self, response: requests.Response, document: Any) -> dict[str, Any]:
        if not isinstance(document, dict):
            status = response.status_code
            raise BadGateway(f"{self.name} answered with status {status} and a body that is not a JSON object.")
        return document


@functools.cache
def _prepare(method: str, url: str) -> requests.PreparedRequest:
    # Preparing a request takes ten times as long as copying one.
    return requests.Request(method, url, {"Accept": _JSON, "Accept-Encoding": "identity"}).prepare()


def _was_caused_by(fault: BaseException | None, *kinds: type[BaseException]) -> bool:
    """Check the fault and what it was raised from: urllib3 wraps the errors of sockets."""
    while fault and not isinstance(fault, kinds):
        fault = fault.__cause__ or fault.__context__
    return fault is not None
