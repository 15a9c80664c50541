"""Users for the tests, stored with the API of user-service."""

import re
from collections.abc import Callable

import requests

from common.domain.week import DAYS

StoreUser = Callable[..., str]

ALWAYS = tuple(f"{day} 00-24" for day in DAYS)


def email(name: str) -> str:
    """Return the email for a name."""
    return f"{name}@example.org"


def emails(count: int) -> list[str]:
    """Return many emails, sorted."""
    return [email(f"p{number:05}") for number in range(count)]


def create_user(url: str, name: str, *hours: str, timezone: str = "UTC") -> str:
    """Store a user with hours such as `monday 09-12` or `monday 08:30-12`, and return the email."""
    body = {
        "email": email(name),
        "name": name.title(),
        "timezone": timezone,
        "availability": {"intervals": [_interval(text) for text in hours]},
    }
    response = requests.post(f"{url}/users", json=body, timeout=30)
    assert response.status_code == 201, response.text
    return email(name)


def _interval(text: str) -> dict[str, str]:
    match = re.fullmatch(r"(\w+) (\d\d)(:\d\d)?-(\d\d)(:\d\d)?", text)
    assert match, text
    return {"day": match[1], "start": f"{match[2]}{match[3] or ':00'}", "end": f"{match[4]}{match[5] or ':00'}"}
