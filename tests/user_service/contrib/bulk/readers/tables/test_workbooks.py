"""Import of Excel workbooks."""

import io
import zipfile
from datetime import date, timedelta

import pytest

from tests.support.system.commands import call
from tests.support.users.imports import ALWAYS_WORKS, IDA, build_workbook, get_week

HEADER = ["Name", "Email", "Day", "From", "To"]
SHIFT = ["Ida Holm", IDA, "Mon", 9, 12]
STRAY_CELL = '<row><c r="XFD1048576"><v>1</v></c></row>'
WITHOUT_ADDRESSES = f'<row>{"<c/>" * 999}<c><v>1</v></c></row><row r="20000"><c><v>1</v></c></row>'
UNCALCULATED = '<calcPr fullCalcOnLoad="1"/>'


@pytest.fixture
def import_bytes(tmp_path):
    def import_bytes(content, *options):
        (tmp_path / "staff").write_bytes(content)
        return call("import_users", str(tmp_path / "staff"), *options)

    return import_bytes


def test_cells_may_hold_real_times_and_be_merged(import_bytes, client):
    rows = [
        ["Staff hours"],
        [],
        HEADER,
        ["Şahin Öz", IDA, "Mon", timedelta(hours=9, minutes=15), timedelta(hours=17)],
        ["", "", "Tue", timedelta(hours=18), timedelta(hours=24)],
        ["", "", "Wed", 9, 12],
        ["", "", "Thu", timedelta(), timedelta(hours=2)],
    ]

    result = import_bytes(
        build_workbook({"Staff": rows}, merged=["A1:E1", "A4:A7", "B4:B7"]), "--availability-column=Day"
    )

    assert result.code == 0, result.err
    assert f"Read from line 4: Şahin Öz <{IDA}>" in result.err
    assert get_week(client) == "mon 09:15-17:00; tue 18:00-24:00; wed 09:00-12:00; thu 00:00-02:00"


@pytest.mark.parametrize(
    ("rows", "merged"),
    [
        ([["Mon", "Tue", "Wed"], ["9:00-17:00", "", "off"]], ["C2:D2"]),
        ([["Mon", "", "Tue", ""], ["Start", "End", "Start", "End"], ["9-17"]], ["A1:A2", "C1:D1", "E1:F1", "C3:F3"]),
        ([["Availability", "", ""], ["Mon-Tue 9-17", "", ""]], ["C1:E1", "C2:E2"]),
    ],
)
def test_merged_hours_and_days_fill_their_range(import_bytes, client, rows, merged):
    people = [["Name", "Email"], *[["", ""]] * (len(rows) - 2), ["Ida", IDA]]
    sheet = [person + row for person, row in zip(people, rows, strict=True)]

    result = import_bytes(build_workbook({"Staff": sheet}, merged=merged))

    assert get_week(client) == "mon 09:00-17:00; tue 09:00-17:00", result.err


def test_time_cell_is_read_like_its_text_unless_the_clock_is_given(import_bytes, client):
    shift = [*SHIFT[:3], timedelta(hours=1), timedelta(hours=5)]
    workbook = build_workbook({"Staff": [HEADER, shift]})

    assert "pass --24-hour" in import_bytes(workbook).err
    assert "pass --24-hour" in import_bytes(build_workbook({"Staff": [["Title"], HEADER, shift]})).err
    assert get_week(client) is None

    import_bytes(workbook, "--24-hour")
    assert get_week(client) == "mon 01:00-05:00"


@pytest.mark.parametrize("times", [(8.3, 12), (8.5, 16.5), (0.375, 0.5), (9, 12.3)])
@pytest.mark.parametrize("options", [[], ["--availability-column", "From"]])
def test_decimal_number_is_no_time(import_bytes, client, times, options):
    """A spreadsheet stores a typed 8.30 as 8.3, and 8.5 could be 8:30 or 8:50."""
    result = import_bytes(build_workbook({"Staff": [HEADER, [*SHIFT[:3], *times]]}), *options)

    assert (result.code, get_week(client)) == (1, None)
    assert "line 2: intervals: " in result.err
    assert ALWAYS_WORKS in result.err
    assert "HOURS" not in result.err


