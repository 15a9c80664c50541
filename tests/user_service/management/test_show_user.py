"""The command show_user."""

import json
import re
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.commands import call, run_on_terminal
from tests.support.user_requests import HOUR_HEADINGS

MONDAY = "Monday    " + " ." * 9 + "##" * 3 + " ." * 12
TUESDAY = "Tuesday   " + " ." * 24


def test_user_is_shown_with_a_drawing_of_the_week(ann: dict[str, Any]) -> None:
    output = call("show_user", " Ann@Example.org ")

    assert (output.code, output.err) == (0, "")
    lines = output.out.splitlines()
    assert lines[: len(ann)] == [f"{name:<12}{value}" for name, value in ann.items()]
    drawn = lines[len(ann) :]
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
    assert output == user.json() | availability.json()


def test_unknown_user_exits_with_1() -> None:
    output = call("show_user", "nobody@example.org")

    assert output == (1, "", "CommandError: There is no user with the email nobody@example.org.\n")


@pytest.mark.usefixtures("ann")
def test_partly_available_hours_are_marked(client: APIClient) -> None:
    week = {"intervals": [{"day": "monday", "start": "08:30", "end": "10:15"}]}
    assert client.put("/users/ann@example.org/availability", week, format="json").status_code == 200

    assert "Monday    " + " ." * 8 + " +## +" + " ." * 13 in call("show_user", "ann@example.org").out.splitlines()
