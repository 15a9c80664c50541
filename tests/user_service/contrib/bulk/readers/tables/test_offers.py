"""One message names all options that a table needs, also those for its sheet, its encoding and its unclear cells."""

import re
import shlex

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

MEANINGS = {"8-12 / 2-6": "8-12, 14-18", "1-6": "13-18", "frei": "off", "Frei": "off", "PST": "America/Los_Angeles"}


def get_replacements(message):
    cells = [shlex.split(line)[1] for line in re.findall(r"^  --replace .*", message, re.MULTILINE)]
    return [word for cell in cells for word in ("--replace", cell, MEANINGS[cell])]


def test_message_that_asks_for_a_sheet_names_the_options_of_each(client, tmp_path):
    staff = [["Name", "Email", "Working days", "Hours"], ["Ida Holm", IDA, "Mon", "1-6"]]
    leavers = [["Name", "Email", "Team", "Tue"], ["Bo Berg", "bo@example.org", "Sales", "9-12"]]
    file = tmp_path / "staff.xlsx"
    file.write_bytes(build_workbook({"Staff": staff, "Leavers": leavers}))

    _, for_staff, for_leavers = call("import_users", str(file)).err.split("\nWith --sheet ")
    options = ["--sheet", "Staff", *get_offered_options(for_staff), *get_replacements(for_staff)]

    assert get_offered_options(for_leavers) == ["--availability-column", "Tue"]
    assert call("import_users", str(file), *options).code == 0
    assert get_week(client) == "mon 13:00-18:00"


@pytest.mark.parametrize("rows_above", [0, 200])
def test_message_that_asks_for_an_encoding_names_the_columns(client, tmp_path, rows_above):
    others = [f"Bo;bo{number}@example.org;Lager;8-12;frei" for number in range(rows_above)]
    file = tmp_path / "staff.csv"
    file.write_bytes("\n".join(["Name;E-Mail;Ort;Montag;Dienstag", *others, f"Jörg;{IDA};;8-12;frei"]).encode("cp1252"))

    err = call("import_users", str(file)).err
    options = ["--encoding", "windows-1252", *get_offered_options(err), *get_replacements(err)]

    assert "With --encoding windows-1252:" in err
    assert call("import_users", str(file), *options).code == 0
    assert get_week(client) == "mon 08:00-12:00"


@pytest.mark.parametrize(
    ("headers", "code"),
    [
        ("Name,Email,TZ,Mon,Tue,Wed,Thu", 1),
        ("Name,Email,TZ,Mon,Tue,Wed,Thu,Notes", 1),
        ("Name,Email,Which time zone?,Mon shift,Tue shift,Wed shift,Thu shift", 0),
    ],
)
def test_first_message_names_every_unclear_cell(client, headers, code):
    lines = headers, "IDA,PST,8-12 / 2-6,frei,1-6,9-1", ",,,,,,Total"

    err = import_lines(*lines, code=code)
    assert not get_week(client)
    err = import_lines(*lines, options=[*get_offered_options(err), *get_replacements(err)])

    assert ("America/Los_Angeles" in err, "--replace" in err) == (True, False)
    assert get_week(client) == "mon 08:00-12:00; mon 14:00-18:00; wed 13:00-18:00; thu 09:00-13:00"


def test_replacement_changes_only_whole_cells_of_hours(client):
    lines = "First name,Last name,Email,Mon,Tue,Wed", f"Ida,Frei,{IDA},Frei,11-6,1-6"

    import_lines(*lines, options=["--replace", "Frei", "off", "--replace", "1-6", "13-18"])

    assert client.get(f"/users/{IDA}").json()["name"] == "Ida Frei"
    assert get_week(client) == "tue 11:00-18:00; wed 13:00-18:00"


