"""Hours are read under a listed header, or after the options that one message names."""

import pytest

from tests.support.users.imports import ALWAYS_WORKS, get_offered_options, get_week, import_lines, import_table

STORED = "sun 09:00-12:00"
MORNING = "mon 09:00-12:00"
SPLIT_DAY = "mon 09:00-12:00; mon 14:00-17:00"
TWO_MORNINGS = "mon 09:00-12:00; tue 09:00-12:00"


@pytest.fixture(autouse=True)
def _stored_week(client):
    import_table("Hours / Sun 9-12")


@pytest.mark.parametrize("header", ["Weekly availability", "YOUR AVAILABILITY:", "working_hours", "Disponibilités"])
def test_free_time_needs_no_option_beside_other_columns(client, header):
    import_lines("Our team", f"Name,Email,Team,{header}", "IDA,Sales,Mon 9-12")

    assert get_week(client) == MORNING


@pytest.mark.parametrize(
    ("table", "shown", "expected"),
    [
        ("Course,Day,Start time,End time / Algebra,Mon,9:00,12:00", "Course: 'Algebra'", MORNING),
        ("Day,From,To,Availability status / Mon,9:00,12:00,Unavailable", "status: 'Unavailable'", MORNING),
        ("Type,Schedule / Work,Mon 9-12 / Class,Tue 9-12", "Type: 'Work', 'Class'", TWO_MORNINGS),
        ("Mon start,Mon end,Mon hours / 9:00,12:00,3", "Mon hours: '3'", MORNING),
        ("Mon,Tue,Mon lunch / 9-12,9-12,12-13", "Mon lunch: '12-13'", TWO_MORNINGS),
        ("Mon,Tue,Lunch / 9-12,9-12,12-13", "Lunch: '12-13'", TWO_MORNINGS),
        ("Day,In,Out,In,Out / Mon,9:00,12:00,14:00,17:00", "In: '14:00'", SPLIT_DAY),
        ("Date,Day,From,To / 2030-01-07,Mon,9,12", "Date: '2030-01-07'", MORNING),
        ("Timestamp,Days,From,To / 1,Mon-Fri,9,17 / 2,Mon-Tue,9,12", "Timestamp: '1', '2'", TWO_MORNINGS),
        ("Timestamp,Day,From,To / 1,Mon,9,12 / 2,Tue,9,12", "Timestamp: '1', '2'", TWO_MORNINGS),
        ("Notes,Availability / Class on Tue 9-12,Mon 9-12", "Notes: 'Class on Tue 9-12'", MORNING),
        ("Tue lunch,Availability / 12-13,Mon 9-12", "Tue lunch: '12-13'", MORNING),
        ("Week,Availability / A,Mon 9-12 / B,Tue 9-12", "Week: 'A', 'B'", TWO_MORNINGS),
    ],
)
def test_hours_beside_a_column_that_may_change_their_meaning_need_an_option(client, table, shown, expected):
    err = import_table(table, code=1)
    import_table(table, options=["--availability-column", "none"])

    assert (shown in err, "--availability-column none" in err, get_week(client)) == (True, True, STORED)
    import_table(table, options=get_offered_options(err))
    assert get_week(client) == expected


@pytest.mark.parametrize("title", ["Lessons", ",,Lessons", "Lessons,Spring", "Lessons from Monday"])
def test_hours_below_a_title_need_an_option(client, title):
    lines = title, "Name,Email,Mon,Tue", "IDA,9-12,9-12"

    err = import_lines(*lines, code=1)

    assert ("above the header: 'Lessons" in err, get_week(client)) == (True, STORED)
    import_lines(*lines, options=get_offered_options(err))
    assert get_week(client) == TWO_MORNINGS


def test_title_in_the_upper_row_of_headers_needs_an_option(client):
    lines = "Lessons,,Monday,,Tuesday,", "Name,Email,From,To,From,To", "IDA,9,12,9,12"

    err = import_lines(*lines, code=1)

    assert ("above the header: 'Lessons'" in err, get_week(client)) == (True, STORED)
    import_lines(*lines, options=get_offered_options(err))
    assert get_week(client) == TWO_MORNINGS


@pytest.mark.parametrize("headers", [["Name,Email,Day,From,To"], [",,Mon,,Tue", "Name,Email,From,To,From,To"]])
def test_hours_below_a_title_and_a_repeated_header_need_an_option(client, headers):
    cells = "9,12,," if headers[1:] else "Mon,9,12"
    lines = *headers, f"Bo,bo@example.org,{cells}", "", "Lessons", *headers, f"IDA,{cells}"

    err = import_lines(*lines, code=1)

    assert ("may not be free time in every week. To choose" in err, get_week(client)) == (True, STORED)
    import_lines(*lines, options=["--availability-column", "3"])
    assert get_week(client) == MORNING


