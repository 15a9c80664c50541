"""Search users. There is no index, so a search reads all users until it has enough."""

import unicodedata
from itertools import chain, islice

from common.concurrency import acquire_heavy_request_permit
from common.domain.yielding import yield_often
from user_service.audit import identify_user
from user_service.models import User
from user_service.store import users

USERS_PER_SCAN = 1000


def find_users(search: str, after: str, count: int) -> list[User]:
    """Return the first `count` matching users with an email greater than `after`. This counts as a large query."""
    acquire_heavy_request_permit()
    candidates = chain.from_iterable(users.iter_pages(USERS_PER_SCAN, after))
    return list(islice((user for user in yield_often(candidates) if matches_search(search, user)), count))


def matches_search(search: str, user: User) -> bool:
    """Return whether the text is part of the user's email or name, or is their id in the audit log."""
    return contains_text(search, user.email, user.name) or search in (user.id, str(identify_user(user.id)))


def contains_text(search: str, *values: str) -> bool:
    """Return whether any of the values contains the search text, regardless of case and of Unicode composition."""
    folded_search = _fold(search)
    return any(folded_search in _fold(value) for value in values)


def _fold(text: str) -> str:
    return unicodedata.normalize("NFKC", text).casefold()
