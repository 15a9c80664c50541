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
_END_OF_DAY = ("00:00", "23:59")
# Without am or pm, a range that starts before 6 may mean the afternoon. So may a short one before 8, such as 6-9.
_EARLIEST_USUAL_START = "06:00"
_EARLIEST_CLEAR_START = "08:00"
_LATEST_UNCLEAR_END = "10:00"
_LATE_EVENING = "21:00"
_NOON = "12:00"
# Taking am for pm, as in 6pm-9am or 09:00-05:00, always gives a longer night.
_MAX_NIGHT_MINUTES = 12 * 60
# A night from the evening may be longer, for a handover. Earlier, 12:30-01:00 is more likely a lunch.
_EVENING = "17:00"
_HANDOVER_MINUTES = 30


class AmbiguousRangeError(ValueError):
    """A range could be meant on a 12-hour or a 24-hour clock."""


class NightError(AmbiguousRangeError):
    """A range from the afternoon or evening crosses midnight, but is too long for a night, or none is allowed."""


class Range(NamedTuple):
    """A parsed range.

    Attributes:
        text: The range as it was typed.
        start: The start, as HH:MM.
        end: The end, as HH:MM.
        is_explicit: Whether it has am or pm, a leading zero, or an hour above 12.
        has_24_hour_time: Whether the end was typed as 13:00 or later, or as midnight on a 24-hour clock.
        needs_12_hour_clock: Whether only one time has am or pm, or the range is not valid as written.
        next_day_end: Only for a night, whose `end` is midnight: when it ends on the next day, as HH:MM.
    """

    text: str
    start: str
    end: str
    is_explicit: bool
    has_24_hour_time: bool
    needs_12_hour_clock: bool
    next_day_end: str = ""

    @property
    def could_be_afternoon(self) -> bool:
        """Whether the same text also fits a range that is twelve hours later."""
        return not self.is_explicit and self.end <= _NOON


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


def has_am_or_pm(text: str) -> bool:
    return any(_Time(*match.groups()).meridiem for match in _TIME.finditer(text))


def parse_range(text: str, groups: Sequence[str], *, allows_nights: bool = False) -> Range:
    """Read a range. `groups` are those of `TIME_PATTERN` for the start and the end, and messages quote `text`."""
    start, end = _Time(*groups[:3]), _Time(*groups[3:])
    if not start.is_valid or not end.is_valid:
        raise build_syntax_error(text)
    span = _find_span(start, end)
    if span is None and allows_nights and (night := _find_night(text, start, end)):
        return night
    has_one_meridiem = bool(start.meridiem) != bool(end.meridiem)
    if span is None and has_one_meridiem:
        raise AmbiguousRangeError(f"{text!r} has am or pm on only one time. Add it to both, as in 9am-5pm.")
    if span is None:
        error = NightError if start.format() >= "13:00" else AmbiguousRangeError
        raise error(
            f"{text!r} ends before it starts. Write 17:00 or 5pm for the afternoon. "
            "A night needs two ranges: until 24:00, and from 00:00 on the next day."
        )
    has_meridiem = bool(start.meridiem or end.meridiem)
    is_as_written = span == _build_span(start, end)
    has_24_hour_time = not has_meridiem and is_as_written and span.end >= "13:00"
    if is_as_written and start.format() == end.format():  # some products write 00:00-00:00 for a day off
        raise AmbiguousRangeError(f"{text!r} could be the whole day or none of it. Write 00:00-24:00, or 'off'.")
    if _could_mean_noon(start, end) and span != ("00:00", MIDNIGHT):
        raise AmbiguousRangeError(
            f"{text!r} could mean noon or midnight. For noon, write 12pm. For midnight, write {span.start}-{span.end}."
        )
    return Range(
        text,
        span.start,
        span.end,
        is_explicit=has_meridiem or start.hour.startswith("0") or has_24_hour_time,
        has_24_hour_time=has_24_hour_time,
        needs_12_hour_clock=has_one_meridiem or not is_as_written,
    )


