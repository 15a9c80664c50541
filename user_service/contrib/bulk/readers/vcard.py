"""Read users from vCards, as phones and address books export them: versions 2.1, 3.0 (RFC 2426) and 4.0 (RFC 6350)."""

import base64
import quopri
import re
from collections.abc import Iterator
from functools import partial
from itertools import chain
from typing import NamedTuple

from common.domain import timezones
from user_service.contrib.bulk.models import ImportFile, ImportRow
from user_service.contrib.bulk.readers.rows import skip_if_without_email, validate_row
from user_service.contrib.bulk.readers.values import extract_emails, normalize_name
from user_service.contrib.bulk.serializers import OptionalNameImportSerializer
from user_service.ical.components import unfold

# Matches only the properties that are imported. Apple prefixes them with a group name: item1.EMAIL
_PROPERTY = re.compile(
    r'^(?:[\w-]+\.)?(FN|N|EMAIL|TZ|KIND|X-ADDRESSBOOKSERVER-KIND)((?:;(?:"[^"\n]*"|[^":\n])*)?):(.*)$',
    re.IGNORECASE | re.MULTILINE,
)
_CHARSET = re.compile(r"CHARSET=([\w-]+)", re.IGNORECASE)
_BASE64 = re.compile(r"[;=]B(?:ASE64)?(?:;|$)", re.IGNORECASE)
_PREFERENCE = re.compile(r"PREF(?:=(\d+))?", re.IGNORECASE)
_NO_PREFERENCE = 101  # PREF ranges from 1, the most preferred, to 100


class Property(NamedTuple):
    """A content line of a vCard. `name` is in upper case."""

    name: str
    parameters: str
    raw_value: str

    @property
    def value(self) -> str:
        """The decoded value. Version 2.1 names an encoding for each property. Invalid bytes become lone surrogates."""
        content = self.raw_value.encode(errors="surrogateescape")
        charset = _CHARSET.search(self.parameters)
        try:
            if _BASE64.search(self.parameters):
                content = base64.b64decode(content)
            elif "QUOTED-PRINTABLE" in self.parameters.upper():
                content = quopri.decodestring(content)
            return content.decode(charset[1] if charset else "utf-8", "surrogateescape")
        except LookupError, ValueError:
            return self.raw_value

    @property
    def rank(self) -> tuple[int, bool]:
        """Sorts preferred values first and, among equally preferred ones, private values last."""
        match = _PREFERENCE.search(self.parameters)
        preference = int(match[1] or 1) if match else _NO_PREFERENCE
        return preference, "HOME" in self.parameters.upper()


def read_vcards(lines: Iterator[str], first_line_number: int) -> ImportFile:
    serializer = OptionalNameImportSerializer()
    cards = _iter_cards(lines, first_line_number)
    rows = (validate_row(line, serializer, partial(_parse_card, line, card)) for line, card in cards)
    return ImportFile(map(skip_if_without_email, rows))


def _iter_cards(lines: Iterator[str], first_line_number: int) -> Iterator[tuple[int, list[Property]]]:
    """Yield the first line number and the properties of each card, except for cards that describe a group."""
    card_start = first_line_number
    card_lines: list[str] = []
    # The extra line completes the last card of a truncated file.
    for line_number, line in enumerate(chain(lines, ["\nEND:VCARD"]), first_line_number):
        if not card_lines:
            card_start = line_number
        if line.strip():
            card_lines.append(line)
        if line.strip().upper() == "END:VCARD" and len(card_lines) > 1:
            properties = _parse_properties("".join(card_lines))
            if not any(prop.name.endswith("KIND") and prop.raw_value.lower() == "group" for prop in properties):
                yield card_start, properties
            card_lines = []


def _parse_properties(card: str) -> list[Property]:
    unfolded = unfold(card.encode(errors="surrogateescape")).decode(errors="surrogateescape")
    return [Property(name.upper(), parameters, value) for name, parameters, value in _PROPERTY.findall(unfolded)]


def _parse_card(line: int, properties: list[Property]) -> ImportRow:
    first_values = {prop.name: prop.value for prop in reversed(properties)}
    email_properties = sorted((prop for prop in properties if prop.name == "EMAIL"), key=lambda prop: prop.rank)
    email, *other_emails = extract_emails(prop.value for prop in email_properties) or [""]
    timezone = first_values.get("TZ", "").strip()
    if timezone not in timezones.get_timezone_names():  # many cards have a UTC offset instead
        timezone = ""
    data = {"name": _parse_name(first_values), "email": email, "timezone": timezone}
    "".join(data.values()).encode()  # raises UnicodeEncodeError for the lone surrogates of undecodable bytes
    return ImportRow(line, {field: value for field, value in data.items() if value}, other_emails=other_emails)


def _parse_name(values: dict[str, str]) -> str:
    family_and_given_name = re.split(r"(?<!\\);", values.get("N", ""))[:2]
    name = values.get("FN") or " ".join(reversed(family_and_given_name))
    return normalize_name(re.sub(r"\\(.)", r"\1", name))
