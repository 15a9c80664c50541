"""List the possible meetings within a group's common time, and select the preferred ones."""

import math
import random
from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from heapq import heappop, heappush, heapreplace
from itertools import chain, groupby, islice
from typing import assert_never
from zoneinfo import ZoneInfo

from common.domain.attendance import SlidingAttendance, attendance_by_start
from common.domain.group import Quorum, Segment, meets_quorums
from common.domain.intervals import iter_whole_days
from common.domain.timezones import DAY_MINUTES, to_local
from common.domain.window import Window, build_aligner
from suggestion_service.models import Criteria


def find_candidates(
    segments: Sequence[Segment],
    criteria: Criteria,
    window: Window,
    quorums: Sequence[Quorum],
    elapsed: Sequence[Segment] = (),
) -> Iterator[Segment]:
    """Return every possible meeting that starts within the window, earliest first.

    Each segment must meet the quorums, and none may start before the window. A meeting can span adjacent segments if
    enough attendees are available from its start to its end.

    `elapsed` is the past part of the common time that is running at the start of the window. Start times count from its
    beginning, so they do not change as time passes. If none of them is left for the attendees who are available now,
    these get the next quarter of an hour.
    """
    if criteria.is_all_day:
        day_bounds = [bounds for _, bounds in iter_whole_days(window.tz, window.start, window.end)]
        days = attendance_by_start(segments, day_bounds)
        return (day for day in days.values() if meets_quorums(day.present, quorums))
    meetings = _iter_meetings([*elapsed, *segments], criteria, window, quorums)
    if not elapsed:
        return meetings
    first = list(islice(meetings, 1))
    start = _compute_next_quarter(criteria, window)
    end = start + criteria.duration
    running = _get_present(segments, window.start, end)
    has_start_left = any(_get_present(segments, window.start, meeting.end) & running == running for meeting in first)
    if start < window.end and meets_quorums(running, quorums) and not has_start_left:
        first.insert(0, Segment(start, end, _get_present(segments, start, end)))
    return chain(first, meetings)


def _compute_next_quarter(criteria: Criteria, window: Window) -> int:
    return build_aligner(criteria.align, window)(window.first_quarter)


def _get_present(segments: Sequence[Segment], start: int, end: int) -> int:
    return attendance_by_start(segments, [(start, end)])[start].present


def _iter_meetings(
    segments: Sequence[Segment], criteria: Criteria, window: Window, quorums: Sequence[Quorum]
) -> Iterator[Segment]:
    attendance = SlidingAttendance(segments)
    for index, start in _iter_starts(segments, criteria, window):
        if start >= window.end:
            return
        end = start + criteria.duration
        present = attendance.get_present(index, end)
        # The segment is known to meet the quorums, so they only need checking if an attendee leaves early.
        if present == segments[index].present or meets_quorums(present, quorums):
            yield Segment(start, end, present)


def _iter_starts(segments: Sequence[Segment], criteria: Criteria, window: Window) -> Iterator[tuple[int, int]]:
    """Yield (index of the segment, start time) for each possible start from the start of the window on, in order.

    A sequence of starts, `step` minutes apart, begins after each gap and whenever another attendee becomes available.
    With `align`, a sequence begins at the next aligned minute and skips unaligned steps. If a DST change shifts it,
    it continues at the next aligned minute.
    """
    step = math.lcm(criteria.step, criteria.align or 1)
    counted_from = min(segments[0].start, window.start) if segments else window.start
    align = build_aligner(criteria.align, replace(window, start=counted_from))
    previous_end, previous_present = -1, 0
    next_starts: list[int] = []  # a heap with the next start of each sequence
    for index, (segment_start, segment_end, present) in enumerate(segments):
        if segment_start != previous_end:
            next_starts.clear()
            previous_present = 0
        if present & ~previous_present:
            heappush(next_starts, align(segment_start))
        while next_starts and (start := next_starts[0]) < segment_end:
            if start >= window.start:
                yield index, start
            heapreplace(next_starts, align(start + step))
            while next_starts[0] == start:  # sequences that coincide are merged
                heappop(next_starts)
        previous_end, previous_present = segment_end, present


def select_meetings(
    candidates: Iterable[Segment], criteria: Criteria, preferred: Sequence[Segment] | None = None
) -> list[Segment]:
    """Return up to `criteria.limit` candidates in order of preference. The result is deterministic.

    `criteria.prefer` selects the order. `best` sorts by the number of attendees, then by how many of them are available
    without using "if needed" time, then by start. `random` depends on `criteria.seed`.

    `preferred` is the timeline of an event without its participants' "if needed" times.
    """
    match criteria.prefer:
        case "first":
            return list(islice(candidates, criteria.limit))
        case "last":
            return list(candidates)[::-1][: criteria.limit]
        case "random":
            meetings = list(candidates)
            return random.Random(criteria.seed).sample(meetings, min(criteria.limit, len(meetings)))  # noqa: S311
        case "best":
            meetings = list(candidates)
            counts = _count_preferred(meetings, preferred)
            meetings.sort(
                key=lambda meeting: (-meeting.present.bit_count(), -counts.get(meeting.start, 0), meeting.start)
            )
            return meetings[: criteria.limit]
        case _:
            assert_never(criteria.prefer)


