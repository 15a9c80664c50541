"""Choose the columns of a CSV file to import, from its headers and its first rows.

A row may describe several people, as in "Host name, Host email, Guest name, Guest email". The header says whose data
a column holds (see `Party`), and only one of these people is imported:

1. The email column is recognized by its header, or else as the only column that holds emails. Hosts and third parties,
   such as parents, are never imported. Staff are only imported if the file has nobody else.
2. The name and all other columns must describe the owner of that email.
3. Among several columns of one kind, a row uses the best match that is not empty. Private emails come last.
4. If these rules leave a choice between different people, the file is rejected.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import chain, combinations

from rest_framework.exceptions import ValidationError

from user_service.contrib.bulk.exceptions import AmbiguousColumnsError, FileFormatError, MissingColumnError
from user_service.contrib.bulk.models import ColumnChoices
from user_service.contrib.bulk.readers.headers import (
    COLUMN_HEADERS,
    USERNAME_HEADERS,
    Header,
    Party,
    normalize_header,
    parse_header,
)
from user_service.contrib.bulk.readers.values import is_email_list
from user_service.contrib.bulk.serializers import UserImportSerializer
from user_service.timeparse import AmbiguousRangeError, parse_ranges

REAL_NAME_KINDS = ("name", "inverted_name", "first_name", "last_name")
NAME_KINDS = (*REAL_NAME_KINDS, "display_name")
# Columns that `export_users` writes. Other products may use the same headers for other data.
_EXPORT_FIELDS = ("week", "created_at", "updated_at")
_NEVER_IMPORTED = (Party.HOST, Party.THIRD_PARTY)


@dataclass(frozen=True, slots=True)
class Column:
    """A column, with its non-empty values in the first rows."""

    index: int
    header: Header
    values: list[str]

    @property
    def holds_emails(self) -> bool:
        """Whether more than half of the values are email addresses."""
        return sum(map(is_email_list, self.values)) > len(self.values) / 2

    @property
    def distinct_count(self) -> int:
        return len(set(self.values))


@dataclass(frozen=True, slots=True)
class Layout:
    """All columns of a file, and those to import. A kind is a key of COLUMN_HEADERS, such as `first_name`.

    Attributes:
        selected: The columns to import, by kind. A row uses the first non-empty column of each kind.
        email_labels: In an address book, maps the index of an email column to the index of its "Home" or "Work" label.
    """

    columns: list[Column]
    selected: dict[str, list[Column]]
    email_labels: dict[int, int]

    @property
    def used_columns(self) -> dict[str, list[str]]:
        """The headers by field. All parts of a name count as `name`."""
        headers: dict[str, list[str]] = {}
        for kind, columns in self.selected.items():
            field = "name" if kind in NAME_KINDS else kind
            headers.setdefault(field, []).extend(column.header.text for column in columns)
        return headers

    @property
    def ignored_columns(self) -> list[str]:
        used = {column.index for columns in self.selected.values() for column in columns}
        return [column.header.text for column in self.columns if column.header.text and column.index not in used]

    @property
    def is_address_book(self) -> bool:
        """Address books number their email columns: "E-mail 1", "E-mail 2"."""
        return any(re.search(r"\d", column.header.text) for column in self.selected["email"])


def select_columns(headers: Sequence[str], sample: Sequence[Sequence[str]], choices: ColumnChoices) -> Layout:
    """Choose the columns to import. `sample` has the cells of the first rows.

    Raises:
        MissingColumnError: There is no email column or no name column, so this line may not be the header.
        AmbiguousColumnsError: The file describes several people per row, or two columns have the same header.
    """
    columns = [
        Column(index, parse_header(header), [row[index] for row in sample if index < len(row) and row[index]])
        for index, header in enumerate(headers)
    ]
    email_columns = [_get_column(columns, choices.email)] if choices.email else _select_email_columns(columns)
    if choices.name:
        name_columns = {"name": [_get_column(columns, choices.name)]}
    else:
        name_columns = _select_name_columns(columns, email_columns[0], is_email_chosen=bool(choices.email))
    if not choices.email:
        _validate_no_duplicates(email_columns, "--email-column")
        _validate_not_host_email(columns, email_columns[0], name_columns)
        _validate_not_private_email(columns, email_columns)
        _validate_not_third_party_email(columns, email_columns[0], name_columns)
    selected = {"email": email_columns, **name_columns, **_select_other_fields(columns, email_columns[0].header)}
    return Layout(columns, selected, _find_email_labels(columns, email_columns))


def _get_column(columns: list[Column], header_or_number: str) -> Column:
    """Return the column that a command-line option names. Numbers start at 1."""
    matches = [
        column for column in columns if normalize_header(column.header.text) == normalize_header(header_or_number)
    ]
    if len(matches) > 1:
        raise AmbiguousColumnsError(
            f"Several columns have this header: {_format_columns(matches)}. Use the column number instead."
        )
    if matches:
        return matches[0]
    if header_or_number.isdecimal() and 1 <= int(header_or_number) <= len(columns):
        return columns[int(header_or_number) - 1]
    raise MissingColumnError(f"There is no column {header_or_number!r}. The columns are: {_format_columns(columns)}.")


def _select_email_columns(columns: list[Column]) -> list[Column]:
    """Return the email columns of the party to import, best first."""
    candidates = [column for column in columns if _has_email_header(column) and not _is_placeholder(column, columns)]
    has_importable_candidate = any(column.header.party not in _NEVER_IMPORTED for column in candidates)
    if not has_importable_candidate:
        return [_find_email_column_by_values(columns)]

    subjects = _filter_by_party(candidates, Party.SUBJECT)
    guests = _filter_by_party(candidates, Party.GUEST)
    if subjects and guests:
        # "Email" beside "Guest email" could belong to the host, or to someone who brings a guest. It is only
        # unambiguous if the guests' columns are empty.
        if any(column.values and _identifies_person(column) for column in _filter_by_party(columns, Party.GUEST)):
            raise _build_ambiguous_emails_error(candidates)
        email_columns = subjects
    elif guests:
        email_columns = guests
        if len(_get_roles(email_columns)) > 1:
            # In "Invitee name, Invitee email, Guest emails", import the role that also has a name.
            named_roles = _get_roles([column for column in columns if _has_name_header(column)])
            email_columns = [column for column in guests if column.header.role in named_roles]
        if len(_get_roles(email_columns)) != 1:
            raise _build_ambiguous_emails_error(candidates)
    else:
        email_columns = subjects or _filter_by_party(candidates, Party.STAFF)
    return sorted(email_columns, key=lambda column: (column.header.is_private, _rank(column, "email")))


def _has_email_header(column: Column) -> bool:
    """Return whether the header names an email. "Username" only does if the column contains an address."""
    if column.header.key in USERNAME_HEADERS:
        return any("@" in value for value in column.values)
    return column.header.key in COLUMN_HEADERS["email"]


def _is_placeholder(column: Column, columns: list[Column]) -> bool:
    """Return whether an email column only has text such as "anonymous", while another has this party's emails."""
    if not column.values or any("@" in value for value in column.values):
        return False
    return any(_may_hold_main_email(other) and _is_same_party(other.header, column.header) for other in columns)


