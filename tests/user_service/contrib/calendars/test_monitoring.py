"""How an operator notices failing calendars and a stopped worker: the log, the metrics and the commands."""

import json
import logging
import os
import signal
from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

import django_redis
import pytest
from django.test import override_settings
from prometheus_client.parser import text_string_to_metric_families
from rest_framework.test import APIClient

from common.monitoring.metrics import render_metrics
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars.calendar_api import WORK, calendar, event, put, sync_again, sync_due
from tests.support.calendars.unread_time import later
from tests.support.system.commands import call
from user_service.contrib.calendars import store
from user_service.contrib.calendars.models import MissingCalendar
from user_service.contrib.lib import heartbeat, worker
from user_service.store import keys, users

pytestmark = pytest.mark.usefixtures("calendar_keys", "ann")

ANN = "ann@example.org"
WORKING = respond_with(calendar(event(0, 1)), "200 OK", "text/calendar")
BROKEN = respond_with(b"", "500 Internal Server Error", "text/plain")
FAILING_INDEX = keys.failing_calendars(keys.bucket_tag(ANN))


@pytest.fixture
def server() -> Iterator[StubServer]:
    with StubServer() as running:
        running.behave = BROKEN
        yield running


@pytest.fixture
def broken_feed(client: APIClient, server: StubServer, ann: dict[str, Any], calendar_keys: None) -> None:
    put(client, WORK, {"kind": "feed", "url": server.url})
    sync_due()


def get_metric(name: str) -> float:
    families = text_string_to_metric_families(render_metrics().decode())
    [value] = [family.samples[0].value for family in families if family.name == f"w2meet_{name}"]
    return value


def list_failing(*options: str) -> list[tuple[str, str]]:
    results = json.loads(call("list_users", "--failing-calendars", "--json", *options).out)["results"]
    return [(user["email"], failing["name"]) for user in results for failing in user["failing_calendars"]]


def test_each_outage_of_a_calendar_is_one_warning(
    client: APIClient, server: StubServer, caplog: pytest.LogCaptureFixture
) -> None:
    put(client, WORK, {"kind": "feed", "url": f"{server.url}/secret.ics"})
    counts = []
    for behavior in (BROKEN, BROKEN, WORKING, BROKEN):
        server.behave = behavior
        reason = sync_again(client)["reason"]
        warnings = [record.getMessage() for record in caplog.records if record.levelno == logging.WARNING]
        counts.append((len(warnings), get_metric("calendars_failing")))

    assert counts == [(1, 1), (1, 1), (1, 0), (2, 1)]
    assert set(warnings) == {f"A calendar of the kind feed started failing for user:{users.get(ANN).id}: {reason}"}
    assert "secret" not in warnings[0]
    assert get_metric("calendars_scheduled") == 1


@pytest.mark.usefixtures("broken_feed")
def test_list_names_the_user_the_calendar_and_the_reason(client: APIClient, create_user: Callable[..., Any]) -> None:
    create_user("bob@example.org")
    put(client, "/users/bob@example.org/calendars/home", calendar(event(0, 1)))
    put(client, "/users/ann@example.org/calendars/home", calendar(event(0, 1)))
    sync_due()

    listed = call("list_users", "--failing-calendars")

    reason = client.get(WORK).json()["reason"]
    assert [line.split("\t") for line in listed.out.splitlines()] == [
        ["email", "calendar", "kind", "state", "as_of", "error"],
        [ANN, "work", "feed", "failing", "-", reason],
    ]
    assert list_failing("--search", f"user:{users.get(ANN).id}") == [(ANN, "work")]
    assert list_failing("--search", "bob") == []


@pytest.mark.usefixtures("broken_feed")
def test_hint_for_the_next_page_keeps_the_filter(client: APIClient, create_user: Callable[..., Any]) -> None:
    create_user("bob@example.org")
    create_user("cyd@example.org")
    put(client, "/users/cyd@example.org/calendars/home", b"BEGIN:VCALENDAR\r\nEND:VEVENT\r\n")
    sync_due()

    hint = call("list_users", "--failing-calendars", "--limit", "1").err
    second_page = call("list_users", *hint.removeprefix("There are more: ").split())

    assert [line.split("\t")[:4] for line in second_page.out.splitlines()[1:]] == [
        ["cyd@example.org", "home", "upload", "refused"]
    ]


def test_account_with_one_failing_calendar_counts_without_naming_that_calendar(client: APIClient) -> None:
    put(client, WORK, calendar(event(0, 1)))
    sync_due()
    missing = (MissingCalendar("Therapy", "It is gone."), MissingCalendar("Choir", "It is gone."))
    store.change_calendar(ANN, "work", lambda _, work: work and replace(work, missing=missing))

    assert call("list_users", "--failing-calendars").out.endswith("\tIt is gone.\n")
    assert "Therapy" not in call("list_users", "--failing-calendars", "--json").out
    assert get_metric("calendars_failing") == 1


def get_health_warnings(client):
    return [warning["code"] for warning in client.get("/health").json()["warnings"]]


