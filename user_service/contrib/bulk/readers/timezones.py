"""Find the column of a table that holds time zones, and parse its cells."""

import re
from collections.abc import Callable
from functools import cache, lru_cache

from common.domain import timezones
from user_service.contrib.bulk.exceptions import ColumnError
from user_service.contrib.bulk.readers.columns import Column
from user_service.contrib.bulk.readers.headers import Role
from user_service.contrib.bulk.readers.values import is_usual
from user_service.ical.tzid import resolve_user_timezone

# Values that mean a time zone, even if they do not identify one. Countries, cities and US states do not count.
_LIKE_A_TIMEZONE = re.compile(
    r"\(?(?:UTC|GMT)\b|(?:[ECMP][SD]T|[CEW]ES?T|[BIJK]ST|A[CEW][SD]T|MSK|SGT)$|.{,40} (?:Standard|Daylight) Time\b|"
    r"(?:Eastern|Central|Mountain|Pacific|Atlantic)(?: European)? Time\b",
    re.IGNORECASE,
)
_SHORT_US_NAME = re.compile("[ECMP]T|Eastern|Central|Mountain|Pacific", re.IGNORECASE)  # also states and sales regions


def find_timezone_column(columns: list[Column], is_own: Callable[[Column], bool], *, has_week: bool) -> Column | None:
    """Return the person's column, by its header or its values. Raise ColumnError if there is doubt."""
    found = [column for column in columns if column.header.kind == "timezone" or _holds_timezones(column)]
    own = [column for column in found if is_own(column) and column.header.role != Role.THING]
    filled = [column for column in own if column.values]
    if any(column.cells != filled[0].cells for column in filled):
        raise ColumnError("Several columns hold time zones.", "timezone", [column.index for column in filled])
    # The time zone of a company or an office may be that of its people. A manager's is not.
    doubtful = [column for column in found if column.values and not column.header.names_other_person]
    if has_week and doubtful and not filled:
        message = f"The time zones in {doubtful[0].header.text!r} may not be those of the users."
        raise ColumnError(message, "timezone", [column.index for column in doubtful])
    return next(iter(filled or own), None)


def _holds_timezones(column: Column) -> bool:
    has_iana_name = any("/" in value and _find_iana_name(value) for value in column.values)
    is_us_zone = "zone" in column.words.split() and all(map(_SHORT_US_NAME.fullmatch, column.values or [""]))
    return has_iana_name or is_us_zone or is_usual(map(_LIKE_A_TIMEZONE.match, column.values))


def mentions_timezone(header: str) -> bool:
    """Detect a header such as "Hours (PST)"."""
    texts = [*re.findall(r"\((.*?)\)", header), *re.findall(r"[\w/]+", header)]
    return any(
        (_LIKE_A_TIMEZONE.match(text) and not text.islower()) or ("/" in text and _find_iana_name(text))
        for text in texts
    )


@lru_cache(maxsize=1024)  # a file has few time zones, in every row
def parse_timezone(text: str) -> str:
    """Return the IANA name for a name in any letter case, a Windows name or a label. Raise ValueError."""
    words = text.split()
    name = _find_iana_name(text)
    if not name and len(words) > 1:
        return resolve_user_timezone(" ".join(words))
    return timezones.parse_timezone(name or text).key


def _find_iana_name(text: str) -> str | None:
    return _get_names_by_folded_name().get(_fold(text))


@cache
def _get_names_by_folded_name() -> dict[str, str]:
    return {_fold(name): name for name in timezones.get_timezone_names()}


def _fold(name: str) -> str:
    return "".join(name.replace("_", " ").split()).lower()
