"""Encryption of calendar URLs, passwords and tokens."""

import base64
import os
import subprocess
from dataclasses import replace
from typing import Any

import pytest
from cryptography.fernet import Fernet

from common.config.env import KEYGEN_COMMAND
from common.exceptions import APIProblem
from tests.support.calendars.calendar_reader import USER
from user_service.contrib.calendars.crypto import DECRYPTION_FAILED, decrypt_credentials, encrypt_credentials
from user_service.contrib.calendars.models import Calendar
from user_service.contrib.calendars.sandbox.exceptions import UserActionRequired
from user_service.models import User

pytestmark = pytest.mark.quick

SECRET = {"url": "https://calendar.example.org/private-7c1d", "password": "sésame"}
WORK = Calendar(name="work", kind="feed")


def encrypt(secret: dict[str, Any]) -> str:
    return encrypt_credentials(secret, WORK, USER)


def decrypt(text: str, user: User = USER, calendar: Calendar = WORK) -> dict[str, Any]:
    return decrypt_credentials(replace(calendar, secret=text), user)


def make_key() -> str:
    return Fernet.generate_key().decode()


@pytest.fixture(autouse=True)
def key(settings: Any) -> str:
    settings.CALENDAR_KEYS = [make_key()]
    result: str = settings.CALENDAR_KEYS[0]
    return result


def test_secret_can_be_decrypted() -> None:
    assert decrypt(encrypt(SECRET)) == SECRET


def test_encrypted_secret_reveals_nothing() -> None:
    first, second = encrypt(SECRET), encrypt(SECRET)

    content = base64.urlsafe_b64decode(first)
    assert first != second
    assert not any(word in content for word in (b"private", b"example", b"work"))


@pytest.mark.parametrize(
    "other",
    [
        {"user": replace(USER, id="2")},
        {"user": replace(USER, email="b@x.org")},
        {"calendar": replace(WORK, name="home")},
    ],
)
def test_secret_is_bound_to_its_user_and_calendar(other: dict[str, Any]) -> None:
    text = encrypt(SECRET)

    with pytest.raises(UserActionRequired, match=DECRYPTION_FAILED):
        decrypt(text, **other)


def test_first_key_encrypts_and_all_decrypt(settings: Any, key: str) -> None:
    old = encrypt(SECRET)
    settings.CALENDAR_KEYS = [make_key(), key]
    new = encrypt(SECRET)

    assert decrypt(old) == decrypt(new) == SECRET
    settings.CALENDAR_KEYS = settings.CALENDAR_KEYS[:1]
    assert decrypt(new) == SECRET
    with pytest.raises(UserActionRequired, match=DECRYPTION_FAILED):
        decrypt(old)


@pytest.mark.parametrize("text", ["", "nonsense", "gAAAAA==", "é"])
def test_other_text_is_rejected(text: str) -> None:
    with pytest.raises(UserActionRequired, match=DECRYPTION_FAILED):
        decrypt(text)


def test_changed_secret_is_rejected() -> None:
    text = encrypt(SECRET)
    changed = text[:40] + ("A" if text[40] != "A" else "B") + text[41:]

    with pytest.raises(UserActionRequired, match=DECRYPTION_FAILED):
        decrypt(changed)


def test_missing_key_names_the_setting_and_how_to_make_one(settings: Any) -> None:
    text = encrypt(SECRET)
    settings.CALENDAR_KEYS = []

    with pytest.raises(APIProblem) as raised:
        encrypt(SECRET)
    assert "CALENDAR_KEYS" in str(raised.value.detail)
    assert KEYGEN_COMMAND in str(raised.value.detail)
    with pytest.raises(UserActionRequired, match=DECRYPTION_FAILED):
        decrypt(text)


def test_documented_command_makes_a_key(settings: Any) -> None:
    created = subprocess.run(["sh", "-c", KEYGEN_COMMAND], capture_output=True, text=True, check=True, env=os.environ)
    settings.CALENDAR_KEYS = [created.stdout.strip()]

    assert decrypt(encrypt(SECRET)) == SECRET
