"""Parse times and ranges as users type them, such as `9am` and `Mon-Fri 9-17`."""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import reduce
from operator import or_

from common.domain import week
from common.domain.week import DAYS
from user_service.timeparse.daygroups import Entry, Group, Part, Range, build_groups

MIDNIGHT = week.format_time(week.QUARTERS_PER_DAY)  # 24:00

# Three groups: the hour, the minute, and the "a" or "p" of am and pm.
_TIME_PATTERN = r"(\d{1,2})(?:(?:[:.]|\s*(?:h|uhr)\s*)(\d\d)(?::00)?)?(?:\s*(?:h|uhr)\b)?\s*(?:([ap])\.?m\.?)?"
_OFF_PATTERN = r"(?:none|off|closed)\b"
_DAY_PATTERN = rf"(?!{_OFF_PATTERN})([a-z]+)(?![a-z])\.?"
# Three groups: the first day, the last day, and the colon or dash after them.
_DAYS_PATTERN = rf"{_DAY_PATTERN}(?:-{_DAY_PATTERN})?( ?:-*|-+)?"
_HYPHEN_PATTERN = r"[-\u2010-\u2015\u2212]"
# The words are English, German, French and Spanish.
_DASH_PATTERN = rf"(?:{_HYPHEN_PATTERN}|\b(?:to|through|thru|until|bis|à|hasta|a(?=\s+\d))\b)"
_TIME = re.compile(_TIME_PATTERN, re.ASCII | re.IGNORECASE)
_PART = re.compile(
    rf"(?:{_DAYS_PATTERN})?\s*(?:({_OFF_PATTERN})|{_TIME_PATTERN}-{_TIME_PATTERN})?", re.ASCII | re.IGNORECASE
)
# A dash joins lines, unless it ends one before the next day, as in "Tue -".
# The lookbehind tries a run of whitespace only once, from its start. Otherwise the time would grow with its square.
_DASH = re.compile(rf"(?:(?<!\s)\s+)?(?:{_HYPHEN_PATTERN}(?= *\n\s*[a-z])|{_DASH_PATTERN}\s*)", re.IGNORECASE)
_BULLET = re.compile(
    rf"^ *(?:[*+•·◦▪●]|\d[.)](?= +[a-z]{{2}})|{_HYPHEN_PATTERN}(?= *{_TIME_PATTERN} ?{_DASH_PATTERN}))(?= *\w)",
    re.IGNORECASE,
)
_HYPHEN_BEFORE_DAY = re.compile(rf"^ *{_HYPHEN_PATTERN}(?= *[a-z])", re.IGNORECASE | re.MULTILINE)
_HYPHEN_LIST = re.compile(rf"(?:^|(?:[\d:]|[ap]m) *\n\s*){_HYPHEN_PATTERN} *[a-z]", re.IGNORECASE)
_WRAPPED_DAYS = re.compile(
    rf"{_DAY_PATTERN} *{_HYPHEN_PATTERN}\n{_DAY_PATTERN}(?![. ]*{_HYPHEN_PATTERN})", re.IGNORECASE
)
_SEPARATOR = re.compile(r"([,;&\n]|/(?= *[a-z]{2})|\b(?:and|und|et|y|from|von|de)\b)", re.IGNORECASE)
_UNICODE_SPACE = re.compile(r"[^\S\n]+")  # includes the no-break spaces that browsers and spreadsheets put before "AM"
# Without am or pm, a range that starts before the first of these times and ends before the second, such as 1-5 or 5-9,
# probably means the afternoon. One that ends later, such as 4-12, is probably an early shift.
_EARLIEST_USUAL_START = "06:00"
_EARLIEST_SHIFT_END = "10:00"
_DAY_SETS = {"weekday": DAYS[:5], "weekend": DAYS[5:]}
_NOON = "12:00"
_NO_DAY = ""  # the `day` of a range in a text without days


class AmbiguousRangeError(ValueError):
    """A range could be meant on a 12-hour or a 24-hour clock."""


def normalize_time(text: str) -> str:
    """Return `9:00`, `9.00` and `9am` as `09:00`, and any other text unchanged."""
    match = _TIME.fullmatch(" ".join(text.split()))
    if match is None:
        return text
    hour, minute, meridiem = match.groups()
    if not minute and not meridiem:  # a bare 9 could mean minutes
        return text
    return _format_time(hour, minute, meridiem) or text


