"""The way of a browser to a provider and back: authorization code flow with PKCE (RFC 6749, section 4.1; RFC 7636).

People take it to log in at the OpenID provider, and to connect their calendars.
"""

import logging
import secrets
from collections.abc import Mapping
from contextlib import suppress
from http import HTTPStatus
from typing import Any
from urllib.parse import urlsplit

import jwt
import orjson
import requests
from authlib.integrations.requests_client import OAuth2Session, OAuthError
from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.translation import gettext, gettext_lazy
from rest_framework.exceptions import NotFound

from common import downstream
from common.api import authentication
from common.api.exceptions import APIProblem, BadGateway, ServiceUnavailable
from common.middleware import YEAR_SECONDS
from user_service.contrib.lib.http import is_outage, limit_session
from user_service.contrib.openid import backends
from user_service.contrib.openid.backends import Claims
from user_service.store import tokens

COOKIE = "w2meet_login"
CALLBACK_PATH = "/login/callback"
REQUEST_SECONDS = 2.0

# Set after a logout and after a refused account, until the next login at the provider succeeds.
ASKS = "w2meet_login_asks"

# Apple sends the email only with response_mode=form_post, in a cross-site POST.
APPLE = "https://appleid.apple.com"
GOOGLE = "https://accounts.google.com"  # refuses prompt=login
_THIS_MACHINE = ("localhost", "127.0.0.1", "::1", "user-service")
_ABOUT_EMAIL = ("email", "email_verified", "xms_edov")

logger = logging.getLogger(__name__)


class LoginFailed(APIProblem):
    """The callback belongs to no login of this browser, or the provider has refused the login."""

    status_code = HTTPStatus.BAD_REQUEST
    default_code = "login-failed"
    default_detail = gettext_lazy("This login has expired, or began in another browser. Try again.")


def send(
    request: HttpRequest, client: OAuth2Session, endpoint: str, callback: str, purpose: Any, **options: str
) -> HttpResponse:
    """Redirect the browser to a provider, which sends it back to the path `callback`.

    `take_back` returns `purpose` there, a JSON value. `options` are more parameters for the provider.
    """
    browser = request.COOKIES.get(COOKIE) or secrets.token_urlsafe(32)
    verifier, uri = secrets.token_urlsafe(48), _locate(request, callback)
    url, state = client.create_authorization_url(endpoint, code_verifier=verifier, redirect_uri=uri, **options)
    text = orjson.dumps((purpose, verifier)).decode()
    tokens.keep_login(f"{state}:{browser}:{callback}", text, settings.LOGIN_SECONDS)
    response = HttpResponseRedirect(url)
    path = callback.rpartition("/")[0]
    authentication.set_cookie(request, response, COOKIE, browser, max_age=settings.LOGIN_SECONDS, path=path)
    return response


def take_back(request: HttpRequest) -> tuple[Any, dict[str, str]] | None:
    """Return for what `send` has sent this browser away, and the arguments with which `fetch_token` redeems its code.

    Works once. Return None if another browser was sent, or if that was too long ago.
    """
    state, browser = request.GET.get("state", ""), request.COOKIES.get(COOKIE, "")
    text = tokens.take_login(f"{state}:{browser}:{request.path}")
    if text is None:
        return None
    purpose, verifier = orjson.loads(text)
    uri = _locate(request, request.path)
    return purpose, {"code": request.GET.get("code", ""), "code_verifier": verifier, "redirect_uri": uri}


def _locate(request: HttpRequest, path: str) -> str:
    """Return the URL of a path, also behind a proxy that does not pass on the `Host` of the browser."""
    public = settings.PUBLIC_URLS["user-service"]
    seen, known = (urlsplit(url).hostname for url in (request.build_absolute_uri(), public))
    is_hidden = known and seen in _THIS_MACHINE and known not in _THIS_MACHINE
    return f"{public}{path}" if is_hidden else request.build_absolute_uri(path)


def begin(request: HttpRequest, next_path: str) -> HttpResponse:
    """Redirect the browser to the OpenID provider. `complete` returns `next_path`.

    Raise Unavailable if the provider or Redis is down.
    """
    description, nonce = _describe_provider(), secrets.token_urlsafe(32)
    options = {"nonce": nonce} | ({"response_mode": "form_post"} if settings.OIDC_ISSUER == APPLE else {})
    if ASKS in request.COOKIES:
        options["prompt"] = "select_account" if settings.OIDC_ISSUER == GOOGLE else "login"
    endpoint = description["authorization_endpoint"]
    return send(request, _make_client(description), endpoint, CALLBACK_PATH, [next_path, nonce], **options)


