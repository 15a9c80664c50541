"""Decide which days of a typed week share their times, and which are days off."""

from collections.abc import Sequence
from typing import NamedTuple

from common.domain.week import DAYS
from user_service.timeparse.parts import Entry, Part
from user_service.timeparse.ranges import Range


class Group(NamedTuple):
    """A list of days, such as "Mon, Wed", and the ranges that follow it. Days off have no ranges."""

    text: str
    days: list[str]
    ranges: list[Range]


def build_groups(entries: Sequence[Entry]) -> list[Group]:
    """Raise ValueError if it is unclear which days have which times."""
    groups: list[Group] = []
    for entry in entries:
        day_parts = [part for part in entry if part.days]
        _validate_list(entry, day_parts, starts_with_list=len(entries[0]) > 1 and bool(entries[0][1].days))
        if ranges := [part.range for part in entry if part.range]:
            days = list(dict.fromkeys(day for part in day_parts for day in part.days))
            groups.append(Group(", ".join(part.text for part in entry), days, ranges))
        else:
            groups.extend(Group(part.text, part.days, []) for part in day_parts)
    return groups


def validate_is_week(groups: Sequence[Group]) -> None:
    """Reject a remark such as "Fridays off", which says nothing about the other days."""
    named_days = {day for group in groups for day in group.days}
    if groups and len(named_days) < len(DAYS) and not any(group.ranges for group in groups):
        raise ValueError("The text has only days off. Add the days and times at which the user is available.")


def _validate_list(entry: Entry, day_parts: Sequence[Part], *, starts_with_list: bool) -> None:
    """Reject a list of days that may have a blank day in it, may be the header of a table, or names a day twice."""
    first, *others = day_parts
    if not others:
        return
    # In "Mon 9-17, Tue, Wed 10-14", a comma separates both the entries and the days.
    has_one_separator = not starts_with_list and any(part.separator == first.separator for part in others)
    has_blank_cell = any(part.separator.endswith((",,", "\n,")) for part in entry[1:])
    timed_parts = [part for part in entry if part.has_times]
    may_be_table = len(timed_parts) > 1 and timed_parts[0].starts_line and not timed_parts[0].days
    may_have_blank_day = has_one_separator or has_blank_cell or any(part.starts_sentence for part in others)
    if entry[-1].range and (may_have_blank_day or may_be_table):
        raise ValueError(
            f"It is unclear which times {first.text!r} has. Write its times or 'off' after it. "
            "Put commas between days that share their times, and a semicolon after the times."
        )
    spans = {frozenset(part.days) for part in day_parts}
    if sum(map(len, spans)) > len(frozenset[str]().union(*spans)):
        raise ValueError(f"{', '.join(part.text for part in day_parts)!r} names a day twice. Name each day once.")
