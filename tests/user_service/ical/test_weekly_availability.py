"""GET and PUT /users/{email}/availability as text/calendar."""

from collections.abc import Callable
from datetime import datetime, timedelta
from typing import Any
from urllib.parse import quote

import pytest
from hypothesis import example, given
from hypothesis import strategies as st
from rest_framework.exceptions import ParseError, ValidationError
from rest_framework.test import APIClient

from common.domain import timezones, week
from common.domain.intervals import get_utc_offsets
from tests.support.api.problems import CONTENT_TYPE
from tests.support.calendars import ical_parsers
from tests.support.scheduling.reference_model import ALWAYS, DAY, minute, weeks
from tests.support.users.vavailability import (
    AVAILABILITY_PATH,
    ICS,
    available_calendar,
    build_user,
    damaged_calendars,
    join_lines,
    vavailability_calendar,
)
from user_service.ical.reader import ParsedAvailability, parse_availability
from user_service.ical.writer import build_calendar
from user_service.store import users

FLOATING_NINE_TO_TEN = ["DTSTART:20240101T090000", "DURATION:PT1H"]
MORNING = [{"day": "monday", "start": "09:00", "end": "12:00"}]

# From RFC 7953, section 3.1. Here the second time starts on a Friday and has a duration.
RFC_7953 = """\
BEGIN:VCALENDAR
VERSION:2.0
PRODID:-//Example//EN
BEGIN:VAVAILABILITY
ORGANIZER:mailto:bernard@example.com
UID:84D0F948-7FC6-4C1D-BBF3-BA9827B424B5
DTSTAMP:20111005T133225Z
DTSTART;TZID=America/Montreal:20111002T000000
BEGIN:AVAILABLE
UID:7B33093A-7F98-4EED-B381-A5652530F04D
SUMMARY:Monday to Thursday from 9:00 to 17:00\\, at the main
  office
DTSTART;TZID="America/Montreal":20111002T090000
DTEND;TZID=America/Montreal:20111002T170000
RRULE:FREQ=WEEKLY;BYDAY=MO,TU,WE,TH
LOCATION:Main Office
END:AVAILABLE
BEGIN:AVAILABLE
UID:DF39DC9E-D8C3-492F-9101-0434E8FC1896
DTSTART;TZID=America/Montreal:20111007T090000
DURATION:PT3H
RRULE:FREQ=WEEKLY
END:AVAILABLE
END:VAVAILABILITY
END:VCALENDAR
"""


@pytest.fixture
def put(client: APIClient, ann: dict[str, Any]) -> Callable[..., Any]:
    """Return a function that replaces Ann's week with a calendar."""

    def put(calendar: Any, path: str = AVAILABILITY_PATH, **headers: str) -> Any:
        return client.generic("PUT", path, calendar, content_type=ICS, headers=headers)

    return put


@pytest.mark.usefixtures("ann")
def test_week_is_a_calendar_that_other_programs_read(client: APIClient) -> None:
    response = client.get(AVAILABILITY_PATH, {"format": "ics"})

    assert response.status_code == 200
    assert response["Content-Type"] == "text/calendar; charset=utf-8"
    assert response["Content-Disposition"] == 'attachment; filename="ann@example.org.ics"'
    assert "Accept" in response["Vary"]
    calendar = ical_parsers.parse_calendar(response.text)
    assert calendar.prodid.value == "-//W2Meet//EN"
    assert calendar.vavailability.organizer.value == "mailto:ann@example.org"
    (free,) = calendar.vavailability.available_list
    assert "DTSTART;TZID=Europe/Berlin:20240101T090000\r\n" in response.text
    assert "DTEND;TZID=Europe/Berlin:20240101T120000\r\n" in response.text
    assert free.dtstart.value.isoformat() == "2024-01-01T09:00:00+01:00"
    assert free.rrule.value == "FREQ=WEEKLY;BYDAY=MO"


@given(weeks(), st.sampled_from(["Europe/Berlin", "Asia/Kathmandu", "UTC"]))
def test_calendar_repeats_the_quarters_of_the_week(free: int, timezone: str) -> None:
    calendar = ical_parsers.parse_calendar(build_calendar(build_user(free, timezone)).to_ical().decode())
    monday = datetime.fromisoformat("2026-11-23")
    quarter = timedelta(minutes=15)
    expected = [monday + slot * quarter for slot, bit in enumerate(week.to_binary(free)) if bit == "1"]

    exported = (
        time
        for component in getattr(calendar.vavailability, "available_list", [])
        for time in ical_parsers.expand_quarters(component, monday, monday + timedelta(days=7) - quarter)
    )

    assert sorted(exported) == expected


