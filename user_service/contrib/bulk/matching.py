"""Decide which user each row of a table or an address book describes, and combine the rows of each user."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import islice
from typing import Any

from rest_framework.exceptions import ParseError

from user_service.contrib.bulk.hours import add_hours, to_bitmask
from user_service.contrib.bulk.models import Hours, ImportRow
from user_service.contrib.bulk.readers.rows import build_error_row
from user_service.contrib.bulk.services import BATCH_SIZE, get_users

_WORD = re.compile(r"\w+")


@dataclass(slots=True)
class _Person:
    """What the rows with one email say. This is compact, because a file can have a million people."""

    line: int  # of the first row
    name: str = ""
    timezone: str = ""
    hours: Hours = ()
    needs_timezone: bool = False
    other_fields: dict[str, Any] | None = None

    def is_other_person(self, name: str) -> bool:
        return bool(name and self.name) and name != self.name and _build_name_key(name) != _build_name_key(self.name)

    def add(self, row: ImportRow) -> None:
        """Raise ValueError if the row contradicts earlier ones."""
        fields = dict(row.values)
        del fields["email"]
        name, timezone = fields.pop("name", ""), fields.pop("timezone", "")
        is_added = self.hours and not row.is_correction
        self.hours = add_hours(self.hours, row.hours) if is_added else row.hours or self.hours
        if timezone and self.timezone and timezone != self.timezone and not row.is_correction:
            raise ValueError(f"{timezone} contradicts {self.timezone}")
        self.name = name or self.name
        self.timezone = timezone or self.timezone
        self.needs_timezone |= row.needs_timezone
        if fields:
            self.other_fields = (self.other_fields or {}) | fields

    def build_row(self, email: str) -> ImportRow:
        fields = {"email": email, "name": self.name, "timezone": self.timezone}
        values = {name: value for name, value in fields.items() if value} | (self.other_fields or {})
        warnings = []
        if (week := to_bitmask(self.hours)) is not None:
            values["week"] = week
        elif self.hours:
            warnings.append("The availability is not imported. It has only days off.")
        return ImportRow(self.line, values, warnings=warnings, needs_timezone=self.needs_timezone)


class People:
    """The users of a file. All rows are collected first, because the last one may add to the week of the first."""

    def __init__(self) -> None:
        self._by_email: dict[str, _Person] = {}
        self._bad_lines: dict[str, int] = {}  # by email, for people whose week would be incomplete

    def __len__(self) -> int:
        return len(self._by_email)

    def __iter__(self) -> Iterator[ImportRow]:
        """Yield one row for each user, in the order of their first rows."""
        for email, person in self._by_email.items():
            if line := self._bad_lines.get(email):
                yield build_error_row(person.line, ParseError(f"{email} is not imported, because line {line} is bad."))
            else:
                yield person.build_row(email)

    def find_without_timezone(self) -> Iterator[str]:
        """Yield the emails of the people with hours whose table has no column of time zones."""
        for email, person in self._by_email.items():
            if not (person.timezone or person.needs_timezone or email in self._bad_lines) and to_bitmask(person.hours):
                yield email

    def collect(self, rows: Iterator[ImportRow]) -> Iterator[ImportRow]:
        """Take in the valid rows. Yield the others, and the errors and warnings of the valid ones.

        Of several addresses, a row gets the first that already is a user, unless that user is another person in the
        file: a couple may share a home address. A row that repeats an earlier email under another name is rejected.
        """
        while batch := list(islice(rows, BATCH_SIZE)):
            stored = get_users([email for row in batch if row.other_emails for email in row.emails])
            stored_keys = {email: _build_name_key(user.name) for email, user in stored.items()}
            named = [row for row in batch if row.values] if stored_keys else []
            offered_by = {(email, _build_name_key(row.values.get("name", ""))) for row in named for email in row.emails}
            for row in batch:
                if row.values:
                    yield from self._add(self._select_email(row, stored_keys, offered_by), row)
                    continue
                self._bad_lines.update(dict.fromkeys(row.incomplete_emails, row.line))
                yield row

    def _select_email(self, row: ImportRow, stored_keys: dict[str, str], offered_by: set[tuple[str, str]]) -> str:
        if not row.other_emails:
            return row.email
        name = row.values.get("name", "")
        for email in row.emails:
            if email in self._by_email:
                is_own = not self._by_email[email].is_other_person(name)
            else:
                key = stored_keys.get(email)
                is_own = key is not None and (key == _build_name_key(name) or (email, key) not in offered_by)
            if is_own:
                return email
        return row.email

    def _add(self, email: str, row: ImportRow) -> Iterator[ImportRow]:
        person = self._by_email.setdefault(email, _Person(row.line))
        name = row.values.get("name", "")
        if person.is_other_person(name):
            if row.hours and set(_build_name_key(name).split()) & set(_build_name_key(person.name).split()):
                self._bad_lines[email] = row.line  # it may be a shift of the same person, with a mistyped name
            message = f"line {person.line} has the same email, but another name. Each user needs an email of their own."
            yield build_error_row(row.line, ParseError(message))
            return
        try:
            person.add(row)
        except ValueError as exc:
            self._bad_lines[email] = row.line
            yield build_error_row(row.line, ParseError(f"{exc} in an earlier row of {email}. Keep one of them."))
        if row.is_correction and row.hours:
            self._bad_lines.pop(email, None)
        if row.warnings:
            yield ImportRow(row.line, warnings=row.warnings)


def _build_name_key(name: str) -> str:
    """Return a key that is equal for "Ann Albers" and "ALBERS, Ann"."""
    return " ".join(sorted(_WORD.findall(name.casefold())))
