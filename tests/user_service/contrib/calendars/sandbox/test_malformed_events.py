"""Malformed events: the valid parts still count as busy."""

import pytest

from tests.support.calendars.calendar_files import (
    ANN,
    CUSTOM_ZONE,
    NINE,
    NINE_IS_BUSY,
    START,
    calendar,
    event,
    minute,
    read_busy,
)
from user_service.contrib.calendars.sandbox.reduction import extract_calendars

FIVE = "DTSTART;TZID=Europe/Berlin:20270105T100000"  # a Tuesday
FIVE_IS_BUSY = "2027-01-05 09:00/10:00"
ALL_DAY = "DTSTART;VALUE=DATE:20270105"
DAILY = f"{FIVE}\nDURATION:PT1H\nRRULE:FREQ=DAILY;COUNT=3"
THREE_DAYS = [f"2027-01-{day} 09:00/10:00" for day in ("05", "06", "07")]


def days(first: int, last: int, clock: str = "23:00") -> list[str]:
    """Return whole days of January 2027 in Berlin."""
    return [f"2027-01-{first - 1:02} {clock}/2027-01-{last:02} {clock}"]


@pytest.mark.parametrize(
    ("until", "last"),
    [
        ("20270106T230000Z", 7),  # Outlook: local midnight of the last day
        ("20270107T000000Z", 7),
        ("20270107T000000", 7),
        ("20270107T235959Z", 7),  # Google
        ("20270107T225959Z", 7),  # the last second of the last day
        ("20270107T120000Z", 7),
        ("20270107", 7),
        ("2027-01-07", 7),
    ],
)
def test_all_day_series_includes_its_last_day(until, last):
    content = calendar(event(ALL_DAY, f"RRULE:FREQ=DAILY;UNTIL={until}"))

    assert read_busy(content) == (days(5, last), 0)


@pytest.mark.parametrize(
    ("home", "until", "interval"),
    [
        ("Asia/Tokyo", "20270106T150000Z", "2027-01-04 15:00/2027-01-07 15:00"),
        ("Asia/Kolkata", "20270106T183000Z", "2027-01-04 18:30/2027-01-07 18:30"),
        ("Pacific/Auckland", "20270106T110000Z", "2027-01-04 11:00/2027-01-07 11:00"),
        ("America/New_York", "20270107T050000Z", "2027-01-05 05:00/2027-01-08 05:00"),
        ("America/New_York", "20270108T045959Z", "2027-01-05 05:00/2027-01-08 05:00"),
        ("America/New_York", "20270107T235959Z", "2027-01-05 05:00/2027-01-08 05:00"),
    ],
)
def test_last_day_of_a_series_is_in_the_time_zone_of_the_owner(home, until, interval):
    content = calendar(event(ALL_DAY, f"RRULE:FREQ=DAILY;UNTIL={until}"))

    assert read_busy(content, home=home) == ([interval], 0)


@pytest.mark.parametrize(
    "zone", ["X-WR-TIMEZONE:Europe/Berlin\n", "BEGIN:VTIMEZONE\nTZID:W. Europe Standard Time\nEND:VTIMEZONE\n"]
)
def test_last_day_of_a_series_may_be_in_the_time_zone_of_the_calendar(zone):
    content = calendar(zone, event(ALL_DAY, "RRULE:FREQ=DAILY;UNTIL=20270106T230000Z"))

    assert read_busy(content, home="UTC") == (["2027-01-05 00:00/2027-01-08 00:00"], 0)


def test_exceptions_of_an_all_day_series_may_be_local_midnights_in_utc():
    content = calendar(
        event(ALL_DAY, "RRULE:FREQ=DAILY;COUNT=4", "EXDATE:20270105T230000Z"),
        event("RECURRENCE-ID:20270106T230000Z", "DTSTART;VALUE=DATE:20270112"),
    )

    assert read_busy(content) == ([*days(5, 5), *days(8, 8), *days(12, 12)], 0)


@pytest.mark.parametrize("extra", ["", "SEQUENCE:3", "DTSTAMP:20261201T000000Z"])
def test_events_that_share_a_uid_are_all_busy(extra):
    content = calendar(
        event("DTSTART:20270105T190000Z", "DURATION:PT1H", uid="189"),
        event("DTSTART:20270106T190000Z", "DURATION:PT1H", extra, uid="189"),
        event("DTSTART:20270107T190000Z", "DURATION:PT1H", "RRULE:FREQ=WEEKLY;COUNT=2", uid="189"),
    )

    assert read_busy(content) == ([f"2027-01-{day} 19:00/20:00" for day in ("05", "06", "07", "14")], 0)


