"""The columns of a CSV table, and what their values show: which hold emails, and which make up a name."""

import re
from collections import defaultdict
from dataclasses import dataclass
from functools import cached_property
from itertools import pairwise

from user_service.contrib.bulk.readers.tables.headers import (
    NAME_KINDS,
    Role,
    normalize_header,
    normalize_words,
    parse_header,
)
from user_service.contrib.bulk.readers.values import FORMULA_ERROR, is_email_list, is_identifier, is_usual, resembles

MOST = 0.5  # a resemblance above this share of the rows is evidence
_ORDINAL = re.compile(r"(?:first|last)[ _](?!.*name)\w", re.IGNORECASE)  # "Last status"
_VAGUE_HEADERS = ("first", "last", "sn")  # also a first choice, a last visit or a serial number
_FULL = re.compile("full|complet|voll", re.IGNORECASE)
_HALVES = frozenset({"first_name", "last_name"})
_NO_QUALIFIERS: frozenset[str] = frozenset()


class Column:
    """A column, judged by its header and by `sample`, the first rows of its table."""

    def __init__(self, index: int, text: str, sample: list[list[str]]) -> None:
        self.index = index
        self.sample = sample
        self.cells = [row[index] for row in sample]
        self.values = [cell for cell in self.cells if cell]
        self.distinct_count = len({value.casefold() for value in self.values})
        self.is_constant = len(self.values) > 1 and self.distinct_count == 1
        self.has_several_words = is_usual(" " in value for value in self.values)
        self.starts_with_digits = is_usual(value[0].isdigit() and not is_identifier(value) for value in self.values)
        # Below a header such as "Email", one address is enough. The other values are errors of their rows.
        is_enough = any if parse_header(text).kind in ("email", "login") else is_usual
        self.holds_emails = is_enough(map(is_email_list, self.values))
        self.header = parse_header(text, holds_emails=self.holds_emails)
        self.has_errors = any(map(FORMULA_ERROR.fullmatch, self.values))
        self.words = normalize_words(text)
        self.is_vague = normalize_header(text) in _VAGUE_HEADERS
        texts = [value for value in self.values if any(map(str.isalpha, value)) and not value[0].isdigit()]
        self.may_hold_names = not self.values or not (self.holds_emails or all(map(is_identifier, texts)))


@dataclass(frozen=True, eq=False)
class Name:
    """The columns that make up the name of one person.

    Attributes:
        parts: The columns by kind. Those of `name_part` are joined. Of other kinds, a row uses the first with a value.
        is_labeled: Whether a header calls it a name. Otherwise, only the values can show that it is one.
    """

    parts: dict[str, list[Column]]
    qualifiers: frozenset[str] = _NO_QUALIFIERS
    role: Role = Role.PLAIN
    is_labeled: bool = True

    @property
    def columns(self) -> list[Column]:
        return [column for kind in NAME_KINDS for column in self.parts.get(kind, [])]

    @cached_property
    def cells(self) -> list[str]:
        return [self.build(row) for row in self.columns[0].sample]

    @cached_property
    def has_several_words(self) -> bool:
        return is_usual(" " in name for name in self.cells if name)

    @cached_property
    def has_whole_names(self) -> bool:
        """Whether the column of the kind `any_name` has whole names: its header says so, or most contain their half."""
        column = self.parts["any_name"][0]
        halves = [half for half in self.columns if half.header.kind in _HALVES]
        pairs = [pair for half in halves for pair in zip(column.cells, half.cells, strict=True) if all(pair)]
        return bool(_FULL.search(column.header.text)) or is_usual(_contains(name, half) for name, half in pairs)

    def compute_resemblance(self, email: Column) -> float:
        """Return the share of addresses that resemble their row's name. One that several names share does not count."""
        names: dict[str, set[str]] = defaultdict(set)
        for address, name in zip(email.cells, self.cells, strict=True):
            if name and "@" in address:
                names[address].add(name)
        matches = [len(found) == 1 and resembles(min(found), address) for address, found in names.items()]
        return sum(matches) / len(matches) if matches else 0

    def build(self, row: list[str]) -> str:
        """Return the full name in a row."""
        values = dict.fromkeys(NAME_KINDS, "")
        for kind, columns in self.parts.items():
            usable = [value for column in columns if (value := row[column.index]) and not is_identifier(value)]
            values[kind] = " ".join(usable if kind == "name_part" else usable[:1])
        first, last = values["first_name"], f"{values['name_part']} {values['last_name']}".strip()
        inverted = " ".join(reversed(values["inverted_name"].split(",", 1)))
        name = values["name"] or inverted or values["any_name"]
        is_one_word = " " not in name and name.lower() != name.upper()  # scripts without case may not use spaces
        is_login = is_one_word and not values["name"]
        if first and last and (not name or is_login):
            return f"{first} {last}"
        if not name:
            return ("" if "@" in values["display_name"] else values["display_name"]) or first or last
        if name != values["any_name"] or self.parts.keys() >= {"first_name", "last_name"}:
            return name
        # In "Vorname, Name", the second column may be the last name or the full name. Add the half that it lacks.
        is_whole = _contains(name, first or last) or (not is_one_word and self.has_whole_names)
        return name if is_whole else f"{first} {name} {last}".strip()


def _contains(name: str, part: str) -> bool:
    return set(part.casefold().split()) < set(name.casefold().replace(",", " ").split())


def find_by_header(columns: list[Column], text: str) -> list[Column]:
    return [column for column in columns if column.words.replace(" ", "") == normalize_header(text)]