@pytest.mark.long
@example(week.NEVER, "UTC")
@example(week.NEVER, "Etc/UTC")
@example(ALWAYS, "Pacific/Apia")
@given(weeks(), st.sampled_from(sorted(timezones.get_timezone_names())))
def test_written_week_is_read_back_unchanged(free: int, timezone: str) -> None:
    assert parse_availability(build_calendar(build_user(free, timezone)).to_ical()) == ParsedAvailability(
        free, timezone, {}
    )


def test_week_can_be_copied_to_another_user(client: APIClient, put: Callable[..., Any]) -> None:
    other = "/users/" + quote("o'neil+a/b%@bücher.example", safe="")
    assert (
        client.post(
            "/users", {"email": "o'neil+a/b%@bücher.example", "name": 'Ö "x"; y:z,\\n ^'}, format="json"
        ).status_code
        == 201
    )

    original = client.get(AVAILABILITY_PATH, headers={"Accept": ICS})
    response = put(original.content, f"{other}/availability")

    assert response.status_code == 200, response.content
    assert response["Content-Type"] == "application/json"
    assert response.json() | {"email": "ann@example.org"} == client.get(AVAILABILITY_PATH).json()
    copy = client.get(f"{other}/availability", {"format": "ics"})
    assert copy["Content-Disposition"].startswith("attachment; filename*=utf-8''o%27neil%2Ba-b%25%40b%C3%BCcher")
    assert ical_parsers.parse_calendar(copy.text).vavailability.organizer.params["CN"] == ["Ö ^'x^'; y:z,\\n ^^"]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_calendar_of_another_program_is_read(put, line_end, encoding):
    data = put(RFC_7953.replace("\n", line_end).encode(encoding)).json()

    assert data["timezone"] == "America/Montreal"
    assert data["intervals"] == [
        *({"day": day, "start": "09:00", "end": "17:00"} for day in week.DAYS[:4]),
        {"day": "friday", "start": "09:00", "end": "12:00"},
    ]


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        (["DTEND;TZID=Europe/Berlin:20240102T020000"], ["monday 09:00-24:00", "tuesday 00:00-02:00"]),
        (["RRULE:FREQ=WEEKLY;INTERVAL=1;WKST=SU;BYDAY=SU,MO"], ["monday 09:00-12:00", "sunday 09:00-12:00"]),
        (["RRULE:freq=daily"], [f"{day} 09:00-12:00" for day in week.DAYS]),
        (["RRULE:FREQ=DAILY;BYDAY=TU"], ["tuesday 09:00-12:00"]),
        (["DTEND;TZID=Europe/Berlin:20240108T090000"], [f"{day} 00:00-24:00" for day in week.DAYS]),
        (["RRULE:FREQ=WEEKLY;INTERVAL=01;BYDAY=MO;"], ["monday 09:00-12:00"]),
        (
            ["DTSTART;VALUE=DATE:20240102", "DTEND;VALUE=DATE:20240104"],
            ["tuesday 00:00-24:00", "wednesday 00:00-24:00"],
        ),
        (["DTSTART;VALUE=DATE:20240102", "DURATION:P1D"], ["tuesday 00:00-24:00"]),
        (["DTSTART:20240101T090000", "DTEND:20240101T100000"], ["monday 09:00-10:00"]),
        (["SUMMARY;LANGUAGE=de nonsense", "nonsense", ":", "X-\ufffd;=:", "UID"], ["monday 09:00-12:00"]),
        (["SUMMARY;LANGUAGE=de;LANGUAGE=en:Morning", "COMMENT:a", "COMMENT:b"], ["monday 09:00-12:00"]),
    ],
)
def test_weekly_times_are_stored(put: Callable[..., Any], lines: list[str], expected: list[str]) -> None:
    data = put(available_calendar(*lines)).json()

    assert [f"{item['day']} {item['start']}-{item['end']}" for item in data["intervals"]] == expected


def test_calendar_without_a_time_zone_keeps_that_of_the_user(put: Callable[..., Any]) -> None:
    data = put(vavailability_calendar()).json()

    assert (data["timezone"], data["intervals"]) == ("Europe/Berlin", [])


