"""Split a timeline into the hours of a heat map."""

from bisect import bisect_right
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from itertools import chain, groupby, pairwise
from typing import Any, NamedTuple

from django.utils.translation import gettext

from availability_service.domain import slot_changes
from common.domain.group import AttendeeIndex, Quorum, Segment, meets_quorums
from common.domain.intervals import get_utc_offsets
from common.domain.timezones import format_rfc3339, to_local
from common.domain.window import Window
from common.domain.yielding import yield_often
from common.scheduling.formatting import name_people
from common.scheduling.models import CommonTime
from common.web.formatting import format_day, format_time_of_day
from common.web.i18n import BRITISH

LEVELS = 9  # of color
HOURS = 24
USUAL_HOURS = frozenset(range(8, 18))  # shown if no one is free
# A default window touches up to eight days. They stay together.
MOST_DAYS, WEEK = 8, 7
# How many names a page has in all, and at most and at least for each group of an hour.
NAMES, MOST_NAMES, FEWEST_NAMES = 10_000, 30, 4


class HourSegment(NamedTuple):
    """An hour of local time. It is shorter at the ends of the window and at clock changes.

    `throughout` and `partly` are the people who are available for all and for a part of it. For `quorum_minutes`,
    enough of the required people are available together.
    """

    start: int
    end: int
    segments: tuple[Segment, ...]
    throughout: int
    partly: int
    quorum_minutes: int

    def count_minutes(self, people: AttendeeIndex, chosen: int) -> Counter[str]:
        """Return for how many minutes each of the `chosen` people is available, by email."""
        minutes: Counter[str] = Counter()
        for start, end, present in self.segments:
            minutes.update(dict.fromkeys(people.names(present & chosen), end - start))
        return minutes


class Heatmap(NamedTuple):
    """When a group can meet, and who of it is available in each hour of the window."""

    group: CommonTime
    hours: list[HourSegment]


def build_heatmap(group: CommonTime) -> Heatmap:
    quorums = group.question.list_quorums(group.people, group.must)
    return Heatmap(group, split_into_hours(group.timeline, group.question.window, quorums, group.hours))


def split_into_hours(
    segments: Sequence[Segment],
    window: Window,
    quorums: Sequence[Quorum],
    within: Sequence[tuple[int, int]] | None = None,
) -> list[HourSegment]:
    """Return the hours of the window, in order. `segments` are those of its timeline.

    There are no gaps, unless only what is `within` the hours of an event is wanted.
    """
    starts = [minute for minute, _ in slot_changes(get_utc_offsets(window.zone, window.start, window.end))]
    edges = list(chain.from_iterable([(window.start, window.end)] if within is None else within))
    pieces = yield_often(_cut(segments, sorted({*starts, *edges, window.end})))
    return [_hour(inside, quorums) for inside in pieces if bisect_right(edges, inside[0].start) % 2]


def _cut(segments: Sequence[Segment], borders: Sequence[int]) -> Iterator[tuple[Segment, ...]]:
    """Yield the segments between each border and the next, cut at the borders."""
    waiting = iter(segments)
    segment = next(waiting)
    for start, end in pairwise(borders):
        inside = []
        while segment.end < end:
            inside.append(Segment(max(start, segment.start), segment.end, segment.present))
            segment = next(waiting)
        inside.append(Segment(max(start, segment.start), end, segment.present))
        if segment.end == end:
            segment = next(waiting, segment)
        yield tuple(inside)


def _hour(inside: tuple[Segment, ...], quorums: Sequence[Quorum]) -> HourSegment:
    throughout, ever, together = ~0, 0, 0
    for segment in inside:
        throughout &= segment.present
        ever |= segment.present
        if meets_quorums(segment.present, quorums):
            together += segment.end - segment.start
    return HourSegment(inside[0].start, inside[-1].end, inside, throughout, ever & ~throughout, together)


class Cell(NamedTuple):
    """An hour. `level` goes from 0 (no one is free) to 9 (all are).

    Hours with the same people have the same `who`. `start` is local time in the time zone of the answer. `number` is
    empty if no one is free. The best hours have the most people among those in which the meeting is possible. An hour
    is `unfit` if it has as many people, but not those who are needed.
    """

    start: datetime
    level: int
    number: str
    label: str
    who: str
    is_best: bool
    is_unfit: bool
    hour: HourSegment


Days = list[list[Cell]]


