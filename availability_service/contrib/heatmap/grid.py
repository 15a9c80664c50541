"""The hours of a heat map as labeled cells, which the page and the SVG image both display."""

import math
from collections.abc import Hashable, Iterable
from datetime import datetime
from itertools import groupby
from typing import NamedTuple

from django.utils.translation import gettext

from availability_service.contrib.heatmap.models import Heatmap, Hour
from common.domain.timezones import to_local
from common.domain.yielding import yield_often
from common.scheduling.formatting import get_display_names, to_datetime
from common.scheduling.models import CommonTime
from common.web.formatting import format_day, format_time_of_day

MAX_LEVEL = 9
WORKING_HOURS = frozenset(range(8, 18))  # displayed if nobody is ever available
DAYS_PER_TABLE = 7
MAX_DAYS_IN_SINGLE_TABLE = 8  # the default window touches up to eight days, which should stay together
MAX_NAMES_PER_PAGE = 10_000
MAX_NAMES_PER_LIST = 30
MIN_NAMES_PER_LIST = 4


class Cell(NamedTuple):
    """An hour as it is displayed.

    Attributes:
        start: Naive local time in the time zone of the query.
        level: The color, from 0 (nobody is available, or `lacks_quorum`) to MAX_LEVEL (everyone is).
        text: The number of available attendees, with `+` if more are available for a part of the hour.
        anchor: The id of the page element that lists the attendees. Hours with the same attendees share one.
        is_best: The hour ranks first among those that are not past: by the minutes in which the quorum is met, then by
            the available attendees. An hour that `lacks_quorum` is never best.
        lacks_quorum: Some attendees are available, but they cannot meet, and their number does not show that.
    """

    hour: Hour
    start: datetime
    level: int
    text: str
    label: str
    anchor: str
    is_best: bool
    lacks_quorum: bool

    @property
    def css_classes(self) -> str:
        classes = f"h{self.level}"
        if self.is_best:
            classes += " best"
        if self.lacks_quorum:
            classes += " unfit"
        return classes


Days = list[list[Cell]]


class Level(NamedTuple):
    """A color of the legend, and the numbers of attendees that it stands for."""

    level: int
    min_count: int
    max_count: int


class NameList(NamedTuple):
    """The names of some attendees under a title, and how many more are not listed."""

    title: str
    names: list[str]
    omitted_count: int


def build_cells(heatmap: Heatmap) -> Days:
    """Return the cells of each day, with labels in the active language."""
    query = heatmap.common_time.query
    tz, attendee_count = query.window.tz, len(heatmap.common_time.attendee_index.emails)
    upcoming = (hour for hour in heatmap.hours if hour.start >= heatmap.earliest_start)
    ranks = ((hour.quorum_minutes, hour.throughout.bit_count()) for hour in upcoming)
    best_minutes, best_count = max(ranks, default=(0, 0))
    has_best = bool(best_minutes or best_count)
    matters_who_is_free = bool(query.optional_attendees) or len(heatmap.common_time.build_quorums()) > 1
    label = gettext("%(day)s %(start)s to %(end)s: %(free)s of %(people)s free")
    partly_label = gettext("%(day)s %(start)s to %(end)s: %(free)s of %(people)s free, %(partly)s for a part of it")
    unfit_suffix = ", " + gettext("can’t meet")

    anchors: dict[Hashable, str] = {}
    days = []
    for day, hours_of_day in yield_often(groupby(heatmap.hours, key=lambda hour: to_local(hour.start, tz).date())):
        hours = [(hour, to_datetime(hour.start, tz), to_datetime(hour.end, tz)) for hour in hours_of_day]
        # On the day of a DST change, an hour could otherwise be labeled "02:00 to 02:00".
        show_offset = len({time.utcoffset() for _, start, end in hours for time in (start, end)}) > 1
        day_label = format_day(day)
        cells = []
        for hour, start, end in hours:
            free_count, partly_count = hour.throughout.bit_count(), hour.partly.bit_count()
            label_values = {
                "day": day_label,
                "start": _format_time(start, show_offset=show_offset),
                "end": _format_time(end, show_offset=show_offset),
                "free": free_count,
                "people": attendee_count,
                "partly": partly_count,
            }
            details_key = _get_details_key(hour, include_names=query.include_names)
            lacks_quorum = matters_who_is_free and bool(free_count or partly_count) and not hour.quorum_minutes
            can_be_best = has_best and hour.start >= heatmap.earliest_start and not lacks_quorum
            counts_label = (partly_label if partly_count else label) % label_values
            cell = Cell(
                hour=hour,
                start=start.replace(tzinfo=None),
                level=0 if lacks_quorum else _compute_level(free_count, attendee_count),
                text=f"{free_count or ''}{'+' if partly_count else ''}",
                label=counts_label + unfit_suffix if lacks_quorum else counts_label,
                anchor=anchors.setdefault(details_key, f"who-{len(anchors)}"),
                is_best=can_be_best and hour.quorum_minutes == best_minutes and free_count == best_count,
                lacks_quorum=lacks_quorum,
            )
            cells.append(cell)
        days.append(cells)
    return days


