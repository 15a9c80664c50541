"""Parsing days and times as users type them."""

import re

import pytest

from common.domain.week import DAYS
from user_service.timeparse import normalize_time, parse_ranges, parse_times

WORKDAYS = DAYS[:5]
ADVICE = "If that is wrong, add am or pm to both times."


def ranges(text: str) -> list[tuple[str, ...]]:
    return [tuple(item.values()) for item in parse_ranges(text)]


@pytest.mark.parametrize(
    ("text", "time"),
    [
        ("09:00", "09:00"),
        ("9:00", "09:00"),
        ("9.30", "09:30"),
        ("9h30", "09:30"),
        ("09:00:00", "09:00"),
        ("9am", "09:00"),
        ("9:30 PM", "21:30"),
        ("9:30\u202fPM", "21:30"),
        ("9:30\u00a0PM", "21:30"),
        ("12am", "00:00"),
        ("12 p.m.", "12:00"),
        ("24:00", "24:00"),
        ("9", "9"),
        ("9h", "9h"),
        ("13pm", "13pm"),
        ("noon", "noon"),
    ],
)
def test_common_time_formats_are_parsed(text: str, time: str) -> None:
    assert normalize_time(text) == time


@pytest.mark.parametrize(
    "text",
    [
        "monday 9:00-12:00",
        "Monday 09:00 - 12:00",
        "Mon 9\u201312",
        "mo: 9 \u2014 12",
        "Mondays 9 to 12",
        "Mon. 9am-12pm",
        "mon 9:00 until 12:00",
        "mon 9h-12h",
        "mon de 9 h à 12 h 00",
        "mon 9:00 a 12:00",
        "mon 9-12 Uhr",
        "mon von 9 Uhr bis 12 Uhr",
    ],
)
def test_common_range_formats_are_parsed(text: str) -> None:
    assert ranges(text) == [("monday", "09:00", "12:00")]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Mon-Fri 9-17", [(day, "09:00", "17:00") for day in WORKDAYS]),
        ("Monday to Friday, 9:00 to 17:00", [(day, "09:00", "17:00") for day in WORKDAYS]),
        ("Mon 9h30 à 12h et 14h-17h30", [("monday", "09:30", "12:00"), ("monday", "14:00", "17:30")]),
        ("Mon 9-12, 13-17", [("monday", "09:00", "12:00"), ("monday", "13:00", "17:00")]),
        ("Tue and Thu 9-12; Sat 20:00-0:00", [
            ("tuesday", "09:00", "12:00"), ("thursday", "09:00", "12:00"), ("saturday", "20:00", "24:00"),
        ]),
        ("Sun-Mon 8-9", [("sunday", "08:00", "09:00"), ("monday", "08:00", "09:00")]),
        ("Mon\u00a09-17", [("monday", "09:00", "17:00")]),
        ("Mon 6-8", [("monday", "06:00", "08:00")]),
        ("Mon 01:00-05:00", [("monday", "01:00", "05:00")]),
        ("Mon 1am-5am", [("monday", "01:00", "05:00")]),
        ("Mon 1-5, 22-24", [("monday", "01:00", "05:00"), ("monday", "22:00", "24:00")]),
        ("Mon 13-17, 9-12", [("monday", "13:00", "17:00"), ("monday", "09:00", "12:00")]),
        ("Mon 9-12; Tue 7-9", [("monday", "09:00", "12:00"), ("tuesday", "07:00", "09:00")]),
        ("", []),
    ],
)  # fmt: skip
def test_several_days_can_have_the_same_times(text: str, expected: list[tuple[str, ...]]) -> None:
    assert ranges(text) == expected


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("Mon 09:00-05:00", "'Mon 09:00-05:00' ends before it starts. Write 17:00 or 5pm"),
        ("Mon 9-05", "'Mon 9-05' ends before it starts."),
        ("Mon 22-6", "'Mon 22-6' ends before it starts."),
        ("Mon 17-8", "'Mon 17-8' ends before it starts."),
        ("Mon 18:00-7:00", "'Mon 18:00-7:00' ends before it starts."),
        ("Mon 10pm-2", "'Mon 10pm-2' has am or pm on only one time."),
        ("Mon 9am-5am", "'Mon 9am-5am' ends before it starts."),
        ("Mon 12-2am", "'Mon 12-2am' has am or pm on only one time."),
        ("Mon 1-5", "'Mon 1-5' could be before or after noon."),
        ("Mon 9-1, 2-6", "'2-6' could be before or after noon."),
        ("Mon 6-8pm, 9-11", "'9-11' could be before or after noon."),
        ("Mon 22:00-02:00", "A night needs two ranges: until 24:00, and from 00:00 on the next day."),
        ("Mon-Fri 9-12, 1-5", "'1-5' could be before or after noon. Write 13:00-17:00 or 1pm-5pm"),
        ("Mon 9-12, 7-9", "'7-9' could be before or after noon."),
        ("Mon 9am-1pm, 2:30-5", "'2:30-5' could be before or after noon."),
        ("Mon 5:45-8", "'Mon 5:45-8' could be before or after noon."),
        ("Mon 5-9:45", "'Mon 5-9:45' could be before or after noon."),
        ("Mon 9-12, 5-11", "'5-11' could be before or after noon."),
        ("Mon 13-17; Tue 1-5", "'Tue 1-5' could be before or after noon."),
        ("Mon 9 a", "Cannot read 'Mon 9 a'."),
        ("Mon-Fri 09-5pm", "'Mon-Fri 09-5pm' has am or pm on only one time. Add it to both, as in 9am-5pm."),
        ("Mon 8am-17", "'Mon 8am-17' has am or pm on only one time."),
        ("9-17", "'9-17' has no days."),
        ("Monday", "'Monday' has no times."),
        ("Mon:\nTue:", "'Tue:' has no times."),
        ("Mon 9-17 and Tue", "'Tue' has no times."),
        ("none", "'none' has no days."),
        ("-", "Cannot read '-'."),
        ("Tue off, 9-12", "'9-12' has no days."),
        ("Mon,Tue\n9-17,off", "'off' has no days."),
        ("Tue: n/a", "Cannot read 'Tue: n/a'."),
        ("- Mon 9-12\n- Wed 14 to 16ish", "Cannot read 'Wed 14 to 16ish'."),
        ("Di 9-12", "'Di' is no day."),
        ("T 9-12", "'T' is no day."),
        ("Mon 9-12 or so", "Cannot read 'Mon 9-12 or so'."),
    ],
)
def test_ambiguous_times_are_errors(text: str, message: str) -> None:
    with pytest.raises(ValueError, match=re.escape(message)):
        parse_ranges(text)


