"""Tables with a column for a break, such as lunch."""

import re

import pytest

from tests.support.system.commands import call
from tests.support.users.imports import (
    ALWAYS_WORKS,
    IDA,
    build_workbook,
    get_offered_options,
    get_week,
    import_lines,
    import_table,
)

LUNCH = ["--break-column", "Lunch"]
MONDAY = "mon 09:00-12:00; mon 13:00-17:00"


@pytest.mark.parametrize(
    ("table", "week"),
    [
        ("Day,Start,End,Lunch / Mon,9:00 AM,5:00 PM,12:00-1:00", MONDAY),
        ("Day,Start,End,Lunch / Mon,9:00,17:00,12-13 / Tue,9:00,13:00,n/a", f"{MONDAY}; tue 09:00-13:00"),
        ("Mon,Tue,Lunch / 9-17,9-12,12-13", f"{MONDAY}; tue 09:00-12:00"),
        ("Availability,Lunch / Montag 9-17,12-13", MONDAY),
    ],
)
def test_one_message_names_the_option_for_a_break(client, table, week):
    message = import_table(table, code=1)
    offered = get_offered_options(message)

    assert "--break-column Lunch" in message
    assert "--availability-column Lunch" not in " ".join(offered)

    import_table(table, options=offered)

    assert get_week(client) == week


def test_an_ambiguous_break_is_named_in_the_same_message(client):
    table = "Day,Start,End,Lunch / Mon,9:00,17:00,12-13 / Tue,9:00,17:00,1:00-1:30"

    message = import_table(table, code=1)
    import_table(table, options=[*get_offered_options(message), "--replace", "1:00-1:30", "13:00-13:30"])

    assert "--replace 1:00-1:30 HOURS" in message
    assert get_week(client) == f"{MONDAY}; tue 09:00-13:00; tue 13:30-17:00"


@pytest.mark.parametrize(
    ("row", "cause"),
    [
        ("9-17,30 min", "Write a range"),
        ("9-17,12:00-12:20", "quarter of an hour"),
        ("9-17,22:00-02:00", "in the daytime"),
        ("9:00 AM-5:00 PM,01:00-02:00", "Add am or pm"),
        ("4:00 PM-11:00 PM,8:00-8:30", "Add am or pm"),
        ("4:00 PM-11:00 PM,08:00-08:30", "Add am or pm"),
        ("18-24,11:30-12:15", "Add am or pm"),
        ("18-23,10:00-10:15", "Add am or pm"),
        ("9-17,12-13; Mon 15-16", "must be one range"),
        ("22:00-06:00,12-13", "A night shift cannot have a break"),
    ],
)
def test_a_break_that_cannot_be_placed_is_a_bad_row(client, row, cause):
    options = ["--availability-column", "Mon", *LUNCH]

    message = import_table(f"Mon,Lunch / {row}", options=options, code=1)

    assert cause in message
    assert ALWAYS_WORKS in message
    assert get_week(client) is None


@pytest.mark.parametrize(
    ("row", "week"),
    [
        ("02:00-10:00,05:00-05:30", "mon 02:00-05:00; mon 05:30-10:00"),
        ("18-22,10:00-10:15", "mon 18:00-22:00"),
        ("14-23,12-13", "mon 14:00-23:00"),
        ("14-23,10:00 AM-10:15 AM", "mon 14:00-23:00"),
        ("7-11 and 16-23,8:00-8:30", "mon 07:00-08:00; mon 08:30-11:00; mon 16:00-23:00"),
        ("7-22,8:00-8:30", "mon 07:00-08:00; mon 08:30-22:00"),
        ("off,01:00-02:00", ""),
        ("9-17,closed;", "mon 09:00-17:00"),
    ],
)
def test_a_break_may_be_early_or_miss_the_shift(client, row, week):
    import_table(f"Mon,Lunch / {row}", options=["--availability-column", "Mon", *LUNCH])

    assert get_week(client) == week


def test_a_break_that_fits_one_day_and_another_only_twelve_hours_later_needs_am(client):
    table = "Mon,Tue,Break / 7-15,16:00-23:00,8:00-8:30"
    options = ["--break-column", "Break"]

    assert "misses the shift Tue 16:00-23:00" in import_table(table, options=options, code=1)
    assert get_week(client) is None

    import_table(f"{table}am", options=options)

    assert get_week(client) == "mon 07:00-08:00; mon 08:30-15:00; tue 16:00-23:00"


