"""Combine the hours of each day, which several groups of a typed week may name."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import reduce
from operator import or_

from user_service.timeparse.daygroups import Group
from user_service.timeparse.ranges import EARLIEST_USUAL_START, Range, check_half_of_day, format_guess


def build_intervals(groups: Sequence[Group], warn: Callable[[str], None] | None) -> list[dict[str, str]]:
    for group in groups:
        check_half_of_day(group.ranges)
    first_groups = _find_first_groups(groups, warn)
    if warn:
        for time_range in (time_range for group in groups for time_range in group.ranges if time_range.warning):
            warn(time_range.warning)
        for guess in _find_possible_afternoons(groups, first_groups):
            warn(format_guess(guess.text, guess.start, guess.end))
    return [
        {"day": day, "start": time_range.start, "end": time_range.end}
        for index, group in enumerate(groups)
        for time_range in group.ranges
        for day in group.days
        if index >= first_groups.get(day, 0)
    ]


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


def _find_possible_afternoons(groups: Sequence[Group], first_groups: Mapping[str, int]) -> Iterator[Range]:
    """Yield the early shifts, and the mornings that follow later hours of their day or are in a 12-hour text."""
    uses_12_hour_clock = any(time_range.needs_12_hour_clock for group in groups for time_range in group.ranges)
    latest_starts: dict[str, str] = {}
    for index, group in enumerate(groups):
        days = [day for day in group.days if index >= first_groups.get(day, 0)]
        has_24_hour_time = any(time_range.has_24_hour_time for time_range in group.ranges)
        for time_range in group.ranges:
            start = time_range.start
            is_early_shift = start < EARLIEST_USUAL_START and not time_range.is_explicit and not has_24_hour_time
            steps_back = any(start < latest_starts.get(day, start) for day in days)
            is_doubtful = steps_back or (uses_12_hour_clock and not has_24_hour_time)
            if is_early_shift or (is_doubtful and time_range.could_be_afternoon):
                yield time_range
            latest_starts.update({day: max(start, latest_starts.get(day, start)) for day in days})