@pytest.mark.parametrize(
    ("times", "plain_times", "has_warning"),
    [
        ("6-8 PM", "18:00-20:00", False),
        ("11-2pm", "11:00-14:00", False),
        ("9-5pm", "09:00-17:00", False),
        ("9am-5", "09:00-17:00", False),
        ("7-10am", "07:00-10:00", False),
        ("8am-10", "08:00-10:00", False),
        ("7pm-12", "19:00-24:00", False),
        ("12-1:30pm", "12:00-13:30", False),
        ("9-5", "09:00-17:00", True),
        ("8:30-4:30", "08:30-16:30", True),
        ("10-2", "10:00-14:00", True),
        ("12-4", "12:00-16:00", True),
        ("12:30-1", "12:30-13:00", True),
        ("9-9", "09:00-21:00", True),
        ("5-1", "05:00-13:00", True),
        ("9-12am", "21:00-24:00", True),
    ],
)
def test_time_without_am_or_pm_gives_the_shortest_range(times, plain_times, has_warning):
    assert_week(f"Mon {times}", f"Mon {plain_times}", *[f"'Mon {times}' is read as {plain_times}"] * has_warning)


def test_range_across_noon_has_one_reading_after_later_hours():
    assert_week("Mon 2-4pm, 11-12:30", "Mon 14-16, 11:00-12:30")


