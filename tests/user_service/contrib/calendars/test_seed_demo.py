"""The calendar that the command seed_demo gives to one demo user."""

import json
from collections.abc import Iterator
from datetime import UTC, datetime

import pytest
import time_machine
from rest_framework.test import APIClient

from tests.support.system.commands import call

HANA = "hana@example.org"


@pytest.fixture(autouse=True)
def _noon() -> Iterator[None]:
    """Freeze time at noon, so that the date cannot change between two runs."""
    with time_machine.travel(datetime(2030, 5, 6, 12, tzinfo=UTC)):
        yield


def seed_hana() -> str:
    """Run the command, and return its outcome for Hana."""
    return str(json.loads(call("seed_demo", "--json").out)["outcomes"][HANA])


def test_hana_is_busy_in_the_next_weeks() -> None:
    assert seed_hana() == "created"

    hana = json.loads(call("show_user", HANA, "--json").out)

    assert hana["intervals"]
    assert all(day["busy"] and not day["free"] and not day["is_override"] for day in hana["dates"])


def test_later_runs_move_the_busy_time() -> None:
    assert [seed_hana(), seed_hana()] == ["created", "unchanged"]

    with time_machine.travel(datetime(2031, 5, 5, tzinfo=UTC), tick=False):
        assert [seed_hana(), seed_hana()] == ["updated", "unchanged"]


def test_user_with_another_name_gets_no_calendar(client: APIClient) -> None:
    client.post("/users", {"email": HANA, "name": "Another Hana"}, format="json")

    assert seed_hana() == "kept"
    assert client.get(f"/users/{HANA}/calendars").json()["calendars"] == []
