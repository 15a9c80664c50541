"""Provider errors: each documented error occurs once, in the middle of a sync.

During the error, an availability query reports the incomplete calendar. Afterwards, all busy times are restored without
reconnecting.
"""

import json
import socket
from base64 import b64decode, b64encode
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from datetime import datetime, timedelta
from ipaddress import ip_network
from typing import Any

import django_redis
import pytest
import time_machine
from django.test import Client
from rest_framework.test import APIClient

from common.domain.intervals import FOREVER
from tests.support.api.stub_server import Behavior, StubServer, close_connection, in_sequence, respond_with
from tests.support.calendars.calendar_api import (
    HOUR,
    NINE,
    WORK,
    busy,
    calendar,
    connect,
    event,
    get_warnings,
    get_work_calendar,
    interval,
    put,
    sync_again,
    sync_due,
)
from tests.support.calendars.calendar_providers import PASSWORD, USERNAME, CalDAVProvider, link, multistatus, response
from tests.support.calendars.calendar_providers import calendar as properties
from tests.support.calendars.oauth_calendars import Google, Microsoft, respond_with_error
from user_service.contrib.calendars import store
from user_service.store import keys

TEAM = "team@group.example"
RETRY = "Retry-After: 2.128"


@pytest.fixture(autouse=True)
def _settings(settings: Any, oauth_settings: None) -> None:
    settings.CALENDAR_PRIVATE_NETWORKS = [ip_network("127.0.0.1/32")]


@pytest.fixture
def google(settings: Any) -> Iterator[Google]:
    with Google() as started:
        settings.GOOGLE_URL = started.url
        started.busy = {"primary": [(NINE, NINE + HOUR)], TEAM: [(NINE + 2 * HOUR, NINE + 3 * HOUR)]}
        yield started


@pytest.fixture
def microsoft(settings: Any) -> Iterator[Microsoft]:
    with Microsoft() as started:
        settings.MICROSOFT_URL = started.url
        started.add(NINE, NINE + HOUR)
        started.add(NINE + 2 * HOUR, NINE + 3 * HOUR, calendar="team")
        yield started


def fail_and_recover(client: APIClient, warnings: set[str]) -> dict[str, Any]:
    """Sync Ann's calendar with the error that the test has injected, then again. Return it as it was in between."""
    before = busy(client)
    during = sync_again(client)
    assert get_warnings(client) == warnings, during
    assert busy(client) == before
    assert during["next_read"], during

    after = sync_again(client)

    assert (after["state"], after["reason"], after["missing"], busy(client)) == ("ok", "", [], before), during
    assert get_warnings(client) == set()
    return during


# https://developers.google.com/workspace/calendar/api/guides/errors, and the errors of all Google APIs
GOOGLE_ERRORS = {
    "400 Bad Request": ["timeRangeEmpty"],
    "401 Unauthorized": ["authError"],
    "403 Forbidden": [
        "userRateLimitExceeded",
        "rateLimitExceeded",
        "quotaExceeded",
        "forbiddenForNonOrganizer",
        "accessNotConfigured",
        "insufficientPermissions",
    ],
    "404 Not Found": ["notFound"],
    "409 Conflict": ["duplicate"],
    "410 Gone": ["deleted"],
    "412 Precondition Failed": ["conditionNotMet"],
    "429 Too Many Requests": ["rateLimitExceeded"],
    "500 Internal Server Error": ["backendError"],
    "503 Service Unavailable": ["backendError"],
    "200 OK": ["backendError"],
}
# https://learn.microsoft.com/graph/errors and /graph/throttling
MICROSOFT_ERRORS = {
    "400 Bad Request": "invalidRequest",
    "401 Unauthorized": "unauthenticated",
    "402 Payment Required": "paymentRequired",
    "403 Forbidden": "accessDenied",
    "404 Not Found": "ErrorItemNotFound",
    "406 Not Acceptable": "notSupported",
    "409 Conflict": "resourceModified",
    "410 Gone": "itemNotFound",
    "412 Precondition Failed": "ErrorIrresolvableConflict",
    "423 Locked": "notAllowed",
    "429 Too Many Requests": "TooManyRequests",
    "500 Internal Server Error": "generalException",
    "501 Not Implemented": "notSupported",
    "503 Service Unavailable": "serviceNotAvailable",
    "504 Gateway Timeout": "serviceNotAvailable",
    "507 Insufficient Storage": "quotaLimitReached",
    "509 Bandwidth Limit Exceeded": "activityLimitReached",
    "200 OK": "generalException",
}
# RFC 6749, section 5.2, and https://learn.microsoft.com/entra/identity-platform/v2-oauth2-auth-code-flow
TOKEN_ERRORS = [
    "invalid_request",
    "invalid_client",
    "invalid_grant",
    "unauthorized_client",
    "unsupported_grant_type",
    "invalid_scope",
    "invalid_resource",
    "interaction_required",
    "consent_required",
    "temporarily_unavailable",
]


