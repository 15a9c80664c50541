"""The metadata and keys of an OpenID provider, the JWT access tokens that they verify, and the callers with these."""

import functools
import hashlib
import json
import logging
import re
import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import Any
from urllib.parse import urlsplit

import jwt
import requests
from django.conf import settings
from django.utils.translation import gettext, gettext_lazy
from jwt import PyJWKSet
from rest_framework.exceptions import AuthenticationFailed, ValidationError

from common import downstream
from common.api import authentication
from common.api.emails import parse_email
from common.api.exceptions import ServiceUnavailable
from user_service.access import services
from user_service.access.models import DEFAULT_SCOPES, SELF, Caller
from user_service.access.services import SCOPE_DESCRIPTIONS
from user_service.contrib.lib.http import fetch_json_object, is_outage
from user_service.contrib.openid import store
from user_service.models import User
from user_service.store import tokens

NAME = "openid-provider"
NO_ANSWER = gettext_lazy("Your login provider does not answer.")
# No symmetric algorithm: its key would be the public one (RFC 8725, section 2.1).
ALGORITHMS = ["RS256", "ES256", "EdDSA"]

DISCOVERY_PATH = "/.well-known/openid-configuration"  # OpenID Connect Discovery, section 4.1
FETCH_SECONDS = 1.0
FRESH_SECONDS = 5 * 60
KEEP_SECONDS = 24 * 60 * 60
# Between two requests to the provider: forged tokens may have any key id.
PAUSE_SECONDS = 10

_ENDPOINTS = ("jwks_uri", "authorization_endpoint", "token_endpoint", "userinfo_endpoint")
MAX_LIFETIME_SECONDS = 24 * 60 * 60
LEEWAY_SECONDS = 30
_ACCESS_TOKEN = ("at+jwt", "application/at+jwt")  # RFC 9068, section 4
# Claims of ID and logout tokens, which have the issuer and keys of access tokens, and at some providers their audience.
_OF_OTHER_TOKENS = {"nonce", "at_hash", "c_hash", "events"}
_REQUIRED = ["exp", "iat", "sub", "iss", "aud"]
_MAX_SUBJECT_LENGTH = 255  # OpenID Connect Core, section 2
_TOKEN_ID = re.compile(r"[\w.:~+/=-]{1,64}", re.ASCII)
_ENTRA_ID = ("login.microsoftonline.com", "login.microsoftonline.us", "login.partner.microsoftonline.cn")

logger = logging.getLogger(__name__)
_refusals = logging.getLogger("user_service.access.authentication")  # the name that log filters of operators know


@dataclass(frozen=True, slots=True)
class Claims:
    """A caller as an OpenID provider describes them. `email` is verified and normalized; programs have none.

    `account` is one of `store`. `token_id` identifies the token in the audit log, and is no secret.
    """

    subject: str
    account: str
    email: str | None
    scopes: frozenset[str]
    token_id: str


class NotSetUp(ServiceUnavailable):
    """The provider refuses what some settings say."""

    def __init__(self, names: str) -> None:
        self.advice = gettext(
            "Logging in is not set up correctly here. Ask the people who run this site to check %(settings)s."
        ) % {"settings": names}
        super().__init__(self.advice)


class Provider:
    """The metadata and keys of an OpenID provider.

    Both are at most FRESH_SECONDS old, or KEEP_SECONDS while the provider is down. Without any, all methods raise
    Unavailable.
    """

    def __init__(self, issuer: str) -> None:
        self.issuer = issuer
        self.description: dict[str, Any] = {}
        self.keys: PyJWKSet | None = None
        self.fetched_at = self.asked_at = float("-inf")
        self.is_down = True
        self.lock = threading.Lock()

    def get_keys(self, *, refresh: bool = False) -> PyJWKSet:
        """Return all keys. `refresh` fetches them, unless that was done within PAUSE_SECONDS."""
        is_due = refresh or not _is_within(FRESH_SECONDS, self.fetched_at)
        # One thread fetches new keys, the others go on with the old ones.
        if is_due and self.lock.acquire(blocking=refresh or self.keys is None):
            try:
                if not _is_within(PAUSE_SECONDS, self.asked_at):
                    self.asked_at = time.time()
                    self.fetch_data()
            except ServiceUnavailable as fault:
                logger.warning("%s", fault.detail)
            finally:
                self.lock.release()
        if self.keys is None or not _is_within(KEEP_SECONDS, self.fetched_at):
            raise ServiceUnavailable(str(NO_ANSWER)) if self.is_down else NotSetUp("OIDC_ISSUER")
        return self.keys

    def fetch_data(self) -> None:
        """Fetch the metadata and the keys. Raise Unavailable."""
        with downstream.measure_downstream(NAME):
            try:
                description = fetch_json_object(f"{self.issuer.rstrip('/')}{DISCOVERY_PATH}", FETCH_SECONDS)
                check_description(description, self.issuer)
                keys = PyJWKSet.from_dict(fetch_json_object(description["jwks_uri"], FETCH_SECONDS))
            # PyJWT raises these for keys with members of a wrong type, or for the algorithm "none".
            except (requests.RequestException, jwt.PyJWTError, TypeError, ValueError, NotImplementedError) as fault:
                self.is_down = is_outage(fault)
                raise ServiceUnavailable(f"The OpenID provider does not answer as it should: {fault}") from None
        self.description, self.keys, self.fetched_at = description, keys, time.time()

    def describe(self) -> dict[str, Any]:
        """Return the metadata (OpenID Connect Discovery, section 3)."""
        self.get_keys()
        return self.description


