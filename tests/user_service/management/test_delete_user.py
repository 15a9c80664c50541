"""The command delete_user."""

import json

import pytest
from rest_framework.test import APIClient

from tests.support.system.commands import call, run, run_on_terminal

ANN, BOB, NOBODY = "ann@example.org", "bob@example.org", "nobody@example.org"
pytestmark = pytest.mark.usefixtures("ann")


def test_yes_option_skips_confirmation(client: APIClient) -> None:
    assert client.post("/users", {"email": BOB, "name": "Bob"}, format="json").status_code == 201

    assert call("delete_user", "Ann@Example.org", BOB, "--yes") == (0, f"deleted {ANN}\ndeleted {BOB}\n", "")

    assert client.get("/users").json()["results"] == []


def test_unknown_users_exit_with_1_and_the_others_are_deleted(client: APIClient) -> None:
    deleted = call("delete_user", NOBODY, ANN, "--yes", "--json")

    assert (deleted.code, deleted.err) == (1, f"CommandError: There is no user with the email {NOBODY}.\n")
    assert json.loads(deleted.out) == {"deleted": [ANN], "unknown": [NOBODY], "organized": [], "meetings": []}
    assert client.get(f"/users/{ANN}").status_code == 404


@pytest.mark.long
def test_pipe_requires_the_yes_option(client: APIClient) -> None:
    deleted = run("user_service", "delete_user", ANN, stdin="y\n")

    assert (deleted.code, deleted.out) == (2, "")
    assert deleted.err.endswith("CommandError: Add --yes to delete without confirmation.\n")
    assert client.get(f"/users/{ANN}").status_code == 200


@pytest.mark.long
@pytest.mark.parametrize(("reply", "code", "status"), [("y", 0, 404), ("", 1, 200)])
def test_terminal_prompts_for_confirmation(client: APIClient, reply: str, code: int, status: int) -> None:
    deleted = run_on_terminal("user_service", "delete_user", ANN, typed=f"{reply}\n")

    assert f"Delete {ANN} and everything that belongs to them? [y/N]" in deleted.out
    assert deleted.code == code
    assert client.get(f"/users/{ANN}").status_code == status