@pytest.mark.parametrize(
    ("row", "week"),
    [
        ("08:00-16:00,14:00-22:00,09:30-09:45", "mon 08:00-09:30; mon 09:45-16:00; thu 14:00-22:00"),
        ("8-16,14-22,9:30am-9:45am", "mon 08:00-09:30; mon 09:45-16:00; thu 14:00-22:00"),
        ("09:00-17:00,16:00-24:00,11:30-12:30", "mon 09:00-11:30; mon 12:30-17:00; thu 16:00-24:00"),
    ],
)
def test_a_clear_morning_break_may_miss_a_late_shift(client, row, week):
    import_table(f"Mon,Thu,Break / {row}", options=["--break-column", "Break"])

    assert get_week(client) == week


def test_a_lunch_shift_stays_free_beside_a_real_break(client):
    table = "Day,Lunch service,Dinner service,Break / Mon,11-14,17-22,19:00-19:30"

    import_table(table, options=get_offered_options(import_table(table)))

    assert get_week(client) == "mon 11:00-14:00; mon 17:00-19:00; mon 19:30-22:00"


def test_a_column_that_only_looks_like_a_break_has_its_own_offer():
    message = import_table("Day,Start,End,Lunch,On call / Mon,9:00,17:00,12-13,14-16", code=1)

    offers = re.findall(r"^  (--break-column .*?) +for ", message, re.MULTILINE)
    assert offers == ["--break-column Lunch", "--break-column 'On call'"]


def test_a_break_on_the_24_hour_clock_may_miss_the_shift(client, tmp_path):
    rows = [["Name", "Email", "Mon", "Lunch"], ["Ida Holm", IDA, "14-23", "10:00-10:15"]]
    file = tmp_path / "roster.xlsx"
    file.write_bytes(build_workbook({"Roster": rows}))

    call("import_users", str(file), *LUNCH, "--24-hour")

    assert get_week(client) == "mon 14:00-23:00"


def test_each_column_of_breaks_is_subtracted(client):
    table = "Day,Start,End,Break,Lunch / Mon,9:00,17:00,10:00-10:15,12-13"

    message = import_table(table, code=1)
    import_table(table, options=get_offered_options(message))

    assert message.count("If these times are breaks") == 1
    assert get_week(client) == "mon 09:00-10:00; mon 10:15-12:00; mon 13:00-17:00"


@pytest.mark.parametrize(
    ("table", "week"),
    [
        ("Day,Lunch,Dinner / Mon,11-14,17-22 / Tue,11-14,", "mon 11:00-14:00; mon 17:00-22:00; tue 11:00-14:00"),
        ("Day,Before lunch,After lunch / Mon,9-12,13-17", MONDAY),
        ("Day,Hours without breaks / Mon,9-17", "mon 09:00-17:00"),
        ("Day,Hours minus lunch / Mon,9-17", "mon 09:00-17:00"),
        ("Day,Hours (no unpaid break) / Mon,9-17", "mon 09:00-17:00"),
        ("Day,Spring break availability / Mon,9-17", "mon 09:00-17:00"),
        ("Day,Lunch service,Dinner service / Mon,11-14,17-22", "mon 11:00-14:00; mon 17:00-22:00"),
        ("Day,Lunch shift / Mon,11-14", "mon 11:00-14:00"),
        ("Day,Lunch,Lunch end,Dinner,Dinner end / Mon,11:00,14:00,17:00,22:00", "mon 11:00-14:00; mon 17:00-22:00"),
        ("Day,Start,Break,Resume,End / Mon,9:00,12:00,13:00,17:00", MONDAY),
        ("Day,Arrival,Break,Resume,Departure / Mon,9:00,12:00,13:00,17:00", MONDAY),
        ("Day,Clock in,Lunch out,Lunch in,Clock out / Mon,9:00,12:00,13:00,17:00", MONDAY),
        ("Mon lunch,Mon dinner,Tue lunch,Tue dinner / 11-14,17-22,,", "mon 11:00-14:00; mon 17:00-22:00"),
    ],
)
def test_a_column_that_is_only_named_like_a_break_is_offered_as_hours(client, table, week):
    headers = table.partition(" / ")[0].replace(",", ", ")

    message = import_table(table, code=int("Start" in headers))  # only listed headers stop the first run
    [line] = [line for line in message.splitlines() if line.endswith(f" for {headers}")]
    import_table(table, options=get_offered_options(line))

    assert get_week(client) == week


@pytest.mark.parametrize(
    "table",
    [
        "Day,Arrival,Departure,Pause / Mon,09:00,17:00,00:30",
        "Day,Arrival,Departure,Break,Lunch / Mon,09:00,17:00,00:15,00:30",
        "Day,Shift,Break,Lunch / Mon,9-17,10:00,12:00",
        "Day,Time in,Time out,Lunch,Total / Mon,09:00,17:00,02:00,06:00",
    ],
)
def test_the_length_or_the_start_of_a_break_is_left_out_of_the_first_offer(client, table):
    import_table(table, options=get_offered_options(import_table(table, code=int("Time in" in table))))

    assert get_week(client) == "mon 09:00-17:00"


