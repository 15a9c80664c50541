"""Select the columns of a CSV table to import: those that the user has chosen, or else those that are detected."""

import shlex
from contextlib import suppress
from typing import NamedTuple

from rest_framework.exceptions import ValidationError

from user_service.contrib.bulk.exceptions import ColumnError, FileFormatError
from user_service.contrib.bulk.models import ColumnChoices
from user_service.contrib.bulk.readers.columns import Column, Name, find_names
from user_service.contrib.bulk.readers.headers import NAME_KINDS, Role, normalize_header
from user_service.contrib.bulk.readers.people import Person, find_email_columns, find_owner, select_person
from user_service.contrib.bulk.readers.table import Table
from user_service.contrib.bulk.serializers import UserImportSerializer
from user_service.timeparse import AmbiguousRangeError, parse_ranges

# Columns that `export_users` writes. Other products may use the same headers for other data.
_EXPORT_FIELDS = ("week", "created_at", "updated_at")
_MAX_SAMPLE_LENGTH = 40
_MAX_CANDIDATES = 10  # for each option


class Layout(NamedTuple):
    """All columns of a table, and those to import. `fields` has those beside the name and the email, by kind."""

    columns: list[Column]
    person: Person
    fields: dict[str, Column]

    @property
    def week_column(self) -> Column | None:
        return self.fields.get("intervals") or self.fields.get("availability")


def select_layout(table: Table, choices: ColumnChoices) -> Layout:
    """Select the columns to import. If they are missing or in doubt, raise a FileFormatError with the candidates."""
    sample = [row.cells + [""] * len(table.header.cells) for row in table.first_rows]
    columns = [Column(index, text, sample) for index, text in enumerate(table.header.cells)]
    emails, names = find_email_columns(columns), find_names(columns)
    try:
        person = _select_person(columns, emails, names, choices)
    except ColumnError as exc:
        raise FileFormatError(f"{exc}\n{_format_candidates(columns, emails, names)}") from None
    return Layout(columns, person, _select_fields(columns, person, names))


def _select_person(columns: list[Column], emails: list[Column], names: list[Name], choices: ColumnChoices) -> Person:
    if choices.email:
        emails = [_get_column(columns, choices.email)]
    if not emails:
        raise ColumnError("No column for the email was found.")
    if choices.names:
        chosen = [_get_column(columns, choice) for choice in choices.names]
        names = [Name({"name_part": chosen}, chosen[0].header.qualifiers)]
    if not choices.email and not (choices.names and len(emails) == 1):
        return select_person(columns, emails, names)
    labeled = [name for name in names if name.is_labeled]
    plain_names = (name for name in labeled if name.role == Role.PLAIN or len(labeled) == 1)
    if owner := find_owner(emails[0], emails, names) or next(plain_names, None):
        return Person(owner, emails)
    raise ColumnError("No column for the name was found.")


def _get_column(columns: list[Column], choice: str) -> Column:
    """Return the column that a command-line option names, by its header or by its number. Numbers start at 1."""
    numbered = [column for column in columns if str(column.index + 1) == choice.lstrip("0")]
    matches = _find_by_header(columns, choice) or numbered
    if len(matches) > 1:
        raise ColumnError(f"Several columns have the header {choice!r}. Use the column's number.")
    if not matches:
        raise ColumnError(f"There is no column {choice!r}. If the file has several sections, each one needs it.")
    return matches[0]


def _find_by_header(columns: list[Column], text: str) -> list[Column]:
    return [column for column in columns if normalize_header(column.header.text) == normalize_header(text)]


def _select_fields(columns: list[Column], person: Person, names: list[Name]) -> dict[str, Column]:
    """Return the columns other than email and name that describe the person, such as the time zone."""
    own = {person.name.qualifiers, person.emails[0].header.qualifiers} - {frozenset()}
    foreign = {name.qualifiers for name in names if name.is_labeled} - {frozenset()}
    fields: dict[str, Column] = {}
    for column in sorted(columns, key=lambda column: (not column.values, column.header.qualifiers not in own)):
        header = column.header
        is_unclaimed = header.role < Role.UNKNOWN or (header.role == Role.UNKNOWN and header.is_bare)
        is_own = header.qualifiers in own or (is_unclaimed and header.qualifiers not in foreign)
        # Other products use "Availability" for values such as "Full-time", so the values decide.
        is_usable = header.kind != "availability" or any(map(_looks_like_intervals, column.values))
        if is_own and is_usable and header.kind not in ("", "email", "login", "unused_name_part", *NAME_KINDS):
            fields.setdefault(header.kind, column)
    if "intervals" in fields:
        fields.pop("availability", None)
    for column in columns:
        field = column.header.text.lower()
        if field in _EXPORT_FIELDS and column.values:
            with suppress(ValidationError):
                UserImportSerializer().fields[field].run_validation(column.values[0])
                fields[field] = column
    # In a Google Groups export, the time zone belongs to the join time, not to the member.
    if _find_by_header(columns, "Join hour"):
        fields.pop("timezone", None)
    return fields


def _looks_like_intervals(value: str) -> bool:
    """Also accept an ambiguous range such as "1-5", so that its row gets a warning."""
    try:
        return bool(parse_ranges(value))
    except ValueError as exc:
        return isinstance(exc, AmbiguousRangeError)


def _format_candidates(columns: list[Column], emails: list[Column], names: list[Name]) -> str:
    """Return a line for each option that the user may want to paste, with a sample value."""
    lines = ["Choose the columns with these options. Repeat --name-column for the parts of a name, in their order."]
    name_columns = [column for name in names for column in name.columns]
    for field, candidates in (("email", emails), ("name", name_columns)):
        for column in (candidates or columns)[:_MAX_CANDIDATES]:
            text = column.header.text
            is_usable = text.isprintable() and text[:1].isalpha() and len(_find_by_header(columns, text)) == 1
            option = f"--{field}-column {shlex.quote(text) if is_usable else column.index + 1}"
            lines.append(f"  {option:<44} for {''.join(column.values[:1])[:_MAX_SAMPLE_LENGTH]!r}")
    return "\n".join(lines)
