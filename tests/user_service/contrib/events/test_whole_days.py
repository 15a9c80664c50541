"""Events about whole days: a date is the same for everyone, whatever their time zone."""

from collections.abc import Callable
from datetime import date, datetime
from typing import Any
from zoneinfo import ZoneInfo

import pytest
import recurring_ical_events
from icalendar import Calendar

from common.domain.week import DAYS

SATURDAY, SUNDAY = "2030-01-12", "2030-01-13"
WEEKEND = {"dates": [SATURDAY, SUNDAY], "start": "00:00", "end": "24:00", "duration": 1440}
ZONES = ("Europe/Berlin", "Europe/London", "Europe/Helsinki", "America/New_York", "Pacific/Auckland")
FAR = ("Pacific/Kiritimati", "Pacific/Pago_Pago")  # 25 hours apart
ALL_DAY = {"start": "00:00", "end": "24:00"}


@pytest.fixture
def list_days(call: Any) -> Callable[..., dict[str, list[str]]]:
    """Return a function that lists the days on which each person can come, by the clock of the event."""

    def list_days(event: Any, **window: str) -> dict[str, list[str]]:
        group = call("POST", "/events/query", {"event": event.path[8:], **window}).json()
        zone, found = ZoneInfo(group["event"]["window"][2]), {}
        for name, busy in group["busy"].items():
            taken = {minute for start, end in busy for minute in range(start, end, 15)}
            free = [minute for start, end in group["hours"] for minute in range(start, end, 15) if minute not in taken]
            shown = [datetime.fromtimestamp(minute * 60, zone) for minute in free]
            days = sorted({f"{moment:%a}" for moment in shown})
            assert len(free) == 96 * len(days), "whole days are free, or none of it"
            found[name] = days
        return found

    return list_days


@pytest.mark.parametrize("home", [*ZONES, *FAR])
def test_a_day_is_the_same_date_in_every_time_zone(make: Any, answer: Any, list_days: Any, home: str) -> None:
    event = make(timezone=home, **WEEKEND)
    for zone in (*ZONES, *FAR):
        answer(event, zone.partition("/")[2], {"date": SATURDAY, **ALL_DAY}, timezone=zone)
    answer(event, "Half", {"date": SATURDAY, "start": "09:00", "end": "24:00"}, timezone=home)

    assert list_days(event) == {zone.partition("/")[2]: ["Sat"] for zone in (*ZONES, *FAR)} | {"Half": []}
    # Who asks from elsewhere gets the same dates.
    assert list_days(event, timezone="Pacific/Auckland", start=SUNDAY)["London"] == []
    assert list_days(event, timezone="Pacific/Auckland", start=SATURDAY, end=SUNDAY)["London"] == ["Sat"]


def test_programs_may_ask_for_the_hours_by_the_clock_of_each_person(make: Any, answer: Any, list_days: Any) -> None:
    event = make(**WEEKEND)
    london = [
        {"date": "2030-01-11", "start": "23:00", "end": "24:00"},
        {"date": SATURDAY, "start": "00:00", "end": "23:00"},
    ]
    auckland = [
        {"date": SATURDAY, "start": "12:00", "end": "24:00"},
        {"date": SUNDAY, "start": "00:00", "end": "12:00"},
    ]
    answer(event, "Lou", *london, timezone="Europe/London")
    answer(event, "Ari", *auckland, timezone="Pacific/Auckland")

    assert list_days(event) == {"Ari": ["Sat"], "Lou": ["Sat"]}


def test_days_of_the_week_are_the_same_everywhere(make: Any, answer: Any, list_days: Any) -> None:
    event = make(**WEEKEND | {"dates": None, "weekdays": ["saturday", "sunday"]})
    for zone in ZONES:
        answer(event, zone[-6:], {"day": "saturday", **ALL_DAY}, timezone=zone)

    assert list_days(event) == {zone[-6:]: ["Sat"] for zone in ZONES}


