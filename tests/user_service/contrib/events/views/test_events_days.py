"""Edge cases of the days, hours and links of events."""

from datetime import UTC, datetime
from typing import Any

import icalendar
import pytest
import time_machine

from common.contrib.pages.links import build_subscription_links
from common.domain.timezones import EPOCH, MINUTE
from common.domain.week import DAYS
from tests.support.api.problems import get_field_errors
from tests.support.meetings.events import LUNCH
from tests.support.system.commands import call as call_command

FIRST, SECOND = LUNCH["dates"]
EVENING = {"date": SECOND, "start": "18:00", "end": "20:00"}


def test_today_is_that_of_the_events_time_zone(api_request: Any, create_event: Any) -> None:
    with time_machine.travel(datetime(2030, 1, 8, 11, tzinfo=UTC)):  # in Auckland it is the 9th
        auckland, honolulu = (
            create_event(timezone=f"Pacific/{name}", dates=["2030-01-09"]) for name in ("Auckland", "Honolulu")
        )

        assert get_field_errors(api_request("PATCH", auckland.path, {"dates": ["2030-01-08"]}, auckland.key)) == [
            ("dates", "past")
        ]
        assert api_request("PATCH", honolulu.path, {"dates": ["2030-01-08"]}, honolulu.key).status_code == 200
    with time_machine.travel(datetime(2030, 1, 9, 9, tzinfo=UTC)):  # in Honolulu it is the 8th
        assert api_request("PATCH", honolulu.path, {"dates": ["2030-01-08"]}, honolulu.key).status_code == 200


@pytest.mark.parametrize("end", ["00:00", "24:00"])
def test_midnight_to_midnight_is_a_whole_day(api_request: Any, create_event: Any, answer: Any, end: str) -> None:
    whole = {"start": "00:00", "end": end}
    event = create_event(**whole)
    other = create_event(other_hours=[{"date": SECOND, **whole}])
    changed = create_event(start="11:00")

    assert api_request("GET", event.path).json()["end"] == "24:00"
    assert api_request("GET", other.path).json()["other_hours"] == [{"date": SECOND, "start": "00:00", "end": "24:00"}]
    assert api_request("PATCH", changed.path, whole, changed.key).json()["end"] == "24:00"


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({"start": "24:00"}, ("start", "midnight")),
        ({"start": "24:00", "end": "24:00"}, ("start", "midnight")),
        ({"other_hours": [EVENING | {"start": "24:00"}]}, ("other_hours[0].start", "midnight")),
        ({"other_hours": [EVENING, EVENING]}, ("other_hours", "repeated")),
        ({"other_hours": [EVENING | {"date": "2030-01-10"}]}, ("other_hours", "unknown")),
        ({"dates": ["0001-01-01"]}, ("dates[0]", "invalid_date")),
        ({"dates": ["9999-12-31"]}, ("dates[0]", "invalid_date")),
        ({"closes_at": "0001-01-01T00:00:00+23:59"}, ("closes_at", "invalid_time")),
        ({"closes_at": "9999-12-31T23:59:59-23:59"}, ("closes_at", "invalid_time")),
        ({"dates": ["2030-03-31"], "start": "02:00", "end": "03:00"}, ("start", "skipped")),
    ],
)
def test_impossible_hours_are_rejected(api_request: Any, lunch: Any, change: dict[str, Any], expected: Any) -> None:
    assert get_field_errors(api_request("POST", "/events", LUNCH | change)) == [expected]
    assert get_field_errors(api_request("PATCH", lunch.path, change, lunch.key)) == [expected]


def test_removing_a_date_removes_its_other_hours(api_request: Any, create_event: Any) -> None:
    event = create_event(other_hours=[EVENING])

    assert api_request("PATCH", event.path, {"title": "Dinner"}, event.key).json()["other_hours"] == [EVENING]
    assert "other_hours" not in api_request("PATCH", event.path, {"dates": [FIRST]}, event.key).json()
    assert "other_hours" not in api_request("PATCH", event.path, {"dates": [FIRST, SECOND]}, event.key).json()