@pytest.mark.parametrize(
    ("lines", "field", "message"),
    [
        (["DTSTART:20240101T0900"], "DTSTART", "Write a date, a time and a time zone"),
        (["DTSTART:20240101Z"], "DTSTART", "Write a date, a time and a time zone"),
        (["DTSTART"], "DTSTART", "Write this as NAME:value or NAME;PARAMETER=value:value."),
        (["DTSTART;TZID:20240101T090000"], "DTSTART", "Write this as NAME:value or NAME;PARAMETER=value:value."),
        (
            ["DTSTART;TZID=Europe/Berlin:20240230T090000"],
            "DTSTART",
            "20240230T090000 does not exist",
        ),
        (
            ["DTSTART;TZID=Europe/Berlin:20240101T240000"],
            "DTSTART",
            "20240101T240000 does not exist",
        ),
        (["DTSTART;TZID=Europe/Berlin:20240101T090000Z"], "DTSTART", "Write a TZID or a Z, not both."),
        (["DTSTART;TZID=Europe/Rome;tzid=Europe/Berlin:20240101T090000"], "DTSTART", "A parameter is named twice."),
        (["DTSTART;TZID=Europe/Berlln:20240101T090000"], "DTSTART", "'Europe/Berlln' is not an IANA time zone. Did"),
        (["DTSTART;TZID=Mountain Time - Tucson:20240101T090000"], "DTSTART", "'Mountain Time - Tucson' has an unknown"),
        (["DTSTART;TZID=Europe/Berlin:20240101T091000"], "DTSTART", "Times must be multiples of 15 minutes."),
        (["DTSTART:20240101T080000Z", "DTSTART:20240101T090000Z"], "DTSTART", "There is more than one DTSTART."),
        (["DTSTART:20240101T080000Z"], "DTEND", "DTSTART and DTEND must both be dates"),
        (["DTSTART;VALUE=DATE:20240101"], "DTEND", "DTSTART and DTEND must both be dates"),
        (["DTEND;TZID=Europe/Berlin:20240101T124000"], "DTEND", "Times must be multiples of 15 minutes."),
        (
            ["DTEND;TZID=Europe/Berlin:20240101T120000", "DURATION:PT3H"],
            "DTEND",
            "Give a DTEND or a DURATION, not both.",
        ),
        (["DTEND;TZID=Europe/Berlin:20240101T090000"], "DTEND", "The end must be later than the start"),
        (
            ["DTEND;TZID=Europe/Berlin:20240108T100000"],
            "DTEND",
            "The end must be later than the start, by at most a week",
        ),
        (["RRULE:FREQ=WEEKLY;FREQ=DAILY"], "RRULE", "A part of the rule appears twice."),
        (["RRULE:FREQ=WEEKLY;BYDAY=MO;byday=TU"], "RRULE", "A part of the rule appears twice."),
        (["RRULE:FREQ=WEEKLY;BYDAY="], "RRULE", "Unsupported rule. Use FREQ=WEEKLY or FREQ=DAILY"),
        (["RRULE:FREQ=WEEKLY;INTERVAL=0"], "RRULE", "Unsupported rule. Use FREQ=WEEKLY or FREQ=DAILY"),
        (["RRULE:FREQ=MONTHLY"], "RRULE", "Unsupported rule. Use FREQ=WEEKLY or FREQ=DAILY"),
        (["RRULE:FREQ=WEEKLY;INTERVAL=2"], "RRULE", "Unsupported rule. Use FREQ=WEEKLY or FREQ=DAILY"),
        (["RRULE:FREQ=WEEKLY;COUNT=5"], "RRULE", "Unsupported rule. Use FREQ=WEEKLY or FREQ=DAILY"),
        (["RRULE:FREQ=WEEKLY;UNTIL=20250101T000000Z"], "RRULE", "Unsupported rule. Use FREQ=WEEKLY or FREQ=DAILY"),
        (["RRULE:FREQ=WEEKLY;BYDAY=1MO"], "RRULE", "Unsupported rule. Use FREQ=WEEKLY or FREQ=DAILY"),
        (["EXDATE;TZID=Europe/Berlin:20240108T090000"], "EXDATE", "Weekly availability cannot have exceptions."),
        (["RDATE;TZID=Europe/Berlin:20240109T090000"], "RDATE", "Weekly availability cannot have exceptions."),
    ],
)
def test_unsupported_time_returns_400_with_the_reason(
    put: Callable[..., Any], lines: list[str], field: str, message: str
) -> None:
    before = users.get("ann@example.org")

    response = put(available_calendar(*lines), Accept=ICS)

    assert (response.status_code, response["Content-Type"]) == (400, CONTENT_TYPE)
    (error,) = response.json()["errors"]
    assert error["field"] == f"AVAILABLE[0].{field}"
    assert error["message"].startswith(message)
    assert len(error["message"]) < 200
    assert error["code"] == "invalid_calendar"
    assert users.get("ann@example.org") == before