def _may_hold_main_email(column: Column) -> bool:
    """Return whether a column may have a person's main address, even if its header is unknown."""
    header = column.header
    return header.mentions_email and column.holds_emails and not header.is_private and not header.is_backup


def _find_email_labels(columns: list[Column], email_columns: list[Column]) -> dict[int, int]:
    """Pair "E-mail 1 - Value" with "E-mail 1 - Label" or "E-mail 1 - Type"."""
    labels = {}
    for column in columns:
        value_header = re.sub("(?:label|type)$", "value", column.header.key)
        for email_column in email_columns:
            if email_column is not column and normalize_header(email_column.header.text) == value_header:
                labels[email_column.index] = column.index
    return labels


def _find_email_column_by_values(columns: list[Column]) -> Column:
    """Return the only column that holds emails, in a file without a known email header. Raise MissingColumnError."""
    with_emails = [column for column in columns if column.holds_emails]
    # A header such as "Where can we email you?" decides between several columns.
    labeled = [
        column for column in with_emails if column.header.mentions_email and column.header.party not in _NEVER_IMPORTED
    ]
    candidates = labeled if len(labeled) == 1 else with_emails
    if len(candidates) == 1 and candidates[0].header.party not in _NEVER_IMPORTED:
        return candidates[0]
    raise MissingColumnError(
        f"No column for the email was found. The columns are: {_format_columns(columns)}. "
        "Choose one with --email-column."
    )