@pytest.mark.parametrize(
    ("times", "plain_times", "has_warning"),
    [
        ("12am-3pm", "00:00-15:00", True),
        ("12:30am-3pm", "00:30-15:00", True),
        ("12am-3", "00:00-03:00", True),
        ("10am-12am", "10:00-24:00", True),
        ("7pm-12am", "19:00-24:00", False),
        ("12pm-12am", "12:00-24:00", False),
        ("12am-12pm", "00:00-12:00", False),
        ("12am-6am", "00:00-06:00", False),
    ],
)
def test_12am_gets_a_warning_if_it_could_mean_noon(times, plain_times, has_warning):
    warnings = []

    assert parse_times(times, warn=warnings.append) == parse_times(plain_times)
    assert warnings == [f"'{times}' is read as {plain_times}. For noon, write 12pm."] * has_warning


@pytest.mark.parametrize(
    ("times", "start", "end", "has_warning"),
    [
        ("5:30-11:30", "05:30", "11:30", True),
        ("4-12", "04:00", "12:00", True),
        ("4-12:30", "04:00", "12:30", True),
        ("5-10", "05:00", "10:00", True),
        ("04-12", "04:00", "12:00", False),
        ("5-13", "05:00", "13:00", False),
        ("6-12", "06:00", "12:00", False),
    ],
)
def test_early_shift_is_read_as_written(times, start, end, has_warning):
    warnings = []

    assert parse_ranges(f"Mon {times}", warn=warnings.append) == [{"day": "monday", "start": start, "end": end}]
    assert warnings == [f"'Mon {times}' is read as {start}-{end}. {ADVICE}"] * has_warning


@pytest.mark.parametrize(
    ("text", "guess"),
    [
        ("Mon-Fri 9-13, 2-6", "'2-6' is read as 02:00-06:00"),
        ("Mon-Fri 9-17, 7-9", "'7-9' is read as 07:00-09:00"),
        ("Mon-Fri 9-12; Mon-Fri 7-9", "'Mon-Fri 7-9' is read as 07:00-09:00"),
        ("Mon-Fri 9am-12pm; Wed 6:30-8", "'Wed 6:30-8' is read as 06:30-08:00"),
        ("Mon 13-17; Mon 4-12", "'Mon 4-12' is read as 04:00-12:00"),
        ("Mon-Fri 9-17, 07-09", None),
        ("Mon-Fri 9-17, 7am-9am", None),
        ("Mon-Fri 7-9, 13-17", None),
        ("Mon 9-12; Tue 7-9", None),
        ("Mon 14-17, 11-12:30", None),
    ],
)
def test_hours_that_step_back_get_a_warning_if_they_could_be_an_afternoon(text, guess):
    warnings = []

    parse_ranges(text, warn=warnings.append)

    assert warnings == ([f"{guess}. {ADVICE}"] if guess else [])


@pytest.mark.parametrize(
    ("text", "plain_text", "guesses"),
    [
        ("Tue 7-9; Sat 10-2", "Tue 07-09; Sat 10-14", {"Tue 7-9": "07:00-09:00", "Sat 10-2": "10:00-14:00"}),
        ("Mon-Wed 9-7; Thu 9-10", "Mon-Wed 9-19; Thu 09-10", {"Mon-Wed 9-7": "09:00-19:00", "Thu 9-10": "09:00-10:00"}),
        ("Mon 6-8pm; Tue 6-8", "Mon 18-20; Tue 06-08", {"Tue 6-8": "06:00-08:00"}),
        ("Mon 4-12; Tue 9am-5", "Mon 04-12; Tue 9-17", {"Mon 4-12": "04:00-12:00"}),
        ("Mon 6-8pm; Tue 7-9, 13-17", "Mon 18-20; Tue 07-09, 13-17", {}),
        ("Mon 6-8pm; Tue 07-09; Wed 7-9am; Thu 11-12:30", "Mon 18-20; Tue-Wed 07-09; Thu 11-12:30", {}),
        ("Mon 6pm-8pm; Tue 6-8", "Mon 18-20; Tue 06-08", {}),
    ],
)
def test_text_on_the_12_hour_clock_gets_a_warning_for_each_bare_morning(text, plain_text, guesses):
    warnings = []

    assert parse_ranges(text, warn=warnings.append) == parse_ranges(plain_text)
    assert sorted(warnings) == sorted(f"{typed!r} is read as {hours}. {ADVICE}" for typed, hours in guesses.items())


