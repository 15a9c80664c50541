"""The command seed_demo."""

import json
from collections.abc import Iterator
from datetime import UTC, datetime

import pytest
import time_machine
from rest_framework.test import APIClient

from tests.support.system.commands import call, run

FIVE = ["ann@example.org", "bob@example.org", "cyd@example.org", "dee@example.org", "eva@example.org"]


@pytest.fixture(autouse=True)
def _noon() -> Iterator[None]:
    """Freeze time at noon, so that the date cannot change between two runs."""
    with time_machine.travel(datetime(2030, 5, 6, 12, tzinfo=UTC)):
        yield


def test_demo_users_are_stored(client: APIClient) -> None:
    seeded = call("seed_demo")

    assert (seeded.code, seeded.err) == (0, "")
    assert seeded.out.startswith("email\toutcome\nann@example.org\tcreated\n")
    assert len(client.get("/users").json()["results"]) == 8
    weeks = client.get("/users/availability", {"email": FIVE}).json()["results"]
    assert all(week["intervals"] for week in weeks)


def test_demo_users_are_reset(client: APIClient) -> None:
    call("seed_demo")
    client.patch("/users/ann@example.org", {"timezone": "UTC"}, format="json")

    again = json.loads(call("seed_demo", "--json").out)["outcomes"]

    assert again.pop("ann@example.org") == "updated"
    assert set(again.values()) == {"unchanged"}
    assert client.get("/users/ann@example.org").json()["timezone"] == "Europe/Berlin"


def test_users_with_other_names_are_kept(client: APIClient) -> None:
    bodies = [{"email": f"{name}@example.org", "name": name} for name in ("ann", "hana")]
    mine = [client.post("/users", body, format="json").json() for body in bodies]

    seeded = json.loads(call("seed_demo", "--json").out)["outcomes"]

    assert [email for email, outcome in seeded.items() if outcome == "kept"] == ["ann@example.org", "hana@example.org"]
    assert [client.get(f"/users/{user['email']}").json() for user in mine] == mine


def test_gil_is_away_in_the_next_weeks() -> None:
    call("seed_demo")

    gil = json.loads(call("show_user", "gil@example.org", "--json").out)

    assert not any(day["free"] for day in gil["dates"])
    assert all(day["is_override"] for day in gil["dates"])
    assert gil["intervals"]


def test_later_runs_move_the_overrides(client: APIClient) -> None:
    call("seed_demo")
    before = client.get("/users/gil@example.org/overrides").json()["overrides"]

    with time_machine.travel(datetime(2031, 5, 5, tzinfo=UTC), tick=False):
        again = json.loads(call("seed_demo", "--json").out)["outcomes"]
        assert set(json.loads(call("seed_demo", "--json").out)["outcomes"].values()) == {"unchanged"}

    assert (again["gil@example.org"], again["ann@example.org"]) == ("updated", "unchanged")
    after = client.get("/users/gil@example.org/overrides").json()["overrides"]
    assert len(after) == len(before)
    assert after[0]["date"] == "2031-05-04"


@pytest.mark.long
def test_output_is_the_same_without_optional_apps() -> None:
    seeded = run("user_service", "seed_demo", ADDITIONS="none")

    names = ("ann", "bob", "cyd", "dee", "eva", "fay", "gil", "hana")
    assert seeded.code == 0
    assert "created 8" in seeded.err  # the audit line
    assert seeded.out.splitlines() == ["email\toutcome", *(f"{name}@example.org\tcreated" for name in names)]
    hana = json.loads(call("show_user", "hana@example.org", "--json").out)
    assert any(day["free"] for day in hana["dates"])