@pytest.mark.parametrize(
    "table",
    [
        "Day,Start,End,Lunch / Mon,9:00,17:00,12-13 / Tue,14:00,18:00,12-13",
        "Day,Start,End,Lunch / Mon,14:00,18:00,12-13",
        "Day,Start,End,Lunch / Mon,9:00,17:00,12:00 / Tue,14:00,18:00,",
        "Day,Start,End,Lunch,Total / Mon,09:00,17:00,01:00,07:00",
        "Day,Start,End,Total,Lunch / Mon,14:00,22:00,7:00,1:00",
        "Day,Arrival,Departure,Lunch,Total / Mon,09:00,17:00,01:00,07:00",
        "Day,Start,Break,Lunch,End / Mon,9:00,10:30,12:30,17:00",
        "Day,Break,Lunch,Start,End / Mon,00:15,00:30,09:00,17:00",
        "Day,Start,End,Lunch,Back / Mon,9:00,17:00,12:00,13:00 / Tue,14:00,18:00,12:00,13:00",
        "Day,Arrival,Departure,Break,Lunch / Mon,09:00,17:00,00:15,00:30",
    ],
)
def test_a_real_break_is_never_offered_as_hours(client, table):
    message = import_table(table, code=int("Start" in table))

    assert "--availability-column Day" in message
    assert "--availability-column Lunch" not in message


@pytest.mark.parametrize(
    ("table", "cause"),
    [
        ("Day,Start,Break,Resume,End / Mon,9:00,12:00,13:00,17:00 / Fri,9:00,,,13:00", "needs a start and an end"),
        ("Day,Lunch,Dinner / Mon,11-14,17-22 / Tue,11-14, / Sat,11-17,16-22", "overlap"),
    ],
)
def test_one_bad_row_does_not_hide_the_offer_of_all_columns(client, table, cause):
    headers = table.partition(" / ")[0].replace(",", ", ")

    message = import_table(table, code=int("Start" in headers))
    [line] = [line for line in message.splitlines() if line.endswith(f" for {headers}")]

    assert cause in import_table(table, options=get_offered_options(line), code=1)


def test_a_column_cannot_be_both_hours_and_a_break(client):
    options = ["--availability-column", "Day", "--availability-column", "Lunch", *LUNCH]

    assert "not both" in import_table("Day,Lunch,Dinner / Mon,11-14,17-22", options=options, code=1)
    assert get_week(client) is None


def test_a_lunch_between_two_shifts_is_first_offered_as_a_break(client):
    table = "Day,Morning,Lunch,Afternoon / Mon,9-12,12-13,13-17"

    import_table(table, options=get_offered_options(import_table(table)))

    assert get_week(client) == MONDAY


@pytest.mark.parametrize("table", ["Mon,Room / 13-17,10-12", "Mon,Sat,Role / 9-17,10-12,Nurse"])
def test_other_ranges_are_not_offered_as_a_break(client, table):
    assert "--break-column" not in import_table(table, code=1)


def test_the_option_is_named_if_no_column_looks_like_hours(client):
    assert "--availability-column" in import_table("Horário / Seg a Sex 9h às 12h")


def test_a_column_for_each_person_is_rejected_with_the_remedy(client):
    lines = "Name,Ida Holm,Bo Berg", "Email,ida@example.org,bo@example.org", "Monday,9-17,9-12"

    assert "Transpose it" in import_lines(*lines, code=1)


def test_a_shift_within_opening_hours_can_be_chosen(client):
    import_table("Day,Store hours,Shift / Mon,8-20,9-17", options=["--availability-column", "Shift"])

    assert get_week(client) == "mon 09:00-17:00"


def test_lunch_is_not_offered_as_the_shift_of_ticked_days(client):
    message = import_table("Mon,Tue,Wed,Lunch / 9-17,x,x,12-13", code=1)

    assert get_offered_options(message) == [*LUNCH, "--availability-column", "Mon"]


def test_a_column_of_only_ambiguous_breaks_is_offered(client):
    message = import_table("Day,Start,End,Lunch / Mon,9:00,17:00,1-2", code=1)

    import_table(
        "Day,Start,End,Lunch / Mon,9:00,17:00,1-2", options=[*get_offered_options(message), "--replace", "1-2", "12-13"]
    )

    assert get_week(client) == MONDAY


