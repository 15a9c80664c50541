"""Read files of users as people and programs save them: JSON, CSV or vCard, in UTF-8, UTF-16 or a given encoding.

Tables may have the column names that other products, spreadsheets and people use.
"""

import csv
import io
import json
import re
import unicodedata
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import chain, islice
from typing import Any, NamedTuple

from rest_framework.exceptions import APIException, ParseError, ValidationError

from common.api.exceptions import flatten_errors
from common.api.limits import MAX_BODY_BYTES
from common.api.parsers import JSONParser
from common.api.serializers import validate
from common.api.validators import validate_new_timezone
from user_service.contrib.bulk.readers.vcard import find_email, parse_card, read_cards, tidy
from user_service.contrib.bulk.services import LineSerializer, MemberSerializer
from user_service.ical.tzid import resolve_timezone
from user_service.serializers.users import PROFILE_FIELDS
from user_service.timeparse import parse_ranges

MAX_DOCUMENT = 32 * 1024 * 1024  # characters of JSON that is not one object a line
INTERVALS_EXAMPLE = "Mon-Fri 9:00-17:00; Sat 10:00-12:00"
# Each column, and its names as `_simplify` writes them, the best first. A column is the field of the same name, except
# for the email, the parts of a name and the intervals, which `parse_row` converts.
_LOGINS = ("username", "benutzername", "nomdutilisateur", "nombredeusuario")  # at Microsoft, they are emails
_SPELLINGS = f"""
    email email emailaddress mail emailadresse mailadresse emailvalue courriel messagerie electronique correo \
          correoelectronico smtpaddress userprincipalname benutzerprinzipalname nomprincipaldelutilisateur \
          nombreprincipaldeusuario upn {" ".join(_LOGINS)}
    name name fullname realname cn nombre nomcomplet nombrecompleto nombreyapellidos vorundnachname
    inverted lastnamefirstname surnamefirstname nachnamevorname namevorname nomprenom apellidosnombre apellidosynombre
    first firstname givenname forename vorname prenom nombres
    last lastname surname familyname nachname familienname nom nomdefamille apellidos apellido sn
    nick displayname anzeigename nomdaffichage nomaafficher nombreparamostrar nombreamostrar \
         {" ".join(_LOGINS)} nickname
    timezone timezone zeitzone fuseauhoraire zonahoraria
    intervals intervals
"""
COLUMNS = {name: [name.replace("_", "")] for name in PROFILE_FIELDS} | {
    column: names for column, *names in map(str.split, _SPELLINGS.strip().splitlines())
}
_KNOWN = {spelling for names in COLUMNS.values() for spelling in names}
_PARTS = ("name", "inverted", "first", "last", "nick")  # of a name
_NAMES = {spelling for part in _PARTS for spelling in COLUMNS[part]}
EXPORTED = ("week", "created_at", "updated_at")  # only under exactly these names: other products mean something else
_TITLE_LINES = 10  # the header is one of the first lines
_SEPARATORS = ",;\t|"
_SEPARATOR_LINE = re.compile(r"sep=([,;|\t])\s*", re.IGNORECASE)  # Excel reads and writes it
_FIRST_ROWS = 100  # they tell whether a column is one of EXPORTED
_OTHERS = re.compile("parent|guardian|mother|father|eltern|mutter|vater|erziehung|mère|père|madre|padre|tutor|manager")
# Words beside the name of a column: whose it is and, for an email, which.
_WHOSE = "student|pupil|member|participant|schuler(?:in)?|mitglied|teilnehmer(?:in)?|eleve|etudiant|alumno|estudiante"
_WHICH = (
    "primar(?:[ey]|i[ao])|main|work|business|private|personal|home|school|user|premiere|principale?|perso(?:nnelle)?|"
    "pro(?:fessionnelle)?|(?:privat|geschaftlich|dienstlich|schulisch|schul)e?|institucional|adresse(?:de)?|"
    "direcciondel?|indirizzo|del?"
)
_BESIDE_NAME = re.compile(f"^(?:{_WHOSE})|(?:{_WHOSE})$")
_BESIDE_EMAIL = re.compile(f"^(?:{_WHOSE}|{_WHICH})+|(?:{_WHOSE}|{_WHICH})+$")
_BRACKETS = re.compile(r"\[.*?\]|\(.*?\)")
_PROPERTY = re.compile(r"\[(\w+)\]")  # Entra has it in each language: Nom [displayName] Obligatoire
_WORKBOOKS = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")  # .xlsx, .ods and .numbers; .xls
_NOT_UTF_8 = "This is not UTF-8. Save the file as CSV UTF-8, or name its encoding, such as --encoding windows-1252."
_BAD_QUOTES = "The quotes of this record do not match, or a cell is too long. Nothing from here on is read."
_NOT_DECODED = re.compile("[\udc80-\udcff]")
_WORD = re.compile(r"\w+")
_OBJECT = re.compile(r"[^\s,\[\]]")  # its first character
Row = tuple[int, list[str] | None]  # the number of the first line, and the cells


