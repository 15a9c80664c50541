"""System checks that reject unsafe settings in production."""

from typing import Any

from django.conf import settings
from django.core.checks import CheckMessage, Error


def check_production(**kwargs: Any) -> list[CheckMessage]:
    names = "Set ALLOWED_HOSTS to the names under which the system is reached, separated by commas."
    access = "Set ACCESS=token, for all three services. See user_service/access/README.md."
    faults = [
        (settings.DEBUG, "DEBUG shows the inside of the service to strangers.", "Set DEBUG=false."),
        ("*" in settings.ALLOWED_HOSTS, "ALLOWED_HOSTS allows any name.", names),
        (settings.IS_OPEN, "Without a token, every caller can read and change all data.", access),
    ]
    numbered = enumerate(faults, 1) if settings.PRODUCTION else ()
    return [Error(fault, hint=hint, id=f"common.E00{nth}") for nth, (is_found, fault, hint) in numbered if is_found]