def test_higher_sequence_replaces_the_event_with_the_same_start():
    content = calendar(
        event("DTSTART:20270105T190000Z", "DURATION:PT3H", "SEQUENCE:1"),
        event("DTSTART;TZID=Europe/Berlin:20270105T200000", "DURATION:PT1H", "SEQUENCE:2"),
        event("DTSTART:20270106T190000Z", "DURATION:PT1H"),
        event("DTSTART:20270106T190000Z", "DURATION:PT1H", "SEQUENCE:1", "STATUS:CANCELLED"),
    )

    assert read_busy(content) == (["2027-01-05 19:00/20:00"], 0)


def test_later_revision_replaces_an_event_that_has_moved():
    first, second = (
        event("DTSTART:20270105T190000Z", "DURATION:PT1H"),
        event("DTSTART:20270107T090000Z", "SEQUENCE:2"),
    )

    assert read_busy(calendar(first, second.replace("SEQUENCE", "DURATION:PT1H\nSEQUENCE"))) == (
        ["2027-01-07 09:00/10:00"],
        0,
    )


def test_abbreviation_means_the_zone_that_the_file_defines():
    """python-vobject calls London's time zone GMT."""
    zone = CUSTOM_ZONE.replace("Customized Time Zone", "{}").replace("+0500", "+0100").replace("+0400", "+0000")
    for name in ("GMT", ""):
        starts = f"DTSTART;TZID={name}:20270705T100000"
        assert read_busy(calendar(zone.format(name), event(starts, "DURATION:PT1H"))) == (["2027-07-05 09:00/10:00"], 0)


@pytest.mark.parametrize(
    ("length", "ends"),
    [
        ("P1D", ["27 08:00/2027-03-28 07:00", "28 07:00/2027-03-29 07:00"]),
        ("PT24H", ["27 08:00/2027-03-28 08:00", "28 07:00/2027-03-29 07:00"]),
        ("P1DT1H", ["27 08:00/2027-03-28 08:00", "28 07:00/2027-03-29 08:00"]),
        ("P1W", ["27 08:00/2027-04-03 07:00", "28 07:00/2027-04-04 07:00"]),
        ("PT1W", ["27 08:00/2027-04-03 07:00", "28 07:00/2027-04-04 07:00"]),
    ],
)
def test_day_in_a_duration_is_nominal_for_each_occurrence(length, ends):
    """DST starts on 28 March. Each series excludes the other's occurrence, so that they do not overlap."""
    series = ("DTSTART;TZID=Europe/Berlin:20270327T090000", f"DURATION:{length}", "RRULE:FREQ=DAILY;COUNT=2")
    for day, interval in zip(("28", "27"), ends, strict=True):
        content = calendar(event(*series, f"EXDATE;TZID=Europe/Berlin:202703{day}T090000"))

        assert read_busy(content) == ([f"2027-03-{interval}"], 0)


def test_exrule_is_applied():
    weekdays = event(
        "DTSTART:20270104T090000Z", "DURATION:PT1H", "RRULE:FREQ=DAILY;COUNT=9", "EXRULE:FREQ=WEEKLY;BYDAY=SA,SU"
    )
    strange = event("DTSTART:20270104T090000Z", "DURATION:PT1H", "RRULE:FREQ=DAILY;COUNT=1", "EXRULE:FREQ=SOMETIMES")

    assert read_busy(calendar(weekdays)) == (
        [f"2027-01-{day:02} 09:00/10:00" for day in (4, 5, 6, 7, 8, 11, 12)],
        0,
    )
    assert read_busy(calendar(strange)) == (["2027-01-04 09:00/10:00"], 1)


def test_series_that_ends_in_a_repeated_hour_has_its_last_occurrence():
    """On 31 October, 2:30 occurs at 0:30 and at 1:30 UTC. The first is meant."""
    series = ("DTSTART;TZID=Europe/Berlin:20271030T023000", "DURATION:PT1H")
    content = calendar(event(*series, "RRULE:FREQ=DAILY;UNTIL=20271031T011500Z"))

    assert read_busy(content) == (["2027-10-30 00:30/01:30", "2027-10-31 00:30/01:30"], 0)


