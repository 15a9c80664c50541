"""The command list_conflicts."""

import json

from tests.support.commands import call
from tests.support.events import ANN, BEN, RED, hour

WEEKLY = {"repeat": "weekly", "until": "2030-01-21", "if_free": False}


def test_two_series_are_one_line_for_the_user_who_attends_both(book):
    book("one", hour(9, 12), ANN, BEN, title="Long", **WEEKLY)
    book("two", hour(10), BEN, RED, title="Short", skipped=["2030-01-14"], **WEEKLY)
    book("adjacent", hour(12), ANN, BEN, buffer=30, if_free=False)

    header, row = (line.split("\t") for line in call("list_conflicts").out.splitlines())

    assert header == ["email", "next overlap", "overlaps", "title", "id or link", "other title", "other id or link"]
    assert row == [BEN, "Mon 2030-01-07 10:00-11:00", "2", "Long", "one", "Short", "two"]


def test_overlaps_that_have_ended_are_omitted(book, time_machine):
    book("one", hour(9, 12), ANN, **WEEKLY)
    book("two", hour(10), ANN, **WEEKLY)
    time_machine.move_to("2030-01-14T11:00Z")

    [conflict] = json.loads(call("list_conflicts", "--json").out)["results"]

    assert conflict["overlaps"] == [{"start": "2030-01-21T10:00:00+00:00", "end": "2030-01-21T11:00:00+00:00"}]
    assert {meeting["id"] for meeting in conflict["meetings"]} == {"one", "two"}
