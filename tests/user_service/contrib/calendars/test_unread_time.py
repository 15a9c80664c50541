"""A user is free only in time that W2Meet has read."""

import json
from datetime import timedelta
from io import BytesIO
from zipfile import ZipFile

import django_redis
import pytest

from common.clock import current_minute
from common.config.optional_apps import get_enabled_apps
from tests.support.api.stub_server import respond_with
from tests.support.calendars.caldav_servers import PASSWORD, USERNAME, Radicale
from tests.support.calendars.calendar_api import (
    CALENDARS,
    HOUR,
    NINE,
    WORK,
    busy,
    calendar,
    connect,
    event,
    get_work_calendar,
    give_consent,
    interval,
    put,
    sync_again,
    sync_due,
)
from tests.support.calendars.oauth_calendars import Google, Microsoft
from tests.support.calendars.unread_time import (
    ANN,
    CUT_OFF,
    DAY_MINUTES,
    HEALTHY_FEED,
    NOT_FOUND,
    feed_server,
    is_blocked,
    later,
)
from tests.support.system.commands import call
from user_service.contrib.calendars import store, upgrades
from user_service.store import keys, users

pytestmark = pytest.mark.usefixtures("ann", "oauth_settings", "calendar_keys")

HOLIDAYS = "en.german#holiday@group.v.calendar.google.com"


@pytest.fixture
def feed():
    with feed_server() as server:
        yield server


@pytest.fixture
def google(settings):
    with Google() as server:
        settings.GOOGLE_URL = server.url
        yield server


@pytest.fixture
def microsoft(settings):
    with Microsoft() as server:
        settings.MICROSOFT_URL = server.url
        yield server


@pytest.fixture
def radicale():
    with Radicale() as server:
        for name, hour in (("own", 0), ("team", 2)):
            server.add_calendar(name)
            server.put(name, "1", *(line for line in event(hour, hour + 1) if line.startswith("DT")))
        yield server


def add_feed(client, feed, **options):
    assert put(client, WORK, {"kind": "feed", "url": feed.url} | options).status_code == 202
    sync_due()


def build_account(radicale, *selection):
    account = {"kind": "caldav", "url": radicale.url, "username": USERNAME, "password": PASSWORD}
    return account | ({"calendars": list(selection)} if selection else {})


def query(client, start, end):
    return client.post("/users/availability/query", {"emails": [ANN], "start": start, "end": end}, format="json").json()


def test_calendar_blocks_from_its_put_until_its_first_sync(client, feed):
    put(client, WORK, {"kind": "feed", "url": feed.url})
    assert is_blocked(client)

    sync_due()
    assert not is_blocked(client)

    put(client, WORK, {"kind": "feed", "url": feed.url})
    assert not is_blocked(client), "a second PUT keeps the last known times"


@pytest.mark.parametrize(
    "response",
    [NOT_FOUND, respond_with(b"", "401 Unauthorized"), respond_with(b"<html>Log in</html>", "200 OK", "text/html")],
    ids=["404", "401", "login page"],
)
def test_feed_that_was_never_read_blocks_until_it_is_removed(client, feed, response):
    feed.behave = response
    add_feed(client, feed)
    assert (is_blocked(client), busy(client)) == (True, [])

    client.delete(WORK)

    assert not is_blocked(client)


def test_past_is_never_blocked(client, feed):
    feed.behave = NOT_FOUND
    add_feed(client, feed)
    before = current_minute()

    [[start, end]] = query(client, before - DAY_MINUTES, before + DAY_MINUTES)["busy"][ANN]

    assert (before <= start <= current_minute(), end) == (True, before + DAY_MINUTES)
    assert query(client, before - DAY_MINUTES, before)["busy"][ANN] == []


@pytest.mark.parametrize(("seconds", "lifetime_hours"), [(900, 24), (20 * 3600, 40)])
def test_failing_feed_has_its_last_times_until_it_expires(client, feed, settings, seconds, lifetime_hours):
    settings.CALENDAR_SECONDS = seconds
    add_feed(client, feed)
    feed.behave = respond_with(b"", "410 Gone")

    with later(hours=lifetime_hours, minutes=-5) as clock:
        assert (sync_again(client)["state"], is_blocked(client)) == ("refused", False)
        clock.shift(timedelta(minutes=5))
        assert is_blocked(client)
        feed.behave = HEALTHY_FEED
        assert (sync_again(client)["state"], is_blocked(client)) == ("ok", False)


def test_new_link_does_not_extend_the_life_of_the_old_times(client, feed):
    add_feed(client, feed)
    feed.behave = NOT_FOUND

    with later(hours=25):
        put(client, WORK, {"kind": "feed", "url": f"{feed.url}/new"})

        assert is_blocked(client)


@pytest.mark.parametrize("kind", ["feed", "upload"])
def test_time_beyond_the_sync_window_is_not_free(client, feed, kind):
    put(client, WORK, {"kind": "feed", "url": feed.url} if kind == "feed" else calendar(event(0, 1)))
    sync_due()

    assert [is_blocked(client, days) for days in (722, 734)] == [False, True]