@pytest.mark.parametrize("hour", range(0, 24, 3))
def test_default_window_has_each_weekday_once_at_any_hour(
    api_request: Any, create_event: Any, answer: Any, hour: int
) -> None:
    event = create_event(dates=None, weekdays=list(DAYS), start="08:00", end="17:30")
    answer(event, "Ben", {"day": "monday", "start": "09:00", "end": "10:00"})
    for day in range(8):
        with time_machine.travel(datetime(2030, 3, 25 + day % 7, hour, 20, tzinfo=UTC), tick=False):
            hours = api_request("POST", "/events/query", {"event": event.path.removeprefix("/events/")}).json()["hours"]

        assert [end - start for start, end in hours] == [570] * 7
        assert len({(EPOCH + start * MINUTE).weekday() for start, _ in hours}) == 7


def test_feed_has_a_placeholder_on_the_next_candidate_date(api_request: Any, create_event: Any) -> None:
    weekly, dated = create_event(dates=None, weekdays=["monday", "thursday"]), create_event()
    days, tags = [], set()
    for event in (weekly, dated):
        for day in (7, 9, 12):
            with time_machine.travel(datetime(2030, 1, day, 12, tzinfo=UTC)):
                response = api_request("GET", f"{event.path}?format=ics")
            tags.add(response["ETag"])
            (entry,) = icalendar.Calendar.from_ical(response.content).walk("VEVENT")
            days.append(f"{entry['DTSTART'].dt:%d}")

    assert days == ["07", "10", "14", "08", "09", "09"]
    assert len(tags) == 5


def test_commands_print_absolute_urls(lunch: Any) -> None:
    event_id = lunch.path.removeprefix("/events/")
    shown = call_command("show_event", event_id).out

    assert f"url            http://localhost:8001/event/{event_id}" in shown


def test_event_id_is_case_insensitive(api_request: Any, lunch: Any, answer: Any) -> None:
    event_id = lunch.path.removeprefix("/events/")
    answer(lunch, "Ben")
    upper_case_id = event_id.upper()

    assert api_request("GET", f"/events/{upper_case_id}").json()["id"] == event_id
    assert api_request("POST", "/events/query", {"event": upper_case_id}).status_code == 200
    # The visitor's key cookie belongs to the lower-case path.
    assert api_request("GET", f"/event/{upper_case_id}")["Location"] == f"/event/{event_id}"
    assert call_command("show_event", upper_case_id).code == 0


def test_link_may_have_trailing_punctuation(api_request: Any, lunch: Any) -> None:
    event_id = lunch.path.removeprefix("/events/")
    assert api_request("GET", f"/event/{event_id}).?a=b")["Location"] == f"/event/{event_id}?a=b"


@pytest.mark.parametrize(
    "end",
    ["%23KEY", "%23KEY%22", "%22", "*", "%3E", "%20", "%E2%80%9D.", "%C2%A0", "%0A", "%E2%80%8B", "%E3%80%82%E8%AF%B7"],
)
def test_link_works_as_email_clients_rewrite_it(api_request: Any, lunch: Any, end: str) -> None:
    event_id = lunch.path.removeprefix("/events/")
    key = lunch.key

    response = api_request("GET", f"/event/{event_id}{end.replace('KEY', key)}")

    assert response["Location"] == f"/event/{event_id}" + (f"#{key}" if "KEY" in end else "")


@pytest.mark.parametrize(
    ("host", "is_offered"), [("meet.example.org", True), ("localhost", False), ("10.0.0.5", False)]
)
def test_google_subscription_is_offered_only_for_a_public_url(host: str, is_offered: bool) -> None:
    links = build_subscription_links(f"https://{host}/events/1")

    assert (links["app"], links["address"]) == (f"webcal://{host}/events/1", f"https://{host}/events/1")
    assert links["google"] == (
        f"https://calendar.google.com/calendar/render?cid=webcal%3A%2F%2F{host}%2Fevents%2F1" * is_offered
    )


def test_link_with_unusual_capitals_redirects_once(api_request: Any) -> None:
    assert api_request("GET", "/event/É")["Location"] == "/event/%C3%A9"
    assert api_request("GET", "/event/é").status_code == 404