def _format_time(time: datetime, *, show_offset: bool) -> str:
    """`time` comes from `to_datetime`, so `%Z` formats its UTC offset, such as `UTC+01:00`."""
    text = format_time_of_day(time)
    return f"{text} ({time:%Z})" if show_offset else text


def _get_details_key(hour: Hour, *, include_names: bool) -> Hashable:
    """Return a value that is equal for hours whose attendee lists are the same."""
    if not include_names:
        return hour.throughout.bit_count(), hour.partly.bit_count()
    if not hour.partly:
        return hour.throughout
    return hour.throughout, tuple((end - start, present & hour.partly) for start, end, present in hour.segments)


def _compute_level(count: int, attendee_count: int) -> int:
    return math.ceil(count * MAX_LEVEL / attendee_count)


def build_legend_levels(attendee_count: int) -> list[Level]:
    """Return the legend for a group of this size."""
    levels = []
    for level, group in groupby(range(attendee_count + 1), key=lambda count: _compute_level(count, attendee_count)):
        counts = list(group)
        levels.append(Level(level, counts[0], counts[-1]))
    return levels


def compute_visible_hours(days: Days) -> range:
    """Return the hours of the day to display: from the first to the last in which anyone is ever available."""
    cells = [cell for day in days for cell in day]
    free_hours = {cell.start.hour for cell in cells if cell.hour.throughout or cell.hour.partly}
    all_hours = {cell.start.hour for cell in cells}
    visible_hours = free_hours or (all_hours & WORKING_HOURS) or all_hours
    return range(min(visible_hours), max(visible_hours) + 1)


def split_into_weeks(days: Days) -> list[Days]:
    """Group the days that are displayed side by side."""
    if len(days) <= MAX_DAYS_IN_SINGLE_TABLE:
        return [days]
    return [days[first : first + DAYS_PER_TABLE] for first in range(0, len(days), DAYS_PER_TABLE)]


def build_details(heatmap: Heatmap, cells: Iterable[Cell]) -> dict[str, list[NameList]]:
    """Return the attendee lists of the cells, by anchor. The more anchors there are, the shorter each list is."""
    hours = {cell.anchor: cell.hour for cell in cells}
    list_count = 2 * len(hours)  # most hours have two lists: free and not free
    max_names = max(MIN_NAMES_PER_LIST, min(MAX_NAMES_PER_LIST, MAX_NAMES_PER_PAGE // list_count))
    optional = set(heatmap.common_time.query.optional_attendees)
    return {anchor: _build_name_lists(heatmap.common_time, hour, optional, max_names) for anchor, hour in hours.items()}


def _build_name_lists(common_time: CommonTime, hour: Hour, optional: set[str], max_names: int) -> list[NameList]:
    """Return who is available throughout the hour, who for a part of it, and who is not."""
    index, include_names = common_time.attendee_index, common_time.query.include_names
    counts = {"free": hour.throughout.bit_count(), "people": len(index.emails)}
    sections = [(gettext("%(free)s of %(people)s free") % counts, hour.throughout)]
    if hour.partly:
        sections.append((gettext("%(count)s for a part of the hour") % {"count": hour.partly.bit_count()}, hour.partly))
    missing = hour.get_missing(index)
    if missing and include_names:
        sections.append((gettext("Not free"), missing))

    optional_template = gettext("%(name)s (optional)")
    name_lists = []
    for title, attendees in sections:
        display_names = get_display_names(index.to_emails(attendees), common_time.names) if include_names else {}
        emails = list(display_names)[:max_names]
        for email in optional.intersection(emails):
            display_names[email] = optional_template % {"name": display_names[email]}
        if attendees == hour.partly:
            minutes = hour.count_minutes(index, index.to_bitmask(emails))
            template = gettext("%(name)s (%(minutes)s minutes)")
            names = [template % {"name": display_names[email], "minutes": minutes[email]} for email in emails]
        else:
            names = [display_names[email] for email in emails]
        name_lists.append(NameList(title, names, len(display_names) - len(names)))
    return name_lists