def test_time_beyond_what_outlook_publishes_is_free_within_the_sync_window(client, feed):
    published = calendar(event(0, 1)).replace(b"-//test//EN", b"Microsoft Exchange Server 2010")
    feed.behave = respond_with(published, "200 OK", "text/calendar")
    add_feed(client, feed)

    assert [is_blocked(client, days) for days in (200, 734)] == [False, True]


def test_malformed_event_blocks_no_other_time(client):
    put(client, WORK, calendar(event(0, 1), ["BEGIN:VEVENT", "DTSTART:soon", "END:VEVENT"]))
    sync_due()

    assert (get_work_calendar(client)["unread_events"], is_blocked(client)) == (1, False)


def zip_files(*contents):
    with ZipFile(buffer := BytesIO(), "w") as archive:
        for number, content in enumerate(contents):
            archive.writestr(f"{number}.ics", content)
    return buffer.getvalue()


@pytest.mark.parametrize("replaces", [False, True])
@pytest.mark.parametrize("content", [CUT_OFF, zip_files(calendar(event(2, 3)), CUT_OFF)], ids=["alone", "in a ZIP"])
def test_upload_that_is_cut_off_blocks(client, content, replaces):
    if replaces:
        put(client, WORK, calendar(event(0, 1)))
        sync_due()

    assert client.generic("PUT", WORK, content, "text/calendar").status_code == 202
    sync_due()

    assert (get_work_calendar(client)["state"], is_blocked(client)) == ("refused", True)


def test_upload_and_pushed_time_never_expire(client):
    put(client, WORK, calendar(event(0, 1)))
    put(client, f"{CALENDARS}/pushed", {"kind": "busy", "intervals": [interval(2, 3)]})
    sync_due()

    with later(days=60):
        assert not is_blocked(client)
    client.delete(WORK)
    assert not is_blocked(client, 500)


def test_broken_feed_of_holidays_never_blocks(client, feed):
    feed.behave = NOT_FOUND
    add_feed(client, feed, transparent="busy")
    assert not is_blocked(client)

    feed.behave = HEALTHY_FEED
    sync_again(client)
    with later(days=3):
        assert [is_blocked(client, days) for days in (30, 500)] == [False, False]


@pytest.mark.parametrize("selection", [["primary", HOLIDAYS], [HOLIDAYS]])
def test_holiday_calendar_of_google_never_blocks(client, google, selection):
    work = connect(client, google, calendars=selection)

    assert ("holidays" in json.dumps(work), is_blocked(client)) == (True, False)


def test_holiday_calendar_of_google_does_not_excuse_another_calendar(client, google):
    connect(client, google, calendars=[HOLIDAYS, "gone@example.org"])

    assert is_blocked(client)


def test_account_blocks_only_after_its_consent(client, google):
    created = put(client, WORK, {"kind": "google"}).json()
    assert not is_blocked(client)
    client.post(f"{WORK}/refresh")
    assert not is_blocked(client)
    google.authorization_error = "access_denied"
    give_consent(created)
    assert (sync_again(client)["state"], is_blocked(client)) == ("refused", False)

    google.authorization_error = ""
    give_consent(created)
    assert is_blocked(client)
    sync_due()
    assert not is_blocked(client)

    google.revoke_all_grants()
    with later(days=1):
        assert (sync_again(client)["state"], is_blocked(client)) == ("refused", True)


def test_disabled_app_blocks_nobody(client, monkeypatch):
    put(client, WORK, CUT_OFF)
    assert is_blocked(client)

    monkeypatch.setenv("ADDITIONS", "none")
    get_enabled_apps.cache_clear()
    try:
        assert not is_blocked(client)
    finally:
        monkeypatch.undo()
        get_enabled_apps.cache_clear()


def test_failing_calendar_of_an_account_expires_while_the_others_sync(client, google):
    google.busy["team"] = [(NINE, NINE + HOUR)]
    connect(client, google, calendars=["primary", "team"])
    google.errors["team"] = "notFound"

    with later(hours=1) as clock:
        for _ in range(2):
            assert (sync_again(client)["state"], busy(client), is_blocked(client)) == ("ok", [interval(0, 1)], False)
            clock.shift(timedelta(hours=12))
        assert (sync_again(client)["state"], is_blocked(client)) == ("ok", True)
        put(client, WORK, get_work_calendar(client) | {"calendars": ["primary", "team"]})
        assert is_blocked(client), "saving the account again reads nothing"
        google.errors.clear()
        sync_due()
        assert not is_blocked(client)


def test_calendar_of_an_account_that_was_never_read_blocks_until_it_is_deselected(client, microsoft):
    connect(client, microsoft, calendars=["primary", "gone"])
    assert (sync_again(client)["state"], is_blocked(client)) == ("ok", True)

    put(client, WORK, {"kind": "microsoft", "calendars": ["primary"]})
    sync_due()

    assert not is_blocked(client)


