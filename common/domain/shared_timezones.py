"""Time zones that count as one, because their clocks agree from now on, as those of Berlin and Vienna do."""

from collections.abc import Hashable, Iterable
from functools import lru_cache

from common.domain.intervals import get_utc_offsets
from common.domain.timezones import DAY_MINUTES, get_timezone, get_timezone_names, rank_timezones

# Within twelve years, a date falls on every weekday, so rules that ever differ do so by then. A test verifies this for
# the whole database.
_COMPARED_DAYS = 12 * 366


def find_shared_timezone(names: Iterable[str], now: int) -> str | None:
    """Return the most frequent name if all of them agree from the minute `now` on, and None otherwise."""
    ranked = rank_timezones(names)
    return ranked[0] if ranked and all(timezones_agree(ranked[0], other, now) for other in ranked) else None


def timezones_agree(first: str, second: str, now: int) -> bool:
    return first == second or get_future_offsets(first, now) == get_future_offsets(second, now)


def get_future_offsets(name: str, now: int) -> Hashable:
    """Return a value that is equal for time zones that agree. An unknown name agrees only with itself."""
    return _get_offsets_since(name, now - now % DAY_MINUTES) if name in get_timezone_names() else name


@lru_cache(maxsize=1 << 10)  # the windows of queries would push these out of the cache of `get_utc_offsets`
def _get_offsets_since(name: str, start: int) -> Hashable:
    return get_utc_offsets(get_timezone(name), start, start + _COMPARED_DAYS * DAY_MINUTES)
