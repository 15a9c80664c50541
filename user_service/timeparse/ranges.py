"""Read a time, such as `9am`, and a range of times, such as `9-17`."""

import re
from collections.abc import Sequence
from typing import NamedTuple

from common.domain import week

MIDNIGHT = week.format_time(week.QUARTERS_PER_DAY)  # 24:00

# Three groups: the hour, the minute, and the "a" or "p" of am and pm.
TIME_PATTERN = r"(\d{1,2})(?:(?:[:.]|\s*(?:h|uhr)\s*)(\d\d)(?::00)?)?(?:\s*(?:h|uhr)\b)?\s*(?:([ap])\.?m\.?)?"
_TIME = re.compile(TIME_PATTERN, re.ASCII | re.IGNORECASE)
# Without am or pm, a range that starts before the first of these times and ends before the second, such as 1-5 or 5-9,
# probably means the afternoon. One that ends later, such as 4-12, is probably an early shift.
EARLIEST_USUAL_START = "06:00"
_EARLIEST_SHIFT_END = "10:00"


class AmbiguousRangeError(ValueError):
    """A range could be meant on a 12-hour or a 24-hour clock."""


class Range(NamedTuple):
    """A parsed range.

    Attributes:
        text: The range as it was typed.
        start: The start, as HH:MM.
        end: The end, as HH:MM.
        is_explicit: Whether the half of the day is clear, from am or pm, a leading zero, or `has_24_hour_time`.
        has_24_hour_time: Whether the end was typed as 13:00 or later, or as midnight on a 24-hour clock.
        has_equal_times: Whether it was typed as 00:00-00:00, which some products write for a day off.
    """

    text: str
    start: str
    end: str
    is_explicit: bool
    has_24_hour_time: bool
    has_equal_times: bool

    @property
    def minutes(self) -> int:
        """A bitmask with one bit for each minute of the day."""
        start, end = (int(time[:2]) * 60 + int(time[3:]) for time in (self.start, self.end))
        return (1 << end) - (1 << start)


def normalize_time(text: str) -> str:
    """Return `9:00`, `9.00` and `9am` as `09:00`, and any other text unchanged."""
    match = _TIME.fullmatch(" ".join(text.split()))
    if match is None:
        return text
    hour, minute, meridiem = match.groups()
    if not minute and not meridiem:  # a bare 9 could mean minutes
        return text
    return _format_time(hour, minute, meridiem) or text


def parse_range(part: str, times: Sequence[str]) -> Range:
    """`times` has the groups of `TIME_PATTERN` for the start and the end."""
    start_hour, start_minute, start_meridiem, end_hour, end_minute, end_meridiem = times
    start = _format_time(start_hour, start_minute, start_meridiem)
    end = _format_time(end_hour, end_minute, end_meridiem)
    if start is None or end is None:
        raise build_syntax_error(part)
    if bool(start_meridiem) != bool(end_meridiem):  # 8-10pm could start in the morning
        raise AmbiguousRangeError(f"{part!r} has am or pm on only one time. Add it to both, as in 9am-5pm.")
    has_equal_times = start == end
    if end == "00:00":
        end = MIDNIGHT
    if end <= start:  # 9-5 could be a day or a night
        raise AmbiguousRangeError(
            f"{part!r} ends before it starts. Write 17:00 or 5pm for the afternoon. "
            "A night needs two ranges: until 24:00, and from 00:00 on the next day."
        )
    has_24_hour_time = not end_meridiem and end >= "13:00"
    is_explicit = bool(start_meridiem) or start_hour.startswith("0") or has_24_hour_time
    return Range(part, start, end, is_explicit, has_24_hour_time, has_equal_times)


def check_half_of_day(ranges: Sequence[Range]) -> None:
    """Reject a range that probably means the afternoon, such as `1-5`, or `7-9` after `9-12`.

    `ranges` are those of the same days, as typed. If one of them has an hour above 12, all use a 24-hour clock.
    """
    if any(time_range.has_24_hour_time for time_range in ranges):
        return
    latest_start = "00:00"
    for time_range in ranges:
        is_at_night = time_range.start < EARLIEST_USUAL_START and time_range.end < _EARLIEST_SHIFT_END
        # Ranges are usually typed in chronological order, so a step back in time also suggests the afternoon.
        if not time_range.is_explicit and (is_at_night or time_range.start < latest_start):
            raise AmbiguousRangeError(
                f"{time_range.text!r} could be before or after noon. "
                "Write 13:00-17:00 or 1pm-5pm for the afternoon, and 01:00-05:00 for the night."
            )
        latest_start = max(latest_start, time_range.start)


def build_syntax_error(part: str) -> ValueError:
    return ValueError(f"Cannot read {part!r}. Write a range such as 09:00 to 12:00.")


def _format_time(hour: str, minute: str | None, meridiem: str | None) -> str | None:
    """Return a time as HH:MM, or None if the hour is not valid with am or pm."""
    hours = int(hour)
    if meridiem:
        if not 1 <= hours <= 12:
            return None
        hours %= 12
        if meridiem.lower() == "p":
            hours += 12
    return f"{hours:02d}:{minute or '00'}"