@pytest.mark.parametrize(
    ("calendar", "fields"),
    [
        (join_lines("BEGIN:VCALENDAR", "END:VCALENDAR"), ["VCALENDAR"]),
        (vavailability_calendar() * 2, ["VCALENDAR"]),
        (join_lines("BEGIN:VEVENT", "END:VEVENT"), ["VCALENDAR"]),
        (vavailability_calendar("PRIORITY:first"), ["VAVAILABILITY.PRIORITY"]),
        (vavailability_calendar("BEGIN:AVAILABLE", *FLOATING_NINE_TO_TEN, "END:AVAILABLE"), ["AVAILABLE[0].RRULE"]),
        (
            vavailability_calendar("END:VAVAILABILITY", "BEGIN:VEVENT", "END:VEVENT", "BEGIN:VAVAILABILITY"),
            ["VCALENDAR"],
        ),
        (vavailability_calendar("BEGIN:VEVENT", "END:VEVENT"), ["VAVAILABILITY"]),
        (vavailability_calendar("BEGIN:AVAILABLE\r\nEND:AVAILABLE\r\n" * 1001), ["VAVAILABILITY"]),
        (vavailability_calendar("DTEND:20250101T000000Z"), ["VAVAILABILITY.DTEND"]),
        (
            vavailability_calendar("BEGIN:AVAILABLE\r\nEND:AVAILABLE\r\n" * 2),
            ["AVAILABLE[0].DTSTART", "AVAILABLE[1].DTSTART"],
        ),
    ],
)
def test_calendar_without_a_week_returns_400(put: Callable[..., Any], calendar: str, fields: list[str]) -> None:
    response = put(calendar)

    assert response.status_code == 400
    assert [error["field"] for error in response.json()["errors"]] == fields


@pytest.mark.parametrize(
    ("name", "timezone"),
    [
        ("W. Europe Standard Time", "Europe/Berlin"),
        ("India Standard Time", "Asia/Calcutta"),
        ("/freeassociation.sourceforge.net/Europe/Rome", "Europe/Rome"),
        ("/mozilla.org/20050126_1/America/Argentina/Salta", "America/Argentina/Salta"),
        ("tzone://Microsoft/Utc", "UTC"),
        ("Romance", "Europe/Paris"),
        ("UTC+01:00", "Etc/GMT-1"),
        ("(UTC+09:00) Osaka, Sapporo, Tokyo", "Asia/Tokyo"),
    ],
)
def test_time_zone_names_of_other_programs_are_understood(put: Callable[..., Any], name: str, timezone: str) -> None:
    response = put(available_calendar(f"DTSTART;TZID={name}:20240101T090000", "DURATION:PT3H"))
    quoted = put(available_calendar(f'DTSTART;TZID="{name}":20240101T090000', "DURATION:PT3H"))

    assert quoted.json()["timezone"] == timezone
    if not {":", ","} & {*name}:  # these need quotes
        assert response.json() == quoted.json()


def test_time_zone_is_taken_from_the_location_of_its_definition(put: Callable[..., Any]) -> None:
    definition = join_lines("BEGIN:VTIMEZONE", "TZID:Custom", "X-LIC-LOCATION:Asia/Tokyo", "END:VTIMEZONE")
    custom_tz_week = available_calendar("DTSTART;TZID=Custom:20240101T090000", "DURATION:PT3H")

    located = put(custom_tz_week.replace("BEGIN:VAVAIL", f"{definition}BEGIN:VAVAIL"))

    assert located.json()["timezone"] == "Asia/Tokyo"
    assert "'Custom' is not an IANA time zone" in put(custom_tz_week).json()["detail"]