def test_chosen_calendar_that_is_gone_keeps_its_times_until_it_expires(client, radicale):
    put(client, WORK, build_account(radicale, "/ann/own/", "/ann/t%65am"))
    sync_due()
    radicale.delete_calendar("team")

    for _ in range(2):
        assert len(sync_again(client)["missing"]) == 1
        assert (busy(client), is_blocked(client)) == ([interval(0, 1), interval(2, 3)], False)
    with later(days=1):
        assert (sync_again(client)["state"], is_blocked(client)) == ("ok", True)


def test_stopped_radicale_blocks_after_a_day_and_frees_its_user_when_it_is_back(client, radicale):
    put(client, WORK, build_account(radicale))
    sync_due()
    radicale.stop()
    assert (sync_again(client)["state"], is_blocked(client)) == ("failing", False)

    with later(hours=17) as clock:
        for _ in range(4):  # the backoff grows
            clock.shift(timedelta(hours=7))
            sync_due()
            assert is_blocked(client)
        radicale.start().wait_until_ready()
        clock.shift(timedelta(minutes=70))
        sync_due()

        assert (is_blocked(client), busy(client)) == (False, [interval(0, 1), interval(2, 3)])


def test_healthy_calendars_block_nobody_for_three_days_or_after_a_weekend(client, feed, radicale, google, microsoft):
    def respond_conditionally(connection):
        is_cached = feed.received[-1].headers["If-None-Match"] == '"1"'
        status, content = ("304 Not Modified", b"") if is_cached else ("200 OK", calendar(event(0, 1)))
        respond_with(content, status, "text/calendar", 'ETag: "1"')(connection)

    feed.behave = respond_conditionally
    put(client, f"{CALENDARS}/feed", {"kind": "feed", "url": feed.url})
    put(client, f"{CALENDARS}/caldav", build_account(radicale))
    put(client, f"{CALENDARS}/upload", calendar(event(0, 1)))
    put(client, f"{CALENDARS}/pushed", {"kind": "busy", "intervals": [interval(0, 1)]})
    for kind in ("google", "microsoft"):
        give_consent(put(client, f"{CALENDARS}/{kind}", {"kind": kind}).json())
    sync_due()
    assert [each["state"] for each in client.get(CALENDARS).json()["calendars"]] == ["ok"] * 6

    with later(seconds=0) as clock:
        for _ in range(7):
            clock.shift(timedelta(hours=11))
            assert [is_blocked(client, days) for days in (30, 722)] == [False, False]
            sync_due()
        assert any(request.headers["If-None-Match"] for request in feed.received)

        clock.shift(timedelta(days=3))
        assert is_blocked(client)
        sync_due()
        assert not is_blocked(client)


def test_show_user_has_no_free_time_that_is_unread(client):
    def list_free_time():
        return [
            each
            for day in json.loads(call("show_user", ANN, "--json", "--from", "2040-01-02").out)["dates"]
            for each in day["free"]
        ]

    assert list_free_time()
    put(client, WORK, CUT_OFF)

    assert not list_free_time()


def store_as_release_1_26():
    redis = django_redis.get_redis_connection()
    record = json.loads(redis.get(keys.user(ANN)))
    record["calendars"].pop("coverage", None)
    redis.set(keys.user(ANN), json.dumps(record))


@pytest.mark.parametrize(("response", "blocks"), [(HEALTHY_FEED, False), (NOT_FOUND, True)], ids=["healthy", "broken"])
def test_worker_applies_the_rule_to_the_calendars_of_release_1_26(client, feed, response, blocks):
    feed.behave = response
    add_feed(client, feed)
    store_as_release_1_26()
    assert not is_blocked(client)

    sync_due()

    assert (is_blocked(client), is_blocked(client, 734), len(feed.received)) == (blocks, True, 1)


def test_healthy_calendar_does_not_block_after_an_upgrade_that_took_days(client, feed):
    add_feed(client, feed)
    store_as_release_1_26()

    with later(days=3):
        upgrades.repair_users([users.get(ANN)])
        assert not is_blocked(client)
        sync_due()
        assert [is_blocked(client, days) for days in (30, 734)] == [False, True]


def test_sync_of_release_1_26_outdates_what_is_known_of_missing_calendars(client, microsoft):
    connect(client, microsoft, calendars=["primary", "gone"])
    redis = django_redis.get_redis_connection()
    record = json.loads(redis.hget(keys.calendars(ANN), "work"))
    redis.hset(keys.calendars(ANN), "work", json.dumps(record | {"as_of": record["as_of"] + 1, "missing": []}))
    assert is_blocked(client)

    store.change_calendar(ANN, "work", lambda _, same: same)

    assert not is_blocked(client)


def test_password_that_is_rejected_once_by_mistake_is_tried_again_before_the_feed_expires(client, feed):
    add_feed(client, feed, url=feed.url.replace("//", "//ann:secret@"))
    feed.behave = respond_with(b"", "401 Unauthorized")
    assert sync_again(client)["state"] == "refused"
    feed.behave = HEALTHY_FEED

    with later(hours=23, minutes=30) as clock:
        sync_due()
        clock.shift(timedelta(hours=1))

        assert not is_blocked(client)
