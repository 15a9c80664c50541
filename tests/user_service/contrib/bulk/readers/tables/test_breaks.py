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


@pytest.mark.parametrize("row", ["9-17,30 min", "9-17,22:00-02:00", "22:00-06:00,02:00-02:30"])
def test_a_break_that_cannot_be_placed_is_a_bad_row(client, row):
    options = ["--availability-column", "Mon", *LUNCH]

    assert "A break must be" in import_table(f"Mon,Lunch / {row}", options=options, code=1)
    assert get_week(client) is None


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
