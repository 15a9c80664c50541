"""Rotating CALENDAR_KEYS."""

import json
import time
from dataclasses import replace
from ipaddress import ip_network

import pytest
from cryptography.fernet import Fernet

from common.clock import current_minute
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars import calendar_providers as dav
from tests.support.calendars.calendar_api import BUSY, CALENDARS, WORK, calendar, event, put, sync_again, sync_due
from tests.support.system.commands import call
from user_service.contrib.calendars import crypto, store, tasks
from user_service.contrib.calendars.connect.selection import list_choices
from user_service.store import locks, users

pytestmark = pytest.mark.usefixtures("feed")
ANN = "ann@example.org"
HOME = f"/remote.php/dav/calendars/{ANN}/"
OLD, NEW = (Fernet.generate_key().decode() for _ in range(2))
FEED = respond_with(calendar(event(0, 1)), "200 OK", "text/calendar")


@pytest.fixture
def feed(client, settings, ann):
    """Ann's calendar `work`, added under the old key and not synced yet."""
    settings.CALENDAR_KEYS = [OLD]
    settings.CALENDAR_PRIVATE_NETWORKS = [ip_network("127.0.0.0/8")]
    with StubServer() as server:
        server.behave = FEED
        put(client, WORK, {"kind": "feed", "url": server.url})
        yield server


def reencrypt():
    code, out, err = call("reencrypt_calendars", "--json")
    assert code == 0, err
    return json.loads(out)


def get_credentials(name="work", email=ANN):
    user, stored = store.get_calendar(email, name)
    return crypto.decrypt_credentials(stored, user)


@pytest.mark.parametrize(("status", "state"), [("200 OK", "ok"), ("503 Down", "failing")])
def test_sync_reencrypts_whatever_its_outcome(client, settings, feed, status, state):
    settings.CALENDAR_KEYS = [NEW, OLD]
    feed.behave = respond_with(calendar(), status, "text/calendar")
    assert sync_again(client)["state"] == state

    settings.CALENDAR_KEYS, feed.behave = [NEW], FEED
    assert sync_again(client)["state"] == "ok"


def test_missing_key_is_retried_within_an_hour_however_often_it_has_failed(client, settings):
    store.change_calendar(ANN, "work", lambda _, stored: replace(stored, failures=10))
    settings.CALENDAR_KEYS = [NEW]
    sync_due()

    _, work = store.get_calendar(ANN, "work")
    assert (work.state, work.reason) == ("refused", crypto.DECRYPTION_FAILED)
    assert 0 < work.next_sync - current_minute() < 60
    settings.CALENDAR_KEYS = [NEW, OLD]
    assert sync_again(client)["state"] == "ok"


def test_command_reencrypts_every_secret_and_clients_see_no_change(client, settings, feed):
    def read():
        responses = map(client.get, (CALENDARS, BUSY, f"/users/{ANN}"))
        shown = [(response.json(), response.get("ETag")) for response in responses]
        return shown, list_choices(ANN, "dav"), [get_credentials(name) for name in ("work", "dav", "unconnected")]

    settings.GOOGLE_CLIENT_ID = settings.GOOGLE_CLIENT_SECRET = "test"
    put(client, f"{CALENDARS}/unconnected", {"kind": "google"})
    put(client, f"{CALENDARS}/file", calendar(event(2, 3)))
    feed.behave = respond_with(b"", "401 No", "text/plain")
    with dav.Nextcloud() as server:
        server.routes[f"PROPFIND {HOME}"] = dav.multistatus(dav.response(f"{HOME}work/", dav.calendar(version="v1")))
        server.routes[f"REPORT {HOME}work/"] = dav.multistatus()
        account = {"kind": "caldav", "url": server.url, "username": dav.USERNAME, "password": dav.PASSWORD}
        put(client, f"{CALENDARS}/dav", account)
        sync_due()
    before = read()

    settings.CALENDAR_KEYS = [NEW, OLD]
    assert reencrypt() == {"reencrypted": 3, "unchanged": 0, "undecryptable": 0}
    assert reencrypt() == {"reencrypted": 0, "unchanged": 3, "undecryptable": 0}

    settings.CALENDAR_KEYS = [NEW]
    assert read() == before


def test_command_names_what_it_cannot_decrypt_and_does_the_rest(client, settings, feed):
    before = store.get_calendars_with_caches(ANN)["work"]
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    put(client, f"{CALENDARS}/zoo", {"kind": "feed", "url": feed.url})
    settings.CALENDAR_KEYS = [NEW, *settings.CALENDAR_KEYS]

    code, out, err = call("reencrypt_calendars")

    assert (code, out) == (1, "reencrypted 1, unchanged 0, undecryptable 1\n")
    assert f"the calendar work of {ANN}" in err
    assert store.get_calendars_with_caches(ANN)["work"] == before


def test_command_fails_without_any_key(settings):
    settings.CALENDAR_KEYS = []

    assert call("reencrypt_calendars")[:2] == (1, "reencrypted 0, unchanged 0, undecryptable 1\n")


def test_command_fails_until_an_interrupted_email_change_is_finished(settings, feed):
    with locks.acquire(locks.EmailChange(ANN, "anna@example.org", users.get(ANN).id)):
        settings.CALENDAR_KEYS = [NEW, OLD]

    code, _, err = call("reencrypt_calendars")

    assert code == 1
    assert "Keep all keys" in err
    assert call("change_email", ANN, "anna@example.org").code == 0
    assert reencrypt()["unchanged"] == 1
    settings.CALENDAR_KEYS = [NEW]
    assert get_credentials(email="anna@example.org")["url"] == feed.url


def test_running_sync_keeps_its_result_and_does_not_bring_the_old_key_back(client, settings, feed):
    def reencrypt_and_respond(*args):
        counts.update(reencrypt())
        return FEED(*args)

    counts = {}
    settings.CALENDAR_KEYS, feed.behave = [NEW, OLD], reencrypt_and_respond
    tasks.sync_calendar(store.claim_due(int(time.time()), 60, "token"))

    assert counts["reencrypted"] == 1
    assert client.get(WORK).json()["state"] == "ok"
    assert reencrypt()["unchanged"] == 1


@pytest.mark.parametrize("method", ["put", "delete"])
def test_concurrent_edit_is_kept(client, settings, feed, method):
    def edit_and_reencrypt(stored):
        if not edits:
            getattr(client, method)(WORK, {"kind": "feed", "url": f"{feed.url}/other"}, format="json")
            edits.append(store.get_calendars_with_caches(ANN))
        return crypto.reencrypt(stored)

    edits = []
    settings.CALENDAR_KEYS = [NEW, OLD]

    assert not store.rewrite_calendar(ANN, "work", edit_and_reencrypt)
    assert [store.get_calendars_with_caches(ANN)] == edits


def test_slow_edit_does_not_bring_the_old_key_back(settings):
    def reencrypt_and_edit(user, stored):
        reencrypt()
        return replace(stored, tentative="free")

    settings.CALENDAR_KEYS = [NEW, OLD]
    store.change_calendar(ANN, "work", reencrypt_and_edit)

    assert reencrypt()["unchanged"] == 1
