"""POST /events/query: the availability of an event's people, for availability-service."""

from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
import time_machine

from common.domain.timezones import EPOCH, MINUTE
from tests.support.problems import assert_problem, get_field_errors
from tests.user_service.contrib.conftest import TUESDAY_NOON
from user_service.contrib.events.services import availability


def _ask(call: Any, event: Any, **body: Any) -> Any:
    answer = call("POST", "/events/query", {"event": event.path.rpartition("/")[2], **body})
    assert answer.status_code == 200, answer.content
    return answer.json()


def _utc(*intervals: Any) -> list[tuple[str, str]]:
    return [tuple(f"{EPOCH + minute * MINUTE:%d %H:%M}" for minute in interval) for interval in intervals]


def _read_window(group: Any) -> tuple[str, str]:
    return _utc(group["event"]["window"][:2])[0]


@pytest.fixture
def answered(make: Any, answer: Any) -> Any:
    """Return a function that creates an event with an answer by Ben."""

    def answered(**more: Any) -> Any:
        event = make(**more)
        monday = {"day": "monday", "start": "09:00", "end": "10:00"}
        answer(event, "Ben", monday if "weekdays" in more else TUESDAY_NOON)
        return event

    return answered


def test_hours_are_those_of_the_event_in_its_time_zone(call: Any, answered: Any) -> None:
    group = _ask(call, answered(duration=90))

    assert _utc(*group["hours"]) == [("08 10:00", "08 14:00"), ("09 10:00", "09 14:00")]
    assert _read_window(group) == ("08 10:00", "09 14:00")
    assert (group["event"]["title"], group["event"]["duration"]) == ("Team lunch", 90)
    assert group["event"]["window"][2] == "Europe/Berlin"


def test_event_without_answers_returns_404(call: Any, lunch: Any) -> None:
    body = {"event": lunch.path.rpartition("/")[2]}

    assert_problem(call("POST", "/events/query", body), 404, "This event has no answers yet.", code="no-answers")


@pytest.mark.parametrize(
    ("quorum", "required", "expected"),
    [
        (None, [], (["Ann", "Ben", "Cleo"], [], 3, [])),
        (2, [], (["Ann", "Ben", "Cleo"], [], 2, [])),
        (9, [], (["Ann", "Ben", "Cleo"], [], 3, [])),
        (None, ["ben"], (["Ben"], ["Ann", "Cleo"], 1, [])),
        (2, ["ben"], (["Ann", "Ben", "Cleo"], [], 2, ["Ben"])),
    ],
)
def test_quorum_and_required_people_can_be_combined(
    call: Any, make: Any, answer: Any, quorum: int | None, required: list[str], expected: Any
) -> None:
    event = make(min_attendees=quorum)
    for name in ("Cleo", "Ann", "Ben"):
        answer(event, name)
    call("PATCH", event.path, {"required_people": required}, event.key)

    asked = _ask(call, event)["event"]

    names = ("attendees", "optional_attendees", "min_attendees", "must")
    assert tuple(asked[name] for name in names) == expected
    assert _ask(call, event, min_attendees=1)["event"]["min_attendees"] == 1


def test_hours_may_end_after_midnight(call: Any, answered: Any) -> None:
    hours = _ask(call, answered(start="22:00", end="01:30"))["hours"]

    assert _utc(*hours) == [("08 21:00", "09 00:30"), ("09 21:00", "10 00:30")]


def test_dates_may_have_different_hours(call: Any, answered: Any) -> None:
    event = answered(other_hours=[{"date": "2030-01-09", "start": "18:00", "end": "20:00"}])

    group = _ask(call, event)

    assert _utc(*group["hours"]) == [("08 10:00", "08 14:00"), ("09 17:00", "09 19:00")]
    assert _read_window(group) == ("08 10:00", "09 19:00")
    assert call("GET", event.path).json()["other_hours"] == [{"date": "2030-01-09", "start": "18:00", "end": "20:00"}]


def test_weekdays_keep_their_hours_when_the_clocks_change(call: Any, answered: Any) -> None:
    event = answered(dates=None, weekdays=["monday"], start="09:00", end="10:00")

    hours = _ask(call, event, start="2030-03-25", end="2030-04-02")["hours"]

    assert _utc(*hours) == [("25 08:00", "25 09:00"), ("01 07:00", "01 08:00")]


@pytest.mark.parametrize(
    ("now", "expected"),
    [
        (datetime(2029, 12, 1, tzinfo=UTC), "08 10:00"),
        (datetime(2030, 1, 8, 11, 20, tzinfo=UTC), "08 11:30"),
        (datetime(2030, 1, 12, tzinfo=UTC), "08 10:00"),
    ],
)
def test_window_leaves_out_the_past_until_the_event_is_over(
    call: Any, answered: Any, now: datetime, expected: str
) -> None:
    event = answered()
    with time_machine.travel(now, tick=False):
        assert _read_window(_ask(call, event)) == (expected, "09 14:00")


def test_window_and_time_zone_can_be_overridden(call: Any, answered: Any) -> None:
    event = answered()

    group = _ask(call, event, start="2030-01-09", end="2030-01-10", timezone="Asia/Kathmandu")

    assert _read_window(group) == ("08 18:15", "09 18:15")
    assert _utc(*group["hours"]) == [("09 10:00", "09 14:00")]
    day = {"start": "2030-01-09", "end": "2030-01-09"}
    assert get_field_errors(call("POST", "/events/query", day | {"event": event.path[8:]})) == [
        ("end", "invalid_window")
    ]


