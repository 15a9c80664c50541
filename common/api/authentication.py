"""Bearer tokens (RFC 6750). Only user-service verifies them; the other services forward them downstream."""

import re
from contextvars import ContextVar
from types import SimpleNamespace
from typing import Any

from django.conf import settings
from django.http import HttpRequest, HttpResponseBase
from rest_framework.authentication import BaseAuthentication
from rest_framework.exceptions import AuthenticationFailed, NotAuthenticated
from rest_framework.request import Request

from common.exceptions import DeniedForEveryAccount
from common.monitoring.downstream import get_downstream_client

AUTH_HEADER = "Authorization"
AUTH_SCHEME = "Bearer"
SESSION_COOKIE = "w2meet_session"
# A random value that is no credential. It outlasts an expired session, so page-cache.js can tell that from a logout.
VISIT_COOKIE = "w2meet_visit"
MAX_TOKEN_LENGTH = 16 * 1024  # Entra ID lists all groups of a user in its tokens

_TOKEN_PATTERN = re.compile(r"[A-Za-z0-9._~+/-]+=*")  # RFC 6750, section 2.1
_MALFORMED_HEADER_MESSAGE = (
    f"Send one {AUTH_HEADER} header: {AUTH_SCHEME}, a space, and a token of at most {MAX_TOKEN_LENGTH} characters."
)
_CROSS_ORIGIN_MESSAGE = "Cross-origin request refused: changes under a session cookie must come from this site."
_NO_TOKEN_ID = "-"  # noqa: S105

# The token of the current request. ServiceClient forwards it.
current_token: ContextVar[str | None] = ContextVar("current_token", default=None)
# For the audit log: the id of the request's token, and whether the request acts on another user's data.
audit_token_id: ContextVar[str] = ContextVar("audit_token_id", default=_NO_TOKEN_ID)
acts_on_other_user: ContextVar[bool] = ContextVar("acts_on_other_user", default=False)


class BearerAuthentication(BaseAuthentication):
    """The base of the authentication classes of all services."""

    def authenticate_header(self, request: Request) -> str:
        error = ', error="invalid_token"' if "HTTP_AUTHORIZATION" in request.META else ""
        return f'{AUTH_SCHEME} realm="w2meet"{error}'


class RelayAuthentication(BearerAuthentication):
    """Accepts any well-formed token. If it is invalid, the first request to the downstream service fails."""

    def authenticate(self, request: Request) -> tuple[SimpleNamespace, str] | None:
        token = get_request_token(request)
        current_token.set(token)
        if token is None:
            return None
        if request.method == "OPTIONS":
            fetch_caller()  # OPTIONS makes no other downstream request that would verify the token
        return SimpleNamespace(is_authenticated=True), token


def reset_auth_context() -> None:
    """Clear the context variables, which would otherwise carry over to the next request on the same connection."""
    current_token.set(None)
    audit_token_id.set(_NO_TOKEN_ID)
    acts_on_other_user.set(False)


def get_request_token(request: HttpRequest) -> str | None:
    """Return the token from the Authorization header or, without that header, from the session cookie.

    Raises:
        AuthenticationFailed: The header is malformed or repeated.
        PermissionDenied: A cross-origin request with an unsafe method relies on the session cookie.
    """
    header: str | None = request.META.get("HTTP_AUTHORIZATION")
    if header is not None:
        scheme, _, credentials = header.partition(" ")
        token = credentials.strip()
        # Repeated headers arrive joined by a comma, which a well-formed token cannot contain.
        if scheme.lower() != AUTH_SCHEME.lower() or not is_well_formed_token(token):
            raise AuthenticationFailed(_MALFORMED_HEADER_MESSAGE)
        return token
    session_token: str | None = request.COOKIES.get(SESSION_COOKIE)
    if not session_token or not is_well_formed_token(session_token):
        return None
    if request.method not in ("GET", "HEAD", "OPTIONS") and not is_same_origin(request):
        raise DeniedForEveryAccount(_CROSS_ORIGIN_MESSAGE)
    return session_token


def is_well_formed_token(text: str) -> bool:
    return len(text) <= MAX_TOKEN_LENGTH and _TOKEN_PATTERN.fullmatch(text) is not None


def is_same_origin(request: HttpRequest) -> bool:
    """Return whether a browser sent the request from a page of this service (same host and port).

    A request that the user started directly, such as from a bookmark or the address bar, also counts.
    """
    origin = request.headers.get("Origin")
    if origin is None:
        return request.headers.get("Sec-Fetch-Site") in ("same-origin", "none")
    return origin in {f"{scheme}://{request.get_host()}" for scheme in ("http", "https")}


def set_cookie(request: HttpRequest, response: HttpResponseBase, name: str, value: str, **options: Any) -> None:
    """Set an HttpOnly cookie. With SameSite=Lax, links and redirects from other sites send it, but not their forms."""
    response.set_cookie(name, value, secure=request.is_secure(), httponly=True, samesite="Lax", **options)


def fetch_caller() -> dict[str, Any]:
    """Return the downstream service's response to GET /me. Raise DownstreamClientError if the token is invalid."""
    caller: dict[str, Any] = get_downstream_client().request("GET", "/me")
    return caller


def authenticate_page(request: HttpRequest) -> None:
    """Set `request.user` for an HTML page. With ACCESS=open, do nothing.

    Raises:
        NotAuthenticated: The request has no token.
        PermissionDenied: The request is a cross-origin change.
        DownstreamClientError: The token is invalid.
    """
    if settings.IS_OPEN:
        return
    current_token.set(get_request_token(request))
    if current_token.get() is None:
        raise NotAuthenticated
    request.user = SimpleNamespace(email=fetch_caller()["email"])  # type: ignore[assignment]
