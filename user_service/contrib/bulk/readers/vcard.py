"""Read vCards as phones and address books export them: versions 2.1, 3.0 (RFC 2426) and 4.0 (RFC 6350)."""

import base64
import quopri
import re
import unicodedata
from collections.abc import Iterable, Iterator
from itertools import chain

from common.api.emails import INVISIBLE_CHARACTERS
from common.domain import timezones
from user_service.ical.components import unfold

Card = list[tuple[str, str, str]]  # name, parameters and text of the properties that are read

# Apple puts the name of a group before it: item1.EMAIL
_PROPERTY = re.compile(
    r'^(?:[\w-]+\.)?(FN|N|EMAIL|TZ|KIND|X-ADDRESSBOOKSERVER-KIND)((?:;(?:"[^"\n]*"|[^":\n])*)?):(.*)$',
    re.IGNORECASE | re.MULTILINE,
)
_CHARSET = re.compile(r"CHARSET=([\w-]+)", re.IGNORECASE)
_BASE64 = re.compile(r"[;=]B(?:ASE64)?(?:;|$)", re.IGNORECASE)
_PREFERRED = re.compile(r"PREF(?:=(\d+))?", re.IGNORECASE)
_BETWEEN_EMAILS = re.compile("[;,]|:::")
_ADDRESS = re.compile(r"(?:[^<>]*<)?(?:mailto:)?([^<>]*)>?", re.IGNORECASE)  # Ann Albers <ann@example.org>
_GUEST = re.compile(r"(.+)_([^_@]+)#ext#@.+", re.IGNORECASE)  # in Entra: ann_example.org#EXT#@contoso.onmicrosoft.com


def read_cards(lines: Iterator[str], number: int) -> Iterator[tuple[int, Card]]:
    """Yield the cards of people, each with the number of its first line."""
    start, parts = number, list[str]()
    for line, text in enumerate(chain(lines, ["\nEND:VCARD"]), number):  # the file may be cut off
        start = start if parts else line
        if text.strip():
            parts.append(text)
        if text.strip().upper() == "END:VCARD" and len(parts) > 1:
            content = unfold("".join(parts).encode(errors="surrogateescape")).decode(errors="surrogateescape")
            card = _PROPERTY.findall(content)
            if not any(name.upper().endswith("KIND") and text.lower() == "group" for name, _, text in card):
                yield start, card
            parts = []


def parse_card(card: Card) -> dict[str, str]:
    """Return the email that is preferred, or else the first, the name and the time zone. Raise UnicodeEncodeError."""

    def rank(parameters: str) -> int:
        preferred = _PREFERRED.search(parameters)
        return int(preferred[1] or 1) if preferred else 101

    emails = sorted((each for each in card if each[0].upper() == "EMAIL"), key=lambda each: rank(each[1]))
    texts = {name.upper(): _decode(parameters, text) for name, parameters, text in reversed(card)}
    name = texts.get("FN") or " ".join(reversed(re.split(r"(?<!\\);", texts.get("N", ""))[:2]))
    email = find_email(_decode(parameters, text) for _, parameters, text in emails)
    found = {"name": tidy(re.sub(r"\\(.)", r"\1", name)), "email": email}
    if (zone := texts.get("TZ", "").strip()) in timezones.get_timezone_names():  # many are offsets
        found["timezone"] = zone
    return {field: value for field, value in found.items() if value}


def find_email(texts: Iterable[str]) -> str:
    """Return the first email in some texts or, if there is none, the first text."""
    parts = [
        part.strip()
        for text in texts
        for part in _BETWEEN_EMAILS.split(INVISIBLE_CHARACTERS.sub("", text))
        if part.strip()
    ]
    address = _ADDRESS.fullmatch(next((part for part in parts if "@" in part), next(iter(parts), "")))
    return _GUEST.sub(r"\1@\2", address[1].strip()) if address else ""


def tidy(name: str) -> str:
    """Return a name with single blanks and composed accents, which macOS separates. Raise UnicodeEncodeError."""
    return unicodedata.normalize("NFC", " ".join(name.split())).encode().decode()


def _decode(parameters: str, text: str) -> str:
    """Decode a text of version 2.1, which names its encoding. Other bytes become lone surrogates."""
    content, charset = text.encode(errors="surrogateescape"), _CHARSET.search(parameters)
    try:
        if _BASE64.search(parameters):
            content = base64.b64decode(content)
        elif "QUOTED-PRINTABLE" in parameters.upper():
            content = quopri.decodestring(content)
        return content.decode(charset[1] if charset else "utf-8", "surrogateescape")
    except (LookupError, ValueError):
        return text
