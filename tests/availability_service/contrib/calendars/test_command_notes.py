"""The warnings of the command common about incomplete calendars."""

import json

import pytest
import requests

from tests.support.system.commands import call
from tests.support.users.factories import email

ANN, BOB = email("ann"), email("bob")
NOTE = "A calendar of Ann has not been synced yet.\n"


@pytest.mark.parametrize("bobs_hours", ["monday 10-12", "monday 20-21"])
def test_incomplete_calendar_only_adds_a_line_to_standard_error(users, store_user, bobs_hours):
    store_user("ann", "monday 09-11")
    store_user("bob", bobs_hours)
    arguments = ["common", ANN, BOB, "--start", "2020-01-06"]  # the past is never blocked
    before = call(*arguments)
    upload = {"data": b"BEGIN:VCALENDAR", "headers": {"Content-Type": "text/calendar"}}
    assert requests.put(f"{users.url}/users/{ANN}/calendars/file", **upload, timeout=30).ok  # no worker reads it

    as_text, as_json = call(*arguments), call(*arguments, "--json")

    assert as_text == (0, before.out, NOTE + before.err)
    assert (json.loads(as_json.out)["calendars"]["unread"], as_json.err) == ([ANN], "")
