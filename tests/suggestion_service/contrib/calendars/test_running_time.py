"""A window that has begun loses its past starts, and no others. The services' clocks start at 18:02 on a Monday."""

from datetime import UTC, datetime, timedelta
from pathlib import Path
from random import Random

import pytest
import requests
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from tests.support.scheduling.properties import min_examples
from tests.support.scheduling.queries import put_resource, summarize_alternatives
from tests.support.system.servers import Service
from tests.support.users.factories import ALWAYS, email

NOW = datetime(2030, 1, 7, 18, 2, tzinfo=UTC)
TODAY = {"start": "2030-01-07", "end": "2030-01-08"}
MINUTE, WEEK = timedelta(minutes=1), timedelta(weeks=1)


@pytest.fixture(scope="module")
def search(users):
    clock = {
        "PYTHONPATH": str(Path(__file__).parents[3] / "clocks"),
        "CLOCK_AHEAD_HOURS": str((NOW - datetime.now(UTC)) / timedelta(hours=1)),
        "WEB_CONCURRENCY": "1",
    }
    with (
        Service("availability-service", **clock) as availability,
        Service("suggestion-service", AVAILABILITY_SERVICE_URL=availability.url, **clock) as suggestions,
    ):

        def search(*attendees, **params):
            body = {"attendees": attendees, "limit": 500, **params}
            response = requests.post(f"{suggestions.url}/suggestions", json=body, timeout=30)
            assert response.status_code == 200, response.text
            return response.json()

        yield search


def list_times(result):
    return " ".join(meeting["start"][11:16] for meeting in result["suggestions"])


@pytest.mark.parametrize(
    ("hours", "params", "expected"),
    [
        ("18:30-19:30", {}, "18:30"),
        ("00-24", {"limit": 2}, "19:00 20:00"),
        ("09:45-21", {}, "18:45 19:45"),
        ("17-19:30", {}, "18:15"),
        ("17-19:30", {"align": 30}, "18:30"),
        ("17-19:30", {"align": 60}, ""),
        ("17-19", {}, ""),
        ("17-19:30", {"prefer": "last"}, "18:15"),
        ("00-24", {"start": "2030-01-07T18:01Z", "end": "2030-01-07T19:00Z", "duration": 30, "align": 15}, "18:15"),
        ("00-24", {"start": "2030-01-07T18:01Z", "end": "2030-01-07T19:00Z", "duration": 30}, "18:15"),
    ],
    ids=str,
)
def test_only_past_starts_are_dropped(search, store_user, hours, params, expected):
    ann = store_user("ann", f"monday {hours}")

    assert list_times(search(ann, **TODAY | params)) == expected


def test_starts_count_from_a_window_that_began_long_ago(search, store_user):
    result = search(store_user("ann", *ALWAYS), start="2029-11-01T09:40Z", end="2030-01-08", limit=2)

    assert list_times(result) == "18:40 19:40"


def test_query_without_start_begins_at_the_next_full_hour(search, store_user):
    result = search(store_user("ann", "monday 18:30-21"), end="2030-01-08")

    assert (result["start"], list_times(result)) == ("2030-01-07T19:00:00+00:00", "19:00 20:00")


@pytest.mark.parametrize(("hours", "expected"), [("17-19:30", "18:15"), ("17-18:30", "19:00"), ("17-20", "19:00")])
def test_optional_attendee_who_would_miss_the_next_start_gets_a_quarter(search, store_user, hours, expected):
    ann, bob = store_user("ann", *ALWAYS), store_user("bob", f"monday {hours}")

    assert list_times(search(ann, optional_attendees=[bob], prefer="best", limit=1, **TODAY)) == expected


def test_range_is_cut(search, store_user):
    [found] = search(store_user("ann", "monday 09-21"), stretches=True, **TODAY)["suggestions"]

    assert (found["start"][11:16], found["end"][11:16]) == ("18:15", "21:00")


def test_series_starts_at_its_next_date(search, store_user):
    begun, later = store_user("ann", "monday 18-19"), store_user("bob", "monday 18:30-19:30")

    starts = [search(user, repeat="weekly", start="2030-01-07")["suggestions"][0]["start"] for user in (begun, later)]

    assert starts == ["2030-01-14T18:00:00+00:00", "2030-01-07T18:30:00+00:00"]