def _select_name_columns(
    columns: list[Column], email_column: Column, *, is_email_chosen: bool
) -> dict[str, list[Column]]:
    """Return the name columns that describe the owner of the email, by kind."""
    name_columns = [column for column in columns if _has_name_header(column)]
    own_name_columns = [column for column in name_columns if _is_same_party(column.header, email_column.header)]
    if not own_name_columns:
        if role_column := _find_role_column(columns, email_column.header, has_other_names=bool(name_columns)):
            return {"name": [role_column]}
        own_name_columns = _find_fallback_name_columns(
            columns, name_columns, email_column, is_email_chosen=is_email_chosen
        )
    if not own_name_columns:
        raise MissingColumnError(
            f"No column for the name was found. The columns are: {_format_columns(columns)}. "
            "Choose one with --name-column.",
            has_email=True,
        )

    selected = {}
    for kind in NAME_KINDS:
        if matches := _filter_by_kind(own_name_columns, kind):
            _validate_no_duplicates(matches, "--name-column")
            # A row without a full name falls back to the next such column. The other kinds use one column each.
            selected[kind] = matches if kind == "name" else [_get_first_non_empty(matches)]
    return selected


def _find_role_column(columns: list[Column], email_header: Header, *, has_other_names: bool) -> Column | None:
    """Return a column whose header is only the role, such as "Guest" beside "Guest email".

    If none of its values contains a space, they may be ids or logins. It is then only used if the file has no name
    column.
    """
    if not email_header.role:
        return None
    for column in columns:
        is_only_role = column.header.role == email_header.role and not column.header.key
        if is_only_role and not column.holds_emails:
            has_full_names = any(" " in value for value in column.values)
            if has_full_names or not has_other_names:
                return column
    return None


def _find_fallback_name_columns(
    columns: list[Column], name_columns: list[Column], email_column: Column, *, is_email_chosen: bool
) -> list[Column]:
    """Return the name columns for an email whose own party has none.

    Often only one of the two headers has a role: "Name" beside "User email", or "Participant name" beside "Email".
    Such columns are paired unless they could describe two people. With --email-column, they are always paired.
    """
    if email_column.header.party == Party.STAFF:
        has_second_person = any(column.header.party == Party.GUEST for column in name_columns)
    else:
        has_second_person = any(
            column.header.party in (Party.HOST, Party.STAFF) and _identifies_person(column) for column in columns
        )
    if has_second_person and not is_email_chosen:
        return []
    if email_column.header.party == Party.SUBJECT:
        return _filter_by_party(name_columns, Party.GUEST) or _filter_by_party(name_columns, Party.STAFF)
    return _filter_by_party(name_columns, Party.SUBJECT)


def _select_other_fields(columns: list[Column], email_header: Header) -> dict[str, list[Column]]:
    """Return the columns other than email and name, such as the time zone, by kind."""
    own_columns = _filter_by_owner(columns, email_header)
    selected = {}
    for kind in COLUMN_HEADERS:
        if kind not in ("email", "availability", *NAME_KINDS) and (matches := _filter_by_kind(own_columns, kind)):
            _validate_no_duplicates(matches)
            selected[kind] = [_get_first_non_empty(matches)]
    # Other products use "Availability" for values such as "Full-time", so the values decide.
    for column in _filter_by_kind(own_columns, "availability"):
        if any(map(_looks_like_intervals, column.values)):
            selected.setdefault("intervals", [column])
    for column in columns:
        field = column.header.text.lower()
        if field in _EXPORT_FIELDS and column.values and _is_valid(field, column.values[0]):
            selected[field] = [column]
    # In a Google Groups export, the time zone belongs to the join time, not to the member.
    if any(column.header.key == "joinhour" for column in columns):
        selected.pop("timezone", None)
    return selected


def _filter_by_owner(columns: list[Column], email_header: Header) -> list[Column]:
    """Return the columns that describe the owner of the email."""
    identified_roles = _get_roles([column for column in columns if _identifies_person(column)])

    def describes_owner(header: Header) -> bool:
        if _is_same_party(header, email_header):
            return True
        if header.party in _NEVER_IMPORTED:
            return False
        if not header.role:
            return True
        # "Participant time zone" belongs to "Email", unless the participant has a name or an email of their own.
        return email_header.party == Party.SUBJECT and header.role not in identified_roles

    return [column for column in columns if describes_owner(column.header)]


def _validate_no_duplicates(columns: list[Column], option: str = "") -> None:
    for first, second in combinations(columns, 2):
        if normalize_header(first.header.text) == normalize_header(second.header.text):
            alternative = f", or pass its number to {option}" if option else ""
            raise AmbiguousColumnsError(
                f"The columns {_format_columns([first, second])} are duplicates. "
                f"Remove or rename one of them{alternative}."
            )