@pytest.mark.parametrize(
    "table",
    [
        "Days,Start,End,Lunch start,Lunch end / Mon,9:00,17:00,12:00,13:00",
        "Days,Start,End,Lunch start,Lunch end / Mon,9:00,17:00,12:00,13:00 / Tue,9:00,12:00,12:00,13:00",
        "Days,Start,Lunch start,Lunch end,End / Mon,9:00,1:00,1:30,17:00",
        "Days,Begin,Finish,Lunch start,Lunch end / Mon,9:00,17:00,12:00,13:00 / Tue,14:00,18:00,12:00,13:00",
        "Mon start,Mon end,Mon lunch start,Mon lunch end / 9:00,17:00,12:00,13:00",
        "Start,End,Lunch start,Lunch end,Mon,Tue / 9:00,17:00,12:00,13:00,x,",
        "Availability,Lunch start,Lunch end / Mon 9-17,12:00,13:00",
    ],
)
def test_start_and_end_of_a_break_are_named_as_not_subtracted_and_never_offered(client, table):
    stdin = "Name,Email,{}\n".format(table.replace(" / ", "\nIda,ida@example.org,"))
    first = call("import_users", "-", "--dry-run", stdin=stdin).err
    second = call("import_users", "-", *get_offered_options(first), stdin=stdin).err

    assert not [line for line in first.lower().splitlines() if "--availability-column" in line and "lunch" in line]
    assert get_week(client).startswith("mon 09:00-17:00")
    for message in (first, second):
        assert re.search("not subtracted.*[Ll]unch start, .*[Ll]unch end", message)
        assert ALWAYS_WORKS in message


@pytest.mark.parametrize("label", ["Lunch hour", "Coffee break", "Dinner break", "Shift break", "Lunch (no pay)"])
def test_break_is_recognized_among_other_words(label):
    message = import_table(f"Days,Start,End,{label} start,{label} end / Mon,9:00,17:00,12:00,13:00", code=1)

    assert not [line for line in message.splitlines() if "--availability-column" in line and label in line]
    assert f"not subtracted: {label} start, {label} end." in message


@pytest.mark.parametrize("table", ["Days,Lunch start,Lunch end / Mon,12:00,13:00", "Day,Lunch / Mon,11-14"])
def test_lunch_alone_is_not_offered_as_hours(table):
    message = import_table(table)

    assert get_offered_options(message) == []
    assert ALWAYS_WORKS in message


@pytest.mark.parametrize(
    "table",
    [
        "Mon,Mon lunch,Tue,Tue lunch / 9-17,12-13,9-17,13-14",
        "Montag,Pause Montag,Dienstag,Pause Dienstag / 9-17,12-13,9-17,13-14",
        "Mo,Di,Mi,Do,Fr,Mo Pause,Di Pause / 9-17,9-17,,,,12-13,13-14",
        "Days,Start,End,Lunch (Mon),Lunch (Tue-Fri) / Mon-Tue,9:00,17:00,12-13,13-14",
        "Start,End,Mon,Tue,Mon lunch,Tue lunch / 9:00,17:00,x,x,12-13,13-14",
    ],
)
def test_break_applies_to_the_days_in_its_header(client, table):
    breaks = [f"--break-column={header}" for header in table.split(" / ")[0].split(",") if " " in header]

    import_table(table, options=["--availability-column=3", *breaks])

    assert get_week(client) == f"{MONDAY}; tue 09:00-13:00; tue 14:00-17:00"


def test_breaks_of_single_days_are_offered_as_breaks():
    message = import_table("Mon,Mon lunch,Tue,Tue lunch / 9-17,12-13,9-12,13-14", code=1)

    assert re.findall(r"^  (--\S+ .*?) +for ", message, re.MULTILINE) == [
        "--availability-column Mon",
        "--break-column 'Mon lunch' --break-column 'Tue lunch'",
    ]


def test_night_on_another_day_does_not_prevent_a_break(client):
    import_table("Mon,Mon lunch,Fri / 9-17,12-13,22-6", options=["--break-column", "Mon lunch"])

    assert get_week(client) == f"{MONDAY}; fri 22:00-24:00; sat 00:00-06:00"


@pytest.mark.parametrize(
    ("table", "columns"),
    [
        ("Mon,Lunch,Tue,Lunch / 9-17,12-13,9-17,13-14", "46"),
        ("Days,Start,End,Pause Mo-Do / Mon-Fri,9,17,12-13", "6"),
        ("Mon,Fri,Lunch except Fri / 9-17,9-17,12-13", "5"),
        ("Day 1,Hours 1,Break 1,Day 2,Hours 2,Break 2 / Mon,9-17,12-13,Tue,9-17,13-14", "58"),
    ],
)
def test_break_whose_days_are_in_doubt_stops_the_import(client, table, columns):
    options = ["--availability-column=3", *(f"--break-column={number}" for number in columns)]

    assert "may be for only some days" in import_table(table, options=options, code=1)
    assert get_week(client) is None
