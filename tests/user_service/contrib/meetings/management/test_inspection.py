"""The command list_meetings, and meetings in show_user and delete_user."""

from typing import Any

import django_redis
import pytest

from tests.support.meetings.events import ANN, RED, hour
from tests.support.system.commands import call, call_json, run
from user_service.contrib.meetings.management import inspection
from user_service.store import keys, users

FROM_MONDAY = ("--from", "2030-01-07")


def test_list_meetings_has_one_line_for_each_meeting_or_series(poll_id: str) -> None:
    assert call("list_meetings", RED, *FROM_MONDAY).out.splitlines() == [
        "next\trepeat\ttitle\tplace\torganizer\tid or link\tnot free because of",
        "Mon 2030-01-07 09:00-10:00\tweekly\tInterview\t-\t-\tStandup-1\t-",
        f"Mon 2030-01-07 12:00-13:00\t-\tTeam lunch\t-\t{ANN}\thttp://w2.test/event/{poll_id}\t-",
    ]
    (later,) = call_json("list_meetings", RED, "--from", "2030-01-08")["results"]
    assert (later["start"], later["kind"], later["url"]) == ("2030-01-14T09:00:00+00:00", "api_booking", None)
    assert call_json("list_meetings", ANN) == {"results": []}
    assert call("list_meetings", "nobody@example.org").code == 1


@pytest.mark.usefixtures("poll_id")
def test_list_meetings_with_a_last_date_has_a_line_for_each_date() -> None:
    options = (RED, *FROM_MONDAY, "--to", "2030-01-14")

    assert [line.split("\t")[:3] for line in call("list_meetings", *options).out.splitlines()] == [
        ["time", "repeat", "title"],
        ["Mon 2030-01-07 09:00-10:00", "weekly", "Interview"],
        ["Mon 2030-01-07 12:00-13:00", "-", "Team lunch"],
        ["Mon 2030-01-14 09:00-10:00", "weekly", "Interview"],
    ]
    assert len(call_json("list_meetings", *options)["results"]) == 3


@pytest.mark.usefixtures("poll_id")
def test_delete_user_says_before_it_asks_that_past_meetings_lose_the_user() -> None:
    result = call("delete_user", RED)

    assert "leaves past meetings too" in result.err
    assert "recipes.md#someone-who-leaves" in result.err
    assert (result.code, users.get(RED).email) == (2, RED)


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
