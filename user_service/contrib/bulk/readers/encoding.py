"""Decode an import file and split it into lines."""

import io
from collections.abc import Iterator

from common.api.limits import MAX_BODY_BYTES
from user_service.contrib.bulk.exceptions import FileFormatError

NOT_UTF_8_MESSAGE = (
    "This is not UTF-8. Save the file as CSV UTF-8, or specify its encoding, such as --encoding windows-1252."
)
_WORKBOOK_SIGNATURES = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")  # .xlsx, .ods and .numbers; .xls
_UTF_16_BOMS = (b"\xff\xfe", b"\xfe\xff")


def decode_file(file: io.BufferedReader, encoding: str | None = None) -> io.TextIOWrapper:
    """Wrap a binary file as text. Without `encoding`, detect UTF-16 and otherwise assume UTF-8.

    Invalid bytes become lone surrogates, so that only the rows that contain them are rejected.

    Raises:
        FileFormatError: The file is a spreadsheet workbook, or the encoding is unknown.
    """
    head = file.peek(4)[:4]
    if head in _WORKBOOK_SIGNATURES:
        raise FileFormatError("This is a workbook. Save it as CSV UTF-8.")
    if encoding is None and (utf_16 := _detect_utf_16(head)):
        return io.TextIOWrapper(file, utf_16, newline="")
    try:
        return io.TextIOWrapper(file, encoding or "utf-8-sig", "surrogateescape", newline="")
    except LookupError:
        raise FileFormatError(f"Unknown encoding: {encoding}. Use a name such as windows-1252 or iso-8859-1.") from None


def _detect_utf_16(head: bytes) -> str | None:
    if head.startswith(_UTF_16_BOMS):
        return "utf-16"
    # Without a byte order mark, the zero byte of the first character (which is ASCII) shows the byte order.
    if head[:1] == b"\0":
        return "utf-16-be"
    if head[1:2] == b"\0":
        return "utf-16-le"
    return None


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
