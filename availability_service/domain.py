"""Compute when the attendees of a group are available together, in any number of time zones. Pure functions.

Times are minutes since 1970 in UTC. A set of attendees is an integer with one bit for each attendee. A cell of the
weekly availability covers every minute whose local time is in it, so a DST change may skip, shorten or repeat a cell.
"""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from datetime import date
from functools import lru_cache, reduce
from itertools import chain, cycle, pairwise
from operator import and_, attrgetter, or_
from typing import NamedTuple
from zoneinfo import ZoneInfo

from availability_service.models import NO_OVERRIDES, Attendee, Timeline
from common.domain.attendance import attendance_by_start
from common.domain.group import (
    CALENDAR,
    DATE,
    NO_AVAILABILITY,
    NO_OVERLAP,
    UNSET,
    WEEK,
    AttendeeIndex,
    EmptyReason,
    Quorum,
    Segment,
    meets_quorums,
)
from common.domain.intervals import Interval, Intervals, UtcOffset, get_utc_offsets, iter_whole_days, to_utc_intervals
from common.domain.timezones import EPOCH
from common.domain.week import ALL_DAY, DAYS, HOURS_PER_WEEK
from common.domain.window import Window, build_aligner

_WEEK_SECONDS = 7 * 24 * 3600
_EPOCH_WEEKDAY = DAYS.index("thursday")
# Overrides and busy time are collected in batches, because each change to an integer of 10,000 bits copies a kilobyte.
_BATCH_SIZE = 2000

# By minute, the attendees who enter or leave a set. XOR applies a toggle.
BitToggles = defaultdict[int, int]
UtcOffsets = tuple[UtcOffset, ...]


class _DatedToggles(NamedTuple):
    """The changes that depend on the date: who has an override, who is free in it, and who is busy."""

    has_override: BitToggles
    free_in_override: BitToggles
    busy: BitToggles

    @classmethod
    def empty(cls) -> _DatedToggles:
        return cls(defaultdict(int), defaultdict(int), defaultdict(int))


def build_timeline(
    attendees: Sequence[Attendee], start: int, end: int, hours: Sequence[Interval] | None = None
) -> Timeline:
    """Return who is available from `start` to `end`, exclusive.

    This is where the weeks of the attendees are intersected. For example, on a Monday in winter, Ann is free from 9:00
    to 12:00 in Berlin, and Bob from 13:00 to 15:00 in Kathmandu. Ann is the bit 0b10, and Bob is 0b01.

    1. Convert each week to UTC: Ann is free from 8:00 to 11:00, and Bob from 7:15 to 9:15.
    2. Toggle an attendee's bit at each minute at which they become free, or stop being free.
    3. Apply the toggles in order, with XOR. Each one starts a segment:

        UTC     toggle  present
        0:00            0b00
        7:15    0b01    0b01     Bob
        8:00    0b10    0b11     Ann and Bob
        9:15    0b01    0b10     Ann
        11:00   0b10    0b00

    The intersection is the segment with both bits, from 8:00 to 9:15, and `filter_by_quorum` selects it. Overrides and
    busy time have toggles of their own: see `_apply_toggles`. For the same result computed minute by minute, read
    `presence` in `tests/support/scheduling/reference_model.py`, with which the tests compare this function.

    `hours` are the intervals that an event offers. If they are given, nobody is available at other times.

    Attendees with the same UTC offsets and cell size form a cohort and are processed together, so the cost depends
    mostly on the number of cohorts.
    """
    offsets_by_tz = {tz: get_utc_offsets(tz, start, end) for tz in {attendee.tz for attendee in attendees}}
    cohorts: dict[tuple[UtcOffsets, int], list[Attendee]] = {}
    for attendee in attendees:
        cohorts.setdefault((offsets_by_tz[attendee.tz], attendee.cells), []).append(attendee)
    ordered_attendees = list(chain.from_iterable(cohorts.values()))

    weekly_toggles = _collect_weekly_toggles(cohorts)
    dated_toggles = _collect_dated_toggles(ordered_attendees, offsets_by_tz)
    segments = _apply_toggles(weekly_toggles, dated_toggles, start, end)
    if hours is not None:
        segments = limit_to_hours(segments, hours)
    return Timeline(AttendeeIndex(tuple(attendee.email for attendee in ordered_attendees)), segments)


