"""Read users from the tables of a CSV file or a sheet."""

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import chain
from typing import Any

from rest_framework.exceptions import ParseError, ValidationError

from common.api.emails import is_valid_email, parse_email
from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.hours import WEEK_EXAMPLE, parse_hours, subtract_break
from user_service.contrib.bulk.models import ColumnChoices, ColumnSelection, Hours, ImportRow
from user_service.contrib.bulk.readers.rows import build_error_row, skip_if_without_email, validate_row
from user_service.contrib.bulk.readers.tables.advice import ALWAYS_WORKS, CLOCK, FILL_DOWN, NO_COLUMN
from user_service.contrib.bulk.readers.tables.columns import Column
from user_service.contrib.bulk.readers.tables.headers import Role, is_secondary
from user_service.contrib.bulk.readers.tables.hour_values import find_stray_hours, has_range, is_day_off
from user_service.contrib.bulk.readers.tables.layout import Layout, select_layout
from user_service.contrib.bulk.readers.tables.table import CSVRow, Table, iter_tables
from user_service.contrib.bulk.readers.tables.timezones import parse_timezone
from user_service.contrib.bulk.readers.tables.week_layouts import WeekLayout
from user_service.contrib.bulk.readers.values import FORMULA_ERROR, NO_RESULT, extract_emails, normalize_name
from user_service.contrib.bulk.serializers import OptionalNameImportSerializer


def read_tables(rows: Iterator[CSVRow], choices: ColumnChoices) -> Iterator[ImportRow]:
    """Raise FileFormatError at once if the columns of the first table cannot be selected."""
    tables = iter_tables(rows)
    table = next(tables)
    if len(table.first_rows) <= 1 and _may_be_summary(table, choices):
        table = next(tables, table)
    layout = select_layout(table, choices)
    later_rows = chain.from_iterable(_read_later_table(table, choices) for table in tables)
    return chain(_read_table(table, layout), later_rows)


def preview_advice(option: str, rows: Iterator[CSVRow], choices: ColumnChoices) -> str:
    """Return the lines that name what else an import needs once `option` gives it these rows, or ""."""
    try:
        columns = next(read_tables(rows, choices)).columns
        advice = columns.advice if columns else ""
    except FileFormatError as exc:
        advice = str(exc)
    return advice and f"\nWith {option}:\n{advice}"


def _may_be_summary(table: Table, choices: ColumnChoices) -> bool:
    """Meeting reports start with a table of one row about the meeting and its host."""
    with suppress(FileFormatError):
        layout = select_layout(table, replace(choices, timezone=NO_COLUMN, availability=(NO_COLUMN,)))
        return layout.person.emails[0].header.role in (Role.STAFF, Role.HOST)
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
    headers = {field: [column.header.text for column in columns] for field, columns in layout.used.items()}
    ignored = [column.header.text for column in layout.columns if column not in chain(*layout.used.values())]
    yield ImportRow(table.header.line, columns=ColumnSelection(headers, list(filter(None, ignored)), layout.advice))
    serializer = OptionalNameImportSerializer()
    # Address books number their email columns: "E-mail 1", "E-mail 2".
    is_address_book = any(re.search(r"\d", column.header.text) for column in layout.person.emails)
    last_valid_values: dict[str, Any] = {}
    own = [column.index for column in layout.person.emails + layout.person.name.columns]
    above: list[str] = []
    with_hours: set[str] = set()
    replaceable = [column for kind in ("availability", "break", "timezone") for column in layout.used.get(kind, [])]
    for csv_row in chain(table.first_rows, table.further_rows):
        cells = csv_row.cells + [""] * (len(layout.columns) - len(csv_row.cells))
        for column in replaceable if layout.choices.replacements else ():
            cells[column.index] = layout.choices.replacements.get(cells[column.index], cells[column.index])
        is_nobody = bool(csv_row.cells) and not is_address_book and not any(cells[index] for index in own)
        is_shift = is_nobody and layout.week is not None and layout.week.may_be_shift(cells)
        if not is_shift and (is_nobody or (csv_row.follows_empty_row and csv_row.may_be_heading)):
            what = "a heading" if csv_row.may_be_heading else "a row without a name, an email and hours"
            yield ImportRow(csv_row.line, warnings=[f"{max(csv_row.cells)!r} is skipped as {what}."])
            above = [] if csv_row.follows_empty_row else above
            continue
        if is_shift and layout.choices.fill_down and above:
            cells = [above[index] if index in own else cell for index, cell in enumerate(cells)]
        elif is_shift and not layout.choices.fill_down:
            yield ImportRow(csv_row.line, warnings=[FILL_DOWN])
        above = cells
        emails = _extract_emails(layout, cells)
        row = validate_row(csv_row.line, serializer, partial(_parse_row, layout, table.header, csv_row, cells, emails))
        row.is_correction, row.needs_timezone = layout.has_responses, "timezone" in layout.fields
        if row.errors and layout.week and any(cells[column.index] for column in layout.week.columns):
            row.incomplete_emails = _find_owners(emails, layout.person.name.build(cells), last_valid_values)
        if layout.repeat_error and row.hours:
            if row.email in with_hours:
                raise FileFormatError(f"{row.email} has several rows. {layout.repeat_error}")
            with_hours.add(row.email)
        last_valid_values = row.values or last_valid_values
        yield skip_if_without_email(row) if is_address_book else row


