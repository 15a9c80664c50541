"""System checks."""

from email.utils import parseaddr
from typing import Any

from django.conf import settings
from django.core.checks import CheckMessage, Error


def check_sender(**kwargs: Any) -> list[CheckMessage]:
    """Require a valid MAIL_FROM with MAIL_URL, because servers reject or drop email without a sender."""
    _, address = parseaddr(settings.MAIL_FROM)
    if not settings.MAIL_URL or ("@" in address and address.isascii()):
        return []
    hint = "Set MAIL_FROM to an ASCII address that the mail server lets you use."
    return [Error("MAIL_URL needs a sender.", hint=hint, id="user_service.E008")]
