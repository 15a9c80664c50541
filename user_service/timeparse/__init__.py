"""Parse times and ranges as users type them, such as `9am` and `Mon-Fri 9-17`.

A text goes through these modules:

1. `parts` splits it, and reads the days of each part. `ranges` reads its times.
2. `daygroups` decides which days share their times, and which are days off.
3. `intervals` combines the hours of each day.

Nothing is guessed: a text with two plausible readings is an error that says how to write it.
The grammar is closed: every further spelling would make these rules harder to change, and could alter how a released
text is read.
"""

from user_service.timeparse.daygroups import Group, build_groups, validate_is_week
from user_service.timeparse.intervals import build_intervals
from user_service.timeparse.parts import parse_entries, parse_parts
from user_service.timeparse.ranges import (
    MIDNIGHT,
    AmbiguousRangeError,
    NightError,
    build_syntax_error,
    has_am_or_pm,
    normalize_time,
)

_NO_DAY = ""  # the `day` of a range in a text without days


def parse_ranges(text: str) -> list[dict[str, str]]:
    """Parse a text such as `Mon-Fri 9-12, 13:00-17:00; sat 9am-12pm` into input for `IntervalSerializer`.

    The serializer checks that the times are quarters of an hour.

    Raises:
        ValueError: With a message for the user.
    """
    groups = build_groups(parse_entries(text))
    validate_is_week(groups)
    return build_intervals(groups)


def parse_partial_week(text: str) -> tuple[list[dict[str, str]], list[str]]:
    """Like `parse_ranges`, for a text that others may complete. Also return the days that it says are off.

    The text can have nights, such as `Mon 22:00-06:00`. Such an interval ends at 24:00, and has a `next_day_end`.
    """
    groups = build_groups(parse_entries(text, allows_nights=True))
    intervals = build_intervals(groups)
    named_days = dict.fromkeys(day for group in groups for day in group.days)
    working_days = {interval["day"] for interval in intervals}
    return intervals, [day for day in named_days if day not in working_days]


def parse_days(text: str) -> list[str]:
    """Parse a text that has only days, such as `Mon-Wed, Fri`. Raise ValueError with a message for the user."""
    days: list[str] = []
    for part in parse_parts(text):
        if part.has_times or not part.days:
            raise ValueError(f"{part.text!r} is no day.")
        days += part.days
    return list(dict.fromkeys(days))


def parse_times(text: str) -> list[dict[str, str]]:
    """Like `parse_ranges`, for a text without days, such as `9-12 and 2pm to 3:30pm`, or `off`."""
    parts = list(parse_parts(text))
    ranges = []
    for part in parts:
        if part.days:
            raise ValueError("These times are for the dates above, so leave out the days of the week.")
        if part.is_off and len(parts) == 1:
            return []
        if part.range is None:
            raise build_syntax_error(part.text)
        ranges.append(part.range)
    intervals = build_intervals([Group(text, [_NO_DAY], ranges)])
    return [{"start": interval["start"], "end": interval["end"]} for interval in intervals]
