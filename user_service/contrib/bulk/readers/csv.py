"""Read users from CSV files, which may have title lines above the header."""

import csv
import re
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from itertools import chain, islice
from typing import Any, NamedTuple

from rest_framework.exceptions import ParseError, ValidationError

from common.api.validators import validate_new_timezone
from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.models import ImportFile, ImportRow
from user_service.contrib.bulk.readers.columns import (
    NAME_COLUMNS,
    NAME_HEADERS,
    REAL_NAME_COLUMNS,
    find_columns,
    find_email_columns,
    normalize_headers,
)
from user_service.contrib.bulk.readers.encoding import NOT_UTF_8_MESSAGE
from user_service.contrib.bulk.readers.rows import reject_shared_emails, skip_rows_without_email, validate_row
from user_service.contrib.bulk.readers.values import extract_email, normalize_name, validate_decoded
from user_service.contrib.bulk.serializers import OptionalNameImportSerializer, UserImportSerializer
from user_service.ical.tzid import resolve_timezone
from user_service.timeparse import parse_ranges

INTERVALS_EXAMPLE = "Mon-Fri 9:00-17:00; Sat 10:00-12:00"
_EXPORT_COLUMNS = ("week", "created_at", "updated_at")
_HEADER_SEARCH_LINES = 10
_SAMPLE_ROWS = 100
_DELIMITERS = ",;\t|"
_DELIMITER_LINE = re.compile(r"sep=([,;|\t])\s*", re.IGNORECASE)  # an Excel convention
_UNDECODED_BYTE = re.compile("[\udc80-\udcff]")


class CSVRow(NamedTuple):
    """A row and the number of its first line. `cells` is None if the row has unbalanced quotes."""

    line: int
    cells: list[str] | None


@dataclass(frozen=True, slots=True)
class Layout:
    """The meaning of a file's columns.

    Attributes:
        headers: The headers as written in the file.
        email_columns: The indexes of all email columns, best match first. A row may leave some of them empty.
        columns: The index of every other recognized column.
    """

    headers: list[str]
    email_columns: list[int]
    columns: dict[str, int]

    @property
    def ignored_columns(self) -> list[str]:
        used = {*self.email_columns, *self.columns.values()}
        return [header for index, header in enumerate(self.headers) if header and index not in used]

    @property
    def is_address_book(self) -> bool:
        """Address books number their email columns: "E-mail 1", "E-mail 2"."""
        keys = normalize_headers(self.headers)
        return any(re.search(r"\d", keys[index]) for index in self.email_columns)


def read_csv(lines: Iterator[str], first_line_number: int) -> ImportFile:
    """Read a CSV file.

    Raises:
        FileFormatError: There is no usable header.
    """
    layout, csv_rows = _read_header(lines, first_line_number)
    # A display name or nickname is often left empty.
    requires_name = any(column in layout.columns for column in REAL_NAME_COLUMNS)
    serializer_class = UserImportSerializer if requires_name else OptionalNameImportSerializer
    rows: Iterator[ImportRow] = (
        validate_row(row.line, serializer_class, partial(_parse_row, layout, row.cells)) for row in csv_rows
    )
    if layout.is_address_book:
        rows = skip_rows_without_email(rows)
    return ImportFile(reject_shared_emails(rows), layout.ignored_columns)


def _read_header(lines: Iterator[str], first_line_number: int) -> tuple[Layout, Iterator[CSVRow]]:
    """Find the header among the first lines. Return the layout and the rows below the header."""
    head = list(islice(lines, _HEADER_SEARCH_LINES))
    delimiters = _DELIMITERS
    if match := _DELIMITER_LINE.fullmatch(head[0]):
        delimiters, head, first_line_number = match[1], head[1:], first_line_number + 1
    # Zoom puts a table about the meeting, with the host's email but no name, above the participants.
    headers_without_name: list[str] = []
    for index, line in enumerate(head):
        if _UNDECODED_BYTE.search(line):
            raise FileFormatError(NOT_UTF_8_MESSAGE)
        delimiter = max(delimiters, key=line.count)
        headers = _parse_headers(head[index:], delimiter)
        keys = normalize_headers(headers)
        email_columns = find_email_columns(keys, include_usernames="@" in "".join(head[index + 1 :]))
        if email_columns and not NAME_HEADERS.isdisjoint(keys):
            rows = _iter_rows(chain(head[index:], lines), delimiter, first_line_number + index)
            sample = list(islice(rows, _SAMPLE_ROWS))
            columns = _find_export_columns(headers, sample) | find_columns(headers, keys)
            return Layout(headers, email_columns, columns), chain(sample, rows)
        if email_columns and not headers_without_name:
            headers_without_name = headers
        if "@" in line and not headers_without_name:
            break  # a data row with no header above it
    raise FileFormatError(_explain_missing_header(head, headers_without_name))


