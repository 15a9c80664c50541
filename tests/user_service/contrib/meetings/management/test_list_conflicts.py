"""The command list_conflicts."""

import json

import pytest
from cryptography.fernet import Fernet

from tests.support.meetings.events import ANN, BEN, MONDAY, RED, hour
from tests.support.system.commands import call

WEEKLY = {"repeat": "weekly", "until": "2030-01-21", "if_free": False}
WEEK_OFF = ("POST", "overrides", {"from": "2030-01-07", "to": "2030-01-13", "intervals": []})
NO_MONDAYS = ("PUT", "availability", {"intervals": [{"day": "friday", "start": "09:00", "end": "17:00"}]})
DENTIST = ("PUT", "calendars/private", {"kind": "busy", "intervals": [{**hour(9), "start": "2030-01-07T09:30:00Z"}]})
COPY = ("PUT", "calendars/work", {"kind": "busy", "intervals": [hour(9)]})
UNREAD = ("PUT", "calendars/feed", {"kind": "feed", "url": "https://calendar.invalid/ben.ics"})  # no worker runs


@pytest.fixture
def change_ben(api_request, settings):
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]

    def change_ben(method, path, body):
        assert api_request(method, f"/users/{BEN}/{path}", body).status_code in (200, 201, 202)

    return change_ben


def list_unavailable():
    items = json.loads(call("list_conflicts", "--json").out)["unavailable"]
    return [(item["email"], item["because"], [slot["start"][8:10] for slot in item["slots"]]) for item in items]


def test_two_series_are_one_line_for_the_user_who_attends_both(book):
    book("one", hour(9, 12), ANN, BEN, title="Long", **WEEKLY)
    book("two", hour(10), BEN, RED, title="Short", skipped=["2030-01-14"], **WEEKLY)
    book("adjacent", hour(12), ANN, BEN, buffer=30, if_free=False)

    header, row = (line.split("\t") for line in call("list_conflicts").out.splitlines())

    assert header == ["email", "next", "dates", "title", "id or link", "reason"]
    assert row == [BEN, "Mon 2030-01-07 10:00-11:00", "2", "Long", "one", "another meeting: Short (two)"]


def test_overlaps_that_have_ended_are_omitted(book, time_machine):
    book("one", hour(9, 12), ANN, **WEEKLY)
    book("two", hour(10), ANN, **WEEKLY)
    time_machine.move_to("2030-01-14T11:00Z")

    [conflict] = json.loads(call("list_conflicts", "--json").out)["results"]

    assert conflict["overlaps"] == [{"start": "2030-01-21T10:00:00+00:00", "end": "2030-01-21T11:00:00+00:00"}]
    assert {meeting["id"] for meeting in conflict["meetings"]} == {"one", "two"}


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ([WEEK_OFF], [(BEN, "date", ["07"])]),
        ([NO_MONDAYS], [(BEN, "week", ["07", "14", "21"])]),
        ([DENTIST], [(BEN, "calendar", ["07"])]),
        ([COPY], []),
        ([UNREAD], []),
        ([COPY, DENTIST], [(BEN, "calendar", ["07"])]),
        (
            [DENTIST, ("PUT", "overrides/2030-01-21", {"intervals": []})],
            [(BEN, "calendar", ["07"]), (BEN, "date", ["21"])],
        ),
    ],
    ids=["week off", "new week", "appointment", "copy", "unread", "copy and appointment", "two reasons"],
)
def test_meeting_at_which_a_user_is_no_longer_free_is_listed(book, change_ben, changes, expected):
    book("lesson", hour(9), **WEEKLY)

    for change in changes:
        change_ben(*change)

    assert list_unavailable() == expected


def test_all_commands_mark_the_affected_meeting(book, change_ben):
    book("lesson", hour(9), **WEEKLY)
    change_ben("PUT", "overrides/2030-01-14", {"intervals": []})
    options = (BEN, "--from", "2030-01-07")

    assert call("list_conflicts").out.splitlines()[1:] == [
        f"{BEN}\tMon 2030-01-14 09:00-10:00\t1\tInterview\tlesson\ta day off or changed hours"
    ]
    assert [line.split("\t")[-1] for line in call("show_user", *options).out.splitlines()[-3:]] == [
        "not free because of",
        "-",
        "a day off or changed hours",
    ]
    assert call("list_meetings", *options).out.endswith("\tlesson\ta day off or changed hours on 2030-01-14\n")
    [listed] = json.loads(call("list_meetings", *options, "--json").out)["results"]
    assert [(conflict["start"][:10], conflict["because"]) for conflict in listed["conflicts"]] == [
        ("2030-01-14", "date")
    ]


def test_past_meeting_is_not_marked(book, change_ben, time_machine):
    book("lesson", hour(9), **WEEKLY)
    change_ben(*NO_MONDAYS)
    time_machine.move_to("2030-01-08T00:00Z")

    assert list_unavailable() == [(BEN, "week", ["14", "21"])]
    shown = json.loads(call("show_user", BEN, "--from", "2030-01-07", "--json").out)["meetings"]
    assert [len(meeting["conflicts"]) for meeting in shown] == [0, 1]


def test_poll_that_follows_a_week_is_listed(book, change_ben, create_event, api_request):
    poll = create_event(**MONDAY)
    api_request("PUT", f"{poll.path}/people/Ben", {"email": BEN})
    assert api_request("PUT", f"{poll.path}/slot", hour(9), poll.key).status_code == 200
    assert list_unavailable() == []

    change_ben(*WEEK_OFF)

    assert list_unavailable() == [(BEN, "date", ["07"])]
