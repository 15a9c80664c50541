"""The window of a meeting has no past time. Common time is a plain listing."""

from datetime import UTC, datetime, timedelta

import pytest
import time_machine
from hypothesis import HealthCheck, assume, given, settings
from hypothesis import strategies as st

from common.domain.timezones import format_rfc3339
from tests.support.scheduling.queries import list_common_intervals
from tests.support.scheduling.reference_model import DAY, dst_transitions, minute
from tests.support.users.factories import ALWAYS

EVENING = datetime.fromisoformat("2030-01-07T21:22:00+01:00")


@pytest.fixture
def ann(store_user):
    return store_user("ann", *ALWAYS, timezone="Europe/Berlin")


@pytest.fixture
def fetch_segments(client, ann):
    def fetch(now, **params):
        with time_machine.travel(now, tick=False):
            body = {"attendees": [ann], "meeting": {"duration": 60}, **params}
            response = client.post("/availability/segments", body, format="json")
        assert response.status_code == 200, response.content
        return response.json()

    return fetch


@pytest.mark.parametrize(
    ("start", "end", "expected_start"),
    [
        ("2030-01-07", "2030-01-09", "2030-01-07T21:22+01:00"),
        ("2030-01-01", "2030-01-08", "2030-01-07T21:22+01:00"),
        ("2030-01-07T21:21:00+01:00", "2030-01-09", "2030-01-07T21:22+01:00"),
        ("2030-01-07T21:23:00+01:00", "2030-01-09", "2030-01-07T21:23+01:00"),
    ],
)
def test_window_that_has_begun_starts_now(fetch_segments, start, end, expected_start):
    result = fetch_segments(EVENING, start=start, end=end)

    assert result["window"][0] == result["segments"][0][0] == minute(expected_start)


@pytest.mark.parametrize("extra", [{}, {"run_over": 60}, {"repeat": "weekly"}])
@pytest.mark.parametrize("end", ["2030-01-06T12:00:00+01:00", "2030-01-07T21:22:00+01:00"])
def test_window_that_has_ended_is_empty_and_blames_nobody(fetch_segments, end, extra):
    result = fetch_segments(EVENING, start="2030-01-06", end=end, **extra)

    assert result["window"][:2] == [minute(end)] * 2
    assert (result["segments"], result["empty_reason"]) == ([], None)


@settings(max_examples=40, suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(dst_transitions(), st.integers(-DAY * 60, DAY * 60), st.integers(-2 * DAY, 90), st.integers(1, 3 * DAY))
def test_window_loses_only_its_past_time(fetch_segments, transition, seconds, offset, length):
    tz, change = transition
    now = datetime.fromtimestamp(change * 60, UTC) + timedelta(seconds=seconds)
    start = change + seconds // 60 + offset
    end = start + length
    assume(1973 < now.year < 2100)

    result = fetch_segments(now, timezone=tz.key, start=format_rfc3339(start, tz), end=format_rfc3339(end, tz))

    free = [at for since, until, _ in result["segments"] for at in range(since, until)]
    assert free == [at for at in range(start, end) if at * 60 >= now.timestamp()]


def test_common_time_lists_the_past(common, ann):
    with time_machine.travel(EVENING, tick=False):
        result = common(ann, start="2030-01-07", end="2030-01-08")

    assert list_common_intervals(result) == [("2030-01-07T00:00:00+01:00", "2030-01-08T00:00:00+01:00")]


def test_end_before_the_default_start_names_the_next_full_hour(common, ann):
    with time_machine.travel(EVENING, tick=False):
        [error] = common(ann, timezone="Europe/Berlin", end="2030-01-07T21:46:00+01:00", status=400)["errors"]

    assert error["message"] == (
        "The end must be later than the next full hour (2030-01-07T22:00:00+01:00), which is the default start."
    )