def _count_preferred(meetings: Sequence[Segment], preferred: Sequence[Segment] | None) -> dict[int, int]:
    """Count the attendees who are available for each meeting without using "if needed" time, by its start."""
    if not preferred:
        return {}
    attendance = attendance_by_start(preferred, [(meeting.start, meeting.end) for meeting in meetings])
    return {start: meeting.present.bit_count() for start, meeting in attendance.items()}


# When nothing matches


def find_longest_duration(
    segments: Sequence[Segment],
    criteria: Criteria,
    window: Window,
    quorums: Sequence[Quorum],
    elapsed: Sequence[Segment] = (),
) -> int:
    """Return the minutes of the longest possible meeting that starts within the window, or 0 if there is none."""
    earliest = window.start
    if elapsed:
        first_steps = islice(_iter_starts([*elapsed, *segments], criteria, window), 1)
        earliest = min([_compute_next_quarter(criteria, window), *(start for _, start in first_steps)])
    align = build_aligner(criteria.align, window)
    attendance = SlidingAttendance(segments)
    last = longest = 0
    for first, segment in enumerate(segments):
        last = max(last, first)
        while last + 1 < len(segments) and meets_quorums(
            attendance.get_present(first, segments[last + 1].end), quorums
        ):
            last += 1
        start = align(max(segment.start, earliest))
        if start < min(segment.end, window.end):
            longest = max(longest, segments[last].end - start)
    return longest


def best_partial_matches(candidates: Iterable[Segment], criteria: Criteria, required: int, limit: int) -> list[Segment]:
    """Return the preferred meeting for each set of missing `required` attendees, the smallest sets first.

    Supersets are skipped: if a meeting works without Fay, none without both Fay and Bob is returned.
    """
    candidates_by_missing: dict[int, list[Segment]] = {}
    for candidate in candidates:
        candidates_by_missing.setdefault(required & ~candidate.present, []).append(candidate)
    matches: dict[int, Segment] = {}
    for missing in sorted(candidates_by_missing, key=int.bit_count):
        if len(matches) == limit:
            break
        if not any(subset & missing == subset for subset in matches):
            matches[missing] = select_meetings(candidates_by_missing[missing], criteria)[0]
    return list(matches.values())


# Ranges: the whole time in which the same attendees can meet, instead of single meetings


def select_ranges(
    candidates: Sequence[Segment], criteria: Criteria, tz: ZoneInfo, preferred: Sequence[Segment] | None = None
) -> list[Segment]:
    """Merge the candidates into ranges, and return up to `criteria.limit` of these in order of preference.

    `best` prefers different days, and omits meetings that overlap a better range with at least the same attendees.
    """
    ranges = list(merge_meetings(candidates, tz, _count_preferred(candidates, preferred)))
    if criteria.prefer != "best":
        return select_meetings(ranges, criteria, preferred)
    ranked = select_meetings(ranges, replace(criteria, limit=len(ranges)), preferred)
    starts = [candidate.start for candidate in candidates]
    selected: list[Segment] = []
    for start, end, _ in _interleave_days(ranked, tz):
        if len(selected) >= criteria.limit:
            break
        meetings = candidates[bisect_left(starts, start) : bisect_right(starts, end - criteria.duration)]
        remaining = [meeting for meeting in meetings if not any(_is_superseded(meeting, better) for better in selected)]
        selected.extend(merge_meetings(remaining, tz, {}))
    return selected[: criteria.limit]


def _interleave_days(ranges: Iterable[Segment], tz: ZoneInfo) -> list[Segment]:
    """Among ranges with equally many attendees, move the best of each day before the second best of any day."""
    seen: Counter[tuple[int, date]] = Counter()
    sort_keys = {}
    for time_range in ranges:
        attendee_count, day = time_range.present.bit_count(), to_local(time_range.start, tz).date()
        sort_keys[time_range] = (-attendee_count, seen[attendee_count, day])
        seen[attendee_count, day] += 1
    return sorted(sort_keys, key=sort_keys.__getitem__)


def _is_superseded(meeting: Segment, better: Segment) -> bool:
    """Return whether the better range overlaps the meeting and has all of its attendees."""
    overlaps = better.start < meeting.end and meeting.start < better.end
    return overlaps and better.present & meeting.present == meeting.present


def merge_meetings(meetings: Iterable[Segment], tz: ZoneInfo, preferred_counts: Mapping[int, int]) -> Iterator[Segment]:
    """Yield the ranges in which the same attendees can meet at any of the start times.

    Meetings are merged if they overlap or touch, and have the same attendees and the same `preferred_counts`.
    """
    runs: list[list[Segment]] = []
    previous_key: tuple[int, int | None] | None = None
    for meeting in meetings:
        key = (meeting.present, preferred_counts.get(meeting.start))
        if key != previous_key or meeting.start > runs[-1][-1].end:
            runs.append([])
        runs[-1].append(meeting)
        previous_key = key
    for run in runs:
        for part in _split_long_run(run, tz):
            yield part[0]._replace(end=part[-1].end)


def _split_long_run(run: list[Segment], tz: ZoneInfo) -> list[list[Segment]]:
    """Split a run of more than 24 hours into one run per day.

    Meetings that cross midnight are dropped, unless that would leave no meetings at all.
    """
    if run[-1].end - run[0].start <= DAY_MINUTES:
        return [run]
    same_day = [
        meeting for meeting in run if to_local(meeting.start, tz).date() == to_local(meeting.end - 1, tz).date()
    ]
    days = groupby(same_day or run, key=lambda meeting: to_local(meeting.start, tz).date())
    return [list(meetings) for _, meetings in days]
