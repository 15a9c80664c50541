"""Google Calendar and Microsoft 365: consent, and the selection of calendars."""

import re
from dataclasses import replace
from typing import Any

import django_redis
import pytest
from cryptography.fernet import Fernet
from django.test import Client
from rest_framework.test import APIClient

from tests.support.api.contract import omit_read_only_fields
from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.calendars.calendar_api import (
    CALENDARS,
    HOUR,
    NINE,
    WORK,
    authorize,
    busy,
    connect,
    get_work_calendar,
    give_consent,
    interval,
    kind,
    sync_again,
    sync_due,
)
from tests.support.calendars.oauth_calendars import ACCOUNT, Google, Microsoft, OAuthCalendars
from user_service.contrib.calendars import store
from user_service.contrib.calendars.checks import check_settings
from user_service.contrib.calendars.connect.providers import get_oauth_app
from user_service.contrib.calendars.connect.selection import list_choices
from user_service.contrib.calendars.crypto import decrypt_credentials
from user_service.contrib.calendars.store import get_user_calendars

pytestmark = pytest.mark.usefixtures("oauth_settings")


def test_calendar_waits_for_consent_and_is_synced(client: APIClient, provider: OAuthCalendars) -> None:
    work = client.put(WORK, {"kind": kind(provider)}, format="json").json()
    assert (work["state"], work["account"], work["next_read"]) == ("waiting", "", None)

    work = connect(client, provider)

    assert (work["state"], work["account"], work["busy_count"]) == ("ok", ACCOUNT, 1)
    assert busy(client) == [interval(0, 1)]
    assert work["next_read"] > work["as_of"]
    assert sync_again(client)["state"] == "ok"


def test_tokens_are_stored_encrypted(client: APIClient, provider: OAuthCalendars) -> None:
    connect(client, provider)

    redis = django_redis.get_redis_connection()
    stored = b"".join(redis.dump(key) for key in redis.scan_iter())
    assert not [token for token in provider.grants if token.encode() in stored]


def test_declined_consent_can_be_given_later(client: APIClient, provider: OAuthCalendars) -> None:
    provider.authorization_error = "access_denied"
    work = connect(client, provider)
    assert work["state"] == "refused"
    assert re.fullmatch("You did not allow W2Meet to read .*. Connect it again.", work["reason"])

    provider.authorization_error = ""
    give_consent(work)
    sync_due()
    assert get_work_calendar(client)["state"] == "ok"


# RFC 6749, section 4.1.2.1, and the Microsoft identity platform
CONSENT_ERRORS = {
    "access_denied": "You did not allow",
    "server_error": "has a problem at the moment",
    "temporarily_unavailable": "has a problem at the moment",
    "unauthorized_client": "does not accept W2Meet for this organization",
    "invalid_resource": "does not accept W2Meet for this organization",
    "invalid_request": "The operator has to look at it",
}


def test_failed_consent_reports_the_error_and_keeps_the_previous_token(
    client: APIClient, provider: OAuthCalendars
) -> None:
    work = client.put(WORK, {"kind": kind(provider)}, format="json").json()
    for provider.authorization_error, reason in CONSENT_ERRORS.items():
        give_consent(work)
        assert get_work_calendar(client)["state"] == "refused"
        assert reason in get_work_calendar(client)["reason"]
    provider.authorization_error = ""
    give_consent(work)
    sync_due()
    connected = get_work_calendar(client)
    assert connected["state"] == "ok"

    for provider.authorization_error, reason in CONSENT_ERRORS.items():
        page = give_consent(connected)
        assert (page.status_code, reason in page.content.decode()) == (409, True)
        assert "work stays as it was." in page.content.decode()

    assert get_work_calendar(client) == connected
    assert sync_again(client)["state"] == "ok"


def test_account_without_an_email_shows_its_user_name(client: APIClient, provider: OAuthCalendars) -> None:
    provider.claims = {"preferred_username": "ann@contoso.example"}

    assert connect(client, provider)["account"] == "ann@contoso.example"


def test_other_calendars_can_be_selected_without_a_new_consent(client: APIClient, provider: Any) -> None:
    """The API also allows this, by sending the ids."""
    if isinstance(provider, Google):
        provider.busy["team"] = [(NINE + 2 * HOUR, NINE + 3 * HOUR)]
    else:
        provider.add(NINE + 2 * HOUR, NINE + 3 * HOUR, calendar="team")
    connect(client, provider)

    changed = client.put(WORK, {"kind": kind(provider), "calendars": ["team"]}, format="json").json()

    assert (changed["state"], changed["account"], changed["reason"]) == ("waiting", ACCOUNT, "")
    sync_due()
    assert busy(client) == [interval(2, 3)]


