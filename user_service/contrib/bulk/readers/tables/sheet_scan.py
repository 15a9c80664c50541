"""Scan the XML of a workbook for what calamine does not report, or only after it has taken the memory."""

import io
import posixpath
import re
import zipfile
from collections import defaultdict
from functools import lru_cache
from typing import IO, Any
from xml.etree.ElementTree import XMLPullParser, fromstring

from user_service.contrib.bulk.exceptions import FileFormatError

MAX_MIB = 32  # of the file, and of its unpacked texts and styles
_MAX_SHEET_BYTES = 384 << 20  # unpacked. This only limits the time, because a sheet is streamed.
_MAX_ROW_BYTES = 4 << 20
_MEMORY_BUDGET = 272 << 20  # with the program itself, this stays below 384 MiB
# calamine allocates the whole rectangle up to the last value, however few values there are.
_BYTES_PER_CELL, _BYTES_PER_VALUE, _BYTES_PER_RANGE = 32, 80, 300
_REMEDY = "If it is a stray cell, delete it. Otherwise, save the sheet as CSV UTF-8."


class SheetScan:
    """What a sheet has. Rows and columns count from 1. If it is too large, the scan ends with an `error`."""

    def __init__(self, name: str, part: IO[bytes], strings: list[bytes], budget: int, is_uncalculated: bool) -> None:
        self.name, self.error, self.may_have_emails = name, "", False
        self.hidden_rows: set[int] = set()
        self.without_result: dict[int, list[int]] = defaultdict(list)  # the columns of such formulas, by row
        self._budget, self._is_uncalculated, self._address = budget, is_uncalculated, "A1"
        self._row = self._height = self._width = row_start = 0
        parser: Any = XMLPullParser()
        while not self.error and (chunk := part.read(1 << 14)):
            parser.feed(chunk)
            for _, element in parser.read_events():
                if element.tag.endswith(("row", "mergeCell", "hyperlink")) and self._budget >= 0:
                    self._add(element, strings)
                    element.clear()
                    row_start = part.tell()
            if self._budget < 0 or part.tell() > min(_MAX_SHEET_BYTES, row_start + _MAX_ROW_BYTES):
                self.error = f"The cell {self._address} makes the sheet {name!r} too large. {_REMEDY}"

    def _add(self, element: Any, strings: list[bytes]) -> None:
        self._budget -= _BYTES_PER_RANGE if element.get("ref") else _BYTES_PER_VALUE
        self._row, column = int(element.get("r", self._row + 1)), 0
        is_hidden = element.get("hidden") in ("1", "true")
        for cell in element:
            address = cell.get("r", "")
            letters = address.rstrip("0123456789")
            column = _parse_column(letters) or column + 1
            if len(cell) == 0 or self._budget < 0:  # a cell that is only formatted takes no memory
                continue
            row = int(address[len(letters) :] or self._row)
            is_formula, kind = cell[0].tag[-1] == "f", cell.get("t")
            value = cell.findtext(f"{cell.tag[:-1]}v") if is_formula else cell[0].text
            text = strings[int(value)] if value and kind == "s" else "".join(cell.itertext() if kind else ()).encode()
            # A program that cannot calculate writes nothing or 0. A spreadsheet's result may be an empty text.
            is_missing = is_formula and kind != "inlineStr" and (value is None or (not value and kind != "str"))
            if is_missing or (is_formula and self._is_uncalculated and value in ("", "0")):
                self.without_result[row].append(column)
            if is_hidden:
                self.hidden_rows.add(row)
            if row > self._height or column > self._width:
                old_area = self._height * self._width
                self._height, self._width = max(self._height, row), max(self._width, column)
                self._budget -= (self._height * self._width - old_area) * _BYTES_PER_CELL
            self._address = address or f"R{row}C{column}"
            self._budget -= _BYTES_PER_VALUE + len(text)
            self.may_have_emails |= b"@" in text


def scan_sheets(content: bytes, chosen: str) -> tuple[list[SheetScan], list[str]]:
    """Return the scans of the chosen sheet, or else of all visible ones, and the names of the visible ones."""
    archive = zipfile.ZipFile(io.BytesIO(content))
    parts = {_resolve("", member.filename): member for member in archive.infolist()}
    package = fromstring(archive.open(parts["_rels/.rels"]).read(_MAX_ROW_BYTES))  # noqa: S314 - expat limits entities
    [path] = (_resolve("", link.attrib["Target"]) for link in package if link.attrib["Type"].endswith("officeDocument"))
    folder, slash, file_name = path.rpartition("/")
    beside = re.compile(f"{re.escape(folder + slash)}(?:_rels/)?(?!calcchain\\.xml$)[^/]+")  # has the texts and styles
    size = sum(part.file_size for name, part in parts.items() if beside.fullmatch(name))
    if size > MAX_MIB << 20:
        raise FileFormatError(f"The texts and styles may have at most {MAX_MIB} MiB. Save the sheet as CSV UTF-8.")
    links_path = _resolve(folder, f"_rels/{file_name}.rels")
    workbook, links = map(fromstring, map(archive.read, [parts[path], parts[links_path]]))
    paths = {link.get("Id"): _resolve(folder, link.attrib["Target"]) for link in links}
    xml = archive.read(part) if (part := parts.get(_resolve(folder, "sharedStrings.xml"))) else b""
    strings = re.split(rb"<(?:\w+:)?si\b", xml, maxsplit=_MEMORY_BUDGET // _BYTES_PER_VALUE)[1:]
    budget = _MEMORY_BUDGET - 2 * len(content) - size - len(strings) * _BYTES_PER_VALUE
    is_uncalculated = any(each.get("fullCalcOnLoad") in ("1", "true") for each in workbook.iterfind("{*}calcPr"))
    scans, visible = [], []
    for sheet in workbook.iterfind("{*}sheets/{*}sheet"):
        name, link = sheet.attrib["name"], next((value for key, value in sheet.items() if key.endswith("}id")), "")
        visible += [name] if sheet.get("state", "visible") == "visible" else []
        if name in ([chosen] if chosen else visible):
            scans.append(SheetScan(name, archive.open(parts[paths[link]]), strings, budget, is_uncalculated))
    return scans, visible


def _resolve(folder: str, target: str) -> str:
    """Return the name of a part. Like calamine, ignore its letter case and the direction of its slashes."""
    return posixpath.join(folder, target.replace("\\", "/")).removeprefix("/").lower()


@lru_cache(maxsize=1024)
def _parse_column(letters: str) -> int:
    return _parse_column(letters[:-1]) * 26 + int(letters[-1], 36) - 9 if letters else 0
