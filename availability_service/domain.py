"""When the people of a group are available together, in any number of time zones. Pure functions.

Times are minutes of UTC since 1970. A slot of a week covers every minute at which local time is in it: a clock change
may skip, shorten or repeat it.
"""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from datetime import date
from functools import lru_cache, reduce
from itertools import chain, cycle, pairwise
from operator import or_
from types import MappingProxyType
from typing import NamedTuple
from zoneinfo import ZoneInfo

from common.domain import group as groups
from common.domain.intervals import CompactIntervals, Interval, Intervals, UtcOffset, get_utc_offsets, to_utc_intervals
from common.domain.timezones import EPOCH
from common.domain.week import ALL_DAY, DAYS, SLOTS

NO_OVERRIDES: Mapping[date, int] = MappingProxyType({})
_WEEK_SECONDS = 7 * 24 * 3600
_EPOCH_DAY = DAYS.index("thursday")
# Collect overrides and busy time of so many people at a time: each change of an integer with 10,000 bits copies a kB.
_GROUP = 2000

Flips = dict[int, int]  # for each minute the people who enter or leave a set


class Person(NamedTuple):
    """The availability of a person: `week` has one bit for each of its `slots`, in the local time of `zone`.

    `overrides` are quarters of single dates, which replace the week there. `busy` intervals, in order, are subtracted.
    """

    email: str
    zone: ZoneInfo
    week: int
    slots: int = SLOTS
    overrides: Mapping[date, int] = NO_OVERRIDES
    busy: CompactIntervals | Intervals = ()


class Timeline(NamedTuple):
    """The segments in which the same people are available, without gaps. A segment may have no one."""

    people: groups.AttendeeIndex
    segments: list[groups.Segment]


def build_timeline(people: Sequence[Person], start: int, end: int, hours: Sequence[Interval] | None = None) -> Timeline:
    """Build the timeline of these people from the minute `start` to the minute `end`, exclusive.

    With the `hours` of an event, no one is available at other times.

    People whose local time is the same throughout the window are handled together, so the cost depends on the number of
    different clocks rather than people. Weeks of hours are handled apart from those of quarters.
    """
    clocks: dict[tuple[tuple[UtcOffset, ...], int], list[Person]] = {}
    runs = {zone: get_utc_offsets(zone, start, end) for zone in {person.zone for person in people}}
    for person in people:
        clocks.setdefault((runs[person.zone], person.slots), []).append(person)
    by_week: Flips = defaultdict(int)
    below = len(people)
    for (clock, slots), members in clocks.items():
        below -= len(members)
        # Transpose a matrix of bits, by slicing text: from a week for each person to a set of people for each slot.
        digits = f"0{slots}b"
        rows = "".join([format(member.week, digits) for member in members])
        columns = [int(rows[slot::slots], 2) << below for slot in range(slots)]
        before = 0
        for minute, slot in slot_changes(clock, slots):
            if (after := columns[slot]) != before:
                by_week[minute] ^= before ^ after
                before = after
    ordered = [person for members in clocks.values() for person in members]
    segments = _combine(by_week, _collect_own(ordered, runs), start, end)
    order = groups.AttendeeIndex(tuple(person.email for person in ordered))
    return Timeline(order, segments if hours is None else limit_to_hours(segments, hours))


def _collect_own(
    people: Sequence[Person], runs: Mapping[ZoneInfo, tuple[UtcOffset, ...]]
) -> tuple[Flips, Flips, Flips]:
    """Return who has an override, who is available in it, and who is busy. The first person is the highest bit."""
    own: tuple[Flips, Flips, Flips] = defaultdict(int), defaultdict(int), defaultdict(int)
    for first in range(0, len(people), _GROUP):
        group = people[first : first + _GROUP]
        flips: tuple[Flips, Flips, Flips] = defaultdict(int), defaultdict(int), defaultdict(int)
        for place, person in enumerate(group, 1):
            if not (person.overrides or person.busy):
                continue
            bit = 1 << len(group) - place
            dated = _find_dates(runs[person.zone], tuple(person.overrides.items())) if person.overrides else ((), ())
            by_kind: tuple[Iterable[tuple[int, int]], ...] = (*dated, person.busy)
            for flipped, intervals in zip(flips, by_kind, strict=True):
                for minute in chain.from_iterable(intervals):
                    flipped[minute] ^= bit
        for all_flips, of_group in zip(own, flips, strict=True):
            for minute, bits in of_group.items():
                all_flips[minute] ^= bits << len(people) - first - len(group)
    return own


@lru_cache(maxsize=1 << 10)  # many people are away on the same days
def _find_dates(clock: tuple[UtcOffset, ...], overrides: tuple[tuple[date, int], ...]) -> tuple[Intervals, Intervals]:
    """Return when it is one of these dates, and when that is available time."""
    rows = {(day - EPOCH.date()).days: free for day, free in overrides}
    return to_utc_intervals(clock, dict.fromkeys(rows, ALL_DAY)), to_utc_intervals(clock, rows)


