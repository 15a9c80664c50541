"""Read a time, such as `9am`, and a range of times, such as `9-17`."""

import re
from collections.abc import Sequence
from itertools import product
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
_NOON = "12:00"


class AmbiguousRangeError(ValueError):
    """A range could be meant on a 12-hour or a 24-hour clock."""


class Range(NamedTuple):
    """A parsed range.

    Attributes:
        text: The range as it was typed.
        start: The start, as HH:MM.
        end: The end, as HH:MM.
        is_explicit: Whether the half of the day is clear, from am or pm, a leading zero, or an end from 13:00 on.
        has_24_hour_time: Whether the end was typed as 13:00 or later, or as midnight on a 24-hour clock.
        needs_12_hour_clock: Whether only one time has am or pm, or the range is not valid as written.
        has_equal_times: Whether it was typed as 00:00-00:00, which some products write for a day off.
        warning: A message for the user if the half of the day is a guess, or else "".
    """

    text: str
    start: str
    end: str
    is_explicit: bool
    has_24_hour_time: bool
    needs_12_hour_clock: bool
    has_equal_times: bool
    warning: str

    @property
    def could_be_afternoon(self) -> bool:
        """Whether the same text also fits a range that is twelve hours later."""
        return not self.is_explicit and self.end <= _NOON

    @property
    def minutes(self) -> int:
        """A bitmask with one bit for each minute of the day."""
        return (1 << _to_minutes(self.end)) - (1 << _to_minutes(self.start))


class _Time(NamedTuple):
    """A time as it was typed: the groups of `TIME_PATTERN`."""

    hour: str
    minute: str | None
    meridiem: str | None

    @property
    def is_valid(self) -> bool:
        return not self.meridiem or 1 <= int(self.hour) <= 12

    @property
    def fits_12_hour_clock(self) -> bool:
        return int(self.hour) <= 12 and not self.hour.startswith("0")

    @property
    def is_12am(self) -> bool:
        return self.hour == "12" and self.meridiem in ("a", "A")

    def format(self) -> str:
        """Return the time as HH:MM. Without am or pm, it is on the 24-hour clock."""
        hour = int(self.hour)
        if self.meridiem:
            hour = hour % 12 + (12 if self.meridiem.lower() == "p" else 0)
        return f"{hour:02d}:{self.minute or '00'}"


class _Span(NamedTuple):
    """One reading of a range, with both times as HH:MM."""

    start: str
    end: str


def normalize_time(text: str) -> str:
    """Return `9:00`, `9.00` and `9am` as `09:00`, and any other text unchanged."""
    match = _TIME.fullmatch(" ".join(text.split()))
    if match is None:
        return text
    time = _Time(*match.groups())
    if not time.minute and not time.meridiem:  # a bare 9 could mean minutes
        return text
    return time.format() if time.is_valid else text


def parse_range(text: str, groups: Sequence[str]) -> Range:
    """Read a range. `groups` are those of `TIME_PATTERN` for the start and the end, and messages quote `text`."""
    start, end = _Time(*groups[:3]), _Time(*groups[3:])
    if not start.is_valid or not end.is_valid:
        raise build_syntax_error(text)
    span = _find_span(start, end)
    has_one_meridiem = bool(start.meridiem) != bool(end.meridiem)
    if span is None and has_one_meridiem:
        raise AmbiguousRangeError(f"{text!r} has am or pm on only one time. Add it to both, as in 9am-5pm.")
    if span is None:
        raise AmbiguousRangeError(
            f"{text!r} ends before it starts. Write 17:00 or 5pm for the afternoon. "
            "A night needs two ranges: until 24:00, and from 00:00 on the next day."
        )
    has_meridiem = bool(start.meridiem or end.meridiem)
    is_as_written = span == _build_span(start, end)
    has_24_hour_time = not has_meridiem and is_as_written and span.end >= "13:00"
    warning = ""
    if not has_meridiem and not is_as_written:
        warning = format_guess(text, span.start, span.end)
    elif _could_mean_noon(start, end):
        warning = f"{text!r} is read as {span.start}-{span.end}. For noon, write 12pm."
    return Range(
        text,
        span.start,
        span.end,
        is_explicit=has_meridiem or start.hour.startswith("0") or span.end >= "13:00",
        has_24_hour_time=has_24_hour_time,
        needs_12_hour_clock=has_one_meridiem or not is_as_written,
        has_equal_times=is_as_written and start.format() == end.format(),
        warning=warning,
    )


def _find_span(start: _Time, end: _Time) -> _Span | None:
    """Return the range as it is written, or else on the 12-hour clock, or None if it does not fit into one day.

    On the 12-hour clock, a time without am or pm takes the half of the day that gives the shortest range. A starting
    12 is noon. The only other ties, such as `1-5`, are valid as written: see `check_half_of_day`.
    """
    if bool(start.meridiem) == bool(end.meridiem) and (span := _build_span(start, end)):
        return span
    if not start.fits_12_hour_clock or not end.fits_12_hour_clock:
        return None
    start_meridiems = start.meridiem or ("p" if start.hour == "12" else "ap")
    spans = (
        _build_span(start._replace(meridiem=start_meridiem), end._replace(meridiem=end_meridiem))
        for start_meridiem, end_meridiem in product(start_meridiems, end.meridiem or "ap")
    )
    return min(filter(None, spans), key=lambda span: _to_minutes(span.end) - _to_minutes(span.start), default=None)


def _build_span(start: _Time, end: _Time) -> _Span | None:
    """Return None unless the end follows the start. An end at midnight is the end of the day."""
    span = _Span(start.format(), end.format().replace("00:00", MIDNIGHT))
    return span if span.start < span.end else None


def _could_mean_noon(start: _Time, end: _Time) -> bool:
    """Return whether a range has a 12am, and would also be valid with 12pm in its place."""
    times = [time._replace(meridiem="p") if time.is_12am else time for time in (start, end)]
    return (start.is_12am or end.is_12am) and _find_span(*times) is not None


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
        if time_range.could_be_afternoon and (is_at_night or time_range.start < latest_start):
            raise AmbiguousRangeError(
                f"{time_range.text!r} could be before or after noon. "
                "Write 13:00-17:00 or 1pm-5pm for the afternoon, and 01:00-05:00 for the night."
            )
        latest_start = max(latest_start, time_range.start)


def format_guess(text: str, start: str, end: str) -> str:
    """Return the warning for a range whose half of the day is a guess."""
    return f"{text!r} is read as {start}-{end}. If that is wrong, add am or pm to both times."


def build_syntax_error(part: str) -> ValueError:
    return ValueError(f"Cannot read {part!r}. Write a range such as 09:00 to 12:00.")


def _to_minutes(time: str) -> int:
    return int(time[:2]) * 60 + int(time[3:])
