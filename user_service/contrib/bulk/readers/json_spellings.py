"""Respell the keys, name and time stamps of a JSON user as the API writes them."""

import re
from contextlib import suppress
from datetime import UTC, datetime
from email.utils import parsedate_to_datetime
from typing import Any

from rest_framework.exceptions import ParseError

from user_service.contrib.bulk.readers.values import normalize_name

_TIMESTAMPS = ("created_at", "updated_at")
_KEYS_WITH_UNDERSCORE = {key.replace("_", ""): key for key in (*_TIMESTAMPS, "has_week")}
_YEAR_FIRST = re.compile(r"(\d{4})[-/]?(\d\d)[-/]?(\d\d)[T ](\d[\d:.,]*) ?(Z|UTC|GMT|[+-][\d:]+)?", re.IGNORECASE)
_MAX_EPOCH_SECONDS = 10**11  # the year 5138. As milliseconds, it is 1973.
_MIN_EPOCH_SECONDS = 10**8  # a smaller number may be a date, such as 20260102


def respell_user(data: Any) -> Any:
    """Raise ParseError if two keys differ only in case. Other mistakes are left to the serializer."""
    user = _respell_keys(data)
    if isinstance(user, dict):
        if isinstance(user.get("name"), str):
            user["name"] = normalize_name(user["name"])
        for key in user.keys() & _TIMESTAMPS:
            with suppress(ValueError, OverflowError, OSError):
                user[key] = _parse_timestamp(user[key]).isoformat()
    return user


def _respell_keys(data: Any) -> Any:
    if isinstance(data, list):
        return [_respell_keys(item) for item in data]
    if not isinstance(data, dict):
        return data
    respelled = {}
    for text, value in data.items():
        folded = text.lower().replace("_", "")
        key = _KEYS_WITH_UNDERSCORE.get(folded, text.lower())
        if key in respelled:
            raise ParseError(f"The name {key[:64]!r} occurs twice in one object, in different letter case.")
        if key == "calendars" and isinstance(value, dict):  # these keys are the user's own text
            respelled[key] = {name: _respell_keys(calendar) for name, calendar in value.items()}
        else:
            respelled[key] = _respell_keys(value)
    return respelled


def _parse_timestamp(value: Any) -> datetime:
    """Parse Unix time, RFC 5322, or a time with the year first, which is in UTC unless it has an offset."""
    if isinstance(value, int | float) and value >= _MIN_EPOCH_SECONDS:
        return datetime.fromtimestamp(value if value < _MAX_EPOCH_SECONDS else value / 1000, UTC)
    if match := _YEAR_FIRST.fullmatch(str(value).strip()):
        year, month, day, time, offset = match.groups("Z")
        return datetime.fromisoformat(f"{year}-{month}-{day}T{time}{'Z' if offset.isalpha() else offset}")
    return parsedate_to_datetime(str(value))  # an unknown zone gives a naive time, which the serializer rejects