@pytest.mark.long
def test_google_error_is_reported_and_recovers(client: APIClient, google: Google) -> None:
    connect(client, google)
    for status, reasons in GOOGLE_ERRORS.items():
        for reason in reasons:
            error = {"code": int(status[:3]) if status != "200 OK" else 500, "errors": [{"reason": reason}]}
            google.next[google.api_path] = [respond_with_error(status, error, RETRY)]

            # A new access token is enough after a 401.
            during = fail_and_recover(client, {"stale"} if status[:3] != "401" else set())

            assert ("operator" in during["reason"]) == (reason in ("timeRangeEmpty", "accessNotConfigured"))
            assert (during["state"] == "refused") == (reason == "insufficientPermissions")


@pytest.mark.long
def test_error_of_one_of_several_google_calendars(client: APIClient, google: Google) -> None:
    """The error comes with the status 200."""
    connect(client, google, calendars=["primary", TEAM])
    hours = [{"start": f"{NINE:%Y-%m-%dT%H:%M:%SZ}", "end": f"{NINE + HOUR:%Y-%m-%dT%H:%M:%SZ}"}]
    for reason in ("notFound", "internalError", "groupTooBig", "tooManyCalendarsRequested", "new"):
        exc_info = {"errors": [{"domain": "global", "reason": reason}], "busy": []}
        google.next[google.api_path] = [respond_with({"calendars": {"primary": {"busy": hours}, TEAM: exc_info}})]

        during = fail_and_recover(client, {"partial"})

        assert (during["state"], [item["name"] for item in during["missing"]]) == ("ok", [TEAM])


def test_error_in_a_later_google_query_keeps_the_next_weeks(client: APIClient, google: Google) -> None:
    google.next[google.api_path] = [None, respond_with_error("503 Service Unavailable", {"code": 503})]
    far = NINE + timedelta(days=100)
    google.busy["primary"].append((far, far + HOUR))

    work = connect(client, google)

    assert (work["state"], busy(client)) == ("ok", [interval(0, 1)])
    assert work["covers"]["end"] < f"{far:%Y-%m-%d}"
    assert sync_again(client)["covers"]["end"] > f"{far:%Y-%m-%d}"
    assert busy(client) == [interval(0, 1), interval(2400, 2401)]


def test_google_calendar_that_failed_in_a_later_query_is_fetched_again(client: APIClient, google: Google) -> None:
    far = NINE + timedelta(days=200)
    google.busy[TEAM].append((far, far + HOUR))
    failed = {"errors": [{"domain": "global", "reason": "internalError"}], "busy": []}
    fourth_response = respond_with({"calendars": {"primary": {"busy": []}, TEAM: failed}})
    google.next[google.api_path] = [None, None, None, fourth_response]
    work = connect(client, google, calendars=["primary", TEAM])
    assert [item["name"] for item in work["missing"]] == [TEAM]

    assert sync_again(client)["missing"] == []

    assert busy(client) == [interval(0, 1), interval(2, 3), interval(4800, 4801)]


def test_refresh_completes_a_google_sync_that_was_cut_after_a_new_selection(client: APIClient, google: Google) -> None:
    far = NINE + timedelta(days=200)
    google.busy[TEAM].append((far, far + HOUR))
    connect(client, google)
    google.next[google.api_path] = [None, respond_with_error("503 Service Unavailable", {"code": 503})]
    put(client, WORK, {"kind": "google", "calendars": ["primary", TEAM]})
    sync_due()
    assert get_work_calendar(client)["covers"]["end"] < f"{far:%Y-%m-%d}"

    assert sync_again(client)["covers"]["end"] > f"{far:%Y-%m-%d}"

    assert interval(4800, 4801) in busy(client)


