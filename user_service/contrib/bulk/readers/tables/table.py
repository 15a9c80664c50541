"""Split a file into rows and tables. Titles may precede the first header, and a report may have several sections."""

import csv
import re
from collections.abc import Iterable, Iterator
from itertools import chain, groupby, islice, pairwise, zip_longest
from operator import itemgetter
from typing import NamedTuple

from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.readers.tables import hour_values
from user_service.contrib.bulk.readers.tables.headers import NAME_KINDS, Role, parse_header
from user_service.contrib.bulk.readers.values import is_email_list

SAMPLE_ROWS = 100
_HEADER_SEARCH_ROWS = 30
HEAD_ROWS = _HEADER_SEARCH_ROWS + SAMPLE_ROWS
_DELIMITERS = ",;\t|"
_DELIMITER_LINE = re.compile(r"sep=([,;|\t])\s*", re.IGNORECASE)  # an Excel convention
_NO_HEADER_MESSAGE = (
    "No column for the email was found. The first line must name the columns, with commas, semicolons or tabs "
    "between them, such as: email,name,timezone"
)


class CSVRow(NamedTuple):
    """A row and the number of its first line.

    `cells` omits empty cells at the end, and is empty after bad quotes. `width` counts all cells.
    Only a header has a `title`: the text above it.
    """

    line: int
    cells: list[str]
    width: int
    follows_empty_row: bool
    title: str = ""

    @property
    def has_email(self) -> bool:
        return any(is_email_list(cell) for cell in self.cells if "@" in cell)

    @property
    def filled_count(self) -> int:
        return len(self.cells) - self.cells.count("")

    @property
    def may_be_heading(self) -> bool:
        return self.filled_count == 1 and not self.has_email


class Table(NamedTuple):
    """A header and the rows below it. Those after `first_rows` must be read before the next table."""

    header: CSVRow
    first_rows: list[CSVRow]
    further_rows: Iterator[CSVRow]


def iter_tables(all_rows: Iterator[CSVRow]) -> Iterator[Table]:
    """Yield at least one table. Raise FileFormatError if the file has no header."""
    for header, group in groupby(_assign_headers(*_read_first_header(all_rows)), key=itemgetter(0)):
        rows = map(itemgetter(1), islice(group, 1, None))
        yield Table(header, list(islice(rows, SAMPLE_ROWS)), rows)


def _assign_headers(header: CSVRow, parts: list[list[str]], rows: Iterator[CSVRow]) -> Iterator[tuple[CSVRow, CSVRow]]:
    """Yield each row with its header, starting with the header itself. Omit titles and repeated headers."""
    yield header, header
    title = ""
    for row, next_row in pairwise(chain(rows, [None])):
        if row is None or (row.cells in parts and (header.title or not title)):
            continue
        if row.may_be_heading and next_row and (next_row.cells in parts or _is_next_header(next_row, header)):
            title = max(row.cells)
            continue
        if row.cells in parts:  # the first title may change what the hours below it mean
            header = header._replace(line=row.line, title=title)
        elif _is_next_header(row, header):
            header, parts = row._replace(title=title), [row.cells]
        title = ""
        yield header, row
        if not row.cells:  # the following lines may be part of its cell
            return


def split_rows(lines: Iterator[str], first_line_number: int) -> Iterator[CSVRow]:
    """Return the non-empty rows of a CSV file."""
    head = list(islice(lines, HEAD_ROWS))
    delimiters = _DELIMITERS
    if match := _DELIMITER_LINE.fullmatch(head[0]):
        delimiters, head, first_line_number = match[1], head[1:], first_line_number + 1
    # A space between the delimiter and a quoted cell is accepted, unless that would break a cell like ` "Bud" Smith`.
    dialects = [(delimiter, skips_space) for delimiter in delimiters for skips_space in (True, False)]
    dialect = max(dialects, key=lambda dialect: _rate_rows(list(_iter_rows(head, *dialect))))
    return _iter_rows(chain(head, lines), *dialect, first_line_number)


def rate_as_list(rows: list[CSVRow]) -> int:
    """Rate the first rows of a sheet: 0 without emails, 2 if a header names a column for them, and otherwise 1."""
    return any(row.has_email for row in rows) and 1 + any(map(_names_email_column, rows))


def _read_first_header(rows: Iterator[CSVRow]) -> tuple[CSVRow, list[list[str]], Iterator[CSVRow]]:
    """Return the header, the cells of its one or two rows, and the rows below it."""
    first_rows = list(islice(rows, _HEADER_SEARCH_ROWS))
    index = _find_header(first_rows)
    header, start, end = first_rows[index], index, index + 1
    for top in range(max(index - 1, 0), min(index + 1, len(first_rows) - 1)):
        if joined := _join_headers(first_rows[top], first_rows[top + 1]):
            header, start, end = joined, top, top + 2
    title = " ".join([*(cell for row in first_rows[:start] for cell in row.cells if cell), header.title]).strip()
    return header._replace(title=title), [row.cells for row in first_rows[start:end]], chain(first_rows[end:], rows)


