"""The redirects to the provider and back, which the Content-Security-Policy must allow."""

from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
import requests
from playwright.sync_api import Browser, expect

from tests.support.browsers.chromium import ErrorCollector
from tests.support.calendars.oauth_calendars import ACCOUNT, CLIENT, Google
from tests.support.system.servers import System

pytestmark = pytest.mark.extended


def test_google_calendar_is_connected_with_two_clicks(browser: Browser, tmp_path: Path) -> None:
    tomorrow = datetime.now(UTC) + timedelta(days=1)
    with Google() as google:
        google.busy["primary"] = [(tomorrow, tomorrow + timedelta(hours=1))]
        settings = {f"GOOGLE_{name.upper()}": value for name, value in (CLIENT | {"url": google.url}).items()}
        with System(DATA_DIR=str(tmp_path), **settings) as system:
            user = {"email": "ann@example.org", "name": "Ann"}
            assert requests.post(f"{system.users}/users", json=user, timeout=30).ok
            context = browser.new_context()
            watch = ErrorCollector(context, (google.url, *system.urls.values()))
            page = context.new_page()
            page.goto(f"{system.users}/week/ann@example.org/calendars")

            page.get_by_text("Google Calendar", exact=True).click()
            page.get_by_role("button", name="Connect", exact=True).click()

            expect(page.get_by_role("status")).to_have_text("Your calendars are saved.")
            expect(page.get_by_text(f"Google Calendar {ACCOUNT}")).to_be_visible()
            context.close()
    assert watch.errors == []
