"""The Django application of logins at an OpenID provider."""

from typing import Any
from urllib.parse import urlsplit

from django.apps import AppConfig
from django.conf import settings
from django.core.checks import CheckMessage, Error, register


class OpenIDConfig(AppConfig):
    """Lets the core accept tokens of the provider, and forget the accounts of deleted users."""

    name = "user_service.contrib.openid"

    def ready(self) -> None:
        from user_service import signals  # noqa: PLC0415
        from user_service.access import authentication  # noqa: PLC0415  needs the settings
        from user_service.contrib.openid import backends, store  # noqa: PLC0415
        from user_service.signals import user_signed_up  # noqa: PLC0415

        register(check_settings)
        authentication.identify_other = backends.identify
        user_signed_up.connect(backends.keep_account)
        signals.user_deleted.connect(store.forget)


def check_settings(**kwargs: Any) -> list[CheckMessage]:
    """Refuse settings that are unsafe, or that do not belong together."""
    faults: list[CheckMessage] = []
    if settings.OIDC_CLIENT_ID and not settings.OIDC_ISSUER:
        hint = "Set OIDC_ISSUER to the provider's identifier, or unset OIDC_CLIENT_ID."
        faults.append(Error("OIDC_CLIENT_ID needs a provider.", hint=hint, id="user_service.E003"))
    if settings.PRODUCTION and settings.OIDC_ISSUER.startswith("http://"):
        hint = "Set OIDC_ISSUER to an address that begins with https://."
        text = "Without HTTPS, an attacker could replace the provider's keys."
        faults.append(Error(text, hint=hint, id="user_service.E004"))
    if settings.OIDC_TRUST_EMAIL and is_open_to_anybody(settings.OIDC_ISSUER):
        hint = "Unset OIDC_TRUST_EMAIL, or set OIDC_ISSUER to the tenant of your organization."
        text = "At this provider, people can register with any email."
        faults.append(Error(text, hint=hint, id="user_service.E006"))
    return faults


def is_open_to_anybody(issuer: str) -> bool:
    """Check for issuers with public sign-up: Google, Apple, and Microsoft's shared tenants."""
    address = urlsplit(issuer)
    tenant = address.path.strip("/").partition("/")[0]
    if address.hostname == "login.microsoftonline.com":
        return tenant in ("common", "organizations", "consumers", "9188040d-6c67-4c5b-b112-36a304b66dad")
    return address.hostname in ("accounts.google.com", "appleid.apple.com")
