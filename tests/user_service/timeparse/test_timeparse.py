"""Parsing days and times as users type them."""

import re

import pytest

from common.domain.week import DAYS
from user_service.timeparse import normalize_time, parse_ranges, parse_times

WORKDAYS = DAYS[:5]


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
        ("Mon 01:00-05:00", [("monday", "01:00", "05:00")]),
        ("Mon 1am-5am", [("monday", "01:00", "05:00")]),
        ("Mon 10:00 PM-24:00; Tue 00:00-6:00 AM", [("monday", "22:00", "24:00"), ("tuesday", "00:00", "06:00")]),
        ("Mon 1-5, 22-24", [("monday", "01:00", "05:00"), ("monday", "22:00", "24:00")]),
        ("Mon 13-17, 9-12", [("monday", "13:00", "17:00"), ("monday", "09:00", "12:00")]),
        ("Mon 9-13; Tue 7-9", [("monday", "09:00", "13:00"), ("tuesday", "07:00", "09:00")]),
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
        ("Mon-Fri 9-12, 1-5", "'1-5' could be before or after noon. Write 13:00-17:00 or 01:00-05:00, or add"),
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


def assert_week(text, plain_text):
    assert sorted(ranges(text)) == sorted(ranges(plain_text))


@pytest.mark.parametrize(
    ("times", "start", "end"),
    [
        ("6-8 PM", "18:00", "20:00"),
        ("11-2pm", "11:00", "14:00"),
        ("9-5pm", "09:00", "17:00"),
        ("9am-5", "09:00", "17:00"),
        ("7-10am", "07:00", "10:00"),
        ("8am-10", "08:00", "10:00"),
        ("7pm-12", "19:00", "24:00"),
        ("12-1:30pm", "12:00", "13:30"),
        ("9-5", "09:00", "17:00"),
        ("8:30-4:30", "08:30", "16:30"),
        ("10-2", "10:00", "14:00"),
        ("12-4", "12:00", "16:00"),
        ("12:30-1", "12:30", "13:00"),
        ("9-9", "09:00", "21:00"),
        ("8-11", "08:00", "11:00"),
        ("8-10", "08:00", "10:00"),
        ("7-10:15", "07:00", "10:15"),
        ("04-12", "04:00", "12:00"),
        ("5-13", "05:00", "13:00"),
        ("6-12", "06:00", "12:00"),
        ("7pm-12am", "19:00", "24:00"),
        ("12pm-12am", "12:00", "24:00"),
        ("12am-12pm", "00:00", "12:00"),
        ("12am-6am", "00:00", "06:00"),
        ("18:00-23:59", "18:00", "24:00"),
        ("12am-11:59pm", "00:00", "24:00"),
    ],
)
def test_clear_range_is_read(times, start, end):
    assert ranges(f"Mon {times}") == [("monday", start, end)]
    assert parse_times(times) == [{"start": start, "end": end}]


