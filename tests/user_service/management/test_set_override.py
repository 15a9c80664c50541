"""set_override."""

import json

import pytest

from tests.support.system.commands import call, get_audit_lines
from user_service.store import users

ANN = "ann@example.org"

pytestmark = pytest.mark.usefixtures("ann")


def list_days():
    return [day.day for day in sorted(users.get(ANN).overrides)]


def test_week_off_is_stored_and_logged(client, caplog):
    stored = json.loads(call("set_override", ANN, "2030-01-07", "2030-01-13", "--hours", "off", "--json").out)

    assert get_audit_lines(caplog) == [f"command set_override updated object user:{users.get(ANN).id}"]
    assert stored == client.get(f"/users/{ANN}/overrides").json()
    assert [override["intervals"] for override in stored["overrides"]] == [[]] * 7


def test_table_shows_what_is_stored_in_the_range():
    call("set_override", ANN, "2030-01-08", "--hours", "off")

    result = call("set_override", ANN, "2030-01-07", "2030-01-13", "--hours", "9-12, 2pm-4pm", "--days", "Mon, Fri")

    assert result.out.splitlines() == [
        "date\thours",
        "Mon 2030-01-07\t09:00-12:00, 14:00-16:00",
        "Tue 2030-01-08\toff",
        "Fri 2030-01-11\t09:00-12:00, 14:00-16:00",
    ]


def test_clear_removes_only_the_given_dates():
    call("set_override", ANN, "2030-01-07", "2030-01-13", "--hours", "off")

    assert call("set_override", ANN, "2030-01-07", "--clear").out == "no overrides on these dates\n"
    call("set_override", ANN, "2030-01-01", "2030-01-12", "--clear", "--days", "Wed-Sun")

    assert list_days() == [8, 13]


@pytest.mark.parametrize(
    ("arguments", "error"),
    [
        (["2030-02-31", "--hours", "off"], "from: Write a valid date as year-month-day"),
        (["2030-01-08", "2030-01-07", "--clear"], "to: The last date must not be before the first."),
        (["2030-01-08", "2032-01-07", "--hours", "off"], "At most 366 days"),
        (["2030-01-08", "--hours", "22-6"], "hours: '22-6' ends before it starts."),
        (["2030-01-08", "--hours", "off", "--days", "Funday"], "days: 'Funday' is no day."),
        (["2030-01-08", "--hours", "off", "--days", "Mon"], "days: None of these weekdays"),
        (["2030-01-08"], "--hours --clear is required"),
    ],
)
def test_mistake_changes_nothing(arguments, error):
    result = call("set_override", ANN, *arguments)

    assert (result.code, result.out, list_days()) == (1, "", [])
    assert error in result.err


@pytest.mark.parametrize(("hours", "timezone"), [("9-17", "Europe/Berlin"), ("off", "Etc/UTC")])
def test_first_override_needs_a_time_zone_if_most_users_are_not_in_utc(client, hours, timezone):
    for email in ("bo@example.org", "cy@example.org", "di@example.org"):
        call("create_user", email, "Colleague", "--timezone", "Europe/Berlin", "--availability", "Mon 9-17")
    call("create_user", "new@example.org", "New")
    command = ("set_override", "new@example.org", "2030-01-07")

    assert "update_user new@example.org --timezone Europe/Berlin" in call(*command, "--hours", hours).err
    assert client.get("/users/new@example.org/overrides").json()["overrides"] == []
    assert call(*command, "--clear").code == 0

    call("update_user", "new@example.org", "--timezone", timezone)

    assert call(*command, "--hours", hours).code == 0