def move_parts(workbook, names, targets):
    """Replace a text in the names of the entries, and one in the relationships."""
    file = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(workbook)) as old, zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as new:
        for name in old.namelist():
            content = old.read(name).decode()
            new.writestr(name.replace(*names), content.replace(*targets) if name.endswith(".rels") else content)
    return file.getvalue()


@pytest.mark.parametrize(
    ("names", "targets"),
    [
        (("/", "\\"), ("", "")),
        (("", ""), ("worksheets/", "worksheets\\")),
        (("xl/", "XL/"), ("", "")),
        (("xl/", "book/"), ("xl/", "/book/")),
        (("xl/", ""), ("xl/", "")),
        (("workbook.xml", "workbook2.xml"), ("workbook.xml", "workbook2.xml")),
        (("xl/worksheets/", "sheets/"), ("worksheets/", "/sheets/")),
    ],
)
def test_parts_are_found_and_limited_wherever_the_relationships_put_them(import_bytes, client, names, targets):
    def import_moved(**parts):
        rows = [HEADER, ["Ida Holm", b't="s"><v>0</v>', "Mon", timedelta(hours=9), timedelta(hours=12)]]
        return import_bytes(move_parts(build_workbook({"Staff": rows}, **parts), names, targets))

    strings = f"<si><t>{IDA}</t></si>"

    assert (import_moved(strings=strings).code, get_week(client)) == (0, "mon 09:00-12:00")
    assert "The cell XFD1048576 makes" in import_moved(strings=strings, more_rows=STRAY_CELL).err
    assert "texts and styles" in import_moved(strings=strings + " " * (32 << 20)).err


def test_date_of_1900_is_dropped_from_a_time(import_bytes, client):
    import_bytes(build_workbook({"Staff": [HEADER, [*SHIFT[:3], timedelta(1, hours=9), timedelta(1, hours=17)]]}))

    assert get_week(client) == "mon 09:00-17:00"


def test_hidden_rows_are_named(import_bytes):
    hidden = '<row r="3" hidden="1"><c t="s"><v>0</v></c><c t="s"><v>1</v></c></row><row r="4" hidden="1"/>'
    strings = "<si><t>Bo</t></si><si><t>bo@example.org</t></si>"

    result = import_bytes(build_workbook({"Staff": [HEADER, SHIFT]}, more_rows=hidden, strings=strings))

    assert "Hidden or filtered rows are imported too (1 in all): 3.\n" in result.err
    assert result.out.startswith("created 2")


@pytest.mark.parametrize(
    ("header", "cells", "settings"),
    [
        (["Mon", "Tue", "Wed"], ["9-17", b"><f>C2</f><v/>", "9-17"], ""),
        (["Mon", "Tue"], [b"><f>A9</f><v></v>", b"><f>A9</f>"], UNCALCULATED),
        (HEADER[2:], ["Mon", timedelta(hours=9), b's="1"><f>D2+1/3</f><v>0</v>'], UNCALCULATED),
    ],
)
def test_formula_without_a_result_is_a_bad_row(import_bytes, client, header, cells, settings):
    rows = [[*HEADER[:2], *header], [*SHIFT[:2], *cells]]

    result = import_bytes(build_workbook({"Staff": rows}, settings=settings))

    assert ("has a formula without a result" in result.err, get_week(client)) == (True, None)


def test_formula_with_a_result_or_in_another_column_is_no_error(import_bytes, client):
    cells = [b't="str"><f>A9</f><v>9-12</v>', b't="str"><f>A9</f><v></v>', b"><f>A9</f>", "#REF!"]
    rows = [["Name", "Email", "Mon", "Tue", "Total", "Pay"], ["Ida", IDA, *cells]]

    import_bytes(build_workbook({"Staff": rows}), "--availability-column=Mon")

    assert get_week(client) == "mon 09:00-12:00"


