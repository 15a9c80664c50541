"""Rosters whose weekdays are ticked, and whose rows each have one shift."""

from datetime import timedelta

import pytest

from tests.support.system.commands import call
from tests.support.users.imports import IDA, build_workbook, get_offered_options, get_week, import_lines, import_table

MON_AND_WED = "mon 09:00-17:00; wed 09:00-17:00"
SHIFT = ["--availability-column", "Shift"]


@pytest.mark.parametrize(
    ("table", "week"),
    [
        ("Shift start,Shift end,Mon,Tue,Wed,Hrs/wk / 9:00,17:00,X,,x,16", MON_AND_WED),
        ("Mon,Tue,Wed,From,To / ✓,-,✓,9am,5pm", MON_AND_WED),
        ("Hours,Mon,Tue,Wed / 9-17,Yes,No,Yes", MON_AND_WED),
        ("Working hours,M,T,W,T,F / 9-17,1,0,1,0,0", MON_AND_WED),
        ("Shift,Mon,Tue,Wed / 9-17,TRUE,FALSE,TRUE", MON_AND_WED),
        ("Shift,Mon,Tue,Wed / 9-17,yes,no,no / 9-17,no,no,yes", MON_AND_WED),
        ("Shift,Mon,Tue,Wed / 9-17,x,10-12,x", "mon 09:00-17:00; tue 10:00-12:00; wed 09:00-17:00"),
        ("Start,End,Sat,Sun / 22:00,06:00,,x", "mon 00:00-06:00; sun 22:00-24:00"),
    ],
)
def test_ticks_are_read_only_with_the_offered_option(client, table, week):
    message = import_table(table)

    assert get_week(client) == ""
    assert "marks days off" in message
    assert "--replace" not in message

    import_table(table, options=get_offered_options(message))

    assert get_week(client) == week


def test_option_for_the_days_alone_does_not_choose_a_shift(client):
    table = "Lunch,Mon,Tue,Wed / 12-13,x,,x"
    options = ["--availability-column", "Mon"]

    assert "name that column in --availability-column" in import_table(table, options=options, code=1)

    import_table(table, options=[*options, "--replace", "x", "9-17"])

    assert get_week(client) == MON_AND_WED


def test_x_beside_another_tick_is_not_guessed(client):
    table = "Shift,Mon,Tue,Wed / 9-17,✓,x,✓"

    assert "--replace x HOURS" in import_table(table)
    import_table(table, options=SHIFT, code=1)
    import_table(table, options=[*SHIFT, "--replace", "x", "off"])

    assert get_week(client) == MON_AND_WED


@pytest.mark.parametrize("days", ["Mon off,Tue off", "Mon AM,Mon PM"])
def test_ticks_for_days_off_or_parts_of_days_are_not_offered(client, days):
    assert get_offered_options(import_table(f"Shift,{days} / 9-17,x,")) == []


@pytest.mark.parametrize("shift", ["", "N/A"])
def test_ticks_without_a_shift_are_a_bad_row(client, shift):
    lines = "Name,Email,Shift,Mon,Tue", f"IDA,{shift},x,", "Bo Berg,bo@example.org,9-17,x,x", ",,,2,1"

    assert "Mon is ticked, but the row has no shift" in import_lines(*lines, options=SHIFT, code=1)
    assert (get_week(client), get_week(client, "bo@example.org")) == (None, "mon 09:00-17:00; tue 09:00-17:00")


def test_workbook_with_a_merged_tick_and_time_cells_needs_one_message(client, tmp_path):
    header = ["Name", "Email", "Start", "End", "Mon", "Tue"]
    row = ["Ida Holm", IDA, timedelta(hours=1), timedelta(hours=5), "x"]
    file = tmp_path / "roster.xlsx"
    file.write_bytes(build_workbook({"Roster": [header, row]}, merged=["E2:F2"]))

    message = call("import_users", str(file)).err
    call("import_users", str(file), *get_offered_options(message), "--24-hour")

    assert "--24-hour" in message
    assert get_week(client) == "mon 01:00-05:00; tue 01:00-05:00"


@pytest.mark.parametrize("options", [["--availability-column", "Start"], ["--availability-column=4", "--timezone=UTC"]])
def test_option_that_fits_layouts_with_different_days_stops_and_names_each(client, options):
    table = "Start,End,Mon,Tue,WFH day / 9:00,17:00,x,x,Friday"

    message = import_table(table, options=options, code=1)
    assert get_week(client) is None

    weeks = []
    for line in message.splitlines():
        if " for " in line and (offered := get_offered_options(line)):
            import_table(table, options=offered)
            weeks.append(get_week(client))
    assert weeks == ["mon 09:00-17:00; tue 09:00-17:00", "fri 09:00-17:00"]


@pytest.mark.parametrize(
    ("table", "options"),
    [
        ("Hours,Mon,Tue,Wed / 9-17,Office,Off,Office", "--availability-column Hours --replace Office x"),
        ("Start,End,Mon,Tue,Wed / 9,17,A,B,A", "--availability-column Start --replace A x --replace B no"),
        ("Mon,Tue,Wed / Early,,Early", "--replace Early 9-17"),
        ("Day,From,To / Lunedì,9,17 / Mercoledì,9,17", "--replace Lunedì Mon --replace Mercoledì Wed"),
    ],
)
def test_cells_are_replaced_before_the_layout_is_chosen(client, table, options):
    import_table(table, options=options.split())

    assert get_week(client) == MON_AND_WED


def test_merged_cell_is_replaced_before_it_fills_its_days(client, tmp_path):
    rows = [["Name", "Email", "Hours", "Mon", "Tue"], ["Ida Holm", IDA, "9-17", "Office"]]
    file = tmp_path / "roster.xlsx"
    file.write_bytes(build_workbook({"Roster": rows}, merged=["D2:E2"]))

    call("import_users", str(file), "--availability-column", "Hours", "--replace", "Office", "x")

    assert get_week(client) == "mon 09:00-17:00; tue 09:00-17:00"
