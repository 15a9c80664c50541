"""Agreeing on a time only if people are free, and who is busy then."""

import json
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from typing import Any

import django_redis
import pytest
import time_machine

from common.domain.week import DAYS
from tests.support.commands import call as run_here
from tests.support.problems import assert_problem
from tests.support.redis_data import unwritable
from tests.support.threads import call_concurrently
from user_service.contrib.events.exceptions import LeaseLost
from user_service.contrib.events.store import (
    LEASE_SECONDS,
    acquire_lease,
    extend_lease,
    get_stalled_event_ids,
    release_lease,
)
from user_service.contrib.events.tasks import sync_stalled_reservations

MONDAY = {"timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "18:00"}
ALWAYS = {"intervals": [{"day": day, "start": "00:00", "end": "24:00"} for day in DAYS]}


def hour(start: int, end: int | None = None) -> dict[str, str]:
    """Return a time on that Monday."""
    return {"start": f"2030-01-07T{start:02}:00:00Z", "end": f"2030-01-07T{end or start + 1:02}:00:00Z"}


@pytest.fixture
def busy_hours(call: Any) -> Callable[[str], list[str]]:
    """Return a function that lists when a user is busy, such as `09-10`."""

    def busy_hours(email: str) -> list[str]:
        found = call("GET", f"/users/{email}/busy?start=2030-01-01&end=2030-02-01").json()["busy"]
        return [f"{each['start'][11:13]}-{each['end'][11:13]}" for each in found]

    return busy_hours


@pytest.fixture
def join(call: Any, create_user: Any) -> Callable[..., Any]:
    """Return a function that lets a user answer with their week. They are created if they are always free."""

    def join(event: Any, name: str, *, key: str | None = None, is_new: bool = True) -> str:
        email = f"{name.lower()}@example.org"
        if is_new:
            create_user(email, availability=ALWAYS)
        assert call("PUT", f"{event.path}/people/{name}", {"email": email}, key).status_code == 201
        return email

    return join


def test_time_is_agreed_if_the_people_are_free(call: Any, make: Any, answer: Any, join: Any, busy_hours: Any) -> None:
    event = make(**MONDAY)
    answer(event, "Ben", {"date": "2030-01-07", "start": "09:00", "end": "12:00"})
    ann = join(event, "Ann")

    late = call("PUT", f"{event.path}/slot", hour(13) | {"if_free": ["Ann", "Ben"]}, event.key)
    assert_problem(late, 409, "Ben is not free at this time.", code="not-free")
    assert late.json()["people"] == ["Ben"]
    assert busy_hours(ann) == []
    assert call("GET", event.path).json()["state"] == "open"

    assert call("PUT", f"{event.path}/slot", hour(11) | {"if_free": True}, event.key).status_code == 200
    assert busy_hours(ann) == ["11-12"]


def test_agreed_time_can_be_any_minute(call: Any, make: Any, answer: Any) -> None:
    event = make(**MONDAY)
    answer(event, "Ben", {"date": "2030-01-07", "start": "17:00", "end": "17:15"})

    def agree(until: str) -> Any:
        time = {"start": "2030-01-07T17:05:00Z", "end": f"2030-01-07T{until}:00Z"}
        return call("PUT", f"{event.path}/slot", time | {"if_free": True}, event.key)

    assert [agree(until).status_code for until in ("17:20", "17:15")] == [409, 200]


def test_buffer_separates_meetings_of_the_same_people(call: Any, make: Any, join: Any) -> None:
    first, second = make(**MONDAY), make(**MONDAY)
    join(first, "Ann")
    join(second, "Ann", is_new=False)
    call("PUT", f"{first.path}/slot", hour(9), first.key)

    def agree(start: int, **more: Any) -> Any:
        return call("PUT", f"{second.path}/slot", hour(start) | more, second.key)

    done = [agree(start, if_free=True, buffer=buffer) for start, buffer in ((10, 15), (10, 0), (11, 60))]
    assert [each.status_code for each in done] == [409, 200, 200]
    assert_problem(agree(10, buffer=15), 400, "buffer: Only a check has one: send if_free as well.")


def test_times_outside_the_hours_are_refused_before_a_week_is_read(call: Any, make: Any, join: Any) -> None:
    event = make(**MONDAY)
    join(event, "Ann")

    for time in (hour(8), hour(17, 19), hour(20)):
        refused = call("PUT", f"{event.path}/slot", time | {"if_free": ["Ann", "Nobody"]}, event.key)
        assert_problem(refused, 409, "This time is outside the event's hours.", code="outside-hours")
    # Programs that do not ask get what they always got.
    assert call("PUT", f"{event.path}/slot", hour(20), event.key).status_code == 200


def test_only_people_who_must_come_are_asked_by_default(call: Any, make: Any, answer: Any) -> None:
    event = make(**MONDAY)
    answer(event, "Ben", {"date": "2030-01-07", "start": "09:00", "end": "12:00"})
    answer(event, "Cleo", {"date": "2030-01-07", "start": "12:00", "end": "18:00"})
    call("PATCH", event.path, {"required_people": ["Cleo"]}, event.key)

    assert call("PUT", f"{event.path}/slot", hour(13) | {"if_free": True}, event.key).status_code == 200
    refused = call("PUT", f"{event.path}/slot", hour(11) | {"if_free": True}, event.key)
    assert refused.json()["people"] == ["Cleo"]


def test_the_events_own_time_does_not_count_as_busy(call: Any, make: Any, join: Any, busy_hours: Any) -> None:
    event, other = make(**MONDAY), make(**MONDAY)
    ann = join(event, "Ann")
    join(other, "Ann", is_new=False)
    for time in (hour(10, 12), hour(11, 13)):
        assert call("PUT", f"{event.path}/slot", time | {"if_free": True}, event.key).status_code == 200
    assert busy_hours(ann) == ["11-13"]

    assert call("PUT", f"{other.path}/slot", hour(13) | {"if_free": True}, other.key).status_code == 200
    refused = call("PUT", f"{event.path}/slot", hour(12, 14) | {"if_free": True}, event.key)

    assert refused.json()["people"] == ["Ann"]
    assert busy_hours(ann) == ["11-14"]


def test_two_events_cannot_take_the_same_hour(call: Any, make: Any, join: Any, busy_hours: Any) -> None:
    events = [make(**MONDAY) for _ in range(2)]
    people = [join(events[0], name) for name in ("Ann", "Bob", "Cyd")]
    for name in ("Ann", "Bob", "Cyd"):
        join(events[1], name, is_new=False)

    for start in range(9, 12):
        done = call_concurrently(
            [partial(call, "PUT", f"{event.path}/slot", hour(start) | {"if_free": True}, event.key) for event in events]
        )

        assert sorted(each.status_code for each in done) == [200, 409]
        assert {tuple(busy_hours(email)) for email in people} == {(f"{start:02}-{start + 1:02}",)}
        for event in events:
            call("DELETE", f"{event.path}/slot", key=event.key)
        assert {tuple(busy_hours(email)) for email in people} == {()}


def test_changes_of_people_after_the_agreement_change_who_is_busy(
    call: Any, make: Any, join: Any, busy_hours: Any
) -> None:
    event = make(**MONDAY)
    ann = join(event, "Ann")
    call("PUT", f"{event.path}/slot", hour(10), event.key)

    ben = join(event, "Ben", key=event.key)
    call("PUT", f"{event.path}/people/Annie", {"email": ann}, event.key)
    assert (busy_hours(ann), busy_hours(ben)) == (["10-11"], ["10-11"])

    call("DELETE", f"{event.path}/people/Annie", key=event.key)
    call("PUT", f"{event.path}/people/Ben", {"intervals": []}, event.key)
    assert (busy_hours(ann), busy_hours(ben)) == (["10-11"], [])

    call("DELETE", event.path, key=event.key)
    assert busy_hours(ann) == []


def test_calendar_reader_finishes_what_redis_refused(call: Any, make: Any, join: Any, busy_hours: Any) -> None:
    event = make(**MONDAY)
    ann = join(event, "Ann")
    redis = django_redis.get_redis_connection()

    with unwritable(redis, "calendars"):
        assert call("PUT", f"{event.path}/slot", hour(10), event.key).status_code == 200
    assert busy_hours(ann) == []
    with time_machine.travel(datetime.now(UTC) + timedelta(minutes=1)):
        sync_stalled_reservations()
        assert busy_hours(ann) == ["10-11"]

    with unwritable(redis, "calendars"):
        assert call("DELETE", event.path, key=event.key).status_code == 204
    assert busy_hours(ann) == ["10-11"]
    with time_machine.travel(datetime.now(UTC) + timedelta(minutes=1)):
        sync_stalled_reservations()
    assert busy_hours(ann) == []
    assert not {*redis.scan_iter("*settl*"), *redis.scan_iter("event:*")}


def test_lease_is_kept_while_there_is_progress_and_the_next_one_goes_on(call: Any, make: Any, join: Any) -> None:
    event = make(**MONDAY)
    people = [join(event, name) for name in ("Ann", "Ben")]
    event_id = event.path.removeprefix("/events/")
    with unwritable(django_redis.get_redis_connection(), "calendars"):
        call("PUT", f"{event.path}/slot", hour(10), event.key)

    with time_machine.travel(datetime.now(UTC), tick=False) as clock:
        lease = acquire_lease(event_id)
        for _ in range(5):
            clock.shift(LEASE_SECONDS - 1)
            extend_lease(lease)
            assert get_stalled_event_ids() == []
        clock.shift(LEASE_SECONDS)
        assert get_stalled_event_ids() == [event_id]

    later = acquire_lease(event_id)
    assert lease.emails == later.emails == people
    with pytest.raises(LeaseLost):
        release_lease(lease)
    assert release_lease(later)
    assert acquire_lease(event_id).emails == []


def test_user_stays_queued_if_the_event_changes_during_the_lease(call: Any, make: Any, join: Any) -> None:
    event = make(**MONDAY)
    ann = join(event, "Ann")
    with unwritable(django_redis.get_redis_connection(), "calendars"):
        call("PUT", f"{event.path}/slot", hour(10), event.key)
    lease = acquire_lease(event.path.removeprefix("/events/"))

    assert call("PATCH", event.path, {"title": "Dinner"}, event.key).status_code == 200

    assert not release_lease(lease)
    assert acquire_lease(lease.event_id).emails == [ann]


def test_calendar_of_agreed_times_follows_the_events_alone(
    call: Any, make: Any, join: Any, busy_hours: Any, tmp_path: Path
) -> None:
    event = make(**MONDAY)
    ann = join(event, "Ann")
    call("PUT", f"{event.path}/slot", hour(10), event.key)
    calendars = f"/users/{ann}/calendars"
    own = {"kind": "busy", "intervals": []}

    for method, body in (("PUT", own), ("DELETE", None)):
        refused = call(method, f"{calendars}/w2meet-events", body)
        assert_problem(refused, 409, "The calendar w2meet-events follows", code="reserved-calendar")
    assert "w2meet-events" not in run_here("export_users").out
    assert "Remove w2meet-events" not in call("GET", f"/week/{ann}/calendars").content.decode()
    old = {"email": ann, "name": "Ann", "calendars": {"w2meet-events": {"intervals": [[31553280, 31553340]]}}}
    (tmp_path / "users").write_text(json.dumps(old))
    assert run_here("import_users", str(tmp_path / "users")).code == 0
    assert busy_hours(ann) == ["10-11"]

    assert {call("PUT", f"{calendars}/own{number}", own).status_code for number in range(20)} == {201}
    assert call("PUT", f"{calendars}/own20", own).status_code == 409


def test_people_who_were_busy_before_the_agreement_stay_busy(call: Any, make: Any, join: Any, busy_hours: Any) -> None:
    """Another appointment of exactly that length is no copy of the agreed time. One that appears later may be."""
    event = make(**MONDAY)
    people = [join(event, name) for name in ("Nick", "Ann")]

    def fill(email: str, *times: dict[str, str]) -> None:
        call("PUT", f"/users/{email}/calendars/own", {"kind": "busy", "intervals": times})

    def list_busy(time: dict[str, str]) -> list[str]:
        """Return who cannot come."""
        group = call("POST", "/events/query", {"event": event.path[8:], **time}).json()
        return sorted(name for name, times in group["busy"].items() if times)

    fill(people[0], hour(10))
    call("PUT", f"{event.path}/slot", hour(10), event.key)
    fill(people[1], hour(10))
    assert list_busy(hour(10)) == ["Nick"]
    call("PATCH", event.path, {"title": "Lunch"}, event.key)
    assert list_busy(hour(10)) == ["Nick"]

    # Ann's copy of 10 to 11 does not make her busy at a shorter time in it. Nick's appointment still does.
    shorter = {"start": "2030-01-07T10:00:00Z", "end": "2030-01-07T10:30:00Z"}
    call("PUT", f"{event.path}/slot", shorter, event.key)
    assert list_busy(shorter) == ["Nick"]
    assert busy_hours(people[0]) == ["10-11"]


def test_who_joins_an_agreed_event_may_have_its_invitation(call: Any, make: Any, join: Any, create_user: Any) -> None:
    event = make(**MONDAY)
    call("PUT", f"{event.path}/slot", hour(10), event.key)
    create_user("ben@example.org", availability=ALWAYS)
    call("PUT", "/users/ben@example.org/calendars/own", {"kind": "busy", "intervals": [hour(10)]})

    join(event, "Ben", key=event.key, is_new=False)

    assert call("POST", "/events/query", {"event": event.path[8:], **hour(10)}).json()["busy"] == {"Ben": []}