def _join_headers(upper: CSVRow, lower: CSVRow) -> CSVRow | None:
    """Read two rows with weekdays as one header. A text in the upper row, such as "Monday", spans empty cells."""
    upper_days, lower_days = ({days for days, _ in hour_values.split_headers(r.cells) if days} for r in (upper, lower))
    checks = (is_email_list, hour_values.has_range, hour_values.is_time, hour_values.is_day_off)
    is_data = any(check(cell) for cell in lower.cells for check in checks)
    if is_data or not (upper_days or lower_days) or min(upper.filled_count, lower.filled_count) < 2:
        return None
    cells, above, title = [], "", ""
    for top, bottom in zip_longest(upper.cells, lower.cells, fillvalue=""):
        own = [cell for cell in (bottom, top) if parse_header(cell).kind in ("email", "timezone", *NAME_KINDS)]
        if own and top and bottom and top != bottom and (bottom not in own or len(upper_days) < 2):
            return None  # a person without an email, or a title
        above = "" if own else top or above
        title += f" {top}" if own and top not in own else ""
        cells.append(f"{above} {bottom}".strip() if bottom and bottom != top else top)
    return lower._replace(cells=cells, width=max(upper.width, lower.width), title=title.strip())


def _rate_rows(rows: list[CSVRow]) -> tuple[bool, int, int, int]:
    """The right delimiter gives the emails and their header cells of their own, splits rows, and breaks no quotes."""
    split_rows = [row for row in rows if len(row.cells) > 1]
    has_header = any(map(_names_email_column, split_rows[:_HEADER_SEARCH_ROWS]))
    return has_header, sum(row.has_email for row in split_rows), len(split_rows), sum(bool(row.cells) for row in rows)


def _find_header(rows: list[CSVRow]) -> int:
    """Return the index of the row above the first email that looks most like a header. Raise FileFormatError."""
    start = next((index for index, row in enumerate(rows) if _names_email_column(row)), 0)
    with_email = [index for index in range(start, len(rows)) if rows[index].has_email]
    # A title may contain an address too: "Contact:,hr@example.org".
    end = next((index for index in with_email if _is_data(rows[index])), with_email[0] if with_email else len(rows))
    email_indexes = {index for row in rows[end:] for index, cell in enumerate(row.cells) if is_email_list(cell)}

    def rate(index: int) -> tuple[bool, int, int]:
        kinds = [parse_header(cell).kind for cell in rows[index].cells]
        is_above_emails = any(kind == "email" and position in email_indexes for position, kind in enumerate(kinds))
        return is_above_emails, sum(map(bool, kinds)), rows[index].filled_count

    candidates = [index for index in range(start, end) if rows[index].cells and index not in with_email]
    best = max(candidates, key=rate, default=None)
    if best is None or any(_is_data(row) and len(row.cells) == len(rows[best].cells) for row in rows[:best]):
        raise FileFormatError(_NO_HEADER_MESSAGE)  # users above the header would be lost
    return best


def _is_data(row: CSVRow) -> bool:
    return row.has_email and row.filled_count > 1 and not row.cells[0].endswith(":")


def _names_email_column(row: CSVRow) -> bool:
    headers = map(parse_header, row.cells) if row.filled_count > 1 and not row.has_email else ()
    return any(header.kind == "email" and header.role != Role.UNKNOWN for header in headers)


def _is_next_header(row: CSVRow, header: CSVRow) -> bool:
    """Return whether a row below `header` starts a table: it repeats a name header, or names an email and a name."""
    if row.filled_count < 2 or row.has_email:
        return False
    name_headers = [cell for cell in row.cells if parse_header(cell).kind in (*NAME_KINDS, "login")]
    is_repeated = row.cells == header.cells or any(cell in header.cells for cell in name_headers)
    return is_repeated or (bool(name_headers) and _names_email_column(row))


def _iter_rows(lines: Iterable[str], delimiter: str, skips_space: bool, first_line_number: int = 0) -> Iterator[CSVRow]:
    """Yield the non-empty rows."""
    reader = csv.reader(lines, delimiter=delimiter, skipinitialspace=skips_space, strict=True)
    follows_empty_row = False
    while True:
        line_number = first_line_number + reader.line_num
        try:
            row = build_row(line_number, next(reader), follows_empty_row=follows_empty_row)
        except StopIteration:
            return
        except csv.Error:
            yield CSVRow(line_number, [], 0, follows_empty_row)
            continue
        if row.cells:
            yield row
        follows_empty_row = not row.cells


def build_row(line: int, texts: Iterable[str], *, follows_empty_row: bool) -> CSVRow:
    cells = list(map(str.strip, texts))
    width = len(cells)
    while cells and not cells[-1]:
        cells.pop()
    return CSVRow(line, cells, width, follows_empty_row)