@pytest.mark.parametrize(
    ("text", "friday", "warning"),
    [
        ("Mon-Fri 9-17; Fri 9-13", ["09:00-13:00"], "'Fri 9-13' replaces the earlier hours of Friday."),
        ("Mon-Fri 9-17; Thu, Fri 9-13", ["09:00-13:00"], "'Fri 9-13' replaces the earlier hours of Thursday, Friday."),
        ("Mon-Fri 9-12, 13-17; Fri 9-12", ["09:00-12:00"], "'Fri 9-12' replaces the earlier hours of Friday."),
        ("Mon-Fri 9-12, 12-17; Fri 10-14", ["10:00-14:00"], "'Fri 10-14' replaces the earlier hours of Friday."),
        (
            "Mon-Fri 9-17; Fri 9-13, 19-21",
            ["09:00-13:00", "19:00-21:00"],
            "'Fri 9-13, 19-21' replaces the earlier hours of Friday.",
        ),
        (
            "Mon-Fri 9-17; Fri 9-11; Fri 14-16",
            ["09:00-11:00", "14:00-16:00"],
            "'Fri 9-11' replaces the earlier hours of Friday.",
        ),
        (
            "Mon-Fri 9-17; Fri 8-13",
            ["09:00-17:00", "08:00-13:00"],
            "'Fri 8-13' overlaps the earlier hours of Friday, and is added to them.",
        ),
        ("Mon-Fri 9-17; Fri 19-21", ["09:00-17:00", "19:00-21:00"], None),
        ("Mon-Fri 9-17; Fri 9-17", ["09:00-17:00"], None),
    ],
)
def test_hours_inside_earlier_ones_replace_those_of_their_day(text, friday, warning):
    warnings = []

    parsed = parse_ranges(text, warn=warnings.append)

    assert [f"{item['start']}-{item['end']}" for item in parsed if item["day"] == "friday"] == friday
    assert [item["end"] for item in parsed if item["day"] == "monday"][-1] == "17:00"
    assert warnings == ([warning] if warning else [])


def test_repeated_days_do_not_multiply_the_ranges() -> None:
    assert len(parse_ranges("Mon-Sun, " * 100 + "9-10, 11-12")) == 14


def assert_week(text: str, plain_text: str, *expected_warnings: str) -> None:
    warnings: list[str] = []

    assert parse_ranges(text, warn=warnings.append) == parse_ranges(plain_text)
    assert [warning.partition(".")[0] for warning in warnings] == list(expected_warnings)


@pytest.mark.parametrize(
    "text",
    [
        "Monday 9-17\nTuesday\nWednesday 10-14",
        "Monday\t9-17\r\nTuesday\t\r\n\r\nWednesday\t10-14\r\n",
        "Mon from 9 to 17\nTue\nWed from 10 to 14",
        "Mon 9-17;\nTue;\nWed 10-14",
        "Mon 9-17\nTue:\nWed 10-14",
        "Mon 9-17\nTue -\nWed 10-14",
        "Mon: 9-17\nTue: \u2013\nWed: 10-14",
        "Mon: 9-17; Tue: ; Wed: 10-14",
        "Mon: 9-17, Tue: , Wed: 10-14",
        "Mon:\n9-17\nTue:\nWed:\n10-14",
        "Mon\n9-17\nTue\n-\nWed\n10-14",
        "- Mon - 9-17\n- Tue -\n- Wed - 10-14",
        "- Mon 9-17\n- Tue\n- Wed 10-14",
        "Mon 9-17\n- Tue\n- Wed 10-14",
        "Mon 9-17; Wed 10-14; Tue",
    ],
)
def test_blank_day_is_a_day_off(text: str) -> None:
    assert_week(text, "Mon 9-17; Wed 10-14", "A day without times is read as a day off: Tuesday")