def _collect_weekly_toggles(cohorts: Mapping[tuple[UtcOffsets, int], Sequence[Attendee]]) -> BitToggles:
    """Return the changes in weekly availability. The first attendee of the first cohort is the highest bit."""
    toggles: BitToggles = defaultdict(int)
    shift = sum(map(len, cohorts.values()))
    for (utc_offsets, cells), members in cohorts.items():
        shift -= len(members)
        # Transpose the bit matrix by slicing a string: from a week for each attendee to the attendees of each cell.
        bit_format = f"0{cells}b"
        matrix = "".join([format(member.week, bit_format) for member in members])
        attendees_by_cell = [int(matrix[cell::cells], 2) << shift for cell in range(cells)]
        previous = 0
        for minute, cell in iter_cell_starts(utc_offsets, cells):
            current = attendees_by_cell[cell]
            if current != previous:
                toggles[minute] ^= previous ^ current
                previous = current
    return toggles


def iter_cell_starts(utc_offsets: Sequence[UtcOffset], cells: int = HOURS_PER_WEEK) -> Iterator[tuple[int, int]]:
    """Yield (minute, cell) whenever local time enters another cell of the week, and at each change of the offset."""
    cell_seconds = _WEEK_SECONDS // cells
    epoch_cell = _EPOCH_WEEKDAY * cells // len(DAYS)
    for since, until, offset_seconds in utc_offsets:
        cells_since_epoch = (since * 60 + offset_seconds) // cell_seconds
        yield since, (epoch_cell + cells_since_epoch) % cells
        next_start = -((offset_seconds - (cells_since_epoch + 1) * cell_seconds) // 60)  # rounded up
        next_cell = (epoch_cell + cells_since_epoch + 1) % cells
        starts = range(next_start, until, cell_seconds // 60)
        yield from zip(starts, chain(range(next_cell, cells), cycle(range(cells))), strict=False)


def _collect_dated_toggles(
    attendees: Sequence[Attendee], offsets_by_tz: Mapping[ZoneInfo, UtcOffsets]
) -> _DatedToggles:
    """Return the changes from overrides and busy time. The first attendee is the highest bit."""
    toggles = _DatedToggles.empty()
    for first in range(0, len(attendees), _BATCH_SIZE):
        batch = attendees[first : first + _BATCH_SIZE]
        shift = len(attendees) - first - len(batch)
        for combined, batch_toggles in zip(toggles, _collect_batch(batch, offsets_by_tz), strict=True):
            for minute, bits in batch_toggles.items():
                combined[minute] ^= bits << shift
    return toggles


def _collect_batch(attendees: Sequence[Attendee], offsets_by_tz: Mapping[ZoneInfo, UtcOffsets]) -> _DatedToggles:
    toggles = _DatedToggles.empty()
    for position, attendee in enumerate(attendees, 1):
        if not (attendee.overrides or attendee.busy):
            continue
        bit = 1 << (len(attendees) - position)
        if attendee.overrides:
            days, free = _expand_overrides(offsets_by_tz[attendee.tz], tuple(attendee.overrides.items()))
            _toggle(toggles.has_override, days, bit)
            _toggle(toggles.free_in_override, free, bit)
        _toggle(toggles.busy, attendee.busy, bit)
    return toggles


def _toggle(toggles: BitToggles, intervals: Iterable[Interval], bit: int) -> None:
    for minute in chain.from_iterable(intervals):
        toggles[minute] ^= bit


@lru_cache(maxsize=1 << 10)  # many attendees are away on the same days
def _expand_overrides(utc_offsets: UtcOffsets, overrides: tuple[tuple[date, int], ...]) -> tuple[Intervals, Intervals]:
    """Return the intervals that the overridden dates cover, and the free intervals among them."""
    quarters_by_day = {(day - EPOCH.date()).days: quarters for day, quarters in overrides}
    whole_days = dict.fromkeys(quarters_by_day, ALL_DAY)
    return to_utc_intervals(utc_offsets, whole_days), to_utc_intervals(utc_offsets, quarters_by_day)


def _apply_toggles(weekly: BitToggles, dated: _DatedToggles, start: int, end: int) -> list[Segment]:
    """Return the segments of a timeline. An override replaces the weekly availability, and busy time wins over both.

    This is the rule of `intervals.compute_available` for all attendees at once, one bit each.
    """
    has_dated_toggles = bool(dated.has_override or dated.busy)
    segments: list[Segment] = []
    segment_start, segment_present = start, 0
    free_in_week = has_override = free_in_override = busy = 0
    for minute in sorted({*weekly, *dated.has_override, *dated.free_in_override, *dated.busy}):
        free_in_week ^= weekly.get(minute, 0)
        present = free_in_week
        if has_dated_toggles:
            has_override ^= dated.has_override.get(minute, 0)
            free_in_override ^= dated.free_in_override.get(minute, 0)
            busy ^= dated.busy.get(minute, 0)
            present = ((free_in_week & ~has_override) | free_in_override) & ~busy
        if present != segment_present and minute < end:
            if minute > segment_start:
                segments.append(Segment(segment_start, minute, segment_present))
                segment_start = minute
            segment_present = present
    segments.append(Segment(segment_start, end, segment_present))
    return segments


def limit_to_hours(segments: Iterable[Segment], hours: Sequence[Interval]) -> list[Segment]:
    """Return the segments with nobody available outside `hours`, which must be sorted and must not touch."""
    boundaries = list(chain.from_iterable(hours))
    limited: list[Segment] = []
    for start, end, present in segments:
        first = bisect_right(boundaries, start)
        inner_boundaries = boundaries[first : bisect_right(boundaries, end - 1, first)]
        for boundaries_passed, (part_start, part_end) in enumerate(pairwise([start, *inner_boundaries, end]), first):
            is_within_hours = boundaries_passed % 2 == 1
            part_present = present if is_within_hours else 0
            if limited and limited[-1].present == part_present:
                limited[-1] = Segment(limited[-1].start, part_end, part_present)
            else:
                limited.append(Segment(part_start, part_end, part_present))
    return limited


def cut_off(segments: Iterable[Segment], end: int) -> list[Segment]:
    """Return the part of a timeline before the minute `end`."""
    return [segment._replace(end=min(segment.end, end)) for segment in segments if segment.start < end]


def split_off_past(
    timeline: Sequence[Segment], now: int, quorums: Sequence[Quorum]
) -> tuple[list[Segment], list[Segment]]:
    """Return the past part of the common time that is running at the minute `now`, and the timeline from then on."""
    current = bisect_right(timeline, now, key=attrgetter("start")) - 1
    remaining = [timeline[current]._replace(start=now), *timeline[current + 1 :]]
    first = current + 1
    while first and meets_quorums(timeline[first - 1].present, quorums):
        first -= 1
    return cut_off(timeline[first : current + 1], now), remaining


def filter_by_quorum(
    segments: Sequence[Segment], quorums: Sequence[Quorum]
) -> tuple[list[Segment], EmptyReason | None]:
    """Return the segments that meet every quorum or, if there are none, the reason.

    The code of the reason is about the first quorum that is never met in the segments that meet the earlier ones. With
    `no_availability`, the blockers are its members who are never available in those segments.
    """
    remaining = list(segments)
    for members, minimum in quorums:
        matching = [segment for segment in remaining if (segment.present & members).bit_count() >= minimum]
        if not matching:
            ever_available = members & _union(remaining)
            if ever_available.bit_count() >= minimum:
                return [], find_blockers(remaining, quorums)
            within = remaining[0].start, remaining[-1].end
            return [], EmptyReason(NO_AVAILABILITY, members & ~ever_available, within=within)
        remaining = matching
    return remaining, None


def find_blockers(meetings: Sequence[Segment], quorums: Sequence[Quorum]) -> EmptyReason:
    """Return the fewest attendees without whom one of the meetings would meet every quorum.

    Removing an attendee lowers each quorum that they belong to. Earlier quorums take precedence, and a tie goes to
    the earliest meeting. With both required participants and a pool, which no query has, fewer might be enough.
    """

    def count_shortfalls(meeting: Segment) -> list[int]:
        return [max(0, minimum - (meeting.present & members).bit_count()) for members, minimum in quorums]

    best = min(meetings, key=count_shortfalls)
    blockers = 0
    for members, minimum in quorums:
        counted = members & (best.present | blockers)
        shortfall = max(0, minimum - counted.bit_count())
        missing = members & ~counted
        while missing.bit_count() > shortfall:
            missing &= missing - 1  # clears the lowest bit
        blockers |= missing
    return EmptyReason(NO_OVERLAP, blockers, within=(best.start, best.end))


def list_earliest_meetings(
    timeline: Sequence[Segment], window: Window, duration: int, align: int | None
) -> list[Segment]:
    """Return the first meeting from the start of each segment on, with those who are available throughout.

    If some attendees can meet at all, one of these meetings has all of them. A meeting starts within the window, at a
    multiple of `align` minutes, and ends within the timeline. If none fits, the result is the window, with nobody.
    """
    round_up = build_aligner(align, window)
    starts = {round_up(max(segment.start, window.start)) for segment in timeline if segment.present}
    last_start = min(window.end - 1, timeline[-1].end - duration)
    intervals = [(start, start + duration) for start in starts if start <= last_start]
    return _list_meetings(timeline, window, intervals)


def list_all_day_meetings(timeline: Sequence[Segment], window: Window) -> list[Segment]:
    """Return each whole date of the window, with those who are available throughout."""
    days = [bounds for _, bounds in iter_whole_days(window.tz, window.start, window.end)]
    return _list_meetings(timeline, window, days)


def _list_meetings(timeline: Sequence[Segment], window: Window, intervals: Iterable[Interval]) -> list[Segment]:
    return list(attendance_by_start(timeline, intervals).values()) or [Segment(window.start, window.end, 0)]


def _union(segments: Iterable[Segment]) -> int:
    """Return the attendees who are available in at least one of the segments."""
    attendees = 0
    for segment in segments:
        attendees |= segment.present
    return attendees


def explain_blockers(
    attendees: Sequence[Attendee],
    blockers: Iterable[str],
    unset: Collection[str],
    within: Interval,
    *,
    throughout: bool,
) -> dict[str, str]:
    """Return why each blocker is not available at any time within an interval, or `throughout` it, by email.

    The reason is CALENDAR if they would be available without their busy time, or else DATE if they would be without
    their overrides too. Otherwise it is WEEK, or UNSET if they have never stored their weekly availability.
    """
    blocker_reasons = {email: UNSET if email in unset else WEEK for email in blockers}
    without_busy = [
        attendee._replace(busy=())
        for attendee in attendees
        if attendee.email in blocker_reasons and (attendee.overrides or attendee.busy)
    ]
    if without_busy:
        combine = and_ if throughout else or_
        weekly_only = [attendee._replace(overrides=NO_OVERRIDES) for attendee in without_busy]
        blocker_reasons.update(dict.fromkeys(_find_available(weekly_only, within, combine), DATE))
        blocker_reasons.update(dict.fromkeys(_find_available(without_busy, within, combine), CALENDAR))
    return blocker_reasons


def _find_available(attendees: Sequence[Attendee], within: Interval, combine: Callable[[int, int], int]) -> list[str]:
    timeline = build_timeline(attendees, *within)
    return timeline.attendee_index.to_emails(reduce(combine, (segment.present for segment in timeline.segments)))