def test_change_applies_to_one_of_several_series_with_the_same_uid():
    content = calendar(
        event(DAILY),
        event("DTSTART:20270105T150000Z", "DURATION:PT1H", "RRULE:FREQ=DAILY;COUNT=2"),
        event("RECURRENCE-ID:20270106T150000Z", "DTSTART:20270106T170000Z", "DURATION:PT1H"),
    )

    assert read_busy(content) == (sorted([*THREE_DAYS, "2027-01-05 15:00/16:00", "2027-01-06 17:00/18:00"]), 0)


@pytest.mark.parametrize(
    ("tzid", "start"),
    [
        ("tzone://Microsoft/Utc", "10:00/11:00"),
        ('"tzone://Microsoft/Utc"', "10:00/11:00"),
        ("utc", "10:00/11:00"),
        ("GMT+01:00", "09:00/10:00"),
        ("UTC+05:30", "04:30/05:30"),
        ("europe/berlin", "09:00/10:00"),
        ("Berlin", "09:00/10:00"),
        ("W. Europe Daylight Time", "09:00/10:00"),
        ("eastern standard time", "15:00/16:00"),
        ('"Western/Central Europe"', "09:00/10:00"),
        ("(UTC+01:00) Amsterdam, Berlin, Bern, Rom, Stockholm, Wien", "09:00/10:00"),
    ],
)
def test_time_zone_is_parsed_in_every_common_form(tzid, start):
    content = calendar(event(f"DTSTART;TZID={tzid}:20270105T100000", "DURATION:PT1H"))

    assert read_busy(content) == ([f"2027-01-05 {start}"], 0)


@pytest.mark.parametrize(
    "tzid", ["Mars/Utopia", "CEST", "EDT", "EST", "MST", "Custom", "(UTC+99:00) Mars", "Customized Time Zone"]
)
def test_unknown_time_zone_of_an_event_defaults_to_that_of_the_owner(tzid):
    content = calendar(
        event(f'DTSTART;TZID="{tzid}":20270105T100000', f'DTEND;TZID="{tzid}":20270105T110000'), event(NINE, uid="2")
    )

    assert read_busy(content) == ([NINE_IS_BUSY, FIVE_IS_BUSY], 1)


@pytest.mark.parametrize("offset", ["-700", "-0700", "-07:00"])
def test_offset_may_lack_its_first_zero(offset):
    zone = f"BEGIN:VTIMEZONE\nTZID:Mine\nBEGIN:STANDARD\nDTSTART:20001026T020000\nTZOFFSETFROM:{offset}\n"
    zone += f"TZOFFSETTO:{offset}\nEND:STANDARD\nEND:VTIMEZONE\n"
    content = calendar(zone, event("DTSTART;TZID=Mine:20270105T100000", "DURATION:PT1H"))

    assert read_busy(content) == (["2027-01-05 17:00/18:00"], 0)


def test_invalid_vtimezone_falls_back_to_its_name():
    zone = "BEGIN:VTIMEZONE\nTZID:Pacific\nBEGIN:STANDARD\nTZOFFSETTO:west\nEND:STANDARD\nEND:VTIMEZONE\n"
    content = calendar(zone, event("DTSTART;TZID=Pacific:20270705T100000", "DURATION:PT1H"))

    assert read_busy(content) == (["2027-07-05 17:00/18:00"], 0)


@pytest.mark.parametrize(("city", "busy", "guesses"), [("Phoenix", "17:00/18:00", 0), ("Boulder", "16:00/17:00", 1)])
def test_time_zone_is_that_of_the_city_or_counts_as_a_guess(city, busy, guesses):
    content = calendar(event(f"DTSTART;TZID=Mountain Time - {city}:20270705T100000", "DURATION:PT1H"))

    assert read_busy(content) == ([f"2027-07-05 {busy}"], guesses)


def test_unknown_time_zone_with_an_offset_uses_the_offset():
    content = calendar(event("DTSTART;TZID=(UTC-03:00) Brasilia:20270105T100000", "DURATION:PT1H"))

    assert read_busy(content) == (["2027-01-05 13:00/14:00"], 1)


@pytest.mark.parametrize(
    "lines",
    [
        "X-WR-TIMEZONE:Mars/Utopia\n",
        CUSTOM_ZONE.replace("YEARLY", "SECONDLY"),
        "BEGIN:VTIMEZONE\nTZID:Customized Time Zone\nEND:VTIMEZONE\n",
    ],
)
def test_invalid_time_zone_of_a_calendar_defaults_to_that_of_the_owner(lines):
    tzid = "" if "X-WR" in lines else ";TZID=Customized Time Zone"
    content = calendar(lines, event(f"DTSTART{tzid}:20270105T100000", "DURATION:PT1H"))

    assert read_busy(content) == ([FIVE_IS_BUSY], 1)


