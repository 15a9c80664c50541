"""The columns of a CSV table, and what their values show: which hold emails, and which make up a name."""

import re
from collections import defaultdict
from dataclasses import dataclass
from functools import cached_property
from itertools import pairwise

from user_service.contrib.bulk.readers.headers import NAME_KINDS, Role, parse_header
from user_service.contrib.bulk.readers.values import is_email_list, is_identifier, is_usual, resembles

MOST = 0.5  # a resemblance above this share of the rows is evidence
_ORDINAL = re.compile(r"(?:first|last)[ _](?!.*name)\w", re.IGNORECASE)  # "Last status"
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
        is_login = " " not in name and name.lower() != name.upper()  # scripts without case may not use spaces
        if first and last and (not name or is_login):
            return f"{first} {last}"
        if not name:
            return ("" if "@" in values["display_name"] else values["display_name"]) or first or last
        if name != values["any_name"] or self.parts.keys() >= {"first_name", "last_name"}:
            return name
        # In "Vorname, Name", the second column may be the last name or the full name. Add the half that it lacks.
        words = set(name.casefold().replace(",", " ").split())
        return name if set((first or last).casefold().split()) < words else f"{first} {name} {last}".strip()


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
    names = [Name(_sort_parts(group, logins), key, group[0].header.role) for key, group in groups.items()] + others
    if any(name.is_labeled and name.role in (Role.SUBJECT, Role.STAFF) and name.has_several_words for name in names):
        # Beside "Student name", a nickname is no second person.
        names = [name for name in names if name.has_several_words or name.parts.keys() != {"display_name"}]
    emails = [column for column in columns if column.holds_emails]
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
