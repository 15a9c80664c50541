"""System checks."""

from typing import Any

from django.conf import settings
from django.core.checks import CheckMessage, Error

MIN_PASSWORD_LENGTH = 16


def check_redis_password(**kwargs: Any) -> list[CheckMessage]:
    """Require a long Redis password in production, because a short one may be a default."""
    if not settings.PRODUCTION or len(settings.REDIS_PASSWORD) >= MIN_PASSWORD_LENGTH:
        return []
    hint = (
        f"Set REDIS_PASSWORD to a secret of at least {MIN_PASSWORD_LENGTH} characters, for Redis and user-service. "
        "If you have put a password into REDIS_URL, change that one too."
    )
    return [Error("The Redis password is missing or too short.", hint=hint, id="user_service.E001")]
