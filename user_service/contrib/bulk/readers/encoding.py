"""Decode an import file and split it into lines."""

import io
import json
from collections.abc import Iterator

from common.api.limits import MAX_BODY_BYTES
from user_service.contrib.bulk.exceptions import FileFormatError

ENCODING_REMEDY = (
    "Import the workbook (.xlsx) itself, save the file as CSV UTF-8, or pass its code page with --encoding: "
    "windows-1252 (Western Europe, Americas), windows-1250 (Central Europe), windows-1251 (Cyrillic), "
    "windows-1253 (Greek), windows-1254 (Turkish), windows-1255 (Hebrew), windows-1256 (Arabic), "
    "windows-1257 (Baltic), cp932 (Japanese), cp949 (Korean), gbk or cp950 (Simplified or Traditional Chinese)."
)


def decode_file(file: io.BufferedReader, encoding: str | None = None) -> io.TextIOWrapper:
    """Wrap a binary file as text. Without `encoding`, it must be Unicode: no detector can tell code pages apart.

    In a file that is taken for UTF-8, invalid bytes become lone surrogates, so that their line can be named, and
    because a vCard can give each value its own charset. Reading any other file can raise UnicodeError.

    Raises:
        FileFormatError: The encoding is unknown.
    """
    name = encoding or json.detect_encoding(file.peek(4)[:4])
    errors = "surrogateescape" if not encoding and name.startswith("utf-8") else "strict"
    try:
        return io.TextIOWrapper(file, name, errors, newline="")
    except LookupError:
        raise FileFormatError(f"Unknown encoding: {encoding}. {ENCODING_REMEDY}") from None


def read_line(file: io.TextIOWrapper) -> str:
    """Read one line, truncated just above the size limit of a row so that validation rejects it."""
    return file.readline(MAX_BODY_BYTES + 1)


def iter_lines(file: io.TextIOWrapper, first_line: str) -> Iterator[str]:
    """Yield `first_line` and all following lines. The remainder of a truncated line is skipped."""
    line = first_line
    while line:
        chunk = line
        while len(chunk) > MAX_BODY_BYTES and not chunk.endswith(("\n", "\r")):
            chunk = read_line(file)
        yield line
        line = read_line(file)