@pytest.mark.parametrize(
    "rule",
    [
        "FREQ=DAILY;BYDAY=TU, WE, TH;COUNT=3",
        "FREQ=DAILY; BYDAY=tu,we,th; COUNT=3",
        "FREQ=DAILY;BYDAY=TU;WE;TH;COUNT=3",
        "FREQ=DAILY;BYDAY=TUE,WED,THU;COUNT=3",
        "FREQ=DAILY;INTERVAL=0;COUNT=3",
        "FREQ=DAILY;COUNT=3;UNTIL=20280101",
        "FREQ=DAILY;COUNT=9;UNTIL=2027-01-07",
        "FREQ=DAILY;COUNT=3;;WKST=MO;",
        "RSCALE=GREGORIAN;FREQ=DAILY;SKIP=OMIT;COUNT=3",
    ],
)
def test_rule_is_parsed_in_every_common_form(rule):
    assert read_busy(calendar(event(FIVE, "DURATION:PT1H", f"RRULE:{rule}"))) == (THREE_DAYS, 0)


@pytest.mark.parametrize(
    ("rule", "found"),
    [
        ("D1 #3", [5, 6, 7]),
        ("D2", [5, 7]),
        ("D7 20270119T100000", [5, 12, 19]),
        ("W1 TU TH #4", [5, 7, 12, 14]),
        ("W2 20270131T000000Z", [5, 19]),
        ("MP1 1+ TU TH #3", [5, 7]),
        ("MD1 5 1- #2", [5, 31]),
        ("YM1 1 #2", [5]),
        ("YD1 5 6 #2", [5, 6]),
        ("W1 TU #0", [5, 12, 19, 26]),
    ],
)
def test_vcalendar_rule_is_parsed(rule, found):
    busy, unread = read_busy(calendar(event(FIVE, "DURATION:PT1H", f"RRULE:{rule}")))

    assert [interval for interval in busy if interval.startswith("2027-01")] == [
        f"2027-01-{day:02} 09:00/10:00" for day in found
    ]
    assert unread == 0


@pytest.mark.parametrize(
    "rule",
    [
        "FREQ=DAILY;BYDAY=TU,WE,TH,XX;COUNT=3",
        "FREQ=DAILY;COUNT=3;WKST=9",
        "FREQ=DAILY;COUNT=3;X-ODD=1",
        "FREQ=DAILY;COUNT=3;SKIP=FORWARD",
        "FREQ=DAILY;COUNT=3;UNTIL=nonsense",
        "FREQ=DAILY;COUNT=3;INTERVAL=one",
    ],
)
def test_rule_with_an_invalid_part_is_followed_and_reported(rule):
    assert read_busy(calendar(event(FIVE, "DURATION:PT1H", f"RRULE:{rule}"))) == (THREE_DAYS, 1)


@pytest.mark.parametrize(
    "rule",
    [
        "",
        "FREQ",
        "FREQ=OFTEN",
        "FREQ=DAILY,WEEKLY",
        "COUNT=3",
        "FREQ=DAILY;BYMONTH=13",
        "FREQ=WEEKLY;BYDAY=XX",
        "FREQ=SECONDLY",
        "FREQ=SECONDLY;BYSETPOS=3;BYMONTH=12;BYMINUTE=0;COUNT=1",
        "FREQ=HOURLY;INTERVAL=24;BYHOUR=3",
        "FREQ=MINUTELY",
        "FREQ=DAILY;BYHOUR=1,2,3;BYMINUTE=0,5,10,15,20,25,30,35,40,45;BYSECOND=0,10,20",
    ],
)
def test_event_with_an_invalid_rule_is_busy_once(rule):
    assert read_busy(calendar(event(FIVE, "DURATION:PT1H", f"RRULE:{rule}"))) == ([FIVE_IS_BUSY], 1)


@pytest.mark.parametrize("rule", ["FREQ=DAILY;BYMONTH=2;BYMONTHDAY=30", "FREQ=HOURLY;BYMONTH=2;BYMONTHDAY=30"])
@pytest.mark.long
def test_rule_that_never_recurs_does_not_delay_other_events(rule):
    content = calendar(event(FIVE, "DURATION:PT1H", f"RRULE:{rule}"), event(NINE, uid="2"))

    assert read_busy(content) == ([NINE_IS_BUSY, FIVE_IS_BUSY], 0)


