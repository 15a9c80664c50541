"""No suggestion is in the past. availability-service decides that, so these tests use the real clock."""

from datetime import UTC, datetime, timedelta

import pytest
from icalendar import Calendar

from tests.support.scheduling.queries import get_local_noon
from tests.support.system.commands import call
from tests.support.users.factories import ALWAYS


@pytest.fixture
def now():
    return get_local_noon()


@pytest.fixture
def ann(store_user, availability, now):
    return store_user("ann", *ALWAYS, timezone=now.tzinfo.key)


def list_starts(meetings):
    return [datetime.fromisoformat(meeting["start"]) for meeting in meetings]


@pytest.mark.parametrize(
    "params",
    [{}, {"prefer": "random"}, {"prefer": "last"}, {"prefer": "best", "stretches": "true"}, {"repeat": "weekly"}],
    ids=str,
)
def test_suggestions_for_today_start_within_the_next_hour(suggest, ann, now, params):
    result = suggest(ann, start=now.date(), limit=500, **params)

    first = min(list_starts(result["suggestions"]))
    assert now <= first <= datetime.now(UTC) + timedelta(hours=1)
    assert now <= datetime.fromisoformat(result["start"]) <= first


def test_alternatives_are_not_past(suggest, ann, store_user, now):
    others = [store_user("bob", *ALWAYS), store_user("cyd")]

    result = suggest(ann, *others, start=now.date(), timezone=now.tzinfo.key)

    [start] = list_starts(result["alternatives"])
    assert start >= now


@pytest.mark.parametrize("days", [0, 1, 365])
@pytest.mark.parametrize("params", [{}, {"repeat": "weekly"}, {"stretches": "true"}], ids=str)
def test_window_without_time_left_has_no_suggestion_and_no_blocker(suggest, ann, client, now, params, days):
    day = now - timedelta(days=days)
    window = {"start": day.date(), "end": day.replace(hour=11).isoformat(), **params}

    result = suggest(ann, **window)

    assert (result["suggestions"], result["alternatives"]) == ([], [])
    assert (result["empty_reason"], result["longest_minutes"], result["start"]) == ("too_short", 0, result["end"])
    calendar = client.get("/suggestions", {"attendees": ann, "format": "ics", **window})
    assert Calendar.from_ical(calendar.content).events == []


@pytest.mark.parametrize("days", [0, 1, 365])
def test_command_says_that_no_time_is_left(ann, now, days):
    day = now - timedelta(days=days)

    output = call("suggest", ann, "--start", str(day.date()), "--end", day.replace(hour=11).isoformat())

    assert (output.out, output.err) == ("", "Nothing found: no time is left in this period.\n")


def test_first_meeting_still_identifies_a_series_that_has_begun(suggest, ann, now):
    first = now.replace(hour=7, minute=0, second=0, microsecond=0)

    result = suggest(ann, start=now.date(), repeat="weekly", first_meeting=first.isoformat(), limit=7)

    assert list_starts(result["suggestions"]) == [first + timedelta(weeks=1)]
