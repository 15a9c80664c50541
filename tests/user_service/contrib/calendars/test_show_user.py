"""The next two weeks of a user with a calendar, as the command show_user prints them."""

import json
from collections.abc import Iterator
from datetime import UTC, datetime
from typing import Any

import pytest
import time_machine
from rest_framework.test import APIClient

from tests.support.system.commands import call
from tests.support.users.user_requests import HOUR_HEADINGS
from user_service.contrib.calendars import store
from user_service.contrib.calendars.models import Calendar, CalendarState


@pytest.fixture
def late_in_march(client: APIClient, ann: dict[str, Any]) -> Iterator[None]:
    """It is Sunday in Berlin. Ann is busy on Monday, away on Tuesday, and has two hours on Wednesday."""
    calendar = [("2030-04-01T07:00:00Z", "2030-04-01T08:00:00Z"), ("2030-04-01T09:20:00Z", "2030-04-01T15:00:00Z")]
    busy = {"kind": "busy", "intervals": [{"start": start, "end": end} for start, end in calendar]}
    client.put("/users/ann@example.org/calendars/work", busy, format="json")
    client.put("/users/ann@example.org/overrides/2030-04-02", {"intervals": []}, format="json")
    morning = {"intervals": [{"start": "01:00", "end": "03:00"}]}
    for day in ("2030-03-31", "2030-04-03"):
        assert client.put(f"/users/ann@example.org/overrides/{day}", morning, format="json").status_code == 201
    with time_machine.travel(datetime(2030, 3, 30, 23, 30, tzinfo=UTC), tick=False):
        yield


@pytest.mark.usefixtures("late_in_march")
def test_the_next_two_weeks_are_drawn_by_date() -> None:
    lines = call("show_user", "ann@example.org").out.split("\n\n")[1].splitlines()

    assert lines[:5] == [
        HOUR_HEADINGS,
        # DST skips the hour from two to three.
        "Sun 31 Mar" + " ." + "##" + "  " + " ." * 21 + " override",
        "Mon  1 Apr" + " ." * 9 + " x" + "##" + " +" + " ." * 12,
        "Tue  2 Apr" + " ." * 24 + " away",
        "Wed  3 Apr" + " ." + "##" * 2 + " ." * 21 + " override",
    ]
    assert len(lines) == 15
    assert lines[-1].startswith("Sat 13 Apr")


@pytest.mark.usefixtures("late_in_march")
def test_json_has_the_available_and_the_busy_time_of_each_date() -> None:
    dates = json.loads(call("show_user", "ann@example.org", "--json").out)["dates"]

    assert [day["date"] for day in (dates[0], dates[-1])] == ["2030-03-31", "2030-04-13"]
    assert dates[0]["free"] == [{"start": "2030-03-31T01:00:00+01:00", "end": "2030-03-31T03:00:00+02:00"}]
    assert dates[1] == {
        "date": "2030-04-01",
        "day": "monday",
        "is_override": False,
        "free": [{"start": "2030-04-01T10:00:00+02:00", "end": "2030-04-01T11:20:00+02:00"}],
        "busy": [
            {"start": "2030-04-01T09:00:00+02:00", "end": "2030-04-01T10:00:00+02:00"},
            {"start": "2030-04-01T11:20:00+02:00", "end": "2030-04-01T17:00:00+02:00"},
        ],
    }
    assert dates[2] == {"date": "2030-04-02", "day": "tuesday", "is_override": True, "free": [], "busy": []}


@pytest.mark.usefixtures("late_in_march")
def test_each_busy_time_of_the_two_weeks_names_its_calendar() -> None:
    assert call("show_user", "ann@example.org").out.split("\n\n")[-1].splitlines() == [
        "busy\tcalendar",
        "Mon 2030-04-01 09:00-10:00\twork",
        "Mon 2030-04-01 11:20-17:00\twork",
    ]
    assert json.loads(call("show_user", "ann@example.org", "--from", "2030-04-02", "--json").out)["busy_times"] == []


@pytest.mark.usefixtures("ann")
def test_failing_calendar_is_shown_with_its_reason_on_one_line() -> None:
    failing = Calendar(
        name="team", kind="feed", state=CalendarState.FAILING, reason="Not\n\x1b[2Jfound", secret="s3cret"
    )
    store.change_calendar("ann@example.org", "team", lambda user, old: failing)

    text = call("show_user", "ann@example.org").out
    as_json = call("show_user", "ann@example.org", "--json").out

    assert text.splitlines()[-1] == "team\tfeed\tfailing\t-\tNot  [2Jfound"
    (calendar,) = json.loads(as_json)["calendars"]
    assert (calendar["name"], calendar["state"], calendar["as_of"]) == ("team", "failing", None)
    assert "s3cret" not in text + as_json