@pytest.mark.parametrize(
    ("lines", "interval"),
    [
        (["DTSTART:20270105T090000Z", "DTEND:20270104T090000Z"], FIVE_IS_BUSY),
        (["DTSTART:20270105T090000Z", "DTEND:soon"], FIVE_IS_BUSY),
        (["DTSTART:20270105T090000Z", "DTEND"], FIVE_IS_BUSY),
        (["DTSTART:20270105T090000Z", "DURATION:-PT1H"], FIVE_IS_BUSY),
        (["DTSTART:20270105T090000Z", "DURATION:1 hour"], FIVE_IS_BUSY),
        (["DTSTART:20270105T090000Z", "DTEND:soon", "DURATION:PT2H"], "2027-01-05 09:00/11:00"),
        ([ALL_DAY, "DTEND;VALUE=DATE:20270104"], days(5, 5)[0]),
        ([ALL_DAY, "DTEND:soon"], days(5, 5)[0]),
    ],
)
def test_event_without_a_valid_end_is_busy_for_an_hour_or_a_day(lines, interval):
    assert read_busy(calendar(event(*lines))) == ([interval], 1)


@pytest.mark.parametrize(
    "lines",
    [
        ["DTSTART;TZID=America/New_York:20270105T040000", "DTEND:20270105T050000"],
        ["DTSTART:20270105T040000", "DTEND;TZID=America/New_York:20270105T050000"],
        ["DTSTART:20270105T090000Z", "DTEND:20270105T100000"],
        ["DTSTART;TZID=America/New_York;TZID=America/New_York:20270105T040000", "DURATION:pt1h"],
        ['DTSTART;TZID="America/New_York:20270105T040000', "DURATION:PT1H"],
        ["DTSTART:2027-01-05T09:00:00Z", "DTEND:2027-01-05T10:00:00.000Z"],
        ["DTSTART:20270105T1000+0100", "DTEND:20270105T110000+01:00"],
        ["DTSTART: 20270105t090000z ", "dtend:20270105T100000 Z"],
    ],
)
def test_times_are_parsed_in_every_common_form(lines):
    assert read_busy(calendar(event(*lines))) == ([FIVE_IS_BUSY], 0)


@pytest.mark.parametrize(
    ("lines", "interval"),
    [
        (["DTSTART:20270105T100000", "DTEND;VALUE=DATE:20270106"], "2027-01-05 09:00/23:00"),
        (["DTSTART:20270105T100000", "DTEND;VALUE=DATE:20270105"], "2027-01-05 09:00/23:00"),
        (["DTSTART:20270105T100000", "DTEND:20270105T240000"], "2027-01-05 09:00/23:00"),
        ([ALL_DAY, "DTEND:20270106T170000"], days(5, 6)[0]),
        ([ALL_DAY, "DTEND:20270106T235959"], days(5, 6)[0]),
        ([ALL_DAY, "DTEND:20270106T230000Z"], days(5, 6)[0]),
    ],
)
def test_event_may_start_with_a_date_and_end_with_a_time(lines, interval):
    assert read_busy(calendar(event(*lines))) == ([interval], 0)


@pytest.mark.long
@pytest.mark.parametrize("length", ["P3285000D", "P2900000D", "P99999999D", "PT99999999999S"])
def test_event_that_lasts_thousands_of_years_is_busy(length):
    for lines in (["DTSTART:20261123T080000Z"], ["DTSTART:20261123T080000Z", "RRULE:FREQ=DAILY"]):
        content = calendar(event(*lines, f"DURATION:{length}"))

        assert read_busy(content) == (["2026-11-23 08:00/2027-12-06 00:00"], 0)


def test_times_without_a_zone_use_that_of_their_event():
    content = calendar(
        event(
            "DTSTART;TZID=America/New_York:20270105T040000",
            "DURATION:PT1H",
            "RRULE:FREQ=DAILY;UNTIL=20270108T040000",
            "EXDATE:20270106T040000",
            "RDATE:20270110T040000",
        ),
        event("RECURRENCE-ID;TZID=America/New_York:20270107T040000", "DTSTART:20270107T130000", "DURATION:PT1H"),
    )

    busy = ["2027-01-05 09:00/10:00", "2027-01-07 12:00/13:00", "2027-01-08 09:00/10:00", "2027-01-10 09:00/10:00"]
    assert read_busy(content) == (busy, 0)


def test_event_after_the_end_of_the_calendar_is_busy():
    assert read_busy(calendar() + event(NINE).encode()) == ([NINE_IS_BUSY], 0)


