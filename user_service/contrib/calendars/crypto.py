"""Encryption of calendar URLs, passwords and tokens."""

from http import HTTPStatus
from typing import Any

import orjson
from cryptography.fernet import Fernet, InvalidToken, MultiFernet
from django.conf import settings

from common.api.exceptions import APIProblem
from common.env import KEYGEN_COMMAND
from user_service.contrib.calendars.models import Calendar
from user_service.contrib.calendars.sandbox.exceptions import UserActionRequired
from user_service.models import User

DECRYPTION_FAILED = "Its address can no longer be decrypted. Add this calendar again."


def encrypt_credentials(secret: dict[str, Any], calendar: Calendar, user: User) -> str:
    """Encrypt the secret of a user's calendar with the first key. Raise a Problem without CALENDAR_KEYS."""
    if not settings.CALENDAR_KEYS:
        remedy = f"Its operator has to set CALENDAR_KEYS to a key, made with: {KEYGEN_COMMAND}"
        detail = f"This server cannot store addresses and passwords of calendars yet. {remedy}"
        raise APIProblem(detail, "no-calendar-keys", HTTPStatus.SERVICE_UNAVAILABLE)
    return get_fernet().encrypt(orjson.dumps(_name_owner(calendar, user) | {"secret": secret})).decode()


def decrypt_credentials(calendar: Calendar, user: User) -> dict[str, Any]:
    """Decrypt the secret of a user's calendar. Raise Refused if no key fits, or if it belongs to another calendar."""
    try:
        content = orjson.loads(get_fernet().decrypt(calendar.secret.encode()))
    except (InvalidToken, ValueError):  # the latter without any key
        raise UserActionRequired(DECRYPTION_FAILED) from None
    secret: dict[str, Any] = content.pop("secret")
    if content != _name_owner(calendar, user):
        raise UserActionRequired(DECRYPTION_FAILED)
    return secret


def _name_owner(calendar: Calendar, user: User) -> dict[str, str]:
    """Return what a secret is bound to: with the id, it is of no use to a later user with the same email.

    Fernet has no associated data, so this is part of the content.
    """
    return {"owner": f"{user.id} {user.email}", "calendar": calendar.name}


def get_fernet() -> MultiFernet:
    """Return what encrypts with CALENDAR_KEYS. Raise ValueError without any."""
    return MultiFernet([Fernet(key) for key in settings.CALENDAR_KEYS])
