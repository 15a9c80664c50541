"""Import of Excel workbooks."""

from datetime import date, timedelta

import pytest

from tests.support.commands import call
from tests.support.imports import IDA, build_workbook, get_week

HEADER = ["Name", "Email", "Day", "From", "To"]
SHIFT = ["Ida Holm", IDA, "Mon", 9, 12]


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

    result = import_bytes(build_workbook({"Staff": rows}, merged=["A1:E1", "A4:A7", "B4:B7"]))

    assert result.code == 0, result.err
    assert f"Read from line 4: Şahin Öz <{IDA}>" in result.err
    assert get_week(client) == "mon 09:15-17:00; tue 18:00-24:00; wed 09:00-12:00; thu 00:00-02:00"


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
        (lambda: b"PK\x03\x04" + bytes(16 << 20), "at most 16 MiB"),
        (lambda: build_workbook({"Staff": [HEADER]}, more_rows=" " * (64 << 20)), "64 MiB unpacked"),
        (
            lambda: build_workbook({"Staff": [HEADER]}, more_rows='<row><c r="XFD1048576"><v>1</v></c></row>'),
            "at most 4,000,000 cells",
        ),
        (lambda: build_workbook({"Staff": [HEADER, SHIFT]})[:-40], "Save it as .xlsx or as CSV UTF-8."),
        (lambda: b"\xd0\xcf\x11\xe0 an old one", "Save it as .xlsx or as CSV UTF-8."),
        (lambda: build_workbook({"Empty": []}), "No sheet has"),
    ],
    ids=["size", "unpacked size", "stray cell", "cut off", "xls", "empty"],
)
def test_unusable_workbook_names_the_remedy(import_bytes, build, message):
    result = import_bytes(build())

    assert (result.code, result.out) == (1, "")
    assert message in result.err
