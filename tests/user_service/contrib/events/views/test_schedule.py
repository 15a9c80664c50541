"""Scheduling an event, conflict checks, and the resulting reservations."""

import json
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from typing import Any

import django_redis
import pytest
import time_machine

from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.api.threads import call_concurrently
from tests.support.meetings.events import ALWAYS, MONDAY, hour
from tests.support.store.redis_data import unwritable
from tests.support.system.commands import call as call_command
from user_service.contrib.meetings.exceptions import LeaseLost
from user_service.contrib.meetings.store import (
    LEASE_SECONDS,
    acquire_lease,
    extend_lease,
    get_stalled_event_ids,
    release_lease,
)
from user_service.contrib.meetings.tasks import sync_stalled_reservations


def test_event_is_scheduled_if_the_participants_are_free(
    api_request: Any, create_event: Any, answer: Any, join: Any, busy_hours: Any
) -> None:
    event = create_event(**MONDAY)
    answer(event, "Ben", {"date": "2030-01-07", "start": "09:00", "end": "12:00"})
    ann = join(event, "Ann")

    late = api_request("PUT", f"{event.path}/slot", hour(13) | {"if_free": ["Ann", "Ben"]}, event.key)
    assert_problem(late, 409, "Ben is not free at this time.", code="not-free")
    assert late.json()["people"] == ["Ben"]
    assert busy_hours(ann) == []
    assert api_request("GET", event.path).json()["state"] == "open"

    assert api_request("PUT", f"{event.path}/slot", hour(11) | {"if_free": True}, event.key).status_code == 200
    assert busy_hours(ann) == ["11-12"]


@pytest.mark.parametrize(
    ("names", "detail"),
    [
        (["Benn"], "Nobody has answered as Benn. Check the names in if_free."),
        (["Benn", "BEN"], "BEN is not free at this time. Nobody has answered as Benn. Check the names in if_free."),
        (["cleo"], "cleo is not free at this time."),
    ],
)
def test_error_tells_a_name_without_an_answer_from_one_that_is_busy_or_has_declined(
    api_request, create_event, answer, names, detail
):
    event = create_event(**MONDAY)
    morning = {"date": "2030-01-07", "start": "09:00", "end": "12:00"}
    answer(event, "Ben", morning)
    cleos_key = answer(event, "Cleo", morning)
    assert api_request("PUT", f"{event.path}/slot", hour(9), event.key).status_code == 200
    assert api_request("DELETE", f"{event.path}/people/Cleo", key=cleos_key).status_code == 204

    rejected = api_request("PUT", f"{event.path}/slot", hour(13) | {"if_free": names}, event.key)

    assert_problem(rejected, 409, detail, code="not-free")
    assert (rejected.json()["detail"], rejected.json()["people"]) == (detail, names)


def test_slot_can_start_at_any_minute(api_request: Any, create_event: Any, answer: Any) -> None:
    event = create_event(**MONDAY)
    answer(event, "Ben", {"date": "2030-01-07", "start": "17:00", "end": "17:15"})

    def schedule(until: str) -> Any:
        time = {"start": "2030-01-07T17:05:00Z", "end": f"2030-01-07T{until}:00Z"}
        return api_request("PUT", f"{event.path}/slot", time | {"if_free": True}, event.key)

    assert [schedule(until).status_code for until in ("17:20", "17:15")] == [409, 200]


def test_buffer_separates_meetings_of_the_same_users(api_request: Any, create_event: Any, join: Any) -> None:
    first, second = create_event(**MONDAY), create_event(**MONDAY)
    join(first, "Ann")
    join(second, "Ann", is_new=False)
    api_request("PUT", f"{first.path}/slot", hour(9), first.key)

    def schedule(start: int, **fields: Any) -> Any:
        return api_request("PUT", f"{second.path}/slot", hour(start) | fields, second.key)

    responses = [schedule(start, if_free=True, buffer=buffer) for start, buffer in ((10, 15), (10, 0), (11, 60))]
    assert [response.status_code for response in responses] == [409, 200, 200]
    assert_problem(schedule(10, buffer=15), 400, "buffer: A buffer only applies with if_free. Send if_free as well.")


def test_slot_outside_the_hours_is_rejected_before_availability_is_checked(
    api_request: Any, create_event: Any, join: Any
) -> None:
    event = create_event(**MONDAY)
    join(event, "Ann")

    for time in (hour(8), hour(17, 19), hour(20)):
        rejected = api_request("PUT", f"{event.path}/slot", time | {"if_free": ["Ann", "Nobody"]}, event.key)
        assert_problem(rejected, 409, "This time is outside the event's hours.", code="outside-hours")
    assert api_request("PUT", f"{event.path}/slot", hour(20), event.key).json()["people"] == ["Ann"]
    assert api_request("PUT", f"{event.path}/slot", hour(20) | {"if_free": False}, event.key).status_code == 200


