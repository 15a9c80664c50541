"""Log in and submit forms as a browser without JavaScript does."""

import html
import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from unittest import mock

import django_redis
import redis
from django.test import Client
from redis.connection import AbstractConnection

from user_service.store import keys, tokens

SAME_ORIGIN = "http://testserver"
OTHER_ORIGIN = "http://testserver:8002"


def submit_form(browser: Client, path: str, page: str | None = None, origin: str = SAME_ORIGIN, **fields: Any) -> Any:
    """Submit the form of a page as a browser does."""
    shown = browser.get(page or path)
    hidden = dict(re.findall(r'<input type="hidden" name="(\w+)" value="([^"]+)"', shown.content.decode()))
    assert "csrfmiddlewaretoken" in hidden, shown.content
    hidden = {name: html.unescape(value) for name, value in hidden.items()}
    return browser.post(path, hidden | fields, headers={"Origin": origin})


def log_in(token: str) -> Client:
    """Log in with a token, and return the browser."""
    browser = Client(enforce_csrf_checks=True)
    assert submit_form(browser, "/login", token=token).status_code == 302
    return browser


def throttle(email: str, settings: Any) -> None:
    """Make the rate limit reject the user's requests for a full minute.

    A first 429 does not show that: requests under the former limit delay the next one by a fraction of a second only.
    """
    settings.RATE_PER_MINUTE = 1
    django_redis.get_redis_connection().delete(keys.rate_limit(email))
    assert tokens.count_request(email, 1) == 0


@contextmanager
def unreachable_redis() -> Iterator[None]:
    """Break the connections of this process to Redis, which keeps its data."""
    with mock.patch.object(AbstractConnection, "send_packed_command", side_effect=redis.ConnectionError):
        yield
