"""The day sheet and the conflicts, beside moved dates, declines and invitations."""

import json

from tests.support.meetings.moved_series import ALL, MOVED, WEEKLY
from tests.support.meetings.office import local, parse_slot
from tests.support.system import commands


def print_sheet():
    first, last = (f"{local(start):%Y-%m-%d}" for start, _ in (min(ALL), max(ALL)))
    return commands.call("list_meetings", "--from", first, "--to", last, "--json").out


def test_sheet_has_each_date_of_a_page_booking_but_not_its_id(office, path):
    office.block("Ben", MOVED)

    output = print_sheet()

    lines = {parse_slot(line): line for line in json.loads(output)["results"]}
    assert list(lines) == sorted(ALL)
    assert path.rpartition("/")[2] not in output
    assert {(line["kind"], *line["names"]) for line in lines.values()} == {("page_booking", "Ann", "Ben")}
    assert [(slot, each["name"]) for slot, line in lines.items() for each in line["conflicts"]] == [(MOVED, "Ben")]


def test_attendee_who_has_declined_is_neither_named_nor_a_conflict(office, path):
    office.block("Ben", MOVED)
    office.use_link("Ben", path, remove="Ben")

    assert [(line["names"], line["conflicts"]) for line in json.loads(print_sheet())["results"]] == [
        (["Ann"], [])
    ] * len(ALL)


def test_put_that_only_ends_the_conflict_of_a_deletion_sends_no_email(office):
    assert office.put_booking(WEEKLY).status_code == 201
    office.receive()
    office.call("DELETE", f"/users/{office.emails['Ben']}")
    office.receive()
    [item] = office.call("GET", "/bookings?conflicts=true").json()["results"]
    assert item["conflicts"]

    office.call("PUT", "/bookings/interview", item | {"needs_substitute": False})

    assert office.receive() == []
    assert office.call("GET", "/bookings?conflicts=true").json()["results"][0]["conflicts"] == []
