"""App configuration for OpenID Connect."""

from django.apps import AppConfig
from django.core.checks import register


class OpenIDConfig(AppConfig):
    """Adds logins and access tokens from an OpenID provider."""

    name = "user_service.contrib.openid"

    def ready(self) -> None:
        from user_service import signals  # noqa: PLC0415
        from user_service.access import authentication  # noqa: PLC0415  needs the settings
        from user_service.contrib.openid import backends, checks, receivers  # noqa: PLC0415

        register(checks.check_settings)
        authentication.identify_other = backends.authenticate_token
        signals.user_signed_up.connect(receivers.link_account_on_sign_up)
        signals.user_deleted.connect(receivers.unlink_accounts_on_delete)
