"""Decide which days of a typed week share their times, and which are days off."""

from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from common.domain.week import DAYS
from user_service.timeparse.parts import Entry
from user_service.timeparse.ranges import Range


class Group(NamedTuple):
    """A list of days, such as "Mon, Wed", and the ranges that follow it."""

    days: list[str]
    ranges: list[Range]


def build_groups(entries: Sequence[Entry]) -> tuple[list[Group], list[str]]:
    """Return the days that have hours, and a warning for each guess."""
    if _is_timetable(entries):
        entries = [piece for entry in entries for piece in _split_off_blank_lines(entry)]
    spans_off = {frozenset(part.days) for entry in entries if not entry[-1].range for part in entry}
    days_off = {day for span in spans_off for day in span}
    blank_days = {day for entry in entries if not entry[-1].has_times for day in _list_days(entry)}
    groups: list[Group] = []
    warnings: list[str] = []
    for entry in entries:
        if ranges := [part.range for part in entry if part.range]:
            days = _list_days(entry)
            # Wednesday is an exception in "Mon-Fri 9-17; Wed off", but Sunday is none in "Sun-Thu 9-17; weekends off".
            exceptions = {day for span in spans_off if span < set(days) for day in span}
            groups.append(Group([day for day in days if day not in exceptions], ranges))
            warnings.extend(_find_guesses(entry, groups[-1]))
    free_days = {day for group in groups for day in group.days}
    if guessed_days := blank_days - free_days:
        warnings.append(f"A day without times is read as a day off: {_format_days(guessed_days)}.")
    if conflicting_days := days_off & free_days:
        warnings.append(f"A day off that also has hours keeps them: {_format_days(conflicting_days)}.")
    if days_off and not free_days:
        warnings.append("The text has only days off, so the user is never available.")
    return groups, warnings


def _is_timetable(entries: Sequence[Entry]) -> bool:
    """Return whether the text goes through the week in order, with lines that stand alone."""
    indexes = [DAYS.index(day) for entry in entries for day in _list_days(entry)]
    offsets = [(index - indexes[0]) % len(DAYS) for index in indexes]
    whole_lines = sum(_has_times_beside_days(entry) or not entry[-1].has_times for entry in entries)
    return whole_lines > 1 and offsets == sorted(offsets)


def _has_times_beside_days(entry: Entry) -> bool:
    first = next((part for part in entry if part.has_times), None)
    return first is not None and (bool(first.days) or not first.starts_line)


def _split_off_blank_lines(entry: Entry) -> list[Entry]:
    """Separate the lines with only days from the line with days and times. A comma, a dash or "and" joins them."""
    breaks = [
        index
        for index, (previous, part) in enumerate(pairwise(entry), start=1)
        if part.days and part.starts_line and not part.separator.strip(";\n") and not previous.is_label
    ]
    if breaks and _has_times_beside_days(entry):
        return [entry[: breaks[-1]], entry[breaks[-1] :]]
    return [entry]


def _find_guesses(entry: Entry, group: Group) -> Iterator[str]:
    first, *others = (part for part in entry if part.days)
    # In "Mon 9-17, Tue, Wed 10-14", a comma separates both the entries and the days.
    may_have_blank_day = any(part.starts_sentence or part.separator == first.separator for part in others)
    may_be_table = bool(others) and len(group.ranges) > 1 and not _has_times_beside_days(entry)
    has_blank_cell = any(part.separator.endswith((",,", "\n,")) for part in entry[1:])
    if len(group.days) > 1 and (may_have_blank_day or may_be_table or has_blank_cell):
        hours = ", ".join(f"{time_range.start}-{time_range.end}" for time_range in group.ranges)
        yield f"{_format_days(group.days)} each get {hours}. If they differ, write the times or 'off' after each day."
    for time_range in group.ranges:
        if time_range.has_equal_times:
            yield f"{time_range.text!r} is read as the whole day. For a day off, write 'off' in place of the times."


def _list_days(entry: Entry) -> list[str]:
    """Without duplicates, the parsed week grows only in proportion to the text."""
    return list(dict.fromkeys(day for part in entry for day in part.days))


def _format_days(days: Collection[str]) -> str:
    return ", ".join(day.title() for day in DAYS if day in days)