def test_date_without_an_end_lasts_a_day(put: Callable[..., Any]) -> None:
    response = put(
        vavailability_calendar("BEGIN:AVAILABLE", "DTSTART;VALUE=DATE:20240106", "RRULE:FREQ=WEEKLY", "END:AVAILABLE")
    ).json()

    assert response["intervals"] == [{"day": "saturday", "start": "00:00", "end": "24:00"}]
    assert response["timezone"] == "Europe/Berlin"


def test_line_may_be_folded_within_a_character(put: Callable[..., Any]) -> None:
    calendar = available_calendar("SUMMARY:Gr\u00fcn\U0001f980").encode()
    for folded in (b"\xc3\r\n \xbc", b"\xc3\n\t\xbc"):
        assert put(calendar.replace(b"\xc3\xbc", folded)).status_code == 200
    assert put(calendar.replace(b"FREQ=WEEKLY", b"FREQ=WEE\r\n KLY")).json()["intervals"] == MORNING


def vavailability_with_priority(number: int | None, hour: int) -> str:
    """Return a VAVAILABILITY of this priority that is available on Mondays at that hour."""
    hours = [f"DTSTART;TZID=Europe/Rome:20240101T{hour:02}0000", "DURATION:PT1H", "RRULE:FREQ=WEEKLY"]
    priority_lines = [] if number is None else [f"PRIORITY:{number}"]
    return join_lines(
        "BEGIN:VAVAILABILITY", *priority_lines, "BEGIN:AVAILABLE", *hours, "END:AVAILABLE", "END:VAVAILABILITY"
    )


@pytest.mark.parametrize(
    ("parts", "starts"),
    [
        ([(None, 9), (None, 14)], ["09:00", "14:00"]),
        ([(None, 9), (0, 14), (9, 16)], ["16:00"]),
        ([(5, 9), (1, 14), (1, 16), (None, 18)], ["14:00", "16:00"]),
    ],
)
def test_highest_priority_wins(put: Callable[..., Any], parts: list[tuple[int | None, int]], starts: list[str]) -> None:
    data = put(f"BEGIN:VCALENDAR\n{''.join(vavailability_with_priority(*part) for part in parts)}END:VCALENDAR").json()

    assert [interval["start"] for interval in data["intervals"]] == starts


@pytest.mark.parametrize(
    ("calendar_timezone", "lines", "timezone"),
    [
        ("Asia/Tokyo", FLOATING_NINE_TO_TEN, "Asia/Tokyo"),
        ("Asia/Tokyo", ["DTSTART;TZID=Europe/Rome:20240101T090000", "DURATION:PT1H"], "Europe/Rome"),
        ("Tokyo Standard Time", ["DTSTART;TZID=Europe/Rome:20240101T090000", "DURATION:PT1H"], "Europe/Rome"),
        ("UTC", ["DTSTART:20240101T090000Z", "DURATION:PT1H"], "UTC"),
        (None, FLOATING_NINE_TO_TEN, "Europe/Berlin"),
    ],
)
def test_times_without_a_zone_use_that_of_the_calendar_or_the_user(
    put: Callable[..., Any], calendar_timezone: str | None, lines: list[str], timezone: str
) -> None:
    calendar = available_calendar(*lines)
    if calendar_timezone:
        calendar = calendar.replace("BEGIN:VAVAIL", f"X-WR-TIMEZONE:{calendar_timezone}\r\nBEGIN:VAVAIL")

    data = put(calendar).json()

    assert data["timezone"] == timezone
    assert data["intervals"] == [{"day": "monday", "start": "09:00", "end": "10:00"}]


@pytest.mark.parametrize("calendar_timezone", ["", "X-WR-TIMEZONE:Europe/Berlin\r\n"])
def test_times_in_utc_do_not_change_the_time_zone_of_the_user(
    client: APIClient, put: Callable[..., Any], calendar_timezone: str
) -> None:
    before = client.get(AVAILABILITY_PATH).json()
    calendar = available_calendar("DTSTART:20240101T080000Z", "DURATION:PT3H").replace(
        "BEGIN:VAVAIL", f"{calendar_timezone}BEGIN:VAVAIL"
    )

    response = put(calendar)

    assert response.status_code == 400
    assert "X-WR-TIMEZONE:UTC" in response.json()["detail"]
    assert client.get(AVAILABILITY_PATH).json() == before


