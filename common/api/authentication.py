"""Bearer tokens (RFC 6750): read from requests, passed on to the next service, and audited.

Only user-service checks them. The audit log has a line for each refusal, and for each action on another user's record,
with the id of the token and the route, never a token or an email.
"""

import re
from contextvars import ContextVar
from types import SimpleNamespace
from typing import Any

from django.conf import settings
from django.http import HttpRequest, HttpResponseBase
from rest_framework.authentication import BaseAuthentication
from rest_framework.exceptions import AuthenticationFailed, NotAuthenticated, PermissionDenied
from rest_framework.request import Request

from common import downstream

AUTH_HEADER = "Authorization"
AUTH_SCHEME = "Bearer"
SESSION_COOKIE = "w2meet_session"
MAX_TOKEN_LENGTH = 16 * 1024  # characters: Entra ID lists the groups of a person in its tokens

_TOKEN = re.compile(r"[A-Za-z0-9._~+/-]+=*")  # RFC 6750, section 2.1
_UNREADABLE = (
    f"Send one {AUTH_HEADER} header: {AUTH_SCHEME}, a space, and a token of at most {MAX_TOKEN_LENGTH} characters."
)
_FORGED = "Cross-origin request refused: changes under a session cookie must come from this site."

_NO_TOKEN = "-"  # noqa: S105

# The token of the current request. Clients of other services send it along.
current_token: ContextVar[str | None] = ContextVar("bearer", default=None)
# For the audit log: the id of the request's token, and whether it acts on another user's record.
audit_token_id: ContextVar[str] = ContextVar("token id", default=_NO_TOKEN)
acts_on_other_user: ContextVar[bool] = ContextVar("is for another", default=False)


class BearerAuthentication(BaseAuthentication):
    """The base of the authentication classes of all services."""

    def authenticate_header(self, request: Request) -> str:
        error = ', error="invalid_token"' if "HTTP_AUTHORIZATION" in request.META else ""
        return f'{AUTH_SCHEME} realm="w2meet"{error}'


def get_request_token(request: HttpRequest) -> str | None:
    """Return the token of the Authorization header, else of the session cookie, else None.

    Raise AuthenticationFailed for a malformed or repeated header, and PermissionDenied for a cross-origin change under
    a session cookie.
    """
    header: str | None = request.META.get("HTTP_AUTHORIZATION")
    if header is not None:
        scheme, _, token = header.partition(" ")
        # Two headers arrive as one, joined by a comma, which no token has.
        if scheme.lower() != AUTH_SCHEME.lower() or not is_well_formed_token(token.strip()):
            raise AuthenticationFailed(_UNREADABLE)
        return token.strip()
    session: str | None = request.COOKIES.get(SESSION_COOKIE)
    if not session or not is_well_formed_token(session):
        return None
    if request.method not in ("GET", "HEAD", "OPTIONS") and not is_same_origin(request):
        raise PermissionDenied(_FORGED)
    return session


def is_well_formed_token(text: str) -> bool:
    return len(text) <= MAX_TOKEN_LENGTH and _TOKEN.fullmatch(text) is not None


def is_same_origin(request: HttpRequest) -> bool:
    """Return whether a browser sent the request from a page of this service (same host and port), or from no page."""
    origin = request.headers.get("Origin")
    if origin is None:
        return request.headers.get("Sec-Fetch-Site") in ("same-origin", "none")
    return origin in {f"{scheme}://{request.get_host()}" for scheme in ("http", "https")}


def set_cookie(request: HttpRequest, response: HttpResponseBase, name: str, value: str, **options: Any) -> None:
    """Set a cookie that is hidden from scripts. Links of other sites send it, also redirects, but not their forms."""
    response.set_cookie(name, value, secure=request.is_secure(), httponly=True, samesite="Lax", **options)


class RelayAuthentication(BearerAuthentication):
    """Accept any well-formed token. The first request to the downstream service fails if it is not valid."""

    def authenticate(self, request: Request) -> tuple[SimpleNamespace, str] | None:
        token = get_request_token(request)
        current_token.set(token)
        if token is None:
            return None
        if request.method == "OPTIONS":
            fetch_caller()  # OPTIONS sends no other request downstream
        return SimpleNamespace(is_authenticated=True), token


def fetch_caller() -> dict[str, Any]:
    """Return the answer of the downstream service to GET /me. Raise Relayed if the token is not valid."""
    answer: dict[str, Any] = downstream.get_downstream_client().request("GET", "/me")
    return answer


def authenticate_page(request: HttpRequest) -> None:
    """Set `request.user` for a page, except with ACCESS=open. Raise NotAuthenticated, PermissionDenied or Relayed."""
    if settings.IS_OPEN:
        return
    current_token.set(get_request_token(request))
    if current_token.get() is None:
        raise NotAuthenticated
    request.user = SimpleNamespace(email=fetch_caller()["email"])  # type: ignore[assignment]