provider_of = functools.cache(Provider)  # always the same object for an issuer


def check_description(description: Mapping[str, Any], issuer: str) -> None:
    """Check the metadata (OpenID Connect Discovery, section 4.3). Raise ValueError."""
    if description.get("issuer") != issuer:
        raise ValueError(f"it names another issuer: {description.get('issuer')!r:.200}.")
    for name in _ENDPOINTS:
        address = description.get(name, "" if name == "jwks_uri" else issuer)
        if not isinstance(address, str) or urlsplit(address).scheme not in {"https", urlsplit(issuer).scheme}:
            raise ValueError(f"its {name} must be a URL as secure as the issuer.")


def _is_within(seconds: float, since: float) -> bool:
    """Check whether `since` is at most so many seconds ago. After the clock was set back, it is not."""
    return 0 <= time.time() - since < seconds


def identify(token: str) -> Caller:
    """Return the caller with an access token of the provider. Raise what `verify` and `make_caller` raise."""
    return make_caller(verify(token))


def make_caller(claims: Claims) -> Caller:
    """Return the caller of a provider's token, and count the call. Raise OtherAccount, Throttled or Unavailable.

    If the token of a person names none of our scopes, it gets the default ones. A program gets only what it names.
    """
    authentication.audit_token_id.set(claims.token_id)
    try:
        user = store.recognize(claims.account, claims.email) if claims.email else None
    except store.OtherAccount:
        _refusals.warning("The refused account %s is %r at the OpenID provider.", claims.account, claims.subject)
        raise
    email = user.email if user else claims.email
    services.enforce_rate_limit(tokens.count_request(email or f"program:{claims.subject}", settings.RATE_PER_MINUTE))
    named = claims.scopes & SCOPE_DESCRIPTIONS.keys()
    return Caller(
        email=email,
        scopes=(named or frozenset(DEFAULT_SCOPES)) if email else named - {SELF},
        token_id=claims.token_id,
        is_provider_verified=email is not None,
        user_id=user.id if user else "",
        account=claims.account,
    )


def keep_account(*, caller: Caller, user: User, **_: Any) -> None:
    """Let the account with which a user has signed up log in as them. Sessions of earlier releases have none."""
    if caller.account:
        store.add(caller.account, user.email)


def verify(token: str) -> Claims:
    """Verify an access token of the provider. Raise AuthenticationFailed, or Unavailable without its keys."""
    try:
        payload = _decode(token)
        return make_claims(payload, token, settings.OIDC_AUDIENCE, _read_scopes(payload))
    # PyJWT lets the others through for unknown keys, numbers in text, and invalid base64, UTF-8 or JSON.
    except (jwt.PyJWTError, KeyError, TypeError, ValueError, RecursionError):
        raise AuthenticationFailed(gettext("This token is not valid.")) from None


def verify_id_token(token: str, nonce: str) -> dict[str, Any]:
    """Return the claims of an ID token (OpenID Connect Core, section 3.1.3.7).

    Raise PyJWTError, KeyError or ValueError if it is not valid, and Unavailable without the keys of the provider.
    """
    # It comes from the provider itself, so nobody can forge key ids to cause requests.
    claims = _verify_signature(token, settings.OIDC_CLIENT_ID, provider_of(settings.OIDC_ISSUER).fetch_data)
    if claims.get("nonce") != nonce or claims.get("azp", settings.OIDC_CLIENT_ID) != settings.OIDC_CLIENT_ID:
        raise jwt.InvalidTokenError("for another login or client")
    return claims