def _explain_missing_header(head: list[str], headers_without_name: list[str]) -> str:
    if headers_without_name:
        listed = ", ".join(headers_without_name)
        return f"No column for the name was found. The columns are: {listed}. Rename one to name."
    if any(line.lstrip().startswith(("{", "[")) for line in head):
        return f"This looks like JSON below another text. Remove the lines above it: {head[0].strip()[:40]}"
    return (
        "No column for the email was found. The first line must name the columns, with commas, semicolons or tabs "
        "between them, such as: email,name,timezone"
    )


def _parse_headers(lines: Sequence[str], delimiter: str) -> list[str]:
    try:
        headers = [cell.strip() for cell in next(csv.reader(lines, delimiter=delimiter, strict=True))]
    except csv.Error:
        return []
    while headers and not headers[-1]:  # spreadsheets append empty columns
        headers.pop()
    return headers


def _iter_rows(lines: Iterator[str], delimiter: str, header_line_number: int) -> Iterator[CSVRow]:
    """Yield the non-empty rows below the header.

    Stop after a row with unbalanced quotes: the following lines may be part of one of its cells.
    """
    reader = csv.reader(lines, delimiter=delimiter, strict=True)
    next(reader)
    line_number = header_line_number + reader.line_num
    try:
        for raw_cells in reader:
            cells = [cell.strip() for cell in raw_cells]
            if any(cells):
                yield CSVRow(line_number, cells)
            line_number = header_line_number + reader.line_num
    except csv.Error:
        yield CSVRow(line_number, None)


def _find_export_columns(headers: Sequence[str], sample: Sequence[CSVRow]) -> dict[str, int]:
    """Find the columns that correspond to fields of `export_users`.

    Other products use the same headers for other data, so a column counts only if its first value is valid.
    """
    columns: dict[str, int] = {}
    for index, header in enumerate(map(str.lower, headers)):
        if header in _EXPORT_COLUMNS:
            values = (row.cells[index] for row in sample if row.cells and index < len(row.cells))
            with suppress(ValidationError):
                UserImportSerializer().fields[header].run_validation(next(filter(None, values), None))
                columns[header] = index
    return columns


def _parse_row(layout: Layout, cells: Sequence[str] | None) -> dict[str, Any]:
    """Convert a row to serializer data. Raise ParseError, ValidationError or UnicodeEncodeError."""
    if cells is None:
        raise ParseError("The quotes of this record do not match, or a cell is too long. Nothing from here on is read.")
    if any(cells[len(layout.headers) :]):
        raise ParseError(
            f"This row has {len(cells)} cells, and the header {len(layout.headers)}. "
            "Put quotes around a cell with a separator."
        )
    values = {column: cells[index] for column, index in layout.columns.items() if index < len(cells) and cells[index]}
    validate_decoded("".join(values.values()))

    data: dict[str, Any] = {column: value for column, value in values.items() if column not in NAME_COLUMNS}
    if " " in data.get("timezone", ""):  # a Windows time zone name
        with suppress(ValueError):
            data["timezone"] = resolve_timezone(data["timezone"])
    validate_new_timezone(data)
    if email := extract_email(cells[index] for index in layout.email_columns if index < len(cells)):
        data["email"] = email
    if name := _build_name(values, layout.columns):
        data["name"] = normalize_name(name)
    if intervals := data.pop("intervals", ""):
        try:
            data["availability"] = {"intervals": parse_ranges(intervals)}
        except ValueError as exc:
            raise ValidationError({"intervals": [f"{exc} Write times such as: {INTERVALS_EXAMPLE}"]}) from None
    return data


def _build_name(values: dict[str, str], columns: Collection[str]) -> str:
    """Combine the name columns of a row into a full name."""
    name, inverted_name, first_name, last_name, display_name = (values.get(column, "") for column in NAME_COLUMNS)
    if not name:
        name = " ".join(part.strip() for part in reversed(inverted_name.split(",", 1)))
    if name and "first_name" in columns and "last_name" in columns:
        return name
    if name:
        # Beside only one other part, as in "Vorname" and "Name", the name is either the rest or the whole.
        first_name, last_name = ("" if part.casefold() in name.casefold() else part for part in (first_name, last_name))
        return " ".join(filter(None, (first_name, name, last_name)))
    if first_name and last_name:
        return f"{first_name} {last_name}"
    if display_name and "@" not in display_name:
        return display_name
    return first_name or last_name
