"""Verify the JWTs of the OpenID provider, and extract their claims."""

import hashlib
import json
import re
from collections.abc import Callable, Mapping
from dataclasses import replace
from datetime import UTC, datetime
from functools import partial
from typing import Any
from urllib.parse import urlsplit

import jwt
from django.conf import settings
from django.utils.translation import gettext
from rest_framework.exceptions import AuthenticationFailed, ValidationError

from common.api.authentication import MAX_TOKEN_LENGTH
from common.api.emails import parse_email
from user_service.contrib.openid.clients import get_provider_client
from user_service.contrib.openid.models import Claims

# No symmetric algorithm: the public key would serve as its secret (RFC 8725, section 2.1).
ALGORITHMS = ["RS256", "ES256", "ES384", "EdDSA"]
MAX_LIFETIME_SECONDS = 24 * 60 * 60
LEEWAY_SECONDS = 30

_ACCESS_TOKEN_TYPES = ("at+jwt", "application/at+jwt")  # RFC 9068, section 4
# ID and logout tokens share the issuer and keys of access tokens, and at some providers the audience too.
_ID_AND_LOGOUT_TOKEN_CLAIMS = {"nonce", "at_hash", "c_hash", "events"}
_REQUIRED_CLAIMS = ["exp", "iat", "sub", "iss", "aud"]
_MAX_SUBJECT_LENGTH = 255  # OpenID Connect Core, section 2
_LOGGABLE_TOKEN_ID = re.compile(r"[\w.:~+/=-]{1,64}", re.ASCII)
_ENTRA_ID_HOSTS = ("login.microsoftonline.com", "login.microsoftonline.us", "login.partner.microsoftonline.cn")


def verify_access_token(token: str) -> Claims:
    """Verify an access token and return its claims.

    Raises:
        AuthenticationFailed: The token is invalid.
        ServiceUnavailable: The provider's keys cannot be fetched.
    """
    try:
        payload = _decode_access_token(token)
        claims = build_claims(payload, token, settings.OIDC_AUDIENCE, _parse_scopes(payload))
        return replace(claims, expires_at=datetime.fromtimestamp(int(payload["exp"]) + LEEWAY_SECONDS, UTC))
    # PyJWT raises the built-in ones for unknown keys, numbers sent as strings, and invalid base64, UTF-8 or JSON.
    except jwt.PyJWTError, KeyError, TypeError, ValueError, RecursionError:
        raise AuthenticationFailed(gettext("This token is not valid.")) from None


def verify_id_token(token: str, nonce: str) -> dict[str, Any]:
    """Verify an ID token (OpenID Connect Core, section 3.1.3.7) and return its payload.

    Raises:
        PyJWTError, KeyError, ValueError: The token is invalid.
        ServiceUnavailable: The provider's keys cannot be fetched.
    """
    # Refresh the keys without a rate limit: an ID token comes straight from the provider, so nobody can forge a key id.
    refresh_keys = get_provider_client(settings.OIDC_ISSUER).fetch_keys
    payload = _decode(token, settings.OIDC_CLIENT_ID, refresh_keys)
    if payload.get("nonce") != nonce or payload.get("azp", settings.OIDC_CLIENT_ID) != settings.OIDC_CLIENT_ID:
        raise jwt.InvalidTokenError("issued for another login or client")
    return payload


def build_claims(payload: Mapping[str, Any], token: str, audience: str, scopes: frozenset[str] = frozenset()) -> Claims:
    """Build the claims from a verified payload. Raise ValueError if the subject is invalid."""
    subject = payload["sub"]
    if not isinstance(subject, str) or not 0 < len(subject) <= _MAX_SUBJECT_LENGTH or not subject.isprintable():
        raise ValueError("invalid subject")
    token_id = payload.get("jti")
    if not (isinstance(token_id, str) and _LOGGABLE_TOKEN_ID.fullmatch(token_id)):
        token_id = hashlib.sha256(token.encode()).hexdigest()[:16]
    # The subject depends on the audience: Okta's access tokens use the login name, and Entra ID's vary by application.
    namespace = _hash(settings.OIDC_ISSUER, audience)[:8]
    account = f"{namespace}-{_hash(namespace, subject)[:24]}"
    return Claims(subject, account, get_verified_email(payload), scopes, token_id)


