"""Fixtures for the tests of the calendars app.

To sync from a server, use:

- Google or Microsoft: the fixture `google` or `microsoft`, with `oauth_settings`. `provider` runs a test with each.
- A feed: the fixture `feed` of `test_sync_feeds.py`. In another module, serve the file with `stub_server`, and request
  `calendar_keys`.
- CalDAV: the fixture `server` of `sandbox/clients/test_caldav.py`, a real server. In another module, start `Radicale`
  from `tests/support/calendars/caldav_servers.py`.
"""

from collections.abc import Iterator
from ipaddress import ip_network
from typing import Any

import pytest
from cryptography.fernet import Fernet
from django.test import override_settings

from tests.support.calendars.calendar_api import HOUR, NINE
from tests.support.calendars.oauth_calendars import CLIENT, Google, Microsoft, OAuthCalendars


@pytest.fixture
def calendar_keys() -> Iterator[None]:
    """Set an encryption key, and allow feeds on this machine."""
    with override_settings(
        CALENDAR_KEYS=[Fernet.generate_key().decode()], CALENDAR_PRIVATE_NETWORKS=[ip_network("127.0.0.0/8")]
    ):
        yield


@pytest.fixture
def oauth_settings(settings: Any, ann: dict[str, Any]) -> None:
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    for name in ("GOOGLE", "MICROSOFT"):
        setattr(settings, f"{name}_CLIENT_ID", CLIENT["client_id"])
        setattr(settings, f"{name}_CLIENT_SECRET", CLIENT["client_secret"])


@pytest.fixture
def google(settings: Any) -> Iterator[Google]:
    with Google() as started:
        settings.GOOGLE_URL = started.url
        started.busy["primary"] = [(NINE, NINE + HOUR)]
        yield started


@pytest.fixture
def microsoft(settings: Any) -> Iterator[Microsoft]:
    with Microsoft() as started:
        settings.MICROSOFT_URL = started.url
        started.add(NINE, NINE + HOUR)
        yield started


@pytest.fixture(params=["google", "microsoft"])
def provider(request: pytest.FixtureRequest) -> OAuthCalendars:
    result: OAuthCalendars = request.getfixturevalue(request.param)
    return result
