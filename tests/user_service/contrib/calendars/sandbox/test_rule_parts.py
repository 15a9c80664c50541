"""Combinations of BYxxx parts that calendar programs read differently from dateutil."""

from datetime import datetime, timedelta

import pytest

from tests.support.calendars.calendar_files import calendar, event, read_busy
from user_service.contrib.calendars.sandbox.rrules import parse_rrule


def assert_dates(text: str, start: str, dates: str, *, is_complete: bool = True) -> None:
    """Check the dates of a rule in the ten years from `start`: all if it has a COUNT, or else the first ones."""
    rule, was_parsed_completely = parse_rrule(f"FREQ={text}", datetime.fromisoformat, is_all_day=False)
    first, expected = datetime.fromisoformat(start), dates.split()
    actual = [str(occurrence.date()) for occurrence in rule.expand(first, first + timedelta(days=3650), first)]

    assert (actual if rule.count else actual[: len(expected)]) == expected
    assert was_parsed_completely == is_complete


@pytest.mark.parametrize("year", [1604, 1985, 2027])
def test_birthday_blocks_one_day_a_year(year: int) -> None:
    content = calendar(event(f"DTSTART;VALUE=DATE:{year}0707", "RRULE:FREQ=YEARLY;BYMONTHDAY=7"))

    assert read_busy(content, home="UTC") == (["2027-07-07 00:00/2027-07-08 00:00"], 0)


@pytest.mark.parametrize(
    ("parts", "start", "dates"),
    [
        ("BYMONTHDAY=7", "2027-07-07", "2027-07-07 2028-07-07 2029-07-07"),
        ("BYMONTHDAY=-1", "2027-02-28", "2027-02-28 2028-02-29 2029-02-28"),
        ("BYMONTHDAY=29", "2028-02-29", "2028-02-29 2032-02-29"),
        ("BYMONTHDAY=7,20", "2027-07-07", "2027-07-07 2027-07-20 2028-07-07"),
        ("BYMONTHDAY=7;COUNT=2", "2027-07-07", "2027-07-07 2028-07-07"),
        ("BYMONTHDAY=7;INTERVAL=2;BYHOUR=9", "2027-07-07", "2027-07-07 2029-07-07"),
        ("BYMONTHDAY=3", "2027-07-07", "2028-07-03 2029-07-03"),
    ],
)
def test_yearly_days_of_the_month_are_in_the_month_of_the_start(parts: str, start: str, dates: str) -> None:
    assert_dates(f"YEARLY;{parts}", start, dates)


@pytest.mark.parametrize(
    ("parts", "dates"),
    [
        ("BYMONTHDAY=7;BYMONTH=3,9", "2027-03-07 2027-09-07"),
        ("BYMONTHDAY=13;BYDAY=FR", "2027-08-13 2028-10-13"),
        ("BYMONTHDAY=1;BYYEARDAY=32,33", "2027-02-01 2028-02-01"),
        ("BYMONTHDAY=10;BYWEEKNO=6", "2027-02-10 2028-02-10"),
        ("BYMONTHDAY=7;BYSETPOS=-1", "2027-12-07 2028-12-07"),
    ],
)
def test_other_parts_of_a_yearly_rule_choose_its_months(parts: str, dates: str) -> None:
    assert_dates(f"YEARLY;{parts}", "2027-01-01", dates)


@pytest.mark.parametrize(
    ("rule", "dates"),
    [
        ("MONTHLY;BYYEARDAY=-1;BYMONTHDAY=-1", "2027-01-31 2027-02-28 2027-03-31"),
        ("WEEKLY;INTERVAL=2;BYMONTHDAY=4", "2027-01-04 2027-01-18 2027-02-01"),
        ("WEEKLY;BYMONTHDAY=0;COUNT=2", "2027-01-04 2027-01-11"),
    ],
)
def test_stray_part_is_ignored_and_makes_the_rule_incomplete(rule: str, dates: str) -> None:
    assert_dates(rule, "2027-01-04", dates, is_complete=False)


