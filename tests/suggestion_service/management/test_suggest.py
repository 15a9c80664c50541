"""The commands suggest and check_health."""

import json
import re
from typing import Any

import pytest

from tests.support.system.commands import call, run, run_on_terminal
from tests.support.system.servers import Service
from tests.support.users.factories import StoreUser, email

ANN, BOB = map(email, ("ann", "bob"))
WINDOW = ["--start", "2037-11-23", "--end", "2037-11-24"]


@pytest.fixture(autouse=True)
def _attendees(store_user: StoreUser, availability: Service) -> None:
    """Store Ann and Bob, who share a morning hour on Mondays."""
    store_user("ann", "monday 09-11")
    store_user("bob", "monday 10-12")


def suggest(*arguments: str) -> Any:
    return call("suggest", *arguments, *WINDOW)


def test_pipes_get_lines_with_tabs() -> None:
    output = suggest(ANN, BOB)

    assert (output.code, output.err) == (0, "")
    assert output.out == (
        "day\tstart\tend\tfree\tmissing\nmonday\t2037-11-23T10:00+00:00\t2037-11-23T11:00+00:00\t2\t\n"
    )


@pytest.mark.long
def test_a_terminal_gets_a_table() -> None:
    options = ["--min-attendees", "1", "--prefer", "best", "--limit", "3", "--duration", "30", "--step", "30"]
    output = run_on_terminal("suggestion_service", "suggest", ANN, BOB, *options, *WINDOW)

    assert output.code == 0
    assert [line.split()[2] for line in output.out.splitlines() if "monday" in line] == ["10:00", "10:30", "09:00"]


def test_a_seed_repeats_the_json() -> None:
    first, second = (suggest(ANN, "--prefer", "random", "--seed", "7", "--step", "5", "--json").out for _ in range(2))

    assert first == second
    result = json.loads(first)
    assert (result["seed"], len(result["suggestions"])) == (7, 1)


def test_a_random_suggestion_prints_its_seed() -> None:
    output = suggest(ANN, "--prefer", "random", "--step", "5")

    assert re.fullmatch(r"To get the same again: --seed \d+\n", output.err)
    assert suggest(ANN, "--prefer", "random", "--step", "5", *output.err.split()[-2:]).out == output.out


@pytest.mark.long
def test_help_shows_the_range_of_each_option() -> None:
    displayed = " ".join(run("suggestion_service", "suggest", "--help").out.split())

    assert "--duration N Minutes. 1 to 1440. Default: 60." in displayed
    assert "another attendee becomes available. One of 5, 10, 15, 20, 30, 45, 60. Default: 60." in displayed
    assert "--limit N The maximum number of suggestions. 1 to 500. Default: 1." in displayed


def test_the_longest_common_time_is_printed_if_it_is_too_short() -> None:
    output = suggest(ANN, BOB, "--duration", "61")

    assert (output.code, output.out) == (0, "")
    assert output.err.splitlines() == [
        "Nothing found: the longest common time, 60 minutes, is too short.",
        "For 60 minutes: Monday, 2037-11-23T10:00+00:00",
    ]


def test_align_uses_the_time_zone() -> None:
    aligned = ["--align", "60", "--timezone", "Asia/Kathmandu"]

    assert "\t2037-11-23T15:00+05:45\t" in suggest(ANN, *aligned).out
    assert suggest(ANN, *aligned, "--duration", "120").err == (
        "Nothing found: counted from a start on a multiple of 60 minutes, the longest common time, 105 minutes, "
        "is too short.\nFor 105 minutes: Monday, 2037-11-23T15:00+05:45\n"
    )


@pytest.mark.parametrize(("timezone", "local_times"), [("Asia/Calcutta", []), ("UTC", ["  Kolkata 09:00"])])
def test_series_shows_the_local_time_once_for_each_other_time_zone(store_user, timezone, local_times):
    attendees = [store_user(city.lower(), "monday 09-10", timezone=f"Asia/{city}") for city in ("Calcutta", "Kolkata")]
    series = ["--repeat", "weekly", "--start", "2037-11-23", "--end", "2037-12-07", "--timezone", timezone]

    assert call("suggest", *attendees, *series).out.splitlines()[2:] == local_times


@pytest.mark.parametrize("options", [[], ["--timezone", "UTC"]])
def test_series_names_each_city_of_a_time_zone(store_user, options):
    attendees = [store_user(city.lower(), "monday 14-15", timezone=f"Europe/{city}") for city in ("Jersey", "London")]
    series = ["--repeat", "weekly", "--start", "2030-01-07", "--end", "2030-01-21", *options]

    assert call("suggest", *attendees, *series).out.splitlines()[2:] == ["  London, Jersey 14:00"]


def test_errors_are_printed() -> None:
    assert suggest(ANN, "--step", "7") == (1, "", "CommandError: step: One of 5, 10, 15, 20, 30, 45, 60.\n")
    assert suggest(ANN, "--align", "7") == (1, "", "CommandError: align: One of 5, 10, 15, 30, 60.\n")
    assert suggest("x@example.org").err.endswith("\nunknown_attendees: x@example.org\n")


def test_check_health_lists_all_dependencies() -> None:
    checked = call("check_health")

    assert (checked.code, checked.err) == (0, "")
    assert [line.split("\t")[:2] for line in checked.out.splitlines()[1:]] == [
        ["suggestion-service", "healthy"],
        ["  availability-service", "healthy"],
        ["    user-service", "healthy"],
        ["      redis", "healthy"],
    ]