def test_second_row_of_a_person_is_noticed_below_the_sample(client):
    others = [f"Bo,bo{number}@example.org,A,Mon 9-12" for number in range(120)]

    err = import_lines("Name,Email,Week,Availability", "IDA,A,Mon 9-12", *others, "IDA,B,Tue 9-12", code=1)

    assert ("has several rows" in err, get_week(client)) == (True, STORED)


@pytest.mark.parametrize(
    ("table", "expected"),
    [
        ("Schedule conflicts / Mon 9am-12pm", MORNING),
        ("Schedule (training) / Mon 9-12", MORNING),
        ("When are you available? / Mon 9-12", MORNING),
        ("Availability [Monday],Availability [Tuesday] / 9-12,9-12", TWO_MORNINGS),
        ("Mon morning,Mon afternoon / 9-12,14-17", SPLIT_DAY),
        ("Mon 7 Jan,Tue 8 Jan / 9-12,9-12", TWO_MORNINGS),
        ("Mon arrive,Mon depart,Tue arrive,Tue depart / 9:00,12:00,9:00,12:00", TWO_MORNINGS),
        ("Mo von,Mo bis,Di von,Di bis,Mi von,Mi bis,Do von,Do bis,Fr von,Fr bis / 9,12,9,12", TWO_MORNINGS),
        ("Tag,Von,Bis,Pause von,Pause bis / Montag,9,12,10,11 / Dienstag,9,12,10,11", TWO_MORNINGS),
        ("Working days,Working hours / Mon-Tue,9-12", TWO_MORNINGS),
        ("Days,Arrival,Departure,Paid hours / Mon-Tue,9:00,12:00,2.5-3", TWO_MORNINGS),
        ("Days,Earliest,Latest / Monday;Tuesday,9:00:00 AM,12:00:00 PM", TWO_MORNINGS),
        ("Day,Start 1,End 1,Start 2,End 2 / Mon,9:00,12:00,14:00,17:00", SPLIT_DAY),
        ("Days,Early start,Early end,Late start,Late end / Mon,9:00,12:00,14:00,17:00", SPLIT_DAY),
        ("Day 1,From 1,To 1,Day 2,From 2,To 2 / Mon,9,12,Tue,14,17", "mon 09:00-12:00; tue 14:00-17:00"),
    ],
)
def test_hours_under_other_headers_are_left_out_and_offered(client, table, expected):
    err = import_table(table)

    assert ("No hours were imported." in err, get_week(client)) == (True, STORED)
    import_table(table, options=get_offered_options(err))
    assert get_week(client) == expected


@pytest.mark.parametrize(
    "table",
    [
        *("Saturday,Sunday / N/A,N/A", "Monday,Tuesday / 8,yes", "Hours per week / 10-15", "Hours / 10-15"),
        *("Shift / Early (6-14)", "Schedule / Full-time", "Start,End / 9:00,17:00", "Pon,Wt / 9-12,9-12"),
        *("Day,From,To / 2030-01-07,9,17", "Working hours,Days off / 9-17,Sat-Sun", "Start,End,Rest day / 9,17,Wed"),
    ],
)
def test_columns_that_make_no_week_cost_nobody(client, table):
    err = import_table(table)

    assert ("No hours were imported." in err, get_offered_options(err), get_week(client)) == (True, [], STORED)
    assert ALWAYS_WORKS in err


@pytest.mark.parametrize(
    ("cell", "has_times"),
    [
        ("f47ac10b-58cc-4372-a567-0e02b2c3d4a9", False),
        ("{6BA7B81F-1030-1145-B0B4-00C04FD430C8}", False),
        ("507f1f77bcf86cd7994e9a1f", False),
        ("Early 6-14 (004930123456789)", True),
    ],
)
def test_ids_are_not_reported_as_times(client, cell, has_times):
    err = import_table(f"id / {cell}")

    assert ("The times in id are left out." in err, get_week(client)) == (has_times, STORED)


