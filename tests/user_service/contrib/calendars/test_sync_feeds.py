"""A feed is parsed again only if its busy time may differ."""

import json
import socket
import zlib
from base64 import b64encode
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from typing import Any

import django_redis
import pytest
import time_machine
from rest_framework.test import APIClient

from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars.calendar_api import NINE, WORK, busy, calendar, event, interval, put, sync_due
from user_service.contrib.calendars import sync
from user_service.contrib.calendars.tasks import claim_sync_job
from user_service.store import keys

pytestmark = pytest.mark.usefixtures("calendar_keys", "ann")
WHOLE_DAY = ["BEGIN:VEVENT", "UID:day", f"DTSTART;VALUE=DATE:{NINE.date() + timedelta(days=3):%Y%m%d}", "END:VEVENT"]
TENTATIVE = "STATUS:TENTATIVE"


class Feed(StubServer):
    """Ann's calendar feed. If `etag` is set, the server supports conditional requests."""

    def __init__(self, client: APIClient) -> None:
        super().__init__()
        self.behave = self._behave
        self.events: list[list[str]] = [event(0, 1), WHOLE_DAY]
        self.etag = ""
        self._client = client

    def _behave(self, connection: socket.socket) -> None:
        if self.etag and self.received[-1].headers.get("If-None-Match") == self.etag:
            respond_with(b"", "304 Not Modified")(connection)
        else:
            headers = [f"ETag: {self.etag}"] if self.etag else []
            respond_with(calendar(*self.events), "200 OK", "text/calendar", *headers)(connection)

    def add(self, **extra: str) -> list[dict[str, str]]:
        """Add or replace it among Ann's calendars, and sync it."""
        assert put(self._client, WORK, {"kind": "feed", "url": self.url, **extra}).status_code == 202
        return self.refresh()

    def refresh(self) -> list[dict[str, str]]:
        """Sync it now. Return Ann's busy times."""
        assert self._client.post(f"{WORK}/refresh").status_code == 202
        sync_due()
        assert self._client.get(WORK).json()["state"] == "ok"
        return busy(self._client)


@pytest.fixture
def feed(client: APIClient) -> Iterator[Feed]:
    with Feed(client) as started:
        yield started


@pytest.fixture(params=["", '"1"'], ids=["without ETag", "with ETag"])
def any_feed(request: pytest.FixtureRequest, feed: Feed) -> Feed:
    """The feed, once without and once with support for conditional requests."""
    feed.etag = request.param
    return feed


