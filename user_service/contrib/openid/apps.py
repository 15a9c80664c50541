"""App configuration for OpenID Connect."""

from django.apps import AppConfig
from django.core.checks import register

from user_service import signals


class OpenIDConfig(AppConfig):
    """Adds logins and access tokens from an OpenID provider."""

    name = "user_service.contrib.openid"

    def ready(self) -> None:
        from user_service.contrib.openid import checks, receivers  # noqa: PLC0415  needs the settings

        register(checks.check_settings)
        signals.user_signed_up.connect(receivers.link_account_on_sign_up)
        signals.user_deleting.connect(receivers.unindex_accounts_on_delete)
        signals.email_changing.connect(receivers.move_accounts_on_email_change)