@pytest.mark.parametrize("line", ["EXDATE:soon", "RDATE:soon", "SEQUENCE:first", "X-APPLE-TRAVEL-DURATION:long"])
def test_invalid_exception_is_ignored_and_reported(line):
    assert read_busy(calendar(event(DAILY, line))) == (THREE_DAYS, 1)


def test_moved_occurrence_is_busy_although_its_old_time_is_excluded():
    content = calendar(
        event(DAILY, "EXDATE;TZID=Europe/Berlin:20270106T100000", "SEQUENCE:1"),
        event("RECURRENCE-ID:20270106T090000Z", "DTSTART:20270106T140000Z", "DURATION:PT1H", "SEQUENCE:1"),
    )

    assert read_busy(content) == ([THREE_DAYS[0], "2027-01-06 14:00/15:00", THREE_DAYS[2]], 0)


@pytest.mark.parametrize(("later", "last"), [("COUNT=3\nEXDATE:20270106T090000Z", 2), ("UNTIL=20270105T230000Z", 1)])
def test_overridden_occurrence_is_free_if_a_later_version_removes_it(later, last):
    content = calendar(
        event(FIVE, "DURATION:PT1H", f"RRULE:FREQ=DAILY;{later}", "SEQUENCE:2"),
        event("RECURRENCE-ID:20270106T090000Z", "DTSTART:20270106T140000Z", "DURATION:PT1H", "SEQUENCE:1"),
    )

    assert read_busy(content) == ([THREE_DAYS[0], THREE_DAYS[2]][:last], 0)


def test_canceled_occurrence_needs_no_start():
    content = calendar(event(DAILY), event("RECURRENCE-ID:20270106T090000Z", "STATUS:CANCELED"))

    assert read_busy(content) == ([THREE_DAYS[0], THREE_DAYS[2]], 0)


@pytest.mark.parametrize(
    ("rule", "found"),
    [
        ("FREQ=WEEKLY;BYDAY=MO,TU,WE;BYSETPOS=2;COUNT=2", [5, 12]),
        ("FREQ=WEEKLY;BYDAY=MO,TU,TH;BYSETPOS=-1;COUNT=2", [5, 7, 14]),  # the start counts despite the rule
        ("FREQ=WEEKLY;BYDAY=TU,TH;BYSETPOS=2;COUNT=2", [5, 7, 14]),
        ("FREQ=WEEKLY;INTERVAL=2;WKST=SU;BYDAY=SU,TU;BYSETPOS=2;COUNT=2", [5, 19]),
    ],
)
def test_bysetpos_counts_the_days_of_a_whole_week(rule, found):
    content = calendar(event(FIVE, "DURATION:PT1H", f"RRULE:{rule}"))

    assert read_busy(content) == ([f"2027-01-{day:02} 09:00/10:00" for day in found], 0)


@pytest.mark.parametrize("rule", ["FREQ=YEARLY;BYWEEKNO=1,2;COUNT=2", "FREQ=YEARLY;BYWEEKNO=1,2;BYDAY=TU;COUNT=2"])
def test_rule_without_a_weekday_uses_the_weekday_of_the_start(rule):
    content = calendar(event(FIVE, "DURATION:PT1H", f"RRULE:{rule}"))

    assert read_busy(content) == (["2027-01-05 09:00/10:00", "2027-01-12 09:00/10:00"], 0)


def test_hours_in_the_rule_of_an_all_day_series_are_ignored():
    assert read_busy(calendar(event(ALL_DAY, "RRULE:FREQ=DAILY;BYHOUR=9,10;COUNT=3"))) == (days(5, 7), 0)


@pytest.mark.parametrize(
    ("rule", "starts"),
    [
        ("FREQ=MINUTELY;INTERVAL=30;COUNT=4", ["09:00/09:05", "09:30/09:35", "10:00/10:05", "10:30/10:35"]),
        ("FREQ=MINUTELY;INTERVAL=15;UNTIL=20270105T093000Z", ["09:00/09:05", "09:15/09:20", "09:30/09:35"]),
        ("FREQ=HOURLY;BYMINUTE=0,30;COUNT=3", ["09:00/09:05", "09:30/09:35", "10:00/10:05"]),
    ],
)
def test_rule_that_recurs_within_an_hour_is_parsed(rule, starts):
    content = calendar(event(FIVE, "DURATION:PT5M", f"RRULE:{rule}"))

    assert read_busy(content) == ([f"2027-01-05 {start}" for start in starts], 0)


