"""Overrides in calendar files: each range of consecutive dates is a VAVAILABILITY with an end (RFC 7953)."""

from collections.abc import Callable
from dataclasses import replace
from datetime import date, datetime, time, timedelta
from typing import Any

import pytest
from hypothesis import example, given
from hypothesis import strategies as st
from rest_framework.exceptions import ParseError, ValidationError
from rest_framework.test import APIClient

from common.domain import timezones, week
from tests.support.api.problems import assert_problem
from tests.support.calendars import ical_parsers
from tests.support.scheduling.reference_model import ALWAYS, weeks
from tests.support.users.vavailability import (
    AVAILABILITY_PATH,
    ICS,
    available_calendar,
    build_user,
    damaged_calendars,
    join_lines,
)
from user_service.ical.reader import FreeTime, ParsedAvailability, Period, expand_free_times, parse_availability
from user_service.ical.writer import MAX_OVERRIDE_INTERVALS, build_calendar
from user_service.parsers import MAX_ICAL_BYTES
from user_service.store import users

OVERRIDES = "/users/ann@example.org/overrides"
ZONE = "TZID=Europe/Berlin"
DAY = timedelta(days=1)
NINE_TO_TWELVE = 0b111111111111 << 4 * 12
DAY_BITMASKS = st.sampled_from([0, (1 << 96) - 1, NINE_TO_TWELVE]) | st.integers(0, (1 << 96) - 1)
# Consecutive dates, dates around a DST change, and arbitrary dates.
DATES = st.integers(0, 12).map(lambda number: date(2030, 3, 26) + number * DAY) | st.dates(
    date(1970, 1, 1), date(2100, 12, 31)
)


@pytest.fixture
def put(client: APIClient, ann: dict[str, Any]) -> Callable[..., Any]:
    """Return a function that replaces Ann's week and overrides with a calendar."""

    def put(calendar: Any, **headers: str) -> Any:
        return client.generic("PUT", AVAILABILITY_PATH, calendar, content_type=ICS, headers=headers)

    return put


def period(*lines: str, start: str = "20301221", end: str = "20301224", priority: int | None = 1) -> str:
    """Return a VAVAILABILITY from one midnight to another with these lines."""
    priority_lines = [] if priority is None else [f"PRIORITY:{priority}"]
    bounds = [f"DTSTART;{ZONE}:{start}T000000", f"DTEND;{ZONE}:{end}T000000"]
    return join_lines("BEGIN:VAVAILABILITY", *priority_lines, *bounds, *lines, "END:VAVAILABILITY")


def available(start: str, end: str, *extra: str) -> list[str]:
    return ["BEGIN:AVAILABLE", f"DTSTART;{ZONE}:{start}00", f"DTEND;{ZONE}:{end}00", *extra, "END:AVAILABLE"]


def with_week(*periods: str) -> str:
    """Return a calendar with Monday mornings and these overrides."""
    return available_calendar().replace("END:VCALENDAR\r\n", f"{''.join(periods)}END:VCALENDAR\r\n")


def get_overrides(client: APIClient) -> dict[str, list[str]]:
    """Return Ann's overrides."""
    overrides = client.get(OVERRIDES).json()["overrides"]
    return {each["date"]: [f"{item['start']}-{item['end']}" for item in each["intervals"]] for each in overrides}


@pytest.mark.long
@example(ALWAYS, {date(1970, 1, 1): 0, date(2100, 12, 31): 1}, "Africa/Monrovia")
@example(week.NEVER, {date(2011, 12, 29): 1, date(2011, 12, 30): 1, date(2011, 12, 31): 1}, "Pacific/Apia")
@given(
    weeks(), st.dictionaries(DATES, DAY_BITMASKS, max_size=9), st.sampled_from(sorted(timezones.get_timezone_names()))
)
def test_written_overrides_are_read_back_unchanged(free: int, overrides: dict[date, int], timezone: str) -> None:
    written = build_calendar(build_user(free, timezone, overrides=overrides)).to_ical()

    assert parse_availability(written) == ParsedAvailability(free, timezone, overrides)