def _find_owners(emails: list[str], name: str, above: dict[str, Any]) -> tuple[str, ...]:
    """Return whose hours a bad row has. Without an email or another name, it continues the valid row `above` it."""
    if valid_emails := tuple(parse_email(email) for email in emails if is_valid_email(email)):
        return valid_emails
    is_continuation = normalize_name(name) == above.get("name") or not (name or emails)
    return (above["email"],) if above and is_continuation else ()


def _extract_emails(layout: Layout, cells: list[str]) -> list[str]:
    def is_labeled_private(column: Column) -> bool:
        """In an address book, "E-mail 1 - Label" precedes "E-mail 1 - Value"."""
        label = layout.columns[column.index - 1]
        return label.header.kind == "email" and not label.holds_emails and is_secondary(cells[label.index])

    return extract_emails(cells[column.index] for column in sorted(layout.person.emails, key=is_labeled_private))


def _validate_cells(layout: Layout, header: CSVRow, row: CSVRow) -> None:
    if not row.cells:
        if layout.week and layout.week.day_columns:  # the rest of the file may have more shifts of everyone above
            raise FileFormatError(f"Line {row.line} has unbalanced quotes, or a cell that is too long. Correct it.")
        raise ParseError("This row has unbalanced quotes, or a cell that is too long. The rest of the file is skipped.")
    surplus = row.width - header.width
    has_cells_without_header = len(row.cells) > len(header.cells)
    # With a column for each day, one unquoted separator moves all later hours to other days.
    if surplus > 0 and (has_cells_without_header or (layout.week and len(layout.week.columns) > 1)):
        remedy = "Put quotes around cells that contain the separator."
        raise ParseError(f"This row has {row.width} cells, but the header has {header.width}. {remedy}")
    if has_cells_without_header:
        remedy = f"Add one, move {row.cells[-1]!r} into its column, or put quotes around a cell with the separator."
        raise ParseError(f"Column {len(row.cells)} has no header. {remedy}")
    if (
        layout.week
        and layout.week.is_one_cell
        and (surplus > 0 or not (layout.choices.availability or layout.choices.breaks))
    ):
        week_cell, *next_cells = row.cells[layout.week.columns[0].index :] or [""]
        if week_cell and (cell := find_stray_hours(next_cells, surplus)):
            remedy = "If it belongs to the week, write the whole week in one cell, with quotes around it."
            if surplus <= 0:
                remedy += f" If not, pass --availability-column {layout.week.columns[0].index + 1}."
            raise ParseError(f"{cell!r} follows the week, in another column. {remedy}")


def _parse_row(layout: Layout, header: CSVRow, row: CSVRow, cells: list[str], emails: list[str]) -> ImportRow:
    """Convert a row to values for the serializer. Raise ParseError or ValidationError."""
    _validate_cells(layout, header, row)
    for column in chain(*layout.used.values()) if "#" in "".join(cells) else ():
        if FORMULA_ERROR.fullmatch(cell := cells[column.index]):
            problem = "a formula without a result" if cell == NO_RESULT else f"the error {cell}"
            raise ParseError(f"{column.header.text!r} has {problem}. Correct or recalculate it in a spreadsheet.")
    data: dict[str, Any] = {kind: cells[column.index] for kind, column in layout.fields.items() if cells[column.index]}
    if emails:
        data["email"] = emails[0]
    if name := layout.person.name.build(cells):
        data["name"] = normalize_name(name)
    if label := data.get("timezone"):
        try:
            data["timezone"] = parse_timezone(label)
        except ValueError as exc:
            raise ValidationError({"timezone": [str(exc)]}) from None
    hours, warnings = _parse_hours(layout.week, cells, layout.choices) if layout.week else ((), [])
    try:
        for column, days in layout.breaks.items():
            if (pause := cells[column.index]) and hours and not is_day_off(pause):
                hours = subtract_break(hours, pause, days, is_24_hour=layout.choices.is_24_hour)
    except ValueError as exc:
        raise ValidationError({"intervals": [f"{exc} {ALWAYS_WORKS}"]}) from None
    return ImportRow(row.line, data, other_emails=emails[1:], warnings=warnings, hours=hours)


def _parse_hours(week: WeekLayout, cells: list[str], choices: ColumnChoices) -> tuple[Hours, list[str]]:
    """Return the hours of a row, and any warning."""
    try:
        return parse_hours(week.build_text(cells)), []
    except ValueError as exc:
        message = str(exc)
    if week.is_one_cell:
        message += f" Use a format such as: {WEEK_EXAMPLE}"
        # Unlike "Intervals", other headers often have remarks such as "flexible" below them, which cost no user.
        if week.columns[0].words != "intervals" and not has_range(week.build_text(cells)):
            return (), [f"The availability is not imported. {message}"]
    else:
        needs_clock = choices.sheet and not choices.is_24_hour and week.needs_24_hour_clock(cells)
        message += f" {CLOCK if needs_clock else ALWAYS_WORKS}"
    raise ValidationError({"intervals": [message]})
