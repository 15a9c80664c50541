"""Detect the format of an import file, and pass it to the matching reader."""

import io

from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.models import ColumnChoices, ImportFile
from user_service.contrib.bulk.readers.csv import read_csv
from user_service.contrib.bulk.readers.encoding import iter_lines, read_line
from user_service.contrib.bulk.readers.json import read_json
from user_service.contrib.bulk.readers.vcard import read_vcards

_BOM = "\ufeff"
_CALENDAR_OR_HTML_PREFIXES = ("BEGIN:", "<!", "<?", "<HTML", "<TABLE")


def read_file(file: io.TextIOWrapper, choices: ColumnChoices | None = None) -> ImportFile:
    """Read a JSON, vCard or CSV file. The first non-empty line determines the format.

    Raises:
        FileFormatError: The file has another format, has no usable CSV header, or is not CSV but has `choices`.
    """
    line_number, line = 1, read_line(file)
    while line and not line.strip(f"{_BOM} \t\r\n"):
        line_number, line = line_number + 1, read_line(file)
    line = line.removeprefix(_BOM)
    if not line:
        return ImportFile(iter(()))

    content = line.strip().upper()
    if choices and content.startswith(("BEGIN:VCARD", "{", "[")):
        raise FileFormatError("Only CSV files have columns. Omit --email-column and --name-column.")
    if content == "BEGIN:VCARD":
        return read_vcards(iter_lines(file, line), line_number)
    if content.startswith(_CALENDAR_OR_HTML_PREFIXES):
        raise FileFormatError("This is a calendar or a web page. Export the users as CSV.")
    if content.startswith(("{", "[")):
        return read_json(file, line, line_number)
    return read_csv(iter_lines(file, line), line_number, choices or ColumnChoices())