def test_guests_and_users_are_both_listed_by_name(call: Any, lunch: Any, answer: Any, ann: Any) -> None:
    answer(lunch, "Ben", {"date": "2030-01-08", "start": "16:00", "end": "17:00"}, timezone="Asia/Kathmandu")
    assert call("PUT", f"{lunch.path}/people/Ann", {"email": ann["email"]}).status_code == 201

    busy = _ask(call, lunch)["busy"]

    assert _utc(*busy["Ann"]) == [("08 10:00", "08 14:00"), ("09 10:00", "09 14:00")]
    assert _utc(*busy["Ben"]) == [("08 10:00", "08 10:15"), ("08 11:15", "08 14:00"), ("09 10:00", "09 14:00")]


def test_answer_of_a_deleted_user_does_not_use_the_week_of_a_new_one(
    call: Any, lunch: Any, ann: Any, create_user: Any
) -> None:
    call("PUT", f"{lunch.path}/people/Ann", {"email": ann["email"]})
    call("PUT", f"{lunch.path}/people/Ben", {"intervals": []})
    assert call("DELETE", f"/users/{ann['email']}").status_code == 204

    create_user(ann["email"], availability={"intervals": [{"day": "tuesday", "start": "09:00", "end": "17:00"}]})

    assert list(_ask(call, lunch)["busy"]) == ["Ben"]


def test_times_marked_if_needed_are_listed_with_busy_time(call: Any, lunch: Any, answer: Any) -> None:
    free = {"date": "2030-01-08", "start": "12:00", "end": "15:00"}
    answer(lunch, "Ben", free, free | {"end": "13:00", "if_needed": True})

    group = _ask(call, lunch)

    assert _utc(*group["busy"]["Ben"]) == [("08 10:00", "08 11:00"), ("09 10:00", "09 14:00")]
    assert _utc(*group["if_needed"]["Ben"]) == [("08 10:00", "08 12:00"), ("09 10:00", "09 14:00")]


def test_agreed_time_is_busy_in_all_other_events(call: Any, make: Any, ann: Any) -> None:
    monday = {"dates": ["2030-01-07"], "start": "09:00", "end": "12:00"}
    agreed, other = make(**monday), make(**monday)
    for event in (agreed, other):
        assert call("PUT", f"{event.path}/people/Ann", {"email": ann["email"]}).status_code == 201
    slot = {"start": "2030-01-07T10:00:00+01:00", "end": "2030-01-07T11:00:00+01:00"}

    assert call("PUT", f"{agreed.path}/slot", slot, agreed.key).status_code == 200

    assert _utc(*_ask(call, other)["busy"]["Ann"]) == [("07 09:00", "07 10:00")]
    assert _ask(call, agreed)["busy"]["Ann"] == []
    (calendar,) = call("GET", f"/users/{ann['email']}/calendars").json()["calendars"]
    assert (calendar["name"], calendar["kind"], calendar["busy_count"]) == ("w2meet-events", "busy", 1)

    assert call("PUT", f"{other.path}/slot", slot, other.key).status_code == 200
    assert call("DELETE", f"{agreed.path}/slot", key=agreed.key).status_code == 200
    assert _utc(*_ask(call, agreed)["busy"]["Ann"]) == [("07 09:00", "07 10:00")]
    assert call("DELETE", other.path, key=other.key).status_code == 204
    assert call("GET", f"/users/{ann['email']}/calendars").json()["calendars"] == []


def test_user_who_leaves_an_agreed_event_is_no_longer_busy(call: Any, lunch: Any, ann: Any) -> None:
    call("PUT", f"{lunch.path}/people/Ann", {"email": ann["email"]})
    slot = {"start": "2030-01-08T12:00:00+01:00", "end": "2030-01-08T13:00:00+01:00"}
    call("PUT", f"{lunch.path}/slot", slot, lunch.key)

    assert call("DELETE", f"{lunch.path}/people/Ann", key=lunch.key).status_code == 204

    assert call("GET", f"/users/{ann['email']}/calendars").json()["calendars"] == []


def test_past_agreed_times_are_removed_from_the_calendar(call: Any, make: Any, ann: Any) -> None:
    for day in (7, 14):
        event = make(dates=[f"2030-01-{day:02}"])
        call("PUT", f"{event.path}/people/Ann", {"email": ann["email"]})
        start = datetime(2030, 1, day, 10, tzinfo=UTC)
        slot = {"start": start.isoformat(), "end": (start + timedelta(hours=1)).isoformat()}
        with time_machine.travel(start - timedelta(days=1)):
            assert call("PUT", f"{event.path}/slot", slot, event.key).status_code == 200

    (calendar,) = call("GET", f"/users/{ann['email']}/calendars").json()["calendars"]
    assert calendar["busy_count"] == 1


def test_window_with_too_many_separate_times_is_refused_with_one_that_is_answered(
    call: Any, make: Any, answer: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    event = make(dates=None, weekdays=["monday", "tuesday"])
    for name in ("Ann", "Ben"):
        answer(event, name, *({"day": "monday", "start": f"{hour}:00", "end": f"{hour}:30"} for hour in (11, 12, 13)))
    monkeypatch.setattr(availability, "MAX_TOTAL_INTERVALS", 20)
    year = {"event": event.path.rpartition("/")[2], "start": "2030-01-01", "end": "2031-01-01", "repeat": "weekly"}

    refused = call("POST", "/events/query", year)

    assert get_field_errors(refused) == [("end", "invalid_window")]
    assert "a window of 2 weeks at most" in refused.json()["errors"][0]["message"]
    assert call("POST", "/events/query", year | {"end": "2030-01-15"}).status_code == 200