def build_cells(heatmap: Heatmap, language: str = BRITISH) -> Days:
    """Return the hours of each day, with times in the manner of a language.

    On the day of a clock change, labels include UTC offsets: without them, an hour could go from 02:00 to 02:00.
    """
    zone, people = heatmap.group.question.window.zone, len(heatmap.group.people.emails)
    best = max((hour.quorum_minutes, hour.throughout.bit_count()) for hour in heatmap.hours)
    label = gettext("%(day)s %(start)s to %(end)s: %(free)s of %(people)s free")
    with_some = gettext("%(day)s %(start)s to %(end)s: %(free)s of %(people)s free, %(partly)s for a part of it")

    def describe(start: datetime, end: datetime, free: int, partly: int, clock: str) -> str:
        first, last = (f"{format_time_of_day(time, language)}{time.strftime(clock)}" for time in (start, end))
        values = {"day": format_day(start, language), "start": first, "end": last, "free": free, "people": people}
        return (with_some if partly else label) % (values | {"partly": partly})

    groups: dict[Any, str] = {}
    days = []
    for _, group in yield_often(groupby(heatmap.hours, key=lambda hour: to_local(hour.start, zone).date())):
        hours = list(group)
        sides = [
            [datetime.fromisoformat(format_rfc3339(side, zone)) for side in (hour.start, hour.end)] for hour in hours
        ]
        offsets = {time.utcoffset() for times in sides for time in times}
        clock = "" if len(offsets) == 1 else " (%Z)"
        cells = []
        for (start, end), hour in zip(sides, hours, strict=True):
            free, partly = hour.throughout.bit_count(), hour.partly.bit_count()
            who: Any = free, partly
            if heatmap.group.question.names:
                pieces = [(segment.end - segment.start, segment.present & hour.partly) for segment in hour.segments]
                who = hour.throughout, hour.partly and tuple(pieces)
            cells.append(
                Cell(
                    start=start.replace(tzinfo=None),
                    level=_level(free, people),
                    number=f"{free or ''}{'+' if partly else ''}",
                    label=describe(start, end, free, partly, clock),
                    who=groups.setdefault(who, f"who-{len(groups)}"),
                    is_best=any(best) and (hour.quorum_minutes, free) == best,
                    is_unfit=not hour.quorum_minutes and best[0] > 0 and free >= best[1],
                    hour=hour,
                )
            )
        days.append(cells)
    return days


def list_levels(people: int) -> list[tuple[int, int, int]]:
    """Return the color levels for a group of this size, each with its lowest and highest number of people."""
    levels = groupby(range(people + 1), key=lambda count: _level(count, people))
    return [(level, (counts := list(group))[0], counts[-1]) for level, group in levels]


def _level(count: int, people: int) -> int:
    return -(-count * LEVELS // people)


def find_free_hours(days: Days) -> tuple[int, int]:
    """Return the first and the last hour of the day with free time on any day. If there are none, choose some."""
    cells = [cell for day in days for cell in day]
    free = {cell.start.hour for cell in cells if cell.hour.throughout or cell.hour.partly}
    hours = {cell.start.hour for cell in cells}
    shown = free or hours & USUAL_HOURS or hours
    return min(shown), max(shown)


def split_into_weeks(days: Days) -> list[Days]:
    """Group the days that stand side by side."""
    columns = len(days) if len(days) <= MOST_DAYS else WEEK
    return [days[at : at + columns] for at in range(0, len(days), columns)]


class Group(NamedTuple):
    """Some people by name, and how many more there are."""

    title: str
    names: list[str]
    more: int


def list_details(heatmap: Heatmap, cells: Iterable[Cell]) -> dict[str, list[Group]]:
    """Return who is free, by the `who` of the hours: the more different ones, the fewer names each."""
    hours = {cell.who: cell.hour for cell in cells}
    most = max(FEWEST_NAMES, min(MOST_NAMES, NAMES // (2 * len(hours))))
    return {who: _list_groups(heatmap, hour, most) for who, hour in hours.items()}


def _list_groups(heatmap: Heatmap, hour: HourSegment, most: int) -> list[Group]:
    people, has_names = heatmap.group.people, heatmap.group.question.names
    missing = people.everyone & ~hour.throughout & ~hour.partly
    free = {"free": hour.throughout.bit_count(), "people": len(people.emails)}
    groups = [(gettext("%(free)s of %(people)s free") % free, hour.throughout)]
    if hour.partly:
        groups.append((gettext("%(count)s for a part of the hour") % {"count": hour.partly.bit_count()}, hour.partly))
    if missing and has_names:
        groups.append((gettext("Not free"), missing))
    found = []
    for title, bits in groups:
        named = name_people(people.names(bits) if has_names else [], heatmap.group.names)
        emails, shown = list(named)[:most], list(named.values())[:most]
        if bits == hour.partly:
            minutes = hour.count_minutes(people, people.bits(emails))
            of_one = gettext("%(name)s (%(minutes)s minutes)")
            shown = [of_one % {"name": named[email], "minutes": minutes[email]} for email in emails]
        found.append(Group(title, shown, len(named) - len(shown)))
    return found
