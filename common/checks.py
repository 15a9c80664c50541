"""System checks that reject unsafe settings in production."""

from typing import Any

from django.conf import settings
from django.core.checks import CheckMessage, Error


def check_production(**kwargs: Any) -> list[CheckMessage]:
    errors: list[CheckMessage] = []
    if not settings.PRODUCTION:
        return errors
    if settings.DEBUG:
        hint = "Set DEBUG=false."
        errors.append(Error("DEBUG shows the inside of the service to strangers.", hint=hint, id="common.E001"))
    if "*" in settings.ALLOWED_HOSTS:
        hint = "Set ALLOWED_HOSTS to the names under which the system is reached, separated by commas."
        errors.append(Error("ALLOWED_HOSTS allows any name.", hint=hint, id="common.E002"))
    if settings.IS_OPEN:
        hint = "Set ACCESS=token, for all three services. See user_service/access/README.md."
        errors.append(Error("Without a token, every caller can read and change all data.", hint=hint, id="common.E003"))
    return errors
