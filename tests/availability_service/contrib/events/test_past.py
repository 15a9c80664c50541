"""No meeting of an event is in the past."""

from datetime import datetime

import pytest
import requests
import time_machine

from tests.support.scheduling.reference_model import minute

MONDAY = {"start": "2030-01-07", "end": "2030-01-08"}


@pytest.fixture
def list_free_time(client, users):
    """Return a function that lists the time for a meeting of a poll on Mondays, in which Ann is free throughout."""

    def list_free_time(now, start, end, duration=60):
        hours = {"start": start, "end": end}
        poll = {"title": "Choir", "timezone": "UTC", "weekdays": ["monday"], "duration": duration, **hours}
        event = requests.post(f"{users.url}/events", json=poll, timeout=30).json()["id"]
        answer = {"intervals": [{"day": "monday", **hours}]}
        requests.put(f"{users.url}/events/{event}/people/Ann", json=answer, timeout=30).raise_for_status()
        with time_machine.travel(datetime.fromisoformat(now), tick=False):
            body = {"event": event, "meeting": {}, **MONDAY}
            result = client.post("/availability/segments", body, format="json").json()
        assert result["empty_reason"] is None
        return [(since, until) for since, until, _ in result["segments"]]

    return list_free_time


def test_hours_that_have_begun_start_now(list_free_time):
    free = list_free_time("2030-01-07T09:22Z", "09:00", "12:00")

    assert free == [(minute("2030-01-07T09:22Z"), minute("2030-01-07T12:00Z"))]


def test_hours_that_have_not_begun_are_complete(list_free_time):
    free = list_free_time("2030-01-07T09:05Z", "09:30", "10:30")

    assert free == [(minute("2030-01-07T09:30Z"), minute("2030-01-07T10:30Z"))]


@pytest.mark.parametrize("now", ["2030-01-07T15:00Z", "2030-02-01T08:00Z"])
def test_hours_that_are_over_are_not_offered_and_blame_nobody(list_free_time, now):
    assert list_free_time(now, "09:00", "12:00") == []


def test_whole_day_is_offered_until_it_is_over(list_free_time):
    today = list_free_time("2030-01-07T15:00Z", "00:00", "24:00", duration=1440)

    assert today == [(minute("2030-01-07T00:00Z"), minute("2030-01-08T00:00Z"))]
    assert list_free_time("2030-01-08T00:00Z", "00:00", "24:00", duration=1440) == []