@pytest.mark.parametrize(
    ("text", "doubtful"),
    [
        ("Mon-Fri 6-9", "Mon-Fri 6-9"),
        ("Mon 7:45-10", "Mon 7:45-10"),
        ("Mon 9-12; Tue 7-9", "Tue 7-9"),
        ("Mon 6pm-8pm; Tue 6-8", "Tue 6-8"),
        ("Mon 5:30-11:30", "Mon 5:30-11:30"),
        ("Mon 4-12", "Mon 4-12"),
        ("Mon 4-12:30", "Mon 4-12:30"),
        ("Mon 5-1", "Mon 5-1"),
        ("Mon 9-13, 2-6", "2-6"),
        ("Mon-Fri 9-17, 7-9", "7-9"),
        ("Mon-Fri 9-17; Wed 6:30-8", "Wed 6:30-8"),
        ("Mon 13-17; Mon 4-12", "Mon 4-12"),
        ("Mon-Wed 9-7; Thu 9-10", "Thu 9-10"),
        ("Mon-Thu 10-9; Fri 10-12", "Fri 10-12"),
    ],
)
def test_range_that_could_be_twelve_hours_later_is_an_error(text, doubtful):
    with pytest.raises(ValueError, match=re.escape(f"{doubtful!r} could be before or after noon. Write")):
        parse_ranges(text)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("Mon 6-9", "Write 18:00-21:00 or 06:00-09:00, or add am or pm to both times."),
        ("Mon 4-12", "Write 16:00-24:00 or 04:00-12:00"),
        ("Mon 12am-3pm", "For noon, write 12pm. For midnight, write 00:00-15:00."),
        ("Mon 12:30am-3pm", "For midnight, write 00:30-15:00."),
        ("Mon 12am-3", "For midnight, write 00:00-03:00."),
        ("Mon 10am-12am", "For midnight, write 10:00-24:00."),
        ("Mon 9-12am", "For midnight, write 21:00-24:00."),
        ("Sat 00:00-00:00", "Write 00:00-24:00, or 'off'."),
        ("Sat 12am-12am", "Write 00:00-24:00, or 'off'."),
        ("Mo-To 9-17", "For Thursday, write Thu."),
        ("Mo \u2013 to\n10-12", "For Thursday, write Thu."),
        ("Mo-To, 10-12; Fr 10-11", "For Thursday, write Thu."),
        ("1. Sa 9-12", "remove the 1. For dates, use overrides."),
        ("Mo-Fr 9-17\n3. Sa 9-12", "remove the 3."),
        ("1. Sa 9-12\n3. Sa 14-16", "remove the 1."),
        ("Sun-Sun 9-17", "Write one day, or Mon-Sun."),
        ("Daily, Mon-Fri 9-17", "names a day twice. Name each day once."),
        ("Mon -\nWed 9-17", "'Mon -' has no times. Write 'off' after it, or a range of days on one line."),
        ("Sat 10-12; Mon -\nWed: 9-17", "'Mon -' has no times."),
        ("Mon 9-17; Wed 10-14; Tue", "'Tue' has no times. Write its times or 'off' after it."),
        ("Mon,Tue,Wed\n9-17,9-12,13-17", "It is unclear which times 'Mon' has."),
        ("Tue: none", "The text has only days off. Add the days and times"),
    ],
)
def test_week_with_two_readings_is_an_error_that_says_how_to_write_it(text, message):
    with pytest.raises(ValueError, match=re.escape(message)):
        parse_ranges(text)


@pytest.mark.parametrize(
    ("text", "friday"),
    [
        ("Mon-Fri 9-17; Fri 9-13", ["09:00-13:00"]),
        ("Mon-Fri 9-17; Thu, Fri 9-13", ["09:00-13:00"]),
        ("Mon-Fri 9-12, 13-17; Fri 9-12", ["09:00-12:00"]),
        ("Mon-Fri 9-12, 13-17; Fri 8-13", ["08:00-13:00"]),
        ("Mon-Fri 9-12; Mon-Fri 13-17; Fri 8-11", ["08:00-11:00"]),
        ("Mon-Fri 9-12, 12-17; Fri 10-14", ["10:00-14:00"]),
        ("Mon-Fri 9-17; Fri 9-13, 19-21", ["09:00-13:00", "19:00-21:00"]),
        ("Mon-Fri 9-17; Fri 19-21; Fri 9-13", ["19:00-21:00", "09:00-13:00"]),
        ("Mon-Fri 9-17; Fri 9-11; Fri 14-16", ["09:00-11:00", "14:00-16:00"]),
        ("Mon-Fri 9-17; Fri 19-21", ["09:00-17:00", "19:00-21:00"]),
        ("Mon-Fri 9-17; Fri 9-17", ["09:00-17:00"]),
        ("Mon-Fri 9-17; Fri-Sun off", []),
    ],
)
def test_overlapping_hours_for_fewer_days_replace_the_whole_day(text, friday):
    parsed = parse_ranges(text)

    assert [f"{item['start']}-{item['end']}" for item in parsed if item["day"] == "friday"] == friday
    assert [item["end"] for item in parsed if item["day"] == "monday"][-1] == "17:00"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("Mon 9-17; Mon 10-12", "'Mon 10-12' overlaps 'Mon 9-17'. Keep one of them"),
        ("Mon 9-12, 11-14", "'11-14' overlaps 'Mon 9-12'."),
        ("Fri 9-13; Mon-Fri 9-17", "'Mon-Fri 9-17' overlaps 'Fri 9-13'."),
        ("Mon-Wed 9-17; Wed-Fri 8-13", "overlaps"),
        ("Wed 9-17; Wed off", "'Wed off' overlaps 'Wed 9-17'."),
        ("Sun-Thu 9-17; weekends off", "'weekends off' overlaps 'Sun-Thu 9-17'."),
    ],
)
def test_any_other_overlap_is_an_error(text, message):
    with pytest.raises(ValueError, match=re.escape(message)):
        parse_ranges(text)


