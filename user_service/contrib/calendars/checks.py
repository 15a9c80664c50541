"""System checks."""

from typing import Any

from django.conf import settings
from django.core.checks import CheckMessage, Error


def check_settings(**kwargs: Any) -> list[CheckMessage]:
    """Refuse settings that are for tests only: users choose the addresses of calendars, and URLs get their tokens."""
    numbers = {"CALENDAR_PRIVATE_NETWORKS": "E005", "GOOGLE_URL": "E007", "MICROSOFT_URL": "E007"}
    return [
        Error(f"{name} is for tests only.", hint=f"Unset {name}.", id=f"user_service.{number}")
        for name, number in numbers.items()
        if settings.PRODUCTION and getattr(settings, name)
    ]
