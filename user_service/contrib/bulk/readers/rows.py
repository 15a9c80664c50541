"""Validate the rows of an import file, whatever its format."""

import re
from collections.abc import Callable, Iterable, Iterator
from typing import Any, NamedTuple

from rest_framework.exceptions import APIException, ParseError

from common.api.exceptions import flatten_errors
from user_service.contrib.bulk.models import ImportRow
from user_service.contrib.bulk.readers.encoding import NOT_UTF_8_MESSAGE
from user_service.contrib.bulk.serializers import UserImportSerializer

_WORD = re.compile(r"\w+")


class _FirstUse(NamedTuple):
    """The first row with a given email, and the `_build_name_key` of the earliest name given for that email."""

    line: int
    name_key: str


def validate_row(line: int, serializer_class: type[UserImportSerializer], parse: Callable[[], Any]) -> ImportRow:
    """Call `parse` and validate the data that it returns. Errors of both steps are returned in the row."""
    try:
        serializer = serializer_class(data=parse())
        serializer.is_valid(raise_exception=True)
    except UnicodeEncodeError:
        return build_error_row(line, ParseError(NOT_UTF_8_MESSAGE))
    except APIException as exc:
        return build_error_row(line, exc)
    return ImportRow(line, values=serializer.validated_data)


def build_error_row(line: int, exc: APIException) -> ImportRow:
    return ImportRow(line, errors=list(flatten_errors(exc.detail)))


def skip_rows_without_email(rows: Iterable[ImportRow]) -> Iterator[ImportRow]:
    """Replace rows that lack an email with empty rows. In an address book, such contacts are normal."""
    for row in rows:
        lacks_email = any(error["field"] == "email" and error["code"] == "required" for error in row.errors)
        yield ImportRow(row.line) if lacks_email else row


def reject_shared_emails(rows: Iterable[ImportRow]) -> Iterator[ImportRow]:
    """Reject a row that repeats an earlier email under another name, such as siblings with a parent's email.

    The same user may appear twice.
    """
    first_uses: dict[str, _FirstUse] = {}
    for row in rows:
        if email := row.values.get("email"):
            name_key = _build_name_key(row.values.get("name", ""))
            first_use = first_uses.get(email, _FirstUse(row.line, name_key))
            if not first_use.name_key:
                first_use = _FirstUse(first_use.line, name_key)
            first_uses[email] = first_use
            if name_key and name_key != first_use.name_key:
                message = (
                    f"line {first_use.line} has the same email, but another name. "
                    "Each user needs an email of their own."
                )
                yield build_error_row(row.line, ParseError(message))
                continue
        yield row


def _build_name_key(name: str) -> str:
    """Return a key that is equal for "Ann Albers" and "ALBERS, Ann"."""
    return " ".join(sorted(_WORD.findall(name.casefold())))
