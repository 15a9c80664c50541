"""Combine the hours of each day, which several groups of a typed week may name."""

from collections import defaultdict
from collections.abc import Sequence
from typing import NamedTuple

from user_service.timeparse.daygroups import Group
from user_service.timeparse.ranges import (
    Range,
    build_half_of_day_error,
    may_mean_later,
    validate_half_of_day,
)


class _Hours(NamedTuple):
    """A range of one day, or None for a day off, and the group that gives it."""

    range: Range | None
    group: Group

    def overlaps(self, other: _Hours) -> bool:
        """A day off overlaps all hours."""
        if self.range and other.range:
            return self.range.start < other.range.end and other.range.start < self.range.end
        return True

    @property
    def times(self) -> tuple[str, str, str] | None:
        return (self.range.start, self.range.end, self.range.next_day_end) if self.range else None


def build_intervals(groups: Sequence[Group]) -> list[dict[str, str]]:
    """Raise ValueError if hours contradict each other, or if their half of the day is in doubt."""
    validate_half_of_day([group.ranges for group in groups])
    uses_24_hour_clock = any(time_range.has_24_hour_time for group in groups for time_range in group.ranges)
    hours_by_day: dict[str, list[_Hours]] = defaultdict(list)
    for group in groups:
        for day in group.days:
            hours_by_day[day] = _add_group(hours_by_day[day], group, uses_24_hour_clock=uses_24_hour_clock)
    return [
        _build_interval(day, hours.range)
        for day, day_hours in hours_by_day.items()
        for hours in day_hours
        if hours.range
    ]


def _build_interval(day: str, time_range: Range) -> dict[str, str]:
    interval = {"day": day, "start": time_range.start, "end": time_range.end}
    if time_range.next_day_end:
        interval["next_day_end"] = time_range.next_day_end
    return interval


def _add_group(day_hours: list[_Hours], group: Group, *, uses_24_hour_clock: bool) -> list[_Hours]:
    """Return the hours of a day with those of another group.

    A group for fewer days is an exception, as Friday is in `Mon-Fri 9-17; Fri 8-13`. Days off may also come first.
    """
    if group.ranges and any(not old.range and _is_exception(old.group, group) for old in day_hours):
        return day_hours
    new_hours = [_Hours(time_range, group) for time_range in group.ranges] or [_Hours(None, group)]
    if any(_is_exception(group, old.group) and old.overlaps(new) for old in day_hours for new in new_hours):
        day_hours = [old for old in day_hours if not _is_exception(group, old.group)]
    for new in new_hours:
        if any(old.times == new.times for old in day_hours):
            continue
        earlier_ranges = [old.range for old in day_hours if old.range]
        if new.range and may_mean_later(new.range, earlier_ranges, uses_24_hour_clock=uses_24_hour_clock):
            raise build_half_of_day_error(new.range)
        if old := next(filter(new.overlaps, day_hours), None):
            new_text, old_text = ((hours.range or hours.group).text for hours in (new, old))
            raise ValueError(f"{new_text!r} overlaps {old_text!r}. Keep one of them, or write them as one range.")
        day_hours.append(new)
    return day_hours


def _is_exception(group: Group, usual: Group) -> bool:
    # Whoever writes "Sun-Thu 9-17; weekends off" has another weekend.
    is_other_weekend = not group.ranges and "weekend" in group.text.lower() and "saturday" not in usual.days
    return len(group.days) < len(usual.days) and not is_other_weekend
