"""The calendars API, and the worker that syncs calendars."""

import base64
import json
import socket
import threading
import time
import zlib
from collections.abc import Callable
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import django_redis
import pytest
from django.test import override_settings
from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.api.stub_server import StubServer, close_connection, respond_with
from tests.support.calendars.calendar_api import (
    BUSY,
    CALENDARS,
    NINE,
    WORK,
    busy,
    calendar,
    event,
    format_time,
    interval,
    put,
    sync_due,
)
from tests.support.store.redis_data import unwritable
from tests.support.system.commands import call
from user_service.contrib.calendars import store
from user_service.contrib.calendars.crypto import DECRYPTION_FAILED
from user_service.store import keys


def test_new_user_has_no_calendars(client: APIClient, ann: dict[str, Any]) -> None:
    assert client.get(CALENDARS).json() == {"calendars": []}
    assert client.get(BUSY).json() == {"busy": [], "calendars": []}


@pytest.mark.quick
def test_pushed_busy_time_applies_at_once_and_replaces_the_old(client: APIClient, ann: dict[str, Any]) -> None:
    created = put(client, WORK, {"kind": "busy", "intervals": [interval(2, 3), interval(0, 1), interval(1, 1.5)]})

    assert created.status_code == 201, created.content
    work = created.json()
    assert (work["name"], work["kind"], work["state"], work["busy_count"]) == ("work", "busy", "ok", 2)
    assert work["next_read"] is work["covers"] is None
    assert busy(client) == [interval(0, 1.5), interval(2, 3)]
    assert put(client, WORK, {"kind": "busy", "intervals": [interval(5, 6)]}).status_code == 200
    assert busy(client) == [interval(5, 6)]
    assert client.get(CALENDARS).json()["calendars"] == [client.get(WORK).json()]


def test_busy_time_of_all_calendars_is_merged(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, WORK, {"kind": "busy", "intervals": [interval(0, 2)]})
    put(client, f"{CALENDARS}/choir practice", {"kind": "busy", "intervals": [interval(1, 3)]})

    assert busy(client) == [interval(0, 3)]
    assert client.delete(WORK).status_code == 204
    assert busy(client) == [interval(1, 3)]
    assert_problem(client.delete(WORK), 404, code="unknown-calendar")
    assert_problem(client.get(WORK), 404, code="unknown-calendar")


def test_old_busy_time_stays_until_its_replacement_is_synced(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, WORK, calendar(event(0, 1)))
    sync_due()
    known = client.get(WORK).json()

    put(client, WORK, calendar(event(0, 1))[:-20])
    assert busy(client) == [interval(0, 1)]
    sync_due()
    assert busy(client) == [interval(0, 1)]
    work = client.get(WORK).json()
    assert work["state"] == "refused"
    assert (work["as_of"], work["covers"]) == (known["as_of"], known["covers"])

    put(client, WORK, calendar(event(2, 3)))
    assert busy(client) == [interval(0, 1)]
    sync_due()
    assert busy(client) == [interval(2, 3)]
    put(client, WORK, {"kind": "busy", "intervals": []})
    assert busy(client) == []


def test_busy_time_is_rounded_to_whole_minutes(client: APIClient, ann: dict[str, Any]) -> None:
    start, end = NINE + timedelta(seconds=59), NINE + timedelta(minutes=1, seconds=1)
    put(client, WORK, {"kind": "busy", "intervals": [{"start": start.isoformat(), "end": end.isoformat()}]})

    assert busy(client) == [interval(0, 2 / 60)]


def test_busy_time_is_limited_to_the_requested_window(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, WORK, {"kind": "busy", "intervals": [interval(0, 3), interval(5, 6)]})

    response = client.get(BUSY, {"start": format_time(1), "end": format_time(2)})
    assert response.json()["busy"] == [interval(1, 2)]
    ics = client.get(BUSY, {"start": format_time(0), "end": format_time(4), "format": "ics"})
    assert ics["Content-Type"].startswith("text/calendar")
    start, end = (f"{NINE + timedelta(hours=hours):%Y%m%dT%H%M%SZ}" for hours in (0, 3))
    assert f"FREEBUSY;FBTYPE=BUSY;VALUE=PERIOD:{start}/{end}\r\n" in ics.content.decode()


