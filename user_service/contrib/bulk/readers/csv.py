"""Read users from CSV files."""

import re
from collections.abc import Iterator
from contextlib import suppress
from functools import lru_cache, partial
from itertools import chain
from typing import Any

from rest_framework.exceptions import ParseError, ValidationError

from common.api.exceptions import format_error
from common.api.validators import validate_new_timezone
from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.models import ColumnChoices, ColumnSelection, ImportFile, ImportRow
from user_service.contrib.bulk.readers.columns import Column
from user_service.contrib.bulk.readers.headers import Role, is_secondary
from user_service.contrib.bulk.readers.layout import Layout, select_layout
from user_service.contrib.bulk.readers.rows import ParsedRow, build_error_row, skip_if_without_email, validate_row
from user_service.contrib.bulk.readers.stray_hours import find_stray_hours, format_stray_hours_warning
from user_service.contrib.bulk.readers.table import CSVRow, Table, iter_tables
from user_service.contrib.bulk.readers.values import extract_emails, normalize_name, validate_decoded
from user_service.contrib.bulk.serializers import OptionalNameImportSerializer
from user_service.ical.tzid import has_unknown_city, resolve_timezone
from user_service.timeparse import parse_ranges

INTERVALS_EXAMPLE = "Mon-Fri 9:00-17:00; Sat 10:00-12:00"


def read_csv(lines: Iterator[str], first_line_number: int, choices: ColumnChoices) -> ImportFile:
    """Read a CSV file. Raise FileFormatError if the columns of its first table cannot be selected."""
    tables = iter_tables(lines, first_line_number)
    table = next(tables)
    if len(table.first_rows) <= 1 and _may_be_summary(table, choices):
        table = next(tables, table)
    layout = select_layout(table, choices)
    later_rows = chain.from_iterable(_read_later_table(table, choices) for table in tables)
    return ImportFile(chain(_read_table(table, layout), later_rows))


def _may_be_summary(table: Table, choices: ColumnChoices) -> bool:
    """Meeting reports start with a table of one row about the meeting and its host."""
    with suppress(FileFormatError):
        return select_layout(table, choices).person.emails[0].header.role in (Role.STAFF, Role.HOST)
    return True


def _read_later_table(table: Table, choices: ColumnChoices) -> Iterator[ImportRow]:
    try:
        return _read_table(table, select_layout(table, choices))
    except FileFormatError as exc:
        if not any(row.has_email for row in table.first_rows):  # such as the participants who dialed in
            return iter([ImportRow(table.header.line, warnings=["This section has no emails, and is skipped."])])
        reason = str(exc).partition("\n")[0]  # without the options, which would apply to the other sections too
        message = f"This section is skipped. {reason} To choose its columns, import it as a file of its own."
        return iter([build_error_row(table.header.line, ParseError(message))])


def _read_table(table: Table, layout: Layout) -> Iterator[ImportRow]:
    used = {"email": layout.person.emails, "name": layout.person.name.columns}
    used |= {kind: [column] for kind, column in layout.fields.items()}
    headers = {field: [column.header.text for column in columns] for field, columns in used.items()}
    ignored = [column.header.text for column in layout.columns if column not in chain(*used.values())]
    yield ImportRow(table.header.line, columns=ColumnSelection(headers, list(filter(None, ignored))))
    if layout.person.is_assumed:
        warning = (
            f"The addresses in {headers['email'][0]!r} may be someone else's. Check the users that are listed. "
            "To avoid this warning, choose the columns with --email-column and --name-column."
        )
        yield ImportRow(table.header.line, warnings=[warning])
    serializer = OptionalNameImportSerializer()
    # Address books number their email columns: "E-mail 1", "E-mail 2".
    is_address_book = any(re.search(r"\d", column.header.text) for column in layout.person.emails)
    week_column = layout.week_column
    first_stray_cell = ""
    stray_lines = []
    for csv_row in chain(table.first_rows, table.further_rows):
        if csv_row.may_be_heading and csv_row.follows_empty_row:
            yield ImportRow(csv_row.line, warnings=[f"{max(csv_row.cells)!r} is skipped as a heading."])
            continue
        parse = partial(_parse_row, layout, table.header, csv_row)
        row = validate_row(csv_row.line, serializer, parse)
        if row.errors and "availability" in layout.fields:
            # Unlike "Intervals", this header often has free text below it, which should not cost a user.
            errors, row = row.errors, validate_row(csv_row.line, serializer, partial(parse, skips_availability=True))
            if not row.errors:
                row.warnings.append(f"The availability is not imported. {format_error(errors[0])}")
        cells_after_week = csv_row.cells[week_column.index + 1 :] if week_column else []
        if row.values and (stray_cell := find_stray_hours(cells_after_week, csv_row.width - table.header.width)):
            first_stray_cell = first_stray_cell or stray_cell
            stray_lines.append(row.line)
        yield skip_if_without_email(row) if is_address_book else row
    if week_column and stray_lines:
        warning = format_stray_hours_warning(first_stray_cell, week_column.header.text, stray_lines[1:])
        yield ImportRow(stray_lines[0], warnings=[warning])


