"""Fixtures: stand-ins for Google and Microsoft, at which Ann is busy for an hour."""

from collections.abc import Iterator
from typing import Any

import pytest

from tests.support.calendars.calendar_api import HOUR, NINE
from tests.support.calendars.oauth_calendars import Google, Microsoft, OAuthCalendars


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