@pytest.mark.parametrize(
    "table",
    [
        "Thursday,Friday,Satuday / 9-12,9-12,9-12",
        "Mondy,Tuesday,Wednesday / 9-12,9-12,9-12",
        "Tue,Wed,Thrus / 9-12,9-12,9-12",
        "Friday start,Friday end,Satuday start,Satuday end / 9:00,12:00,9:00,12:00",
    ],
)
def test_misspelled_day_at_the_edge_is_not_left_out(client, table):
    err = import_table(table, code=1)

    assert ("would be lost" in err, get_offered_options(err)) == (True, [])
    assert "would be lost" in import_table(table, options=["--availability-column", "4"], code=1)
    assert get_week(client) is None


@pytest.mark.parametrize(
    ("table", "encoding"),
    [
        ("Availability / Mon 9-12", "cp1252"),
        ("Availability / mardi au vendredi 19h-21h", "cp1252"),
        ("Availability / mardi au vendredi 19h-21h", "utf-8"),
        ("Thursday,Friday,Satuday / 9-12,9-12,9-12", "utf-8"),
    ],
)
def test_message_with_options_names_the_time_zone_until_it_is_passed(tmp_path, table, encoding):
    header, cells = table.split(" / ")
    file = tmp_path / "club.csv"
    file.write_bytes(f"Name,Email,{header}\nChloé,{IDA},{cells}".encode(encoding))

    assert "pass --timezone." in call("import_users", str(file)).err
    assert "--timezone" not in call("import_users", str(file), "--timezone", "Europe/Paris").err


def test_import_that_needs_no_option_does_not_ask_for_a_time_zone(ann):
    assert "--timezone" not in import_lines("Name,Email,Availability", "Ann,ann@example.org,Mon 9-12")


def test_first_message_offers_to_replace_a_time_that_is_no_quarter_of_an_hour(client):
    table = "Día,Hora inicio,Hora fin / Lunes,10:15,11:10"

    err = import_table(table)
    assert re.findall("--replace .*", err) == ["--replace 11:10 TIME"]

    import_table(table, options=[*get_offered_options(err), "--replace", "11:10", "11:00"])
    assert get_week(client) == "mon 10:15-11:00"


@pytest.mark.parametrize("numbers", ["", "3", "34"])
def test_grid_with_times_in_its_headers_gets_the_layout_and_no_option(client, numbers):
    options = [f"--availability-column={number}" for number in numbers]
    table = 'When? [9am-12pm],When? [6pm-9pm] / "Monday, Wednesday",Monday'

    err = import_table(table, options=options, code=1 if numbers else 0)

    assert "times in the cells" in err
    assert ALWAYS_WORKS in err
    assert "--" not in err
    assert not get_week(client)


@pytest.mark.parametrize("options", [[], ["--email-column", "2", "--name-column", "2"]])
def test_table_with_a_column_for_each_person_gets_the_layout_and_no_option(options):
    lines = ",Ida Holm,Bo Berg", f"Email,{IDA},bo@example.org", "Monday,9-12,9-13", "Tuesday,9-12,-"

    err = import_lines(*lines, options=options, code=1)

    assert "a row for each person" in err
    assert ALWAYS_WORKS in err
    assert "--" not in err


def test_row_of_totals_with_a_name_is_invalid_and_costs_nobody(client):
    err = import_lines("Name,Email,Mon,Tue", "IDA,9-12,9-12", "Summe,,1,1", code=1)

    assert "Bad lines: 1." in err
    assert get_week(client) == "mon 09:00-12:00; tue 09:00-12:00"


def test_cell_with_a_whole_week_is_offered_an_example_with_days(client):
    message = import_table("Availability / Mon 2-6", code=1)

    assert "(WEEK: 'Mon-Fri 8-12; Sat 9-11'):\n  --replace 'Mon 2-6' WEEK" in message


def test_replacement_that_cannot_be_read_is_not_offered_for_another():
    message = import_table("Mon,Tue / 9-12,Late", options=["--replace", "Late", "2-6"], code=1)

    assert "'Tue 2-6' could be before or after noon" in message
    assert "--replace" not in message