def _verify_signature(token: str, audience: str, fetch_keys: Callable[[], object]) -> dict[str, Any]:
    kid = jwt.get_unverified_header(token).get("kid", "")

    def decode() -> dict[str, Any]:
        keys = provider_of(settings.OIDC_ISSUER).get_keys()
        return jwt.decode(
            token,
            keys.keys[0] if not kid and len(keys.keys) == 1 else keys[kid],  # a single key needs no id
            ALGORITHMS,
            {"require": _REQUIRED, "enforce_minimum_key_length": True},
            audience=audience,
            issuer=settings.OIDC_ISSUER,
            leeway=LEEWAY_SECONDS,
        )

    try:
        return decode()
    except (KeyError, jwt.InvalidSignatureError, jwt.InvalidAlgorithmError):
        fetch_keys()  # there may be a new one, also under the id of an old one
        return decode()


def _read_scopes(claims: Mapping[str, Any]) -> frozenset[str]:
    """Return the scopes of a token: `scope` (RFC 9068), or `scp`, which is text at Entra ID and a list at Okta."""
    scopes = claims.get("scope", claims.get("scp"))
    if isinstance(scopes, str):
        return frozenset(scopes.split())
    return frozenset(scope for scope in scopes if isinstance(scope, str)) if isinstance(scopes, list) else frozenset()


def make_claims(payload: Mapping[str, Any], token: str, audience: str, scopes: frozenset[str] = frozenset()) -> Claims:
    """Read the payload of a token that was verified for an audience. Raise ValueError if it has no valid subject."""
    subject = payload["sub"]
    if not isinstance(subject, str) or not 0 < len(subject) <= _MAX_SUBJECT_LENGTH or not subject.isprintable():
        raise ValueError("no subject")
    given = payload.get("jti")
    # Without an id that can be logged, a hash is one.
    is_usable = isinstance(given, str) and _TOKEN_ID.fullmatch(given)
    token_id = str(given) if is_usable else hashlib.sha256(token.encode()).hexdigest()[:16]
    # Okta's access tokens have the login name as subject, and Entra ID has another subject for each application.
    kind = _hash(settings.OIDC_ISSUER, audience)[:8]
    account = f"{kind}-{_hash(kind, subject)[:24]}"
    return Claims(subject, account, find_verified_email(payload), scopes, token_id)


def _hash(*texts: str) -> str:
    return hashlib.sha256(json.dumps(texts).encode()).hexdigest()


def find_verified_email(claims: Mapping[str, Any]) -> str | None:
    """Return the normalized email if the provider has verified it (OpenID Connect Core, section 5.1).

    `claims` must come from one source: the verification in an ID token says nothing about the email in the user info.
    """
    # Entra ID never sends `email_verified`. Its optional claim says that the tenant owns the domain of the email.
    owns_domain = urlsplit(settings.OIDC_ISSUER).hostname in _ENTRA_ID and claims.get("xms_edov") in (True, "1", "true")
    is_verified = claims.get("email_verified", owns_domain or settings.OIDC_TRUST_EMAIL)
    if is_verified not in (True, "true") or not isinstance(claims.get("email"), str):  # Apple and Cognito send text
        return None
    try:
        return parse_email(claims["email"])
    except ValidationError:
        return None


def _decode(token: str) -> dict[str, Any]:
    if len(token) > authentication.MAX_TOKEN_LENGTH or not (settings.OIDC_ISSUER and settings.OIDC_AUDIENCE):
        raise jwt.InvalidTokenError
    header, claims = jwt.get_unverified_header(token), jwt.decode(token, options={"verify_signature": False})
    # Reject what can never be valid before the provider is asked for its key.
    is_signed = header.get("alg") in ALGORITHMS and "kid" in header
    if not is_signed or not _is_access_token(header, claims):
        raise jwt.InvalidTokenError
    fetch_keys = partial(provider_of(settings.OIDC_ISSUER).get_keys, refresh=True)
    payload = _verify_signature(token, settings.OIDC_AUDIENCE, fetch_keys)
    # PyJWT accepts NaN, which compares as false. With `cnf`, a token is valid only with a proof of possession, which we
    # do not check (RFC 9449, section 7.2).
    if not 0 < payload["exp"] - payload["iat"] <= MAX_LIFETIME_SECONDS or "cnf" in payload:
        raise jwt.InvalidTokenError
    return payload


def _is_access_token(header: Mapping[str, Any], claims: Mapping[str, Any]) -> bool:
    """Check the kind of a token: others prove nothing to an API. Most providers do not send the type of RFC 9068."""
    kind = header.get("typ", "JWT")
    if not isinstance(kind, str) or kind.lower() not in ("jwt", *_ACCESS_TOKEN):
        return False
    if "typ" in claims:  # Keycloak: Bearer, ID, Refresh, Logout
        return bool(claims["typ"] == "Bearer")
    return kind.lower() in _ACCESS_TOKEN or _OF_OTHER_TOKENS.isdisjoint(claims)
