"""The secret of a token: `w2m_`, 30 random characters, and a checksum that detects typos."""

import hashlib
import secrets
import string
import zlib

from user_service.models import TOKEN_PREFIX

_BASE62 = string.digits + string.ascii_uppercase + string.ascii_lowercase
_RANDOM_LENGTH = 30  # 178 bits
_CHECKSUM_LENGTH = 6


def generate_secret() -> str:
    random_part = "".join(secrets.choice(_BASE62) for _ in range(_RANDOM_LENGTH))
    return f"{TOKEN_PREFIX}{random_part}{_compute_checksum(random_part)}"


def is_well_formed(secret: str) -> bool:
    """Return whether the format and the checksum are correct."""
    random_part = secret[len(TOKEN_PREFIX) : -_CHECKSUM_LENGTH]
    return (
        secret.startswith(TOKEN_PREFIX)
        and len(random_part) == _RANDOM_LENGTH
        and secret.endswith(_compute_checksum(random_part))
    )


def hash_secret(secret: str) -> str:
    """Return the digest under which a token is stored. 178 random bits do not need a slow hash."""
    return hashlib.sha256(secret.encode()).hexdigest()


def _compute_checksum(random_part: str) -> str:
    """Return the CRC-32 (ISO 3309) in base 62."""
    remaining = zlib.crc32(random_part.encode())
    digits = ""
    for _ in range(_CHECKSUM_LENGTH):
        remaining, digit = divmod(remaining, len(_BASE62))
        digits = _BASE62[digit] + digits
    return digits