def _combine(by_week: Flips, own: tuple[Flips, Flips, Flips], start: int, end: int) -> list[groups.Segment]:
    """Return the segments of a timeline: people are available by override or else by week, unless they are busy."""
    dated, free, busy = own
    segments: list[groups.Segment] = []
    since, shown = start, 0
    in_week = on_date = in_override = taken = 0
    for minute in sorted({*by_week, *dated, *free, *busy}):
        present = in_week = in_week ^ by_week.get(minute, 0)
        if dated or busy:
            on_date ^= dated.get(minute, 0)
            in_override ^= free.get(minute, 0)
            taken ^= busy.get(minute, 0)
            present = (in_week & ~on_date | in_override) & ~taken
        if present != shown and minute < end:
            if minute > since:
                segments.append(groups.Segment(since, minute, shown))
                since = minute
            shown = present
    return [*segments, groups.Segment(since, end, shown)]


def slot_changes(clock: Sequence[UtcOffset], slots: int = SLOTS) -> Iterator[tuple[int, int]]:
    """Yield (minute, slot) for each minute at which local time enters a new slot of the week.

    Also at clock changes, which may skip or repeat slots.
    """
    seconds, of_epoch = _WEEK_SECONDS // slots, _EPOCH_DAY * slots // len(DAYS)
    for since, until, ahead in clock:
        number = (since * 60 + ahead) // seconds  # of the slot, counted from 1970
        yield since, (number + of_epoch) % slots
        starts = range(-((ahead - (number + 1) * seconds) // 60), until, seconds // 60)
        yield from zip(starts, chain(range((number + 1 + of_epoch) % slots, slots), cycle(range(slots))), strict=False)


def limit_to_hours(segments: Iterable[groups.Segment], hours: Sequence[tuple[int, int]]) -> list[groups.Segment]:
    """Return the segments with no one available outside of the hours, which are in order, with gaps between them."""
    borders = list(chain.from_iterable(hours))
    limited: list[groups.Segment] = []
    for start, end, present in segments:
        place = bisect_right(borders, start)
        inside = borders[place : bisect_right(borders, end - 1, place)]
        for number, (since, until) in enumerate(pairwise([start, *inside, end]), place):
            shown = present if number % 2 else 0  # after an odd number of borders
            if limited and limited[-1].present == shown:
                limited[-1] = groups.Segment(limited[-1].start, until, shown)
            else:
                limited.append(groups.Segment(since, until, shown))
    return limited


def agree(
    segments: Sequence[groups.Segment], quorums: Iterable[groups.Quorum]
) -> tuple[list[groups.Segment], groups.EmptyReason | None]:
    """Return the segments in which each quorum is available, or the reason if there are none.

    The reason is about the first quorum that is not available where the others are. With `no_availability`, the
    blockers are the people without any time in the window. With `no_overlap`, they are the fewest people to remove so
    that common time exists; among equal choices, those that leave the soonest.
    """
    found = list(segments)
    for members, fewest in quorums:
        if common := [segment for segment in found if (segment.present & members).bit_count() >= fewest]:
            found = common
            continue
        ever = members & reduce(or_, (segment.present for segment in found), 0)
        if ever.bit_count() < fewest:
            within = found[0].start, found[-1].end
            return [], groups.EmptyReason(groups.NO_AVAILABILITY, members & ~ever, within=within)
        best = max(found, key=lambda segment: (segment.present & members).bit_count())
        missing = members & ~best.present
        # Name only as many of the missing people as the quorum lacks.
        while missing.bit_count() > fewest - (best.present & members).bit_count():
            missing &= missing - 1
        return [], groups.EmptyReason(groups.NO_OVERLAP, missing, within=(best.start, best.end))
    return found, None


def explain_blockers(
    people: Sequence[Person], blockers: Iterable[str], unset: Collection[str], within: tuple[int, int]
) -> dict[str, str]:
    """Return the cause for each blocker between two minutes.

    CALENDAR if they would be available without their busy time, DATE if they would be without their overrides, and
    else WEEK, or UNSET for people who have never stored a week.
    """
    reasons = {email: groups.UNSET if email in unset else groups.WEEK for email in blockers}
    own = [person for person in people if person.email in reasons and (person.overrides or person.busy)]
    not_busy = [person._replace(busy=()) for person in own]
    by_week = [person._replace(overrides=NO_OVERRIDES) for person in not_busy]
    for cause, group in ((groups.DATE, by_week), (groups.CALENDAR, not_busy)) if own else ():
        order, segments = build_timeline(group, *within)
        ever = reduce(or_, (segment.present for segment in segments), 0)
        reasons |= dict.fromkeys(order.names(ever), cause)
    return reasons
