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


def extract_emails(values: Iterable[str]) -> list[str]:
    """Return the email addresses in `values`, each of which may list several.

    If there is no address, return the first value, so that validation reports it as invalid.
    """
    parts = (part.strip() for value in values for part in _EMAIL_SEPARATOR.split(INVISIBLE_CHARACTERS.sub("", value)))
    candidates = [part for part in parts if part]
    mailboxes = map(_MAILBOX.fullmatch, [part for part in candidates if "@" in part] or candidates[:1])
    return [_ENTRA_GUEST.sub(r"\1@\2", mailbox[1].strip()) for mailbox in mailboxes if mailbox]


def is_email_list(value: str) -> bool:
    """Return whether a value consists of one or more email addresses and nothing else."""
    if "@" not in value:
        return False
    parts = [part for part in _EMAIL_SEPARATOR.split(value) if part.strip()]
    return all(any(map(_ADDRESS.fullmatch, extract_emails([part]))) for part in parts)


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
