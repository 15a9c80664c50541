"""What lets a request in: `BodyReader` around the whole application, then the middleware that `settings.py` lists.

More work than a worker can do is refused early instead of queued without end. Bodies are read completely, within time
and size limits, before a request takes any other resource. A large request takes a turn (`turns.py`): until then it
waits, which costs nothing but its memory.
"""

import logging
import re
import time
from collections.abc import Callable
from contextvars import ContextVar
from http import HTTPStatus
from typing import Any
from urllib.parse import unquote

from django.conf import settings
from django.core.signals import request_finished
from django.http import HttpRequest, HttpResponse, HttpResponseBase, HttpResponsePermanentRedirect
from django.middleware import common
from django.middleware.gzip import GZipMiddleware
from django.urls import resolve
from django.utils.deprecation import MiddlewareMixin
from rest_framework.exceptions import ParseError

from common import request_context, staticfiles
from common.api import exceptions, handlers
from common.api.authentication import (
    _NO_TOKEN,
    AUTH_HEADER,
    SESSION_COOKIE,
    acts_on_other_user,
    audit_token_id,
    current_token,
)
from common.concurrency import acquire_heavy_request_permit, has_permit, permits, release_permit
from common.metrics import (
    request_duration,
)
from common.request_context import (
    REQUEST_ID_HEADER,
    begin_request,
    downstream_seconds,
    get_route,
    problem_code,
)

GetResponse = Callable[[HttpRequest], HttpResponseBase]


YEAR_SECONDS = 365 * 24 * 60 * 60
_VERSIONED = re.compile(rf"{staticfiles.PREFIX}([0-9a-f]{{12}})/(.+)")
_OURS = re.compile(r"common/|\w+_service/")


class StaticVersionMiddleware:
    """Finds a static file without the version in its path. Comes before WhiteNoise, which serves it."""

    def __init__(self, get_response: GetResponse) -> None:
        self._get_response = get_response
        self._gzip = GZipMiddleware(get_response)

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        if not (found := _VERSIONED.fullmatch(request.path_info)):
            return self._get_response(request)
        version, name = found.groups()
        request.path_info = f"{staticfiles.PREFIX}{name}"
        response = self._get_response(request)
        if version == staticfiles.VERSION and _OURS.match(name) and response.status_code < HTTPStatus.BAD_REQUEST:
            response.headers["Cache-Control"] = f"max-age={YEAR_SECONDS}, public, immutable"
        # Images contain compressed files, which this leaves as they are. Those of packages would take too long.
        if response.status_code == HTTPStatus.OK and _OURS.match(name):
            return self._gzip.process_response(request, response)
        return response


class CommonMiddleware(common.CommonMiddleware):
    """Django's CommonMiddleware, which checks the Host and sets Content-Length, but without trailing slashes."""

    def process_request(self, request: HttpRequest) -> HttpResponsePermanentRedirect | None:
        """Redirect a path with a trailing slash to an existing one without. Keep the method and the body."""
        try:
            unquote(request.META.get("RAW_URI", "").partition("?")[0], errors="strict")
        except UnicodeDecodeError:  # Django would take the escapes for text
            raise exceptions.WrappedAPIError(ParseError("The path is not UTF-8: é is %C3%A9, for example.")) from None
        refusal = super().process_request(request)
        path = request.path_info.rstrip("/")
        if refusal or path in ("", request.path_info) or resolve(path).url_name == "not-found":
            return refusal
        path, mark, query = request.get_full_path().partition("?")
        is_read = request.method in ("GET", "HEAD")
        return HttpResponsePermanentRedirect(f"{path.rstrip('/')}{mark}{query}", preserve_request=not is_read)

    def process_response(self, request: HttpRequest, response: HttpResponseBase) -> HttpResponseBase:
        """Remove the Content-Length of responses without a body (RFC 9110, section 8.6), and the body of a HEAD."""
        response = super().process_response(request, response)
        if response.status_code in (HTTPStatus.NO_CONTENT, HTTPStatus.NOT_MODIFIED):
            del response.headers["Content-Length"]
        if request.method == "HEAD" and isinstance(response, HttpResponse):
            response.content = b""  # gunicorn would log a warning
        return response


MAX_REQUEST_LINE_BYTES = 64 * 1024
# Monitoring has to work under overload, too.
MONITORING_PATHS = {"/health", "/health/live", "/metrics"}
SMALL_RESPONSE_BYTES = 64 * 1024
MAX_RESPONSE_BYTES_IN_FLIGHT = 64 * 1024 * 1024
SMALL_BODY_BYTES = 16 * 1024

_bytes_to_send: ContextVar[int] = ContextVar("bytes to send", default=0)


