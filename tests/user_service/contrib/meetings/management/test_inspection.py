"""The commands list_meetings, list_events and delete_event, and meetings in show_user."""

import json
from dataclasses import replace
from datetime import datetime
from typing import Any

import django_redis
import pytest

from tests.support.meetings.events import ANN, BEN, MONDAY, RED, hour
from tests.support.system.commands import call, get_audit_lines, run, run_on_terminal
from user_service.contrib.meetings import store
from user_service.contrib.meetings.identifiers import derive_booking_event_id
from user_service.contrib.meetings.management import inspection
from user_service.contrib.meetings.models import ApiBooking
from user_service.contrib.meetings.store.codec import encode_event
from user_service.store import keys, users

FROM_MONDAY = ("--from", "2030-01-07")


def call_json(*arguments: str) -> Any:
    output = call(*arguments, "--json")
    assert output.code == 0, output.err
    return json.loads(output.out)


def change_event(event_id: str, **changes: Any) -> None:
    store.update(event_id, lambda aggregate: aggregate.with_event(replace(aggregate.event, **changes)))


@pytest.fixture
def poll_id(book: Any, create_event: Any, api_request: Any, settings: Any) -> str:
    """The room RED has a weekly booking from 9 to 10 on Mondays, and a poll of Ann's that is scheduled for 12."""
    settings.PUBLIC_URLS = {"user-service": "http://w2.test"}
    assert book("Standup-1", hour(9), BEN, RED, repeat="weekly", until="2030-01-28").status_code == 201
    poll = create_event(**MONDAY)
    assert api_request("PUT", f"{poll.path}/people/Room", {"email": RED}).status_code == 201
    assert api_request("PUT", f"{poll.path}/slot", hour(12), poll.key).status_code == 200
    event_id: str = poll.path.rpartition("/")[2]
    change_event(event_id, creator_id=users.get(ANN).id)
    return event_id


def test_list_meetings_has_one_line_for_each_meeting_or_series(poll_id: str) -> None:
    assert call("list_meetings", RED, *FROM_MONDAY).out.splitlines() == [
        "next\trepeat\ttitle\torganizer\tid or link\tnot free because of",
        "Mon 2030-01-07 09:00-10:00\tweekly\tInterview\t-\tStandup-1\t-",
        f"Mon 2030-01-07 12:00-13:00\t-\tTeam lunch\t{ANN}\thttp://w2.test/event/{poll_id}\t-",
    ]
    (later,) = call_json("list_meetings", RED, "--from", "2030-01-08")["results"]
    assert (later["start"], later["kind"], later["url"]) == ("2030-01-14T09:00:00+00:00", "api_booking", None)
    assert call_json("list_meetings", ANN) == {"results": []}
    assert call("list_meetings", "nobody@example.org").code == 1


@pytest.mark.usefixtures("poll_id")
def test_organizer_is_named_by_id_among_very_many_users(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(inspection, "MAX_USERS_FOR_ID_LOOKUP", 2)

    assert call_json("list_meetings", RED, *FROM_MONDAY)["results"][1]["organizer"] == f"user:{users.get(ANN).id}"


@pytest.mark.usefixtures("poll_id")
def test_show_user_names_every_reason_why_a_room_is_busy(api_request: Any) -> None:
    pushed = {"kind": "busy", "intervals": [hour(15)]}
    assert api_request("PUT", f"/users/{RED}/calendars/cleaning", pushed).status_code == 201

    shown = call_json("show_user", RED, *FROM_MONDAY)

    assert [(meeting["start"][:13], meeting["title"]) for meeting in shown["meetings"]] == [
        ("2030-01-07T09", "Interview"),
        ("2030-01-07T12", "Team lunch"),
        ("2030-01-14T09", "Interview"),
    ]
    assert [(busy["start"][:13], busy["calendar"]) for busy in shown["busy_times"]] == [("2030-01-07T15", "cleaning")]
    assert [calendar["name"] for calendar in shown["calendars"]] == ["cleaning"]
    assert shown["pending_reservations"] == []
    assert f"\nMon 2030-01-07 12:00-13:00\t-\tTeam lunch\t{ANN}\t" in call("show_user", RED, *FROM_MONDAY).out


def test_show_user_explains_a_reservation_whose_event_is_gone(poll_id: str) -> None:
    django_redis.get_redis_connection().delete(keys.event(poll_id))

    last_line = call("show_user", RED, *FROM_MONDAY).out.splitlines()[-1]

    assert last_line == "Mon 2030-01-07 12:00-13:00\ta booking or a cancellation is in progress"


@pytest.mark.long
@pytest.mark.usefixtures("poll_id")
@pytest.mark.parametrize(
    ("apps", "explanation"),
    [("calendars", "Mon 2030-01-07 12:00-13:00\tw2meet-events"), ("none", "Enable the app `calendars` to see them.")],
)
def test_show_user_explains_busy_times_of_disabled_apps(apps: str, explanation: str) -> None:
    shown = run("user_service", "show_user", RED, *FROM_MONDAY, ADDITIONS=apps)

    assert shown.code == 0
    assert explanation in shown.out + shown.err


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


def test_delete_user_names_the_upcoming_meetings_that_lose_the_user(poll_id, book, time_machine):
    book("past", hour(7), RED)
    time_machine.move_to("2030-01-07T08:30Z")
    lines = [
        f"These meetings lose {RED}:",
        "next\trepeat\ttitle\tid or link",
        "Mon 2030-01-07 09:00-10:00\tweekly\tInterview\tStandup-1",
        f"Mon 2030-01-07 12:00-13:00\t-\tTeam lunch\thttp://w2.test/event/{poll_id}",
    ]

    unconfirmed = call("delete_user", RED)
    deleted = call_json("delete_user", RED, "--yes")

    assert (unconfirmed.code, unconfirmed.out.splitlines()) == (2, lines)
    assert [(item["email"], item["id"]) for item in deleted["meetings"]] == [(RED, "Standup-1"), (RED, poll_id)]
