"""Fixtures: stand-ins for Google and Microsoft, at which Ann is busy for an hour."""

from collections.abc import Iterator
from typing import Any

import pytest
from cryptography.fernet import Fernet

from tests.support.calendar_api import HOUR, NINE
from tests.support.oauth_calendars import CLIENT, Google, Microsoft, OAuthCalendars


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
