"""The random ids and keys of events, and the spelling by which the names of their people are compared."""

import hashlib
import re
import secrets
import unicodedata

# Crockford's base 32: no two of these characters look alike, so people can copy a link by hand.
_ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz"
# Both are random, as credentials are: anyone who knows the id of an event can see it and answer.
ID_LENGTH = 16  # characters: 80 bits
KEY_LENGTH = 24  # characters: 120 bits
NO_KEY = "-"  # begins the digest of somebody without a key, who was booked by others

# The characters that Unicode calls Default_Ignorable_Code_Point, and those that look like a space.
_INVISIBLE = re.compile(
    "[\u00ad\u034f\u061c\u115f\u1160\u17b4\u17b5\u180b-\u180f\u200b-\u200f\u202a-\u202e\u2060-\u206f"
    "\ufe00-\ufe0f\ufeff\ufff0-\ufff8\U0001bca0-\U0001bca3\U0001d173-\U0001d17a\U000e0000-\U000e0fff]"
)
_BLANK = re.compile("[\u2800\u3164\uffa0]")


def generate_key(length: int = KEY_LENGTH) -> str:
    """Return a random key, for an organizer or for one person."""
    return "".join(secrets.choice(_ALPHABET) for _ in range(length))


def derive_key(key: str, name: str) -> str:
    """Derive the key of a person who is added by the owner of `key`. It is the same each time."""
    digest = hashlib.sha256(f"{key} {normalize_name(name)}".encode()).digest()
    return "".join(_ALPHABET[byte % len(_ALPHABET)] for byte in digest[:KEY_LENGTH])


def is_key(text: str) -> bool:
    """Tell a key of an event from the other tokens that an Authorization header may carry."""
    return len(text) == KEY_LENGTH and set(text) <= set(_ALPHABET)


def hash_key(key: str) -> str:
    """Return the stored form of a key. Random keys of this length need no slow hash."""
    return hashlib.sha256(key.encode()).hexdigest()[:32]


def normalize_name(name: str) -> str:
    """Return the spelling by which names are compared: FRITZ is Fritz, and invisible characters do not count."""
    return normalize_name_legacy(_INVISIBLE.sub("", _BLANK.sub(" ", name)))


def normalize_name_legacy(name: str) -> str:
    """Return the spelling by which earlier releases compared names: invisible characters made a difference."""
    return " ".join(unicodedata.normalize("NFKC", name).casefold().split())