def test_repeated_days_do_not_multiply_the_ranges() -> None:
    assert len(parse_ranges("Mon-Sun, " * 100 + "9-10, 11-12")) == 14


@pytest.mark.parametrize(
    "text",
    [
        "Mon 9-17\nTue:\nWed 10-14",
        "Mon 9-17\nTue -\nWed 10-14",
        "Mon: 9-17\nTue: \u2013\nWed: 10-14",
        "Mon: 9-17; Tue: ; Wed: 10-14",
        "Mon: 9-17, Tue: , Wed: 10-14",
        "Mon:\n9-17\nTue:\nWed:\n10-14",
        "Mon\n9-17\nTue\n-\nWed\n10-14",
        "- Mon - 9-17\n- Tue -\n- Wed - 10-14",
        "Mon 9-17; Wed 10-14; Tue: -",
    ],
)
def test_day_with_only_a_colon_or_a_dash_is_a_day_off(text: str) -> None:
    assert_week(text, "Mon 9-17; Wed 10-14")


@pytest.mark.parametrize(
    "text",
    [
        "Mon 9-17; Tue; Wed 10-14",
        "Mon 9-17, Tue, Wed 10-14",
        "Mon 9-17\nTue\nWed 10-14",
        "Mon\t9-17\r\nTue\t\r\n\r\nWed\t10-14\r\n",
        "Mon from 9 to 17\nTue\nWed from 10 to 14",
        "- Mon 9-17\n- Tue\n- Wed 10-14",
        "Tue\nWed 10-14",
        "Tue\nWed\n10-14",
        "Mon,9-17,Tue,,Wed,10-14",
        "Tue,Wed\n,10-14",
        "Mon, Fri 8-9\nTue\nWed 10-14",
        "Mon,9-17\nTue,\nWed,10-14",
        "Mon\n9-17\nTue\nWed\n10-14",
    ],
)
def test_blank_day_that_could_start_a_list_is_an_error(text: str) -> None:
    with pytest.raises(ValueError, match=re.escape("It is unclear which times 'Tue' has. Write its times or 'off'")):
        parse_ranges(text)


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
        ("M-F 9-5", "Mon-Fri 9-17"),
        ("M/W/F 9-12; Tu, Th 13-17", "Mon, Wed, Fri 9-12; Tue, Thu 13-17"),
        ("Mon, Wed 9-12, Tue, Thu 13-17", "Mon, Wed 9-12; Tue, Thu 13-17"),
        ("Mon-Fri 9-5; Sat 9-12", "Mon-Fri 9-17; Sat 09-12"),
        ("Mon 9-11, 2-5pm", "Mon 09-11, 14-17"),
        ("Mon 2-4pm, 11-12:30", "Mon 14-16, 11:00-12:30"),
        ("Mon-Fri 9-17, 07-09", "Mon-Fri 7-9, 9-17"),
        ("Mon 6-8pm; Tue 7-9, 13-17", "Mon 18-20; Tue 07-09, 13-17"),
        ("Mon 6-8pm; Tue 07-09; Wed 7-9am; Thu 11-12:30", "Mon 18-20; Tue-Wed 07-09; Thu 11-12:30"),
        ("Mon 9-12, 2-5pm; Mon 9-12, 9-12", "Mon 9-12, 14-17"),
        ("weekends off; Sat 10-12", "Sat 10-12"),
        ("weekdays off; Fri-Sat 18-22", "Fri-Sat 18-22"),
        ("daily 9-17; weekends off; Sun off", "Mon-Fri 9-17"),
        ("Mon -\nWed - 9-17", "Wed 9-17"),
        ("Sat -\nweekdays 9-17", "Mon-Fri 9-17"),
        ("Mon 9-17\nTue -\nThu 9-17", "Mon, Thu 9-17"),
        ("Mon-Sun off", ""),
    ],
)
def test_ordinary_week_is_read(text: str, plain_text: str) -> None:
    assert_week(text, plain_text)


@pytest.mark.parametrize("text", ["Mon off", "9-12; Mon", "9-12, Mon:"])
def test_times_of_a_date_cannot_have_a_day_off(text: str) -> None:
    with pytest.raises(ValueError, match="leave out the days of the week"):
        parse_times(text)
