"""The hours that a table gives for a person are stored, or an error names the cause."""

import json

import pytest

from tests.support.system.commands import call
from tests.support.users.imports import IDA, get_week, import_lines, import_table
from user_service.contrib.bulk.services import BATCH_SIZE

MORNING = "mon 09:00-12:00"
SPLIT_DAY = "mon 09:00-12:00; mon 14:00-17:00"
TWO_MORNINGS = "mon 09:00-12:00; tue 09:00-12:00"


@pytest.mark.parametrize(
    ("table", "expected"),
    [
        ('Monday,Tue / "9am-12pm, 2pm-5pm",OFF', SPLIT_DAY),
        ("Mon,Tue,Wed,Thu / 9-12,,-,n/a", MORNING),
        ('Mon,Tue / "9-12\n14-17",', SPLIT_DAY),
        ("Mon-Tue,Weekend / 9-12,closed", TWO_MORNINGS),
        ("Montag,Dienstag / 9-12 Uhr,9-12 Uhr", TWO_MORNINGS),
        ("Mon start,Mon end,Tue start,Tue end / 9:00,12:00,,", MORNING),
        ("Mon end,Mon start / 12:00,9:00", MORNING),
        ("Mon,Tue,Wed / 9-12,9-12,", TWO_MORNINGS),
        ("Mon,Tue / 9-12, / 14-17,", SPLIT_DAY),
        ("Mo,Di,Mi,Do,Fr / 9-12,9-12,,,", TWO_MORNINGS),
        ("M,T,W,T,F,S,S / 9-12,9-12,,,,,", TWO_MORNINGS),
        ("S,M,T,W,T,F,S / ,9-12,9-12,,,,", TWO_MORNINGS),
        (",Day,From,To / ,Mon,9:00,12:00", MORNING),
        ("Day,From,To,,Time zone / Mon,9:00,12:00,,UTC", MORNING),
        ("Day,Time in,Time out / Mon,9:00,12:00", MORNING),
        ("Day,From,To / Monday,9:00,12:00 / Mon,2 PM,5 PM", SPLIT_DAY),
        ("Day,From,To / Monday,9,12 / Tuesday,OFF, / Wednesday,,", MORNING),
        ('Working days,Start,End / "Mon, Tue",09:00:00,12:00:00', TWO_MORNINGS),
        ("Hours / Mon 9-12 /  / Monday 09:00-12:00 / Tue 9-12 / Wed off", TWO_MORNINGS),
        ("Timestamp,Availability / 1/7/2030 9:00:00,Tue 9-12 / 1/7/2030 9:05:00,Mon 9-12 / 1/7/2030 9:06:00,", MORNING),
    ],
)
def test_usual_layouts_are_read(client, table, expected):
    import_table("Hours / Sun 9-12")

    assert "warning" not in import_table(table)
    assert get_week(client) == expected


@pytest.mark.parametrize(
    ("table", "message"),
    [
        ("Availability / Mon 1-5", "could be before or after noon"),
        ("Availability / Mon 9:10-12", "quarter of an hour"),
        ("Schedule / Di 9-12", "'Di' is no day"),
        ("Schedule / Mon 0900-1700", "Cannot read"),
        ("Mon,Tue / 9-12,maybe", "--replace maybe HOURS"),
        ("Mon,Tue / 12-Sep,9-12", "Cannot read 'Mon 12-Sep'"),
        ("Availability / #N/A", "'Availability' has the error #N/A"),
        ("Mon,Tue,Wed / 9-12, 14-17,9-12,", "Put quotes"),
        ("Day,From,To / Mon,9,12 / 2030-01-08,9,12", "'2030-01-08' is a date"),
        ("Day,From,To / Mon,9,12 / Tue,9,", "needs a start and an end"),
        ("Day,From,To / Mon,9,12 / ,14,17", "has no day"),
        ("Day,From,To / Mon,9,12 / Mon,10,14", "contradicts"),
        ("Day,From,To / Mon-Fri,9,17 / Fri,9,13", "contradicts"),
        ("Day,From,To / Mon,9,12 / Mon,off,", "contradicts"),
        ("Hours / Mon 9-12; Tue off / Tue 9-12", "contradicts"),
        ("TZ,Hours / Asia/Tokyo,Mon 9-12 / Europe/Berlin,Tue 9-12", "contradicts"),
        ("Timestamp,Availability / 1,Mon 9-12 / 2,Mon 1-5", "could be before or after noon"),
    ],
)
def test_person_with_a_bad_row_gets_no_part_of_a_week(client, table, message):
    assert message in import_table(table, code=1)
    assert get_week(client) is None


