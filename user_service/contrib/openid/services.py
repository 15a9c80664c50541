"""Log in at the OpenID provider with the authorization code flow."""

import logging
import secrets
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

import jwt
import requests
from authlib.integrations.requests_client import OAuth2Session, OAuthError
from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.utils.translation import gettext
from rest_framework.exceptions import APIException, NotFound

from common.api.authentication import set_cookie
from common.clock import YEAR_SECONDS
from common.exceptions import BadGateway, ServiceUnavailable
from common.monitoring import downstream
from common.monitoring.causes import find_certificate_problem
from user_service.contrib.lib.http import is_outage
from user_service.contrib.lib.oauth import consume_oauth_callback, start_oauth_flow
from user_service.contrib.openid.clients import DOWNSTREAM_NAME, build_oauth_session, get_provider_client
from user_service.contrib.openid.exceptions import PROVIDER_DOWN_MESSAGE, LoginFailed, ProviderMisconfigured
from user_service.contrib.openid.models import Claims
from user_service.contrib.openid.tokens import build_claims, get_verified_email, verify_id_token

CALLBACK_PATH = "/login/callback"
# Set after a logout or a rejected account, until the next successful login.
PROMPT_COOKIE = "w2meet_login_asks"

APPLE_ISSUER = "https://appleid.apple.com"
GOOGLE_ISSUER = "https://accounts.google.com"
_VERIFICATION_CLAIMS = ("email_verified", "xms_edov")

logger = logging.getLogger(__name__)


def start_login(request: HttpRequest, next_path: str) -> HttpResponse:
    """Redirect the browser to the provider. `complete_login` later returns `next_path`.

    Raises:
        ServiceUnavailable: The provider or Redis is down.
    """
    metadata = _get_login_metadata()
    nonce = secrets.token_urlsafe(32)
    params = {"nonce": nonce}
    if settings.OIDC_ISSUER == APPLE_ISSUER:  # Apple sends the email only in a cross-site POST
        params["response_mode"] = "form_post"
    if PROMPT_COOKIE in request.COOKIES:
        # Google rejects prompt=login.
        params["prompt"] = "select_account" if settings.OIDC_ISSUER == GOOGLE_ISSUER else "login"
    session = build_oauth_session(metadata)
    authorize_url = metadata["authorization_endpoint"]
    return start_oauth_flow(request, session, authorize_url, CALLBACK_PATH, [next_path, nonce], **params)


def complete_login(request: HttpRequest) -> tuple[Claims, str]:
    """Handle the provider's callback, which is single-use. Return the claims and the `next_path` of `start_login`.

    Raises:
        LoginFailed: The callback is unknown or expired, or the provider denied the login.
        ServiceUnavailable: The provider or Redis is down.
        BadGateway: The provider's response is invalid.
    """
    metadata = _get_login_metadata()
    callback = consume_oauth_callback(request)
    # `iss` reveals a callback from a different provider (RFC 9207).
    if callback is None or request.GET.get("iss", settings.OIDC_ISSUER) != settings.OIDC_ISSUER:
        raise LoginFailed
    next_path, nonce = callback.context
    with downstream.measure_downstream(DOWNSTREAM_NAME):
        if error_code := request.GET.get("error"):
            raise _build_login_error(error_code)
        try:
            return _fetch_claims(metadata, callback.token_params, nonce), next_path
        except OAuthError as exc:
            raise _build_login_error(exc.error) from None
        except (requests.RequestException, jwt.PyJWTError, ValueError, TypeError, KeyError, RecursionError) as exc:
            if problem := find_certificate_problem(exc):
                logger.warning("The OpenID provider has no valid certificate: %s", problem)
                raise ProviderMisconfigured("REQUESTS_CA_BUNDLE") from None
            if is_outage(exc):
                raise ServiceUnavailable(str(PROVIDER_DOWN_MESSAGE)) from None
            logger.warning("Invalid response from the OpenID provider during a login: %s", type(exc).__name__)
            raise BadGateway(gettext("Your login provider sent an invalid answer.")) from None


def prompt_at_next_login(request: HttpRequest, response: HttpResponse) -> None:
    """Make the provider prompt for an account at this browser's next login, instead of reusing its own session."""
    set_cookie(request, response, PROMPT_COOKIE, "1", max_age=YEAR_SECONDS, path="/login")


def get_logout_url() -> str:
    """Return the provider's logout URL, or "" if it has none or is down."""
    with suppress(ServiceUnavailable):
        return str(get_provider_client(settings.OIDC_ISSUER).get_metadata().get("end_session_endpoint", ""))
    return ""


def _get_login_metadata() -> dict[str, Any]:
    """Return the provider metadata. Raise NotFound if logins are not configured, BadGateway if they are not offered."""
    if settings.IS_OPEN or not settings.OIDC_CLIENT_ID:
        raise NotFound(gettext("This site has no login provider. Log in with a token."))
    metadata = get_provider_client(settings.OIDC_ISSUER).get_metadata()
    if "authorization_endpoint" not in metadata or "token_endpoint" not in metadata:
        raise BadGateway(gettext("Your login provider has no page for logging in."))
    return metadata


def _build_login_error(error_code: object) -> APIException:
    """Log an OAuth error code, and return the exception to show to the user."""
    logger.warning("The OpenID provider denied a login: %.100r", error_code)
    if error_code in ("invalid_client", "unauthorized_client"):
        return ProviderMisconfigured("OIDC_CLIENT_ID, OIDC_CLIENT_SECRET")
    if error_code in ("access_denied", "user_cancelled_authorize"):  # the second is Apple's
        return LoginFailed(gettext("The login was canceled, or your account may not log in here."))
    return LoginFailed(gettext("Your login provider has refused the login. Try again."))


def _fetch_claims(metadata: Mapping[str, Any], token_params: Mapping[str, Any], nonce: str) -> Claims:
    """Exchange the authorization code for an ID token, and verify it."""
    session = build_oauth_session(metadata)
    id_token = session.fetch_token(metadata["token_endpoint"], **token_params)["id_token"]
    payload = verify_id_token(id_token, nonce)
    # Some providers, such as Okta, put the email or its verification only in the user info.
    has_email_and_verification = "email" in payload and ("email_verified" in payload or get_verified_email(payload))
    if not has_email_and_verification and "userinfo_endpoint" in metadata:
        payload = _merge_userinfo(session, metadata["userinfo_endpoint"], payload)
    claims = build_claims(payload, id_token, settings.OIDC_CLIENT_ID)
    if claims.email is None:
        verification = {name: payload[name] for name in _VERIFICATION_CLAIMS if name in payload}
        logger.warning("The OpenID provider sent no verified email: %s", verification or "no verification claim")
    return claims


def _merge_userinfo(session: OAuth2Session, userinfo_url: str, payload: dict[str, Any]) -> dict[str, Any]:
    """Fetch the user info. If it has an email, merge it into the payload of the ID token."""
    response = session.get(userinfo_url)
    response.raise_for_status()
    userinfo = response.json()
    if not isinstance(userinfo, dict):
        raise TypeError("the user info is not an object")
    if userinfo.get("sub") != payload["sub"]:
        raise ValueError("the user info describes another subject")
    if "email" not in userinfo:
        return payload
    # The email and its verification must come from the same source.
    return {name: value for name, value in payload.items() if name not in _VERIFICATION_CLAIMS} | userinfo