def parse_ranges(text: str, warn: Callable[[str], None] | None = None) -> list[dict[str, str]]:
    """Parse a text such as `Mon-Fri 9-12, 13:00-17:00; sat 9am-12pm` into input for `IntervalSerializer`.

    The serializer checks that the times are quarters of an hour. `warn` receives a message for each guess, such as a
    blank day, an early shift like `4-12`, or overlapping hours of a day.

    Raises:
        ValueError: With a message for the user.
    """
    groups, warnings = build_groups(_parse_entries(text))
    intervals = _build_intervals(groups, warn)
    if warn:
        for warning in warnings:
            warn(warning)
    return intervals


def parse_times(text: str, warn: Callable[[str], None] | None = None) -> list[dict[str, str]]:
    """Like `parse_ranges`, for a text without days, such as `9-12 and 2pm to 3:30pm`."""
    ranges = []
    for part in _parse_parts(text):
        if part.days:
            raise ValueError("These times are for the dates above, so leave out the days of the week.")
        if part.range is None:
            raise _syntax_error(part.text)
        ranges.append(part.range)
    intervals = _build_intervals([Group([_NO_DAY], ranges)], warn)
    return [{"start": interval["start"], "end": interval["end"]} for interval in intervals]


def _build_intervals(groups: Sequence[Group], warn: Callable[[str], None] | None) -> list[dict[str, str]]:
    for group in groups:
        _check_half_of_day(group.ranges)
    first_groups = _find_first_groups(groups, warn)
    if warn:
        for guess in _find_possible_afternoons(groups, first_groups):
            warn(f"{guess.text!r} is read as {guess.start}-{guess.end}. For the afternoon, add pm.")
    return [
        {"day": day, "start": time_range.start, "end": time_range.end}
        for index, group in enumerate(groups)
        for time_range in group.ranges
        for day in group.days
        if index >= first_groups.get(day, 0)
    ]


def _parse_entries(text: str) -> list[Entry]:
    entries: list[Entry] = []
    previous = None
    for part in _parse_parts(text):
        if previous and (days := _find_wrapped_days(previous, part, is_first=len(entries) == 1)):
            entries[-1][-1] = previous._replace(days=days)
        elif part.days:
            if previous is None or previous.has_times or previous.is_label:  # otherwise a list of days continues
                entries.append([])
        elif previous is None or previous.is_off or (part.is_off and previous.range):
            raise ValueError(f"{part.text!r} has no days.")
        entries[-1].append(part)
        previous = part
    if previous and not previous.has_times:
        stands_alone = previous.is_label or entries[-1][0].starts_sentence  # unlike in "Mon 9-17 and Tue"
        if not stands_alone or not any(entry[-1].has_times for entry in entries):
            raise ValueError(f"{previous.text!r} has no times.")
    return entries


def _find_wrapped_days(previous: Part, part: Part, *, is_first: bool) -> list[str]:
    """Return the days of "Mon -" above "Fri 9-17". Above Tuesday, or alone on a later line, it is a blank day."""
    is_range = len(previous.days) == len(part.days) == 1 and _WRAPPED_DAYS.match(f"{previous.text}\n{part.text}")
    if not is_range or not part.starts_line or part.is_off or (previous.starts_line and not is_first):
        return []
    days = _expand_days(previous.days[0], part.days[0])
    return days if len(days) > 2 else []


def _find_first_groups(groups: Sequence[Group], warn: Callable[[str], None] | None) -> dict[str, int]:
    """Return the index of the first group that counts, for each day whose earlier hours are replaced.

    A range inside the earlier hours of its day would add nothing. So its group is an exception, as Friday is in
    `Mon-Fri 9-17; Fri 9-13`.
    """
    first_groups: dict[str, int] = {}
    minutes_by_day: dict[str, int] = {}
    for index, group in enumerate(groups):
        masks = [time_range.minutes for time_range in group.ranges]
        minutes = reduce(or_, masks, 0)
        replaced_days, overlapping_days = [], []
        for day in group.days:
            earlier = minutes_by_day.get(day, 0)
            if any(mask & earlier == mask for mask in masks):
                first_groups[day], minutes_by_day[day] = index, minutes
                if earlier & ~minutes:
                    replaced_days.append(day.title())
            else:
                minutes_by_day[day] = earlier | minutes
                if earlier & minutes:
                    overlapping_days.append(day.title())
        text = ", ".join(time_range.text for time_range in group.ranges)
        if warn and replaced_days:
            warn(f"{text!r} replaces the earlier hours of {', '.join(replaced_days)}.")
        if warn and overlapping_days:
            warn(f"{text!r} overlaps the earlier hours of {', '.join(overlapping_days)}, and is added to them.")
    return first_groups


