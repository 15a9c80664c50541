"""Exceptions of OpenID logins and access tokens."""

import shlex
from http import HTTPStatus

from django.utils.translation import gettext, gettext_lazy

from common.exceptions import APIProblem, ServiceUnavailable

PROVIDER_DOWN_MESSAGE = gettext_lazy("Your login provider does not answer.")


class LoginFailed(APIProblem):
    """The callback does not belong to a login of this browser, or the provider denied the login."""

    status_code = HTTPStatus.BAD_REQUEST
    default_code = "login-failed"
    default_detail = gettext_lazy("This login has expired, or began in another browser. Try again.")


class AccountMismatch(APIProblem):
    """The user is already linked to a different account at the same provider."""

    status_code = HTTPStatus.FORBIDDEN
    default_code = "other-account"

    def __init__(self, account: str, email: str) -> None:
        detail = gettext(
            "%(email)s belongs to another account at your login provider. If both accounts are yours, ask your "
            "administrator to run: %(command)s"
        )
        super().__init__(detail % {"email": email, "command": f"allow_account {shlex.quote(email)} {account}"})


class ProviderMisconfigured(ServiceUnavailable):
    """The provider does not accept the values of the named settings."""

    def __init__(self, setting_names: str) -> None:
        self.page_message = gettext(
            "Logging in is not set up correctly here. Ask the people who run this site to check %(settings)s."
        ) % {"settings": setting_names}
        super().__init__(self.page_message)