def test_day_that_suits_only_if_needed_is_that_everywhere(call: Any, make: Any, answer: Any) -> None:
    event = make(**WEEKEND)
    days = [{"date": SATURDAY, **ALL_DAY, "if_needed": True}, {"date": SUNDAY, **ALL_DAY}]
    for name, zone in (("Ann", "Europe/Berlin"), ("Ari", "Pacific/Auckland")):
        answer(event, name, *days, timezone=zone)

    group = call("POST", "/events/query", {"event": event.path[8:]}).json()

    start, end = group["hours"][0]
    assert group["if_needed"] == {name: [[start, (start + end) // 2]] for name in ("Ann", "Ari")}


def test_stored_weeks_have_whole_days_of_their_own(call: Any, make: Any, create_user: Any, list_days: Any) -> None:
    event, other = make(**WEEKEND), make(**WEEKEND)
    for name, zone in (("Lou", "Europe/London"), ("Ari", "Pacific/Auckland")):
        email = f"{name.lower()}@example.org"
        create_user(email, timezone=zone, availability={"intervals": [{"day": day, **ALL_DAY} for day in DAYS[5:]]})
        for each in (event, other):
            assert call("PUT", f"{each.path}/people/{name}", {"email": email}).status_code == 201
    assert list_days(event) == {"Ari": ["Sat", "Sun"], "Lou": ["Sat", "Sun"]}

    day = {"start": f"{SATURDAY}T00:00:00+01:00", "end": f"{SUNDAY}T00:00:00+01:00"}
    assert call("PUT", f"{event.path}/slot", day | {"if_free": True}, event.key).status_code == 200

    # They are busy on their own Saturday, and on no part of another day.
    assert list_days(other) == {"Ari": ["Sun"], "Lou": ["Sun"]}
    busy = call("GET", "/users/ari@example.org/busy?start=2030-01-01&end=2030-02-01").json()["busy"]
    assert busy == [{"start": "2030-01-11T11:00:00Z", "end": "2030-01-12T11:00:00Z"}]  # from midnight to midnight
    refused = call("PUT", f"{other.path}/slot", day | {"if_free": True}, other.key)
    assert refused.json()["people"] == ["Ari", "Lou"]
    # Calendars that subscribe to the event have the day in their own time zone. That is no other appointment.
    call("PUT", "/users/ari@example.org/calendars/own", {"kind": "busy", "intervals": busy})
    assert list_days(event) == {"Ari": ["Sat", "Sun"], "Lou": ["Sat", "Sun"]}
    sunday = {"start": day["end"], "end": "2030-01-14T00:00:00+01:00"}
    assert call("PUT", f"{event.path}/slot", sunday | {"if_free": True}, event.key).status_code == 200


def test_answers_stay_confirmed_if_the_event_moves_to_another_time_zone(call: Any, make: Any, create_user: Any) -> None:
    event = make(**WEEKEND)
    create_user("ann@example.org", availability={"intervals": [{"day": "saturday", **ALL_DAY}]})
    call("PUT", f"{event.path}/people/Ann", {"email": "ann@example.org"})

    moved = call("PATCH", event.path, {"timezone": "America/New_York"}, event.key).json()
    more = call("PATCH", event.path, {"dates": [SATURDAY, SUNDAY, "2030-01-14"]}, event.key).json()

    assert [each["people"][0]["unconfirmed"] for each in (moved, more)] == [False, True]


def test_calendar_files_have_dates(call: Any, make: Any) -> None:
    """Also those of a series, whose exceptions and last date are dates then (RFC 5545, section 3.3.10)."""
    once, weekly = make(**WEEKEND), make(**WEEKEND | {"dates": None, "weekdays": ["saturday"]})
    day = {"start": f"{SATURDAY}T00:00:00+01:00", "end": f"{SUNDAY}T00:00:00+01:00"}
    call("PUT", f"{once.path}/slot", day, once.key)
    series = {"repeat": "weekly", "until": "2030-04-13", "skipped": ["2030-01-26"]}
    call("PUT", f"{weekly.path}/slot", day | series, weekly.key)

    files = [call("GET", f"{event.path}?format=ics").text.split("\r\n") for event in (once, weekly)]

    for lines in files:
        assert {f"DTSTART;VALUE=DATE:{SATURDAY}".replace("-", ""), "DTEND;VALUE=DATE:20300113"} <= {
            line.replace("-", "") for line in lines
        }
    assert {"RRULE:FREQ=WEEKLY;UNTIL=20300413;INTERVAL=1", "EXDATE;VALUE=DATE:20300126"} <= {*files[1]}
    found = recurring_ical_events.of(Calendar.from_ical("\r\n".join(files[1]))).between((2030, 1, 1), (2031, 1, 1))
    assert (len(found), found[-1].start) == (13, date(2030, 4, 13))


def test_meeting_of_24_hours_is_no_date(call: Any, make: Any) -> None:
    event = make(**WEEKEND)
    call("PUT", f"{event.path}/slot", {"start": "2030-01-12T12:00:00Z", "end": "2030-01-13T12:00:00Z"}, event.key)

    assert "DTSTART:20300112T120000Z" in call("GET", f"{event.path}?format=ics").text