def test_travel_time_comes_before_the_event():
    travel = "X-APPLE-TRAVEL-DURATION;VALUE=DURATION:PT30M"

    assert read_busy(calendar(event(FIVE, "DURATION:PT1H", travel))) == (["2027-01-05 08:30/10:00"], 0)
    recurring = [f"2027-01-{day} 08:30/10:00" for day in ("05", "06", "07")]
    assert read_busy(calendar(event(DAILY, travel))) == (recurring, 0)


@pytest.mark.parametrize("start", ["20270105T090000Z", "20270105T090030Z"])
def test_event_without_duration_takes_no_time(start):
    assert read_busy(calendar(event(f"DTSTART:{start}"))) == ([], 0)
    assert read_busy(calendar(event(f"DTSTART:{start}", f"DTEND:{start}"))) == ([], 0)


def test_series_that_ended_before_it_began_takes_no_time():
    assert read_busy(calendar(event(FIVE, "DURATION:PT1H", "RRULE:FREQ=WEEKLY;UNTIL=20270104T225959Z"))) == ([], 0)


@pytest.mark.parametrize(
    "value",
    ["20270105T090000Z/PT1H,soon", "20270105T090000Z/soon", "20270105T090000Z", "20270105T100000Z/20270105T090000Z"],
)
def test_free_busy_with_an_invalid_period_is_still_busy(value):
    content = calendar(f"BEGIN:VFREEBUSY\nFREEBUSY:{value}\nEND:VFREEBUSY\n")

    assert read_busy(content) == ([FIVE_IS_BUSY], 1)


@pytest.mark.parametrize(
    ("attendee", "addresses"),
    [
        ("PARTSTAT=DECLINED:mailto:ann@example.org", [ANN]),
        ("PARTSTAT=declined:MAILTO:Ann@Example.org", [ANN]),
        ("PARTSTAT=DECLINED:ann@example.org", [ANN]),
        ("PARTSTAT=DECLINED:mailto:ann@xn--bcher-kva.example", ["ann@bücher.example"]),
        ("PARTSTAT=DECLINED:mailto:a%25b@example.org", ["a%b@example.org"]),
        ("CN=Ann;EMAIL=ann@example.org;PARTSTAT=DECLINED;ROLE=REQ-PARTICIPANT:/aMTYx/principal/", [ANN]),
        ("PARTSTAT=DECLINED:mailto:ann@work.example", [ANN, "Ann@Work.example"]),
    ],
)
def test_declined_invitation_is_free_for_each_address_of_the_owner(attendee, addresses):
    content = calendar(event(NINE, f"ATTENDEE;{attendee}"))

    assert read_busy(content, *addresses) == ([], 0)
    assert read_busy(content, "ben@example.org") == ([NINE_IS_BUSY], 0)


@pytest.mark.parametrize(
    "line",
    ["X-WR-CALNAME:ann@gmail.com", "X-WR-CALNAME;VALUE=TEXT:Ann@gmail.com", 'X-OWNER;CN="Ann":mailto:ann@gmail.com'],
)
def test_calendar_may_name_the_address_of_its_owner(line):
    declined = event(NINE, "ATTENDEE;PARTSTAT=DECLINED:mailto:ann@gmail.com")

    assert read_busy(calendar(f"{line}\n", declined)) == ([], 0)
    for other in ("", "X-WR-CALNAME:Lunch with ann@gmail.com\n"):
        assert read_busy(calendar(other, declined)) == ([NINE_IS_BUSY], 0)


def test_owner_who_accepted_with_another_address_is_busy():
    attendees = [
        "ATTENDEE;PARTSTAT=DECLINED:mailto:ann@example.org",
        "ATTENDEE;PARTSTAT=ACCEPTED:mailto:ann@work.example",
    ]

    assert read_busy(calendar(event(NINE, *attendees)), ANN, "ann@work.example") == ([NINE_IS_BUSY], 0)


def test_start_and_end_are_swapped_if_the_end_is_shortly_before_the_start():
    times = "DTSTART:20270105T224500Z", "DTEND:20270105T223000Z"
    odd = event(*times, "RRULE:FREQ=DAILY;COUNT=3", "EXDATE:20270106T224500Z")

    assert read_busy(calendar(odd)) == (["2027-01-05 22:30/22:45", "2027-01-07 22:30/22:45"], 1)


def test_an_end_in_the_night_is_on_the_next_day():
    odd = event("DTSTART:20270105T230000Z", "DTEND:20270105T010000Z")

    assert read_busy(calendar(odd)) == (["2027-01-05 23:00/2027-01-06 01:00"], 1)


