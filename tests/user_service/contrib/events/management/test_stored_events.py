"""The commands list_events, show_event and delete_event, for a poll and an API booking."""

from dataclasses import replace
from datetime import datetime
from typing import Any

import django_redis
import pytest

from tests.support.meetings.events import ANN, BEN, RED, hour
from tests.support.system.commands import call, call_json, get_audit_lines, run_on_terminal
from user_service.contrib.meetings import store
from user_service.contrib.meetings.identifiers import derive_booking_event_id
from user_service.contrib.meetings.models import ApiBooking
from user_service.contrib.meetings.store.codec import encode_event
from user_service.store import keys


def test_list_events_pages_through_all_kinds_oldest_first(poll_id: str, lunch: Any) -> None:
    first = call_json("list_events", "--limit", "2")
    second = call_json("list_events", "--cursor", first["next"])

    assert [(event["id"], event["kind"], event["state"]) for event in first["results"] + second["results"]] == [
        ("Standup-1", "api_booking", "agreed"),
        (poll_id, "poll", "agreed"),
        (lunch.path.rpartition("/")[2], "poll", "open"),
    ]
    assert second["next"] is None
    row = call("list_events").out.splitlines()[1].split("\t")
    assert row[1:] == ["api_booking", "agreed", "Mon 2030-01-07 09:00-10:00 UTC", "Interview", "Standup-1"]


def test_list_events_finds_a_title_or_the_object_of_an_audit_line(poll_id: str, caplog: Any) -> None:
    call("show_event", poll_id, "--new-key")
    audit_line = get_audit_lines(caplog)[-1]

    assert poll_id not in audit_line
    for search in ("LUNCH", audit_line.rpartition(" ")[2]):
        assert [event["id"] for event in call_json("list_events", "--search", search)["results"]] == [poll_id]


@pytest.mark.usefixtures("poll_id")
def test_show_event_shows_an_api_booking_but_gives_it_no_key() -> None:
    shown = call_json("show_event", "Standup-1")

    assert (shown["id"], shown["url"], shown["audit_name"]) == ("Standup-1", None, "booking:Standup-1")
    assert [participant["name"] for participant in shown["people"]] == [BEN, RED]
    assert "An API booking has no key." in call("show_event", "Standup-1", "--new-key").err


@pytest.mark.parametrize(
    ("fields", "timezone", "day"),
    [
        ({}, None, "2030-01-07"),
        ({"timezone": "Pacific/Honolulu"}, "Pacific/Honolulu", "2030-01-06"),
        ({"timezone": "Europe/Berlin", "repeat": "weekly", "until": "2030-01-28"}, "Europe/Berlin", "2030-01-07"),
    ],
)
def test_show_event_makes_up_no_timezone_or_hours_for_an_api_booking(
    book: Any, fields: dict[str, str], timezone: str | None, day: str
) -> None:
    slot = {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T09:30:00Z"}
    assert book("visit", slot, **fields).status_code == 201

    shown = call_json("show_event", "visit")
    labels = {line.partition(" ")[0] for line in call("show_event", "visit").out.splitlines()}

    assert (shown["timezone"], shown["start"], shown["end"], shown["duration"]) == (timezone, None, None, 30)
    assert (shown["dates"], shown["state"]) == ([day], "agreed")
    assert datetime.fromisoformat(shown["slot"]["start"]) == datetime.fromisoformat(slot["start"])
    assert labels & {"timezone", "start", "end"} == ({"timezone"} if timezone else set())


def test_delete_event_frees_the_time_of_a_poll_and_of_a_booking(poll_id: str, busy_hours: Any, caplog: Any) -> None:
    poll_name = call_json("show_event", poll_id)["audit_name"]

    assert call("delete_event", f"http://w2.test/event/{poll_id}/slot?x=1#key", "--yes").out == "deleted Team lunch\n"
    assert busy_hours(RED) == ["09-10"] * 4
    assert call_json("delete_event", "Standup-1", "--yes")["deleted"]["id"] == "Standup-1"
    assert busy_hours(RED) == busy_hours(BEN) == []

    assert call_json("list_events")["results"] == []
    assert "There is no such poll or meeting." in call("delete_event", "Standup-1", "--yes").err
    assert get_audit_lines(caplog) == [
        f"command delete_event deleted object {poll_name}",
        "command delete_event deleted object booking:Standup-1",
    ]


def test_delete_event_sends_cancellations(send_emails: Any, book: Any) -> None:
    assert book("visit", hour(9), invite=["guest@example.org"]).status_code == 201
    assert send_emails() == [("guest@example.org", "REQUEST")]

    call("delete_event", "visit", "--yes")

    assert send_emails() == [("guest@example.org", "CANCEL")]


def test_delete_event_rejects_an_id_that_an_event_and_a_booking_share(poll_id: str, book: Any) -> None:
    assert book(poll_id, hour(16)).status_code == 201

    assert "add --booking" in call("delete_event", poll_id, "--yes").err
    assert call("delete_event", poll_id, "--booking", "--yes").out == "deleted Interview\n"
    assert call_json("show_event", poll_id)["title"] == "Team lunch"


def test_booking_of_an_early_release_can_be_deleted_by_its_listed_id(book: Any, busy_hours: Any) -> None:
    book("old", hour(9))
    event = store.get(derive_booking_event_id("old")).event
    django_redis.get_redis_connection().hset(
        keys.event(event.id), "event", encode_event(replace(event, origin=ApiBooking(timezone="UTC")))
    )

    (listed,) = call_json("list_events")["results"]

    assert (listed["kind"], listed["url"]) == ("api_booking", None)
    assert call("delete_event", listed["id"], "--yes").code == 0
    assert busy_hours(ANN) == []


def test_delete_event_without_a_terminal_needs_yes(poll_id: str) -> None:
    assert call("delete_event", poll_id).code == 2
    assert store.get_or_none(poll_id)


@pytest.mark.long
@pytest.mark.parametrize(("typed", "is_deleted"), [("y\n", True), ("\n", False), ("\x04", False)])
def test_delete_event_prompts_on_a_terminal(poll_id: str, typed: str, is_deleted: bool) -> None:
    output = run_on_terminal("user_service", "delete_event", poll_id, typed=typed)

    assert 'Delete "Team lunch" (participants: 1)? [y/N]' in output.out
    assert "Traceback" not in output.out
    assert (output.code == 0, store.get_or_none(poll_id) is None) == (is_deleted, is_deleted)


@pytest.mark.long
@pytest.mark.usefixtures("poll_id")
def test_scan_shows_its_progress_on_a_terminal() -> None:
    assert "2/?" in run_on_terminal("user_service", "list_events").out
