"""A buffer between meetings in calendars."""

from collections.abc import Callable
from typing import Any

import requests

from tests.support.system.servers import Service
from tests.support.users.factories import StoreUser


def test_a_buffer_counts_meetings_outside_the_window(
    suggest: Callable[..., Any], store_user: StoreUser, users: Service
) -> None:
    eve = store_user("eve", "monday 09-12")
    busy = {"kind": "busy", "intervals": [{"start": "2037-11-23T09:00:00Z", "end": "2037-11-23T10:00:00Z"}]}
    requests.put(f"{users.url}/users/{eve}/calendars/work", json=busy, timeout=30)

    actual = suggest(eve, start="2037-11-23T10:00:00Z", end="2037-11-24", buffer=15)

    assert actual["suggestions"][0]["start"] == "2037-11-23T10:15:00+00:00"
