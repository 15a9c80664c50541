"""Context variables of the current request: its ID, its trace context, and values for the access log."""

import random
import re
from collections.abc import Mapping
from contextvars import ContextVar

from django.http import HttpRequest

REQUEST_ID_HEADER = "X-Request-ID"
NO_REQUEST = "-"

# These characters need no quoting in a header, a log line or JSON.
_REQUEST_ID_PATTERN = re.compile(r"[A-Za-z0-9._:+/=@-]{1,128}")
# https://www.w3.org/TR/trace-context/#traceparent-header: version 00 has exactly four parts, later ones may have more.
_TRACEPARENT_PATTERN = re.compile(
    r"(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(?:-[!-~]*)?", re.ASCII
)

request_id: ContextVar[str] = ContextVar("request_id", default=NO_REQUEST)
# The time spent waiting for the downstream service or Redis.
downstream_seconds: ContextVar[float] = ContextVar("downstream_seconds", default=0.0)
# The code of the most recent error.
problem_code: ContextVar[str] = ContextVar("problem_code", default="")
_trace_context: ContextVar[Mapping[str, str] | None] = ContextVar("trace_context", default=None)


def begin_request(environ: Mapping[str, str]) -> str:
    """Reset the context variables, and return the request's ID: the client's if it is valid, otherwise a new one."""
    current_id = environ.get("HTTP_X_REQUEST_ID")
    if not current_id or not _REQUEST_ID_PATTERN.fullmatch(current_id):
        current_id = f"{random.getrandbits(64):016x}"
    request_id.set(current_id)
    _trace_context.set(_parse_trace_context(environ))
    downstream_seconds.set(0.0)
    problem_code.set("")
    return current_id


def _parse_trace_context(environ: Mapping[str, str]) -> dict[str, str] | None:
    traceparent = environ.get("HTTP_TRACEPARENT")
    if not traceparent or not _TRACEPARENT_PATTERN.fullmatch(traceparent):
        return None
    headers = {"traceparent": traceparent}
    if tracestate := environ.get("HTTP_TRACESTATE"):
        headers["tracestate"] = tracestate
    return headers


def trace_headers() -> dict[str, str]:
    """Return the headers to forward to other services: the request ID and the unchanged trace context."""
    return {REQUEST_ID_HEADER: request_id.get(), **(_trace_context.get() or {})}


def get_route(request: HttpRequest) -> str:
    """Return the URL pattern that a request matched, such as /users/<path:email>, or `-`."""
    return f"/{request.resolver_match.route}" if request.resolver_match else "-"
