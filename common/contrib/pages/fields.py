"""A form field for lists of email addresses, as people type or paste them."""

import re
from collections.abc import Iterable, Mapping
from typing import Any, cast

from django import forms
from rest_framework.exceptions import ValidationError

from common.api.emails import INVISIBLE_CHARACTERS
from common.api.fields import EmailListField
from common.api.limits import MAX_BODY_BYTES
from common.contrib.pages.widgets import MultiEmailInput
from common.domain.yielding import yield_often

MAX_LISTED_ERRORS = 5
MAX_SHOWN_LENGTH = 60
# Any other text, such as spaces and unmatched brackets, only separates tokens.
_TOKEN = re.compile(
    r"""
    <(?P<bracketed>[^<>]*)>
    | (?P<comment>\([^()]*\))
    | (?P<delimiter>[,;\n])
    | (?P<word>(?:"[^"]*"|[^\s,;<>])+)
    """,
    re.VERBOSE,
)
_QUOTES = ('"', "'")
_MAILTO = "mailto:"


def split_addresses(text: str) -> list[str]:
    """Split a text into email addresses, without validating or normalizing them.

    Commas, semicolons, spaces and line breaks separate addresses. `Ann Albers <ann@example.org>` (RFC 5322) works too.
    The display name may contain a comma if it is quoted or if, as in Outlook, semicolons separate the entries.
    """
    text = INVISIBLE_CHARACTERS.sub("", text)
    has_semicolons = ";" in text and any(token["delimiter"] == ";" for token in yield_often(_TOKEN.finditer(text)))
    delimiters = ";\n" if has_semicolons else ",\n"
    addresses: list[str] = []
    words: list[str] = []
    for token in yield_often(_TOKEN.finditer(text)):
        if token.lastgroup == "word":
            words.append(token.group())
        elif token.lastgroup == "bracketed":
            # The preceding words are a display name, except for addresses that are only separated by a space.
            addresses += [word for word in words if "@" in word and not _is_quoted(word)]
            addresses.append(token["bracketed"].strip())
            words.clear()
        elif token.group() in delimiters:
            addresses += words
            words.clear()
    return [address for address in map(_unwrap_address, yield_often(addresses + words)) if address]


def _is_quoted(word: str) -> bool:
    return word.startswith(_QUOTES) and word.endswith(word[0])


def _unwrap_address(address: str) -> str:
    """Remove surrounding quotes and a `mailto:` prefix."""
    if _is_quoted(address):
        address = address[1:-1]
    if address[: len(_MAILTO)].lower() == _MAILTO:
        return address[len(_MAILTO) :]
    return address


class MultiEmailField(forms.Field):
    """Email addresses in any format that `split_addresses` accepts. Cleans to a sorted list without duplicates."""

    def __init__(self, *, rows: int = 4, **kwargs: Any) -> None:
        attrs = {"rows": rows, "autocapitalize": "none", "spellcheck": "false"}
        super().__init__(**kwargs, widget=MultiEmailInput(attrs))

    def to_python(self, value: Any) -> list[str]:
        text = value or ""
        if len(text) > MAX_BODY_BYTES:
            raise forms.ValidationError("That is too much text. Name fewer people.")
        addresses = split_addresses(text)
        try:
            emails: list[str] = EmailListField().run_validation(addresses)
        except ValidationError as exc:
            detail = cast("Any", exc.detail)
            if isinstance(detail, Mapping):  # errors of single addresses, by index
                messages = _format_address_errors(addresses[index] for index in detail)
            else:
                messages = [str(message) for message in detail]
            raise forms.ValidationError(messages) from None
        return emails


def _format_address_errors(invalid_addresses: Iterable[str]) -> list[str]:
    """Return one message for each of the first few distinct addresses, and one that counts the rest."""
    addresses = list(dict.fromkeys(invalid_addresses))
    messages = [f"“{_truncate(address)}” is not an email address." for address in addresses[:MAX_LISTED_ERRORS]]
    remaining = len(addresses) - MAX_LISTED_ERRORS
    if remaining == 1:
        messages.append("1 more is not either.")
    elif remaining > 1:
        messages.append(f"{remaining} more are not either.")
    return messages


def _truncate(text: str) -> str:
    return f"{text[:MAX_SHOWN_LENGTH]}…" if len(text) > MAX_SHOWN_LENGTH else text