@pytest.mark.quick
def test_clouds_of_microsoft_have_their_own_hosts(client: APIClient, settings: Any) -> None:
    settings.MICROSOFT_URL = ""
    for cloud, login, graph in (
        ("global", "https://login.microsoftonline.com/", "https://graph.microsoft.com/"),
        ("us-government", "https://login.microsoftonline.us/", "https://graph.microsoft.us/"),
        ("us-dod", "https://login.microsoftonline.us/", "https://dod-graph.microsoft.us/"),
        ("china", "https://login.partner.microsoftonline.cn/", "https://microsoftgraph.chinacloudapi.cn/"),
    ):
        settings.MICROSOFT_CLOUD = cloud
        app = get_oauth_app("microsoft")
        assert app.authorize_url.startswith(login)
        assert app.token_url.startswith(login)
        assert app.api_url.startswith(graph)
        assert f"{graph}Calendars.ReadBasic" in app.scope.split()


@pytest.mark.quick
def test_deselected_scope_is_rejected(client: APIClient, google: Google) -> None:
    google.deselected = "https://www.googleapis.com/auth/calendar.freebusy"

    work = connect(client, google)

    assert (work["state"], work["reason"]) == (
        "refused",
        "You did not allow W2Meet to see when you are busy. Connect it again.",
    )


def test_revoked_access_is_rejected_and_keeps_the_busy_time(client: APIClient, provider: OAuthCalendars) -> None:
    connect(client, provider)
    provider.revoke_all_grants()

    work = sync_again(client)

    assert work["state"] == "refused"
    assert "it has been revoked or has expired. Connect it again." in work["reason"]
    assert busy(client) == [interval(0, 1)]


def test_connection_abandoned_by_an_earlier_release_is_synced_again(
    client: APIClient, provider: OAuthCalendars
) -> None:
    connect(client, provider)
    store.change_calendar(
        "ann@example.org", "work", lambda _, work: work and replace(work, state="refused", next_sync=None)
    )
    assert get_work_calendar(client)["next_read"] is None

    sync_due()

    assert get_work_calendar(client)["state"] == "ok"


@pytest.mark.long
def test_lost_key_needs_a_new_calendar_before_a_new_consent(
    client: APIClient, provider: OAuthCalendars, settings: Any
) -> None:
    connect(client, provider)
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]

    work = sync_again(client)

    assert (work["state"], "can no longer be decrypted" in work["reason"]) == ("refused", True)
    assert connect(client, provider)["state"] == "ok"


def test_connected_calendar_can_be_sent_back(client: APIClient, provider: OAuthCalendars) -> None:
    work = connect(client, provider)

    response = client.put(WORK, work, format="json")

    assert (response.status_code, response.json()) == (200, work)


def test_calendar_that_is_sent_back_keeps_its_selection(client: APIClient, google: Google) -> None:
    google.busy["team@group.example"] = [(NINE + HOUR, NINE + 2 * HOUR)]
    work = connect(client, google, calendars=["primary", "team@group.example"])

    whole = client.put(WORK, work, format="json")
    writable = client.put(WORK, omit_read_only_fields(whole, work), format="json")
    sync_again(client)

    assert busy(client) == [interval(0, 2)]
    assert (whole.status_code, writable.status_code) == (200, 200)


def test_calendar_that_is_replaced_loses_its_selection(client: APIClient, google: Google) -> None:
    google.busy["team@group.example"] = [(NINE + HOUR, NINE + 2 * HOUR)]
    connect(client, google, calendars=["primary", "team@group.example"])

    response = client.put(WORK, {"kind": "google", "tentative": "busy", "transparent": "free"}, format="json")
    sync_due()

    assert (response.status_code, busy(client)) == (202, [interval(0, 1)])


def test_calendar_that_is_sent_back_with_a_change_stays_connected(client: APIClient, microsoft: Microsoft) -> None:
    work = connect(client, microsoft)

    assert client.put(WORK, work | {"tentative": "free"}, format="json").status_code == 202
    sync_due()

    changed = get_work_calendar(client)
    assert (changed["tentative"], changed["state"], changed["account"]) == ("free", "ok", work["account"])


def test_calendars_of_microsoft_are_listed_in_pages(client: APIClient, microsoft: Microsoft) -> None:
    microsoft.max_page_size = 2
    microsoft.others = {name: [] for name in ("choir", "football", "school")}
    connect(client, microsoft)

    listed = [item.name for item in list_choices("ann@example.org", "work")]

    assert listed == ["Calendar", "Choir", "Football", "School"]