def test_pushed_days_begin_at_midnight_of_the_user(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, WORK, {"kind": "busy", "intervals": [{"start": "2026-12-01", "end": "2026-12-03"}]})

    response = client.get(BUSY, {"start": "2026-11-30", "end": "2026-12-05"})
    assert response.json()["busy"] == [{"start": "2026-11-30T23:00:00Z", "end": "2026-12-02T23:00:00Z"}]


END = {"end": format_time(1)}
BAD: list[tuple[dict[str, Any], tuple[str, str]]] = [
    ({}, ("kind", "required")),
    ({"kind": "exchange"}, ("kind", "invalid_choice")),
    ({"kind": "busy"}, ("intervals", "required")),
    ({"kind": "busy", "intervals": [interval(1, 0)]}, ("intervals[0].end", "invalid_interval")),
    (
        {"kind": "busy", "intervals": [{"start": "2026-12-01", "end": "2026-12-01"}]},
        ("intervals[0].end", "invalid_interval"),
    ),
    ({"kind": "busy", "intervals": [interval(0, 1)] * 5001}, ("intervals", "max_length")),
    ({"kind": "busy", "intervals": [], "url": "https://example.org"}, ("url", "unknown")),
    ({"kind": "busy", "intervals": [], "tentative": "maybe"}, ("tentative", "invalid_choice")),
    ({"kind": "feed"}, ("url", "required")),
    ({"kind": "feed", "url": "https://example.org", "intervals": []}, ("intervals", "unknown")),
    ({"kind": "feed", "url": "x" * 2001}, ("url", "max_length")),
    ({"kind": "feed", "url": "ftp://example.org/a.ics"}, ("url", "invalid_url")),
    ({"kind": "feed", "url": "https://[1/a.ics"}, ("url", "invalid_url")),
    ({"kind": "feed", "url": "calendar.ics"}, ("url", "invalid_url")),
    ({"kind": "caldav", "url": "https://example.org", "username": "ann"}, ("password", "required")),
    ({"kind": "busy", "intervals": [], "owner": "ann@icloud.example"}, ("owner", "unknown")),
    ({"kind": "feed", "url": "https://example.org", "owner": "ann"}, ("owner", "invalid")),
]


@pytest.mark.parametrize(("body", "error"), BAD)
def test_invalid_input_creates_no_calendar(
    client: APIClient, ann: dict[str, Any], body: dict[str, Any], error: tuple[str, str]
) -> None:
    assert get_field_errors(put(client, WORK, body)) == [error]
    assert client.get(CALENDARS).json() == {"calendars": []}


@pytest.mark.parametrize("name", ["_work", " work", "a%0Ab", "x" * 65, "%2e%2e", "a;b"])
def test_invalid_name_is_rejected(client: APIClient, ann: dict[str, Any], name: str) -> None:
    rejected = put(client, f"{CALENDARS}/{name}", {"kind": "busy", "intervals": []})

    assert rejected.status_code in (400, 404), rejected.content
    assert client.get(CALENDARS).json() == {"calendars": []}


@pytest.mark.parametrize("name", ["Büro", "Privé", "École 2"])
def test_names_may_have_accents(client: APIClient, ann: dict[str, Any], name: str) -> None:
    path = f"{CALENDARS}/{name}"

    assert put(client, path, {"kind": "busy", "intervals": []}).status_code == 201
    assert client.get(path).json()["name"] == name
    assert client.delete(path).status_code == 204
    assert client.get(CALENDARS).json() == {"calendars": []}


def test_user_has_at_most_twenty_calendars(client: APIClient, ann: dict[str, Any]) -> None:
    body = {"kind": "busy", "intervals": []}
    for number in range(20):
        assert put(client, f"{CALENDARS}/c{number}", body).status_code == 201

    assert_problem(put(client, WORK, body), 409, code="too-many-calendars")
    assert put(client, f"{CALENDARS}/c7", body).status_code == 200