def test_every_google_sync_is_full_while_a_calendar_stays_missing(client: APIClient, google: Google) -> None:
    def count_queries_of_a_sync() -> int:
        google.received.clear()
        sync_again(client)
        return google.paths.count(google.api_path)

    google.errors[TEAM] = "notFound"
    connect(client, google, calendars=["primary", TEAM])
    assert [count_queries_of_a_sync() for _ in range(2)] == [7, 7]

    put(client, WORK, {"kind": "google", "calendars": ["primary"]})

    assert [count_queries_of_a_sync() for _ in range(2)] == [13, 1]


@pytest.mark.long
def test_microsoft_error_is_reported_and_recovers(client: APIClient, microsoft: Microsoft) -> None:
    connect(client, microsoft, calendars=["primary", "team"])
    for status, code in MICROSOFT_ERRORS.items():
        microsoft.next[microsoft.calendar_view_path("team")] = [
            respond_with_error(status, {"code": code, "message": "So it is."}, RETRY)
        ]

        during = fail_and_recover(client, {"partial"} if status[:3] != "401" else set())

        assert during["state"] == "ok"
        assert [item["name"] for item in during["missing"]] == (["team"] if status[:3] != "401" else [])


def test_error_in_the_middle_of_a_microsoft_calendar(client: APIClient, microsoft: Microsoft) -> None:
    """The first page alone would show too few busy times."""
    for number in range(1200):
        microsoft.add(NINE + (10 + number) * HOUR, NINE + (10.5 + number) * HOUR)
    connect(client, microsoft)
    assert len(busy(client)) == 1201
    microsoft.next[microsoft.api_path.replace("View", "view")] = [close_connection]

    fail_and_recover(client, {"stale"})


@pytest.mark.long
@pytest.mark.parametrize("kind", ["google", "microsoft"])
def test_token_endpoint_error_is_reported_and_recovers(
    client: APIClient, request: pytest.FixtureRequest, kind: str
) -> None:
    provider = request.getfixturevalue(kind)
    connect(client, provider)
    requires_user_action = ("invalid_grant", "interaction_required", "consent_required")
    for status, errors in {"400 Bad Request": TOKEN_ERRORS, "503 Service Unavailable": ["server_error"]}.items():
        for error in errors:
            provider.expire_access_tokens()
            provider.next[provider.token_path] = [respond_with_error(status, error, RETRY)]

            during = fail_and_recover(client, {"stale"})

            assert during["state"] == ("refused" if error in requires_user_action else "failing")


@pytest.mark.parametrize("kind", ["google", "microsoft"])
def test_401_with_a_new_token_requires_user_action(
    client: APIClient, request: pytest.FixtureRequest, kind: str
) -> None:
    provider = request.getfixturevalue(kind)
    connect(client, provider)
    provider.next[provider.api_path] = 2 * [
        respond_with_error("401 Unauthorized", {"code": "InvalidAuthenticationToken"})
    ]

    during = fail_and_recover(client, {"stale"})

    assert (during["state"], "Connect it again." in during["reason"]) == ("refused", True)


def test_new_refresh_token_survives_a_failed_sync(client: APIClient, microsoft: Microsoft) -> None:
    """The old token may be revoked by then (RFC 6749, section 6)."""
    connect(client, microsoft)
    microsoft.expire_access_tokens()
    microsoft.next[microsoft.api_path] = [None, close_connection]
    sync_again(client)
    newest = list(microsoft.grants)[-1]
    microsoft.grants = {newest: microsoft.grants[newest]}
    microsoft.expire_access_tokens()

    assert sync_again(client)["state"] == "ok"


def test_past_busy_time_of_an_account_is_dropped(client: APIClient, google: Google) -> None:
    connect(client, google)
    with time_machine.travel(NINE + timedelta(days=3), tick=False):
        assert sync_again(client)["busy_count"] == 0


@pytest.mark.long
def test_google_calendar_costs_under_150_requests_a_day(client: APIClient, google: Google) -> None:
    connect(client, google, calendars=["primary", TEAM])
    midnight = NINE.replace(hour=0)
    with time_machine.travel(midnight, tick=False) as clock:
        client.post(f"{WORK}/refresh")
        google.received.clear()
        while (due := datetime.fromisoformat(get_work_calendar(client)["next_read"])) < midnight + timedelta(days=1):
            clock.move_to(due)
            sync_due()

    assert google.paths.count(google.api_path) > 85  # the next weeks are synced every 15 minutes
    assert len(google.received) < 150