def _split(text: str) -> Iterator[tuple[str, str]]:
    """Yield the separators before each part, and the part as it was typed, without its bullet."""
    lines = _UNICODE_SPACE.sub(" ", text).split("\n")
    text = "\n".join(_BULLET.sub("", line) for line in lines).strip()
    if _HYPHEN_LIST.search(text):  # outside a list, "- Fri" continues the line before it
        text = _HYPHEN_BEFORE_DAY.sub("", text)
    text = _DASH.sub(lambda dash: dash[0].replace("\n", " "), text)
    pieces = ["", *_SEPARATOR.split(text)]
    separators = []
    for separator, part in zip(pieces[::2], pieces[1::2], strict=True):
        separators.append(separator)
        if part.strip():
            yield "".join(separators), part.strip()
            separators.clear()


def _parse_parts(text: str) -> Iterator[Part]:
    for separator, part in _split(text):
        match = _PART.fullmatch(_DASH.sub("-", part))
        if match is None:
            raise _syntax_error(part)
        first_day, last_day, label_mark, off_word, *times = match.groups()
        days = _expand_days(first_day, last_day) if first_day else []
        time_range = _parse_range(part, times) if any(times) else None
        yield Part(part, separator, days, time_range, is_label=bool(label_mark), is_off=bool(off_word))


def _parse_range(part: str, times: Sequence[str]) -> Range:
    """`times` has the groups of `_TIME_PATTERN` for the start and the end."""
    start_hour, start_minute, start_meridiem, end_hour, end_minute, end_meridiem = times
    start = _format_time(start_hour, start_minute, start_meridiem)
    end = _format_time(end_hour, end_minute, end_meridiem)
    if start is None or end is None:
        raise _syntax_error(part)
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


def _check_half_of_day(ranges: Sequence[Range]) -> None:
    """Reject a range that probably means the afternoon, such as `1-5`, or `7-9` after `9-12`.

    `ranges` are those of the same days, as typed. If one of them has an hour above 12, all use a 24-hour clock.
    """
    if any(time_range.has_24_hour_time for time_range in ranges):
        return
    latest_start = "00:00"
    for time_range in ranges:
        is_at_night = time_range.start < _EARLIEST_USUAL_START and time_range.end < _EARLIEST_SHIFT_END
        # Ranges are usually typed in chronological order, so a step back in time also suggests the afternoon.
        if not time_range.is_explicit and (is_at_night or time_range.start < latest_start):
            raise AmbiguousRangeError(
                f"{time_range.text!r} could be before or after noon. "
                "Write 13:00-17:00 or 1pm-5pm for the afternoon, and 01:00-05:00 for the night."
            )
        latest_start = max(latest_start, time_range.start)


def _find_possible_afternoons(groups: Sequence[Group], first_groups: Mapping[str, int]) -> Iterator[Range]:
    """Yield the early shifts, and the mornings that follow later hours of one of their days."""
    latest_starts: dict[str, str] = {}
    for index, group in enumerate(groups):
        days = [day for day in group.days if index >= first_groups.get(day, 0)]
        has_24_hour_time = any(time_range.has_24_hour_time for time_range in group.ranges)
        for time_range in group.ranges:
            start = time_range.start
            is_early_shift = start < _EARLIEST_USUAL_START and not has_24_hour_time
            steps_back = time_range.end <= _NOON and any(start < latest_starts.get(day, start) for day in days)
            if not time_range.is_explicit and (is_early_shift or steps_back):
                yield time_range
            latest_starts.update({day: max(start, latest_starts.get(day, start)) for day in days})


def _syntax_error(part: str) -> ValueError:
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


def _expand_days(first: str, last: str | None) -> list[str]:
    """Return the days from `first` through `last`. The range can wrap around, as in Fri-Mon."""
    if not last and (days := _DAY_SETS.get(first.lower().removesuffix("s"))):
        return list(days)
    start = _parse_day(first)
    length = (_parse_day(last or first) - start) % len(DAYS) + 1
    return [DAYS[(start + offset) % len(DAYS)] for offset in range(length)]


def _parse_day(word: str) -> int:
    """Return the index of a weekday. It can be plural, or abbreviated to two letters or more."""
    matches = [index for index, day in enumerate(DAYS) if day.startswith(word.lower().removesuffix("s"))]
    if len(word) < 2 or len(matches) != 1:
        raise ValueError(f"{word!r} is no day.")
    return matches[0]
