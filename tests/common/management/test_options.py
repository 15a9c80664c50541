"""Attendees in the arguments of commands."""

from typing import Any

import pytest
from django.core.management.base import CommandError, CommandParser
from rest_framework.exceptions import ValidationError

from common.management.options import add_serializer_arguments, validate_options
from common.scheduling.serializers.queries import AvailabilityQuerySerializer

ANN, BOB, CYD, DEE, EVE = (f"{name}@example.org" for name in ("ann", "bob", "cyd", "dee", "eve"))
OPTIONAL = "--optional-attendees"


def parse_attendees(*arguments: str) -> tuple[Any, ...]:
    parser = CommandParser()
    add_serializer_arguments(parser, AvailabilityQuerySerializer, "attendees")
    values = validate_options(AvailabilityQuerySerializer, vars(parser.parse_args(arguments)), "attendees")
    return values.get("attendees", []), values["optional_attendees"], values.get("pools", [])


@pytest.mark.parametrize(
    ("arguments", "attendees", "optional"),
    [
        ((ANN, BOB, OPTIONAL, CYD, DEE), [ANN, BOB], [CYD, DEE]),
        ((ANN, OPTIONAL, CYD, OPTIONAL, DEE), [ANN], [CYD, DEE]),
        ((OPTIONAL, CYD, DEE, "--min-attendees", "1", ANN), [ANN], [CYD, DEE]),
        ((OPTIONAL, CYD, ANN, BOB), [ANN, BOB], [CYD]),
        ((OPTIONAL, CYD, OPTIONAL, DEE, ANN), [ANN], [CYD, DEE]),
    ],
)
def test_optional_attendees_are_separated_from_positional_ones(
    arguments: tuple[str, ...], attendees: list[str], optional: list[str]
) -> None:
    assert parse_attendees(*arguments) == (attendees, optional, [])


def test_pools_start_with_their_minimum_size() -> None:
    pools = [{"attendees": [ANN, BOB], "min_attendees": 2}, {"attendees": [CYD], "min_attendees": 1}]
    options = ("--pool", "2", ANN, BOB, "--pool", CYD)

    assert parse_attendees(DEE, *options) == ([DEE], [], pools)
    assert parse_attendees(*options, OPTIONAL, DEE, EVE) == ([], [DEE, EVE], pools)


@pytest.mark.parametrize(
    ("pool", "message"),
    [
        (("3", ANN, BOB), "There are only 2 attendees."),
        (("2",), "This list may not be empty."),
        (("ann",), "Enter a valid email address."),
    ],
)
def test_pools_are_checked_as_in_a_request(pool: tuple[str, ...], message: str) -> None:
    with pytest.raises(ValidationError, match=message):
        parse_attendees("--pool", *pool)


@pytest.mark.parametrize("arguments", [(), (OPTIONAL, ANN)])
def test_missing_attendees_exit_with_2(arguments: tuple[str, ...]) -> None:
    with pytest.raises(CommandError, match="The attendees are missing") as exc_info:
        parse_attendees(*arguments)
    assert exc_info.value.returncode == 2