class DAV(CalDAVProvider):
    """A CalDAV account with the calendars `work` and `team`. Tests change its responses in `routes`."""

    def __init__(self) -> None:
        super().__init__()
        self.listed = {name: response(f"/ann/{name}/", properties(displayname(name))) for name in ("work", "team")}
        self.routes = {
            "PROPFIND /": multistatus(response("/", link("C:calendar-home-set", "/ann/"))),
            "PROPFIND /ann/": self._list,
            "REPORT /ann/work/": events(event(0, 1)),
            "REPORT /ann/team/": events(event(2, 3), event(4, 5)),
        }

    def _list(self, connection: socket.socket) -> None:
        multistatus(*self.listed.values())(connection)


def displayname(name: str) -> str:
    return f"<displayname>{name.title()}</displayname>"


def events(*stored: list[str], broken: str = "") -> Behavior:
    """Return one resource for each event, and one more with this status."""
    texts = [calendar(item).decode() for item in stored]
    data = [response(f"/ann/{n}.ics", f"<C:calendar-data>{text}</C:calendar-data>") for n, text in enumerate(texts)]
    return multistatus(
        *data, *([f"<response><href>/ann/x.ics</href><status>{broken}</status></response>"] if broken else [])
    )


@pytest.fixture
def dav(client: APIClient) -> Iterator[DAV]:
    """A CalDAV account that Ann has added."""
    with DAV() as started:
        put(client, WORK, {"kind": "caldav", "url": started.url, "username": USERNAME, "password": PASSWORD})
        sync_due()
        assert busy(client) == [interval(0, 1), interval(2, 3), interval(4, 5)]
        yield started


# RFC 9110, section 15; RFC 4918, section 11; RFC 6585
DAV_ERRORS = [400, 401, 403, 404, 405, 406, 409, 410, 412, 415, 423, 424, 429, 500, 501, 502, 503, 504, 507]


@contextmanager
def override_route(dav: DAV, route: str, behavior: Behavior) -> Iterator[None]:
    """Temporarily replace the response to a request."""
    original = dav.routes[route]
    dav.routes[route] = behavior
    yield
    dav.routes[route] = original


@pytest.mark.long
def test_caldav_error_is_reported_and_recovers(client: APIClient, dav: DAV) -> None:
    """Inject each error for one of two changed calendars, and for the whole account."""
    for number, status in enumerate(DAV_ERRORS):
        for name in ("work", "team"):
            dav.listed[name] = response(f"/ann/{name}/", properties(displayname(name), version=f"v{number}"))
        with override_route(dav, "REPORT /ann/team/", respond_with(b"", f"{status} Oops")):
            during = sync_again(client)
            assert (during["state"], [item["name"] for item in during["missing"]]) == ("ok", ["Team"])
            assert get_warnings(client) == {"partial"}
            assert len(busy(client)) == 3
        with override_route(dav, "PROPFIND /ann/", respond_with(b"", f"{status} Oops")):
            during = sync_again(client)
            assert during["state"] == ("refused" if status == 401 else "failing"), during
            assert get_warnings(client) >= {"stale"}
            assert (len(busy(client)), bool(during["next_read"])) == (3, True)

        after = sync_again(client)

        assert (after["state"], after["missing"], len(busy(client)), get_warnings(client)) == ("ok", [], 3, set())


def select_both(client, dav):
    account = {"kind": "caldav", "url": dav.url, "username": USERNAME, "password": PASSWORD}
    put(client, WORK, account | {"calendars": [f"{dav.url}/ann/{name}/" for name in dav.listed]})


FORBIDDEN = respond_with(b"", "403 Forbidden")
LOGIN_PAGE = respond_with(b"<html>", "200 OK", "text/html")
PRINCIPAL = multistatus(response("/", link("current-user-principal", "/ann/")))