def test_only_required_participants_are_checked_by_default(api_request: Any, create_event: Any, answer: Any) -> None:
    event = create_event(**MONDAY)
    answer(event, "Ben", {"date": "2030-01-07", "start": "09:00", "end": "12:00"})
    answer(event, "Cleo", {"date": "2030-01-07", "start": "12:00", "end": "18:00"})
    api_request("PATCH", event.path, {"required_people": ["Cleo"]}, event.key)

    assert api_request("PUT", f"{event.path}/slot", hour(13) | {"if_free": True}, event.key).status_code == 200
    rejected = api_request("PUT", f"{event.path}/slot", hour(11) | {"if_free": True}, event.key)
    assert rejected.json()["people"] == ["Cleo"]


def test_the_events_own_time_does_not_count_as_busy(
    api_request: Any, create_event: Any, join: Any, busy_hours: Any
) -> None:
    event, other = create_event(**MONDAY), create_event(**MONDAY)
    ann = join(event, "Ann")
    join(other, "Ann", is_new=False)
    for time in (hour(10, 12), hour(11, 13)):
        assert api_request("PUT", f"{event.path}/slot", time | {"if_free": True}, event.key).status_code == 200
    assert busy_hours(ann) == ["11-13"]

    assert api_request("PUT", f"{other.path}/slot", hour(13) | {"if_free": True}, other.key).status_code == 200
    rejected = api_request("PUT", f"{event.path}/slot", hour(12, 14) | {"if_free": True}, event.key)

    assert rejected.json()["people"] == ["Ann"]
    assert busy_hours(ann) == ["11-14"]


def test_two_events_cannot_take_the_same_hour(api_request: Any, create_event: Any, join: Any, busy_hours: Any) -> None:
    events = [create_event(**MONDAY) for _ in range(2)]
    people = [join(events[0], name) for name in ("Ann", "Bob", "Cyd")]
    for name in ("Ann", "Bob", "Cyd"):
        join(events[1], name, is_new=False)

    for start in range(9, 12):
        responses = call_concurrently(
            [
                partial(api_request, "PUT", f"{event.path}/slot", hour(start) | {"if_free": True}, event.key)
                for event in events
            ]
        )

        assert sorted(response.status_code for response in responses) == [200, 409]
        assert {tuple(busy_hours(email)) for email in people} == {(f"{start:02}-{start + 1:02}",)}
        for event in events:
            api_request("DELETE", f"{event.path}/slot", key=event.key)
        assert {tuple(busy_hours(email)) for email in people} == {()}


def test_reservations_follow_participant_changes_after_scheduling(
    api_request: Any, create_event: Any, join: Any, busy_hours: Any
) -> None:
    event = create_event(**MONDAY)
    ann = join(event, "Ann")
    api_request("PUT", f"{event.path}/slot", hour(10), event.key)

    ben = join(event, "Ben", key=event.key)
    api_request("PUT", f"{event.path}/people/Annie", {"email": ann}, event.key)
    assert (busy_hours(ann), busy_hours(ben)) == (["10-11"], ["10-11"])

    api_request("DELETE", f"{event.path}/people/Annie", key=event.key)
    api_request("PUT", f"{event.path}/people/Ben", {"intervals": []}, event.key)
    assert (busy_hours(ann), busy_hours(ben)) == (["10-11"], [])

    api_request("DELETE", event.path, key=event.key)
    assert busy_hours(ann) == []


def test_worker_finishes_a_sync_that_redis_rejected(
    api_request: Any, create_event: Any, join: Any, busy_hours: Any
) -> None:
    event = create_event(**MONDAY)
    ann = join(event, "Ann")
    redis = django_redis.get_redis_connection()

    with unwritable(redis, "calendars"):
        assert api_request("PUT", f"{event.path}/slot", hour(10) | {"if_free": False}, event.key).status_code == 200
    assert busy_hours(ann) == []
    with time_machine.travel(datetime.now(UTC) + timedelta(minutes=1)):
        sync_stalled_reservations()
        assert busy_hours(ann) == ["10-11"]

    with unwritable(redis, "calendars"):
        assert api_request("DELETE", event.path, key=event.key).status_code == 204
    assert busy_hours(ann) == ["10-11"]
    with time_machine.travel(datetime.now(UTC) + timedelta(minutes=1)):
        sync_stalled_reservations()
    assert busy_hours(ann) == []
    assert not {*redis.scan_iter("*settl*"), *redis.scan_iter("event:*")}


def test_lease_is_extended_on_progress_and_its_successor_continues_the_sync(
    api_request: Any, create_event: Any, join: Any
) -> None:
    event = create_event(**MONDAY)
    people = [join(event, name) for name in ("Ann", "Ben")]
    event_id = event.path.removeprefix("/events/")
    with unwritable(django_redis.get_redis_connection(), "calendars"):
        api_request("PUT", f"{event.path}/slot", hour(10) | {"if_free": False}, event.key)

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