class FileError(ValueError):
    """Nothing in the file can be read."""


class Table(NamedTuple):
    """A table. `columns` has the index of each column that was recognized, `left_out` the names of the others.

    `emails` has the indexes of all columns with emails, the best first: some are empty for some people.
    `rows` yields the line number and the cells of each row. If the quotes of a row do not match, its cells are None,
    and it is the last one: the lines after it may belong to one cell. `has_contacts` for an address book.
    """

    columns: dict[str, int]
    emails: list[int]
    width: int
    left_out: list[str]
    has_contacts: bool
    rows: Iterator[Row]


class Record(NamedTuple):
    """The record that starts on this line: the validated values of a user, or the errors.

    A contact without an email has neither.
    """

    line: int
    values: dict[str, Any]
    faults: list[dict[str, str]]


def decode_file(file: io.BufferedReader, encoding: str | None = None) -> io.TextIOWrapper:
    """Return the file as text: UTF-8, or UTF-16 if it starts like that, unless an encoding is given. Raise FileError.

    Bytes that are not UTF-8 become lone surrogates, so that only their records have errors.
    """
    head = file.peek(4)[:4]
    if head in _WORKBOOKS:
        raise FileError("This is a workbook. Save it as CSV UTF-8.")
    if encoding is None and (0 in head[:2] or head.startswith((b"\xff\xfe", b"\xfe\xff"))):
        by_zero = {0: "utf-16-be", 1: "utf-16-le"}  # where the first character, which is ASCII, has its zero
        return io.TextIOWrapper(file, by_zero.get(head[:2].find(0), "utf-16"), newline="")
    try:
        return io.TextIOWrapper(file, encoding or "utf-8-sig", "surrogateescape", newline="")
    except LookupError:
        raise FileError(f"Unknown encoding: {encoding}. Use a name such as windows-1252 or iso-8859-1.") from None


def read(file: io.TextIOWrapper) -> tuple[Iterator[Record], list[str]]:
    """Return the records of a file, and the columns that are left out. Raise FileError.

    It is read as JSON if it starts with a brace or a bracket, else as vCard or CSV.
    """
    number, first = 1, file.readline(MAX_BODY_BYTES + 1)
    while first and not first.strip("\ufeff \t\r\n"):
        number, first = number + 1, file.readline(MAX_BODY_BYTES + 1)
    first = first.removeprefix("\ufeff")
    if not first:
        return iter(()), []
    is_card = first.strip().upper() == "BEGIN:VCARD"
    if not is_card and first.lstrip().upper().startswith(("BEGIN:", "<!", "<?", "<HTML", "<TABLE")):
        raise FileError("This is a calendar or a web page. Export the people as CSV.")
    if is_card:
        cards = read_cards(_read_lines(file, first), number)
        people = (_validate(line, MemberSerializer, parse_card, card) for line, card in cards)
        return _tell_apart(people, are_contacts=True), []
    if not first.lstrip().startswith(("{", "[")):
        table = read_table(_read_lines(file, first), number)
        # Not everyone has a nickname.
        serializer = MemberSerializer if table.columns.keys().isdisjoint(_PARTS[:-1]) else LineSerializer
        rows = (
            _validate(line, serializer, parse_row, table, cells) if cells else _refuse(line, ParseError(_BAD_QUOTES))
            for line, cells in table.rows
        )
        return _tell_apart(rows, are_contacts=table.has_contacts), table.left_out
    if first.lstrip().startswith("{") and not first.rstrip().endswith(("{", "[", ",")):
        lines = enumerate(_read_lines(file, first), number)
        return (_validate(line, LineSerializer, _parse_json, text) for line, text in lines if text.strip()), []
    text = first + file.read(MAX_DOCUMENT)
    if len(text) > MAX_DOCUMENT:
        detail = f"A JSON array may have at most {MAX_DOCUMENT} characters."
        raise FileError(f"{detail} Write one object on each line instead.")
    return _read_document(text, number), []


