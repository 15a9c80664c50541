"""The hours that a file gives for a person are stored, or a message names their line."""

import json

import pytest

from tests.support.commands import call
from user_service.contrib.bulk.services import BATCH_SIZE

IDA = "ida@example.org"


def import_lines(*lines, code=0):
    """Return the messages about lines, which a dry run must print too."""
    messages = []
    for options in (["--dry-run"], []):
        result = call("import_users", "-", *options, stdin="\n".join(lines))
        assert result.code == code, result.err
        messages.append([line for line in result.err.splitlines() if line.startswith("line ")])
    assert messages[0] == messages[1]
    return messages[0]


def get_week(client):
    intervals = client.get(f"/users/{IDA}/availability").json()["intervals"]
    return [f"{item['day'][:3]} {item['start']}-{item['end']}" for item in intervals]


def build_json(**fields):
    return json.dumps({"email": IDA, "name": "Ida Holm", **fields})


def test_later_week_wins_with_a_warning_that_names_both_lines(client):
    weeks = ["Mon 9-12", "", "Monday 09:00-12:00", "Tue 13-17", "Mon 9-12"]

    first, second = import_lines("Name,Email,Intervals", *(f"Ida Holm,{IDA},{week}" for week in weeks))

    assert first.startswith(f"line 5: warning: This replaces the week that line 4 gives for {IDA}.")
    assert second.startswith("line 6: warning: This replaces the week that line 5 gives")
    assert '"Mon-Fri 9:00-17:00; Sat 10:00-12:00"' in first
    assert get_week(client) == ["mon 09:00-12:00"]


def test_replaced_week_is_noticed_in_another_batch_and_under_a_second_address():
    others = [f"User {number},user{number}@example.org,Fri 9-{10 + number % 9}" for number in range(BATCH_SIZE)]

    [warning] = import_lines(
        "Name,Email,Intervals", f"Ida,{IDA},Mon 9-12", *others, f"Ida,new@example.org; {IDA.upper()},Tue 9-12"
    )

    assert warning.startswith(f"line {BATCH_SIZE + 3}: warning: This replaces the week that line 2 gives for {IDA}.")


def test_weeks_whose_bitmasks_have_the_same_hash_are_told_apart():
    """Python's hash of an integer repeats every 61 bits."""
    assert len(import_lines("Name,Email,Intervals", f"Ida,{IDA},Mon 06:00-07:00", f"Ida,{IDA},Mon 21:15-22:15")) == 1


def test_rejected_row_replaces_no_week(client):
    [error] = import_lines("Name,Email,Intervals", f"Ida,{IDA},Mon 9-12", f"Ole,{IDA},Tue 9-12", code=1)

    assert ("another name" in error, get_week(client)) == (True, ["mon 09:00-12:00"])


MONDAY = {"intervals": [{"day": "monday", "start": "09:00", "end": "12:00"}]}


@pytest.mark.parametrize(
    ("field", "first", "second", "label"),
    [
        ("availability", MONDAY, {"intervals": []}, "the week"),
        ("overrides", {"2030-12-24": "007000"}, {"2030-12-31": "007000"}, "the overrides"),
        ("calendars", {"a": {"intervals": [[32000000, 32000060]]}}, {"a": {"intervals": []}}, "the calendar 'a'"),
    ],
)
def test_later_json_object_replaces_hours_with_a_warning(field, first, second, label):
    unrelated = build_json(calendars={"other": {"intervals": []}})

    [warning] = import_lines(*[build_json(**{field: first})] * 2, unrelated, build_json(**{field: second}))

    assert warning.startswith(f"line 4: warning: This replaces {label} that line 2 gives for {IDA}.")
    assert "one object" in warning


def test_order_of_equal_overrides_does_not_matter():
    days = ["2030-12-24", "2030-12-31"]

    assert import_lines(*(build_json(overrides=dict.fromkeys(order, "007000")) for order in (days, days[::-1]))) == []


@pytest.mark.parametrize("header", ["Intervals", "Availability"])
@pytest.mark.parametrize("separator", ",;")
@pytest.mark.parametrize(
    ("rest", "lost"),
    [
        (" Wed off,,", "Wed off"),
        (" 13-17,,", "13-17"),
        (" 1-5,0123,", "1-5"),
        (" Tue, Wed 13-17,,", "Tue"),
        (" except Wednesdays,,", "except Wednesdays"),
        (" Di 13-17,,", "Di 13-17"),
        (" Di-Fr 13-17,,", "Di-Fr 13-17"),
        (" Dienstag 13-17,,", "Dienstag 13-17"),
        (" mardi 13:00-17:00,,", "mardi 13:00-17:00"),
        (" Thurs (online) 13-17,,", "Thurs (online) 13-17"),
        (" Di-Do 13-17, Fr 9-12,,", "Di-Do 13-17"),
        # Rows that omit their empty cells are no wider than the header.
        (" Wed off", "Wed off"),
        (" 13:00-17:00", "13:00-17:00"),
        (" 13-17", "13-17"),
        (", 13-17", "13-17"),
        (" 1-5,0123", "1-5"),
        (" Tue, Wed 13-17", "Wed 13-17"),
        (" 13-17, Fri 9-12", "13-17"),
    ],
)
def test_week_that_is_cut_at_the_separator_gets_a_warning(client, header, separator, rest, lost):
    file = f"Name,Email,{header},Phone,Room\nIda Holm,{IDA},Mon 9-12,{rest}"

    [warning] = import_lines(file.replace(",", separator))

    assert warning.startswith(f"line 2: warning: {lost!r} is not imported")
    assert ("quotes" in warning, get_week(client)) == (True, ["mon 09:00-12:00"])