@given(weeks(), st.dictionaries(DATES, DAY_BITMASKS, max_size=6), st.sampled_from(["Europe/Berlin", "UTC"]))
def test_other_programs_read_the_overrides_of_each_date(free: int, overrides: dict[date, int], timezone: str) -> None:
    parts = ical_parsers.parse_calendar(
        build_calendar(build_user(free, timezone, overrides=overrides)).to_ical().decode()
    ).vavailability_list

    assert [hasattr(part, "dtend") for part in parts] == [False] + [True] * (len(parts) - 1)
    exported: dict[date, int] = {}
    for part in parts[1:]:
        assert (part.priority.value, part.busytype.value) == ("1", "BUSY-UNAVAILABLE")
        first, end = (bound.value.replace(tzinfo=None) for bound in (part.dtstart, part.dtend))
        assert first.time() == end.time() == time()
        bitmasks = {first.date() + number * DAY: 0 for number in range((end - first).days)}
        for component in getattr(part, "available_list", []):
            start, until = (bound.value.replace(tzinfo=None) for bound in (component.dtstart, component.dtend))
            midnight = datetime.combine(start.date(), time())
            start_quarter, end_quarter = ((bound - midnight) // timedelta(minutes=15) for bound in (start, until))
            covered = (1 << (end_quarter - start_quarter)) - 1
            bitmasks[start.date()] |= covered << (week.QUARTERS_PER_DAY - end_quarter)
        assert not bitmasks.keys() & exported.keys()
        exported |= bitmasks
    assert exported == overrides
    assert all(day - DAY not in overrides for day in (part.dtstart.value.date() for part in parts[1:]))


@st.composite
def free_times(draw: st.DrawFn) -> FreeTime:
    first = date(2030, 1, 1) + draw(st.integers(-20, 12)) * DAY
    length = draw(st.integers(1, 8))
    bitmasks = tuple(draw(st.sampled_from([0, 1, 1 << 95, (1 << 96) - 1])) for _ in range(length))
    return FreeTime(first, frozenset(draw(st.sets(st.integers(0, 6), max_size=3))), bitmasks, None)


@given(st.lists(free_times(), max_size=4), st.integers(1, 12))
def test_times_apply_to_their_dates(times: list[FreeTime], days: int) -> None:
    expected = {date(2030, 1, 1) + number * DAY: 0 for number in range(days)}
    for item in times:
        starts = [item.first]
        if item.weekdays:
            candidates = (item.first + number * DAY for number in range(40))
            starts = [day for day in candidates if day.weekday() in item.weekdays]
        for start in starts:
            for number, bitmask in enumerate(item.bitmasks):
                if start + number * DAY in expected:
                    expected[start + number * DAY] |= bitmask

    assert expand_free_times(Period(date(2030, 1, 1), days, None), times) == expected


@pytest.mark.usefixtures("ann")
def test_week_with_overrides_can_be_copied_to_another_user(client: APIClient, create_user: Callable[..., Any]) -> None:
    assert (
        client.post(OVERRIDES, {"from": "2030-08-01", "to": "2030-08-21", "intervals": []}, format="json").status_code
        == 200
    )
    assert (
        client.put(
            f"{OVERRIDES}/2030-12-24", {"intervals": [{"start": "09:00", "end": "10:30"}]}, format="json"
        ).status_code
        == 201
    )
    create_user("bob@example.org")

    calendar = client.get(AVAILABILITY_PATH, {"format": "ics"})
    response = client.generic("PUT", "/users/bob@example.org/availability", calendar.content, content_type=ICS)

    assert calendar.text.count("BEGIN:VAVAILABILITY") == 3
    assert response.status_code == 200, response.content
    assert users.get("bob@example.org").overrides == users.get("ann@example.org").overrides
    assert len(users.get("bob@example.org").overrides) == 22


def test_calendar_replaces_the_week_and_only_its_own_dates(client: APIClient, put: Callable[..., Any]) -> None:
    for day in ("2030-12-20", "2030-12-21", "2030-12-24"):
        client.put(f"{OVERRIDES}/{day}", {"intervals": [{"start": "18:00", "end": "19:00"}]}, format="json")

    response = put(with_week(period(*available("20301222T1000", "20301222T1200"))))

    assert response.status_code == 200, response.content
    assert [item["day"] for item in response.json()["intervals"]] == ["monday"]
    assert get_overrides(client) == {
        "2030-12-20": ["18:00-19:00"],
        "2030-12-21": [],
        "2030-12-22": ["10:00-12:00"],
        "2030-12-23": [],
        "2030-12-24": ["18:00-19:00"],
    }


@pytest.mark.parametrize(
    ("periods", "expected"),
    [
        ([period(end="20301222")], {"2030-12-21": []}),
        ([period(*available("20301221T2200", "20301222T0200"))], [["22:00-24:00"], ["00:00-02:00"], []]),
        # Times are cut to the dates of the period.
        ([period(*available("20301220T2200", "20301221T0200"), *available("20301223T2200", "20301224T0200"))],
         [["00:00-02:00"], [], ["22:00-24:00"]]),
        ([period(*available("20301201T0900", "20301201T1000"))], [[], [], []]),
        ([period(*available("20301222T0900", "20301222T1000", "RRULE:FREQ=DAILY"))],
         [[], ["09:00-10:00"], ["09:00-10:00"]]),
        ([period(*available("20300107T0900", "20300107T1000", "RRULE:FREQ=WEEKLY;BYDAY=MO,SA"))],
         [["09:00-10:00"], [], ["09:00-10:00"]]),
        ([period(*available("20301220T2300", "20301221T0100", "RRULE:FREQ=DAILY;BYDAY=FR"))],
         [["00:00-01:00"], [], []]),
        ([period(*available("20301222T2300", "20301223T0100", "RRULE:FREQ=DAILY"))],
         [[], ["23:00-24:00"], ["00:00-01:00", "23:00-24:00"]]),
        ([join_lines("BEGIN:VAVAILABILITY", "PRIORITY:9", "DTSTART;VALUE=DATE:20301221", "DURATION:P3D",
               "BEGIN:AVAILABLE", "DTSTART;VALUE=DATE:20301222", "END:AVAILABLE", "END:VAVAILABILITY")],
         [[], ["00:00-24:00"], []]),
        # The highest priority of a date wins; equal priorities add up.
        ([period(*available("20301221T0900", "20301221T1000"), priority=3), period(priority=2, end="20301222"),
          period(*available("20301222T0900", "20301222T1000"), priority=3, start="20301222")],
         [[], ["09:00-10:00"], []]),
        ([period(*available("20301221T0900", "20301221T1000")), period(*available("20301221T1200", "20301221T1300"))],
         [["09:00-10:00", "12:00-13:00"], [], []]),
    ],
)  # fmt: skip
def test_vavailability_with_an_end_sets_overrides(
    client: APIClient, put: Callable[..., Any], periods: list[str], expected: Any
) -> None:
    response = put(with_week(*periods))

    assert response.status_code == 200, response.content
    days = expected if isinstance(expected, list) else None
    assert get_overrides(client) == (
        dict(zip(["2030-12-21", "2030-12-22", "2030-12-23"], days, strict=True)) if days else expected
    )
    assert [item["start"] for item in response.json()["intervals"]] == ["09:00"]


def test_overrides_with_a_lower_priority_than_the_week_are_ignored(client: APIClient, put: Callable[..., Any]) -> None:
    calendar = with_week(period(priority=6)).replace("BEGIN:VAVAILABILITY", "BEGIN:VAVAILABILITY\r\nPRIORITY:5", 1)

    assert put(calendar).status_code == 200
    assert get_overrides(client) == {}


@pytest.mark.parametrize(
    ("calendar", "field", "message"),
    [
        (with_week(period(priority=None)), "VAVAILABILITY.PRIORITY", "Overrides need a higher PRIORITY"),
        (with_week(period(priority=0)), "VAVAILABILITY.PRIORITY", "Overrides need a higher PRIORITY"),
        (join_lines("BEGIN:VCALENDAR") + period() + join_lines("END:VCALENDAR"), "VAVAILABILITY.DTEND",
         "The weekly availability is missing"),
        (with_week(period(start="20301224")), "VAVAILABILITY.DTEND", "The end must be later than the start"),
        (with_week(period(end="20351224")), "VAVAILABILITY.DTEND", "The end must be later than the start, by"),
        (with_week(period(start="19691230", end="19700102")), "VAVAILABILITY.DTSTART", "Dates must lie between"),
        (with_week(period(start="21001230", end="21010102")), "VAVAILABILITY.DTSTART", "Dates must lie between"),
        (with_week(period(start="99991230", end="99991231")), "VAVAILABILITY.DTSTART", "Dates must lie between"),
        (with_week(period().replace("21T000000", "21T090000")), "VAVAILABILITY.DTEND", "Overrides cover whole dates"),
        (with_week(period().replace("1T000000", "1T090000").replace("4T000000", "4T090000")), "VAVAILABILITY.DTSTART",
         "Overrides cover whole dates"),
        (with_week(period().replace("DTSTART;", "COMMENT;")), "VAVAILABILITY.DTSTART", "DTSTART is missing."),
        (with_week(period("DURATION:P3D")), "VAVAILABILITY.DTEND", "Give a DTEND or a DURATION, not both."),
        (with_week(period(*available("20301221T0905", "20301221T1000"))),
         "AVAILABLE[1].DTSTART", "Times must be multiples"),
        (with_week(period(*available("20301221T0900", "20301221T1000", "RRULE:FREQ=YEARLY"))),
         "AVAILABLE[1].RRULE", "Unsupported rule"),
        (with_week(period(*available("20301221T0900", "20301221T1000", f"EXDATE;{ZONE}:20301221T090000"))),
         "AVAILABLE[1].EXDATE", "Write each exception as an AVAILABLE of its own."),
        (with_week(period(*available("99991231T0900", "99991231T1000"))),
         "AVAILABLE[1].DTSTART", "Dates must lie between"),
        (with_week(period().replace("Berlin", "Rome")), "AVAILABLE", "All times must be in one time zone"),
        (with_week(period(end="20321224"), period(start="20331224", end="20351224")),
         "VAVAILABILITY", "A user can have at"),
        (with_week(period("BEGIN:AVAILABLE\r\nEND:AVAILABLE\r\n" * 1501)), "VAVAILABILITY",
         "Overrides can have at most 1500 AVAILABLE components."),
    ],
)  # fmt: skip
def test_unsupported_override_returns_400_and_changes_nothing(
    put: Callable[..., Any], calendar: str, field: str, message: str
) -> None:
    before = users.get("ann@example.org")

    response = put(calendar)

    assert response.status_code == 400, response.content
    (error,) = response.json()["errors"]
    assert (error["field"], error["message"][: len(message)]) == (field, message)
    assert users.get("ann@example.org") == before


def test_too_many_overrides_return_409_and_change_nothing(client: APIClient, put: Callable[..., Any]) -> None:
    for year in (2031, 2032, 2033):
        body = {"from": f"{year}-01-01", "to": f"{year}-11-{28 if year == 2032 else 29}", "intervals": []}
        assert client.post(OVERRIDES, body, format="json").status_code == 200
    before = users.get("ann@example.org")

    assert len(before.overrides) == 999
    assert_problem(put(with_week(period())), 409, "A user can have at most 1000 overrides")
    assert users.get("ann@example.org") == before
    assert put(with_week(period(end="20301222"))).status_code == 200


@pytest.mark.long
def test_longest_written_calendar_can_be_read() -> None:
    timezone = max(timezones.get_timezone_names(), key=len)
    # No two dates are consecutive.
    dates = {date(2027, 1, 1) + 2 * number * DAY: NINE_TO_TWELVE | NINE_TO_TWELVE >> 24 | 1 for number in range(500)}
    email = f"{'a' * 64}@{'b' * 60}.{'c' * 60}.{'d' * 60}.org"
    largest = replace(build_user(int("10" * 336, 2), timezone, overrides=dates), email=email, name="Ö" * 200)

    written = build_calendar(largest).to_ical()

    assert sum(len(week.day_to_ranges(bitmask)) for bitmask in dates.values()) == MAX_OVERRIDE_INTERVALS
    assert len(written) < MAX_ICAL_BYTES
    assert parse_availability(written) == ParsedAvailability(largest.week, timezone, dates)


def test_overrides_with_too_many_intervals_return_409_as_a_calendar(client: APIClient, put: Callable[..., Any]) -> None:
    hours = [{"start": f"{hour:02}:00", "end": f"{hour:02}:15"} for hour in range(24)]
    assert (
        client.post(
            OVERRIDES, {"from": "2031-01-01", "to": "2031-03-04", "intervals": hours}, format="json"
        ).status_code
        == 200
    )
    before = users.get("ann@example.org")

    assert_problem(client.get(AVAILABILITY_PATH, {"format": "ics"}), 409, "The overrides have more than 1500")
    assert put(with_week(), Accept=ICS).status_code == 409
    assert users.get("ann@example.org") == before
    assert put(with_week(), Accept="application/json").status_code == 200


def test_override_changes_the_etag_of_the_calendar(client: APIClient, put: Callable[..., Any]) -> None:
    before = client.get(AVAILABILITY_PATH, {"format": "ics"})
    assert client.put(f"{OVERRIDES}/2030-12-24", {"intervals": []}, format="json").status_code == 201

    assert (
        client.get(AVAILABILITY_PATH, {"format": "ics"}, headers={"If-None-Match": before["ETag"]}).status_code == 200
    )
    assert put(before.content, **{"If-Match": before["ETag"]}).status_code == 412


REPEATED = available("20301220T2300", "20301221T0100", "RRULE:FREQ=DAILY;BYDAY=FR")


@given(damaged_calendars(with_week(period(*REPEATED), period(start="20301226", end="20301228", priority=2))))
def test_broken_overrides_raise_an_expected_error(calendar: bytes) -> None:
    try:
        parsed = parse_availability(calendar)
    except ParseError, ValidationError:
        return
    assert week.NEVER <= parsed.week <= ALWAYS
    assert all(0 <= bitmask < 1 << 96 for bitmask in parsed.overrides.values())
