"""All-day events: a date is the same for everyone, whatever their time zone."""

from collections.abc import Callable
from datetime import date, datetime
from typing import Any
from zoneinfo import ZoneInfo

import pytest
import recurring_ical_events
from icalendar import Calendar

from common.domain.week import DAYS
from user_service.contrib.calendars.tasks import claim_sync_job
from user_service.contrib.meetings import store

SATURDAY, SUNDAY = "2030-01-12", "2030-01-13"
WEEKEND = {"dates": [SATURDAY, SUNDAY], "start": "00:00", "end": "24:00", "duration": 1440}
ZONES = ("Europe/Berlin", "Europe/London", "Europe/Helsinki", "America/New_York", "Pacific/Auckland")
FAR = ("Pacific/Kiritimati", "Pacific/Pago_Pago")  # 25 hours apart
ALL_DAY = {"start": "00:00", "end": "24:00"}


@pytest.fixture
def list_days(api_request: Any) -> Callable[..., dict[str, list[str]]]:
    """Return a function that lists the days on which each participant is free, in the event's time zone."""

    def list_days(event: Any, **window: str) -> dict[str, list[str]]:
        result = api_request("POST", "/events/query", {"event": event.path.removeprefix("/events/"), **window}).json()
        tz, free_days = ZoneInfo(result["event"]["window"][2]), {}
        for name, busy in result["busy"].items():
            taken = {minute for start, end in busy for minute in range(start, end, 15)}
            free = [minute for start, end in result["hours"] for minute in range(start, end, 15) if minute not in taken]
            shown = [datetime.fromtimestamp(minute * 60, tz) for minute in free]
            days = sorted({f"{start:%a}" for start in shown})
            assert len(free) == 96 * len(days), "whole days are free, or none of it"
            free_days[name] = days
        return free_days

    return list_days


@pytest.mark.parametrize("home", [*ZONES, *FAR])
def test_a_day_is_the_same_date_in_every_time_zone(create_event: Any, answer: Any, list_days: Any, home: str) -> None:
    event = create_event(timezone=home, **WEEKEND)
    for tz in (*ZONES, *FAR):
        answer(event, tz.partition("/")[2], {"date": SATURDAY, **ALL_DAY}, timezone=tz)
    answer(event, "Half", {"date": SATURDAY, "start": "09:00", "end": "24:00"}, timezone=home)

    assert list_days(event) == {tz.partition("/")[2]: ["Sat"] for tz in (*ZONES, *FAR)} | {"Half": []}
    # A query in another time zone gets the same dates.
    assert list_days(event, timezone="Pacific/Auckland", start=SUNDAY)["London"] == []
    assert list_days(event, timezone="Pacific/Auckland", start=SATURDAY, end=SUNDAY)["London"] == ["Sat"]


def test_clients_may_convert_the_hours_to_each_participants_time_zone(
    create_event: Any, answer: Any, list_days: Any
) -> None:
    event = create_event(**WEEKEND)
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


def test_days_of_the_week_are_the_same_everywhere(create_event: Any, answer: Any, list_days: Any) -> None:
    event = create_event(**WEEKEND | {"dates": None, "weekdays": ["saturday", "sunday"]})
    for tz in ZONES:
        answer(event, tz[-6:], {"day": "saturday", **ALL_DAY}, timezone=tz)

    assert list_days(event) == {tz[-6:]: ["Sat"] for tz in ZONES}


