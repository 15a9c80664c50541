"""Recognize and clean up the emails and names found in CSV files and vCards."""

import re
import unicodedata
from collections import Counter
from collections.abc import Callable, Iterable

from common.api.emails import INVISIBLE_CHARACTERS

_EMAIL_SEPARATOR = re.compile("[;,]|:::")  # Google Contacts joins the values of a cell with ":::"
_MAILBOX = re.compile(r"(?:[^<>]*<)?(?:mailto:)?([^<>]*)>?", re.IGNORECASE)  # Ann Albers <ann@example.org>
_ENTRA_GUEST = re.compile(r"^(.+)_([^_@]+)#ext#@.+", re.IGNORECASE)  # ann_example.org#EXT#@contoso.onmicrosoft.com
_ADDRESS = re.compile(r"[^\s@|]+@[^\s@|]+")
_IDENTIFIER = re.compile(r"[0-9a-f]{8}(?:-?[0-9a-f]{4}){3}-?[0-9a-f]{12}", re.IGNORECASE)
NO_RESULT = "#NO_RESULT!"  # stands for a formula that no spreadsheet has calculated
FORMULA_ERROR = re.compile(r"#(?:[A-Z/0_]+[!?]|N/A)")
_UMLAUT = re.compile("(?<=[aou])e")  # addresses spell ü as u or as ue


def extract_emails(values: Iterable[str]) -> list[str]:
    """Return all email addresses in `values`, or else the first value, so that validation reports it as invalid."""
    parts = [*filter(None, map(str.strip, _EMAIL_SEPARATOR.split(INVISIBLE_CHARACTERS.sub("", ";".join(values)))))]
    mailboxes = map(_MAILBOX.fullmatch, [part for part in parts if "@" in part] or parts[:1])
    emails = [mailbox[1].strip() for mailbox in mailboxes if mailbox]
    return [_ENTRA_GUEST.sub(r"\1@\2", email) if "#" in email else email for email in emails]


def is_email_list(value: str) -> bool:
    """Return whether a value consists of one or more email addresses and nothing else."""
    parts = filter(None, map(str.strip, _EMAIL_SEPARATOR.split(value)))
    return "@" in value and all(
        _ADDRESS.fullmatch(part) or any(map(_ADDRESS.fullmatch, extract_emails([part]))) for part in parts
    )


def is_usual(matches: Iterable[object]) -> bool:
    """Return whether more than half of the values are true."""
    results = list(map(bool, matches))
    return sum(results) > len(results) / 2


def can_parse(parse: Callable[..., object], value: object) -> bool:
    try:
        return bool(parse(value))
    except ValueError:
        return False


def resembles(name: str, address: str) -> bool:
    """Return whether an address is made of a name: ann@, aalbers@ and albers.ann2@ are, but pia.albers@ is not."""
    rest = local_part = "".join(_split_latin(re.split("[+@]", "".join(extract_emails([address])[:1]))[0]))
    unused_words = []
    for word in sorted(_split_latin(name), key=len, reverse=True):
        if len(word) > 1 and word in rest:
            rest = rest.replace(word, "", 1)
        else:
            unused_words.append(word)
    is_abbreviation = any(word.startswith(rest) for word in unused_words)
    if rest == local_part:
        return is_abbreviation and len(rest) > 2
    return is_abbreviation or Counter(rest) <= Counter(word[0] for word in unused_words)


def _split_latin(text: str) -> list[str]:
    letters = unicodedata.normalize("NFKD", text.casefold().replace("ø", "o").replace("ł", "l"))
    return re.findall("[a-z]+", _UMLAUT.sub("", letters.encode("ascii", "ignore").decode()))


def is_identifier(value: str) -> bool:
    """Return whether a value is a GUID or a similar generated id, which directories put in their `Name` column."""
    return bool(_IDENTIFIER.search(value))


def normalize_name(name: str) -> str:
    """Collapse whitespace and compose accents, which macOS exports as separate characters."""
    return unicodedata.normalize("NFC", " ".join(name.split()))
