"""The commands create_event and show_event."""

import json
import re
from typing import Any

import pytest

from tests.support.pages.page_polls import open_browser
from tests.support.system.commands import call as call_command
from tests.support.system.commands import get_audit_lines
from user_service.contrib.meetings import store
from user_service.contrib.meetings.audit import identify_event_id

LUNCH = ("Team lunch", "--timezone", "Europe/Berlin", "--start", "11:00", "--end", "15:00")


def test_new_event_is_printed_as_two_links(api_request: Any, settings: Any, caplog: Any) -> None:
    settings.PUBLIC_URLS = {"user-service": "http://w2.test"}
    created = call_command("create_event", *LUNCH, "--dates", "2030-01-08")

    assert (created.code, created.err) == (0, "")
    everyone, organizer = created.out.splitlines()
    link = re.fullmatch(r"For everyone +http://w2\.test(/event/(\w{16}))", everyone)
    key = re.fullmatch(rf"For the organizer +http://w2\.test{link[1]}#(\w{{24}})", organizer)
    assert api_request("PATCH", f"/events/{link[2]}", {"title": "Dinner"}, key[1]).status_code == 200
    assert get_audit_lines(caplog) == [f"command create_event created object {identify_event_id(link[2])}"]


@pytest.mark.parametrize(
    ("field", "values"),
    [("dates", ["2030-01-08", "2030-01-09", "2030-01-10"]), ("weekdays", ["monday", "tuesday", "friday"])],
)
def test_repeated_option_keeps_all_values(field, values):
    created = call_command("create_event", *LUNCH, f"--{field}", *values[:2], f"--{field}", values[2], "--json")

    assert json.loads(created.out)[field] == values


def test_invalid_option_is_named() -> None:
    rejected = call_command("create_event", *LUNCH, "--weekdays", "someday", "--duration", "0")

    assert rejected.code == 1
    assert "weekdays[0]: One of monday" in rejected.err
    assert "duration: " in rejected.err


def test_event_is_shown_with_its_participants(lunch: Any, answer: Any) -> None:
    answer(lunch, "Ben")

    shown = call_command("show_event", f"http://w2.test{lunch.path.replace('events', 'event')}")

    assert "title          Team lunch\n" in shown.out
    assert re.search(r"^Ben\tyes\t20\S+Z\tno$", shown.out, re.MULTILINE)
    assert lunch.key not in shown.out


def test_lost_organizer_key_can_be_replaced(api_request: Any, lunch: Any) -> None:
    new_key = json.loads(call_command("show_event", lunch.path.rpartition("/")[2], "--new-key", "--json").out)["key"]

    assert api_request("PATCH", lunch.path, {"title": "Dinner"}, lunch.key).status_code == 403
    assert api_request("PATCH", lunch.path, {"title": "Dinner"}, new_key).status_code == 200


def test_new_organizer_key_is_printed_first_whatever_the_event_has(api_request: Any, create_event: Any) -> None:
    days = {"dates": None, "weekdays": ["monday", "tuesday"]}
    days["other_hours"] = [{"day": "tuesday", "start": "12:00", "end": "14:00"}]
    event = create_event(**days)
    series = {"repeat": "weekly", "until": "2030-01-28", "skipped": ["2030-01-21"]}
    slot = {"start": "2030-01-07T12:00:00+01:00", "end": "2030-01-07T13:00:00+01:00"}
    scheduled = api_request("PUT", f"{event.path}/slot", slot | series, event.key)
    assert scheduled.status_code == 200, scheduled.content

    first, *fields = call_command("show_event", event.path.rpartition("/")[2], "--new-key").out.splitlines()

    assert api_request("PATCH", event.path, {"title": "Dinner"}, first.rpartition("#")[2]).status_code == 200
    assert "other_hours    tuesday 12:00 to 14:00" in fields
    assert "series         repeat weekly, until 2030-01-28, skipped 2030-01-21" in fields


def test_unknown_event_is_an_error() -> None:
    shown = call_command("show_event", "0000000000000000")

    assert shown.code == 1
    assert "There is no such poll or meeting." in shown.err


def test_answers_saved_with_the_organizer_key_move_to_the_new_key(api_request: Any, lunch: Any, answer: Any) -> None:
    open_browser(lunch.key).post(lunch.path.replace("events", "event"), {"name": "Ann", "timezone": "UTC"})
    bens_key = answer(lunch, "Ben")

    call_command("show_event", lunch.path.rpartition("/")[2], "--new-key")

    assert api_request("PUT", f"{lunch.path}/people/Ann", {"intervals": []}, lunch.key).status_code == 403
    assert api_request("PUT", f"{lunch.path}/people/Ben", {"intervals": []}, bens_key).status_code == 200
    aggregate = store.get(lunch.path.rpartition("/")[2])
    assert aggregate.event.is_organized_by(aggregate.participants["ann"])
