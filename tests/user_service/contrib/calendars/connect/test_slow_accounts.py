"""Google and Microsoft respond slowly, or never. These tests wait for the real time limits."""

import socket

import pytest

from tests.support.api.stub_server import HOST, StubServer, respond_with
from tests.support.calendars.calendar_api import HOUR, NINE, busy, connect, interval, sync_again
from tests.support.calendars.oauth_calendars import respond_with_error
from user_service.contrib.calendars.connect.providers import get_oauth_app
from user_service.contrib.calendars.connect.selection import list_choices
from user_service.contrib.calendars.crypto import decrypt_credentials
from user_service.contrib.calendars.exceptions import CalendarListUnavailable
from user_service.contrib.calendars.sandbox.clients.oauth import SyncClient
from user_service.contrib.calendars.store import get_user_calendars

pytestmark = [pytest.mark.extended, pytest.mark.usefixtures("oauth_settings")]

UNAUTHORIZED = respond_with_error("401 Unauthorized", {"code": "InvalidAuthenticationToken"})


def delay(provider, *delays):
    """Delay each of the next responses by so many seconds."""
    respond, remaining = provider.behave, iter(delays)

    def behave(connection):
        provider.over.wait(next(remaining, 0))
        respond(connection)

    provider.behave = behave


def has_latest_refresh_token(provider):
    user, calendars = get_user_calendars("ann@example.org")
    _first, *_, latest = provider.grants
    return decrypt_credentials(calendars["work"], user)["refresh_token"] == latest


def list_missing(calendar):
    return [missing["name"] for missing in calendar["missing"]]


@pytest.fixture
def account(client, microsoft):
    """A Microsoft account with three calendars. Each has gained an hour since the last sync."""
    microsoft.events, microsoft.others = [], {"team": [], "trips": []}
    connect(client, microsoft, calendars=["primary", "team", "trips"])
    for hours, name in [(0, ""), (2, "team"), (4, "trips")]:
        microsoft.add(NINE + hours * HOUR, NINE + (hours + 1) * HOUR, calendar=name)
    return microsoft


def test_slow_responses_are_synced(client, provider):
    connect(client, provider)
    delay(provider, 12)

    assert sync_again(client)["state"] == "ok"


def test_account_may_take_longer_than_a_download(client, account):
    delay(account, 6, 17, 12)

    assert list_missing(sync_again(client)) == []
    assert busy(client) == [interval(0, 1), interval(2, 3), interval(4, 5)]


@pytest.mark.parametrize("sent", [b"", b"HTTP/1.1 200 OK\r\nX:", b"HTTP/1.1 200 OK\r\n\r\n"], ids=["", "head", "body"])
def test_calendar_that_hangs_or_trickles_leaves_time_for_the_next(client, account, sent):
    account.expire_access_tokens()
    account.next[account.calendar_view_path("team")] = [account.drip(sent) if sent else account.hang]

    assert list_missing(sync_again(client)) == ["team"]
    assert busy(client) == [interval(0, 1), interval(4, 5)]
    assert has_latest_refresh_token(account)


def test_three_calendars_that_hang_leave_time_for_a_fourth(client, microsoft):
    names = ["a", "b", "c"]
    microsoft.others = {name: [] for name in names}
    connect(client, microsoft, calendars=[*names, "primary"])
    microsoft.next = {microsoft.calendar_view_path(name): [microsoft.hang] for name in names}
    delay(microsoft, 0, 0, 0, 1)

    assert list_missing(sync_again(client)) == names


def test_calendar_with_too_many_slow_pages_leaves_time_for_the_next(client, account):
    account.events, account.max_page_size = account.events * 3, 1
    delay(account, 16, 16, 16)

    assert list_missing(sync_again(client)) == ["primary"]
    assert busy(client) == [interval(2, 3), interval(4, 5)]


def test_token_and_calendars_are_stored_if_time_runs_out_after_a_slow_401(client, account):
    account.next[account.calendar_view_path("trips")] = [UNAUTHORIZED, account.hang]
    delay(account, 0, 13, 13, 1)

    assert list_missing(sync_again(client)) == ["trips"]
    assert busy(client) == [interval(0, 1), interval(2, 3)]
    assert has_latest_refresh_token(account)


def test_token_is_not_rotated_without_the_time_to_receive_it(client, account):
    account.next[account.calendar_view_path("trips")] = [UNAUTHORIZED]
    account.received.clear()
    delay(account, 13, 13, 13)

    assert list_missing(sync_again(client)) == ["trips"]
    assert account.token_path not in account.paths


def test_token_request_keeps_its_limit_and_loses_no_fetched_calendar(client, account):
    account.next[account.calendar_view_path("team")] = [UNAUTHORIZED]
    delay(account, 0, 0, 8)

    assert list_missing(sync_again(client)) == ["team", "trips"]
    assert busy(client) == [interval(0, 1)]


def test_google_keeps_the_first_weeks_if_a_token_request_hangs(client, google):
    google.next[google.api_path] = [respond_with_error("503 Service Unavailable", {"code": 503})]
    assert connect(client, google)["state"] == "failing"  # so the next sync is a full one, with a stored token
    google.next = {google.api_path: [None, UNAUTHORIZED], google.token_path: [google.hang]}

    assert list_missing(sync_again(client)) == ["primary"]
    assert busy(client) == [interval(0, 1)]


def test_access_that_is_revoked_during_a_sync_refuses_the_whole_account(client, account):
    account.next[account.calendar_view_path("team")] = [UNAUTHORIZED]
    account.token_behavior = respond_with_error("400 Bad Request", "invalid_grant")

    assert sync_again(client)["state"] == "refused"


@pytest.mark.usefixtures("microsoft")
def test_address_that_drops_connections_leaves_time_for_the_next(monkeypatch):
    sync_client = SyncClient(get_oauth_app("microsoft"), {"access_token": "a", "expires_at": 3600}, now=0, timeout=20)
    with (
        sync_client,
        StubServer() as working,
        socket.create_server((HOST, 0), backlog=0) as full,
        socket.create_connection(full.getsockname()),  # fills the queue: the kernel now drops new connections
        monkeypatch.context() as patch,
    ):
        working.behave = respond_with({"value": []})
        resolve = socket.getaddrinfo
        dropping = resolve(*full.getsockname(), type=socket.SOCK_STREAM)
        patch.setattr(socket, "getaddrinfo", lambda *args: dropping + resolve(*args))

        assert sync_client.fetch_json("GET", working.url) == {"value": []}


def test_list_of_calendars_keeps_its_limit(account):
    delay(account, 8)

    with pytest.raises(CalendarListUnavailable, match="does not answer"):
        list_choices("ann@example.org", "work")