@pytest.mark.parametrize(
    ("text", "plain_text"),
    [
        ("Tue\nWed 10-14", "Tue-Wed 10-14"),
        ("Tue\nWed\n10-14", "Tue-Wed 10-14"),
        ("Mon 9-17; Tue; Wed 10-14", "Mon 9-17; Tue-Wed 10-14"),
        ("Mon 9-17, Tue, Wed 10-14", "Mon 9-17; Tue-Wed 10-14"),
        ("Mon,9-17,Tue,,Wed,10-14", "Mon 9-17; Tue-Wed 10-14"),
        ("Tue,Wed\n,10-14", "Tue-Wed 10-14"),
        ("Mon-Fri 8-9\nTue\nWed 10-14", "Mon-Fri 8-9; Tue-Wed 10-14"),
        ("Mon, Fri 8-9\nTue\nWed 10-14", "Mon, Fri 8-9; Tue-Wed 10-14"),
        ("Mon,9-17\nTue,\nWed,10-14", "Mon 9-17; Tue-Wed 10-14"),
        ("Mon\n9-17\nTue\nWed\n10-14", "Mon 9-17; Tue-Wed 10-14"),
    ],
)
def test_blank_day_that_could_start_a_list_shares_its_hours_with_a_warning(text: str, plain_text: str) -> None:
    assert_week(text, plain_text, "Tuesday, Wednesday each get 10:00-14:00")


@pytest.mark.parametrize(
    ("text", "plain_text"),
    [
        ("Mon, Tue 9-17", "Mon-Tue 9-17"),
        ("Mon 9-17\nTue, Wed 10-14", "Mon 9-17; Tue-Wed 10-14"),
        ("Mon\n9-17\nTue:\n10-14\nWed -\n8-9", "Mon 9-17; Tue 10-14; Wed 8-9"),
        ("Mon to\nFri 9 -\n17", "Mon-Fri 9-17"),
        ("Mon 9h\n- 12h\n14h-17h", "Mon 9-12, 14-17"),
        ("Mon\n- Fri 9\n- 17", "Mon-Fri 9-17"),
        ("Mon 9-17\nTue: none\nWed - OFF\nThu\nClosed\nFri 9-17", "Mon, Fri 9-17"),
        ("Mon-Fri 9-17; Tue, Wed off", "Mon, Thu, Fri 9-17"),
        ("Fri, Sun off; Mon-Fri 9-17", "Mon-Thu 9-17"),
        ("Monday - 9am to 5pm", "Mon 9-17"),
        ("Mon - Fri - 9AM - 5PM", "Mon-Fri 9-17"),
        ("Mon/Wed / Fri 9-12", "Mon, Wed, Fri 9-12"),
        ("Monday through Friday 9am-5pm", "Mon-Fri 9-17"),
        ("weekdays 9-17, Weekend 10-12", "Mon-Fri 9-17; Sat-Sun 10-12"),
        ("- Mon 9-12\n- Wed 14-16", "Mon 9-12; Wed 14-16"),
        ("\u2022\tMon 9-12\n * Wed 14-16", "Mon 9-12; Wed 14-16"),
        ("1. Mon 9-12\n2) Wed 14-16", "Mon 9-12; Wed 14-16"),
        ("Mon:\n- 9-12\n- 14-16", "Mon 9-12, 14-16"),
        ("Sat 00:00-24:00; Sun 20-0", "Sat 0-24; Sun 20-24"),
        ("daily 9-17", "Mon-Sun 9-17"),
        ("Every day: 9am-5pm; Sun off", "Mon-Sat 9-17"),
        ("everyday from 9 to 17", "Mon-Sun 9-17"),
        ("Mon to Thu 10 to 12", "Mon-Thu 10-12"),
        ("1. Mon 9-12\n2. Sat 9-12", "Mon, Sat 9-12"),
    ],
)
def test_ordinary_week_is_read_without_a_warning(text: str, plain_text: str) -> None:
    assert_week(text, plain_text)


