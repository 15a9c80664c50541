"""Read users from a sheet of an Excel workbook (.xlsx)."""

import io
import shlex
import zipfile
import zlib
from collections.abc import Iterator
from dataclasses import replace
from datetime import date, datetime, time, timedelta
from functools import lru_cache
from itertools import islice
from typing import Any
from xml.etree.ElementTree import ParseError

from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.models import ColumnChoices, ImportFile
from user_service.contrib.bulk.readers.tables.csv import preview_advice, read_tables
from user_service.contrib.bulk.readers.tables.hour_values import TICKS, find_weekdays, has_range, is_day_off, is_time
from user_service.contrib.bulk.readers.tables.sheet_scan import MAX_MIB, SheetScan, scan_sheets
from user_service.contrib.bulk.readers.tables.table import HEAD_ROWS, CSVRow, build_row, rate_as_list
from user_service.contrib.bulk.readers.values import NO_RESULT

_SIGNATURES = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")  # .xlsx, .ods and .numbers; .xls, and any with a password
_ENDS_OF_DAY = (date(1900, 1, 1), date(1904, 1, 2))  # 24:00 is day 1 of a workbook's date system
_UNREADABLE = "This is no .xlsx workbook, or it is damaged or has a password. Save it as .xlsx or as CSV UTF-8."
_DAMAGE = (zipfile.BadZipFile, zlib.error, EOFError, LookupError, RuntimeError, ValueError, ParseError)


def is_workbook(file: io.BufferedReader) -> bool:
    return file.peek(4).startswith(_SIGNATURES)


def read_workbook(file: io.BufferedReader, choices: ColumnChoices) -> ImportFile:
    """Read the chosen sheet, or else the only visible one with people. Raise FileFormatError."""
    from python_calamine import CalamineError, CalamineWorkbook  # noqa: PLC0415 - only workbooks need this library

    content = file.read((MAX_MIB << 20) + 1)
    if len(content) > MAX_MIB << 20:
        raise FileFormatError(f"A workbook may have at most {MAX_MIB} MiB. Save the sheet as CSV UTF-8.")
    try:
        scans, visible = scan_sheets(content, choices.sheet)
        if not scans:
            raise FileFormatError(f"There is no sheet {choices.sheet!r}. Choose one: {_format_options(visible)}")
        if errors := [scan.error for scan in scans if scan.error and (scan.may_have_emails or len(scans) == 1)]:
            raise FileFormatError(errors[0])
        with CalamineWorkbook.from_filelike(io.BytesIO(content)) as workbook:
            scan = _select_sheet(workbook, [scan for scan in scans if scan.may_have_emails], choices)
            sheet = workbook.get_sheet_by_name(scan.name, load_merged_cells=True)
    except (CalamineError, *_DAMAGE) as exc:
        raise exc if isinstance(exc, FileFormatError) else FileFormatError(_UNREADABLE) from None
    notices = [f"Sheet used: {scan.name}."]
    if hidden := [str(number) for number in sorted(scan.hidden_rows)]:
        notices.append(f"Hidden or filtered rows are imported too ({len(hidden)} in all): {', '.join(hidden[:20])}.")
    rows = _iter_rows(sheet, scan, choices)
    return ImportFile(read_tables(rows, replace(choices, sheet=scan.name)), notices=notices)


def _select_sheet(workbook: Any, scans: list[SheetScan], choices: ColumnChoices) -> SheetScan:
    def read_head(scan: SheetScan) -> Iterator[CSVRow]:  # only one sheet is in memory at a time
        sheet = workbook.get_sheet_by_name(scan.name, load_merged_cells=True)
        return islice(_iter_rows(sheet, scan, choices), HEAD_ROWS)

    ratings = {scan: len(scans) == 1 or rate_as_list(list(read_head(scan))) for scan in scans}
    best = {scan.name: scan for scan, rating in ratings.items() if rating and rating == max(ratings.values())}
    if not best:
        raise FileFormatError("No sheet has a list of people. It needs a header, and columns for the name and email.")
    if len(best) > 1:
        message = f"Several sheets have a list of people. Choose one: {_format_options(list(best))}"
        for name, scan in best.items():
            message += preview_advice(_format_options([name]), read_head(scan), replace(choices, sheet=name))
        raise FileFormatError(message)
    return max(scans, key=ratings.__getitem__)


def _format_options(names: list[str]) -> str:
    return ", ".join(f"--sheet {shlex.quote(name)}" for name in names if name.isprintable())


def _iter_rows(sheet: Any, scan: SheetScan, choices: ColumnChoices) -> Iterator[CSVRow]:
    """Yield the non-empty rows. A merged value fills its rows. Days and hours also fill its columns, unlike a name."""
    waiting = sorted(sheet.merged_cell_ranges, reverse=True)
    merged: list[tuple[int, int, str]] = []  # the last row, the column and the text of cells that are filled
    with_header: set[int] = set()  # the columns that have a text in a row without an email
    follows_empty_row = False
    for index, values in enumerate(sheet.iter_rows(preserve_errors=True)):
        cells = [v if type(v) is str else _format_cell(getattr(v, "value", v), choices.is_24_hour) for v in values]
        cells[:0] = [""] * sheet.start[1]
        for column in scan.without_result.get(index + 1, ()):
            cells[column - 1 : column] = [NO_RESULT] * (column <= len(cells))
        while waiting and waiting[-1][0][0] <= index:
            (_, left), (bottom, right) = waiting.pop()
            text = "".join(cells[left : left + 1]).strip()
            meaning = choices.replacements.get(text, text)
            is_hours = has_range(meaning) or is_time(meaning) or is_day_off(meaning) or meaning.lower() in TICKS
            is_day = left > 0 and find_weekdays(text) and "@" not in "".join(cells)
            columns = range(left, min(right + 1, len(cells)))
            merged += [(bottom, c, text) for c in columns if c == left or is_day or (is_hours and c in with_header)]
        merged = [each for each in merged if each[0] >= index]
        for _, column, text in merged:
            cells[column] = text
        if "@" not in "".join(cells):
            with_header.update(column for column, cell in enumerate(cells) if cell)
        csv_row = build_row(index + 1, cells, follows_empty_row=follows_empty_row)
        follows_empty_row = not csv_row.cells
        if csv_row.cells:
            yield csv_row


@lru_cache(maxsize=1024, typed=True)
def _format_cell(value: Any, is_24_hour: bool) -> str:
    """Format a value, or that of an error. A time has no leading zero, because a typed 1:00 may mean 13:00."""
    if value in _ENDS_OF_DAY:
        return "24:00"
    if isinstance(value, datetime) and value.date() <= max(_ENDS_OF_DAY):  # nobody means such a date
        value = value.time()
    if isinstance(value, time):
        value = datetime.combine(datetime.min, value) - datetime.min  # noqa: DTZ901
    if isinstance(value, timedelta):
        minutes = round(value / timedelta(minutes=1))  # a workbook stores a time as a fraction of a day
        return f"{minutes // 60:0{2 if is_24_hour else 1}d}:{minutes % 60:02d}"
    return str(value).removesuffix(".0")