def find_names(columns: list[Column]) -> list[Name]:
    """Return a name for each group of name columns. Each other column with text is a possible name of its own."""
    labeled, others, logins = [], [], []
    for column in columns:
        header = column.header
        if header.kind in NAME_KINDS and column.may_hold_names and header.role != Role.THING:
            labeled.append(column)
        elif header.kind == "login" and header.role != Role.UNKNOWN and column.has_several_words:  # "User name"
            others.append(Name({"display_name": [column]}, header.qualifiers or frozenset({"user"}), Role.STAFF))
        elif header.role == Role.PLAIN and (header.kind == "login" or ("name" in header.kind and column.holds_emails)):
            logins.append(column)
        elif not header.kind and column.values and column.may_hold_names and header.role != Role.THING:
            others.append(Name({"name": [column]}, header.qualifiers, header.role, is_labeled=False))
    groups = _group_by_qualifiers(labeled)
    emails = [column for column in columns if column.holds_emails]
    names = _merge_variants(groups, emails) or [
        Name(_sort_parts(_select_parts(group, columns), logins), key, group[0].header.role)
        for key, group in groups.items()
    ]
    names += others
    if any(name.is_labeled and name.role in (Role.SUBJECT, Role.STAFF) and name.has_several_words for name in names):
        # Beside "Student name", a nickname is no second person.
        names = [name for name in names if name.has_several_words or name.parts.keys() != {"display_name"}]
    has_resemblance = any(name.compute_resemblance(email) > MOST for name in names for email in emails)
    numbered = [column for column in columns if column.header.text.lower() == "name" and column.starts_with_digits]
    if numbered and not has_resemblance and all(name.role >= Role.UNKNOWN for name in names):
        return [Name({"name": numbered})]  # a list of rooms, such as 101
    if any(name.is_labeled and any(name.cells) for name in names):
        return [name for name in names if any(name.cells)]
    if logins and not groups and not has_resemblance:
        return [Name({"display_name": logins})]  # better than no name
    return names


def _group_by_qualifiers(columns: list[Column]) -> dict[frozenset[str], list[Column]]:
    groups: dict[frozenset[str], list[Column]] = {}
    for column in columns:
        groups.setdefault(column.header.qualifiers, []).append(column)
    groups = {key: group for key, group in groups.items() if len(group) > 1 or not _ORDINAL.match(group[0].header.text)}
    # In "Student first name, Last name", the qualifier applies to both halves.
    for left, right in pairwise(list(groups.values())):
        is_pair = sorted(column.header.kind for column in left + right) == ["first_name", "last_name"]
        if is_pair and groups.get(_NO_QUALIFIERS) in (left, right):
            (right if groups[_NO_QUALIFIERS] is left else left).extend(groups.pop(_NO_QUALIFIERS))
    return groups


def _merge_variants(groups: dict[frozenset[str], list[Column]], emails: list[Column]) -> list[Name]:
    """Return one name for "Name (preferred), First name (civil), Last name (civil)", and none for other headers.

    Remarks in brackets describe the names of one person, unless they name a role or an email has one of them too.
    """
    columns = [column for group in groups.values() for column in group]
    by_kind = {column.header.kind: column for column in columns}
    are_remarks = all(column.header.is_bare and column.header.role == Role.UNKNOWN for column in columns)
    has_own_email = any(email.header.qualifiers in groups for email in emails)
    if len(groups) < 2 or len(columns) != 3 or by_kind.keys() != {"any_name", *_HALVES} or has_own_email:
        return []
    by_kind["name"] = by_kind.pop("any_name")
    return [Name({kind: [column] for kind, column in by_kind.items()})] if are_remarks else []


def _select_parts(group: list[Column], columns: list[Column]) -> list[Column]:
    """Return the parts of a name. Add the number in "Room, 101", and omit the "First" in "Name, Email, First"."""
    by_kind = {column.header.kind: column for column in group}
    if len(by_kind.keys() & _HALVES) == 1 and (name := by_kind.get("any_name") or by_kind.get("name")):
        return [column for column in group if not column.is_vague or _completes(column, name)]
    kinds = {"any_name", *_HALVES}
    if len(group) > 1 or group[0].header.kind not in kinds:
        return group
    numbers = [
        column
        for column in columns
        if column.header.kind in kinds - by_kind.keys() and column.header.qualifiers == group[0].header.qualifiers
        if column.starts_with_digits and not column.is_vague
    ]
    return group + numbers[:1]


def _completes(vague: Column, name: Column) -> bool:
    """Return whether a column holds the other half of one-word names: it is beside them, or its header is "Last"."""
    is_adjacent = abs(vague.index - name.index) == 1
    return not name.has_several_words and (is_adjacent or normalize_header(vague.header.text) == "last")


def _sort_parts(columns: list[Column], logins: list[Column]) -> dict[str, list[Column]]:
    parts: dict[str, list[Column]] = {}
    for column in columns:
        parts.setdefault(column.header.kind, []).append(column)
    if parts.keys() - {"name_part"} == {"display_name", "last_name"}:  # "Preferred name, Last name"
        parts["any_name"] = parts.pop("display_name")
    for kind in parts.keys() - {"name_part"}:
        parts[kind].sort(key=lambda column: len(column.header.text))  # "First name" before "Legal first name"
    parts.get("any_name", []).sort(key=lambda column: not column.has_several_words)
    if logins and logins[0].may_hold_names and not columns[0].header.qualifiers:
        parts.setdefault("display_name", logins[:1])  # for rows without a name
    return parts
