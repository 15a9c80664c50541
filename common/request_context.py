"""Context variables of the current request: its ID, its trace, and values for the access log."""

import random
import re
from collections.abc import Mapping
from contextvars import ContextVar

from django.http import HttpRequest

REQUEST_ID_HEADER = "X-Request-ID"
NO_REQUEST = "-"
# These characters need no quoting in a header, a log line or JSON.
_SANE = re.compile(r"[A-Za-z0-9._:+/=@-]{1,128}")
# https://www.w3.org/TR/trace-context/#traceparent-header: version 00 has no more than four parts, a later one may.
_TRACE = re.compile(
    r"(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(?:-[!-~]*)?", re.ASCII
)
# The current request: its ID, the headers of its caller's trace, the seconds for which it has waited for a downstream
# service or Redis, and the type of the last problem that it has met.
request_id: ContextVar[str] = ContextVar("request_id", default=NO_REQUEST)
_trace: ContextVar[Mapping[str, str] | None] = ContextVar("trace", default=None)
downstream_seconds: ContextVar[float] = ContextVar("spent downstream", default=0.0)
problem_code: ContextVar[str] = ContextVar("problem", default="")


def begin_request(environ: Mapping[str, str]) -> str:
    """Forget the previous request, and return the ID of this one: the one sent, if it is valid, or a new one."""
    sent = environ.get("HTTP_X_REQUEST_ID")
    accepted = sent if sent and _SANE.fullmatch(sent) else f"{random.getrandbits(64):016x}"
    request_id.set(accepted)
    parent, state = environ.get("HTTP_TRACEPARENT"), environ.get("HTTP_TRACESTATE")
    is_traced = parent and _TRACE.fullmatch(parent)
    _trace.set({"traceparent": parent} | ({"tracestate": state} if state else {}) if parent and is_traced else None)
    downstream_seconds.set(0.0)
    problem_code.set("")
    return accepted


def trace_headers() -> dict[str, str]:
    """Return the headers to send along with requests to other services. Those of the trace do not change."""
    return {REQUEST_ID_HEADER: request_id.get(), **(_trace.get() or {})}


def get_route(request: HttpRequest) -> str:
    """Return the route of a request that has been answered, such as /users/<path:email>, or `-`."""
    return f"/{request.resolver_match.route}" if request.resolver_match else "-"
