"""The warnings of the command suggest about incomplete calendars."""

import json

import pytest
import requests

from tests.support.scheduling.queries import put_resource
from tests.support.system.commands import call
from tests.support.users.factories import email

ANN = email("ann")


@pytest.fixture(autouse=True)
def _ann(store_user, availability):
    store_user("ann", "monday 09-11")


def add_unread_calendar(users):
    upload = {"data": b"BEGIN:VCALENDAR", "headers": {"Content-Type": "text/calendar"}}
    assert requests.put(f"{users.url}/users/{ANN}/calendars/file", **upload, timeout=30).ok  # no worker reads it


@pytest.mark.parametrize("options", [[], ["--repeat", "weekly"], ["--duration", "180"]])
def test_incomplete_calendar_only_adds_a_line_to_standard_error(users, store_user, options):
    bob = store_user("bob", "monday 09-11")
    put_resource(users, ANN, "availability", {"intervals": []})  # so the calendar blocks no free time
    arguments = ["suggest", ANN, bob, "--min-attendees", "1", "--start", "2030-01-07", *options]
    before = call(*arguments)
    add_unread_calendar(users)

    as_text, as_json = call(*arguments), call(*arguments, "--json")

    assert as_text == (
        0,
        before.out,
        f"A calendar of Ann has not been read, so none of their time is free.\n{before.err}",
    )
    assert (json.loads(as_json.out)["calendars"]["unread"], as_json.err) == ([ANN], "")


def test_warning_for_an_event_names_nobody(users):
    poll = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "12:00"}
    event_id = requests.post(f"{users.url}/events", json=poll, timeout=30).json()["id"]
    assert requests.put(f"{users.url}/events/{event_id}/people/Ann", json={"email": ANN}, timeout=30).ok
    add_unread_calendar(users)

    result = call("suggest", "--event", event_id)

    assert (result.code, result.out) == (0, "")
    assert [line for line in result.err.splitlines() if "calendar" in line] == [
        "Someone’s calendar isn’t fully synced, which can block free times or hide appointments."
    ]
