"""Deleting a calendar or a user revokes the access to the account."""

from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.stub_server import close_connection
from tests.support.calendars.calendar_api import (
    BUSY,
    CALENDARS,
    WORK,
    connect,
    give_consent,
    sync_again,
    sync_due,
)
from tests.support.calendars.oauth_calendars import Google, Microsoft, respond_with_error
from tests.support.system.commands import call
from user_service.store import users

pytestmark = pytest.mark.usefixtures("oauth_settings")


def test_deleting_a_calendar_revokes_the_access_at_google(client: APIClient, google: Google) -> None:
    connect(client, google)

    assert client.delete(WORK).status_code == 204
    assert not google.grants
    assert client.get(BUSY).json() == {"busy": [], "calendars": []}


def test_google_account_of_two_calendars_stays_connected_until_both_are_deleted(
    client: APIClient, google: Google
) -> None:
    connect(client, google)
    other = client.put(f"{CALENDARS}/other", {"kind": "google"}, format="json").json()
    give_consent(other)
    sync_due()

    client.delete(f"{CALENDARS}/other")
    assert sync_again(client)["state"] == "ok"
    client.delete(WORK)
    assert "/revoke" in google.paths


def test_deleting_a_user_revokes_the_access_at_google(client: APIClient, google: Google) -> None:
    connect(client, google)

    assert client.delete("/users/ann@example.org").status_code == 204
    assert not google.grants


def test_user_can_be_deleted_while_google_is_down(client: APIClient, google: Google) -> None:
    connect(client, google)
    google.behave = close_connection

    assert client.delete("/users/ann@example.org").status_code == 204


def test_calendar_can_be_deleted_while_google_is_down(client: APIClient, google: Google) -> None:
    connect(client, google)
    google.behave = close_connection

    assert client.delete(WORK).status_code == 204


def get_warnings(caplog: pytest.LogCaptureFixture) -> list[str]:
    return [record.getMessage() for record in caplog.records if record.levelname == "WARNING"]


@pytest.mark.parametrize(
    ("setting", "behavior", "reason"),
    [
        ("CALENDAR_KEYS", None, "CALENDAR_KEYS cannot decrypt its token"),
        ("GOOGLE_CLIENT_SECRET", None, "GOOGLE_CLIENT_ID and GOOGLE_CLIENT_SECRET are not both set"),
        (None, close_connection, "the request failed with ConnectionError"),
        (None, respond_with_error("503 Service Unavailable", "backend_error"), "Google responded with 503"),
        (None, respond_with_error("400 Bad Request", "invalid_request"), "Google responded with 400"),
    ],
)
def test_each_token_that_cannot_be_revoked_is_a_warning(
    client: APIClient, google: Google, settings: Any, caplog: pytest.LogCaptureFixture, *, setting, behavior, reason
) -> None:
    connect(client, google)
    give_consent(client.put(f"{CALENDARS}/other", {"kind": "google"}, format="json").json())
    user_id = users.get("ann@example.org").id
    if setting:
        setattr(settings, setting, "")
    else:
        google.behave = behavior

    assert call("delete_user", "ann@example.org", "--yes").code == 0

    account = f"the Google Calendar account of user:{user_id}"
    assert get_warnings(caplog) == [f"Access to {account} was not revoked: {reason}. The user can revoke it there."] * 2


def test_access_to_microsoft_is_left_with_a_warning(
    client: APIClient, microsoft: Microsoft, caplog: pytest.LogCaptureFixture
) -> None:
    connect(client, microsoft)

    assert client.delete(WORK).status_code == 204

    [warning] = get_warnings(caplog)
    assert "was not revoked: Microsoft has no endpoint for that." in warning


def test_no_warning_if_no_access_is_left(client: APIClient, google: Google, caplog: pytest.LogCaptureFixture) -> None:
    connect(client, google)
    google.revoke_all_grants()
    client.put(f"{CALENDARS}/never-connected", {"kind": "microsoft"}, format="json")

    assert client.delete("/users/ann@example.org").status_code == 204

    assert get_warnings(caplog) == []