def complete(request: HttpRequest) -> tuple[Claims, str]:
    """Complete a login with the parameters of the callback. Return who it is, and the `next_path` of `begin`.

    Works once for each login. Raise LoginFailed; Unavailable if the provider or Redis is down; BadGateway if the
    provider's answer is invalid.
    """
    description = _describe_provider()
    back = take_back(request)
    # Another provider may have sent the browser here (RFC 9207).
    if back is None or request.GET.get("iss", settings.OIDC_ISSUER) != settings.OIDC_ISSUER:
        raise LoginFailed
    (next_path, nonce), code = back
    with downstream.measure_downstream(backends.NAME):
        try:
            return _redeem(description, code, nonce, request.GET.get("error")), next_path
        except OAuthError as fault:
            logger.warning("The OpenID provider refused a login: %.100r", fault.error)
            if fault.error in ("invalid_client", "unauthorized_client"):
                raise backends.NotSetUp("OIDC_CLIENT_ID, OIDC_CLIENT_SECRET") from None
            if fault.error in ("access_denied", "user_cancelled_authorize"):  # the second is Apple's
                raise LoginFailed(gettext("The login was canceled, or your account may not log in here.")) from None
            raise LoginFailed(gettext("Your login provider has refused the login. Try again.")) from None
        except (requests.RequestException, jwt.PyJWTError, ValueError, TypeError, KeyError, RecursionError) as fault:
            if is_outage(fault):
                raise ServiceUnavailable(str(backends.NO_ANSWER)) from None
            logger.warning("Invalid answer of the OpenID provider at a login: %s", type(fault).__name__)
            raise BadGateway(gettext("Your login provider sent an invalid answer.")) from None


def _describe_provider() -> dict[str, Any]:
    """Return the current metadata of the provider. Raise NotFound without one, and BadGateway if it offers no login."""
    if settings.IS_OPEN or not settings.OIDC_CLIENT_ID:
        raise NotFound(gettext("This site has no login provider. Log in with a token."))
    description = backends.provider_of(settings.OIDC_ISSUER).describe()
    if not description.keys() >= {"authorization_endpoint", "token_endpoint"}:
        raise BadGateway(gettext("Your login provider has no page for logging in."))
    return description


def ask_next_time(request: HttpRequest, response: HttpResponse) -> None:
    """Make the next login of this browser ask for an account: the provider may still know the one before."""
    authentication.set_cookie(request, response, ASKS, "1", max_age=YEAR_SECONDS, path="/login")


def find_logout() -> str:
    """Return the URL of the provider's page for logging out, or "" if it names none."""
    with suppress(ServiceUnavailable):
        return str(backends.provider_of(settings.OIDC_ISSUER).describe().get("end_session_endpoint", ""))
    return ""


def _make_client(description: Mapping[str, Any]) -> OAuth2Session:
    """Return a client that sends its secret as the provider wants: by default in a header, at Apple in the body."""
    supported = description.get("token_endpoint_auth_methods_supported")
    is_post_only = isinstance(supported, list) and "client_secret_basic" not in supported
    secret = settings.OIDC_CLIENT_SECRET
    client = OAuth2Session(
        settings.OIDC_CLIENT_ID,
        secret or None,
        ("client_secret_post" if is_post_only else "client_secret_basic") if secret else "none",
        scope="openid email",
        code_challenge_method="S256",
        leeway=0,  # the access token is used at once or not at all, so it may end soon
    )
    limit_session(client, REQUEST_SECONDS)
    return client


def _redeem(description: Mapping[str, Any], code: Mapping[str, str], nonce: str, error: str | None) -> Claims:
    """Exchange the code for an ID token and verify it.

    Some providers, such as Okta, have the email or its verification in the user info only.
    """
    if error:
        raise OAuthError(error)
    client = _make_client(description)
    token = client.fetch_token(description["token_endpoint"], **code)
    claims = backends.verify_id_token(token["id_token"], nonce)
    is_settled = "email_verified" in claims or backends.find_verified_email(claims)
    if not ("email" in claims and is_settled) and "userinfo_endpoint" in description:
        response = client.get(description["userinfo_endpoint"])
        response.raise_for_status()
        userinfo = response.json()
        if userinfo.get("sub") != claims["sub"]:
            raise ValueError("the user info is about another user")
        if "email" in userinfo:
            # The email and its verification must come from the same answer.
            claims = {name: value for name, value in claims.items() if name not in _ABOUT_EMAIL} | userinfo
    found = backends.make_claims(claims, token["id_token"], settings.OIDC_CLIENT_ID)
    if found.email is None:
        sent = {name: claims[name] for name in _ABOUT_EMAIL if name in claims and name != "email"}
        logger.warning("The OpenID provider sent no verified email: %s", sent or "no claim says that it is verified")
    return found
