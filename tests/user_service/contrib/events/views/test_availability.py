"""POST /events/query: the availability of an event's participants, for availability-service."""

from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
import time_machine

from common.domain.timezones import EPOCH, MINUTE
from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.meetings.events import TUESDAY_NOON
from user_service.contrib.events.services import queries


def _query(api_request: Any, event: Any, **body: Any) -> Any:
    response = api_request("POST", "/events/query", {"event": event.path.rpartition("/")[2], **body})
    assert response.status_code == 200, response.content
    return response.json()


def _utc(*intervals: Any) -> list[tuple[str, str]]:
    return [tuple(f"{EPOCH + minute * MINUTE:%d %H:%M}" for minute in interval) for interval in intervals]


def _read_window(result: Any) -> tuple[str, str]:
    return _utc(result["event"]["window"][:2])[0]


@pytest.fixture
def create_event_with_guest(create_event: Any, answer: Any) -> Any:
    """Return a function that creates an event with an answer by Ben."""

    def create_event_with_guest(**fields: Any) -> Any:
        event = create_event(**fields)
        monday = {"day": "monday", "start": "09:00", "end": "10:00"}
        answer(event, "Ben", monday if "weekdays" in fields else TUESDAY_NOON)
        return event

    return create_event_with_guest


def test_hours_are_those_of_the_event_in_its_time_zone(api_request: Any, create_event_with_guest: Any) -> None:
    result = _query(api_request, create_event_with_guest(duration=90))

    assert _utc(*result["hours"]) == [("08 10:00", "08 14:00"), ("09 10:00", "09 14:00")]
    assert _read_window(result) == ("08 10:00", "09 14:00")
    assert (result["event"]["title"], result["event"]["duration"]) == ("Team lunch", 90)
    assert result["event"]["window"][2] == "Europe/Berlin"


def test_event_without_answers_returns_404(api_request: Any, lunch: Any) -> None:
    body = {"event": lunch.path.rpartition("/")[2]}

    assert_problem(api_request("POST", "/events/query", body), 404, "This event has no answers yet.", code="no-answers")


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
def test_quorum_and_required_participants_can_be_combined(
    api_request: Any, create_event: Any, answer: Any, quorum: int | None, required: list[str], expected: Any
) -> None:
    event = create_event(min_attendees=quorum)
    for name in ("Cleo", "Ann", "Ben"):
        answer(event, name)
    api_request("PATCH", event.path, {"required_people": required}, event.key)

    constraints = _query(api_request, event)["event"]

    names = ("attendees", "optional_attendees", "min_attendees", "must")
    assert tuple(constraints[name] for name in names) == expected
    assert _query(api_request, event, min_attendees=1)["event"]["min_attendees"] == 1


def test_hours_may_end_after_midnight(api_request: Any, create_event_with_guest: Any) -> None:
    hours = _query(api_request, create_event_with_guest(start="22:00", end="01:30"))["hours"]

    assert _utc(*hours) == [("08 21:00", "09 00:30"), ("09 21:00", "10 00:30")]


def test_dates_may_have_different_hours(api_request: Any, create_event_with_guest: Any) -> None:
    event = create_event_with_guest(other_hours=[{"date": "2030-01-09", "start": "18:00", "end": "20:00"}])

    result = _query(api_request, event)

    assert _utc(*result["hours"]) == [("08 10:00", "08 14:00"), ("09 17:00", "09 19:00")]
    assert _read_window(result) == ("08 10:00", "09 19:00")
    assert api_request("GET", event.path).json()["other_hours"] == [
        {"date": "2030-01-09", "start": "18:00", "end": "20:00"}
    ]


def test_weekdays_keep_their_local_hours_across_dst(api_request: Any, create_event_with_guest: Any) -> None:
    event = create_event_with_guest(dates=None, weekdays=["monday"], start="09:00", end="10:00")

    hours = _query(api_request, event, start="2030-03-25", end="2030-04-02")["hours"]

    assert _utc(*hours) == [("25 08:00", "25 09:00"), ("01 07:00", "01 08:00")]


@pytest.mark.parametrize(
    ("now", "expected"),
    [
        (datetime(2029, 12, 1, tzinfo=UTC), "08 10:00"),
        (datetime(2030, 1, 8, 11, 20, tzinfo=UTC), "08 11:30"),
        (datetime(2030, 1, 12, tzinfo=UTC), "08 10:00"),
    ],
)
def test_window_excludes_the_past_until_the_event_is_over(
    api_request: Any, create_event_with_guest: Any, now: datetime, expected: str
) -> None:
    event = create_event_with_guest()
    with time_machine.travel(now, tick=False):
        assert _read_window(_query(api_request, event)) == (expected, "09 14:00")


def test_window_and_time_zone_can_be_overridden(api_request: Any, create_event_with_guest: Any) -> None:
    event = create_event_with_guest()

    result = _query(api_request, event, start="2030-01-09", end="2030-01-10", timezone="Asia/Kathmandu")

    assert _read_window(result) == ("08 18:15", "09 18:15")
    assert _utc(*result["hours"]) == [("09 10:00", "09 14:00")]
    day = {"start": "2030-01-09", "end": "2030-01-09"}
    rejected = api_request("POST", "/events/query", day | {"event": event.path.removeprefix("/events/")})
    assert get_field_errors(rejected) == [("end", "invalid_window")]


