"""The command show_user."""

import json
import re
from typing import Any

import pytest
from rest_framework.test import APIClient

from common.domain.window import FIRST_YEAR, LAST_YEAR
from tests.support.system.commands import call, run_on_terminal
from tests.support.users.user_requests import HOUR_HEADINGS
from user_service.store import users

MONDAY = "Monday    " + " ." * 9 + "##" * 3 + " ." * 12
TUESDAY = "Tuesday   " + " ." * 24


def test_user_is_shown_with_a_drawing_of_the_week(ann: dict[str, Any]) -> None:
    output = call("show_user", " Ann@Example.org ")

    assert (output.code, output.err) == (0, "")
    lines = output.out.splitlines()
    assert lines[: len(ann)] == [f"{name:<12}{value}" for name, value in ann.items()]
    user_id, sharing, *drawn = lines[len(ann) :]
    assert (user_id, sharing) == (f"id          {users.get('ann@example.org').id}", "sharing     everyone")
    assert drawn[:3] == [HOUR_HEADINGS, MONDAY, TUESDAY]
    assert [line.split()[0] for line in drawn[1:8]] == [
        "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday",
    ]  # fmt: skip


@pytest.mark.long
@pytest.mark.usefixtures("ann")
def test_terminal_gets_colors() -> None:
    output = run_on_terminal("user_service", "show_user", "ann@example.org")

    assert output.code == 0
    week, dates = output.out.split("\n\n")
    assert week.count("\x1b[1;32m##\x1b[0m") == 3
    assert dates.count("\x1b[1;32m##\x1b[0m") == 6


@pytest.mark.long
@pytest.mark.usefixtures("ann")
def test_no_color_leaves_the_drawing() -> None:
    output = run_on_terminal("user_service", "show_user", "ann@example.org", NO_COLOR="1")

    assert MONDAY in re.sub(r"\x1b\[[01]m", "", output.out)


@pytest.mark.usefixtures("ann")
def test_json_has_the_api_responses_and_the_agenda(client: APIClient) -> None:
    output = json.loads(call("show_user", "ann@example.org", "--json").out)

    user, availability = client.get("/users/ann@example.org"), client.get("/users/ann@example.org/availability")
    assert len(output.pop("dates")) == 14
    assert output.items() >= (user.json() | availability.json()).items()
    assert output["sharing"] == client.get("/users/ann@example.org/sharing").json()
    assert (output["id"], output["accounts"]) == (users.get("ann@example.org").id, [])


@pytest.mark.usefixtures("ann")
def test_sharing_list_is_shown(client: APIClient) -> None:
    client.put("/users/ann@example.org/sharing", {"rule": "list", "people": ["bob@example.org"]}, format="json")

    assert "\nsharing     list: bob@example.org\n" in call("show_user", "ann@example.org").out


@pytest.mark.usefixtures("ann")
@pytest.mark.parametrize("day", ["2030-01-08", f"{FIRST_YEAR}-01-01", f"{LAST_YEAR}-12-31"])
def test_from_selects_the_first_date(day: str) -> None:
    dates = json.loads(call("show_user", "ann@example.org", "--from", day, "--json").out)["dates"]

    assert (dates[0]["date"], len(dates)) == (day, 14)


@pytest.mark.parametrize("day", ["tuesday", "2030-02-30", "0001-01-01", "9999-12-31", ""])
def test_invalid_from_date_is_rejected(day: str) -> None:
    output = call("show_user", "ann@example.org", "--from", day)

    assert output.code != 0
    assert "argument --from: " in output.err


def test_unknown_user_exits_with_1() -> None:
    output = call("show_user", "nobody@example.org")

    assert output == (1, "", "CommandError: There is no user with the email nobody@example.org.\n")


@pytest.mark.usefixtures("ann")
def test_partly_available_hours_are_marked(client: APIClient) -> None:
    week = {"intervals": [{"day": "monday", "start": "08:30", "end": "10:15"}]}
    assert client.put("/users/ann@example.org/availability", week, format="json").status_code == 200

    assert "Monday    " + " ." * 8 + " +## +" + " ." * 13 in call("show_user", "ann@example.org").out.splitlines()