@pytest.mark.parametrize("person", [",", "Ida Holm,", "Ida Holm,ida@"])
def test_shift_without_an_email_keeps_back_only_the_person_above_it(client, person):
    rows = "IDA,Mon,9,12", f"{person},Tue,9,12", "Bo,bo@example.org,Mon,9,12", "Cy,,Mon,9,12"

    err = import_lines("Name,Email,Day,From,To", *rows, code=1)

    assert f"line 2: {IDA} is not imported, because line 3 is bad." in err
    assert (get_week(client), get_week(client, "bo@example.org")) == (None, MORNING)


def test_first_column_of_time_stamps_marks_a_form_in_any_language(client):
    import_lines("Aikaleima,Name,Email,Intervals", "7.1.2030 9:00:00,IDA,Tue 1-5", code=1)
    import_lines("Aikaleima,Name,Email,Intervals", "7.1.2030 9:00:00,IDA,Tue 9-12", "7.1.2030 9:05:00,IDA,Mon 9-12")

    assert get_week(client) == MORNING


@pytest.mark.parametrize(("header", "second_time"), [("Last updated", "9:05"), ("Exported", "9:00")])
def test_other_times_in_the_first_column_mark_no_form(client, header, second_time):
    rows = "1/7/2030 9:00,IDA,Mon 9-12", f"1/7/2030 {second_time},IDA,Tue 9-12"

    import_lines(f"{header},Name,Email,Hours", *rows, options=["--availability-column", "Hours"])

    assert get_week(client) == TWO_MORNINGS


def test_row_of_counts_costs_nobody(client):
    err = import_lines("Name,Email,Mon,Tue start,Tue end", "IDA,9-12,9:00,12:00", ",,1,1,1")

    assert "line 3: warning: '1' is skipped" in err
    assert get_week(client) == TWO_MORNINGS


def test_row_without_a_name_and_an_email_is_skipped_in_a_list_without_hours():
    assert "line 3: warning: " in import_lines("Name,Email,Team,Size", "IDA,Sales,1", ",,Total,1")


@pytest.mark.parametrize(
    "lines",
    [
        ("Name,Email,Day,From,To", "IDA,Mon,9,12", ",,Tue,9,12", ",,Wed,off,"),
        ("Name,Email,Availability", "IDA,Mon 9-12", "", ",,Tue 9-12"),
    ],
)
def test_hours_without_a_person_are_bad_unless_they_are_filled_down(client, lines):
    assert "pass --fill-down" in import_lines(*lines, code=1)
    assert get_week(client) is None

    import_lines(*lines, options=["--fill-down"])
    assert get_week(client) == TWO_MORNINGS


def test_hours_are_not_filled_down_past_a_heading(client):
    lines = "Name,Email,Day,From,To", "IDA,Mon,9,12", "", "Open shifts", ",,Tue,9,12"

    assert "line 5: email: " in import_lines(*lines, options=["--fill-down"], code=1)
    assert get_week(client) in (None, MORNING)


def test_rows_add_up_across_batches_and_a_new_file_replaces_the_week(client):
    others = [f"User {number},user{number}@example.org,Fri 9-12" for number in range(BATCH_SIZE)]
    rows = [f"Ida,{IDA},Mon 9-12", *others, f"Ida,new@example.org; {IDA.upper()},Tue 9-12"]
    file = "\n".join(["Name,Email,Hours", *rows])

    assert call("import_users", "-", stdin=file).out == "created 1001, updated 0, unchanged 0, bad 0\n"
    assert call("import_users", "-", stdin=file).out == "created 0, updated 0, unchanged 1001, bad 0\n"
    assert get_week(client) == TWO_MORNINGS

    import_table("Hours / Mon 9-12")
    assert get_week(client) == MORNING


@pytest.mark.parametrize("cells", ["Mon,Tue / ,", "Hours / ", "Day,From,To / ,,"])
def test_row_without_any_hours_keeps_the_week(client, cells):
    import_table("Hours / Mon 9-12")
    header, row = cells.split(" / ")
    other = {"Mon,Tue": "9-12,", "Hours": "Mon 9-12", "Day,From,To": "Mon,9,12"}[header]

    import_lines(f"Name,Email,{header}", f"IDA,{row}", f"Bo,bo@example.org,{other}")

    assert get_week(client) == MORNING


def test_row_of_another_person_adds_no_hours(client):
    err = import_lines("Name,Email,Intervals", f"Ida,{IDA},Mon 9-12", f"Ole,{IDA},Tue 9-12", code=1)

    assert ("another name" in err, get_week(client)) == (True, MORNING)


@pytest.mark.parametrize(
    ("row", "message"),
    [(f"Ida Holms,{IDA},Wed,9,12", "another name"), ('Bo,bo@example.org,"Wed,9,12', "Line 3 has unbalanced quotes")],
)
def test_bad_row_that_may_hide_shifts_keeps_the_stored_week(client, row, message):
    import_table("Hours / Mon 9-12")

    err = import_lines("Name,Email,Day,From,To", "IDA,Tue,9,12", row, "IDA,Thu,9,12", code=1)

    assert (message in err, get_week(client)) == (True, MORNING)