@pytest.mark.parametrize(
    ("rule", "dates"),
    [
        ("WEEKLY;BYDAY=WE;BYWEEKNO=1,3,5", "2027-01-06 2027-01-20 2027-02-03 2028-01-05"),
        ("WEEKLY;BYDAY=MO;BYMONTHDAY=1,2,3,4,5,6,7", "2027-01-04 2027-02-01 2027-03-01"),
        ("MONTHLY;BYYEARDAY=-1", "2027-12-31 2028-12-31"),
        ("DAILY;BYYEARDAY=-1;BYMONTHDAY=-1", "2027-12-31 2028-12-31"),
    ],
)
def test_other_forbidden_parts_limit_the_dates(rule: str, dates: str) -> None:
    assert_dates(rule, "2027-01-04", dates)


@pytest.mark.parametrize(
    ("rule", "start", "dates"),
    [
        ("MONTHLY;BYDAY=MO,-1WE", "2027-03-15", "2027-03-15 2027-03-22 2027-03-29 2027-03-31 2027-04-05"),
        ("MONTHLY;BYDAY=MO,1MO;COUNT=3", "2027-03-01", "2027-03-01 2027-03-08 2027-03-15"),
        ("MONTHLY;BYDAY=MO,-1WE;BYSETPOS=-1", "2027-03-31", "2027-03-31 2027-04-28 2027-05-31"),
        ("YEARLY;BYDAY=FR,1MO", "2027-12-24", "2027-12-24 2027-12-31 2028-01-03 2028-01-07"),
        ("YEARLY;BYMONTH=12;BYDAY=FR,1MO", "2027-12-24", "2027-12-24 2027-12-31 2028-12-01 2028-12-04"),
        ("WEEKLY;BYDAY=MO,-1WE", "2027-03-01", "2027-03-01 2027-03-03 2027-03-08 2027-03-10"),
    ],
)
def test_plain_and_numbered_weekdays_are_united(rule: str, start: str, dates: str) -> None:
    assert_dates(rule, start, dates)


def test_series_with_a_stray_part_keeps_its_exceptions_across_a_dst_change() -> None:
    rule = "RRULE:FREQ=WEEKLY;INTERVAL=2;BYMONTHDAY=4;COUNT=4"
    series = event("DTSTART:20270304T090000", "DURATION:PT1H", rule, "EXDATE:20270318T090000")
    moved = event("RECURRENCE-ID:20270415T090000", "DTSTART:20270416T090000", "DURATION:PT1H")

    busy, unread_events = read_busy(calendar(series, moved))

    assert busy == ["2027-03-04 08:00/09:00", "2027-04-01 07:00/08:00", "2027-04-16 07:00/08:00"]
    assert unread_events == 1


@pytest.mark.parametrize(
    ("rule", "dates"),
    [
        ("YEARLY;BYMONTH=6,7", "1997-06-10 1997-07-10 1998-06-10"),
        ("YEARLY;INTERVAL=3;BYYEARDAY=1,100,200", "1997-01-01 1997-04-10 1997-07-19 2000-01-01 2000-04-09"),
        ("YEARLY;BYDAY=20MO", "1997-05-19 1998-05-18 1999-05-17"),
        ("YEARLY;BYWEEKNO=20;BYDAY=MO", "1997-05-12 1998-05-11 1999-05-17"),
        ("YEARLY;INTERVAL=4;BYMONTH=11;BYDAY=TU;BYMONTHDAY=2,3,4,5,6,7,8", "1996-11-05 2000-11-07 2004-11-02"),
        ("MONTHLY;BYMONTHDAY=-3", "1997-09-28 1997-10-29 1997-11-28"),
        ("MONTHLY;INTERVAL=2;BYDAY=1SU,-1SU", "1997-09-07 1997-09-28 1997-11-02 1997-11-30"),
        ("MONTHLY;BYDAY=FR;BYMONTHDAY=13", "1998-02-13 1998-03-13 1998-11-13 1999-08-13"),
    ],
)
def test_examples_of_rfc_5545_keep_their_dates(rule: str, dates: str) -> None:
    assert_dates(rule, dates.split(maxsplit=1)[0], dates)