@pytest.mark.parametrize(
    ("table", "columns", "expected"),
    [
        ("Day,From,To,Room / Mon,9,12,7", ["To"], MORNING),
        ("Mon morning,Mon evening,Tue morning,Tue evening / 9-12,18-20,9-12,", ["Tue morning"], TWO_MORNINGS),
        ("Dag,Van,Tot / Mon,9,12", ["Dag", "Van", "Tot"], MORNING),
        ("Early,Late / Mon 9-12,Mon 14-17", ["Early", "Late"], SPLIT_DAY),
        ("Mon,Break,Tue / 9-12,10-11,9-12", ["Mon", "Tue"], TWO_MORNINGS),
    ],
)
def test_option_brings_the_rest_of_a_layout_and_can_be_repeated(client, table, columns, expected):
    import_table(table, options=[f"--availability-column={column}" for column in columns])

    assert get_week(client) == expected


def test_afternoons_that_cannot_be_read_are_not_dropped_from_the_offer(client):
    table = "Mon AM,Mon PM,Tue AM / 9-12,1-5,9-12"

    err = import_table(table, options=get_offered_options(import_table(table)), code=1)

    assert ("'1-5' could be before or after noon" in err, get_week(client)) == (True, STORED)


def test_chosen_day_brings_the_others_if_all_are_empty_in_the_sample(client):
    others = [f"Bo,bo{number}@example.org,," for number in range(120)]

    import_lines("Name,Email,Mon,Tue", *others, "IDA,9-12,9-12", options=["--availability-column", "Mon"])

    assert get_week(client) == TWO_MORNINGS


@pytest.mark.parametrize("options", [[], ["--availability-column", "3"]])
@pytest.mark.parametrize("header", ["Mon,Teusday,Wed", "Mo,Di,Mi", "Mon,,Tue"])
def test_no_option_drops_a_day(client, header, options):
    err = import_table(f"{header} / 9-12,14-17,9-12", options=options, code=1)

    assert ("would be lost" in err, get_offered_options(err), get_week(client)) == (True, [], STORED)
    assert ALWAYS_WORKS in err


@pytest.mark.parametrize(
    ("table", "column"),
    [("Days,Start,End,On call / Mon,9,12,Saturday", "Start"), ("Mon,Tue,Sat shift / 9-12,9-12,9-12", "Mon")],
)
def test_option_does_not_choose_between_days(client, table, column):
    err = import_table(table, options=["--availability-column", column], code=1)
    assert ("different days" in err, get_week(client)) == (True, STORED)

    import_table(table, options=get_offered_options(err))
    assert get_week(client) in (MORNING, TWO_MORNINGS)


def test_chosen_hours_without_a_day_are_not_added_to_another_day(client):
    options = [f"--availability-column={number}" for number in (3, 4, 5)]

    err = import_table("Mon,Teusday,Wed / 9-12,14-17,9-12", options=options, code=1)

    assert ("'14-17' has no day" in err, get_week(client)) == (True, STORED)


@pytest.mark.parametrize(
    "headers",
    [
        ("Name,Email,Monday,,Tuesday,", ",,Start,End,Start,End"),
        (",,Monday,,Tuesday,", "Name,Email,From,To,From,To"),
        (",,Mon,Mon,Tue,Tue", "Name,Email,In,Out,In,Out"),
    ],
)
def test_two_rows_of_headers_with_weekdays_are_one(client, headers):
    import_lines(*headers, "Bo,bo@example.org,9:00,17:00,,", *headers, "IDA,9:00,12:00,9:00,12:00")

    assert get_week(client) == TWO_MORNINGS


def test_one_message_names_all_options(client):
    header = "Name,Email,Name,Email,Office,Day,From,To"
    lines = header, "IDA,Bo Berg,bo@example.org,Asia/Tokyo,Mon,9,12", ",,,,,Tue,9,12"

    err = import_lines(*lines, code=1)

    assert "pass --fill-down" in err
    assert ", Asia/Tokyo, " in import_lines(*lines, options=[*get_offered_options(err), "--fill-down"])
    assert get_week(client) == TWO_MORNINGS


@pytest.mark.parametrize(
    "table",
    [
        "Absence type,Start date,End date / Other,2030-01-07,2030-01-11",
        "Reason,From,To / Sick leave,7 Jan 2030,8 Jan 2030",
    ],
)
def test_list_of_absences_is_imported_only_with_an_email_column(table):
    assert "recipe Absences" in import_table(table, code=1)

    import_table(table, options=["--email-column", "Email"])


@pytest.mark.parametrize(
    "table",
    [
        "Start date,End date / 2030-01-07,2030-06-30",
        "Vacation days,Start date,End date / 25,2030-01-07,2030-06-30 / 25,2030-01-07,",
        "Start time,End time,Leave time / 1/7/2030 9:00,1/7/2030 10:00,1/7/2030 9:55",
    ],
)
def test_other_list_with_dates_is_imported(table):
    assert "Read from line 2: Ida Holm" in import_table(table)