def _find_span(start: _Time, end: _Time) -> _Span | None:
    """Return the range as it is written, or else on the 12-hour clock, or None if it does not fit into one day.

    On the 12-hour clock, a time without am or pm takes the half of the day that gives the shortest range. A starting
    12 is noon. The only other ties, such as `1-5`, are valid as written: see `validate_half_of_day`.
    """
    is_half_of_night = int(start.hour) == 0 or end.format() == MIDNIGHT  # 00:00-6am and 10pm-24:00 have one reading
    if (is_half_of_night or bool(start.meridiem) == bool(end.meridiem)) and (span := _build_span(start, end)):
        return span
    if not start.fits_12_hour_clock or not end.fits_12_hour_clock:
        return None
    start_meridiems = start.meridiem or ("p" if start.hour == "12" else "ap")
    spans = (
        _build_span(start._replace(meridiem=start_meridiem), end._replace(meridiem=end_meridiem))
        for start_meridiem, end_meridiem in product(start_meridiems, end.meridiem or "ap")
    )
    return min(filter(None, spans), key=lambda span: _to_minutes(span.end) - _to_minutes(span.start), default=None)


def _find_night(text: str, start: _Time, end: _Time) -> Range | None:
    """Return a range that crosses midnight as it is written, or None if it is so long that it may be a slip."""
    minutes = _to_minutes(MIDNIGHT) - _to_minutes(start.format()) + _to_minutes(end.format())
    handover = _HANDOVER_MINUTES if start.format() >= _EVENING else 0
    if start.format() >= MIDNIGHT or minutes > _MAX_NIGHT_MINUTES + handover:
        return None
    return Range(
        text,
        start.format(),
        MIDNIGHT,
        is_explicit=True,
        has_24_hour_time=not start.meridiem,
        needs_12_hour_clock=False,
        next_day_end=end.format(),
    )


def _build_span(start: _Time, end: _Time) -> _Span | None:
    """Return None unless the end follows the start. An end at midnight or at 23:59 is the end of the day."""
    span = _Span(start.format(), MIDNIGHT if end.format() in _END_OF_DAY else end.format())
    return span if span.start < span.end else None


def _could_mean_noon(start: _Time, end: _Time) -> bool:
    """Return whether a range has a 12am, and would also be valid with 12pm in its place."""
    times = [time._replace(meridiem="p") if time.is_12am else time for time in (start, end)]
    return (start.is_12am or end.is_12am) and _find_span(*times) is not None


def validate_half_of_day(groups: Sequence[Sequence[Range]]) -> None:
    """Reject a range that may mean later hours than it says. Each group has the ranges of the same days, as typed."""
    all_ranges = [time_range for ranges in groups for time_range in ranges]
    uses_24_hour_clock = any(time_range.has_24_hour_time for time_range in all_ranges)
    ends_on_12_hour_clock = [time_range.end for time_range in all_ranges if time_range.needs_12_hour_clock]
    for ranges in groups:
        if not ranges or any(time_range.has_24_hour_time for time_range in ranges):
            continue
        for time_range in ranges:
            is_at_night = time_range.start < _EARLIEST_USUAL_START
            is_early = time_range.start < _EARLIEST_CLEAR_START and time_range.end <= _LATEST_UNCLEAR_END
            if not time_range.is_explicit and (is_at_night or (is_early and not uses_24_hour_clock)):
                raise build_half_of_day_error(time_range)
        # Beside 9-7, a day with 9-10 may end at 10pm. One with 9-12 ends at noon, unless other days end late too.
        last = ranges[-1]
        may_end_late = any(last.end < _NOON or end >= _LATE_EVENING for end in ends_on_12_hour_clock)
        if last.could_be_afternoon and may_end_late:
            raise build_half_of_day_error(last)


def may_mean_later(time_range: Range, earlier_ranges: Sequence[Range], *, uses_24_hour_clock: bool) -> bool:
    """Detect `2-6` after `9-13`. The ranges of a day are usually typed in order, so a step back suggests pm."""
    is_usual_morning = uses_24_hour_clock and time_range.start >= _EARLIEST_CLEAR_START
    steps_back = any(time_range.start < earlier.start for earlier in earlier_ranges)
    return steps_back and time_range.could_be_afternoon and not is_usual_morning


def build_half_of_day_error(time_range: Range) -> AmbiguousRangeError:
    as_written = f"{time_range.start}-{time_range.end}"
    later = "-".join(f"{int(time[:2]) % 12 + 12}{time[2:]}" for time in (time_range.start, time_range.end))
    if time_range.end >= _NOON:
        later = f"{later[:5]}-{MIDNIGHT}"
    return AmbiguousRangeError(
        f"{time_range.text!r} could be before or after noon. "
        f"Write {later} or {as_written}, or add am or pm to both times."
    )


def build_syntax_error(part: str) -> ValueError:
    return ValueError(f"Cannot read {part!r}. Write a range such as 09:00 to 12:00.")


def _to_minutes(time: str) -> int:
    return int(time[:2]) * 60 + int(time[3:])
