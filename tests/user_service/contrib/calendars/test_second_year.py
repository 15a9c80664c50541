"""The days 400 to 732 are read too, unless that would exceed a limit. Accounts fetch them once a day."""

import json
import re
from datetime import datetime

import django_redis
import pytest

from common.domain.intervals import pack
from tests.support.api.stub_server import close_connection, respond_with
from tests.support.calendars import calendar_providers as dav
from tests.support.calendars.calendar_api import (
    HOUR,
    NINE,
    WORK,
    busy,
    calendar,
    connect,
    event,
    get_work_calendar,
    interval,
    put,
    sync_again,
    sync_due,
)
from tests.support.calendars.oauth_calendars import Google, Microsoft, respond_with_error
from tests.support.calendars.unread_time import ANN, feed_server, is_blocked, later
from user_service.contrib.calendars import store
from user_service.store import keys

pytestmark = pytest.mark.usefixtures("ann", "oauth_settings", "calendar_keys")

FAR_HOURS = 600 * 24
FAR = NINE + FAR_HOURS * HOUR
NEAR_AND_FAR = [interval(0, 1), interval(FAR_HOURS, FAR_HOURS + 1)]
# 48 a day are 19,000 busy times in 400 days, and too many in 732.
HALF_HOURLY = calendar(event(0, 0.25, "RRULE:FREQ=MINUTELY;INTERVAL=30"))
HOME = "/remote.php/dav/calendars/ann@example.org/"
UNAVAILABLE = respond_with_error("503 Service Unavailable", {"code": "serviceNotAvailable"})
# RFC 4791, section 7.8
MAX_DATE_ERROR = f"<error {dav.NAMESPACES}><C:max-date-time/></error>".encode()
BEYOND_MAX_DATE = respond_with(MAX_DATE_ERROR, "403 Forbidden", "application/xml")
MAX_DATE_CONFLICT = respond_with(MAX_DATE_ERROR, "409 Conflict", "application/xml")


@pytest.fixture
def feed():
    with feed_server() as server:
        yield server


@pytest.fixture
def nextcloud():
    """A CalDAV account with the calendars `work` and `team`, which have one event each."""
    with dav.Nextcloud() as server:
        listed = [dav.response(f"{HOME}{name}/", dav.calendar(version="v1")) for name in ("work", "team")]
        server.routes[f"PROPFIND {HOME}"] = dav.multistatus(*listed)
        for name in ("work", "team"):
            serve_events(server, name, calendar(event(0, 1)))
        yield server


@pytest.fixture
def google(settings):
    with Google() as server:
        settings.GOOGLE_URL = server.url
        server.busy["primary"] = [(NINE, NINE + HOUR), (FAR, FAR + HOUR)]
        yield server


@pytest.fixture
def microsoft(settings):
    with Microsoft() as server:
        settings.MICROSOFT_URL = server.url
        server.add(NINE, NINE + HOUR)
        server.add(FAR, FAR + HOUR, "tentative")
        yield server


def serve_events(server, name, content):
    data = f"<C:calendar-data>{content.decode()}</C:calendar-data>"
    server.routes[f"REPORT {HOME}{name}/"] = dav.multistatus(dav.response(f"{HOME}{name}/1.ics", data))


def fail_for_second_year(server, name, failure):
    """Let the queries of a calendar fail if they reach beyond 500 days."""
    route = f"REPORT {HOME}{name}/"
    respond = server.routes[route]
    limit = f"{NINE + 500 * 24 * HOUR:%Y%m%d}"

    def behave(connection):
        ends = re.findall(r'end="(\d{8})', server.received[-1].body.decode())
        return (failure if any(end > limit for end in ends) else respond)(connection)

    server.routes[route] = behave


def add_account(client, server):
    put(client, WORK, {"kind": "caldav", "url": server.url, "username": dav.USERNAME, "password": dav.PASSWORD})
    sync_due()


def count_requests_of_a_sync(client, provider):
    provider.received.clear()
    sync_again(client)
    return provider.paths.count(provider.api_path)


def test_all_43_weeks_of_a_series_that_starts_in_150_days_are_free(client, feed):
    put(client, WORK, {"kind": "feed", "url": feed.url})
    sync_due()

    assert not any(is_blocked(client, 150 + 7 * week) for week in range(43))