class LoadSheddingMiddleware:
    """Limits request lines, the requests in progress, and the bytes of large responses that are being sent.

    A request counts only while it is worked on: neither while it waits for a turn, nor while a client reads slowly.
    """

    def __init__(self, get_response: GetResponse) -> None:
        self._get_response = get_response
        self._requests = self._bytes_in_flight = 0
        request_finished.connect(self._forget_answer)

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        # gunicorn has no limit above 8 kB.
        line = (request.method or "", request.META.get("RAW_URI", ""), request.META.get("SERVER_PROTOCOL", ""))
        if len(" ".join(line)) > MAX_REQUEST_LINE_BYTES:
            detail = f"A request line can have at most {MAX_REQUEST_LINE_BYTES} bytes. Send more in the body of a POST."
            fault = exceptions.APIProblem(detail, "request-line-too-long", HTTPStatus.REQUEST_URI_TOO_LONG)
            return handlers.problem_response(request, fault)
        if request.path_info in MONITORING_PATHS:
            return self._get_response(request)
        if self._requests - permits.waiting >= settings.MAX_IN_FLIGHT:
            raise exceptions.WrappedAPIError(exceptions.Overloaded())
        self._requests += 1
        try:
            if int(request.META.get("CONTENT_LENGTH") or 0) > SMALL_BODY_BYTES:
                acquire_heavy_request_permit()
            response = self._get_response(request)
        except exceptions.Overloaded as fault:
            raise exceptions.WrappedAPIError(fault) from None
        finally:
            self._requests -= 1
            if has_permit.get():
                release_permit()
        size = len(response.content) if isinstance(response, HttpResponse) else 0
        if size > SMALL_RESPONSE_BYTES:
            if self._bytes_in_flight + size > MAX_RESPONSE_BYTES_IN_FLIGHT:
                raise exceptions.WrappedAPIError(exceptions.Overloaded())
            _bytes_to_send.set(size)
            self._bytes_in_flight += size
            # A slow client may take minutes: keep the response with its cookies, but not what it was made from.
            vars(response).update(data=None, renderer_context=None, context_data=None)
        return response

    def _forget_answer(self, **kwargs: Any) -> None:
        """Handle Django's signal that a response has been sent, or cannot be."""
        self._bytes_in_flight -= _bytes_to_send.get()
        _bytes_to_send.set(0)


CSP_SELF = "'self'"
_DRAWN = ("text/html", "image/svg+xml")
_HEADERS = {
    "X-Content-Type-Options": "nosniff",
    "X-Frame-Options": "DENY",
    # Paths contain emails, which other sites must not see. Our own forms still need an Origin.
    "Referrer-Policy": "same-origin",
}
_POLICY = (
    "default-src 'none'; script-src {scripts}; style-src {styles}; img-src 'self' data:{images}; font-src 'self'; "
    "connect-src 'self'{connections}; form-action {forms}; base-uri 'none'; frame-ancestors 'none'"
)


class SecurityHeadersMiddleware(MiddlewareMixin):
    """Protects all pages and pictures, except those whose view has set the headers itself. JSON needs none."""

    def process_response(self, request: HttpRequest, response: HttpResponseBase) -> HttpResponseBase:
        if response.get("Content-Type", "").startswith(_DRAWN) and "Content-Security-Policy" not in response:
            set_security_headers(response)
        return response


def set_security_headers(
    response: HttpResponseBase, *, forms: str = CSP_SELF, images: str = "", connections: str = ""
) -> None:
    """Add security headers: a page runs only scripts of ours, loads nothing from other hosts, and cannot be framed.

    `forms` replaces the allowed targets of forms. `images` and `connections` are allowed in addition to this host. Each
    is a list of origins with spaces between them.
    """
    for name, value in _HEADERS.items():
        response.headers[name] = value
    more = {"images": images and f" {images}", "connections": connections and f" {connections}"}
    scripts, styles = (" ".join([CSP_SELF, *staticfiles.inline_sources[each]]) for each in ("script", "style"))
    response.headers["Content-Security-Policy"] = _POLICY.format(scripts=scripts, styles=styles, forms=forms, **more)


# A client may send any word as the method. One series for each word would fill the memory.
_METHODS = {"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"}
_access_log = logging.getLogger("access")
_LINE = "%(method)s %(route)s %(status)d %(milliseconds).1fms, of which %(downstream_milliseconds).1fms downstream"
_ERROR_LINE = f"{_LINE}, problem %(problem)s"
# Requested every few seconds. They are logged at DEBUG unless they fail.
_QUIET_ROUTES = ("/health", "/health/live")


class ObservabilityMiddleware:
    """Assigns a request ID, writes the access log and records metrics.

    The log and the metrics have the route, never the path: an email in a path is personal data.
    """

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self._get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        began = time.perf_counter()
        accepted = begin_request(request.META)
        response = self._get_response(request)
        response.headers[REQUEST_ID_HEADER] = accepted
        seconds = time.perf_counter() - began
        method, route, status = request.method or "", get_route(request), response.status_code
        request_duration(method if method in _METHODS else "OTHER", route, status).observe(seconds)
        is_routine = route in _QUIET_ROUTES and status == HTTPStatus.OK
        is_error = status >= HTTPStatus.INTERNAL_SERVER_ERROR
        _access_log.log(
            logging.DEBUG if is_routine else logging.INFO,
            _ERROR_LINE if is_error else _LINE,
            {
                "method": method,
                "route": route,
                "status": status,
                "milliseconds": round(seconds * 1000, 1),
                "downstream_milliseconds": round(downstream_seconds.get() * 1000, 1),
                **({"problem": problem_code.get()} if is_error else {}),
            },
        )
        return response


_REFUSALS = (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN, HTTPStatus.TOO_MANY_REQUESTS)
logger = logging.getLogger("audit")


class AuditMiddleware:
    """Forgets the caller of the previous request on this connection, and writes the audit log."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self._get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        current_token.set(None)
        audit_token_id.set(_NO_TOKEN)
        acts_on_other_user.set(False)
        response = self._get_response(request)
        if AUTH_HEADER in request.headers or SESSION_COOKIE in request.COOKIES:
            response.headers.setdefault("Cache-Control", "private")  # a proxy must not show it to others
        if response.status_code in _REFUSALS or acts_on_other_user.get():
            action = f"{request.method} {request_context.get_route(request)}"
            values = {"action": action, "outcome": response.status_code, "token": audit_token_id.get()}
            logger.info("%(action)s %(outcome)d token %(token)s", values)
        return response
