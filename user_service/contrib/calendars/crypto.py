"""Encryption of calendar URLs, passwords and tokens with CALENDAR_KEYS."""

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import replace
from http import HTTPStatus
from typing import Any

import orjson
from cryptography.fernet import Fernet, InvalidToken, MultiFernet
from django.conf import settings

from common.config.env import KEYGEN_COMMAND
from common.exceptions import APIProblem
from user_service.contrib.calendars.models import Calendar, CalendarCredentials
from user_service.contrib.calendars.sandbox.exceptions import UserActionRequired
from user_service.models import User

DECRYPTION_FAILED = "Its address can no longer be decrypted. Add this calendar again."


class DecryptionError(UserActionRequired):
    """The user has to add the calendar again, unless the operator brings its key back."""

    def __init__(self) -> None:
        super().__init__(DECRYPTION_FAILED)


def get_fernet() -> MultiFernet:
    """Return a cipher that encrypts with the first key and decrypts with any. Raise ValueError if there is no key."""
    return MultiFernet([Fernet(key) for key in settings.CALENDAR_KEYS])


def encrypt_credentials(credentials: CalendarCredentials, calendar: Calendar, user: User) -> str:
    """Return the value for `calendar.secret`. Raise APIProblem (503) if CALENDAR_KEYS is not set."""
    return encrypt(credentials, calendar, user)


def decrypt_credentials(calendar: Calendar, user: User) -> CalendarCredentials:
    """Decrypt `calendar.secret`. Raise DecryptionError if that fails."""
    credentials: CalendarCredentials = decrypt(calendar.secret, calendar, user)
    return credentials


def encrypt(value: Mapping[str, Any], calendar: Calendar, user: User) -> str:
    """Encrypt a JSON object and bind it to one calendar of one user."""
    if not settings.CALENDAR_KEYS:
        remedy = f"Its operator has to set CALENDAR_KEYS to a key, made with: {KEYGEN_COMMAND}"
        detail = f"This server cannot store addresses and passwords of calendars yet. {remedy}"
        raise APIProblem(detail, "no-calendar-keys", HTTPStatus.SERVICE_UNAVAILABLE)
    payload = {**_build_associated_data(calendar, user), "secret": value}
    return get_fernet().encrypt(orjson.dumps(payload)).decode()


def decrypt(ciphertext: str, calendar: Calendar, user: User) -> Any:
    """Reverse `encrypt`. Raise DecryptionError if no key matches or the value belongs to another calendar."""
    try:
        payload = orjson.loads(get_fernet().decrypt(ciphertext.encode()))
    except InvalidToken, ValueError:  # ValueError: there is no key
        raise DecryptionError from None
    value = payload.pop("secret")
    if payload != _build_associated_data(calendar, user):
        raise DecryptionError
    return value


def can_decrypt(calendar: Calendar, user: User) -> bool:
    """Return whether all secrets of a calendar can be decrypted, including those in its sync cache if it is loaded."""
    try:
        for ciphertext in filter(None, [calendar.secret, calendar.sync_state.encrypted_names]):
            decrypt(ciphertext, calendar, user)
    except DecryptionError:
        return False
    return True


def map_secrets(calendar: Calendar, convert: Callable[[str], str]) -> Calendar:
    """Return the calendar with `convert` applied to each ciphertext. It must have been loaded with its sync cache."""
    if not calendar.secret:
        return calendar
    sync_state = calendar.sync_state
    names = sync_state.encrypted_names and convert(sync_state.encrypted_names)
    if names != sync_state.encrypted_names:
        calendar = calendar.with_sync_state(replace(sync_state, encrypted_names=names))
    return replace(calendar, secret=convert(calendar.secret))


def reencrypt(calendar: Calendar) -> Calendar:
    """Return the calendar with the secrets of the other keys encrypted by the first key. Any other secret stays."""
    return map_secrets(calendar, _rotate) if len(settings.CALENDAR_KEYS) > 1 else calendar


def _rotate(ciphertext: str) -> str:
    try:
        Fernet(settings.CALENDAR_KEYS[0]).decrypt(ciphertext.encode())
    except InvalidToken:
        with suppress(InvalidToken):
            return get_fernet().rotate(ciphertext.encode()).decode()
    return ciphertext


def _build_associated_data(calendar: Calendar, user: User) -> dict[str, str]:
    """Return the data that binds a ciphertext to its calendar. Fernet has no such feature, so it joins the payload.

    The user id makes the ciphertext useless to a later user with the same email.
    """
    return {"owner": f"{user.id} {user.email}", "calendar": calendar.name}
