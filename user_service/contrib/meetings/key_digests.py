"""What an event or a participant stores as `key_digest`. Only the first of these five kinds matches a key.

- `of_key`: whoever has the key can edit. The organizer's own answer has the same digest as its event.
- `of_booked_user`, and `NO_KEY` in an API booking: someone else has booked the user, who never had a key.
- `of_form`: only the form that saved it can replace it, by being submitted again.
- `generate_unmatched`: no key, because a login owns the answer, or the organizer has entered it.
- `REVOKED`: the organizer's key ended with her account.

Other releases read these values: never change how one is built.
"""

from typing import Literal, NewType

from user_service.contrib.meetings.identifiers import generate_key, hash_key

KeyDigest = NewType("KeyDigest", str)

NO_KEY = KeyDigest("-")
REVOKED = KeyDigest("revoked")


def of_key(key: str) -> KeyDigest:
    return KeyDigest(hash_key(key))


def of_booked_user(user_id: str) -> KeyDigest:
    return KeyDigest(NO_KEY + user_id)


def of_form(purpose: Literal["added", "login"], form_id: str) -> KeyDigest:
    """Return the digest of an answer that the organizer has "added", or of a booking that a "login" manages."""
    return KeyDigest(hash_key(f"{purpose} {form_id}"))  # no key has a space


def generate_unmatched() -> KeyDigest:
    """Return the digest of a key that nobody gets. It is unique, because an opt-in link finds its participant by it."""
    return of_key(generate_key())