def _tell_apart(records: Iterable[Record], *, are_contacts: bool) -> Iterator[Record]:
    """Refuse people with the email of another person above them, as siblings may have that of their parents.

    The same person may be there twice. Contacts without an email are no errors: most phones have some.
    """
    known: dict[str, tuple[int, str]] = {}
    for record in records:
        email, words = record.values.get("email", ""), _WORD.findall(record.values.get("name", "").casefold())
        name = " ".join(sorted(words))  # Albers, Ann
        line, first = known.get(email, (record.line, name))
        if email:
            known[email] = line, first or name
        if are_contacts and any((each["field"], each["code"]) == ("email", "required") for each in record.faults):
            yield Record(record.line, {}, [])
        elif name and first and name != first:
            detail = f"line {line} has the same email, but another name. Each user needs an email of their own."
            yield _refuse(record.line, ParseError(detail))
        else:
            yield record


def _read_lines(file: io.TextIOWrapper, line: str) -> Iterator[str]:
    """Yield the lines from this one on. If a line is too long, yield its beginning, which is too long as well."""
    while line:
        rest = line
        while len(rest) > MAX_BODY_BYTES and not rest.endswith(("\n", "\r")):
            rest = file.readline(MAX_BODY_BYTES + 1)
        yield line
        line = file.readline(MAX_BODY_BYTES + 1)


def _read_document(text: str, first_line: int) -> Iterator[Record]:
    """Yield the objects of an array, or objects over several lines."""
    position, line = 0, first_line
    while found := _OBJECT.search(text, position):
        start = found.start()
        line += text.count("\n", position, start)
        try:
            _, position = json.JSONDecoder().raw_decode(text, start)
        except json.JSONDecodeError as fault:
            message = f"Invalid JSON: {fault.msg}. Nothing from here on is read."
            yield _refuse(first_line + fault.lineno - 1, ParseError(message))
            return
        yield _validate(line, LineSerializer, _parse_json, text[start:position])
        line += text.count("\n", start, position)


def _parse_json(text: str) -> Any:
    return JSONParser().parse(io.BytesIO(text.strip().encode()))


def _validate(line: int, serializer: type[LineSerializer], parse: Callable[..., Any], *source: Any) -> Record:
    try:
        return Record(line, validate(serializer, parse(*source)), [])
    except UnicodeEncodeError:
        return _refuse(line, ParseError(_NOT_UTF_8))
    except APIException as fault:
        return _refuse(line, fault)


def _refuse(line: int, fault: APIException) -> Record:
    return Record(line, {}, list(flatten_errors(fault.detail)))


def read_table(lines: Iterator[str], number: int) -> Table:
    """Return the table below a header that may follow a title. `number` is that of the first line. Raise FileError."""
    start = list(islice(lines, _TITLE_LINES))
    separators = _SEPARATORS
    if match := _SEPARATOR_LINE.fullmatch(start[0]):
        separators, start, number = match[1], start[1:], number + 1
    nameless: list[str] = []  # Zoom describes the meeting, with the email of its host, above the participants
    for index, line in enumerate(start):
        if _NOT_DECODED.search(line):
            raise FileError(_NOT_UTF_8)
        separator = max(separators, key=line.count)
        header = _parse_header(start[index:], separator)
        plain = _simplify(header)
        emails = _find_emails(plain, has_logins="@" in "".join(start[index + 1 :]))
        if emails and not _NAMES.isdisjoint(plain):
            reader = csv.reader(chain(start[index:], lines), delimiter=separator, strict=True)
            next(reader)
            rows = _read_rows(reader, number + index)
            first = list(islice(rows, _FIRST_ROWS))
            columns = _find_columns(header, plain, first)
            used = {*emails, *columns.values()}
            left_out = [name for place, name in enumerate(header) if name and place not in used]
            has_contacts = any(re.search(r"\d", plain[place]) for place in emails)  # E-mail 1, E-mail 2
            return Table(columns, emails, len(header), left_out, has_contacts, chain(first, rows))
        nameless = nameless or header * bool(emails)
        if "@" in line and not nameless:
            break  # people without a header
    if nameless:
        listed = ", ".join(nameless)
        raise FileError(f"No column for the name was found. The columns are: {listed}. Rename one to name.")
    if any(line.lstrip().startswith(("{", "[")) for line in start):
        raise FileError(f"This looks like JSON below another text. Remove the lines above it: {start[0].strip()[:40]}")
    raise FileError(
        "No column for the email was found. The first line must name the columns, with commas, semicolons or tabs "
        "between them, such as: email,name,timezone"
    )


def _parse_header(lines: Sequence[str], separator: str) -> list[str]:
    try:
        names = [cell.strip() for cell in next(csv.reader(lines, delimiter=separator, strict=True))]
    except csv.Error:
        return []
    while names and not names[-1]:  # spreadsheets add empty columns
        names.pop()
    return names