def test_user_above_the_limit_can_still_replace_and_delete_calendars(
    client: APIClient, ann: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    body = {"kind": "busy", "intervals": []}
    for number in range(4):
        assert put(client, f"{CALENDARS}/c{number}", body).status_code == 201
    monkeypatch.setattr(store, "MAX_CALENDARS", 2)

    assert put(client, f"{CALENDARS}/c0", body).status_code == 200
    assert_problem(put(client, WORK, body), 409, code="too-many-calendars")
    assert client.delete(f"{CALENDARS}/c0").status_code == 204


def test_busy_time_does_not_change_the_etag_of_a_user(client: APIClient, ann: dict[str, Any]) -> None:
    tag = client.get("/users/ann@example.org")["ETag"]
    put(client, WORK, {"kind": "busy", "intervals": [interval(0, 1)]})

    assert (
        client.patch("/users/ann@example.org", {"name": "Anna"}, format="json", headers={"If-Match": tag}).status_code
        == 200
    )
    assert busy(client) == [interval(0, 1)]


def test_deleting_a_user_deletes_their_calendars(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, WORK, calendar(event(0, 1)))
    client.delete("/users/ann@example.org")
    sync_due()

    assert not [key for key in django_redis.get_redis_connection().scan_iter() if b"calendar" in key]


def test_uploaded_calendar_is_synced_and_no_title_is_kept(client: APIClient, ann: dict[str, Any]) -> None:
    waiting = put(client, WORK, calendar(event(0, 1), event(2, 3, "TRANSP:TRANSPARENT"), event(4, 5)))
    assert (waiting.status_code, waiting.json()["state"]) == (202, "waiting")
    assert busy(client) == []

    sync_due()

    work = client.get(WORK).json()
    assert (work["state"], work["kind"], work["busy_count"], work["unread_events"]) == ("ok", "upload", 2, 0)
    assert work["as_of"] is not None
    assert work["covers"]["start"] < format_time(0) < work["covers"]["end"]
    assert busy(client) == [interval(0, 1), interval(4, 5)]
    redis = django_redis.get_redis_connection()
    sync_cache = json.loads(redis.hget(keys.sync_cache("ann@example.org"), "work"))
    assert b"Secret" not in zlib.decompress(base64.b64decode(sync_cache["kept"]))
    assert b"kept" not in redis.hget(keys.calendars("ann@example.org"), "work")


def test_upload_can_be_sent_back_after_an_email_change(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, WORK, calendar(event(0, 1)))
    call("change_email", "ann@example.org", "ann@example.com")
    path = WORK.replace("example.org", "example.com")
    work = client.get(path).json()
    assert work["owner"] == "ann@example.org"

    response = put(client, path, work)

    assert (response.status_code, response.json()) == (200, work)
    changed = put(client, path, work | {"owner": "bob@example.org"})
    assert_problem(changed, 400, "owner: This cannot be changed for an uploaded file.")


def test_upload_of_another_file_is_rejected_at_once(client: APIClient, ann: dict[str, Any]) -> None:
    assert_problem(put(client, WORK, b"This is no calendar."), 400, "This is not a calendar")
    assert client.get(CALENDARS).json() == {"calendars": []}


def test_broken_calendar_file_is_rejected_with_a_reason(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, WORK, b"\xef\xbb\xbfbegin:vcalendar\r\nEND:VEVENT\r\n")
    sync_due()

    work = client.get(WORK).json()
    assert (work["state"], work["next_read"]) == ("refused", None)
    assert work["reason"]


def test_refresh_does_not_queue_a_discarded_file(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, WORK, b"BEGIN:VCALENDAR\r\nEND:VEVENT\r\n")
    sync_due()

    work = client.post(f"{WORK}/refresh").json()

    assert (work["state"], work["next_read"]) == ("refused", None)


@pytest.mark.usefixtures("calendar_keys")
def test_feed_is_synced_and_keeps_its_busy_time_while_it_fails(client: APIClient, ann: dict[str, Any]) -> None:
    with StubServer() as server:
        server.behave = respond_with(calendar(event(0, 1)), "200 OK", "text/calendar", 'ETag: "1"')
        created = put(client, WORK, {"kind": "feed", "url": f"{server.url}/secret/ann.ics"})
        assert created.status_code == 202, created.content
        assert created.json()["host"] == "127.0.0.1"
        sync_due()
        assert busy(client) == [interval(0, 1)]
        work = client.get(WORK).json()
        assert work["state"] == "ok"
        assert work["next_read"] > work["as_of"]

        server.behave = respond_with(b"", "304 Not Modified")
        client.post(f"{WORK}/refresh")
        sync_due()
        assert server.received[-1].headers["If-None-Match"] == '"1"'
        assert busy(client) == [interval(0, 1)]

        server.behave = close_connection
        assert client.post(f"{WORK}/refresh").status_code == 202
        sync_due()
        work = client.get(WORK).json()
        assert (work["state"], bool(work["reason"]), work["busy_count"]) == ("failing", True, 1)
        assert busy(client) == [interval(0, 1)]

        server.behave = respond_with(b"", "410 Gone")
        client.post(f"{WORK}/refresh")
        sync_due()
        assert client.get(WORK).json()["state"] == "refused"
    assert "secret" not in client.get(CALENDARS).content.decode()


@pytest.mark.usefixtures("calendar_keys")
def test_secret_is_encrypted_and_bound_to_its_user(client: APIClient, ann: dict[str, Any]) -> None:
    with StubServer() as server:
        put(client, WORK, {"kind": "feed", "url": f"{server.url}/private-token"})
        redis = django_redis.get_redis_connection()
        stored = redis.hget(keys.calendars("ann@example.org"), "work")
        assert b"private-token" not in stored

        client.delete("/users/ann@example.org")
        client.post("/users", {"email": "ann@example.org", "name": "Another"}, format="json")
        redis.hset(keys.calendars("ann@example.org"), "work", stored)  # as if restored from a backup
        client.post(f"{WORK}/refresh")
        sync_due()

        assert client.get(WORK).json()["reason"] == DECRYPTION_FAILED
        assert not server.received


def test_feed_needs_a_key(client: APIClient, ann: dict[str, Any]) -> None:
    rejected = put(client, WORK, {"kind": "feed", "url": "https://calendar.example.org/a.ics"})

    assert_problem(rejected, 503, code="no-calendar-keys")
    assert client.get(CALENDARS).json() == {"calendars": []}


@pytest.mark.usefixtures("calendar_keys", "ann")
def test_many_calendars_of_one_user_do_not_delay_those_of_others(client: APIClient) -> None:
    others = ["bob@example.org", "cyd@example.org"]
    with StubServer() as server, override_settings(CALENDAR_READERS=1):
        server.behave = close_connection
        for number in range(5):
            put(client, f"{CALENDARS}/{number}", {"kind": "feed", "url": f"{server.url}/ann"})
        for email in others:
            client.post("/users", {"email": email, "name": email}, format="json")
            put(client, f"/users/{email}/calendars/work", {"kind": "feed", "url": f"{server.url}/{email}"})

        sync_due()

        requested = [received.line.split()[1] for received in server.received]
    assert requested.count("/ann") == 5
    assert all(requested.index(f"/{email}") <= len(others) for email in others), requested


@pytest.mark.usefixtures("calendar_keys", "ann")
def test_calendars_are_synced_in_parallel(client: APIClient) -> None:
    all_requests = threading.Barrier(4)
    response = respond_with(calendar(event(0, 1)), "200 OK", "text/calendar")

    def respond_concurrently(connection: socket.socket) -> None:
        all_requests.wait(30)
        response(connection)

    with StubServer() as server:
        server.behave = respond_concurrently
        for number in range(4):
            put(client, f"{CALENDARS}/{number}", {"kind": "feed", "url": server.url})

        sync_due()

    assert {item["state"] for item in client.get(CALENDARS).json()["calendars"]} == {"ok"}


@pytest.mark.usefixtures("calendar_keys")
def test_failing_feed_is_not_fetched_before_its_retry_after(client: APIClient, ann: dict[str, Any]) -> None:
    with StubServer() as server:
        server.behave = respond_with(b"", "503 Service Unavailable", "text/plain", "Retry-After: 7200")
        put(client, WORK, {"kind": "feed", "url": server.url})
        sync_due()

    work = client.get(WORK).json()
    assert work["state"] == "failing"
    assert datetime.fromisoformat(work["next_read"]) > datetime.now(UTC) + timedelta(minutes=118)


@pytest.mark.usefixtures("calendar_keys")
def test_invitation_declined_under_another_address_is_free(client: APIClient, ann: dict[str, Any]) -> None:
    invitation = event(0, 1, "ORGANIZER:mailto:bob@example.org", "ATTENDEE;PARTSTAT=DECLINED:mailto:ann@icloud.example")
    with StubServer() as server:
        server.behave = respond_with(calendar(invitation), "200 OK", "text/calendar")
        put(client, WORK, {"kind": "feed", "url": server.url})
        sync_due()
        assert busy(client) == [interval(0, 1)]

        work = put(client, WORK, {"kind": "feed", "url": server.url, "owner": "Ann@icloud.example"}).json()
        sync_due()

        assert work["owner"] == "ann@icloud.example"
        assert busy(client) == []

        several = {"kind": "feed", "url": server.url, "owner": "ann@old.example, Ann@icloud.example"}
        assert put(client, WORK, several).json()["owner"] == "ann@old.example,ann@icloud.example"
        sync_due()
        assert busy(client) == []


def test_dates_begin_at_midnight_in_the_time_zone_of_the_user(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, WORK, {"kind": "busy", "intervals": [{"start": "2030-01-01T00:00:00Z", "end": "2030-01-09T00:00:00Z"}]})

    days = {"start": "2030-01-07", "end": "2030-01-08"}
    assert client.get(BUSY, days).json()["busy"] == [{"start": "2030-01-06T23:00:00Z", "end": "2030-01-07T23:00:00Z"}]
    assert get_field_errors(client.get(BUSY, {"start": "2030-01-08", "end": "2030-01-08"})) == [
        ("end", "invalid_window")
    ]


@pytest.mark.usefixtures("calendar_keys")
def test_private_address_is_rejected(client: APIClient, ann: dict[str, Any]) -> None:
    with override_settings(CALENDAR_PRIVATE_NETWORKS=[]), StubServer() as server:
        put(client, WORK, {"kind": "feed", "url": server.url})
        sync_due()

        work = client.get(WORK).json()
        assert (work["state"], work["reason"]) == ("refused", "Its address leads to a network that is not public.")
        assert server.received == []


def test_expired_claim_passes_to_another_worker(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, WORK, calendar(event(0, 1)))
    now = int(time.time()) + 60
    first = store.claim_due(now, 60, "a reader that dies")
    assert first is not None

    assert store.claim_due(now, 60, "another") is None
    second = store.claim_due(now + 61, 60, "another")

    assert second == first._replace(token="another")
    assert second is not None

    def save_result(claim: store.Claim) -> str:
        store.change_calendar("ann@example.org", "work", lambda user, before: replace(before, host=claim.token), claim)
        return store.get_user_calendars("ann@example.org")[1]["work"].host

    assert [save_result(first), save_result(second)] == ["", "another"]  # the first claim has expired


def test_calendar_of_a_later_version_is_not_synced(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, WORK, calendar(event(0, 1)))
    store.change_calendar("ann@example.org", "work", lambda user, before: replace(before, kind="from the future"))

    sync_due()

    later = store.claim_due(int(time.time()) + 3600, 60, "a later version")
    assert later is not None
    assert later.name == "work"


def test_result_for_a_replaced_calendar_is_dropped(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, WORK, calendar(event(0, 1)))
    claim = store.claim_due(int(time.time()) + 60, 60, "slow")
    assert claim is not None
    put(client, WORK, {"kind": "busy", "intervals": [interval(4, 5)]})

    assert store.change_calendar("ann@example.org", "work", lambda user, before: None, claim) is None
    assert busy(client) == [interval(4, 5)]


def test_new_time_zone_cancels_a_running_sync(client: APIClient, ann: dict[str, Any]) -> None:
    put(client, WORK, calendar(event(0, 1)))
    claim = store.claim_due(int(time.time()) + 60, 60, "in the old time zone")
    assert claim is not None

    client.patch("/users/ann@example.org", {"timezone": "Asia/Tokyo"}, format="json")

    store.change_calendar(claim.email, "work", lambda user, before: replace(before, next_sync=None), claim)
    assert store.claim_due(int(time.time()), 60, "in the new time zone") is not None


@pytest.mark.usefixtures("calendar_keys")
@pytest.mark.parametrize("kind", ["busy", "feed"])
def test_changing_an_option_keeps_the_busy_times(client: APIClient, ann: dict[str, Any], kind: str) -> None:
    """No worker runs, so nothing connects to the feed. It has the busy times of the calendar that it has replaced."""
    put(client, WORK, {"kind": "busy", "intervals": [interval(0, 1)]})
    if kind == "feed":
        put(client, WORK, {"kind": "feed", "url": "https://calendar.example.org/work.ics"})

    response = put(client, WORK, client.get(WORK).json() | {"tentative": "free"})

    assert (response.json()["kind"], response.json()["tentative"]) == (kind, "free")
    assert busy(client) == [interval(0, 1)]


def patch_zone(zone: str, file: Path) -> None:
    assert APIClient().patch("/users/ann@example.org", {"timezone": zone}, format="json").status_code == 200


def import_zone(zone: str, file: Path) -> None:
    file.write_text(json.dumps({"email": "ann@example.org", "name": "Ann", "timezone": zone}))
    assert call("import_users", str(file)).code == 0


@pytest.mark.parametrize("move", [patch_zone, import_zone])
def test_new_time_zone_moves_all_day_events(
    client: APIClient, ann: dict[str, Any], tmp_path: Path, move: Callable[[str, Path], None]
) -> None:
    day = NINE.date()
    whole_day = ["BEGIN:VEVENT", "UID:1", f"DTSTART;VALUE=DATE:{day:%Y%m%d}", "END:VEVENT"]
    put(client, WORK, calendar(whole_day))
    sync_due()
    (in_berlin,) = busy(client)

    move("Europe/London", tmp_path / "users")  # an hour behind Berlin in any season
    sync_due()

    (in_london,) = busy(client)
    moved = datetime.fromisoformat(in_london["start"]) - datetime.fromisoformat(in_berlin["start"])
    assert moved == timedelta(hours=1)


def test_new_time_zone_is_applied_when_a_failed_change_is_retried(
    client: APIClient, ann: dict[str, Any], tmp_path: Path
) -> None:
    whole_day = ["BEGIN:VEVENT", "UID:1", f"DTSTART;VALUE=DATE:{NINE.date():%Y%m%d}", "END:VEVENT"]
    put(client, WORK, calendar(whole_day))
    sync_due()
    in_berlin = busy(client)
    with unwritable(django_redis.get_redis_connection(), "due"):
        assert client.patch("/users/ann@example.org", {"timezone": "Asia/Tokyo"}, format="json").status_code == 503

    patch_zone("Asia/Tokyo", tmp_path)
    sync_due()

    assert busy(client) != in_berlin


@pytest.mark.usefixtures("calendar_keys", "ann")
def test_worker_survives_the_deletion_of_a_user(client: APIClient) -> None:
    response = respond_with(calendar(event(0, 1)), "200 OK", "text/calendar")

    def delete_and_respond(connection: socket.socket) -> None:
        assert APIClient().delete("/users/ann@example.org").status_code == 204
        response(connection)

    with StubServer() as server:
        server.behave = delete_and_respond
        put(client, WORK, {"kind": "feed", "url": server.url})

        sync_due()

        assert len(server.received) == 1
    assert not django_redis.get_redis_connection().exists(keys.calendars("ann@example.org"))


@pytest.mark.usefixtures("calendar_keys", "ann")
@pytest.mark.parametrize(
    ("body", "status"),
    [
        ({"kind": "busy", "intervals": [interval(0, 1)]}, 201),
        ({"kind": "feed", "url": "https://calendar.example.org/a.ics"}, 202),
        (calendar(event(0, 1)), 202),
    ],
    ids=["busy", "feed", "upload"],
)
def test_preconditions_with_a_star(client: APIClient, body: dict[str, Any] | bytes, status: int) -> None:
    def send(**headers: str) -> Any:
        if isinstance(body, bytes):
            return client.generic("PUT", WORK, body.decode(), "text/calendar", headers=headers)
        return client.put(WORK, body, format="json", headers=headers)

    assert_problem(send(**{"If-Match": "*"}), 412)
    assert send(**{"If-None-Match": "*"}).status_code == status
    before = client.get(WORK).json()

    for headers in ({"If-None-Match": "*"}, {"If-Match": '"1"'}):
        assert_problem(send(**headers), 412, code="precondition-failed")
        assert_problem(client.delete(WORK, headers=headers), 412, code="precondition-failed")
    assert client.get(WORK).json() == before
    assert client.delete(WORK, headers={"If-Match": "*"}).status_code == 204


@pytest.mark.parametrize("path", [WORK, "/users/ann@example.org/availability"])
@pytest.mark.parametrize("media_type", ["text/calendar", "Text/Calendar; charset=utf-8"])
def test_empty_file_is_rejected(client: APIClient, ann: dict[str, Any], path: str, media_type: str) -> None:
    sent = client.generic("PUT", path, "", media_type)

    assert_problem(sent, 400, "This is not a calendar: it is empty.", code="parse-error")


def test_wrong_separator_between_owners_names_the_right_one(client):
    body = {"kind": "feed", "url": "https://example.org/a.ics", "owner": "kim@example.org; lee@example.org"}

    (error,) = client.put(WORK, body, format="json").json()["errors"]

    assert (error["field"], error["message"]) == ("owner", "Separate the addresses with commas.")