@pytest.mark.parametrize("kind", ["feed", "upload"])
def test_calendar_that_is_too_large_for_732_days_is_read_for_400(client, feed, kind):
    feed.behave = respond_with(HALF_HOURLY, "200 OK", "text/calendar")
    put(client, WORK, {"kind": "feed", "url": feed.url} if kind == "feed" else HALF_HOURLY)

    sync_due()

    work = get_work_calendar(client)
    assert (work["state"], work["busy_count"] // 1000) == ("ok", 19)
    assert is_blocked(client, 402)


def test_whole_window_is_tried_again_after_a_week(client, feed):
    feed.behave = respond_with(HALF_HOURLY, "200 OK", "text/calendar")
    put(client, WORK, {"kind": "feed", "url": feed.url})
    sync_due()
    feed.behave = respond_with(calendar(), "200 OK", "text/calendar")

    for days, is_short in ((6, True), (8, False)):
        with later(days=days):
            sync_due()
            assert [is_blocked(client, ahead) for ahead in (390, 402)] == [False, is_short]


def test_caldav_calendar_that_is_too_large_for_732_days_is_read_for_400(client, nextcloud):
    serve_events(nextcloud, "team", HALF_HOURLY)

    add_account(client, nextcloud)

    work = get_work_calendar(client)
    assert (work["state"], work["missing"], work["busy_count"] // 1000) == ("ok", [], 19)
    assert is_blocked(client, 402)


@pytest.mark.extended
@pytest.mark.long
def test_caldav_server_that_times_out_for_732_days_is_read_for_400(client, nextcloud):
    fail_for_second_year(nextcloud, "team", nextcloud.hang)

    add_account(client, nextcloud)

    work = get_work_calendar(client)
    assert (work["state"], work["missing"]) == ("ok", [])
    assert [is_blocked(client, days) for days in (390, 402)] == [False, True]


@pytest.mark.parametrize("names", [["team"], ["work", "team"]], ids=["one calendar", "all calendars"])
@pytest.mark.parametrize(
    "failure", [close_connection, BEYOND_MAX_DATE, MAX_DATE_CONFLICT], ids=["broken off", "403", "409"]
)
def test_caldav_query_that_fails_costs_only_the_second_year_for_some_hours(client, nextcloud, names, failure):
    working = dict(nextcloud.routes)
    for name in names:
        fail_for_second_year(nextcloud, name, failure)

    add_account(client, nextcloud)

    work = get_work_calendar(client)
    assert (work["state"], work["missing"]) == ("ok", [])
    assert [is_blocked(client, days) for days in (390, 402)] == [False, True]
    nextcloud.routes = working
    with later(hours=7):
        sync_due()
        assert not is_blocked(client, 402)


def test_caldav_calendar_that_is_denied_for_any_period_does_not_cost_the_second_year(client, nextcloud):
    add_account(client, nextcloud)
    covers = get_work_calendar(client)["covers"]
    working = dict(nextcloud.routes)
    changed = [dav.response(f"{HOME}{name}/", dav.calendar(version="v2")) for name in ("work", "team")]
    nextcloud.routes[f"PROPFIND {HOME}"] = dav.multistatus(*changed)
    nextcloud.routes[f"REPORT {HOME}team/"] = respond_with(b"", "403 Forbidden")

    sync_again(client)
    sync_due()

    work = get_work_calendar(client)
    assert [missing["reason"] for missing in work["missing"]] == ["127.0.0.1 denies access to this address."]
    assert work["covers"] == covers
    nextcloud.routes = working
    sync_again(client)
    assert not is_blocked(client, 500)


def test_caldav_server_that_allows_not_even_400_days_is_reported(client, nextcloud):
    nextcloud.routes[f"REPORT {HOME}team/"] = BEYOND_MAX_DATE

    add_account(client, nextcloud)

    [missing] = get_work_calendar(client)["missing"]
    assert missing["reason"] == "127.0.0.1 does not let W2Meet read this calendar."


def test_outage_of_a_caldav_server_does_not_cost_the_second_year(client, nextcloud):
    add_account(client, nextcloud)
    working, nextcloud.behave = nextcloud.behave, close_connection
    sync_again(client)
    assert get_work_calendar(client)["state"] == "failing"

    nextcloud.behave = working
    sync_again(client)

    assert not is_blocked(client, 402)


@pytest.mark.parametrize("has_key", [False, True], ids=["before the upgrade", "after a rollback"])
def test_calendar_that_release_2_0_has_synced_counts_as_read_for_400_days(client, feed, has_key):
    put(client, WORK, {"kind": "feed", "url": feed.url})
    sync_due()
    redis = django_redis.get_redis_connection()
    record = json.loads(redis.hget(keys.calendars(ANN), "work"))
    record |= {"as_of": record["as_of"] - 1, "busy": pack([]), "digest": "of 400 days"}
    if not has_key:
        del record["days_ahead"]
    redis.hset(keys.calendars(ANN), "work", json.dumps(record))

    put(client, WORK, {"kind": "feed", "url": feed.url})
    assert [is_blocked(client, days) for days in (390, 402)] == [False, True]

    sync_due()
    assert not is_blocked(client, 402)


@pytest.mark.parametrize(("name", "full_requests"), [("google", 13), ("microsoft", 2)])
def test_account_fetches_the_second_year_once_a_day(client, request, name, full_requests):
    provider = request.getfixturevalue(name)
    connect(client, provider)

    assert count_requests_of_a_sync(client, provider) == 1
    assert (busy(client), is_blocked(client, 722)) == (NEAR_AND_FAR, False)

    provider.busy, provider.events = {"primary": []}, []
    sync_again(client)
    assert busy(client) == NEAR_AND_FAR[1:]
    with later(hours=25):
        assert (count_requests_of_a_sync(client, provider), busy(client)) == (full_requests, [])


def test_partial_sync_keeps_the_appointments_of_the_second_year(client, microsoft):
    microsoft.add(FAR + HOUR, FAR + 2 * HOUR)
    microsoft.add(NINE + 390 * 24 * HOUR, NINE + 410 * 24 * HOUR)
    connect(client, microsoft)
    _, full = store.get_calendar(ANN, "work")

    sync_again(client)

    _, partial = store.get_calendar(ANN, "work")
    assert len(full.get_appointments(full.busy)) == 4
    assert (partial.busy, partial.get_appointments(partial.busy)) == (full.busy, full.get_appointments(full.busy))


def test_changed_option_applies_to_the_second_year_at_once(client, microsoft):
    put(client, WORK, connect(client, microsoft) | {"tentative": "free"})

    sync_due()

    assert busy(client) == NEAR_AND_FAR[:1]


@pytest.mark.parametrize(("name", "first_requests"), [("google", 7), ("microsoft", 1)])
def test_error_in_the_second_year_costs_only_that_year_for_some_hours(client, request, name, first_requests):
    provider = request.getfixturevalue(name)
    provider.next[provider.api_path] = [*[None] * first_requests, UNAVAILABLE]

    work = connect(client, provider)

    assert (work["state"], work["missing"]) == ("ok", [])
    assert count_requests_of_a_sync(client, provider) == 1
    assert [is_blocked(client, days) for days in (390, 430)] == [False, True]
    with later(hours=7):
        sync_due()
        assert (busy(client), is_blocked(client, 430)) == (NEAR_AND_FAR, False)


def fail_google_beyond(google, days, calendar_id, reason):
    """Report an error for one calendar in each query that reaches beyond these days."""
    behave = google.behave

    def fail_or_behave(connection):
        is_query = google.paths[-1] == google.api_path
        if is_query and datetime.fromisoformat(google.received[-1].json["timeMax"]) > NINE + days * 24 * HOUR:
            google.errors[calendar_id] = reason
        behave(connection)
        google.errors.pop(calendar_id, None)

    google.behave = fail_or_behave


@pytest.mark.parametrize("reason", ["internalError", "notFound"])
@pytest.mark.parametrize("days", [403, 500])
def test_error_of_a_google_calendar_in_the_second_year_only_ends_the_window(client, google, days, reason):
    working = google.behave
    fail_google_beyond(google, days, "primary", reason)

    work = connect(client, google)

    assert (work["state"], work["missing"]) == ("ok", [])
    assert [is_blocked(client, ahead) for ahead in (390, days + 10)] == [False, True]
    assert count_requests_of_a_sync(client, google) == 1
    google.behave = working
    with later(hours=7):
        sync_due()
        assert (busy(client), is_blocked(client, 722)) == (NEAR_AND_FAR, False)


def test_error_of_a_google_calendar_in_the_first_year_is_reported(client, google):
    fail_google_beyond(google, 380, "primary", "internalError")

    assert len(connect(client, google)["missing"]) == 1


def test_invalid_response_of_google_in_the_second_year_only_ends_the_window(client, google):
    google.next[google.api_path] = [*[None] * 7, respond_with({"calendars": []})]

    work = connect(client, google)

    assert (work["state"], work["missing"]) == ("ok", [])
    assert [is_blocked(client, days) for days in (390, 430)] == [False, True]


def test_google_holidays_do_not_end_the_window(client, google):
    connect(client, google, calendars=["primary", "en.german#holiday@group.v.calendar.google.com"])

    assert (busy(client), is_blocked(client, 722)) == (NEAR_AND_FAR, False)
