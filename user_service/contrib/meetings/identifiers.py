"""Random ids and keys of events, and the names of participants."""

import base64
import hashlib
import re
import secrets
import unicodedata
from collections import Counter
from collections.abc import Collection

# Crockford's base 32: no two of these characters look alike, so a link can be copied by hand.
_ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz"
# Ids are as unguessable as credentials, because anyone who knows the id of an event can view it and answer.
ID_LENGTH = 16  # characters: 80 bits
KEY_LENGTH = 24  # characters: 120 bits
BOOKING_ID_PREFIX = "B"  # of the ids of events that store an API booking
NAME_MAX_LENGTH = 100
_INVALID_NAMES = ("", ".", "..")  # a name is a path segment in the API
_NUMBER_SUFFIX = re.compile(r" \(\d+\)$")

# Unicode's Default_Ignorable_Code_Point characters, and characters that look like a space.
_INVISIBLE = re.compile(
    "[\u00ad\u034f\u061c\u115f\u1160\u17b4\u17b5\u180b-\u180f\u200b-\u200f\u202a-\u202e\u2060-\u206f"
    "\ufe00-\ufe0f\ufeff\ufff0-\ufff8\U0001bca0-\U0001bca3\U0001d173-\U0001d17a\U000e0000-\U000e0fff]"
)
_BLANK = re.compile("[\u2800\u3164\uffa0]")


def generate_key(length: int = KEY_LENGTH) -> str:
    """Return a random key for an organizer or a participant."""
    return "".join(secrets.choice(_ALPHABET) for _ in range(length))


def derive_booking_event_id(booking_id: str) -> str:
    """Return the id of the event that stores an API booking.

    It has upper-case letters, so it cannot be reached through the URLs of events.
    """
    digest = base64.b32encode(hashlib.sha256(booking_id.encode()).digest()).decode()
    return f"{BOOKING_ID_PREFIX}{digest}"[:ID_LENGTH]


def is_key(text: str) -> bool:
    """Return whether a bearer token has the format of an event key."""
    return len(text) == KEY_LENGTH and set(text) <= set(_ALPHABET)


def derive_event_id(key: str) -> str:
    """Return the id of the page booking with this organizer's key. It is a hash, so it does not reveal the key."""
    digest = hashlib.sha256(f"{key} ".encode()).digest()  # stored ids depend on the space
    return "".join(_ALPHABET[byte % len(_ALPHABET)] for byte in digest[:ID_LENGTH])


def hash_key(key: str) -> str:
    """Return the digest that is stored instead of a key. Random keys of this length need no slow hash."""
    return hashlib.sha256(key.encode()).hexdigest()[:32]


def normalize_name(name: str) -> str:
    """Return the form in which names are compared: case-insensitive, and without invisible characters."""
    return normalize_name_legacy(_INVISIBLE.sub("", _BLANK.sub(" ", name)))


def normalize_name_legacy(name: str) -> str:
    """Return the form under which earlier releases stored names. It keeps invisible characters."""
    return " ".join(unicodedata.normalize("NFKC", name).casefold().split())


def to_participant_name(user_name: str) -> str:
    """Return a user's name in a form that is valid for a participant."""
    return user_name.replace("/", " ")[:NAME_MAX_LENGTH]


def choose_unique_name(user_name: str, taken_names: Collection[str]) -> str:
    """Return the user's name for a participant, with a number if it is one of the normalized `taken_names`."""
    name = base_name = to_participant_name(user_name).strip()
    unavailable_names = {*_INVALID_NAMES, *taken_names}
    number = 1
    while normalize_name(name) in unavailable_names:
        number += 1
        suffix = f" ({number})"
        name = (base_name[: NAME_MAX_LENGTH - len(suffix)] + suffix).strip()
    return name


def find_namesakes(names: Collection[str]) -> set[str]:
    """Return the names that differ from another one only in the number of `choose_unique_name`."""
    base_names = {name: _NUMBER_SUFFIX.sub("", name) for name in names}
    counts = Counter(base_names.values())
    return {name for name, base_name in base_names.items() if counts[base_name] > 1}