@pytest.mark.parametrize("begin", ["DTSTART:20240101T000000Z", "DTSTART;VALUE=DATE:20240101", "DTSTART:nonsense"])
def test_start_of_a_vavailability_does_not_set_the_time_zone(put: Callable[..., Any], begin: str) -> None:
    assert put(vavailability_calendar(begin)).json()["timezone"] == "Europe/Berlin"


def test_unknown_time_zone_of_the_calendar_returns_400(put: Callable[..., Any]) -> None:
    response = put(
        available_calendar(*FLOATING_NINE_TO_TEN).replace("BEGIN:VAVAIL", "X-WR-TIMEZONE:Nowhere\r\nBEGIN:VAVAIL")
    )

    assert [error["field"] for error in response.json()["errors"]] == ["VCALENDAR.X-WR-TIMEZONE"]


def test_duplicate_duration_is_reported(put: Callable[..., Any]) -> None:
    lines = ["DTSTART;TZID=Europe/Berlin:20240101T080000", "DURATION:PT1H", "DURATION:PT2H", "RRULE:FREQ=DAILY"]
    other = ["BEGIN:AVAILABLE", *lines, "END:AVAILABLE", "END:VAVAILABILITY"]

    response = put(available_calendar().replace("END:VAVAILABILITY\r\n", join_lines(*other)))

    assert [error["message"] for error in response.json()["errors"]] == ["There is more than one DURATION."]


def test_error_about_time_zones_lists_utc_once(put: Callable[..., Any]) -> None:
    others = []
    for start in ("DTSTART:20240101T080000Z", "DTSTART;TZID=UTC:20240101T100000"):
        others += ["BEGIN:AVAILABLE", start, "DURATION:PT1H", "RRULE:FREQ=DAILY", "END:AVAILABLE"]

    response = put(available_calendar().replace("END:VAVAILABILITY\r\n", join_lines(*others, "END:VAVAILABILITY")))

    assert response.json()["detail"].endswith("must be in one time zone, not in Europe/Berlin, UTC.")


def test_times_may_use_two_names_of_one_time_zone(put):
    lines = ["DTSTART;TZID=Asia/Calcutta:20240102T090000", "DURATION:PT1H", "RRULE:FREQ=WEEKLY"]
    other = join_lines("BEGIN:AVAILABLE", *lines, "END:AVAILABLE", "END:VAVAILABILITY")
    monday = available_calendar("DTSTART;TZID=Asia/Kolkata:20240101T090000", "DTEND;TZID=Asia/Calcutta:20240101T100000")

    data = put(monday.replace("END:VAVAILABILITY\r\n", other)).json()

    assert data.get("timezone") == "Asia/Kolkata"
    assert data["intervals"] == [{"day": day, "start": "09:00", "end": "10:00"} for day in ("monday", "tuesday")]


def test_times_in_utc_are_accepted_under_another_name_of_utc(put):
    calendar = available_calendar("DTSTART:20240101T080000Z", "DURATION:PT3H")

    response = put(calendar.replace("BEGIN:VAVAIL", "X-WR-TIMEZONE:Etc/UTC\r\nBEGIN:VAVAIL"))

    assert response.json().get("timezone") == "Etc/UTC"


def test_times_in_two_zones_return_400(put: Callable[..., Any]) -> None:
    lines = ["DTSTART:20240101T080000Z", "DURATION:PT1H", "RRULE:FREQ=DAILY"]
    other = ["BEGIN:AVAILABLE", *lines, "END:AVAILABLE", "END:VAVAILABILITY"]

    response = put(available_calendar().replace("END:VAVAILABILITY\r\n", join_lines(*other)))

    assert response.status_code == 400
    assert response.json()["detail"].endswith("must be in one time zone, not in Europe/Berlin, UTC.")


@pytest.mark.parametrize(
    "body",
    [
        b"hello",
        b"BEGIN:VCALENDAR",
        b"BEGIN:VCALENDAR\nEND:VEVENT",
        b"END:",
        b"x" * 96_000,
        b"BEGIN:" + b"x" * 96_000,
        b"END:" + b"x" * 96_000,
        b"BEGIN:X\n" * 100,
    ],
)
def test_other_text_returns_400(put: Callable[..., Any], body: bytes) -> None:
    response = put(body)

    assert (response.status_code, response["Content-Type"]) == (400, CONTENT_TYPE)
    assert response.json()["detail"].startswith("This is not a calendar: ")
    assert len(response.json()["detail"]) < 120