def test_day_marked_if_needed_is_the_same_in_every_time_zone(api_request: Any, create_event: Any, answer: Any) -> None:
    event = create_event(**WEEKEND)
    days = [{"date": SATURDAY, **ALL_DAY, "if_needed": True}, {"date": SUNDAY, **ALL_DAY}]
    for name, tz in (("Ann", "Europe/Berlin"), ("Ari", "Pacific/Auckland")):
        answer(event, name, *days, timezone=tz)

    result = api_request("POST", "/events/query", {"event": event.path.removeprefix("/events/")}).json()

    start, end = result["hours"][0]
    assert result["if_needed"] == {name: [[start, (start + end) // 2]] for name in ("Ann", "Ari")}


def test_users_need_a_whole_day_in_their_own_time_zone(
    api_request: Any, create_event: Any, create_user: Any, list_days: Any
) -> None:
    event, other = create_event(**WEEKEND), create_event(**WEEKEND)
    for name, tz in (("Lou", "Europe/London"), ("Ari", "Pacific/Auckland")):
        email = f"{name.lower()}@example.org"
        create_user(email, timezone=tz, availability={"intervals": [{"day": day, **ALL_DAY} for day in DAYS[5:]]})
        for target in (event, other):
            assert api_request("PUT", f"{target.path}/people/{name}", {"email": email}).status_code == 201
    assert list_days(event) == {"Ari": ["Sat", "Sun"], "Lou": ["Sat", "Sun"]}

    day = {"start": f"{SATURDAY}T00:00:00+01:00", "end": f"{SUNDAY}T00:00:00+01:00"}
    assert api_request("PUT", f"{event.path}/slot", day | {"if_free": True}, event.key).status_code == 200

    # They are busy on their own Saturday, and on no part of another day.
    assert list_days(other) == {"Ari": ["Sun"], "Lou": ["Sun"]}
    busy = api_request("GET", "/users/ari@example.org/busy?start=2030-01-01&end=2030-02-01").json()["busy"]
    assert busy == [{"start": "2030-01-11T11:00:00Z", "end": "2030-01-12T11:00:00Z"}]  # from midnight to midnight
    rejected = api_request("PUT", f"{other.path}/slot", day | {"if_free": True}, other.key)
    assert rejected.json()["people"] == ["Ari", "Lou"]
    # Calendars that subscribe to the event have the day in their own time zone. That is not a conflict.
    api_request("PUT", "/users/ari@example.org/calendars/own", {"kind": "busy", "intervals": busy})
    assert list_days(event) == {"Ari": ["Sat", "Sun"], "Lou": ["Sat", "Sun"]}
    sunday = {"start": day["end"], "end": "2030-01-14T00:00:00+01:00"}
    assert api_request("PUT", f"{event.path}/slot", sunday | {"if_free": True}, event.key).status_code == 200


def test_answers_stay_confirmed_if_the_event_moves_to_another_time_zone(
    api_request: Any, create_event: Any, create_user: Any
) -> None:
    event = create_event(**WEEKEND)
    create_user("ann@example.org", availability={"intervals": [{"day": "saturday", **ALL_DAY}]})
    api_request("PUT", f"{event.path}/people/Ann", {"email": "ann@example.org"})

    moved = api_request("PATCH", event.path, {"timezone": "America/New_York"}, event.key).json()
    extended = api_request("PATCH", event.path, {"dates": [SATURDAY, SUNDAY, "2030-01-14"]}, event.key).json()

    assert [data["people"][0]["unconfirmed"] for data in (moved, extended)] == [False, True]


def test_calendar_files_have_dates(api_request: Any, create_event: Any) -> None:
    """Also those of a series, whose exceptions and last date are dates then (RFC 5545, section 3.3.10)."""
    once, weekly = create_event(**WEEKEND), create_event(**WEEKEND | {"dates": None, "weekdays": ["saturday"]})
    day = {"start": f"{SATURDAY}T00:00:00+01:00", "end": f"{SUNDAY}T00:00:00+01:00"}
    api_request("PUT", f"{once.path}/slot", day, once.key)
    series = {"repeat": "weekly", "until": "2030-04-13", "skipped": ["2030-01-26"]}
    api_request("PUT", f"{weekly.path}/slot", day | series, weekly.key)

    files = [api_request("GET", f"{event.path}?format=ics").text.split("\r\n") for event in (once, weekly)]

    for lines in files:
        assert {f"DTSTART;VALUE=DATE:{SATURDAY}".replace("-", ""), "DTEND;VALUE=DATE:20300113"} <= {
            line.replace("-", "") for line in lines
        }
    assert {"RRULE:FREQ=WEEKLY;UNTIL=20300413;INTERVAL=1", "EXDATE;VALUE=DATE:20300126"} <= {*files[1]}
    occurrences = recurring_ical_events.of(Calendar.from_ical("\r\n".join(files[1]))).between(
        (2030, 1, 1), (2031, 1, 1)
    )
    assert (len(occurrences), occurrences[-1].start) == (13, date(2030, 4, 13))


def test_meeting_of_24_hours_is_not_all_day(api_request: Any, create_event: Any) -> None:
    event = create_event(**WEEKEND)
    api_request(
        "PUT", f"{event.path}/slot", {"start": "2030-01-12T12:00:00Z", "end": "2030-01-13T12:00:00Z"}, event.key
    )

    assert "DTSTART:20300112T120000Z" in api_request("GET", f"{event.path}?format=ics").text


@pytest.mark.parametrize("books_meanwhile", [False, True])
def test_all_day_meeting_follows_its_user_to_a_new_time_zone(
    api_request: Any, create_event: Any, create_user: Any, books_meanwhile: bool
) -> None:
    email = "lia@example.org"
    create_user(email, timezone="Europe/Lisbon")

    def schedule(day: str, next_day: str) -> None:
        event = create_event(**WEEKEND | {"dates": [day]})
        assert api_request("PUT", f"{event.path}/people/Lia", {"email": email}).status_code == 201
        slot = {"start": f"{day}T00:00:00+01:00", "end": f"{next_day}T00:00:00+01:00"}
        assert api_request("PUT", f"{event.path}/slot", slot | {"if_free": False}, event.key).status_code == 200

    def get_busy() -> Any:
        return api_request("GET", f"/users/{email}/busy?start=2030-01-01&end=2030-01-20").json()["busy"]

    schedule(SATURDAY, SUNDAY)
    assert get_busy() == [{"start": "2030-01-12T00:00:00Z", "end": "2030-01-13T00:00:00Z"}]

    assert api_request("PATCH", f"/users/{email}", {"timezone": "Pacific/Auckland"}).status_code == 200
    if books_meanwhile:
        schedule("2030-01-26", "2030-01-27")
    job = claim_sync_job()  # as a running worker does. A new one would repair all reservations anyway
    assert job
    job()

    assert get_busy() == [{"start": "2030-01-11T11:00:00Z", "end": "2030-01-12T11:00:00Z"}]
    assert claim_sync_job() is None


@pytest.mark.parametrize("series", [{}, {"repeat": "weekly", "until": "2030-04-06", "skipped": ["2030-01-19"]}])
def test_all_day_meeting_keeps_its_dates_if_the_poll_moves_to_another_time_zone(
    api_request: Any, create_event: Any, create_user: Any, series: dict[str, Any]
) -> None:
    email = create_user("lia@example.org", timezone="Europe/Lisbon")["email"]
    event = create_event(**WEEKEND | {"dates": None, "weekdays": ["friday", "saturday"]})
    api_request("PUT", f"{event.path}/people/Lia", {"email": email})
    for start, end, rule in (("2030-01-11", SATURDAY, {}), (SATURDAY, SUNDAY, series)):
        slot = {"start": f"{start}T00:00:00+01:00", "end": f"{end}T00:00:00+01:00"}
        assert api_request("PUT", f"{event.path}/slot", slot | rule | {"if_free": False}, event.key).status_code == 200

    def get_dates() -> dict[str, Any]:
        calendar = Calendar.from_ical(api_request("GET", f"{event.path}?format=ics").text)
        aggregate = store.get(event.path.removeprefix("/events/"))
        return {
            "file": [vevent.start for vevent in recurring_ical_events.of(calendar).at(2030)],
            "busy": api_request("GET", f"/users/{email}/busy?start=2030-01-10&end=2030-04-10").json()["busy"],
            "vacated": aggregate.past_slots_for_user(aggregate.participants["lia"].user_id, "Europe/Lisbon"),
        }

    before = get_dates()
    for tz in (*ZONES, *FAR):
        slot = api_request("PATCH", event.path, {"timezone": tz}, event.key).json()["slot"]

        assert (slot["start"][:16], slot["end"][:16]) == (f"{SATURDAY}T00:00", f"{SUNDAY}T00:00")
        assert get_dates() == before


def test_busy_time_follows_a_meeting_that_becomes_all_day_in_another_time_zone(
    api_request: Any, create_event: Any, create_user: Any
) -> None:
    email = create_user("lia@example.org", timezone="Europe/Lisbon")["email"]
    event = create_event(**WEEKEND, timezone="Europe/London")
    api_request("PUT", f"{event.path}/people/Lia", {"email": email})
    slot = {"start": f"{SATURDAY}T00:00:00+01:00", "end": f"{SUNDAY}T00:00:00+01:00"}
    api_request("PUT", f"{event.path}/slot", slot | {"if_free": False}, event.key)

    api_request("PATCH", event.path, {"timezone": "Europe/Berlin"}, event.key)

    busy = api_request("GET", f"/users/{email}/busy?start=2030-01-01&end=2030-01-20").json()["busy"]
    assert busy == [{"start": f"{SATURDAY}T00:00:00Z", "end": f"{SUNDAY}T00:00:00Z"}]
