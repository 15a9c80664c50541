"""The OAuth 2.0 authorization code flow with PKCE (RFC 6749, section 4.1; RFC 7636).

Used to log in at an OpenID provider and to connect calendar accounts.
"""

import secrets
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

import orjson
from authlib.integrations.requests_client import OAuth2Session
from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect

from common.api import authentication
from user_service.store import keys
from user_service.store.connection import command, write

# Binds a flow to the browser that started it.
BROWSER_COOKIE = "w2meet_login"
# How long the user has to complete a flow at the provider.
FLOW_TTL_SECONDS = 600

# The hosts under which a reverse proxy reaches this service.
_INTERNAL_HOSTS = ("localhost", "127.0.0.1", "::1", "user-service")


@dataclass(frozen=True, slots=True)
class OAuthCallback:
    """A verified redirect from the provider.

    Attributes:
        context: The value that was passed to `start_oauth_flow`.
        token_params: Keyword arguments for Authlib's `fetch_token`. `code` is empty if the provider sent an error.
    """

    context: Any
    token_params: dict[str, Any]


def start_oauth_flow(
    request: HttpRequest, client: OAuth2Session, authorize_url: str, callback_path: str, context: Any, **params: str
) -> HttpResponse:
    """Redirect the browser to the provider's authorization endpoint.

    `context` is any JSON value; `consume_oauth_callback` returns it at `callback_path`. `params` are added to the
    authorization URL.
    """
    browser_id = request.COOKIES.get(BROWSER_COOKIE) or secrets.token_urlsafe(32)
    verifier = secrets.token_urlsafe(48)
    redirect_uri = _build_redirect_uri(request, callback_path)
    url, state = client.create_authorization_url(
        authorize_url, code_verifier=verifier, redirect_uri=redirect_uri, **params
    )
    payload = orjson.dumps((context, verifier)).decode()
    save_oauth_state(_build_flow_id(state, browser_id, callback_path), payload, FLOW_TTL_SECONDS)

    response = HttpResponseRedirect(url)
    cookie_path = callback_path.rpartition("/")[0]
    authentication.set_cookie(request, response, BROWSER_COOKIE, browser_id, max_age=FLOW_TTL_SECONDS, path=cookie_path)
    return response


def consume_oauth_callback(request: HttpRequest) -> OAuthCallback | None:
    """Consume the OAuth state of a callback request.

    Return None if the state is unknown, has expired, was already used, or belongs to another browser.
    """
    state = request.GET.get("state", "")
    browser_id = request.COOKIES.get(BROWSER_COOKIE, "")
    payload = pop_oauth_state(_build_flow_id(state, browser_id, request.path))
    if payload is None:
        return None
    context, verifier = orjson.loads(payload)
    token_params = {
        "code": request.GET.get("code", ""),
        "code_verifier": verifier,
        "redirect_uri": _build_redirect_uri(request, request.path),
    }
    return OAuthCallback(context, token_params)


def _build_flow_id(state: str, browser_id: str, callback_path: str) -> str:
    """Return the id under which a flow is stored. Its `state` is useless in another browser or at another path."""
    return f"{state}:{browser_id}:{callback_path}"


def save_oauth_state(flow_id: str, payload: str, ttl_seconds: int) -> None:
    """Store the context of an OAuth flow, with a TTL."""
    write(command("SET", keys.oauth_state(flow_id), payload, "EX", ttl_seconds))


def pop_oauth_state(flow_id: str) -> str | None:
    """Return and delete the stored payload of an OAuth flow, or None if there is none."""
    payload: bytes | None = write(command("GETDEL", keys.oauth_state(flow_id)))
    return None if payload is None else payload.decode()


def _build_redirect_uri(request: HttpRequest, path: str) -> str:
    """Return the absolute URL of a path, even behind a proxy that does not forward the browser's `Host` header."""
    public_url = settings.PUBLIC_URLS["user-service"]
    public_host = urlsplit(public_url).hostname
    request_host = urlsplit(request.build_absolute_uri()).hostname
    has_external_url = bool(public_host) and public_host not in _INTERNAL_HOSTS
    if has_external_url and request_host in _INTERNAL_HOSTS:
        return f"{public_url}{path}"
    return request.build_absolute_uri(path)
