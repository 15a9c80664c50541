"""Decide which user each row of a member list or an address book describes."""

import re
from collections.abc import Iterator
from dataclasses import replace
from itertools import islice
from typing import NamedTuple

from rest_framework.exceptions import ParseError

from user_service.contrib.bulk.models import ImportRow
from user_service.contrib.bulk.readers.rows import build_error_row
from user_service.contrib.bulk.services import BATCH_SIZE
from user_service.models import decode_user
from user_service.store import users

_WORD = re.compile(r"\w+")


class _FirstUse(NamedTuple):
    """The first row with a given email, and the `_build_name_key` of the earliest name given for that email."""

    line: int
    name_key: str

    def is_other_person(self, name_key: str) -> bool:
        return bool(name_key and self.name_key) and name_key != self.name_key


def match_users(rows: Iterator[ImportRow]) -> Iterator[ImportRow]:
    """Give each row the email of its user.

    Of several addresses, a row gets the first that already is a user, unless that user is another person in the file:
    a couple may share a home address. A row that repeats an earlier email under another name is rejected.
    """
    first_uses: dict[str, _FirstUse] = {}
    while batch := list(islice(rows, BATCH_SIZE)):
        offered_by = {(email, _build_row_key(row)) for row in batch if row.values for email in row.emails}
        stored_keys = _get_stored_name_keys([email for row in batch if row.other_emails for email in row.emails])
        for row in batch:
            if row.values:
                yield _claim_email(_prefer_known_email(row, first_uses, stored_keys, offered_by), first_uses)
            else:
                yield row


def _get_stored_name_keys(emails: list[str]) -> dict[str, str]:
    records = zip(emails, users.get_records(emails) if emails else [], strict=True)
    return {email: _build_name_key(decode_user(email, record).name) for email, record in records if record}


def _prefer_known_email(
    row: ImportRow, first_uses: dict[str, _FirstUse], stored_keys: dict[str, str], offered_by: set[tuple[str, str]]
) -> ImportRow:
    """`offered_by` has each address of the surrounding rows, with the name key of its row."""
    if not row.other_emails:
        return row
    name_key = _build_row_key(row)
    for email in row.emails:
        if email in first_uses:
            is_own = not first_uses[email].is_other_person(name_key)
        elif email in stored_keys:
            is_own = stored_keys[email] == name_key or (email, stored_keys[email]) not in offered_by
        else:
            is_own = False
        if is_own:
            return replace(row, values={**row.values, "email": email})
    return row


def _claim_email(row: ImportRow, first_uses: dict[str, _FirstUse]) -> ImportRow:
    """Record the row in `first_uses`. Return it, or an error if another person has its email."""
    name_key = _build_row_key(row)
    first_use = first_uses.setdefault(row.email, _FirstUse(row.line, name_key))
    if first_use.is_other_person(name_key):
        message = f"line {first_use.line} has the same email, but another name. Each user needs an email of their own."
        return build_error_row(row.line, ParseError(message))
    if not first_use.name_key:
        first_uses[row.email] = _FirstUse(first_use.line, name_key)
    return row


def _build_row_key(row: ImportRow) -> str:
    return _build_name_key(row.values.get("name", ""))


def _build_name_key(name: str) -> str:
    """Return a key that is equal for "Ann Albers" and "ALBERS, Ann"."""
    return " ".join(sorted(_WORD.findall(name.casefold())))