def test_shorter_alternative_has_the_longest_duration(search, store_user):
    result = search(store_user("ann", "monday 17-19"), **TODAY)

    assert (result["longest_minutes"], summarize_alternatives(result)) == (45, [("monday 18:15-19:00", [])])


@pytest.mark.parametrize(("hours", "expected"), [("09:45-21", "18:45-19:45"), ("17-19:30", "18:15-19:15")])
def test_alternative_is_the_suggestion_for_its_attendees(search, store_user, hours, expected):
    ann, bob, cyd = store_user("ann", *ALWAYS), store_user("bob", f"monday {hours}"), store_user("cyd")

    result = search(ann, bob, cyd, **TODAY)

    assert (result["blockers"], summarize_alternatives(result)) == ([cyd], [(f"monday {expected}", [cyd])])


def test_attendee_without_a_start_left_is_a_blocker(search, store_user):
    ann, bob = store_user("ann", "monday 17-19"), store_user("bob", "monday 20-21")

    assert search(ann, bob, duration=46, **TODAY)["blockers"] == [ann]


def store_busy_time(users, attendee, random):
    """Give an attendee the same random appointments around now, and a week later."""
    starts = [NOW + random.choice([random.randint(-4000, 600), random.randint(-200, 200)]) * MINUTE for _ in range(3)]
    appointments = [(start, start + random.randint(1, 90) * MINUTE) for start in starts]
    intervals = [
        {"start": (start + shift).isoformat(), "end": (end + shift).isoformat()}
        for start, end in appointments
        for shift in (0 * WEEK, WEEK)
    ]
    put_resource(users, attendee, "calendars/work", {"kind": "busy", "intervals": intervals})


@settings(min_examples(60), suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(st.integers(0, 2**32))
def test_no_start_is_past_and_no_future_start_is_lost(search, users, store_user, seed):
    """The same search a week later has no past, so it shows all starts."""
    random = Random(seed)
    attendees = [email(name) for name in ("ann", "bob", "cyd")]
    for name, attendee in zip(("ann", "bob", "cyd"), attendees, strict=True):
        if not requests.get(f"{users.url}/users/{attendee}", timeout=30).ok:
            store_user(name, *ALWAYS)
        store_busy_time(users, attendee, random)
    start = NOW - random.choice([random.randint(1, 120), random.randint(1, 5000)]) * MINUTE
    end = max(start + MINUTE, NOW + random.randint(-60, 400) * MINUTE)
    criteria = {
        "timezone": random.choice(["UTC", "Asia/Kathmandu", "America/St_Johns"]),
        "duration": random.choice([10, 30, 60, 100]),
        "step": random.choice([15, 20, 45, 60, 60]),
        "min_attendees": random.choice([1, 2, 3, 3]),
        **random.choice([{}, {}, {"align": 10}, {"align": 15}, {"align": 60}]),
    }

    def find_meetings(shift):
        window = {"start": (start + shift).isoformat(), "end": (end + shift).isoformat()}
        result = search(*attendees, prefer="last", **window, **criteria)
        meetings = {datetime.fromisoformat(item["start"]) - shift: item["available"] for item in result["suggestions"]}
        return result, meetings

    result, actual = find_meetings(0 * WEEK)
    _, complete = find_meetings(WEEK)

    now = datetime.fromisoformat(result["start"])
    assert min(NOW, end) <= now <= NOW + 13 * MINUTE
    assert all(datetime.fromisoformat(item["start"]) >= NOW for item in result.get("alternatives", ()))
    future = {at: available for at, available in complete.items() if at >= now}
    assert future.items() <= actual.items()
    if added := actual.keys() - future.keys():
        assert added == {min(actual)}
        assert NOW + 13 * MINUTE <= min(actual) < NOW + (13 + criteria.get("align", 1)) * MINUTE
    if longest := result.get("longest_minutes"):
        last = result["alternatives"][-1]
        assert datetime.fromisoformat(last["end"]) - datetime.fromisoformat(last["start"]) == longest * MINUTE