@pytest.mark.parametrize("was_synced", [True, False])
@pytest.mark.parametrize(
    ("root", "home", "reason"),
    [
        (FORBIDDEN, FORBIDDEN, "denies access to this address."),
        (None, FORBIDDEN, "denies access to this address."),
        (PRINCIPAL, FORBIDDEN, "denies access to this address."),
        (LOGIN_PAGE, LOGIN_PAGE, "did not answer as a CalDAV server does."),
    ],
    ids=["whole server", "home", "principal", "login page"],
)
def test_selected_calendars_are_not_missing_unless_a_list_has_arrived(client, dav, was_synced, root, home, reason):
    select_both(client, dav)
    if was_synced:
        sync_due()

    with (
        override_route(dav, "PROPFIND /", root or dav.routes["PROPFIND /"]),
        override_route(dav, "PROPFIND /ann/", home),
    ):
        during = sync_again(client)

    assert (during["state"], during["missing"], len(busy(client))) == ("failing", [], 3)
    assert during["reason"].endswith(reason if was_synced or not root else "shows no calendars of this user.")
    assert "deselect it" not in Client().get("/week/ann@example.org/calendars").text
    assert (sync_again(client)["state"], get_warnings(client)) == ("ok", set())


def test_calendars_of_a_moved_home_can_be_chosen(client, dav):
    select_both(client, dav)
    sync_due()
    dav.routes = {
        "PROPFIND /": multistatus(response("/", link("C:calendar-home-set", "/new/"))),
        "PROPFIND /new/": multistatus(response("/new/work/", properties())),
    }

    assert [item["name"] for item in sync_again(client)["missing"]] == ["Work", "Team"]
    assert "/new/work/" in Client().get("/week/ann@example.org/calendars?choose=work").text


def test_account_fails_if_none_of_its_calendars_can_be_parsed(client, dav):
    for name, state, warnings in (("team", "ok", {"partial"}), ("work", "failing", {"stale"})):
        dav.listed[name] = response(f"/ann/{name}/", properties(version="2"))
        dav.routes[f"REPORT /ann/{name}/"] = multistatus(response("/1.ics", "<C:calendar-data>x</C:calendar-data>"))

        assert (sync_again(client)["state"], get_warnings(client), len(busy(client))) == (state, warnings, 3)


def test_calendar_that_a_caldav_server_cannot_describe_is_not_gone(client: APIClient, dav: DAV) -> None:
    original = dav.listed["team"]
    dav.listed["team"] = "<response><href>/ann/team/</href><status>HTTP/1.1 500 Oops</status></response>"
    with override_route(dav, "REPORT /ann/team/", respond_with(b"", "500 Oops")):
        assert [item["name"] for item in sync_again(client)["missing"]] == ["team"]
        assert len(busy(client)) == 3

    del dav.listed["team"]
    assert sync_again(client)["missing"] == []
    assert busy(client) == [interval(0, 1)]
    dav.listed["team"] = original
    sync_again(client)
    assert len(busy(client)) == 3


def test_user_selects_which_caldav_calendars_are_synced(client: APIClient, dav: DAV) -> None:
    page, browser = "/week/ann@example.org/calendars", Client()
    free = "<C:schedule-calendar-transp><C:transparent/></C:schedule-calendar-transp>"
    dav.listed["choir"] = response("/ann/choir/", properties(displayname("choir") + free))
    dav.routes["REPORT /ann/choir/"] = events(event(6, 7))
    assert len(sync_again(client)["missing"] + busy(client)) == 3
    assert 'href="?choose=work#choices"' in browser.get(page).content.decode()
    form = browser.get(f"{page}?choose=work").content.decode()
    assert [f'value="{dav.url}/ann/{item}' in form for item in ('work/" checked> Work', 'choir/"> Choir')] == [True] * 2

    assert browser.post(page, {"choose": "work"}).status_code == 400
    chosen = [f"{dav.url}/ann/{name}/" for name in ("choir", "work")]
    assert browser.post(page, {"choose": "work", "counts": chosen}).status_code == 302
    sync_due()
    assert busy(client) == [interval(0, 1), interval(6, 7)]
    form = browser.get(f"{page}?choose=work").content.decode()
    assert [f'{name}/" checked' in form for name in ("choir", "work", "team")] == [True, True, False]

    body = {"kind": "caldav", "url": dav.url, "username": USERNAME, "password": PASSWORD}
    put(client, WORK, body | {"calendars": [f"{dav.url}/ann/team"]})
    early = browser.get(f"{page}?choose=work")
    assert (early.status_code, "after the next successful sync" in early.content.decode()) == (502, True)
    sync_due()
    assert busy(client) == [interval(2, 3), interval(4, 5)]
    put(client, WORK, body | {"calendars": [f"{dav.url}/ann/gone/"]})
    sync_due()
    assert get_work_calendar(client)["reason"] == "127.0.0.1 shows none of the chosen calendars."
    assert busy(client) == [interval(2, 3), interval(4, 5)]


