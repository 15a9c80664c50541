"""Connected calendars against third-party emulators of Google and Microsoft."""

import json
import re
from collections.abc import Iterator
from datetime import UTC, datetime
from typing import Any

import jsonschema_rs
import pytest
import requests
from cryptography.fernet import Fernet
from django.test import Client
from rest_framework.test import APIClient

from tests.support.calendars.calendar_api import WORK, sync_due
from tests.support.calendars.emulators import Emulate, MyWorld, Relay, install, pip_install
from tests.support.calendars.oauth_calendars import ACCOUNT, CLIENT, Google, Grant
from user_service.contrib.calendars.sandbox.clients.oauth import OAuthApp
from user_service.contrib.calendars.sandbox.clients.oauth_busy_times import FetchOptions, fetch_account

pytestmark = [pytest.mark.long, pytest.mark.extended]

# Paths of Google and Microsoft, and their equivalents in emulate.
PATHS = {
    "google": {"/token": "/oauth2/token", "/revoke": "/oauth2/revoke"},
    "microsoft": {"/common/": "/"},
}
START, END = 30_000_000, 30_000_000 + 400 * 1440


@pytest.fixture(scope="module")
def emulate() -> Iterator[Emulate]:
    with Emulate() as started:
        yield started


@pytest.mark.parametrize(
    ("kind", "state"),
    # emulate lacks `calendarView`.
    [("google", {"state": "ok", "busy_count": 0}), ("microsoft", {"state": "failing", "busy_count": 0})],
)
def test_consent_and_refresh_at_emulate(
    emulate: Emulate, client: APIClient, ann: dict[str, Any], settings: Any, kind: str, state: dict[str, Any]
) -> None:
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    with Relay(emulate.ports[kind], PATHS[kind]) as relay:
        for name, value in (CLIENT | {"url": relay.url}).items():
            setattr(settings, f"{kind}_{name}".upper(), value)
        work = client.put(WORK, {"kind": kind}, format="json").json()
        browser = Client()
        consent = browser.get(work["connect_url"].removeprefix("http://testserver"))["Location"]

        callback = relay.choose_account(consent)
        assert browser.get(callback.removeprefix("http://testserver")).status_code == 302
        sync_due()

        result = client.get(WORK).json()
        assert {name: result[name] for name in (*state, "account")} == state | {"account": ACCOUNT}
        assert client.delete(WORK).status_code == 204


def test_our_fake_of_google_follows_the_published_schema() -> None:
    """Google's own client library contains the schemas of the API."""
    root = install("google-schemas", pip_install("--no-deps", "google-api-python-client==2.204.1"))
    document = next(root.glob("python/googleapiclient/discovery_cache/documents/calendar.v3.json")).read_text()
    every = json.loads(re.sub(r'("\$ref": ")(\w+")', r"\1#/$defs/\2", document))["schemas"]
    schemas = {name: schema for name, schema in every.items() if re.match("FreeBusy|TimePeriod$|Error$", name)}
    with Google() as google:
        google.grants["refresh"] = Grant("https://www.googleapis.com/auth/calendar.freebusy", access_tokens={"access"})
        google.busy["primary"] = [(datetime(2027, 1, 5, 9, tzinfo=UTC), datetime(2027, 1, 5, 10, tzinfo=UTC))]
        query = {"timeMin": "2027-01-01T00:00:00Z", "timeMax": "2027-02-01T00:00:00Z"}
        items = [{"id": "primary"}, {"id": "gone"}]
        headers = {"Authorization": "Bearer access"}

        response = requests.post(
            google.url + google.api_path, json=query | {"items": items}, headers=headers, timeout=30
        )

    assert set(response.json()["calendars"]) == {"primary", "gone"}
    for name, value in (("FreeBusyRequest", query | {"items": items}), ("FreeBusyResponse", response.json())):
        validator = jsonschema_rs.validator_for(
            schemas[name] | {"$defs": schemas, "additionalProperties": False}, validate_formats=True
        )
        validator.validate(value)


def test_busy_times_and_errors_of_myworld() -> None:
    busy = [
        {"start": "2027-01-20T09:00:00Z", "end": "2027-01-20T10:00:00Z"},
        {"start": "2027-12-20T09:00:30+01:00", "end": "2027-12-20T10:00:00+01:00"},
    ]
    with MyWorld() as world:
        secret = {"refresh_token": world.add_calendar(busy), "calendars": ["primary"]}
        gateway = f"{world.url}/gw"
        token_url = f"{gateway}/oauth2.googleapis.com/token"
        api_url = f"{gateway}/www.googleapis.com/calendar/v3/freeBusy"
        app = OAuthApp("google", "w2meet", "secret", "", token_url, api_url, "", "", "")

        assert fetch_busy_times(app, secret) == ({"primary": (((30007260, 30007320), (30488160, 30488220)), 0)}, {})

        world.fail("rate_limit")
        assert fetch_busy_times(app, secret) == ({}, {"primary": "Google Calendar gets too many requests from W2Meet."})
        world.fail("unavailable")
        assert fetch_busy_times(app, secret) == ({}, {"primary": "Google Calendar answered with status 503."})
        _, errors = fetch_busy_times(app, secret | {"calendars": ["gone@acme.com"]})
        assert "does not find this calendar" in errors["gone@acme.com"]
        _, errors = fetch_busy_times(app, secret | {"refresh_token": "other"})
        assert "revoked or has expired" in errors["primary"]


def fetch_busy_times(app: OAuthApp, secret: dict[str, Any]) -> tuple[dict[str, Any], dict[str, str]]:
    """Return the busy times of the selected calendars, and the error messages of those that failed."""
    known = dict.fromkeys(secret["calendars"], ())
    result, _ = fetch_account(app, dict(secret), 0, known, FetchOptions(START, END))
    return result["busy_times"], {name: reason for name, (_, reason, _) in result["errors"].items()}