def test_too_large_calendar_returns_413(put: Callable[..., Any]) -> None:
    response = put(vavailability_calendar(f"COMMENT:{'x' * 768 * 1024}"))

    assert response.status_code == 413
    assert response.json()["detail"] == "A calendar can have at most 786432 bytes."


def test_endless_time_zone_definition_is_not_evaluated(put: Callable[..., Any]) -> None:
    endless = join_lines(
        "BEGIN:VTIMEZONE", "TZID:Mars/Olympus", "BEGIN:STANDARD", "DTSTART:19700101T000000", "TZOFFSETFROM:+0100",
        "TZOFFSETTO:+0200", "RRULE:FREQ=SECONDLY", "END:STANDARD", "END:VTIMEZONE", "BEGIN:VAVAILABILITY",
    )  # fmt: skip

    response = put(
        vavailability_calendar("DTSTART;TZID=Mars/Olympus:20240101T000000").replace("BEGIN:VAVAILABILITY\r\n", endless)
    )

    assert response.status_code == 400
    assert response.json()["errors"][0]["field"] == "VAVAILABILITY.DTSTART"


@given(damaged_calendars(RFC_7953))
def test_broken_calendar_raises_an_expected_error(calendar: bytes) -> None:
    try:
        parsed = parse_availability(calendar)
    except ParseError, ValidationError:
        return
    assert week.NEVER <= parsed.week <= ALWAYS
    assert parsed.timezone is None or parsed.timezone in timezones.get_timezone_names()


def test_calendar_has_its_own_etag_and_both_etags_allow_writing(client: APIClient, put: Callable[..., Any]) -> None:
    calendar = client.get(AVAILABILITY_PATH, {"format": "ics"})
    json = client.get(AVAILABILITY_PATH)

    assert calendar["ETag"] != json["ETag"]
    cached = client.get(AVAILABILITY_PATH, {"format": "ics"}, headers={"If-None-Match": calendar["ETag"]})
    assert (cached.status_code, cached["ETag"], cached.content) == (304, calendar["ETag"], b"")
    assert client.get(AVAILABILITY_PATH, {"format": "ics"}, headers={"If-None-Match": json["ETag"]}).status_code == 200
    assert put(calendar.content, **{"If-Match": json["ETag"]}).status_code == 200
    assert client.patch("/users/ann@example.org", {"name": "Ann B."}, format="json").status_code == 200
    assert put(calendar.content, **{"If-Match": calendar["ETag"]}).status_code == 412
    written = put(calendar.content, f"{AVAILABILITY_PATH}?format=ics", **{"If-Match": json["ETag"]})
    assert (written.status_code, written["Content-Type"]) == (200, "text/calendar; charset=utf-8")
    assert put(calendar.content, **{"If-Match": written["ETag"]}).status_code == 200


@pytest.mark.parametrize("request_kwargs", [{"query_params": {"format": "ics"}}, {"headers": {"Accept": ICS}}])
def test_errors_stay_json_when_a_calendar_was_requested(client: APIClient, request_kwargs: dict[str, Any]) -> None:
    response = client.get("/users/nobody@example.org/availability", **request_kwargs)

    assert (response.status_code, response["Content-Type"]) == (404, CONTENT_TYPE)
    assert response.json()["status"] == 404


def test_first_week_of_an_export_has_no_dst_change() -> None:
    monday = minute("2024-01-01T00:00Z")

    assert all(
        len(get_utc_offsets(timezones.get_timezone(name), monday - DAY, monday + 9 * DAY)) == 1
        for name in timezones.get_timezone_names()
    )


@pytest.mark.parametrize("name", ["Europe/Berlin", "Australia/Sydney"])
def test_offsets_in_a_calendar_are_right_until_2100(name: str) -> None:
    parsed_tz = ical_parsers.parse_timezone(build_calendar(build_user(ALWAYS, name)).to_ical().decode(), name)

    for local_time in map(datetime.fromisoformat, ("2024-01-01", "2026-07-01", "2100-07-01", "2100-12-31")):
        assert (
            local_time.replace(tzinfo=parsed_tz).utcoffset()
            == local_time.replace(tzinfo=timezones.get_timezone(name)).utcoffset()
        )
