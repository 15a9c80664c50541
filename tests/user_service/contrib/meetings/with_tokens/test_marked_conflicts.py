"""Dora works from 9 to 17 on Mondays, and has marked the hours of a poll's meeting."""

import pytest

from tests.support.meetings.reserved_time import DORA, at
from tests.support.pages.page_polls import Poll, save
from tests.support.system.commands import call_json

pytestmark = pytest.mark.quick

WHOLE_DAY = {"start": "2030-01-07T00:00:00Z", "end": "2030-01-08T00:00:00Z"}
DAY_OFF, MORNING_ONLY = [], [{"start": "09:00", "end": "12:00"}]


@pytest.fixture
def get_reasons(api_request, dora):
    """Return a function that stores an override for that Monday, and returns the reasons of her conflicts."""
    week = {"intervals": [{"day": "monday", "start": "09:00", "end": "17:00"}]}
    assert api_request("PUT", f"/users/{DORA}/availability", dora, week).status_code == 200

    def get_reasons(hours):
        assert call_json("list_conflicts")["unavailable"] == []
        assert api_request("PUT", f"/users/{DORA}/overrides/2030-01-07", dora, {"intervals": hours}).status_code == 201
        [meeting] = api_request("GET", f"/users/{DORA}/meetings?conflicts=true", dora).json()["results"]
        reasons = [conflict["because"] for conflict in meeting["conflicts"]]
        assert [item["because"] for item in call_json("list_conflicts")["unavailable"]] == reasons
        return reasons

    return get_reasons


@pytest.mark.parametrize(
    ("start", "hours", "expected"),
    [
        pytest.param(10, DAY_OFF, ["date"], id="sick"),
        pytest.param(16, DAY_OFF, ["date"], id="partly outside her week"),
        pytest.param(11, MORNING_ONLY, ["date"], id="leaves early"),
        pytest.param(10, MORNING_ONLY, [], id="leaves afterwards"),
        pytest.param(19, DAY_OFF, [], id="dinner on a day off"),
    ],
)
def test_override_is_a_conflict_if_it_takes_time_of_her_week(
    api_request, ann, phone, get_reasons, *, start, hours, expected
):
    poll = Poll(api_request, ann, end="22:00", duration=120)
    save(phone, poll.path, free=[f"2030-01-07.{hour}" for hour in (start, start + 1)])
    poll.schedule_anyway(**at(f"{start}:00", f"{start + 2}:00"))

    assert get_reasons(hours) == expected


def test_day_off_is_a_conflict_for_a_ticked_day(api_request, ann, phone, get_reasons):
    poll = Poll(api_request, ann, start="00:00", end="24:00", duration=1440)
    save(phone, poll.path, free="2030-01-07.24")
    poll.schedule(**WHOLE_DAY)

    assert get_reasons(DAY_OFF) == ["date"]
