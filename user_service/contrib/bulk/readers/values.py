"""Clean up the emails and names found in CSV files and vCards."""

import re
import unicodedata
from collections.abc import Iterable

from common.api.emails import INVISIBLE_CHARACTERS

_EMAIL_SEPARATOR = re.compile("[;,]|:::")  # Google Contacts joins the values of a cell with ":::"
_MAILBOX = re.compile(r"(?:[^<>]*<)?(?:mailto:)?([^<>]*)>?", re.IGNORECASE)  # Ann Albers <ann@example.org>
_ENTRA_GUEST = re.compile(r"(.+)_([^_@]+)#ext#@.+", re.IGNORECASE)  # ann_example.org#EXT#@contoso.onmicrosoft.com
_ADDRESS = re.compile(r"[^\s@|]+@[^\s@|]+")
_IDENTIFIER = re.compile(r"[0-9a-f]{8}(?:-?[0-9a-f]{4}){3}-?[0-9a-f]{12}", re.IGNORECASE)


def extract_email(values: Iterable[str]) -> str:
    """Return the first email address in `values`, each of which may list several.

    If there is no address, return the first value, so that validation reports it as invalid.
    """
    parts = (part.strip() for value in values for part in _EMAIL_SEPARATOR.split(INVISIBLE_CHARACTERS.sub("", value)))
    candidates = [part for part in parts if part]
    if not candidates:
        return ""
    mailbox = _MAILBOX.fullmatch(next((part for part in candidates if "@" in part), candidates[0]))
    if not mailbox:
        return ""
    return _ENTRA_GUEST.sub(r"\1@\2", mailbox[1].strip())


def is_email_list(value: str) -> bool:
    """Return whether a value consists of one or more email addresses and nothing else."""
    parts = [part.strip() for part in _EMAIL_SEPARATOR.split(value) if part.strip()]
    return bool(parts) and all(_ADDRESS.fullmatch(extract_email([part])) for part in parts)


def is_identifier(value: str) -> bool:
    """Return whether a value is a GUID or a similar generated id, which directories put in their `Name` column."""
    return bool(_IDENTIFIER.search(value))


def normalize_name(name: str) -> str:
    """Collapse whitespace and compose accents, which macOS exports as separate characters.

    Raises:
        UnicodeEncodeError: The name contains bytes that could not be decoded.
    """
    validate_decoded(name)
    return unicodedata.normalize("NFC", " ".join(name.split()))


def validate_decoded(text: str) -> None:
    """Raise UnicodeEncodeError if `text` contains the lone surrogates that stand for undecodable bytes."""
    text.encode()
