"""Dora has ticked 7 January in an all-day poll. Her other meetings take that day only if they total four hours."""

import json

import pytest

from tests.support.meetings.reserved_time import DORA
from tests.support.pages.page_polls import Poll, press, read_text, save
from tests.support.system import commands

pytestmark = pytest.mark.quick

DAY = {"start": "2030-01-07T00:00:00Z", "end": "2030-01-08T00:00:00Z"}
STAND_UP = ("07T09:00", "07T09:15")


@pytest.fixture
def poll(api_request, ann, phone):
    poll = Poll(api_request, ann, start="00:00", end="24:00", duration=1440)
    save(phone, poll.path, free="2030-01-07.24")
    return poll


@pytest.fixture
def book_times(book):
    def book_times(*times):
        for number, (start, end) in enumerate(times):
            slot = {"start": f"2030-01-{start}:00Z", "end": f"2030-01-{end}:00Z"}
            book(f"meeting-{number}", title="Stand-up", if_free=False, **slot)

    return book_times


@pytest.mark.parametrize(
    ("times", "is_taken"),
    [
        pytest.param([STAND_UP], False, id="stand-up"),
        pytest.param([("07T09:00", "07T12:59")], False, id="a minute less"),
        pytest.param([("07T09:00", "07T13:00")], True, id="four hours"),
        pytest.param([("07T09:00", "07T11:00"), ("07T15:00", "07T17:00")], True, id="two meetings"),
        pytest.param([("07T09:00", "07T11:00"), ("07T10:00", "07T12:00")], False, id="overlap counts once"),
        pytest.param([("06T18:00", "07T01:00")], False, id="mostly on the day before"),
    ],
)
def test_queries_and_scheduling_agree_on_whether_the_day_is_taken(api_request, poll, book_times, times, is_taken):
    book_times(*times)

    busy = api_request("POST", "/events/query", None, {"event": poll.id}).json()["busy"]["Dora"]
    scheduled = api_request("PUT", f"/events/{poll.id}/slot", poll.key, DAY)

    assert (bool(busy), scheduled.status_code) == (is_taken, 409 if is_taken else 200)


def test_shorter_meeting_is_listed_as_a_conflict(poll, phone, book_times):
    book_times(STAND_UP)

    poll.schedule(**DAY)

    assert "overlaps another of your meetings on 7 Jan" in read_text(phone.get(poll.path))
    assert len(json.loads(commands.call("list_conflicts", "--json").out)["results"]) == 1
    sheet = json.loads(commands.call("list_meetings", "--from", "2030-01-07", "--json").out)["results"]
    assert [[conflict["because"] for conflict in line["conflicts"]] for line in sheet] == [["meeting"], ["meeting"]]


@pytest.mark.parametrize(("end", "status"), [("07T09:15", 200), ("07T13:00", 409)])
def test_undo_of_a_decline_follows_the_same_rule(poll, dora, phone, book_times, end, status):
    poll.schedule(**DAY)
    poll.decline("Dora", dora)
    book_times(("07T09:00", end))

    assert press(phone, phone.get(poll.path), "I can come after all").status_code == status


def test_answer_with_a_week_needs_the_whole_day(api_request, poll, phone, book_times):
    save(phone, poll.path, week=DORA)
    book_times(STAND_UP)
    assert api_request("PUT", f"/events/{poll.id}/slot", poll.key, DAY).status_code == 409
