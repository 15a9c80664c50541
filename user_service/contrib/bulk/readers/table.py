"""Find the header and the dialect of a CSV file, which may have title lines above the header."""

import csv
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import chain, islice
from typing import NamedTuple

from user_service.contrib.bulk.exceptions import AmbiguousColumnsError, FileFormatError, MissingColumnError
from user_service.contrib.bulk.models import ColumnChoices
from user_service.contrib.bulk.readers.columns import Layout, select_columns
from user_service.contrib.bulk.readers.encoding import NOT_UTF_8_MESSAGE
from user_service.contrib.bulk.readers.values import is_email_list

_HEADER_SEARCH_LINES = 20
_SAMPLE_LINES = 100
_DELIMITERS = ",;\t|"
_DELIMITER_LINE = re.compile(r"sep=([,;|\t])\s*", re.IGNORECASE)  # an Excel convention
_UNDECODED_BYTE = re.compile("[\udc80-\udcff]")
# A line with an email address is a data row, unless the address is in brackets: "Email (e.g. ann@example.org)".
_ADDRESS = re.compile(r"@(?![^(\[]*[)\]])")
_NO_HEADER_MESSAGE = (
    "No column for the email was found. The first line must name the columns, with commas, semicolons or tabs "
    "between them, such as: email,name,timezone"
)


class CSVRow(NamedTuple):
    """A row and the number of its first line. `cells` is None if the row has unbalanced quotes."""

    line: int
    cells: list[str] | None


class _Dialect(NamedTuple):
    delimiter: str
    skip_initial_space: bool


@dataclass(frozen=True, slots=True)
class _Table:
    """A usable header line. `index` is the number of lines above it."""

    index: int
    dialect: _Dialect
    layout: Layout


def read_table(lines: Iterator[str], first_line_number: int, choices: ColumnChoices) -> tuple[Layout, Iterator[CSVRow]]:
    """Return the layout of the file and the rows below its header. Raise FileFormatError without a usable header."""
    head = list(islice(lines, _HEADER_SEARCH_LINES + _SAMPLE_LINES))
    delimiters = _DELIMITERS
    if match := _DELIMITER_LINE.fullmatch(head[0]):
        delimiters, head, first_line_number = match[1], head[1:], first_line_number + 1
    table = _find_table(head, delimiters, choices)
    rows = _iter_rows(chain(head[table.index :], lines), table.dialect, first_line_number + table.index)
    next(rows)  # the header
    return table.layout, rows


def _find_table(head: list[str], delimiters: str, choices: ColumnChoices) -> _Table:
    """Return the table below the first usable header line in `head`, the first lines of the file."""
    errors: list[MissingColumnError] = []  # of the lines that look like a header; the last one is reported
    for index, line in enumerate(head[:_HEADER_SEARCH_LINES]):
        if _UNDECODED_BYTE.search(line):
            raise FileFormatError(NOT_UTF_8_MESSAGE)
        try:
            table = _parse_table(head, index, delimiters, choices)
        except MissingColumnError as exc:
            # A line with several cells that precedes all email addresses was probably meant as the header.
            is_plausible = any(delimiter in line for delimiter in delimiters) and "@" not in "".join(head[: index + 1])
            if exc.has_email or is_plausible:
                errors.append(exc)
            continue
        if table is None:
            continue
        # Rows above this header would be lost. That is only acceptable if they belong to an earlier table, whose
        # header was rejected because it has an email column but no name column.
        has_earlier_table = any(error.has_email for error in errors)
        if not has_earlier_table and _has_data_row(head[:index], table):
            raise FileFormatError(_NO_HEADER_MESSAGE)
        return _skip_summary_table(head, table, delimiters, choices)

    if any(line.lstrip().startswith(("{", "[")) for line in head[:_HEADER_SEARCH_LINES]):
        raise FileFormatError(
            f"This looks like JSON, but other text precedes it. Remove the lines above it: {head[0].strip()[:40]!r}"
        )
    raise errors[-1] if errors else FileFormatError(_NO_HEADER_MESSAGE)


def _parse_table(head: list[str], index: int, delimiters: str, choices: ColumnChoices) -> _Table | None:
    """Try one line as the header, with each delimiter. The delimiter that yields the most known columns wins.

    Return None if the line cannot be a header. Raise the error of `select_columns` if no delimiter works.
    """
    if _is_empty(head[index]) or _ADDRESS.search(head[index]):
        return None
    tables = []
    errors: list[FileFormatError] = []
    for delimiter in sorted(delimiters, key=head[index].count, reverse=True):
        dialect = _detect_dialect(head[index:], delimiter)
        rows = [row.cells or [] for row in _iter_rows(head[index:], dialect, 0)]
        if not rows:
            continue
        headers, *sample = rows
        while headers and not headers[-1]:  # spreadsheets append empty columns
            headers.pop()
        if not headers:
            continue
        try:
            tables.append(_Table(index, dialect, select_columns(headers, sample, choices)))
        except (MissingColumnError, AmbiguousColumnsError) as exc:
            errors.append(exc)
    if errors and not tables:
        raise next((error for error in errors if isinstance(error, AmbiguousColumnsError)), errors[0])
    return max(tables, key=_count_selected_columns, default=None)


def _is_empty(line: str) -> bool:
    return not line.strip(f'{_DELIMITERS}" \r\n')


def _count_selected_columns(table: _Table) -> int:
    return sum(map(len, table.layout.selected.values()))


def _detect_dialect(lines: Sequence[str], delimiter: str) -> _Dialect:
    """Accept a space between the delimiter and a quoted cell, unless that would break a cell like ` "Bud" Smith`."""
    lenient, strict = _Dialect(delimiter, skip_initial_space=True), _Dialect(delimiter, skip_initial_space=False)
    for dialect in (lenient, strict):
        has_quoting_error = any(row.cells is None for row in _iter_rows(lines, dialect, 0))
        if not has_quoting_error:
            return dialect
    return lenient


def _has_data_row(lines: Sequence[str], table: _Table) -> bool:
    """Return whether the lines above the header contain a user, who would be lost. A title may contain an address."""
    for row in _iter_rows(lines, table.dialect, 0):
        cells = row.cells or []
        while cells and not cells[-1]:
            cells.pop()
        is_labeled = bool(cells) and cells[0].endswith(":")  # "Exported by:"
        if len(cells) == len(table.layout.columns) and any(map(is_email_list, cells)) and not is_labeled:
            return True
    return False


def _skip_summary_table(head: list[str], table: _Table, delimiters: str, choices: ColumnChoices) -> _Table:
    """Meeting reports start with a table of one row about the host, then an empty line, then the participants."""
    empty_line, next_header = table.index + 2, table.index + 3
    if next_header < len(head) and _is_empty(head[empty_line]):
        with suppress(MissingColumnError):
            return _parse_table(head, next_header, delimiters, choices) or table
    return table


def _iter_rows(lines: Iterable[str], dialect: _Dialect, first_line_number: int) -> Iterator[CSVRow]:
    """Yield the non-empty rows. Stop after one with unbalanced quotes: the following lines may be part of its cell."""
    reader = csv.reader(lines, delimiter=dialect.delimiter, skipinitialspace=dialect.skip_initial_space, strict=True)
    line_number = first_line_number
    try:
        for raw_cells in reader:
            cells = [cell.strip() for cell in raw_cells]
            if any(cells):
                yield CSVRow(line_number, cells)
            line_number = first_line_number + reader.line_num
    except csv.Error:
        yield CSVRow(line_number, None)