@pytest.fixture
def parsed(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Return a list that collects the name of each calendar that is parsed."""
    names: list[str] = []
    sync_file = sync.sync_file

    def spy(calendar: Any, *arguments: Any) -> Any:
        names.append(calendar.name)
        return sync_file(calendar, *arguments)

    monkeypatch.setattr(sync, "sync_file", spy)
    return names


@pytest.fixture(autouse=True)
def clock() -> Iterator[Any]:
    """Freeze time at noon, because all feeds are parsed again after midnight."""
    with time_machine.travel(datetime.now(UTC).replace(hour=12), tick=False) as stopped:
        yield stopped


def test_unchanged_feed_is_not_parsed_again(any_feed: Feed, parsed: list[str]) -> None:
    first = any_feed.add()

    assert first[0] == interval(0, 1)
    assert any_feed.refresh() == any_feed.refresh() == first
    assert parsed == ["work"]


def test_changed_timestamps_do_not_count_as_a_change(feed: Feed, parsed: list[str]) -> None:
    for minute in (10, 11, 12):
        stamps = [f"{name}:20261223T10{minute}00Z" for name in ("DTSTAMP", "CREATED", "LAST-MODIFIED")]
        feed.events, feed.etag = [event(0, 1, *stamps)], f'"{minute}"'
        assert (feed.refresh() if parsed else feed.add()) == [interval(0, 1)]

    assert feed.refresh() == [interval(0, 1)]
    assert feed.received[-1].headers["If-None-Match"] == '"12"'
    assert parsed == ["work"]


def test_changed_event_is_detected(feed: Feed) -> None:
    feed.add()

    feed.events = [event(0, 2)]

    assert feed.refresh() == [interval(0, 2)]


def test_unchanged_feed_is_parsed_again_in_the_users_new_time_zone(client: APIClient, any_feed: Feed) -> None:
    any_feed.events = [WHOLE_DAY]
    any_feed.add()

    client.patch("/users/ann@example.org", {"timezone": "Asia/Tokyo"}, format="json")

    assert any_feed.refresh() == [interval(2 * 24 + 6, 3 * 24 + 6)]  # midnight in Tokyo is 15:00 UTC


@pytest.mark.long
def test_new_time_zone_of_the_user_is_detected(client: APIClient, any_feed: Feed) -> None:
    first = any_feed.add()

    client.patch("/users/ann@example.org", {"timezone": "Europe/London"}, format="json")
    moved = any_feed.refresh()
    client.patch("/users/ann@example.org", {"timezone": "Europe/Berlin"}, format="json")

    assert (moved[0], moved[1] != first[1]) == (first[0], True)
    assert any_feed.refresh() == first


@pytest.mark.long
def test_new_settings_are_detected(any_feed: Feed) -> None:
    declined = "ATTENDEE;PARTSTAT=DECLINED:mailto:ann@work.example"
    any_feed.events = [event(0, 1, TENTATIVE), event(2, 3, declined)]

    assert any_feed.add() == [interval(0, 1), interval(2, 3)]
    assert any_feed.add(tentative="free") == [interval(2, 3)]
    assert any_feed.add(tentative="free", owner="ann@work.example") == []
    assert any_feed.add(tentative="busy", owner="ann@work.example") == [interval(0, 1)]


def test_window_moves_each_day(client: APIClient, any_feed: Feed, parsed: list[str], clock: Any) -> None:
    any_feed.events = [event(0, 1, "RRULE:FREQ=DAILY")]
    first = any_feed.add()
    before = client.get(WORK).json()["covers"]

    clock.shift(timedelta(days=1))

    assert any_feed.refresh()[-1] == any_feed.refresh()[-1] != first[-1]
    after = client.get(WORK).json()["covers"]
    for side in ("start", "end"):
        assert datetime.fromisoformat(after[side]) - datetime.fromisoformat(before[side]) == timedelta(days=1)
    assert len(parsed) == 2


def test_better_parser_reaches_an_unchanged_feed_within_a_day(any_feed: Feed, clock: Any) -> None:
    """A release that cannot parse an event does not store what a later release would need."""
    readable = any_feed.events
    any_feed.events = [event(2, 3)]
    any_feed.add()
    any_feed.events = readable  # what the later release parses from the same file

    clock.shift(timedelta(days=1))

    assert any_feed.refresh()[0] == interval(0, 1)


def test_feed_synced_by_an_earlier_release_is_parsed_again(feed: Feed, parsed: list[str]) -> None:
    """That release caches the events, and stores unknown fields unchanged."""
    redis, ann = django_redis.get_redis_connection(), "ann@example.org"
    feed.etag = '"1"'
    feed.add()
    stored = json.loads(redis.hget(keys.calendars(ann), "work")) | {"busy": ""}
    cached = b64encode(zlib.compress(calendar(event(2, 3)))).decode()

    for before in (stored, {name: value for name, value in stored.items() if name != "digest"}):
        redis.hset(keys.calendars(ann), "work", json.dumps(before))
        redis.hset(keys.sync_cache(ann), "work", json.dumps({"kept": cached, "progress": ""}))
        count = len(parsed)
        assert feed.refresh()[0] == feed.refresh()[0] == interval(0, 1)
        assert len(parsed) == count + 1


@pytest.mark.quick
@pytest.mark.parametrize(("status", "state"), [("200 OK", "ok"), ("400 Bad Request", "failing")])
def test_next_sync_is_after_calendar_seconds(
    client: APIClient, feed: Feed, settings: Any, status: str, state: str
) -> None:
    settings.CALENDAR_SECONDS = 3600
    feed.behave = respond_with(calendar(), "200 OK", "text/calendar")
    put(client, WORK, {"kind": "feed", "url": feed.url})
    sync_due()  # one that was never read would be retried sooner
    feed.behave = respond_with(calendar(), status, "text/calendar")
    client.post(f"{WORK}/refresh")

    sync_due()

    work = client.get(WORK).json()
    delay = datetime.fromisoformat(work["next_read"]) - datetime.now(UTC)
    assert work["state"] == state
    assert timedelta(minutes=59) <= delay <= timedelta(hours=1 + sync.JITTER, minutes=1)


@pytest.mark.quick
def test_unfinished_sync_is_taken_over_after_the_lease(
    client: APIClient, feed: Feed, settings: Any, clock: Any
) -> None:
    settings.CALENDAR_LEASE_SECONDS = 600
    put(client, WORK, {"kind": "feed", "url": feed.url})
    assert claim_sync_job()

    clock.shift(500)
    assert claim_sync_job() is None
    clock.shift(101)
    assert claim_sync_job()


@pytest.mark.quick
def test_worker_whose_readers_are_busy_leaves_calendars_to_others(client: APIClient, feed: Feed, settings: Any) -> None:
    def claim_as_another_worker(connection: socket.socket) -> None:
        claim_sync_job()
        respond_with(calendar(), "200 OK", "text/calendar")(connection)

    settings.CALENDAR_READERS = 1
    feed.behave = claim_as_another_worker
    for number in range(2):
        put(client, f"{WORK}{number}", {"kind": "feed", "url": feed.url})

    sync_due()

    assert len(feed.received) == 1