@pytest.mark.parametrize(
    ("stored", "keeps_selection"),
    [
        ({"password": "revoked"}, True),
        ({}, True),
        ({"username": "lee"}, True),
        ({"calendars": ["/ann/gone/"]}, False),
        ({"calendars": ["http://["]}, False),
    ],
)
def test_account_that_is_entered_again_on_the_page_keeps_its_caldav_selection(client, dav, stored, keeps_selection):
    account = {"url": dav.url, "username": USERNAME, "password": PASSWORD}
    body = {"kind": "caldav", "calendars": [f"{dav.url}/ann/team/"]} | account | stored
    assert put(client, WORK, body).status_code == 202
    sync_due()
    form = {"add": "caldav", "name": "work", "may_replace": "on"} | account | {"url": f"{dav.url}/"}

    assert Client().post("/week/ann@example.org/calendars", form).status_code == 302
    sync_due()

    team = [interval(2, 3), interval(4, 5)]
    assert busy(client) == (team if keeps_selection else [interval(0, 1), *team])


@pytest.mark.parametrize("name", ["work", "new"])
def test_url_of_one_calendar_on_the_page_replaces_the_caldav_selection(client, dav, name):
    page, browser = "/week/ann@example.org/calendars", Client()
    browser.post(page, {"choose": "work", "counts": [f"{dav.url}/ann/team/"]})
    sync_due()
    assert busy(client) == [interval(2, 3), interval(4, 5)]
    dav.routes[f"PROPFIND /ann/{name}/"] = multistatus(response(f"/ann/{name}/", properties(displayname(name))))
    dav.routes[f"REPORT /ann/{name}/"] = events(event(0, 1))
    account = {"url": f"{dav.url}/ann/{name}/", "username": USERNAME, "password": PASSWORD}

    assert browser.post(page, {"add": "caldav", "name": "work", "may_replace": "on"} | account).status_code == 302
    sync_due()

    assert (get_work_calendar(client)["state"], busy(client)) == ("ok", [interval(0, 1)])


def test_account_whose_selected_calendar_is_unlisted_still_takes_one_request(client, dav):
    Client().post(
        "/week/ann@example.org/calendars",
        {"choose": "work", "counts": [f"{dav.url}/ann/{name}/" for name in dav.listed]},
    )
    sync_due()
    del dav.listed["team"]
    dav.received.clear()

    assert [item["name"] for item in sync_again(client)["missing"]] == ["Team"]

    assert dav.requested == ["PROPFIND /ann/"]


def test_calendar_that_fails_after_a_new_password_keeps_its_busy_times(client, dav):
    dav.listed["team"] = response("/ann/team/", properties(displayname("team"), version="2"))
    del dav.routes["REPORT /ann/team/"]
    form = {"change_password": "work", "host": "127.0.0.1", "password": PASSWORD}

    assert Client().post("/week/ann@example.org/calendars", form).status_code == 302
    sync_due()

    assert ([item["name"] for item in get_work_calendar(client)["missing"]], len(busy(client))) == (["Team"], 3)


@pytest.fixture
def series_dav(client):
    """Its time range misses a series of 30 days ago with an RDATE in 10 days. `rdate_query` finds that."""
    series = calendar(event(-720, -719, f"RDATE:{NINE + 240 * HOUR:%Y%m%dT%H%M%SZ}")).decode()
    found = multistatus(response("/ann/work/series.ics", f"<C:calendar-data>{series}</C:calendar-data>"))
    with DAV() as dav:

        def report(connection):
            body = dav.received[-1].body
            behaviors = {b"time-range": events(event(0, 1)), b"RDATE": dav.rdate_query, b"multiget": found}
            next((behave for word, behave in behaviors.items() if word in body), multistatus())(connection)

        del dav.listed["team"]
        dav.rdate_query = dav.working_rdate_query = found
        dav.routes["REPORT /ann/work/"] = report
        put(client, WORK, {"kind": "caldav", "url": dav.url, "username": USERNAME, "password": PASSWORD})
        yield dav