@pytest.mark.parametrize("separator", ",;")
@pytest.mark.parametrize(
    "rest",
    [
        *(" Wed off,,", " 13-17,,", " 1-5,0123,", " Tue, Wed 13-17,,", " except Wednesdays,,", " Di 13-17,,"),
        " Thurs (online) 13-17,,",
        # Rows that omit their empty cells are no wider than the header.
        *(" Wed off", " 13-17", ", 13-17", " 1-5,0123", " Tue, Wed 13-17", " 13-17, Fri 9-12"),
        " Wednesday through Saturday: 10:00 a.m. through 12:00 p.m. and Sun 9-12",
    ],
)
def test_week_that_is_cut_at_the_separator_is_not_imported(client, separator, rest):
    file = f"Name,Email,Availability,Phone,Room\nIda Holm,{IDA},Mon 9-12,{rest}"

    assert "quotes" in import_lines(file.replace(",", separator), code=1)
    assert get_week(client) is None


def test_hours_after_the_week_are_accepted_if_its_column_is_chosen_and_the_row_fits(client):
    rows = "IDA,Mon 9-12,12-13", "Bo,bo@example.org,Mon 9-12, 13-17,", "Cy,cy@example.org,Mon 9-12,"
    lines = "Name,Email,Availability,Lunch", *rows

    assert "line 2: '12-13' follows the week" in import_lines(*lines, code=1)
    assert (get_week(client), get_week(client, "cy@example.org")) == (None, MORNING)

    assert "line 3: '13-17' follows" in import_lines(*lines, options=["--availability-column", "3"], code=1)
    assert (get_week(client), get_week(client, "bo@example.org")) == (MORNING, None)


@pytest.mark.parametrize("end", ["", ","])
@pytest.mark.parametrize(
    "cell",
    [
        *("+49 30 1234-56", "+46 8 10-12", "555-0123", "1234-56"),
        *("2030-01-08", "08.01.2030", "1/8/2030 9:00 AM", "2030-01-08T10:00:00-05:00", "10:00"),
        *("Tuesday", "Sun", "Room 10-12", "none", "de", ""),
    ],
)
def test_other_cell_after_the_week_is_no_error(client, cell, end):
    import_table(f'Intervals,Room{end} / "Mon 9-12, 14-17",{cell}{end}')

    assert get_week(client) == SPLIT_DAY


@pytest.mark.parametrize("cells", ["555-0123,10-12", "+49 30 1234-56,", "(030) 1234-0,", "Sales,"])
def test_separator_at_the_end_of_a_row_is_no_error(client, cells):
    import_table(f"Intervals,Phone,Room / Mon 9-12,{cells},")

    assert get_week(client) == MORNING


def test_last_column_without_a_header_is_told_to_get_one():
    err = import_table("Monday,,Sunday, / 9,12,13,17", code=1)

    assert "line 2: Column 6 has no header. Add one, move '17' into its column, or put quotes" in err


@pytest.mark.parametrize("end", ["", ","])
def test_week_that_spills_into_a_last_column_without_a_header_is_told_to_use_quotes(end):
    assert "put quotes around" in import_table(f"Intervals, / Mon 9-12, 13-17{end}", code=1).lower()


@pytest.mark.parametrize("options", [[], ["--dry-run"]])
def test_sample_has_the_time_zone_and_the_whole_week(options):
    err = import_table("TZ,Day,From,To / Asia/Tokyo,Mon,9,12 / ,Tue,9,12 / ,Sat,10,11", options=options)

    assert f"Read from line 2: Ida Holm <{IDA}>, Asia/Tokyo, Mon-Tue 09:00-12:00; Sat 10:00-11:00\n" in err


@pytest.mark.parametrize(("options", "verb"), [([], "Changed"), (["--dry-run"], "Would change")])
def test_summary_names_the_first_users_whose_week_changes(options, verb):
    def build_file(week):
        rows = (f"User,user{number}@example.org,{week}" for number in range(22))
        return "\n".join(["Name,Email,Hours", "Same,same@example.org,Mon 9-12", *rows])

    import_lines(build_file("Mon 9-12"))

    summary = json.loads(call("import_users", "-", "--json", "--dry-run", stdin=build_file("Tue 9-12")).out)
    err = import_lines(build_file("Tue 9-12"), options=options)

    listed = [f"{verb} the week of user{n}@example.org: Mon 09:00-12:00 → Tue 09:00-12:00" for n in range(20)]
    assert err.splitlines()[-21:] == ["Changes to known users: week (22).", *listed]
    first = {"email": "user0@example.org", "old": "Mon 09:00-12:00", "new": "Tue 09:00-12:00"}
    assert summary["week_changes"][0] == first