@pytest.mark.parametrize(
    ("text", "plain_text", "warning"),
    [
        ("Sat 00:00-00:00", "Sat 0-24", "'Sat 00:00-00:00' is read as the whole day"),
        ("Sat 12am-12am", "Sat 0-24", "'Sat 12am-12am' is read as the whole day"),
        (
            "Mon,Tue,Wed\n9-17,9-12,13-17",
            "Mon-Wed 9-17,9-12,13-17",
            "Monday, Tuesday, Wednesday each get 09:00-17:00, 09:00-12:00, 13:00-17:00",
        ),
        ("weekends off; Sat 10-12", "Sat 10-12", "A day off that also has hours keeps them: Saturday"),
        ("Sun-Thu 9-17; weekends off", "Sun-Thu 9-17", "A day off that also has hours keeps them: Sunday"),
        ("weekdays off; Fri-Sat 18-22", "Fri-Sat 18-22", "A day off that also has hours keeps them: Friday"),
        ("Fri\nSat 10-14\nSun", "Sat 10-14", "A day without times is read as a day off: Friday, Sunday"),
        ("Sun\nMon 9-17\nTue 9-17", "Mon-Tue 9-17", "A day without times is read as a day off: Sunday"),
        ("Mon -\nWed 9-17", "Mon-Wed 9-17", "Monday, Tuesday, Wednesday each get 09:00-17:00"),
        (
            "Mon -\nWed 9-17\nSat 10-12",
            "Mon-Wed 9-17; Sat 10-12",
            "Monday, Tuesday, Wednesday each get 09:00-17:00",
        ),
        ("Mon -\nWed: 9-17", "Mon-Wed 9-17", "Monday, Tuesday, Wednesday each get 09:00-17:00"),
        ("Sat 10-12; Mon -\nWed 9-17", "Sat 10-12; Mon-Wed 9-17", "Monday, Tuesday, Wednesday each get 09:00-17:00"),
        ("Mon -\nWed - 9-17", "Wed 9-17", "A day without times is read as a day off: Monday"),
        ("Sat -\nweekdays 9-17", "Mon-Fri 9-17", "A day without times is read as a day off: Saturday"),
        ("Mon 9-17\nTue -\nThu 9-17", "Mon, Thu 9-17", "A day without times is read as a day off: Tuesday"),
        ("Wed 9-17; Wed off", "Wed 9-17", "A day off that also has hours keeps them: Wednesday"),
        ("Tue 10am-12am, 7pm-9pm", "Tue 10-24, 19-21", "'Tue 10am-12am' is read as 10:00-24:00"),
        ("Mo-To 10-12", "Mon 10-12", "'Mo-To 10-12' has no day after 'to'"),
        ("Mo \u2013 to\n10-12", "Mon 10-12", "'Mo \u2013 to 10-12' has no day after 'to'"),
        ("Mo-To, 10-12; Fr 10-11", "Mon 10-12; Fri 10-11", "'Mo-To' has no day after 'to'"),
        ("1. Sa 9-12", "Sat 9-12", "The number 1 is ignored, so its line applies to every week"),
        (
            "Mo-Fr 9-17\n3. Sa 9-12",
            "Mon-Fri 9-17; Sat 9-12",
            "The number 3 is ignored, so its line applies to every week",
        ),
        ("Tue: none", "", "The text has only days off, so the user is never available"),
    ],
)
def test_week_that_may_mean_something_else_gets_a_warning(text: str, plain_text: str, warning: str) -> None:
    assert_week(text, plain_text, warning)


def test_numbers_with_a_gap_are_no_list() -> None:
    warnings = [f"The number {number} is ignored, so its line applies to every week" for number in (1, 3)]

    assert_week("1. Sa 9-12\n3. Sa 14-16", "Sat 9-12, 14-16", *warnings)


@pytest.mark.parametrize("text", ["Mon off", "9-12; Mon", "9-12, Mon:"])
def test_times_of_a_date_cannot_have_a_day_off(text: str) -> None:
    with pytest.raises(ValueError, match="leave out the days of the week"):
        parse_times(text)
