"""The command common."""

import json
from typing import Any

import pytest

from tests.support.system.commands import call, run, run_on_terminal
from tests.support.system.servers import HOST, free_port
from tests.support.users.factories import StoreUser, email

ANN, BOB, CYD = map(email, ("ann", "bob", "cyd"))
WINDOW = ["--start", "2026-11-23", "--end", "2026-11-24"]


@pytest.fixture(autouse=True)
def _attendees(store_user: StoreUser) -> None:
    """Ann and Bob share a morning hour on Mondays; Cyd has an evening."""
    store_user("ann", "monday 09-11")
    store_user("bob", "monday 10-12")
    store_user("cyd", "monday 20-21")


def common(*arguments: str) -> Any:
    return call("common", *arguments)


def test_pipes_get_lines_with_tabs() -> None:
    output = common(ANN, BOB, *WINDOW, "--timezone", "Asia/Kolkata")

    assert (output.code, output.err) == (0, "")
    assert output.out == ("day\tstart\tend\tminutes\nmonday\t2026-11-23T15:30+05:30\t2026-11-23T16:30+05:30\t60\n")


@pytest.mark.long
def test_terminal_gets_a_table_with_missing_attendees() -> None:
    output = run_on_terminal(
        "availability_service", "common", ANN, BOB, "--optional-attendees", CYD, "--min-attendees", "1", *WINDOW
    )

    assert output.code == 0
    assert "Times in UTC:" in output.out
    rows = [line.split() for line in output.out.splitlines() if "monday" in line]
    assert [row[1:] for row in rows] == [
        ["2026-11-23", "09:00", "2026-11-23", "10:00", "60", "1", f"{BOB},", CYD],
        ["2026-11-23", "10:00", "2026-11-23", "11:00", "60", "2", CYD],
        ["2026-11-23", "11:00", "2026-11-23", "12:00", "60", "1", f"{ANN},", CYD],
    ]


def test_optional_attendees_may_come_before_the_others() -> None:
    result = json.loads(common("--optional-attendees", BOB, "--optional-attendees", CYD, ANN, *WINDOW, "--json").out)

    assert (result["attendees"], result["optional_attendees"]) == ([ANN], [BOB, CYD])


@pytest.mark.long
def test_terminal_shows_offsets_if_they_change() -> None:
    week = ["--start", "2026-10-19", "--end", "2026-10-31", "--timezone", "Europe/Berlin"]

    output = run_on_terminal("availability_service", "common", CYD, *week)

    assert "2026-10-26T21:00+01:00" in output.out


def test_json_has_the_fields_of_the_api_without_names() -> None:
    result = json.loads(common(ANN, BOB, "--min-attendees", "1", "--no-names", "--json", *WINDOW).out)

    assert [(item["start"], item["available_count"]) for item in result["common"]] == [
        ("2026-11-23T09:00:00+00:00", 1),
        ("2026-11-23T10:00:00+00:00", 2),
        ("2026-11-23T11:00:00+00:00", 1),
    ]
    assert "missing" not in result["common"][0]


def test_reason_and_blockers_are_printed_without_common_time() -> None:
    output = common(ANN, BOB, CYD, *WINDOW)

    assert (output.code, output.out) == (0, "")
    assert output.err.splitlines() == [
        "Nothing found: everyone has free time, but not at the same time.",
        f"Blocked by: {CYD} (usually not free then)",
    ]


def test_each_invalid_option_and_unknown_attendee_is_printed() -> None:
    bad = common("ann", "--start", "2026-02-30", "--min-attendees", "0")
    assert (bad.code, bad.out) == (1, "")
    assert bad.err.splitlines() == [
        "CommandError: attendees[0]: Enter a valid email address.",
        "min_attendees: Ensure this value is greater than or equal to 1.",
        "start: There is no such date or time: 2026-02-30.",
    ]
    unknown = common(ANN, "x@example.org", "y@example.org")
    assert (unknown.code, unknown.out) == (1, "")
    assert unknown.err.startswith("CommandError: ")
    assert unknown.err.endswith("\nunknown_attendees: x@example.org, y@example.org\n")


@pytest.mark.long
def test_error_about_user_service_names_its_expected_address() -> None:
    port = free_port()

    output = run("availability_service", "common", ANN, USER_SERVICE_URL="", USER_SERVICE_PORT=str(port))

    assert (output.code, output.out) == (1, "")
    assert output.err == (
        "CommandError: user-service cannot be reached.\n"
        f"Is W2Meet running? user-service should be at {HOST}:{port}. "
        "If it runs elsewhere, set USER_SERVICE_URL or USER_SERVICE_PORT.\n"
    )


@pytest.mark.parametrize("separator", ["; ", "\n"])
def test_wrong_separator_between_attendees_names_the_right_one(separator):
    assert "Separate the addresses with commas." in common(f"{ANN}{separator}{BOB}", *WINDOW).err
    assert common(f"{ANN},{BOB}", *WINDOW).code == 0
