"""Import files in this process, and build workbooks as spreadsheets save them."""

import io
import re
import shlex
import zipfile
from datetime import date, timedelta
from xml.sax.saxutils import escape

from tests.support.system.commands import call

IDA = "ida@example.org"
ALWAYS_WORKS = "a column Availability with text such as 'Mon-Fri 9-12, 13-17'"
_MAIN = 'xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"'
_RELATIONSHIPS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
_PACKAGE = 'xmlns="http://schemas.openxmlformats.org/package/2006/relationships"'
_FORMATS = "".join(f'<xf numFmtId="{number}"/>' for number in (0, 20, 14))  # general, h:mm, a date


def import_lines(*lines, options=(), code=0):
    """Import lines in which IDA stands for Ida's name and email. Return standard error."""
    text = "\n".join(lines).replace("IDA", f"Ida Holm,{IDA}")
    result = call("import_users", "-", *options, stdin=text)
    assert result.code == code, result.err
    return result.err


def import_table(table, **kwargs):
    """Import the columns after the name and the email, with rows separated by " / "."""
    header, *rows = table.split(" / ")
    return import_lines(f"Name,Email,{header}", *(f"IDA,{row}" for row in rows), **kwargs)


def get_offered_options(message):
    """Return the first line of options that a message offers for each field."""
    lines = [shlex.split(line) for line in re.findall(r"^  (--.*?) +(?:for|to import) ", message, re.MULTILINE)]
    return [word for line in {line[0]: line for line in reversed(lines)}.values() for word in line]


def get_week(client, email=IDA):
    """Return a week as "mon 09:00-12:00; ...", or None if there is no such user."""
    intervals = client.get(f"/users/{email}/availability").json().get("intervals")
    if intervals is None:
        return None
    return "; ".join(f"{item['day'][:3]} {item['start']}-{item['end']}" for item in intervals)


def build_workbook(sheets, *, hidden=(), merged=(), more_rows="", settings="", strings=""):
    """Return an .xlsx file with rows by sheet name. `more_rows` is XML for the first sheet.

    A timedelta is a time of day, "#REF!" a failed formula, and bytes are the XML of a cell after its address.
    """
    numbered = list(enumerate(sheets, 1))
    entries = "".join(
        f'<sheet name="{name}" sheetId="{n}" r:id="r{n}" state="{"hidden" if name in hidden else "visible"}"/>'
        for n, name in numbered
    )
    links = [(f"r{n}", "worksheet", f"worksheets/sheet{n}.xml") for n, _ in numbered]
    parts = {
        "_rels/.rels": _build_links([("r1", "officeDocument", "xl/workbook.xml")]),
        "xl/workbook.xml": (
            f'<workbook {_MAIN} xmlns:r="{_RELATIONSHIPS}"><sheets>{entries}</sheets>{settings}</workbook>'
        ),
        "xl/sharedStrings.xml": f"<sst {_MAIN}>{strings}</sst>",
        "xl/_rels/workbook.xml.rels": _build_links([*links, ("s", "styles", "styles.xml")]),
        "xl/styles.xml": f"<styleSheet {_MAIN}><cellXfs>{_FORMATS}</cellXfs></styleSheet>",
    }
    merges = "".join(f'<mergeCell ref="{cells}"/>' for cells in merged)
    for n, name in numbered:
        rows = "".join(_build_row(number, row) for number, row in enumerate(sheets[name], 1))
        content = f"<sheetData>{rows}{more_rows if n == 1 else ''}</sheetData><mergeCells>{merges}</mergeCells>"
        parts[f"xl/worksheets/sheet{n}.xml"] = f"<worksheet {_MAIN}>{content}</worksheet>"
    file = io.BytesIO()
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in parts.items():
            archive.writestr(name, content)
    return file.getvalue()


def _build_links(links):
    items = (f'<Relationship Id="{key}" Type="{_RELATIONSHIPS}/{kind}" Target="{to}"/>' for key, kind, to in links)
    return f"<Relationships {_PACKAGE}>{''.join(items)}</Relationships>"


def _build_row(number, values):
    cells = (
        f'<c r="{chr(ord("A") + index)}{number}" {_build_value(value)}</c>'
        for index, value in enumerate(values)
        if value != ""
    )
    return f'<row r="{number}">{"".join(cells)}</row>'


def _build_value(value):
    if isinstance(value, bytes):
        return value.decode()
    if value == "#REF!":
        return f't="e"><v>{value}</v>'
    if isinstance(value, str):
        return f't="inlineStr"><is><t>{escape(value)}</t></is>'
    if isinstance(value, timedelta):
        return f's="1"><v>{value / timedelta(days=1)}</v>'
    if isinstance(value, date):
        return f's="2"><v>{(value - date(1899, 12, 30)).days}</v>'
    return f's="0"><v>{value}</v>'
