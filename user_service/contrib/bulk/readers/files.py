"""Detect the format of an import file, and pass it to the matching reader."""

import io
import re
from collections import deque
from collections.abc import Iterator
from itertools import chain, islice

from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.models import ColumnChoices, ImportFile
from user_service.contrib.bulk.readers.encoding import ENCODING_REMEDY, iter_lines, read_line
from user_service.contrib.bulk.readers.json import read_json
from user_service.contrib.bulk.readers.tables.csv import preview_advice, read_tables
from user_service.contrib.bulk.readers.tables.table import HEAD_ROWS, split_rows
from user_service.contrib.bulk.readers.vcard import read_vcards

_BOM = "\ufeff"
_UNDECODED_BYTE = re.compile("[\udc80-\udcff]")
_JSON_START = re.compile(r'\{|\[\s*(?:[{\["]|\]?$)')  # but not a title such as "[Draft] Staff"
_CALENDAR_OR_HTML_PREFIXES = ("BEGIN:", "<!", "<?", "<HTML", "<TABLE")


def read_file(file: io.TextIOWrapper, choices: ColumnChoices | None = None) -> ImportFile:
    """Read a JSON, vCard or CSV file. The first non-empty line determines the format.

    Raise FileFormatError if the file has another format, has no usable CSV header, or is not CSV but has `choices`.
    """
    line_number, line = 1, read_line(file)
    while line and not line.strip(f"{_BOM} \t\r\n"):
        line_number, line = line_number + 1, read_line(file)
    line = line.removeprefix(_BOM)
    if not line:
        return ImportFile(iter(()))

    content = line.strip().upper()
    is_json = _JSON_START.match(content)
    choices = choices or ColumnChoices()
    if choices != ColumnChoices() and (is_json or content == "BEGIN:VCARD"):
        raise FileFormatError("Only CSV files and workbooks have columns. Omit the options that choose them.")
    if content == "BEGIN:VCARD":
        return read_vcards(iter_lines(file, line), line_number)
    if content.startswith(_CALENDAR_OR_HTML_PREFIXES):
        raise FileFormatError("This is a calendar or a web page. Export the users as CSV.")
    if is_json:
        return read_json(file, line, line_number)
    lines = _require_utf_8(iter_lines(file, line), line_number, choices)
    try:
        return ImportFile(read_tables(split_rows(lines, line_number), choices))
    except FileFormatError:
        deque(lines, maxlen=0)  # a later line may need --encoding too
        raise


def _require_utf_8(lines: Iterator[str], first_line_number: int, choices: ColumnChoices) -> Iterator[str]:
    """Raise FileFormatError at invalid bytes. The file then has another encoding, in the other lines too."""
    head = list(islice(lines, HEAD_ROWS))
    for line_number, line in enumerate(chain(head, lines), first_line_number):
        if not line.isascii() and _UNDECODED_BYTE.search(line):
            decoded = (each.encode(errors="surrogateescape").decode("windows-1252", "replace") for each in head)
            advice = preview_advice("--encoding windows-1252", split_rows(decoded, first_line_number), choices)
            raise FileFormatError(f"Line {line_number} is not UTF-8. {ENCODING_REMEDY}{advice}")
        yield line