def get_verified_email(payload: Mapping[str, Any]) -> str | None:
    """Return the normalized email if the provider has verified it (OpenID Connect Core, section 5.1).

    `payload` must come from one source: `email_verified` in an ID token does not cover the email in the user info.
    """
    # Entra ID never sends `email_verified`. Its optional `xms_edov` means that the tenant owns the email's domain.
    is_entra_id = urlsplit(settings.OIDC_ISSUER).hostname in _ENTRA_ID_HOSTS
    owns_domain = is_entra_id and payload.get("xms_edov") in (True, "1", "true")
    is_verified = payload.get("email_verified", owns_domain or settings.OIDC_TRUST_EMAIL)
    # Apple and Cognito send a string instead of a boolean.
    if is_verified not in (True, "true") or not isinstance(payload.get("email"), str):
        return None
    try:
        return parse_email(payload["email"])
    except ValidationError:
        return None


def _decode_access_token(token: str) -> dict[str, Any]:
    if len(token) > MAX_TOKEN_LENGTH or not (settings.OIDC_ISSUER and settings.OIDC_AUDIENCE):
        raise jwt.InvalidTokenError
    # Reject tokens that can never be valid before fetching any key.
    header = jwt.get_unverified_header(token)
    unverified_payload = jwt.decode(token, options={"verify_signature": False})
    is_signed = header.get("alg") in ALGORITHMS and "kid" in header
    if not is_signed or not _is_access_token(header, unverified_payload):
        raise jwt.InvalidTokenError

    refresh_keys = partial(get_provider_client(settings.OIDC_ISSUER).get_keys, refresh=True)
    payload = _decode(token, settings.OIDC_AUDIENCE, refresh_keys)
    # This comparison also rejects NaN, which PyJWT accepts.
    if not 0 < payload["exp"] - payload["iat"] <= MAX_LIFETIME_SECONDS:
        raise jwt.InvalidTokenError
    # A token with `cnf` requires a proof of possession, which is not supported (RFC 9449, section 7.2).
    if "cnf" in payload:
        raise jwt.InvalidTokenError
    return payload


def _is_access_token(header: Mapping[str, Any], payload: Mapping[str, Any]) -> bool:
    """Distinguish access tokens from other JWTs of the provider. Most providers do not set the type of RFC 9068."""
    token_type = header.get("typ", "JWT")
    if not isinstance(token_type, str) or token_type.lower() not in ("jwt", *_ACCESS_TOKEN_TYPES):
        return False
    if "typ" in payload:  # Keycloak: Bearer, ID, Refresh or Logout
        return bool(payload["typ"] == "Bearer")
    return token_type.lower() in _ACCESS_TOKEN_TYPES or _ID_AND_LOGOUT_TOKEN_CLAIMS.isdisjoint(payload)


def _decode(token: str, audience: str, refresh_keys: Callable[[], object]) -> dict[str, Any]:
    """Verify the signature and the standard claims. If the key does not match, refresh the keys and retry once."""
    key_id = jwt.get_unverified_header(token).get("kid", "")
    try:
        return _decode_with_cached_keys(token, key_id, audience)
    except KeyError, jwt.InvalidSignatureError, jwt.InvalidAlgorithmError:
        refresh_keys()  # the provider may have rotated its key, even under the same id
        return _decode_with_cached_keys(token, key_id, audience)


def _decode_with_cached_keys(token: str, key_id: str, audience: str) -> dict[str, Any]:
    key_set = get_provider_client(settings.OIDC_ISSUER).get_keys()
    is_only_key = not key_id and len(key_set.keys) == 1
    return jwt.decode(
        token,
        key_set.keys[0] if is_only_key else key_set[key_id],
        ALGORITHMS,
        {"require": _REQUIRED_CLAIMS, "enforce_minimum_key_length": True},
        audience=audience,
        issuer=settings.OIDC_ISSUER,
        leeway=LEEWAY_SECONDS,
    )


def _parse_scopes(payload: Mapping[str, Any]) -> frozenset[str]:
    """Parse `scope` (RFC 9068) or `scp`, which is a string at Entra ID and a list at Okta."""
    scopes = payload.get("scope", payload.get("scp"))
    if isinstance(scopes, str):
        return frozenset(scopes.split())
    if isinstance(scopes, list):
        return frozenset(scope for scope in scopes if isinstance(scope, str))
    return frozenset()


def _hash(*parts: str) -> str:
    return hashlib.sha256(json.dumps(parts).encode()).hexdigest()
