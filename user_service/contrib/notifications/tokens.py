"""Encrypted tokens for the links in emails. Each is valid for one event and one purpose."""

from dataclasses import dataclass, fields
from typing import Any

import orjson
from cryptography.fernet import InvalidToken

from common.exceptions import UnknownEvent
from user_service.contrib.calendars.crypto import get_fernet


@dataclass(frozen=True, slots=True)
class Subscription:
    """A request for notifications about an event, which the owner of the address has yet to confirm.

    Attributes:
        participant_digest: The digest of the participant's key, or "" for the organizer.
        answer_count: The organizer gets an email once this many participants have answered; 0 for no such email.
        participant_key: Lets the browser that confirms the subscription act as the participant.
    """

    email: str
    participant_digest: str
    answer_count: int
    language: str
    participant_key: str = ""  # absent in the oldest links


def make_opt_in_token(event_id: str, subscription: Subscription) -> str:
    return _encrypt(
        event_id,
        subscription.email,
        subscription.participant_digest,
        subscription.answer_count,
        subscription.language,
        subscription.participant_key,
    )


def parse_opt_in_token(event_id: str, token: str) -> Subscription:
    """Raises UnknownEvent if the token is invalid."""
    values = _decrypt(event_id, token)
    return Subscription(*values[: len(fields(Subscription))])  # ignore values that another release has added


def make_recipient_token(event_id: str, email: str) -> str:
    """Return a token that only hides the address of a queued email."""
    return _encrypt(event_id, email)


def parse_recipient(event_id: str, token: str) -> str:
    """Return the address in an opt-in or recipient token. Raises UnknownEvent if the token is invalid."""
    email, *_ = _decrypt(event_id, token)
    return str(email)


def make_unsubscribe_token(event_id: str, email: str) -> str:
    return strip_padding(_encrypt(f"stop {event_id}", email))


def parse_unsubscribe_token(event_id: str, token: str) -> str:
    """Return the address to unsubscribe. Raises UnknownEvent if the token is invalid."""
    [email] = _decrypt(f"stop {event_id}", token)
    return str(email)


def get_creation_time(token: str) -> int:
    """Return when a valid token was made, in seconds since the epoch."""
    return get_fernet().extract_timestamp(_pad(token))


def strip_padding(token: str) -> str:
    """Return the token for a link. It ends in a letter or a digit, because email clients cut off other characters."""
    return token.rstrip("=")


def _pad(token: str) -> str:
    token = strip_padding(token)
    return token + "=" * (-len(token) % 4)


def _encrypt(scope: str, *values: str | int) -> str:
    """Return a token that is only valid for `scope`, and that ends in a letter or a digit before its padding."""
    while True:  # each attempt gives a different token, and at most one in 32 ends in "-" or "_"
        token = get_fernet().encrypt(orjson.dumps([scope, *values])).decode()
        if strip_padding(token)[-1].isalnum():
            return token


def _decrypt(scope: str, token: str) -> list[Any]:
    try:
        token_scope, *values = orjson.loads(get_fernet().decrypt(_pad(token)))
    except InvalidToken, ValueError:
        raise UnknownEvent from None
    if token_scope != scope:
        raise UnknownEvent
    return list(values)
