"""Read users from CSV files."""

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from functools import partial
from typing import Any

from rest_framework.exceptions import ParseError, ValidationError

from common.api.validators import validate_new_timezone
from user_service.contrib.bulk.models import ColumnChoices, ImportFile, ImportRow
from user_service.contrib.bulk.readers.columns import NAME_KINDS, REAL_NAME_KINDS, Layout
from user_service.contrib.bulk.readers.headers import is_private_label
from user_service.contrib.bulk.readers.rows import ParsedRow, skip_if_without_email, validate_row
from user_service.contrib.bulk.readers.table import read_table
from user_service.contrib.bulk.readers.values import extract_emails, is_identifier, normalize_name, validate_decoded
from user_service.contrib.bulk.serializers import OptionalNameImportSerializer, UserImportSerializer
from user_service.ical.tzid import resolve_timezone
from user_service.timeparse import parse_ranges

INTERVALS_EXAMPLE = "Mon-Fri 9:00-17:00; Sat 10:00-12:00"


def read_csv(lines: Iterator[str], first_line_number: int, choices: ColumnChoices) -> ImportFile:
    """Read a CSV file. Raise FileFormatError if it has no usable header."""
    layout, csv_rows = read_table(lines, first_line_number, choices)
    # A display name or nickname is often left empty.
    requires_name = any(kind in layout.selected for kind in REAL_NAME_KINDS)
    serializer = UserImportSerializer() if requires_name else OptionalNameImportSerializer()
    rows: Iterator[ImportRow] = (
        validate_row(row.line, serializer, partial(_parse_row, layout, row.cells)) for row in csv_rows
    )
    if layout.is_address_book:
        rows = map(skip_if_without_email, rows)
    return ImportFile(rows, layout.used_columns, layout.ignored_columns)


def _parse_row(layout: Layout, cells: Sequence[str] | None) -> ParsedRow:
    """Convert a row to serializer data. Raise ParseError, ValidationError or UnicodeEncodeError."""
    if cells is None:
        raise ParseError("This row has unbalanced quotes, or a cell that is too long. The rest of the file is skipped.")
    if any(cells[len(layout.columns) :]):
        raise ParseError(
            f"This row has {len(cells)} cells, but the header has {len(layout.columns)}. "
            "Put quotes around cells that contain the separator."
        )
    values = _pick_values(layout, cells)
    validate_decoded("".join(value for kind, value in values.items() if kind != "email"))

    data: dict[str, Any] = {kind: value for kind, value in values.items() if kind not in NAME_KINDS}
    if len(words := data.get("timezone", "").split()) > 1:  # a Windows time zone name
        with suppress(ValueError):
            data["timezone"] = resolve_timezone(" ".join(words))
    validate_new_timezone(data)  # rejects legacy names such as EST, which the serializer accepts for JSON exports
    if name := _build_name(values, layout.selected):
        data["name"] = normalize_name(name)
    if emails := extract_emails([data.pop("email", "")]):
        data["email"] = emails[0]
    warnings: list[str] = []
    if intervals := data.pop("intervals", ""):
        try:
            data["availability"] = {"intervals": parse_ranges(intervals, warn=warnings.append)}
        except ValueError as exc:
            raise ValidationError({"intervals": [f"{exc} Use a format such as: {INTERVALS_EXAMPLE}"]}) from None
    return ParsedRow(data, emails[1:], warnings)


def _pick_values(layout: Layout, cells: Sequence[str]) -> dict[str, str]:
    """Return the first usable value of each kind of column."""
    values: dict[str, str] = {}
    for kind, columns in layout.selected.items():
        indexes = [column.index for column in columns if column.index < len(cells) and cells[column.index]]
        if kind == "email":
            indexes.sort(key=partial(_is_labeled_private, layout, cells))  # private emails last
            value = ",".join(cells[index] for index in indexes)
        elif kind in NAME_KINDS:
            value = next((cells[index] for index in indexes if not is_identifier(cells[index])), "")
        else:
            value = cells[indexes[0]] if indexes else ""
        if value:
            values[kind] = value
    return values


def _is_labeled_private(layout: Layout, cells: Sequence[str], email_index: int) -> bool:
    label_index = layout.email_labels.get(email_index)
    return label_index is not None and label_index < len(cells) and is_private_label(cells[label_index])


def _build_name(values: dict[str, str], kinds: Collection[str]) -> str:
    """Combine the name columns of a row into a full name. `kinds` are the kinds of columns that the file has."""
    name, inverted_name, first_name, last_name, display_name = (values.get(kind, "") for kind in NAME_KINDS)
    if not name:  # turn "Albers, Ann" into "Ann Albers"
        name = " ".join(part.strip() for part in reversed(inverted_name.split(",", 1)))
    # If the file also has columns for both the first and the last name, "Name" can only be the full name.
    if name and "first_name" in kinds and "last_name" in kinds:
        return name
    if name:
        # In "Vorname, Name", the second column may be the last name or the full name. Add the part that it lacks.
        full_name = name
        if first_name.casefold() not in name.casefold():
            full_name = f"{first_name} {full_name}"
        if last_name.casefold() not in name.casefold():
            full_name = f"{full_name} {last_name}"
        return full_name
    if first_name and last_name:
        return f"{first_name} {last_name}"
    if display_name and "@" not in display_name:
        return display_name
    return first_name or last_name