def _validate_cells(header: CSVRow, row: CSVRow, *, has_week: bool) -> None:
    if not row.cells:
        raise ParseError("This row has unbalanced quotes, or a cell that is too long. The rest of the file is skipped.")
    if len(row.cells) <= len(header.cells):
        return
    if row.width > header.width:
        raise ParseError(
            f"This row has {row.width} cells, but the header has {header.width}. "
            "Put quotes around cells that contain the separator."
        )
    remedy = f"Add one, or move {row.cells[-1]!r} into the column that it belongs to."
    if has_week:
        remedy += " But if the week contains the separator, put quotes around it."
    raise ParseError(f"Column {len(row.cells)} has no header. {remedy}")


def _parse_row(layout: Layout, header: CSVRow, row: CSVRow, *, skips_availability: bool = False) -> ParsedRow:
    """Convert a row to serializer data. Raise ParseError, ValidationError or UnicodeEncodeError."""
    _validate_cells(header, row, has_week=layout.week_column is not None)
    cells = row.cells + [""] * (len(layout.columns) - len(row.cells))
    data: dict[str, Any] = {kind: cells[column.index] for kind, column in layout.fields.items() if cells[column.index]}
    availability = data.pop("availability", "")

    def is_labeled_private(column: Column) -> bool:
        """In an address book, "E-mail 1 - Label" precedes "E-mail 1 - Value"."""
        label = layout.columns[column.index - 1]
        return label.header.kind == "email" and not label.holds_emails and is_secondary(cells[label.index])

    if emails := extract_emails(cells[column.index] for column in sorted(layout.person.emails, key=is_labeled_private)):
        data["email"] = emails[0]
    if name := layout.person.name.build(cells):
        data["name"] = normalize_name(name)
    validate_decoded(data.values())

    warnings: list[str] = []
    if label := data.get("timezone"):
        data["timezone"] = _parse_timezone(label)
        if has_unknown_city(label):
            warnings.append(
                f"The city in {label!r} is unknown, so the time zone is {data['timezone']}. "
                "If that is wrong, write an IANA name, such as America/Phoenix."
            )
    if intervals := data.pop("intervals", "" if skips_availability else availability):
        data["availability"] = {"intervals": _parse_intervals(intervals)}
        if availability and not data["availability"]["intervals"]:  # a remark such as "Fridays off" is not a week
            raise ValidationError({"intervals": [f"{availability!r} has no times."]})
    return ParsedRow(data, emails[1:], warnings)


def _parse_intervals(text: str) -> list[dict[str, str]]:
    try:
        return parse_ranges(text)
    except ValueError as exc:
        raise ValidationError({"intervals": [f"{exc} Use a format such as: {INTERVALS_EXAMPLE}"]}) from None


@lru_cache(maxsize=1024)  # a file has few time zones, in every row
def _parse_timezone(text: str) -> str:
    if len(words := text.split()) > 1:  # a Windows name, or a label
        with suppress(ValueError):
            return resolve_timezone(" ".join(words))
    validate_new_timezone({"timezone": text})  # the serializer accepts names such as EST, for JSON exports
    return text