@pytest.mark.quick
def test_consent_of_another_browser_is_rejected(client: APIClient, provider: OAuthCalendars) -> None:
    callback = authorize(client.put(WORK, {"kind": kind(provider)}, format="json").json(), Client())

    rejected = Client().get(callback)

    assert rejected.status_code == 400
    assert "began in another browser" in rejected.content.decode()
    assert provider.token_path not in provider.paths


@pytest.mark.quick
def test_consent_is_used_once(client: APIClient, provider: OAuthCalendars) -> None:
    browser = Client()
    callback = authorize(client.put(WORK, {"kind": kind(provider)}, format="json").json(), browser)
    cookie = browser.cookies["w2meet_login"].value

    assert browser.get(callback).status_code == 302
    browser.cookies["w2meet_login"] = cookie
    assert browser.get(callback).status_code == 400


@pytest.mark.quick
def test_consent_for_a_replaced_calendar_changes_nothing(client: APIClient, provider: OAuthCalendars) -> None:
    browser = Client()
    callback = authorize(client.put(WORK, {"kind": kind(provider)}, format="json").json(), browser)
    client.put(WORK, {"kind": "busy", "intervals": [interval(5, 6)]}, format="json")

    browser.get(callback)

    assert get_work_calendar(client)["kind"] == "busy"
    assert busy(client) == [interval(5, 6)]


def test_missing_settings_of_a_provider_are_named(client: APIClient, settings: Any) -> None:
    settings.GOOGLE_CLIENT_SECRET = settings.MICROSOFT_CLIENT_ID = ""

    for name in ("GOOGLE", "MICROSOFT"):
        rejected = client.put(WORK, {"kind": name.lower()}, format="json")
        assert_problem(rejected, 503, code="not-configured")
        assert f"{name}_CLIENT_ID and {name}_CLIENT_SECRET" in rejected.json()["detail"]
    assert client.get(CALENDARS).json() == {"calendars": []}


@pytest.mark.parametrize(
    ("body", "error"),
    [
        ({"kind": "google", "tentative": "free"}, ("tentative", "unsupported")),
        ({"kind": "google", "calendars": []}, ("calendars", "min_length")),
        ({"kind": "google", "calendars": ["a"] * 51}, ("calendars", "max_length")),
        ({"kind": "feed", "url": "https://example.org", "calendars": ["primary"]}, ("calendars", "unknown")),
        ({"kind": "google", "url": "https://calendar.example.org"}, ("url", "unknown")),
    ],
)
def test_invalid_input_creates_no_calendar(client: APIClient, body: dict[str, Any], error: tuple[str, str]) -> None:
    assert get_field_errors(client.put(WORK, body, format="json")) == [error]
    assert client.get(CALENDARS).json() == {"calendars": []}


@pytest.mark.quick
def test_production_rejects_test_only_urls(settings: Any) -> None:
    settings.GOOGLE_URL = "http://127.0.0.1:1"
    assert check_settings() == []

    settings.PRODUCTION = True
    assert [exc_info.msg for exc_info in check_settings()] == ["GOOGLE_URL is for tests only."]


@pytest.mark.quick
@pytest.mark.usefixtures("microsoft")
def test_token_is_not_kept_for_another_provider(client: APIClient, google: Google) -> None:
    give_consent(client.put(WORK, {"kind": "google"}, format="json").json())
    assert "refresh_token" in get_credentials()

    client.put(WORK, {"kind": "microsoft"}, format="json")

    assert "refresh_token" not in get_credentials()


@pytest.mark.quick
@pytest.mark.parametrize(("account", "selection"), [(ACCOUNT, ["team"]), ("other@example.org", None)])
def test_new_consent_keeps_the_selection_only_for_the_same_account(
    client: APIClient, google: Google, account: str, selection: list[str] | None
) -> None:
    work = client.put(WORK, {"kind": "google", "calendars": ["team"]}, format="json").json()
    give_consent(work)

    google.claims = {"email": account}
    give_consent(work)

    assert get_credentials().get("calendars") == selection


def get_credentials() -> Any:
    user, calendars = get_user_calendars("ann@example.org")
    return decrypt_credentials(calendars["work"], user)


@pytest.mark.quick
def test_consent_does_not_connect_a_later_calendar_with_the_same_name(client: APIClient, google: Google) -> None:
    browser = Client()
    callback = authorize(client.put(WORK, {"kind": "google"}, format="json").json(), browser)
    client.delete(WORK)
    client.put(WORK, {"kind": "google"}, format="json")

    browser.get(callback)

    assert "refresh_token" not in get_credentials()