def _validate_not_host_email(
    columns: list[Column], email_column: Column, name_columns: dict[str, list[Column]]
) -> None:
    """Reject a meeting report whose email column repeats the host's address in every row.

    A repeated address alone proves nothing, because a file may list one user twice. It is taken for the host's if
    another column has varying emails, or if the imported names vary while another name, the host's, is repeated too.
    """
    is_email_repeated = len(email_column.values) > 1 and email_column.distinct_count == 1
    if not is_email_repeated:
        return
    has_varying_emails = any(column.holds_emails and column.distinct_count > 1 for column in columns)
    has_varying_names = any(column.distinct_count > 1 for column in chain.from_iterable(name_columns.values()))
    has_repeated_name = any(
        column.header.key in ("name", *USERNAME_HEADERS) and column.distinct_count == 1
        for column in columns
        if column.header.party != Party.THIRD_PARTY
    )
    if has_varying_emails or (has_varying_names and has_repeated_name):
        raise AmbiguousColumnsError(
            f"All rows have the same email in the column {_format_columns([email_column])}, "
            f"which is probably the host's. The columns are: {_format_columns(columns)}. "
            "Choose with --email-column and --name-column."
        )


def _validate_not_private_email(columns: list[Column], email_columns: list[Column]) -> None:
    """Reject a file whose only recognized email is private, while another column may have the work address."""
    if not email_columns[0].header.is_private:
        return
    others = [
        column for column in columns if _may_hold_main_email(column) and column.header.party not in _NEVER_IMPORTED
    ]
    if others:
        raise AmbiguousColumnsError(
            f"The column {_format_columns(email_columns[:1])} has private emails, "
            f"and {_format_columns(others)} may have work emails. Choose with --email-column."
        )


def _validate_not_third_party_email(
    columns: list[Column], email_column: Column, name_columns: dict[str, list[Column]]
) -> None:
    """Reject "Student name, Parent name, Email", where the email may belong to the student or to the parent."""
    if email_column.header.role or email_column.index == 0:
        return
    previous = columns[email_column.index - 1]
    follows_third_party = previous.header.party == Party.THIRD_PARTY and _has_name_header(previous)
    third_party_has_email = any(
        _has_email_header(column) and column.header.role == previous.header.role for column in columns
    )
    names_have_role = all(column.header.role for column in chain.from_iterable(name_columns.values()))
    if follows_third_party and names_have_role and not third_party_has_email:
        raise AmbiguousColumnsError(
            f"The column {_format_columns([email_column])} may belong to {_format_columns([previous])}. "
            "Choose with --email-column and --name-column."
        )


def _build_ambiguous_emails_error(candidates: list[Column]) -> FileFormatError:
    return AmbiguousColumnsError(
        f"The columns {_format_columns(candidates)} have the emails of different people. "
        "Choose with --email-column and --name-column."
    )


def _filter_by_party(columns: list[Column], party: Party) -> list[Column]:
    return [column for column in columns if column.header.party == party]


def _get_roles(columns: list[Column]) -> set[str]:
    return {column.header.role for column in columns}


def _filter_by_kind(columns: list[Column], kind: str) -> list[Column]:
    """Return the columns of one kind, best match first."""
    matches = [column for column in columns if column.header.key in COLUMN_HEADERS[kind]]
    return sorted(matches, key=lambda column: _rank(column, kind))


def _rank(column: Column, kind: str) -> tuple[bool, int]:
    """Return a sort key: exact headers first, then in the order of COLUMN_HEADERS."""
    return not column.header.is_exact, COLUMN_HEADERS[kind].index(column.header.key)


def _get_first_non_empty(columns: list[Column]) -> Column:
    return next((column for column in columns if column.values), columns[0])


def _identifies_person(column: Column) -> bool:
    return _has_email_header(column) or _has_name_header(column)


def _has_name_header(column: Column) -> bool:
    return any(column.header.key in COLUMN_HEADERS[kind] for kind in NAME_KINDS)


def _is_same_party(header: Header, other: Header) -> bool:
    """Return whether two headers describe the same person.

    "Student name" and "Email" do, because a row has only one subject. "Invitee name" and "Guest email" do not.
    """
    return header.party == other.party and (header.party == Party.SUBJECT or header.role == other.role)


def _looks_like_intervals(value: str) -> bool:
    """Also accept an ambiguous range such as "9-5", so that its row is reported instead of imported without it."""
    try:
        return bool(parse_ranges(value))
    except ValueError as exc:
        return isinstance(exc, AmbiguousRangeError)


def _is_valid(field: str, value: str) -> bool:
    try:
        UserImportSerializer().fields[field].run_validation(value)
    except ValidationError:
        return False
    return True


def _format_columns(columns: list[Column]) -> str:
    return ", ".join(f"{column.header.text!r} ({column.index + 1})" for column in columns if column.header.text)