@pytest.mark.parametrize("end", ["", ","])
@pytest.mark.parametrize(
    "cell",
    [
        *("+49 30 1234-56", "+46 8 10-12", "555-0123", "1234-56"),
        *("2030-01-08", "08.01.2030", "1/8/2030 9:00 AM", "2030-01-08T10:00:00-05:00", "10:00"),
        *("Tuesday", "Sun", "Room 10-12", "Prefers Mon 9-12", "none", "de", ""),
    ],
)
def test_other_cell_of_a_well_formed_row_gets_no_warning(cell, end):
    assert import_lines(f"Name,Email,Intervals,Room{end}", f'Ida Holm,{IDA},"Mon 9-12, 13-17",{cell}{end}') == []


@pytest.mark.parametrize("cells", ["555-0123,10-12", "+49 30 1234-56,", "(030) 1234-0,", "Sales,"])
def test_separator_at_the_end_of_a_row_gets_no_warning(cells):
    assert import_lines("Name,Email,Intervals,Phone,Room", f"Ida Holm,{IDA},Mon 9-12,{cells},") == []


@pytest.mark.parametrize("cell", ["10-12", "10-12, 14-16", "1-5", "1.10 – 1.12", "12:00-13:00"])
def test_cell_that_reads_as_hours_is_reported_whatever_its_header(client, cell):
    [warning] = import_lines("Name,Email,Intervals,Room", f'Ida Holm,{IDA},Mon 9-12,"{cell}"')

    assert warning == (
        f"line 2: warning: {cell!r} is not imported as availability, because it is outside the column 'Intervals'. "
        "If it belongs there, write the whole week in one cell, with quotes around it. If not, nothing is wrong."
    )
    assert get_week(client) == ["mon 09:00-12:00"]


def list_users(count, rest):
    return [f"User {number},user{number}@example.org,Mon 9-17,{rest}" for number in range(count)]


@pytest.mark.parametrize(
    ("count", "others"),
    [
        (2, "1 (4)"),
        (11, "10 (4, 5, 6, 7, 8, 9, 10, 11, 12, 13)"),
        (BATCH_SIZE + 1, f"{BATCH_SIZE} (4, 5, 6, 7, 8, 9, 10, 11, 12, 13, ...)"),
    ],
)
def test_table_gets_one_warning_that_counts_its_other_lines(count, others):
    [warning] = import_lines(
        "Name,Email,Availability,Lunch break", f"Ida Holm,{IDA},Mon 9-12,", *list_users(count, "12:00-13:00")
    )

    assert warning.startswith("line 3: warning: '12:00-13:00' is not imported")
    assert warning.endswith(f" Other lines with such a cell: {others}.")


def test_each_table_of_a_file_gets_its_own_warning():
    first, second = import_lines(
        "Name,Email,Intervals,Room",
        *list_users(2, "10-12"),
        "",
        "Name,Email,Availability,Phone",
        f"Ida Holm,{IDA},Mon 9-12, 13-17",
    )

    assert first.startswith("line 2: warning: '10-12' is not imported")
    assert second.startswith("line 6: warning: '13-17' is not imported")


def test_invalid_row_is_not_counted_in_the_warning():
    error, warning = import_lines(
        "Name,Email,Intervals,Phone", "Ole,ole@,Mon 9-12, 14-18", f"Ida Holm,{IDA},Mon 9-12, 13-17", code=1
    )

    assert error.startswith("line 2: email")
    assert warning.startswith("line 3: warning: '13-17' is not imported")
    assert "Other lines" not in warning


def test_last_column_without_a_header_is_told_to_get_one():
    row = f"Ida Holm,{IDA},9,12,13,17"

    [error] = import_lines("Name,Email,Monday,,Sunday,", row, code=1)

    assert error == "line 2: Column 6 has no header. Add one, or move '17' into the column that it belongs to."
    assert import_lines("Name,Email,Monday,,Sunday,Until", row) == []


@pytest.mark.parametrize("end", ["", ","])
def test_week_that_spills_into_a_last_column_without_a_header_is_told_to_use_quotes(end):
    [error] = import_lines("Name,Email,Intervals,", f"Ida Holm,{IDA},Mon 9-12, 13-17{end}", code=1)

    assert "put quotes around" in error.lower()


@pytest.mark.parametrize(
    "rest",
    [
        "Tuesday, Wednesday, Thursday and Friday 13:00-17:00",
        "and Tuesday, Wednesday, Thursday, Friday and Saturday 13:00-17:00",
        "Thurs, Friday, Saturday and Sunday from 10:00 am to 2:00 pm",
        "and Wednesday through Saturday: 10:00 a.m. through 12:00 p.m.",
        "Weekends, Tuesdays, Wednesdays and Thursdays 13:00-17:00",
        "Wednesday through Saturday: 10:00 a.m. through 12:00 p.m. and Sun 9-12",
    ],
)
def test_long_rest_of_a_week_gets_a_warning(rest):
    [warning] = import_lines("Name;Email;Intervals;Phone", f"Ida Holm;{IDA};Mon 9-12; {rest}")

    assert f"{rest!r} is not imported" in warning
