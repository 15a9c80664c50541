"""Validate the rows of an import file, whatever its format."""

from collections.abc import Callable

from rest_framework.exceptions import APIException, ParseError

from common.api.emails import is_valid_email, parse_email
from common.exceptions import flatten_errors
from user_service.contrib.bulk.models import ImportRow
from user_service.contrib.bulk.serializers import UserImportSerializer


def validate_row(line: int, serializer: UserImportSerializer, parse: Callable[[], ImportRow]) -> ImportRow:
    """Call `parse` and validate the row with the serializer that a file's rows share. Errors are returned in a row."""
    try:
        row = parse()
        row.values = serializer.run_validation(row.values)
    except UnicodeEncodeError:
        message = "This is not UTF-8. Save the file as UTF-8, or pass its code page with --encoding."
        return build_error_row(line, ParseError(message))
    except APIException as exc:
        return build_error_row(line, exc)
    row.other_emails = [parse_email(email) for email in row.other_emails if is_valid_email(email)]
    return row


def build_error_row(line: int, exc: APIException) -> ImportRow:
    return ImportRow(line, errors=list(flatten_errors(exc.detail)))


def skip_if_without_email(row: ImportRow) -> ImportRow:
    """Replace a row that lacks an email with an empty row. In an address book, such contacts are normal."""
    lacks_email = any(error["field"] == "email" and error["code"] == "required" for error in row.errors)
    return ImportRow(row.line) if lacks_email else row
