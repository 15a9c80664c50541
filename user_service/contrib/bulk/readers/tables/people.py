"""Decide whose name and emails to import from a CSV file, whose rows may each describe several people.

1. Each email column gets an owner: the name with the same qualifiers, as in "Buyer name, Buyer email", or the name that
   resembles its addresses. An unknown header proves nothing, so the values must then support the match.
2. Among the owners, their `Role` decides, and then the number of different addresses.
3. If doubt remains, nobody is imported.
"""

import re
from itertools import combinations
from typing import NamedTuple

from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.readers.tables.columns import MOST, Column, Name
from user_service.contrib.bulk.readers.tables.headers import NAME_KINDS, Role, is_secondary, normalize_header
from user_service.contrib.bulk.readers.values import is_usual

_OPAQUE_ADDRESS = re.compile(r"[a-z]{0,3}[._-]?\d+[a-z]{0,2}@", re.IGNORECASE)  # s1234567@, ab123@


class Person(NamedTuple):
    """A name and the columns with this person's addresses, best first."""

    name: Name
    emails: list[Column]

    @property
    def distinct_count(self) -> int:
        return max(email.distinct_count for email in self.emails)


def find_email_columns(columns: list[Column]) -> list[Column]:
    """Return the columns that hold emails, and those whose header promises some further down."""
    found = [column for column in columns if column.holds_emails]
    labeled = [column for column in columns if column.header.kind == "email" and column.header.role != Role.UNKNOWN]
    emails = [column for column in columns if column in found or (column in labeled and not (found and column.values))]
    # A name column may hold addresses because its users have no name.
    return [column for column in emails if column.header.kind not in NAME_KINDS] or emails


def select_person(columns: list[Column], emails: list[Column], names: list[Name]) -> Person:
    """Return the person whom the rows are about. Raise FileFormatError if there is doubt."""
    owners = {email: find_owner(email, emails, names) for email in emails}
    ranked_emails = sorted(emails, key=_rank_email)
    distinct_owners = dict.fromkeys(filter(None, owners.values()))
    people = [Person(name, [email for email in ranked_emails if owners[email] is name]) for name in distinct_owners]
    people.sort(key=lambda person: (person.name.role, -person.distinct_count))
    person, *others = people or [_select_only_person(emails, names)]
    unowned = [email for email, owner in owners.items() if not owner and email.values and email not in person.emails]
    if any(_is_rival(other, person) for other in others) or any(_may_be_better(email, person) for email in unowned):
        raise FileFormatError("The rows have the emails of different people.")
    if _is_about_someone_else(person, columns, names):
        raise FileFormatError(
            f"The column {person.emails[0].header.text!r} seems to belong to a host or a third party."
        )
    if other_half := _find_other_half(person, names):
        raise FileFormatError(f"The column {other_half.header.text!r} may be a part of the name.")
    for left, right in combinations([column for column in person.emails + person.name.columns if column.values], 2):
        if normalize_header(left.header.text) == normalize_header(right.header.text) and left.cells != right.cells:
            raise FileFormatError(f"The columns {left.index + 1} and {right.index + 1} are both {left.header.text!r}.")
    if _is_assumed(person):
        raise FileFormatError(f"The addresses in {person.emails[0].header.text!r} may be someone else's.")
    return person


def _select_only_person(emails: list[Column], names: list[Name]) -> Person:
    """Pair the only name with the only email. Raise FileFormatError if there are more, or if it is someone else's."""
    possible = [name for name in names if any(name.cells) and (name.is_labeled or name.has_several_words)]
    known = [name for name in possible if name.is_labeled or name.role != Role.UNKNOWN]
    if len(known) == len(emails) == 1 and known[0].is_labeled:
        name, email = known[0], emails[0]
        similar = [other for other in possible if other.compute_resemblance(email) > MOST]
        has_third_party = max(name.role, email.header.role) > Role.UNKNOWN
        is_shared = email.is_constant and len(set(filter(None, name.cells))) > 1
        if name in similar or not (similar or has_third_party or is_shared):
            return Person(name, emails)
    raise FileFormatError("No column for the name was found that clearly belongs to the email.")


def _is_assumed(person: Person) -> bool:
    """Return whether one header has an unknown qualifier that the other lacks, and the values do not help."""
    name, email = person.name, person.emails[0]
    headers = (name.columns[0].header, email.header)
    has_unknown_header = any(header.role == Role.UNKNOWN and not header.is_bare for header in headers)
    are_namesakes = all(map(str.isdigit, name.qualifiers ^ email.header.qualifiers))
    return has_unknown_header and not are_namesakes and name.compute_resemblance(email) <= MOST


def _rank_email(column: Column) -> tuple[bool, bool, bool, bool]:
    """Sort private addresses last, logins before them, and a plain "Email" first."""
    header = column.header
    is_plain = normalize_header(header.text) in ("email", "mail")
    return is_secondary(header.text), header.kind == "login", header.role == Role.UNKNOWN, not is_plain