def test_failed_formula_is_no_name(import_bytes, client):
    result = import_bytes(build_workbook({"Staff": [HEADER, ["#REF!", *SHIFT[1:]]]}))

    assert ("'Name' has the error #REF!" in result.err, get_week(client)) == (True, None)


@pytest.mark.parametrize("hidden", [["Old"], []])
def test_stray_cell_in_another_sheet_does_not_count(import_bytes, hidden):
    workbook = build_workbook({"Old": [], "Staff": [HEADER, SHIFT]}, hidden=hidden, more_rows=STRAY_CELL)

    assert import_bytes(workbook).out.startswith("created 1")


def test_formatted_rows_without_values_do_not_count(import_bytes):
    last = '<row r="1048576"><c r="E1048576" s="1"></c></row>'
    more_rows = f'<row s="1" customFormat="1"{" " * 1000}/>' * 70_000 + last

    assert import_bytes(build_workbook({"Staff": [HEADER, SHIFT]}, more_rows=more_rows)).out.startswith("created 1")


def test_visible_sheet_with_people_is_used_and_named(import_bytes, client):
    sheets = {"Old": [HEADER, [*SHIFT[:3], 14, 17]], "Help": [["Ask", "hr@example.org"]], "Empty": []}

    result = import_bytes(build_workbook(sheets | {"Staff": [HEADER, SHIFT]}, hidden=["Old"]))

    assert result.err.startswith("Sheet used: Staff.\n")
    assert get_week(client) == "mon 09:00-12:00"


def test_several_sheets_with_people_need_a_choice(import_bytes, client):
    workbook = build_workbook({"Last year": [HEADER, [*SHIFT[:3], 14, 17]], "Now": [HEADER, SHIFT]})

    assert "--sheet 'Last year', --sheet Now" in import_bytes(workbook).err
    assert "There is no sheet 'Then'" in import_bytes(workbook, "--sheet", "Then").err
    assert get_week(client) is None

    assert import_bytes(workbook, "--sheet", "Now").code == 0
    assert get_week(client) == "mon 09:00-12:00"


@pytest.mark.parametrize("cell", [date(2030, 9, 12), "#REF!"])
def test_date_or_failed_formula_is_no_day_off(import_bytes, client, cell):
    """Excel turns a typed 9-12 into a date."""
    result = import_bytes(build_workbook({"Staff": [["Name", "Email", "Mon", "Tue"], ["Ida", IDA, "9-17", cell]]}))

    assert (result.code, get_week(client)) == (1, None)
    assert "line 2: " in result.err
    assert str(cell) in result.err


@pytest.mark.parametrize(
    ("build", "message"),
    [
        (lambda: b"PK\x03\x04" + bytes(32 << 20), "at most 32 MiB"),
        (lambda: build_workbook({"Staff": [HEADER]}, strings=" " * (32 << 20)), "texts and styles"),
        (lambda: build_workbook({"Staff": [HEADER, SHIFT]}, more_rows=STRAY_CELL), "The cell XFD1048576 makes"),
        (lambda: build_workbook({"Staff": [HEADER, SHIFT]}, more_rows=WITHOUT_ADDRESSES), "The cell R20000C1 makes"),
        (
            lambda: build_workbook(
                {"Staff": [HEADER, SHIFT]},
                more_rows='<row><c t="s"><v>0</v></c></row>' * 300,
                strings=f"<si><t>{'x' * (1 << 20)}</t></si>",
            ),
            "makes the sheet 'Staff' too large",
        ),
        (lambda: build_workbook({"Staff": [HEADER, SHIFT]})[:-40], "Save it as .xlsx or as CSV UTF-8."),
        (lambda: b"\xd0\xcf\x11\xe0 an old one", "Save it as .xlsx or as CSV UTF-8."),
        (lambda: build_workbook({"Empty": []}), "No sheet has"),
    ],
    ids=["size", "unpacked size", "stray cell", "no addresses", "repeated text", "cut off", "xls", "empty"],
)
def test_unusable_workbook_names_the_remedy(import_bytes, build, message):
    result = import_bytes(build())

    assert (result.code, result.out) == (1, "")
    assert message in result.err
