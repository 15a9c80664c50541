"""System checks."""

from typing import Any

from django.conf import settings
from django.core.checks import CheckMessage, Error

# In production, these would let users reach private networks, or send their OAuth tokens to another host.
_TEST_ONLY_SETTINGS = {
    "CALENDAR_PRIVATE_NETWORKS": "user_service.E005",
    "GOOGLE_URL": "user_service.E007",
    "MICROSOFT_URL": "user_service.E007",
}


def check_settings(**kwargs: Any) -> list[CheckMessage]:
    """Reject test-only settings in production."""
    return [
        Error(f"{name} is for tests only.", hint=f"Unset {name}.", id=check_id)
        for name, check_id in _TEST_ONLY_SETTINGS.items()
        if settings.PRODUCTION and getattr(settings, name)
    ]
