"""Tables with a column for a break, such as lunch."""

import pytest

from tests.support.users.imports import get_offered_options, get_week, import_lines, import_table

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
        ("9-17,22:00-02:00", "is at night"),
        ("9:00 AM-5:00 PM,01:00-02:00", "is at night"),
        ("9-17,12-13; Mon 15-16", "must be one range"),
        ("22:00-06:00,12-13", "A night shift cannot have a break"),
    ],
)
def test_a_break_that_cannot_be_placed_is_a_bad_row(client, row, cause):
    options = ["--availability-column", "Mon", *LUNCH]

    assert cause in import_table(f"Mon,Lunch / {row}", options=options, code=1)
    assert get_week(client) is None


@pytest.mark.parametrize(
    ("row", "week"),
    [
        ("02:00-10:00,05:00-05:30", "mon 02:00-05:00; mon 05:30-10:00"),
        ("18-23,10:00-10:15", "mon 18:00-23:00"),
        ("off,01:00-02:00", ""),
        ("9-17,closed;", "mon 09:00-17:00"),
    ],
)
def test_a_break_may_be_early_or_miss_the_shift(client, row, week):
    import_table(f"Mon,Lunch / {row}", options=["--availability-column", "Mon", *LUNCH])

    assert get_week(client) == week


def test_each_column_of_breaks_is_subtracted(client):
    table = "Day,Start,End,Break,Lunch / Mon,9:00,17:00,10:00-10:15,12-13"

    message = import_table(table, code=1)
    import_table(table, options=["--availability-column", "Day", "--break-column", "Break", *LUNCH])

    assert "--break-column Break" in message
    assert "--break-column Lunch" in message
    assert get_week(client) == "mon 09:00-10:00; mon 10:15-12:00; mon 13:00-17:00"


@pytest.mark.parametrize(
    ("table", "week"),
    [
        ("Day,Lunch,Dinner / Mon,11-14,17-22 / Tue,11-14,", "mon 11:00-14:00; mon 17:00-22:00; tue 11:00-14:00"),
        ("Day,Lunch / Mon,11-14", "mon 11:00-14:00"),
        ("Day,Lunch,Lunch end,Dinner,Dinner end / Mon,11:00,14:00,17:00,22:00", "mon 11:00-14:00; mon 17:00-22:00"),
        ("Day,Start,Break,Resume,End / Mon,9:00,12:00,13:00,17:00", MONDAY),
        ("Day,Arrival,Break,Resume,Departure / Mon,9:00,12:00,13:00,17:00", MONDAY),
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
