"""Search users. There is no index, so a search reads all users until it has enough."""

import re
import string
import unicodedata
from functools import lru_cache
from itertools import chain, islice

from common.domain.yielding import yield_often
from common.server.concurrency import acquire_heavy_request_permit
from user_service.audit import identify_user
from user_service.models import User
from user_service.store import users

USERS_PER_SCAN = 1000

_ACCENTS = re.compile("[\u0300-\u036f]")  # not the marks of other scripts, which can make another letter
_BASE_LETTERS = str.maketrans("øłđ\N{LATIN SMALL LETTER DOTLESS I}", "oldi")  # Unicode does not decompose these
# With the @, `ann@` does not find anna@example.org.
_PUNCTUATION = string.punctuation.replace("@", "") + "‘’ʼ‚“”„«»‐–—·・、。"  # noqa: RUF001
_DROP_PUNCTUATION = str.maketrans("", "", _PUNCTUATION)
_PUNCTUATION_TO_SPACES = str.maketrans(dict.fromkeys(_PUNCTUATION, " "))
_PUNCTUATION_IN_NUMBER = re.compile(rf"[{re.escape(_PUNCTUATION)}](?<=\d.)(?=\d)")  # 12.1 is not 121


def find_users(search: str, after: str, count: int) -> list[User]:
    """Return the first `count` matching users with an email greater than `after`. This counts as a large query."""
    acquire_heavy_request_permit()
    candidates = chain.from_iterable(users.iter_pages(USERS_PER_SCAN, after))
    return list(islice((user for user in yield_often(candidates) if matches_search(search, user)), count))


def matches_search(search: str, user: User) -> bool:
    """Return whether the user's email and name contain the words of the search, or it is their id in the audit log."""
    return contains_text(search, user.email, user.name) or search in (user.id, str(identify_user(user.id)))


def contains_text(search: str, *values: str) -> bool:
    """Return whether each word of the search is part of one of the values, ignoring case, accents and punctuation."""
    words = _parse_words(search)
    if not words:
        return not search.strip()  # `*` is no wildcard
    text = _join(_fold(" ".join(values)))
    return all(joined in text or spaced in text for joined, spaced in words)


@lru_cache(maxsize=16)  # one search is compared with every user
def _parse_words(search: str) -> list[tuple[str, str]]:
    """Return both readings of each word: `Mary-Jane` finds `maryjane` and `mary jane`."""
    words = [word for word in re.split(r"[\s,;]", _fold(search)) if word.strip(_PUNCTUATION)]
    return [(_join(word), word.translate(_PUNCTUATION_TO_SPACES)) for word in words]


def _join(text: str) -> str:
    return _PUNCTUATION_IN_NUMBER.sub(" ", text).translate(_DROP_PUNCTUATION)


def _fold(text: str) -> str:
    if text.isascii():
        return text.lower()
    letters = _ACCENTS.sub("", unicodedata.normalize("NFKD", text)).casefold().translate(_BASE_LETTERS)
    return unicodedata.normalize("NFC", letters)
