"""Read users from JSON: one object per line, an array, or objects that span several lines."""

import io
import json
import re
from collections.abc import Iterator
from typing import Any

from rest_framework.exceptions import ParseError

from common.api.parsers import JSONParser
from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.models import ImportFile, ImportRow
from user_service.contrib.bulk.readers.encoding import iter_lines
from user_service.contrib.bulk.readers.json_spellings import respell_user
from user_service.contrib.bulk.readers.rows import build_error_row, validate_row
from user_service.contrib.bulk.serializers import UserImportSerializer

# JSON Lines is streamed and has no limit. Other JSON is read into memory.
MAX_DOCUMENT_LENGTH = 32 * 1024 * 1024
# Skips the brackets and commas of an array, so that its objects are parsed one by one.
_VALUE_START = re.compile(r"[^\s,\[\]]")
# Only finds where a value ends. It does not convert integers, because `int` rejects very long ones.
_VALUE_SCANNER = json.JSONDecoder(parse_int=str)
_INVALID_JSON = "Invalid JSON: {}. The rest of the file is skipped."


def read_json(file: io.TextIOWrapper, first_line: str, first_line_number: int) -> ImportFile:
    """Read a JSON file whose first line has already been consumed.

    Raises:
        FileFormatError: The file is not JSON Lines and exceeds MAX_DOCUMENT_LENGTH.
    """
    is_json_lines = first_line.lstrip().startswith("{") and not first_line.rstrip().endswith(("{", "[", ","))
    if is_json_lines:
        lines = enumerate(iter_lines(file, first_line), first_line_number)
        return ImportFile((_read_object(number, line) for number, line in lines if line.strip()), is_exact=True)
    document = first_line + file.read(MAX_DOCUMENT_LENGTH)
    if len(document) > MAX_DOCUMENT_LENGTH:
        raise FileFormatError(
            f"A JSON array may have at most {MAX_DOCUMENT_LENGTH} characters. Write one object on each line instead."
        )
    return ImportFile(_read_document(document, first_line_number), is_exact=True)


def _read_document(document: str, first_line_number: int) -> Iterator[ImportRow]:
    position, line_number = 0, first_line_number
    while match := _VALUE_START.search(document, position):
        start = match.start()
        line_number += document.count("\n", position, start)
        try:
            _, position = _VALUE_SCANNER.raw_decode(document, start)
        except json.JSONDecodeError as exc:
            yield build_error_row(first_line_number + exc.lineno - 1, ParseError(_INVALID_JSON.format(exc.msg)))
            return
        except RecursionError:
            yield build_error_row(line_number, ParseError(_INVALID_JSON.format("It is nested too deeply")))
            return
        yield _read_object(line_number, document[start:position])
        line_number += document.count("\n", start, position)


def _read_object(line_number: int, text: str) -> ImportRow:
    serializer = UserImportSerializer.shared()
    row = validate_row(line_number, serializer, lambda: ImportRow(line_number, _parse_object(text)))
    if not row.errors:  # respelling every object would slow down the import of an export
        return row
    return validate_row(line_number, serializer, lambda: ImportRow(line_number, respell_user(_parse_object(text))))


def _parse_object(text: str) -> Any:
    """Parse with the API's parser, so that a file has the same limits as a request body."""
    return JSONParser().parse(io.BytesIO(text.strip().encode()))
