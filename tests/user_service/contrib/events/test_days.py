"""Days and hours of events, as people mean them."""

from datetime import UTC, datetime
from typing import Any

import icalendar
import pytest
import time_machine

from common.contrib.people.links import build_subscription_links
from common.domain.timezones import EPOCH, MINUTE
from common.domain.week import DAYS
from tests.support.commands import call as run_here
from tests.support.problems import get_field_errors
from tests.user_service.contrib.conftest import LUNCH

FIRST, SECOND = LUNCH["dates"]
EVENING = {"date": SECOND, "start": "18:00", "end": "20:00"}


def test_today_is_that_of_the_events_time_zone(call: Any, make: Any) -> None:
    with time_machine.travel(datetime(2030, 1, 8, 11, tzinfo=UTC)):  # in Auckland it is the 9th
        auckland, honolulu = (
            make(timezone=f"Pacific/{name}", dates=["2030-01-09"]) for name in ("Auckland", "Honolulu")
        )

        assert get_field_errors(call("PATCH", auckland.path, {"dates": ["2030-01-08"]}, auckland.key)) == [
            ("dates", "past")
        ]
        assert call("PATCH", honolulu.path, {"dates": ["2030-01-08"]}, honolulu.key).status_code == 200
    with time_machine.travel(datetime(2030, 1, 9, 9, tzinfo=UTC)):  # in Honolulu it is the 8th
        assert call("PATCH", honolulu.path, {"dates": ["2030-01-08"]}, honolulu.key).status_code == 200


@pytest.mark.parametrize("end", ["00:00", "24:00"])
def test_midnight_to_midnight_is_a_whole_day(call: Any, make: Any, answer: Any, end: str) -> None:
    whole = {"start": "00:00", "end": end}
    event = make(**whole)
    other = make(other_hours=[{"date": SECOND, **whole}])
    changed = make(start="11:00")

    assert call("GET", event.path).json()["end"] == "24:00"
    assert call("GET", other.path).json()["other_hours"] == [{"date": SECOND, "start": "00:00", "end": "24:00"}]
    assert call("PATCH", changed.path, whole, changed.key).json()["end"] == "24:00"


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
def test_impossible_hours_are_refused(call: Any, lunch: Any, change: dict[str, Any], expected: Any) -> None:
    assert get_field_errors(call("POST", "/events", LUNCH | change)) == [expected]
    assert get_field_errors(call("PATCH", lunch.path, change, lunch.key)) == [expected]


def test_removed_date_takes_its_hours_along(call: Any, make: Any) -> None:
    event = make(other_hours=[EVENING])

    assert call("PATCH", event.path, {"title": "Dinner"}, event.key).json()["other_hours"] == [EVENING]
    assert "other_hours" not in call("PATCH", event.path, {"dates": [FIRST]}, event.key).json()
    assert "other_hours" not in call("PATCH", event.path, {"dates": [FIRST, SECOND]}, event.key).json()


@pytest.mark.parametrize("hour", range(0, 24, 3))
def test_each_weekday_comes_once_at_any_hour(call: Any, make: Any, answer: Any, hour: int) -> None:
    event = make(dates=None, weekdays=list(DAYS), start="08:00", end="17:30")
    answer(event, "Ben", {"day": "monday", "start": "09:00", "end": "10:00"})
    for day in range(8):
        with time_machine.travel(datetime(2030, 3, 25 + day % 7, hour, 20, tzinfo=UTC), tick=False):
            hours = call("POST", "/events/query", {"event": event.path[8:]}).json()["hours"]

        assert [end - start for start, end in hours] == [570] * 7
        assert len({(EPOCH + start * MINUTE).weekday() for start, _ in hours}) == 7


def test_subscription_has_an_entry_on_the_next_day_in_question(call: Any, make: Any) -> None:
    weekly, dated = make(dates=None, weekdays=["monday", "thursday"]), make()
    found, tags = [], set()
    for event in (weekly, dated):
        for day in (7, 9, 12):
            with time_machine.travel(datetime(2030, 1, day, 12, tzinfo=UTC)):
                answer = call("GET", f"{event.path}?format=ics")
            tags.add(answer["ETag"])
            (entry,) = icalendar.Calendar.from_ical(answer.content).walk("VEVENT")
            found.append(f"{entry['DTSTART'].dt:%d}")

    assert found == ["07", "10", "14", "08", "09", "09"]
    assert len(tags) == 5


def test_links_of_commands_have_an_address(lunch: Any) -> None:
    shown = run_here("show_event", lunch.path.rpartition("/")[2]).out

    assert f"url            http://localhost:8001/event/{lunch.path[8:]}" in shown


def test_event_is_found_in_capitals(call: Any, lunch: Any, answer: Any) -> None:
    answer(lunch, "Ben")
    shouted = lunch.path[8:].upper()

    assert call("GET", f"/events/{shouted}").json()["id"] == lunch.path[8:]
    assert call("POST", "/events/query", {"event": shouted}).status_code == 200
    # The visitor's key belongs to the path in small letters.
    assert call("GET", f"/event/{shouted}")["Location"] == f"/event/{lunch.path[8:]}"
    assert run_here("show_event", shouted).code == 0


def test_link_may_have_the_end_of_its_sentence(call: Any, lunch: Any) -> None:
    assert call("GET", f"/event/{lunch.path[8:]}).?a=b")["Location"] == f"/event/{lunch.path[8:]}?a=b"


@pytest.mark.parametrize(
    "end",
    ["%23KEY", "%23KEY%22", "%22", "*", "%3E", "%20", "%E2%80%9D.", "%C2%A0", "%0A", "%E2%80%8B", "%E3%80%82%E8%AF%B7"],
)
def test_link_works_as_mail_programs_write_it(call: Any, lunch: Any, end: str) -> None:
    key = lunch.key

    answer = call("GET", f"/event/{lunch.path[8:]}{end.replace('KEY', key)}")

    assert answer["Location"] == f"/event/{lunch.path[8:]}" + (f"#{key}" if "KEY" in end else "")


@pytest.mark.parametrize(
    ("host", "is_offered"), [("meet.example.org", True), ("localhost", False), ("10.0.0.5", False)]
)
def test_google_is_offered_only_an_address_that_it_can_reach(host: str, is_offered: bool) -> None:
    links = build_subscription_links(f"https://{host}/events/1")

    assert (links["app"], links["address"]) == (f"webcal://{host}/events/1", f"https://{host}/events/1")
    assert links["google"] == (
        f"https://calendar.google.com/calendar/render?cid=webcal%3A%2F%2F{host}%2Fevents%2F1" * is_offered
    )


def test_link_with_unusual_capitals_leads_on_once(call: Any) -> None:
    assert call("GET", "/event/É")["Location"] == "/event/%C3%A9"
    assert call("GET", "/event/é").status_code == 404
