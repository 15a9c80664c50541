"""update_user."""

import json

import pytest

from tests.support.system.commands import call, get_audit_lines
from user_service.store import users

ANN = "ann@example.org"

pytestmark = pytest.mark.usefixtures("ann")


def test_changes_are_stored_printed_and_logged(client, caplog):
    week = ("--availability", "Mon-Fri 9am-5pm", "--availability", "Sat 10-12")

    updated = call("update_user", "Ann@Example.org", "--name", "Anna", "--timezone", "Asia/Tokyo", *week)

    assert updated == (0, f"updated {ANN}: Anna, Asia/Tokyo\nMon-Fri 09:00-17:00\nSat 10:00-12:00\n", "")
    assert get_audit_lines(caplog) == [f"command update_user updated object user:{users.get(ANN).id}"]
    stored = client.get(f"/users/{ANN}/availability").json()
    assert (stored["timezone"], len(stored["intervals"])) == ("Asia/Tokyo", 6)


def test_omitted_options_keep_their_values(client):
    updated = json.loads(call("update_user", ANN, "--name", "Anna", "--json").out)

    assert updated == client.get(f"/users/{ANN}").json() | client.get(f"/users/{ANN}/availability").json()
    assert (updated["name"], updated["timezone"], len(updated["intervals"])) == ("Anna", "Europe/Berlin", 1)


def test_empty_text_clears_the_week():
    assert call("update_user", ANN, "--availability", "").out.endswith("\nnever available\n")
    assert users.get(ANN).week == 0


@pytest.mark.parametrize(
    ("options", "error"),
    [
        (["--timezone", "Europe/Berlyn"], "Did you mean 'Europe/Berlin'"),
        (["--timezone", "EST"], "timezone: "),
        (["--name", ""], "name: "),
        (["--availability", "Funday 9-17"], "availability: 'Funday' is no day."),
        (["--availability", "Mon 9:10-17"], "quarter"),
    ],
)
def test_one_mistake_changes_nothing(options, error):
    before = users.get(ANN)

    result = call("update_user", ANN, "--name", "Anna", *options)

    assert (result.code, result.out, users.get(ANN)) == (1, "", before)
    assert error in result.err


def test_unknown_user_and_missing_options_are_errors():
    assert "There is no user" in call("update_user", "eve@example.org", "--name", "Eve").err
    assert call("update_user", ANN) == (2, "", "CommandError: Pass --name, --timezone or --availability.\n")


def test_create_user_points_here_if_the_email_is_taken():
    assert "update_user" in call("create_user", ANN, "Ann").err


def test_first_hours_need_a_time_zone_if_most_users_are_not_in_utc(client):
    for email in ("bo@example.org", "cy@example.org"):
        call("create_user", email, "Colleague", "--timezone", "Europe/Berlin", "--availability", "Mon 9-17")
    call("create_user", "new@example.org", "New")
    command = ("update_user", "new@example.org", "--availability", "Mon 9-17")

    assert "--timezone Europe/Berlin" in call(*command).err
    assert client.get("/users/new@example.org/availability").json()["intervals"] == []
    assert "--timezone" not in call("update_user", "nobody@example.org", *command[2:]).err
    assert call(*command, "--timezone", "UTC").code == 0
    assert call(*command).code == 0
