"""Select the columns of a table to import: those that the user has chosen, or else those that are detected."""

import shlex
from contextlib import suppress
from functools import partial
from typing import NamedTuple

from rest_framework.exceptions import ValidationError

from user_service.contrib.bulk.exceptions import ColumnError, FileFormatError
from user_service.contrib.bulk.models import ColumnChoices
from user_service.contrib.bulk.readers.columns import Column, Name, find_names
from user_service.contrib.bulk.readers.headers import NAME_KINDS, Role, normalize_header
from user_service.contrib.bulk.readers.people import Person, find_email_columns, find_owner, select_person
from user_service.contrib.bulk.readers.statuses import StatusColumn, find_status_columns
from user_service.contrib.bulk.readers.table import Table
from user_service.contrib.bulk.readers.timezones import find_timezone_column
from user_service.contrib.bulk.readers.week_columns import find_week_layout, has_responses
from user_service.contrib.bulk.readers.week_layouts import WeekLayout
from user_service.contrib.bulk.serializers import UserImportSerializer

# Columns that `export_users` writes. Other products may use the same headers for other data.
_EXPORT_FIELDS = ("week", "created_at", "updated_at")
_KINDS_WITH_OWN_RULES = ("", "email", "login", "unused_name_part", *NAME_KINDS, "timezone", "intervals", "availability")
NO_COLUMN = "none"
_MAX_SAMPLE_LENGTH = 40
_MAX_CANDIDATES = 10  # for each option


class Layout(NamedTuple):
    """All columns of a table, and those to import.

    Attributes:
        fields: The columns beside the name, the email and the week, by kind.
        is_week_chosen: Whether an option has named a column of the week.
        has_responses: Whether the rows are the responses to a form.
        statuses: The columns that can say that the hours of a row are not free.
    """

    columns: list[Column]
    person: Person
    fields: dict[str, Column]
    week: WeekLayout | None
    is_week_chosen: bool
    has_responses: bool
    statuses: list[StatusColumn]


def select_layout(table: Table, choices: ColumnChoices) -> Layout:
    """Select the columns to import. If they are missing or in doubt, raise a FileFormatError with the candidates."""
    # The cells of a row that is wider than the header may be in the wrong columns.
    rows = [row for row in table.first_rows if row.width <= table.header.width] or table.first_rows
    sample = [row.cells + [""] * len(table.header.cells) for row in rows]
    columns = [Column(index, text, sample) for index, text in enumerate(table.header.cells)]
    emails, names = find_email_columns(columns), find_names(columns)
    try:
        person = _select_person(columns, emails, names, choices)
    except ColumnError as exc:
        raise FileFormatError(f"{exc}\n{_format_candidates(columns, emails, names)}") from None
    try:
        return _build_layout(columns, person, names, choices)
    except ColumnError as exc:
        raise FileFormatError(f"{exc}{_format_field_options(columns, exc)}") from None


def _build_layout(columns: list[Column], person: Person, names: list[Name], choices: ColumnChoices) -> Layout:
    others = [column for column in columns if column not in (*person.emails, *person.name.columns)]
    is_own = partial(_is_own, person, names)
    fields = _select_fields(columns, person, names)
    week = None
    if choices.availability.lower() != NO_COLUMN:
        chosen = _get_column(columns, choices.availability) if choices.availability else None
        week = find_week_layout(others, chosen, is_own)
    else:
        fields.pop("week", None)
    if not choices.timezone:
        # In a Google Groups export, the time zone belongs to the join time, not to the member.
        candidates = [] if _find_by_header(columns, "Join hour") else others
        if timezone := find_timezone_column(candidates, is_own, has_week=week is not None):
            fields = {"timezone": timezone} | fields
    elif choices.timezone.lower() != NO_COLUMN:
        fields = {"timezone": _get_column(columns, choices.timezone)} | fields
    statuses = find_status_columns(column for column in others if column not in week.columns) if week else []
    return Layout(columns, person, fields, week, bool(choices.availability), has_responses(columns, week), statuses)


def _is_own(person: Person, names: list[Name], column: Column) -> bool:
    """Return whether a column of hours or time zones is the person's: its header names nobody else."""
    own = person.name.qualifiers | person.emails[0].header.qualifiers
    others = (name.qualifiers for name in names if name.is_labeled and name.role != Role.THING)
    qualifiers = column.header.qualifiers
    is_foreign = column.header.names_other_person or any(words and words <= qualifiers for words in others)
    return bool(own & qualifiers) or not is_foreign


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
    """Return the columns other than email and name that describe the person, and are found by their header."""
    own = {person.name.qualifiers, person.emails[0].header.qualifiers} - {frozenset()}
    foreign = {name.qualifiers for name in names if name.is_labeled} - {frozenset()}
    fields: dict[str, Column] = {}
    for column in sorted(columns, key=lambda column: (not column.values, column.header.qualifiers not in own)):
        header = column.header
        is_unclaimed = header.role < Role.UNKNOWN or (header.role == Role.UNKNOWN and header.is_bare)
        is_own = header.qualifiers in own or (is_unclaimed and header.qualifiers not in foreign)
        if is_own and header.kind not in _KINDS_WITH_OWN_RULES:
            fields.setdefault(header.kind, column)
    for column in columns:
        field = column.header.text.lower()
        if field in _EXPORT_FIELDS and column.values:
            with suppress(ValidationError):
                UserImportSerializer.shared().fields[field].run_validation(column.values[0])
                fields[field] = column
    return fields


def _format_candidates(columns: list[Column], emails: list[Column], names: list[Name]) -> str:
    """Return a line for each option that the user may want to paste, with a sample value."""
    lines = ["Choose the columns with these options. Repeat --name-column for the parts of a name, in their order."]
    name_columns = [column for name in names for column in name.columns]
    for field, candidates in (("email", emails), ("name", name_columns)):
        lines += [_format_option(columns, field, column) for column in (candidates or columns)[:_MAX_CANDIDATES]]
    return "\n".join(lines)


def _format_field_options(columns: list[Column], exc: ColumnError) -> str:
    if not exc.field:
        return ""
    lines = [_format_option(columns, exc.field, columns[index]) for index in exc.candidates[:_MAX_CANDIDATES]]
    lines.append(f"  {f'--{exc.field}-column {NO_COLUMN}':<44} to import no {exc.field}")
    return "\n".join(["", "Correct the file, or choose with an option:", *lines])


def _format_option(columns: list[Column], field: str, column: Column) -> str:
    text = column.header.text
    is_usable = text.isprintable() and text[:1].isalpha() and len(_find_by_header(columns, text)) == 1
    option = f"--{field}-column {shlex.quote(text) if is_usable else column.index + 1}"
    return f"  {option:<44} for {''.join(column.values[:1])[:_MAX_SAMPLE_LENGTH]!r}"