@pytest.mark.parametrize("failure", ["drop", pytest.param("hang", marks=pytest.mark.extended)])
def test_rdate_query_without_a_response_is_reported_and_repeated(client, series_dav, failure):
    series_dav.rdate_query = series_dav.hang if failure == "hang" else close_connection

    during = sync_again(client)

    assert (during["state"], [item["name"] for item in during["missing"]]) == ("ok", ["Work"])
    assert (busy(client), get_warnings(client)) == ([interval(0, 1)], {"partial", "unread"})
    assert ">missing</span>" not in Client().get("/week/ann@example.org/calendars?choose=work").text, "it is not gone"
    series_dav.rdate_query = series_dav.working_rdate_query
    assert sync_again(client)["missing"] == []
    assert (busy(client), get_warnings(client)) == ([interval(0, 1), interval(240, 241)], set())


@pytest.mark.parametrize("status", [403, 501])
def test_rejected_rdate_query_is_neither_reported_nor_repeated(client, series_dav, status):
    series_dav.rdate_query = respond_with(b"", f"{status} Oops")
    sync_due()
    assert (busy(client), get_warnings(client)) == ([interval(0, 1)], set())

    series_dav.rdate_query = series_dav.working_rdate_query
    sync_again(client)

    assert busy(client) == [interval(0, 1)]


@pytest.mark.parametrize("status", [200, 429, 503])
def test_failed_rdate_query_keeps_a_known_series_until_it_succeeds(client, series_dav, status):
    sync_due()
    series_dav.listed["work"] = response("/ann/work/", properties(displayname("work"), version="2"))
    series_dav.rdate_query = respond_with(b"", f"{status} Oops")

    for _ in range(2):
        assert [item["name"] for item in sync_again(client)["missing"]] == ["Work"]
        assert (busy(client), get_warnings(client)) == ([interval(0, 1), interval(240, 241)], {"partial"})

    series_dav.rdate_query = multistatus()  # the series was deleted
    assert (sync_again(client)["missing"], busy(client)) == ([], [interval(0, 1)])


def test_event_that_a_caldav_server_cannot_send_does_not_affect_the_others(client: APIClient, dav: DAV) -> None:
    dav.listed["team"] = response("/ann/team/", properties(displayname("team"), version="2"))
    with override_route(dav, "REPORT /ann/team/", events(event(2, 3), event(6, 7), broken="HTTP/1.1 500 Oops")):
        during = sync_again(client)

    assert (during["state"], during["unread_events"], during["missing"]) == ("ok", 1, [])
    assert busy(client) == [interval(0, 1), interval(2, 3), interval(6, 7)]
    assert get_warnings(client) == {"partial"}


def test_broken_calendar_of_an_account_does_not_affect_the_others(client: APIClient, dav: DAV) -> None:
    dav.listed["team"] = response("/ann/team/", properties(displayname("team"), version="2"))
    with override_route(dav, "REPORT /ann/team/", events(["BEGIN:VEVENT"])):
        for _ in range(2):  # the second sync must not take it for unchanged
            assert [item["name"] for item in sync_again(client)["missing"]] == ["Team"]
        assert len(busy(client)) == 3
    assert sync_again(client)["missing"] == []


@pytest.mark.parametrize("version", ["2", ""], ids=["version", "no-version"])
def test_oversized_calendar_of_an_account_does_not_affect_the_others(client, dav, version):
    for name in ("work", "team"):
        dav.listed[name] = response(f"/ann/{name}/", properties(displayname(name), version=version))
    dav.routes |= {"REPORT /ann/work/": events(event(8, 9)), "REPORT /ann/team/": dav.flood}

    for _ in range(2):  # the second sync starts with the oversized one
        account = sync_again(client)
        assert (account["state"], [item["name"] for item in account["missing"]]) == ("ok", ["Team"])
        assert interval(8, 9) in busy(client)


def test_incomplete_syncs_do_not_delay_the_retry_after_an_outage(client, dav):
    for name in ("work", "team", "sport"):
        dav.listed[name] = response(f"/ann/{name}/", properties(displayname(name), version=""))
    dav.routes |= {"REPORT /ann/team/": dav.flood, "REPORT /ann/sport/": dav.flood}
    account = sync_again(client)

    for is_down in (False, False, False, True):
        if is_down:
            dav.routes["PROPFIND /ann/"] = dav.routes["PROPFIND /"] = respond_with(b"", "503 Oops")
        due = datetime.fromisoformat(account["next_read"])
        with time_machine.travel(due):
            sync_due()
            account = get_work_calendar(client)

    assert account["state"] == "failing"
    assert datetime.fromisoformat(account["next_read"]) - due <= timedelta(minutes=2)


