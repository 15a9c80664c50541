"""HTTP clients for the OpenID provider: discovery, signing keys and the token endpoint."""

import functools
import logging
import threading
import time
from collections.abc import Mapping
from typing import Any
from urllib.parse import urlsplit

import jwt
import requests
from authlib.integrations.requests_client import OAuth2Session
from django.conf import settings
from jwt import PyJWKSet

from common.exceptions import ServiceUnavailable
from common.monitoring import downstream
from common.monitoring.causes import find_certificate_problem
from user_service.contrib.lib.http import fetch_json_object, is_outage, limit_session
from user_service.contrib.openid.exceptions import PROVIDER_DOWN_MESSAGE, ProviderMisconfigured

DOWNSTREAM_NAME = "openid-provider"  # the label in metrics
DISCOVERY_PATH = "/.well-known/openid-configuration"  # OpenID Connect Discovery, section 4.1
DISCOVERY_TIMEOUT_SECONDS = 1.0
LOGIN_TIMEOUT_SECONDS = 2.0
KEYS_TTL_SECONDS = 5 * 60
STALE_KEYS_TTL_SECONDS = 24 * 60 * 60
# Forged tokens can name any key id, and must not cause a request each.
MIN_FETCH_INTERVAL_SECONDS = 10

_ENDPOINTS = ("jwks_uri", "authorization_endpoint", "token_endpoint", "userinfo_endpoint")

logger = logging.getLogger(__name__)


class ProviderClient:
    """Fetches and caches the metadata and signing keys of an OpenID provider.

    The cache expires after KEYS_TTL_SECONDS, or STALE_KEYS_TTL_SECONDS while the provider is down. If it is empty and
    cannot be filled, all methods raise ServiceUnavailable.
    """

    def __init__(self, issuer: str) -> None:
        self.issuer = issuer
        self._metadata: dict[str, Any] = {}
        self._keys: PyJWKSet | None = None
        self._last_success = self._last_attempt = float("-inf")
        self._wrong_setting: str | None = None  # the likely cause of the last failed fetch, unless that was an outage
        self._lock = threading.Lock()

    def get_metadata(self) -> dict[str, Any]:
        """Return the provider metadata (OpenID Connect Discovery, section 3)."""
        self.get_keys()
        return self._metadata

    def get_keys(self, *, refresh: bool = False) -> PyJWKSet:
        """Return the signing keys. `refresh` bypasses the cache, at most once in MIN_FETCH_INTERVAL_SECONDS."""
        is_due = refresh or not _is_recent(self._last_success, KEYS_TTL_SECONDS)
        # One thread fetches new keys while the others continue with the cached ones.
        if is_due and self._lock.acquire(blocking=refresh or self._keys is None):
            try:
                if not _is_recent(self._last_attempt, MIN_FETCH_INTERVAL_SECONDS):
                    self._last_attempt = time.time()
                    self.fetch_keys()
            except ServiceUnavailable as exc:
                logger.warning("%s", exc.detail)
            finally:
                self._lock.release()
        if self._keys is None or not _is_recent(self._last_success, STALE_KEYS_TTL_SECONDS):
            if self._wrong_setting:
                raise ProviderMisconfigured(self._wrong_setting)
            raise ServiceUnavailable(str(PROVIDER_DOWN_MESSAGE))
        return self._keys

    def fetch_keys(self) -> None:
        """Fetch the metadata and the signing keys into the cache, without a rate limit."""
        with downstream.measure_downstream(DOWNSTREAM_NAME):
            try:
                metadata = fetch_json_object(f"{self.issuer.rstrip('/')}{DISCOVERY_PATH}", DISCOVERY_TIMEOUT_SECONDS)
                validate_metadata(metadata, self.issuer)
                keys = PyJWKSet.from_dict(fetch_json_object(metadata["jwks_uri"], DISCOVERY_TIMEOUT_SECONDS))
            # PyJWT raises the built-in ones for key members of the wrong type.
            except (requests.RequestException, jwt.PyJWTError, TypeError, ValueError) as exc:
                self._wrong_setting = _find_wrong_setting(exc)
                raise ServiceUnavailable(f"Cannot fetch the keys of the OpenID provider: {exc}") from None
        self._metadata, self._keys, self._last_success = metadata, keys, time.time()


@functools.cache
def get_provider_client(issuer: str) -> ProviderClient:
    """Return this process's client for an issuer."""
    return ProviderClient(issuer)


def validate_metadata(metadata: Mapping[str, Any], issuer: str) -> None:
    """Raise ValueError if the provider metadata is invalid (OpenID Connect Discovery, section 4.3)."""
    if metadata.get("issuer") != issuer:
        raise ValueError(f"it names another issuer: {metadata.get('issuer')!r:.200}.")
    allowed_schemes = {"https", urlsplit(issuer).scheme}
    for name in _ENDPOINTS:
        is_optional = name != "jwks_uri"
        if is_optional and name not in metadata:
            continue
        url = metadata.get(name)
        if not isinstance(url, str) or urlsplit(url).scheme not in allowed_schemes:
            raise ValueError(f"its {name} must be an https URL. http is allowed only if the issuer uses it.")


def _find_wrong_setting(exc: Exception) -> str | None:
    if find_certificate_problem(exc):
        return "REQUESTS_CA_BUNDLE"
    return None if is_outage(exc) else "OIDC_ISSUER"


def _is_recent(timestamp: float, max_age_seconds: float) -> bool:
    # A timestamp is in the future if the system time was set back.
    return 0 <= time.time() - timestamp < max_age_seconds


def build_oauth_session(metadata: Mapping[str, Any]) -> OAuth2Session:
    """Return the OAuth client for a login."""
    session = OAuth2Session(
        settings.OIDC_CLIENT_ID,
        settings.OIDC_CLIENT_SECRET or None,
        _get_client_auth_method(metadata),
        scope="openid email",
        code_challenge_method="S256",
        # By default, Authlib treats an access token that expires soon as expired. A login uses its token immediately.
        leeway=0,
    )
    limit_session(session, LOGIN_TIMEOUT_SECONDS)
    return session


def _get_client_auth_method(metadata: Mapping[str, Any]) -> str:
    """Return how to send the client secret: in a header, unless the provider accepts it only in the body (Apple)."""
    if not settings.OIDC_CLIENT_SECRET:
        return "none"
    supported = metadata.get("token_endpoint_auth_methods_supported")
    if isinstance(supported, list) and "client_secret_basic" not in supported:
        return "client_secret_post"
    return "client_secret_basic"
