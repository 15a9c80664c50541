"""Connecting Google Calendar and Microsoft 365 on the Calendars page."""

import re
from collections.abc import Iterator
from typing import Any

import pytest
import requests
from cryptography.fernet import Fernet
from django.test import Client
from rest_framework.test import APIClient

from tests.support.api.stub_server import respond_with
from tests.support.calendars.calendar_api import HOUR, NINE, busy, connect, interval, sync_due
from tests.support.calendars.oauth_calendars import ACCOUNT, CLIENT, Google, Microsoft

PAGE = "/week/ann@example.org/calendars"


@pytest.fixture
def google(settings: Any, ann: dict[str, Any]) -> Iterator[Google]:
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    settings.GOOGLE_CLIENT_ID, settings.GOOGLE_CLIENT_SECRET = CLIENT["client_id"], CLIENT["client_secret"]
    with Google() as started:
        settings.GOOGLE_URL = started.url
        yield started


def test_only_configured_providers_are_offered(google: Google, settings: Any) -> None:
    settings.MICROSOFT_CLIENT_ID = "1"  # the secret is missing
    page = Client().get(PAGE).content.decode()

    assert 'value="google">Connect</button>' in page
    assert 'value="microsoft"' not in page


@pytest.mark.quick
def test_button_leads_to_the_provider_and_back(google: Google) -> None:
    browser = Client()
    google.authorization_error = "access_denied"
    sent = browser.post(PAGE, {"add": "google", "name": "Google Calendar"})
    consent = browser.get(sent["Location"])["Location"]
    assert consent.startswith(f"{google.url}/o/oauth2/v2/auth?")
    assert google.url in browser.get(PAGE)["Content-Security-Policy"]

    back = requests.get(consent, allow_redirects=False, timeout=30).headers["Location"]
    browser.get(back.removeprefix("http://testserver"))
    page = browser.get(PAGE).content.decode()
    assert "Not connected. You did not allow W2Meet to read Google Calendar." in page
    assert f'href="{sent["Location"].replace("&", "&amp;")}"' in page

    google.authorization_error = ""
    consent = browser.get(sent["Location"])["Location"]
    back = requests.get(consent, allow_redirects=False, timeout=30).headers["Location"]
    assert browser.get(back.removeprefix("http://testserver"))["Location"] == f"{PAGE}#saved"
    sync_due()
    page = browser.get(PAGE).content.decode()
    assert f"Google Calendar {ACCOUNT}" in page
    assert "Up to date" in page

    browser.post(PAGE, {"remove": "Google Calendar"})
    assert not google.grants


def give_consent(browser: Client, response: Any) -> str:
    """Give consent at the provider, and return the final redirect."""
    consent = browser.get(response["Location"])["Location"]
    back = requests.get(consent, allow_redirects=False, timeout=30).headers["Location"]
    return str(browser.get(back.removeprefix("http://testserver"))["Location"])


@pytest.mark.quick
def test_user_selects_which_google_calendars_to_sync(google: Google, client: APIClient) -> None:
    google.busy = {"primary": [(NINE, NINE + HOUR)], "choir@group.example": [(NINE + 2 * HOUR, NINE + 3 * HOUR)]}
    browser = Client()
    give_consent(browser, browser.post(PAGE, {"add": "google", "name": "Mine"}))
    sync_due()
    assert 'href="?choose=Mine#choices"' in browser.get(PAGE).content.decode()

    # Only now is access to the calendar list requested.
    prompt = browser.get(f"{PAGE}?choose=Mine")
    assert give_consent(browser, prompt) == f"{PAGE}?choose=Mine#choices"
    form = browser.get(f"{PAGE}?choose=Mine").content.decode()
    assert f'value="primary" checked> {ACCOUNT}' in form
    assert 'value="choir@group.example"> Choir' in form

    assert browser.post(PAGE, {"choose": "Mine"}).status_code == 400
    chosen = browser.post(PAGE, {"choose": "Mine", "counts": ["primary", "choir@group.example", "of another person"]})

    assert chosen["Location"] == f"{PAGE}#saved"
    sync_due()
    assert busy(client) == [interval(0, 1), interval(2, 3)]
    google.errors["choir@group.example"] = "notFound"
    browser.post(PAGE, {"read": "Mine"})
    sync_due()
    assert "Choir is missing. Google Calendar does not find this calendar" in browser.get(PAGE).content.decode()
    assert '<a href="?choose=Mine#choices">deselect it or choose another</a>' in browser.get(PAGE).text
    assert "Check your calendars" in browser.get("/week/ann@example.org").text


@pytest.mark.parametrize("others", [["primary"], []], ids=["among others", "alone"])
def test_missing_holiday_calendar_of_google_leads_to_a_link(
    google: Google, client: APIClient, others: list[str]
) -> None:
    work = connect(client, google, calendars=[*others, "en.german#holiday@group.v.calendar.google.com"])

    [reason] = [item["reason"] for item in work["missing"]] or [work["reason"]]
    assert reason.endswith("Deselect this calendar, and add the holidays by link.")
    page = Client().get(PAGE).text
    assert (reason in page, "gone for good" in page) == (True, False)
    [(path, anchor)] = re.findall(r'href="(/manual/[^"#]+)#([^"]+)"', page)
    assert f'id="{anchor}"' in Client().get(path).text


def test_user_selects_which_microsoft_calendars_to_sync(ann: dict[str, Any], client: APIClient, settings: Any) -> None:
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    settings.MICROSOFT_CLIENT_ID, settings.MICROSOFT_CLIENT_SECRET = CLIENT["client_id"], CLIENT["client_secret"]
    browser = Client()
    with Microsoft() as microsoft:
        settings.MICROSOFT_URL = microsoft.url
        microsoft.add(NINE, NINE + HOUR)
        microsoft.add(NINE + 2 * HOUR, NINE + 3 * HOUR, calendar="choir")
        give_consent(browser, browser.post(PAGE, {"add": "microsoft", "name": "Mine"}))
        sync_due()
        form = browser.get(f"{PAGE}?choose=Mine").content.decode()
        assert 'value="primary" checked> Calendar' in form
        assert 'value="choir"> Choir' in form

        # The busy times are kept even if the next sync fails.
        browser.post(PAGE, {"choose": "Mine", "counts": ["primary", "choir"]})
        microsoft.next[microsoft.api_path] = [respond_with({}, "403 Forbidden")]
        sync_due()
        assert busy(client) == [interval(0, 1), interval(2, 3)]

        browser.post(PAGE, {"choose": "Mine", "counts": "choir"})
        sync_due()
        assert busy(client) == [interval(2, 3)]

        microsoft.next[microsoft.list_path] = [respond_with({}, "503 Service Unavailable")]
        failed = browser.get(f"{PAGE}?choose=Mine")
        assert (failed.status_code, "Microsoft 365 answered with status 503." in failed.content.decode()) == (502, True)
    assert browser.get(f"{PAGE}?choose=Other").status_code == 404
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    assert "can no longer be decrypted" in browser.get(f"{PAGE}?choose=Mine").content.decode()