def test_guests_and_users_are_both_listed_by_name(api_request: Any, lunch: Any, answer: Any, ann: Any) -> None:
    answer(lunch, "Ben", {"date": "2030-01-08", "start": "16:00", "end": "17:00"}, timezone="Asia/Kathmandu")
    assert api_request("PUT", f"{lunch.path}/people/Ann", {"email": ann["email"]}).status_code == 201

    busy = _query(api_request, lunch)["busy"]

    assert _utc(*busy["Ann"]) == [("08 10:00", "08 14:00"), ("09 10:00", "09 14:00")]
    assert _utc(*busy["Ben"]) == [("08 10:00", "08 10:15"), ("08 11:15", "08 14:00"), ("09 10:00", "09 14:00")]


def test_answer_of_a_deleted_user_does_not_use_the_availability_of_a_new_one(
    api_request: Any, lunch: Any, ann: Any, create_user: Any
) -> None:
    api_request("PUT", f"{lunch.path}/people/Ann", {"email": ann["email"]})
    api_request("PUT", f"{lunch.path}/people/Ben", {"intervals": []})
    assert api_request("DELETE", f"/users/{ann['email']}").status_code == 204

    create_user(ann["email"], availability={"intervals": [{"day": "tuesday", "start": "09:00", "end": "17:00"}]})

    assert list(_query(api_request, lunch)["busy"]) == ["Ben"]


def test_times_marked_if_needed_are_listed_with_busy_time(api_request: Any, lunch: Any, answer: Any) -> None:
    free = {"date": "2030-01-08", "start": "12:00", "end": "15:00"}
    answer(lunch, "Ben", free, free | {"end": "13:00", "if_needed": True})

    result = _query(api_request, lunch)

    assert _utc(*result["busy"]["Ben"]) == [("08 10:00", "08 11:00"), ("09 10:00", "09 14:00")]
    assert _utc(*result["if_needed"]["Ben"]) == [("08 10:00", "08 12:00"), ("09 10:00", "09 14:00")]


def test_scheduled_time_is_busy_in_all_other_events(api_request: Any, create_event: Any, ann: Any) -> None:
    monday = {"dates": ["2030-01-07"], "start": "09:00", "end": "12:00"}
    scheduled, other = create_event(**monday), create_event(**monday)
    for event in (scheduled, other):
        assert api_request("PUT", f"{event.path}/people/Ann", {"email": ann["email"]}).status_code == 201
    slot = {"start": "2030-01-07T10:00:00+01:00", "end": "2030-01-07T11:00:00+01:00"}

    assert api_request("PUT", f"{scheduled.path}/slot", slot | {"if_free": False}, scheduled.key).status_code == 200

    assert _utc(*_query(api_request, other)["busy"]["Ann"]) == [("07 09:00", "07 10:00")]
    assert _query(api_request, scheduled)["busy"]["Ann"] == []
    (calendar,) = api_request("GET", f"/users/{ann['email']}/calendars").json()["calendars"]
    assert (calendar["name"], calendar["kind"], calendar["busy_count"]) == ("w2meet-events", "busy", 1)

    assert api_request("PUT", f"{other.path}/slot", slot | {"if_free": False}, other.key).status_code == 200
    assert api_request("DELETE", f"{scheduled.path}/slot", key=scheduled.key).status_code == 200
    assert _utc(*_query(api_request, scheduled)["busy"]["Ann"]) == [("07 09:00", "07 10:00")]
    assert api_request("DELETE", other.path, key=other.key).status_code == 204
    assert api_request("GET", f"/users/{ann['email']}/calendars").json()["calendars"] == []


def test_user_who_leaves_a_scheduled_event_is_no_longer_busy(api_request: Any, lunch: Any, ann: Any) -> None:
    api_request("PUT", f"{lunch.path}/people/Ann", {"email": ann["email"]})
    slot = {"start": "2030-01-08T12:00:00+01:00", "end": "2030-01-08T13:00:00+01:00"}
    api_request("PUT", f"{lunch.path}/slot", slot, lunch.key)

    assert api_request("DELETE", f"{lunch.path}/people/Ann", key=lunch.key).status_code == 204

    assert api_request("GET", f"/users/{ann['email']}/calendars").json()["calendars"] == []


def test_past_reservations_are_removed_from_the_calendar(api_request: Any, create_event: Any, ann: Any) -> None:
    for day in (7, 14):
        event = create_event(dates=[f"2030-01-{day:02}"])
        api_request("PUT", f"{event.path}/people/Ann", {"email": ann["email"]})
        start = datetime(2030, 1, day, 10, tzinfo=UTC)
        slot = {"start": start.isoformat(), "end": (start + timedelta(hours=1)).isoformat()}
        with time_machine.travel(start - timedelta(days=1)):
            assert api_request("PUT", f"{event.path}/slot", slot, event.key).status_code == 200

    (calendar,) = api_request("GET", f"/users/{ann['email']}/calendars").json()["calendars"]
    assert calendar["busy_count"] == 1


def test_window_with_too_many_intervals_is_rejected_with_a_length_that_works(
    api_request: Any, create_event: Any, answer: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    event = create_event(dates=None, weekdays=["monday", "tuesday"])
    for name in ("Ann", "Ben"):
        answer(event, name, *({"day": "monday", "start": f"{hour}:00", "end": f"{hour}:30"} for hour in (11, 12, 13)))
    monkeypatch.setattr(queries, "MAX_TOTAL_INTERVALS", 20)
    year = {"event": event.path.rpartition("/")[2], "start": "2030-01-01", "end": "2031-01-01", "repeat": "weekly"}

    rejected = api_request("POST", "/events/query", year)

    assert get_field_errors(rejected) == [("end", "invalid_window")]
    assert "Query at most 2 weeks" in rejected.json()["errors"][0]["message"]
    assert api_request("POST", "/events/query", year | {"end": "2030-01-15"}).status_code == 200