def _simplify(header: Sequence[str]) -> list[str]:
    """Return the names of columns without case, accents, blanks, signs, and anything in brackets but other people.

    If the rest is unknown, they may have a known name in the brackets, or beside the word for a person.
    """

    def spell(name: str) -> str:
        return "".join(filter(str.isalnum, unicodedata.normalize("NFKD", name.lower())))

    names = [spell(name if _OTHERS.search(name.lower()) else _BRACKETS.sub("", name)) for name in header]
    for place, plain in enumerate(names):
        inside = _PROPERTY.search(header[place])
        others = spell(inside[1]) if inside else "", _BESIDE_NAME.sub("", plain)
        if plain not in _KNOWN:
            names[place] = next((each for each in others if each in _KNOWN and each not in names), plain)
    return names


def _find_emails(plain: Sequence[str], *, has_logins: bool) -> list[int]:
    """Return the index of each column with emails, the best first. `has_logins` if user names may be emails."""
    ranks: dict[int, tuple[bool, int]] = {}
    for place, name in enumerate(plain):
        for each in (_BESIDE_EMAIL.sub("", re.sub(r"\d", "", name)), name):
            if each in COLUMNS["email"] and (has_logins or each not in _LOGINS):
                ranks[place] = (each != name, COLUMNS["email"].index(each))
    return sorted(ranks, key=ranks.__getitem__)


def _find_columns(header: Sequence[str], plain: list[str], rows: Iterable[Row]) -> dict[str, int]:
    """Return the index of each other known column. Raise FileError."""
    columns: dict[str, int] = {}
    for place, name in enumerate(map(str.lower, header)):
        if name in EXPORTED:  # other products have such columns, too: their first value tells
            value = next((cells[place] for _, cells in rows if cells and place < len(cells) and cells[place]), None)
            with suppress(ValidationError):
                LineSerializer().fields[name].run_validation(value)
                columns[name] = place
    for column, names in COLUMNS.items():
        for name in names:
            if plain.count(name) > 1:
                same = " and ".join(repr(header[place]) for place, other in enumerate(plain) if other == name)
                raise FileError(f"The columns {same} mean the same. Remove or rename one of them.")
            if name in plain:
                columns.setdefault(column, plain.index(name))
    columns.pop("email", None)
    if "joinhour" in plain:  # Google Groups: the time zone is that of the time at which someone has joined
        columns.pop("timezone", None)
    return columns


def _read_rows(rows: Any, number: int) -> Iterator[Row]:
    """Yield the rows below a header, which is on the line of this number."""
    line = number + rows.line_num
    try:
        for row in rows:
            cells = [cell.strip() for cell in row]
            if any(cells):
                yield line, cells
            line = number + rows.line_num
    except csv.Error:
        yield line, None


def parse_row(table: Table, cells: Sequence[str]) -> dict[str, Any]:
    """Return the row as the body of a request. Raise ParseError, ValidationError or UnicodeEncodeError."""
    if any(cells[table.width :]):
        detail = f"This row has {len(cells)} cells, and the header {table.width}."
        raise ParseError(f"{detail} Put quotes around a cell with a separator.")
    values = {name: cells[place] for name, place in table.columns.items() if place < len(cells) and cells[place]}
    "".join(values.values()).encode()  # raises UnicodeEncodeError if the bytes were not UTF-8
    email = find_email(cells[place] for place in table.emails if place < len(cells))
    name = _take_name(values, table.columns)
    if " " in values.get("timezone", ""):  # a name of Windows
        with suppress(ValueError):
            values["timezone"] = resolve_timezone(values["timezone"])
    validate_new_timezone(values)
    intervals = values.pop("intervals", "")
    body: dict[str, Any] = values | ({"email": email} if email else {})
    if name:
        body["name"] = tidy(name)
    if not intervals:
        return body
    try:
        return body | {"availability": {"intervals": parse_ranges(intervals)}}
    except ValueError as fault:
        raise ValidationError({"intervals": [f"{fault} Write times such as: {INTERVALS_EXAMPLE}"]}) from None


def _take_name(values: dict[str, str], columns: Collection[str]) -> str:
    """Remove the parts of the name from the values, and return the whole name."""
    name, inverted, first, last, nick = (values.pop(part, "") for part in _PARTS)
    name = name or " ".join(part.strip() for part in reversed(inverted.split(",", 1)))
    # With only one other part, such as `Vorname` and `Name`, the name is the rest or the whole.
    if name and not {"first", "last"} <= {*columns}:
        first, last = ("" if part.casefold() in name.casefold() else part for part in (first, last))
        return " ".join(filter(None, (first, name, last)))
    both = f"{first} {last}" if first and last else ""
    return name or both or ("" if "@" in nick else nick) or first or last