def find_owner(email: Column, emails: list[Column], names: list[Name]) -> Name | None:
    """Return the name that belongs to an email column. The values overrule the headers if they clearly disagree."""
    expected = _find_owner_by_headers(email, emails, names)
    is_third_party = email.header.role in (Role.HOST, Role.THIRD_PARTY)
    scores = {
        name: (name.has_several_words, name.compute_resemblance(email), name.is_labeled)
        for name in names
        if (name.is_labeled or name.has_several_words) and (name.role == email.header.role or not is_third_party)
    }
    similar = sorted((name for name in scores if scores[name][1] > MOST), key=scores.__getitem__, reverse=True)
    if not similar:
        return expected
    best = similar[0]
    if expected:
        is_comparable = any(re.search("[A-Za-z]", name) for name in expected.cells)  # addresses are in Latin letters
        if not (is_comparable and best.has_several_words) or 2 * expected.compute_resemblance(email) >= scores[best][1]:
            return expected
        if not best.is_labeled and best.role == Role.UNKNOWN:
            return None
    is_tie = any(scores[name] == scores[best] and name.cells != best.cells for name in similar)
    return None if is_tie else best


def _find_owner_by_headers(email: Column, emails: list[Column], names: list[Name]) -> Name | None:
    header = email.header
    labeled = [name for name in names if name.is_labeled]
    # "Guest" beside "Guest email" is a name, unless it looks like a login or an id.
    implied = [name for name in names if name.qualifiers and (name.has_several_words or not labeled)]
    for qualifiers in (header.qualifiers, {word for word in header.qualifiers if not word.isdigit()}):
        if namesakes := [name for name in labeled + implied if name.qualifiers == qualifiers]:
            return namesakes[0]

    # Student numbers and the like can neither support nor contradict a name, but each belongs to one person.
    is_distinct = email.distinct_count == len(email.values)
    is_opaque = is_distinct and is_usual(map(_OPAQUE_ADDRESS.match, email.values))
    if header.role == Role.PLAIN:
        taken = [other.header.qualifiers for other in emails]
        free = [name for name in labeled if name.qualifiers not in taken or name.role == Role.SUBJECT]
        return _find_owner_of_plain_email(email, free, is_opaque=is_opaque)

    other_roles = {other.header.role for other in emails if other is not email} - {Role.THIRD_PARTY}
    is_plausible = (
        (header.role < Role.UNKNOWN and other_roles <= {Role.UNKNOWN})
        or (header.role == Role.UNKNOWN and not other_roles and (header.is_bare or is_opaque))
        or (header.role == Role.SUBJECT and is_opaque)
    )
    subjects = [name for name in labeled if name.role <= Role.SUBJECT]
    return min(subjects, key=lambda name: name.role) if subjects and is_plausible else None


def _find_owner_of_plain_email(email: Column, names: list[Name], *, is_opaque: bool) -> Name | None:
    """Find the name for "Email" if all names have qualifiers, such as "Participant name"."""
    if len(names) == 1 and names[0].role == Role.UNKNOWN:
        return names[0] if is_opaque or names[0].columns[0].header.is_bare else None
    people = [name for name in names if name.role != Role.UNKNOWN or name.has_several_words]
    candidates = [name for name in people if name.role < Role.UNKNOWN]
    if len(people) == 1 or (is_opaque and len(candidates) == 1):
        return candidates[0] if candidates else None
    # In "Student name, Email, Parent name", an email follows its name. In any other order, it may be the parent's.
    preceding = [name for name in people if name.columns[0].index < email.index]
    is_clear = preceding and preceding[-1] in candidates and preceding[-1].role == min(name.role for name in preceding)
    return preceding[-1] if is_clear else None


def _is_rival(other: Person, person: Person) -> bool:
    """Return whether the file could as well be about `other`, who comes second."""
    if other.name.cells == person.name.cells or not other.distinct_count:
        return False
    # "Email" beside "Guest email" may be a host's, or that of someone who brings a guest.
    if other.name.role in (person.name.role, Role.GUEST):
        return other.distinct_count >= person.distinct_count
    return other.name.role <= Role.UNKNOWN and person.emails[0].is_constant and other.distinct_count > 1


def _may_be_better(email: Column, person: Person) -> bool:
    """Return whether a column without an owner may be the one to import."""
    header, best = email.header, person.emails[0]
    if header.role > Role.UNKNOWN or is_secondary(header.text):
        return False
    may_be_work_email = header.role == Role.UNKNOWN and is_secondary(best.header.text)
    return header.role < person.name.role or may_be_work_email or (best.is_constant and email.distinct_count > 1)


def _is_about_someone_else(person: Person, columns: list[Column], names: list[Name]) -> bool:
    """Detect "Name, Manager name, Manager email", and a list of guests with the email of their host in each row."""
    name, email = person.name, person.emails[0]
    subjects = [other for other in names if other.is_labeled and other.role <= Role.GUEST and any(other.cells)]
    if name.role == Role.HOST:
        return bool(subjects)
    if name.role >= Role.UNKNOWN and email.header.role != Role.PLAIN:
        return any(other.columns[0].index < name.columns[0].index and other.cells != name.cells for other in subjects)
    has_constant_login = any(column.header.kind == "login" and column.is_constant for column in columns)
    return email.is_constant and len(set(name.cells)) > 1 and has_constant_login and email.header.kind != "login"


def _find_other_half(person: Person, names: list[Name]) -> Column | None:
    """Return a column that completes names of one word, so that they match addresses such as ann.albers@."""
    if person.name.has_several_words:
        return None
    email = person.emails[0]
    for other in names:
        whole = Name({"name_part": person.name.columns + other.columns})
        separately = max(name.compute_resemblance(email) for name in (person.name, other))
        if other is not person.name and whole.compute_resemblance(email) - separately >= MOST:
            return other.columns[0]
    return None