@pytest.mark.long
@pytest.mark.extended
def test_calendar_that_times_out_does_not_affect_the_others(client: APIClient, dav: DAV) -> None:
    dav.listed["team"] = response("/ann/team/", properties(displayname("team"), version="2"))
    with override_route(dav, "REPORT /ann/team/", dav.hang):
        during = sync_again(client)

    assert (during["state"], [item["name"] for item in during["missing"]]) == ("ok", ["Team"])
    assert len(busy(client)) == 3


@pytest.mark.long
@pytest.mark.extended
def test_calendars_that_always_time_out_do_not_starve_others(client: APIClient) -> None:
    with DAV() as dav:
        dav.listed = {name: response(f"/ann/{name}/", properties(displayname(name))) for name in "abc"}
        dav.routes |= {"REPORT /ann/a/": dav.hang, "REPORT /ann/b/": dav.hang, "REPORT /ann/c/": events(event(0, 1))}
        put(client, WORK, {"kind": "caldav", "url": dav.url, "username": USERNAME, "password": PASSWORD})
        # Otherwise, the first timeout would start a sync of the shorter window.
        store.change_calendar("ann@example.org", "work", lambda _, account: replace(account, oversized_until=FOREVER))
        sync_due()
        assert (get_work_calendar(client)["state"], busy(client)) == ("failing", [])
        during = sync_again(client)

    assert (during["state"], {item["name"] for item in during["missing"]}) == ("ok", {"A", "B"})
    read, due = (datetime.fromisoformat(during[name]) for name in ("as_of", "next_read"))
    assert due - read < timedelta(minutes=5), "the rest comes soon"
    assert busy(client) == [interval(0, 1)]


@pytest.mark.long
def test_feed_error_is_reported_and_recovers(client: APIClient) -> None:
    whole = calendar(event(0, 1), event(2, 3))
    original = respond_with(whole, "200 OK", "text/calendar")
    errors = [respond_with(b"", f"{status} Oops") for status in DAV_ERRORS]
    errors += [
        close_connection,
        respond_with(b"<html>Log in", "200 OK", "text/html"),
        respond_with(whole[:-30], "200 OK"),
    ]
    with StubServer() as feed:
        feed.behave = original
        put(client, WORK, {"kind": "feed", "url": feed.url})
        sync_due()
        for exc_info in errors:
            feed.behave = in_sequence(exc_info, original)

            fail_and_recover(client, {"stale"})


FUTURE = {"added_later": [1]}


def add_future_keys_to_sync_state() -> None:
    state = get_sync_state()
    for level in (state, state["notes"], state["notes"].get("state", {})):
        level.update(FUTURE)
    cache = {"kept": "", "progress": b64encode(json.dumps(state).encode()).decode()}
    django_redis.get_redis_connection().hset(keys.sync_cache("ann@example.org"), "work", json.dumps(cache))


def get_sync_state() -> Any:
    cache = django_redis.get_redis_connection().hget(keys.sync_cache("ann@example.org"), "work")
    return json.loads(b64decode(json.loads(cache)["progress"]))


def test_caldav_sync_keeps_unknown_keys_of_its_state(client: APIClient, dav: DAV) -> None:
    add_future_keys_to_sync_state()
    dav.listed["work"] = response("/ann/work/", properties(displayname("work"), version="new"))
    dav.routes["REPORT /ann/work/"] = events(event(6, 7))

    sync_again(client)

    assert interval(6, 7) in busy(client)
    state = get_sync_state()
    assert all(level.items() >= FUTURE.items() for level in (state, state["notes"], state["notes"]["state"]))


def test_full_google_sync_keeps_unknown_keys_of_its_state(client: APIClient, google: Google) -> None:
    connect(client, google)
    add_future_keys_to_sync_state()
    first_due = get_sync_state()["notes"]["far_due"]

    with time_machine.travel(first_due + 60, tick=False):
        assert sync_again(client)["state"] == "ok"

    state = get_sync_state()
    assert state["notes"]["far_due"] > first_due
    assert all(level.items() >= FUTURE.items() for level in (state, state["notes"]))