@pytest.mark.parametrize(("seconds", "lifetime_hours"), [(900, 24), (24 * 3600, 48)])
def test_healthy_calendar_that_expires_is_a_warning_and_is_listed(client, server, settings, seconds, lifetime_hours):
    settings.CALENDAR_SECONDS = seconds
    server.behave = WORKING
    put(client, WORK, {"kind": "feed", "url": server.url})
    put(client, f"/users/{ANN}/calendars/file", calendar(event(0, 1)))
    sync_due()
    with later(hours=lifetime_hours - 4):
        assert (get_health_warnings(client), list_failing()) == ([], [])

    with later(hours=lifetime_hours):
        assert (get_health_warnings(client), list_failing()) == (["calendars-overdue"], [(ANN, "work")])
        assert "The worker has not synced it in time" in call("list_users", "--failing-calendars").out
        assert b'w2meet_warning{code="calendars-overdue"} 1.0' in render_metrics()

        sync_due()

        assert (get_health_warnings(client), list_failing()) == ([], [])


def test_queued_calendars_that_never_expire_are_no_warning(client, server):
    server.behave = WORKING
    put(client, f"/users/{ANN}/calendars/file", calendar(event(0, 1)))
    put(client, f"/users/{ANN}/calendars/holidays", {"kind": "feed", "url": server.url, "transparent": "busy"})
    put(client, f"/users/{ANN}/calendars/pushed", {"kind": "busy", "intervals": []})
    sync_due()
    assert client.patch(f"/users/{ANN}", {"timezone": "Asia/Tokyo"}, format="json").status_code == 200  # queues all

    with later(days=3):
        assert (get_health_warnings(client), list_failing()) == ([], [])
        put(client, WORK, {"kind": "feed", "url": server.url})

    with later(days=5):
        assert (get_health_warnings(client), list_failing()) == (["calendars-overdue"], [(ANN, "work")])


def test_new_calendar_is_listed_only_once_the_worker_is_late(client, server):
    put(client, WORK, {"kind": "feed", "url": server.url})
    assert list_failing() == []

    with later(hours=2):
        assert list_failing() == [(ANN, "work")]


@pytest.mark.usefixtures("broken_feed")
def test_failing_calendar_is_no_warning_while_the_worker_keeps_up(client):
    with later(days=3):
        sync_due()

        assert (get_health_warnings(client), list_failing()) == ([], [(ANN, "work")])


def test_option_without_the_app_names_the_remedy() -> None:
    with override_settings(FAILING_CALENDARS_LOOKUP=""):
        listed = call("list_users", "--failing-calendars")

    assert (listed.code, listed.out) == (1, "")
    assert "Add it to ADDITIONS." in listed.err


@pytest.mark.usefixtures("broken_feed")
@pytest.mark.parametrize("path", [WORK, f"/users/{ANN}"])
def test_deleted_calendar_is_not_counted(client: APIClient, path: str) -> None:
    assert client.delete(path).status_code == 204

    assert (get_metric("calendars_failing"), list_failing()) == (0, [])


@pytest.mark.usefixtures("broken_feed")
def test_calendar_is_counted_once_after_a_change_of_the_email() -> None:
    assert call("change_email", ANN, "anna@example.org").code == 0

    assert (get_metric("calendars_failing"), list_failing()) == (1, [("anna@example.org", "work")])


@pytest.mark.usefixtures("broken_feed")
def test_worker_counts_the_calendars_that_began_to_fail_under_release_1_7() -> None:
    redis = django_redis.get_redis_connection()
    redis.delete(FAILING_INDEX)

    sync_due()

    assert redis.smembers(FAILING_INDEX) == {keys.sync_queue_member(ANN, "work").encode()}


def test_worker_is_up_until_its_heartbeat_expires() -> None:
    def stop(**_: Any) -> None:
        os.kill(os.getpid(), signal.SIGTERM)

    worker.periodic_tasks_due.connect(stop)
    try:
        call("run_worker")
    finally:
        worker.periodic_tasks_due.disconnect(stop)

    checked = call("run_worker", "--check")
    assert (checked.code, get_metric("worker_up")) == (0, 1)
    assert checked.out.startswith("last heartbeat ")
    assert 0 < django_redis.get_redis_connection().ttl(keys.WORKER_HEARTBEAT) <= heartbeat.TIMEOUT_SECONDS


def test_single_run_is_not_a_running_worker() -> None:
    sync_due()

    checked = call("run_worker", "--check")

    assert (checked.code, get_metric("worker_up")) == (1, 0)
    assert "No worker has sent a heartbeat in the last 120 seconds." in checked.err


@pytest.mark.usefixtures("broken_feed")
def test_full_redis_stops_neither_the_heartbeat_nor_the_repair() -> None:
    redis = django_redis.get_redis_connection()
    heartbeat.record()
    redis.expire(keys.WORKER_HEARTBEAT, 60)
    redis.config_set("maxmemory", 1)
    try:
        heartbeat.record()
        repaired = call("run_worker", "--once")
    finally:
        redis.config_set("maxmemory", 0)

    assert redis.ttl(keys.WORKER_HEARTBEAT) > 60
    assert repaired.code == 0
