"""create_user."""

import json
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.system.commands import call, get_audit_lines, run
from user_service.store import users

BOB = "bob@example.org"
GRID = [[int(day < 5 and 9 <= hour < 17) for hour in range(24)] for day in range(7)]


@pytest.mark.parametrize(
    "texts", [["Mon-Fri 9-17"], ["Mon 9-17", "Tue-Fri 9am-5pm"], [json.dumps(GRID)]], ids=["text", "repeated", "grid"]
)
def test_user_is_stored_and_logged(client: APIClient, caplog: pytest.LogCaptureFixture, texts: list[str]) -> None:
    options = [f"--availability={text}" for text in texts]

    created = call("create_user", "Bob@Example.org", "Bob", "--timezone", "Europe/Berlin", *options)

    assert created == (0, f"created {BOB}\n", "")
    assert get_audit_lines(caplog) == [f"command create_user created object user:{users.get(BOB).id}"]
    stored = client.get(f"/users/{BOB}/availability").json()
    assert (stored["timezone"], stored["grid"]) == ("Europe/Berlin", GRID)


def test_defaults_and_json_are_those_of_the_endpoint(client: APIClient) -> None:
    created = json.loads(call("create_user", BOB, "Bob", "--json").out)

    assert created == client.get(f"/users/{BOB}").json()
    assert (created["name"], created["timezone"]) == ("Bob", "UTC")
    assert not users.get(BOB).has_week


def test_clear_week_on_the_12_hour_clock_gets_no_warning() -> None:
    created = call("create_user", BOB, "Bob", "--availability", "M-F 9-5; Sat 9-12")

    assert (created.code, created.out, created.err) == (0, f"created {BOB}\n", "")


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["bob", "Bob"], "email: Enter a valid email address."),
        ([BOB, ""], "name: "),
        ([BOB, "Bob", "--timezone", "Berlin"], "Europe/Berlin"),
        ([BOB, "Bob", "--timezone", ""], "timezone: "),
        ([BOB, "Bob", "--availability", "always"], "Use a format such as: Mon-Fri 9-17"),
        ([BOB, "Bob", "--availability", "Mon-Fri 6-9"], "could be before or after noon"),
        ([BOB, "Bob", "--availability", "Mon 9:10-17"], "quarter"),
        ([BOB, "Bob", "--availability", "[[0"], "availability: Invalid JSON"),
        (["ann@example.org", "Other"], "There is already a user with the email ann@example.org."),
    ],
)
def test_invalid_input_changes_nothing(
    client: APIClient, ann: dict[str, Any], arguments: list[str], message: str
) -> None:
    result = call("create_user", *arguments)

    assert (result.code, result.out) == (1, "")
    assert message in result.err
    assert client.get("/users").json()["results"] == [ann]


@pytest.mark.parametrize(
    ("zones", "code"),
    [
        (["Europe/Berlin"], 1),
        (["Asia/Tokyo", "Europe/Berlin", "Europe/Berlin", "UTC", "UTC"], 1),
        (["Europe/Berlin", "UTC"], 0),
        (["Etc/UTC"], 0),
    ],
)
def test_hours_need_a_time_zone_if_most_users_are_not_in_utc(client: APIClient, zones: list[str], code: int) -> None:
    for number, zone in enumerate(zones):
        call("create_user", f"user{number}@example.org", "User", "--timezone", zone, "--availability", "Mon 9-12")

    result = call("create_user", BOB, "Bob", "--availability", "Mon 9-12")

    assert (result.code, "such as --timezone Europe/Berlin" in result.err) == (code, bool(code))
    assert client.get(f"/users/{BOB}").json().get("timezone") == (None if code else "UTC")


@pytest.mark.parametrize("options", [[], ["--timezone", "UTC", "--availability", "Mon 9-12"]])
def test_user_in_utc_can_join_others_without_hours_or_on_request(ann: dict[str, Any], options: list[str]) -> None:
    assert call("create_user", BOB, "Bob", *options).code == 0
    assert users.get(BOB).timezone == "UTC"


@pytest.mark.long
def test_command_needs_no_optional_app_and_no_token(client: APIClient) -> None:
    arguments = ["create_user", BOB, "Bob", "--availability", "Mon-Fri 9-17", "--json"]

    created = run("user_service", *arguments, ADDITIONS="none", ACCESS="token")

    assert json.loads(created.out)["email"] == BOB
    assert client.get(f"/users/{BOB}/availability").json()["grid"] == GRID