def test_user_stays_queued_if_the_event_changes_during_the_lease(
    api_request: Any, create_event: Any, join: Any
) -> None:
    event = create_event(**MONDAY)
    ann = join(event, "Ann")
    with unwritable(django_redis.get_redis_connection(), "calendars"):
        api_request("PUT", f"{event.path}/slot", hour(10) | {"if_free": False}, event.key)
    lease = acquire_lease(event.path.removeprefix("/events/"))

    assert api_request("PATCH", event.path, {"title": "Dinner"}, event.key).status_code == 200

    assert not release_lease(lease)
    assert acquire_lease(lease.event_id).emails == [ann]


def test_only_events_can_change_the_reservations_calendar(
    api_request: Any, create_event: Any, join: Any, busy_hours: Any, tmp_path: Path
) -> None:
    event = create_event(**MONDAY)
    ann = join(event, "Ann")
    api_request("PUT", f"{event.path}/slot", hour(10), event.key)
    calendars = f"/users/{ann}/calendars"
    empty_calendar = {"kind": "busy", "intervals": []}

    for method, body in (("PUT", empty_calendar), ("DELETE", None)):
        rejected = api_request(method, f"{calendars}/w2meet-events", body)
        assert_problem(rejected, 409, "The calendar w2meet-events holds", code="reserved-calendar")
    assert "w2meet-events" not in call_command("export_users").out
    old = {"email": ann, "name": "Ann", "calendars": {"w2meet-events": {"intervals": [[31553280, 31553340]]}}}
    (tmp_path / "users").write_text(json.dumps(old))
    assert call_command("import_users", str(tmp_path / "users")).code == 0
    assert busy_hours(ann) == ["10-11"]

    assert {api_request("PUT", f"{calendars}/own{number}", empty_calendar).status_code for number in range(20)} == {201}
    assert api_request("PUT", f"{calendars}/own20", empty_calendar).status_code == 409
    page = api_request("GET", f"/week/{ann}/calendars").text
    assert "own0" in page
    assert "w2meet-events" not in page


def test_users_who_were_busy_before_scheduling_stay_busy(
    api_request: Any, create_event: Any, join: Any, busy_hours: Any
) -> None:
    """An existing appointment of exactly that length is not the invitation. One that appears later may be."""
    event = create_event(**MONDAY)
    people = [join(event, name) for name in ("Nick", "Ann")]

    def set_busy(email: str, *times: dict[str, str]) -> None:
        api_request("PUT", f"/users/{email}/calendars/own", {"kind": "busy", "intervals": times})

    def list_busy(time: dict[str, str]) -> list[str]:
        """Return the participants who have a conflict."""
        result = api_request("POST", "/events/query", {"event": event.path.removeprefix("/events/"), **time}).json()
        return sorted(name for name, times in result["busy"].items() if times)

    set_busy(people[0], hour(10))
    api_request("PUT", f"{event.path}/slot", hour(10) | {"if_free": False}, event.key)
    set_busy(people[1], hour(10))
    assert list_busy(hour(10)) == ["Nick"]
    api_request("PATCH", event.path, {"title": "Lunch"}, event.key)
    assert list_busy(hour(10)) == ["Nick"]

    # Ann's copy of 10 to 11 does not make her busy at a shorter time in it. Nick's appointment still does.
    shorter = {"start": "2030-01-07T10:00:00Z", "end": "2030-01-07T10:30:00Z"}
    api_request("PUT", f"{event.path}/slot", shorter | {"if_free": False}, event.key)
    assert list_busy(shorter) == ["Nick"]
    assert busy_hours(people[0]) == ["10-11"]


def test_user_who_joins_a_scheduled_event_may_already_have_its_invitation(
    api_request: Any, create_event: Any, join: Any, create_user: Any
) -> None:
    event = create_event(**MONDAY)
    api_request("PUT", f"{event.path}/slot", hour(10), event.key)
    create_user("ben@example.org", availability=ALWAYS)
    api_request("PUT", "/users/ben@example.org/calendars/own", {"kind": "busy", "intervals": [hour(10)]})

    join(event, "Ben", key=event.key, is_new=False)

    result = api_request("POST", "/events/query", {"event": event.path.removeprefix("/events/"), **hour(10)}).json()
    assert result["busy"] == {"Ben": []}


@pytest.mark.parametrize(
    ("slot", "expected"),
    [
        ({"start": "2030-01-08T12:00:00Z", "end": "2030-01-08T12:00:00Z"}, ("end", "invalid_interval")),
        ({"start": "2030-01-08T12:00:00Z", "end": "2030-01-10T12:00:00Z"}, ("end", "invalid_interval")),
        ({"start": "2020-01-08T12:00:00Z", "end": "2020-01-08T13:00:00Z"}, ("end", "past")),
        ({"start": "2030-01-08", "end": "2030-01-08T13:00:00Z"}, ("start", "date")),
    ],
)
def test_invalid_slot_is_rejected(api_request: Any, lunch: Any, slot: Any, expected: Any) -> None:
    assert get_field_errors(api_request("PUT", f"{lunch.path}/slot", slot, lunch.key)) == [expected]
