"""Read users from a sheet of an Excel workbook (.xlsx)."""

import io
import re
import shlex
import zipfile
import zlib
from collections.abc import Iterator
from datetime import date, datetime, time, timedelta
from typing import TYPE_CHECKING, Any

from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.models import ColumnChoices, ImportFile
from user_service.contrib.bulk.readers.csv import read_tables
from user_service.contrib.bulk.readers.table import HEAD_ROWS, CSVRow, build_row, rate_as_list

if TYPE_CHECKING:
    from python_calamine import CalamineSheet

MAX_MIB = 16
MAX_UNPACKED_MIB = 64
# calamine allocates the whole rectangle up to the last cell of a sheet, however few cells it has.
MAX_CELLS = 4_000_000

_SIGNATURES = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")  # .xlsx, .ods and .numbers; .xls, and any with a password
_FILLED_CELL = re.compile(rb"""<(?:\w+:)?c\s[^<>]*?\br=["']([A-Z]{1,3})(\d{1,9})["'][^<>]*(?<!/)>""")
_ENDS_OF_DAY = (date(1900, 1, 1), date(1904, 1, 2))  # 24:00 is day 1 of a workbook's date system
_UNREADABLE = "This is no .xlsx workbook, or it is damaged or has a password. Save it as .xlsx or as CSV UTF-8."


def is_workbook(file: io.BufferedReader) -> bool:
    return file.peek(4).startswith(_SIGNATURES)


def read_workbook(file: io.BufferedReader, choices: ColumnChoices, sheet_name: str = "") -> ImportFile:
    """Read the named sheet, or else the only visible one with people. Raise FileFormatError."""
    # Only workbooks need this large library.
    from python_calamine import CalamineError, CalamineWorkbook, SheetTypeEnum, SheetVisibleEnum  # noqa: PLC0415

    content = file.read((MAX_MIB << 20) + 1)
    try:
        _validate_size(content)
        with CalamineWorkbook.from_filelike(io.BytesIO(content)) as workbook:
            worksheets = [sheet for sheet in workbook.sheets_metadata if sheet.typ == SheetTypeEnum.WorkSheet]
            names = [sheet.name for sheet in worksheets if sheet.visible == SheetVisibleEnum.Visible]
            if sheet_name and sheet_name not in (sheet.name for sheet in worksheets):
                raise FileFormatError(f"There is no sheet {sheet_name!r}. Choose one: {_format_options(names)}")
            names = [sheet_name] if sheet_name else names
            sheets = [workbook.get_sheet_by_name(name, load_merged_cells=True) for name in names]
    except (CalamineError, zipfile.BadZipFile, zlib.error, EOFError, KeyError, RuntimeError):
        raise FileFormatError(_UNREADABLE) from None
    sheet = _select_sheet(sheets)
    return ImportFile(read_tables(_iter_rows(sheet), choices), sheet=sheet.name)


def _validate_size(content: bytes) -> None:
    too_large = FileFormatError(
        f"A workbook may have at most {MAX_MIB} MiB, and {MAX_UNPACKED_MIB} MiB unpacked. Save the sheet as CSV UTF-8."
    )
    if len(content) > MAX_MIB << 20:
        raise too_large
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        archive.getinfo("xl/workbook.xml")  # other formats have no limit of cells here
        if sum(member.file_size for member in archive.infolist()) > MAX_UNPACKED_MIB << 20:
            raise too_large
        cell_count = 0
        for member in archive.infolist():
            with archive.open(member) as part:  # this fails if the part is larger than the archive says
                cell_count += _count_cells(part.read(member.file_size + 1))
    if cell_count > MAX_CELLS:
        raise FileFormatError(
            f"A workbook may span at most {MAX_CELLS:,} cells. Delete stray cells, or save the sheet as CSV UTF-8."
        )


def _count_cells(xml: bytes) -> int:
    """Return the size of the rectangle from A1 to the last row and column with a value."""
    height = 0
    columns = set()
    for cell in _FILLED_CELL.finditer(xml):
        columns.add(cell[1])
        height = max(height, int(cell[2]))
    widths = (sum((letter - 64) * 26**power for power, letter in enumerate(reversed(name))) for name in columns)
    return height * max(widths, default=0)


def _select_sheet(sheets: list["CalamineSheet"]) -> "CalamineSheet":
    ratings = {sheet.name: rate_as_list(list(_iter_rows(sheet, HEAD_ROWS))) for sheet in sheets}
    best_rating = max(ratings.values(), default=0)
    if not best_rating:
        raise FileFormatError("No sheet has a list of people. It needs a header, and columns for the name and email.")
    best = [sheet for sheet in sheets if ratings[sheet.name] == best_rating]
    if len(best) > 1:
        options = _format_options([sheet.name for sheet in best])
        raise FileFormatError(f"Several sheets have a list of people. Choose one: {options}")
    return best[0]


def _format_options(names: list[str]) -> str:
    return ", ".join(f"--sheet {shlex.quote(name)}" for name in names if name.isprintable())


def _iter_rows(sheet: "CalamineSheet", limit: int | None = None) -> Iterator[CSVRow]:
    """Yield the non-empty rows. A cell that is merged across rows, such as a name beside its shifts, is in each."""
    rows: list[list[Any]] = sheet.to_python(skip_empty_area=False, nrows=limit, preserve_errors=True)
    for (top, left), (bottom, _) in sheet.merged_cell_ranges:
        for row in rows[top + 1 : bottom + 1]:
            row[left : left + 1] = rows[top][left : left + 1]
    follows_empty_row = False
    for number, values in enumerate(rows, 1):
        csv_row = build_row(number, map(_format_cell, values), follows_empty_row=follows_empty_row)
        follows_empty_row = not csv_row.cells
        if csv_row.cells:
            yield csv_row


def _format_cell(value: Any) -> str:
    if isinstance(value, str):
        return value
    if isinstance(value, float) and value.is_integer():
        return str(int(value))
    if value in _ENDS_OF_DAY:
        return "24:00"
    if isinstance(value, time):
        value = datetime.combine(datetime.min, value) - datetime.min  # noqa: DTZ901
    if isinstance(value, timedelta):
        minutes = round(value / timedelta(minutes=1))  # a workbook stores a time as a fraction of a day
        return f"{minutes // 60:02d}:{minutes % 60:02d}"
    return str(getattr(value, "value", value))  # a failed formula has a `value`, such as #REF!