def test_travel_before_an_event_whose_times_are_swapped():
    odd = event("DTSTART:20270105T224500Z", "DTEND:20270105T223000Z", "X-APPLE-TRAVEL-DURATION;VALUE=DURATION:PT10M")

    assert read_busy(calendar(odd)) == (["2027-01-05 22:20/22:45"], 1)


def test_backslashes_in_times_and_rules_are_ignored():
    left_out = r"EXDATE;TZID=Europe/Berlin:20270106T100000\,20270107T100000"
    rule = event(FIVE, "DURATION:PT1H", r"RRULE:FREQ=DAILY\;COUNT=4", left_out)

    assert read_busy(calendar(rule)) == (["2027-01-05 09:00/10:00", "2027-01-08 09:00/10:00"], 0)


@pytest.mark.parametrize("name", [" 1", '" 1"', "1"])
def test_spaces_before_a_tzid_are_ignored(name):
    zone = CUSTOM_ZONE.replace("TZID:Customized Time Zone", "TZID: 1")
    odd = event(f"DTSTART;TZID={name}:20270105T100000", "DURATION:PT1H")

    assert read_busy(calendar(zone, odd)) == (["2027-01-05 06:00/07:00"], 0)


@pytest.mark.parametrize(
    ("lines", "interval"),
    [
        ("DTSTART;VALUE=DATE:20270107T000000", "2027-01-06 23:00/2027-01-07 23:00"),
        ("DTSTART;VALUE=DATE:20270107T000000Z", "2027-01-06 23:00/2027-01-07 23:00"),
        ("DTSTART;value=date:20270107T120000", "2027-01-06 23:00/2027-01-07 23:00"),
        ("DTSTART;VALUE=DATE:20270106T230000Z", "2027-01-06 23:00/2027-01-07 23:00"),
        ("DTSTART;VALUE=DATE:20270107T000000\nDTEND;VALUE=DATE:20270107T000000", "2027-01-06 23:00/2027-01-07 23:00"),
        ("DTSTART;VALUE=DATE:20270107T000000Z\nDTEND:20270109T000000Z", "2027-01-06 23:00/2027-01-08 23:00"),
        ("DTSTART;VALUE=DATE:20270328T000000", "2027-03-27 23:00/2027-03-28 22:00"),
        (
            "DTSTART;VALUE=DATE:20270106T000000\nRRULE:FREQ=DAILY;COUNT=2\nEXDATE;VALUE=DATE:20270106T000000",
            "2027-01-06 23:00/2027-01-07 23:00",
        ),
        ("DTSTART;VALUE=DATE:20270107T090000\nDTEND;VALUE=DATE:20270107T100000", "2027-01-07 08:00/09:00"),
    ],
)
def test_date_that_is_written_with_a_time_covers_whole_days(lines, interval):
    assert read_busy(calendar(event(lines))) == ([interval], 0)


@pytest.mark.parametrize(
    "suffix", [b"<!DOCTYPE html>\n<html></html>", b" <br>", b"\r\n  Page generated in 2 s", b"Array", b"\0", b"\x1a"]
)
def test_text_after_the_end_of_a_calendar_is_ignored(suffix):
    assert read_busy(calendar(event(NINE)).rstrip() + suffix) == ([NINE_IS_BUSY], 0)


@pytest.mark.parametrize("separator", [b"", b"\xef\xbb\xbf", b"<hr>"])
def test_next_calendar_may_begin_on_the_last_line_of_another(separator):
    assert read_busy(calendar().rstrip() + separator + calendar(event(NINE))) == ([NINE_IS_BUSY], 0)


@pytest.mark.parametrize(
    ("duration", "is_kept"), [("PT1H30M", False), ("P1D", False), ("P60D", True), ("PT1440H", True)]
)
def test_past_event_with_a_duration_is_dropped_only_if_it_has_ended(duration, is_kept):
    content = calendar(event("DTSTART:20261001T000000Z", f"DURATION:{duration}"))

    [reduced] = extract_calendars(content, [], minute(START))

    assert bool(reduced.components) == is_kept


@pytest.mark.parametrize("time", ["106000", "250000", "990000"])
def test_start_at_an_impossible_time_counts_as_unread(time):
    content = calendar(event(f"DTSTART:20270105T{time}Z", "DURATION:PT1H"))

    assert read_busy(content) == ([], 1)


def test_space_before_a_fold_does_not_hide_a_declined_invitation():
    content = calendar(event(NINE, "ATTENDEE;PARTSTAT=DECLINED:mailto:ann@exam  \n ple.org"))

    assert read_busy(content) == ([], 0)
