"""System checks for the OpenID settings."""

from typing import Any
from urllib.parse import urlsplit

from django.conf import settings
from django.core.checks import CheckMessage, Error

# The tenant of all personal Microsoft accounts. `consumers` is its alias.
_MICROSOFT_CONSUMERS_TENANT_ID = "9188040d-6c67-4c5b-b112-36a304b66dad"


def check_settings(**kwargs: Any) -> list[CheckMessage]:
    """Report settings that are unsafe or incomplete."""
    errors: list[CheckMessage] = []
    if settings.OIDC_CLIENT_ID and not settings.OIDC_ISSUER:
        hint = "Set OIDC_ISSUER to the provider's identifier, or unset OIDC_CLIENT_ID."
        errors.append(Error("OIDC_CLIENT_ID needs a provider.", hint=hint, id="user_service.E003"))
    if settings.PRODUCTION and settings.OIDC_ISSUER.startswith("http://"):
        hint = "Set OIDC_ISSUER to a URL that begins with https://."
        message = "Without HTTPS, an attacker could replace the provider's keys."
        errors.append(Error(message, hint=hint, id="user_service.E004"))
    if settings.OIDC_TRUST_EMAIL and allows_public_sign_up(settings.OIDC_ISSUER):
        hint = "Unset OIDC_TRUST_EMAIL, or set OIDC_ISSUER to the tenant of your organization."
        message = "At this provider, anyone can register with any email."
        errors.append(Error(message, hint=hint, id="user_service.E006"))
    return errors


def allows_public_sign_up(issuer: str) -> bool:
    """Return whether anyone can register at the issuer, as at Google, Apple and Microsoft's shared tenants."""
    url = urlsplit(issuer)
    tenant = url.path.strip("/").partition("/")[0]
    if url.hostname == "login.microsoftonline.com":
        return tenant in ("common", "organizations", "consumers", _MICROSOFT_CONSUMERS_TENANT_ID)
    return url.hostname in ("accounts.google.com", "appleid.apple.com")
