"""Choose meetings from the common time of a group. Pure functions."""

import math
import random
from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from heapq import heappop, heappush, heapreplace
from itertools import accumulate, groupby, islice
from operator import and_, itemgetter
from typing import Any, Literal, Self
from zoneinfo import ZoneInfo

from common.domain.group import Quorum, Segment, meets_quorums
from common.domain.intervals import get_utc_offsets, iter_whole_days
from common.domain.timezones import DAY, EPOCH, MINUTE, to_local
from common.domain.window import Window

Preference = Literal["first", "last", "random", "best"]


@dataclass(frozen=True, slots=True)
class Criteria:
    """The kind of meeting to suggest. `duration`, `step` and `align` are minutes.

    A meeting starts within the window; with `may_run_over` it may end after it. `step` is the distance between possible
    start times. With `align`, a divisor of 60, start times are multiples of it in the window's time zone. With
    `stretches`, a suggestion is the whole time in which the same people can meet.

    With `repeat`, a suggestion is a series of meetings: only the one that has its `first_meeting` then, if given. If an
    event `is_about_days`, a meeting is a whole date of the window's time zone, also one of 23 or 25 hours.
    """

    duration: int = 60
    step: int = 60
    prefer: Preference = "first"
    limit: int = 1
    seed: int = 0
    may_run_over: bool = False
    align: int | None = None
    stretches: bool = False
    repeat: str | None = None
    first_meeting: int | None = None
    is_about_days: bool = False

    @classmethod
    def from_validated(cls, values: dict[str, Any]) -> Self:
        """Build the criteria from the validated values of a SuggestionQuestionSerializer."""
        names = ("duration", "step", "prefer", "limit", "seed", "stretches")
        chosen = {name: values[name] for name in names}
        repeat = values.get("repeat")
        align = values.get("align", 15 if repeat else None)
        first = (values["first_meeting"] - EPOCH) // MINUTE if "first_meeting" in values else None
        may_run_over = "end" not in values and not repeat
        return cls(**chosen, may_run_over=may_run_over, align=align, repeat=repeat, first_meeting=first)


def find_candidates(
    segments: Sequence[Segment], criteria: Criteria, window: Window, quorums: Sequence[Quorum]
) -> Iterator[Segment]:
    """Yield every possible meeting that starts within the window, soonest first.

    Each segment has enough people, and none starts before the window. A meeting may span adjacent segments if enough
    are available from its start to its end.
    """
    if criteria.is_about_days:
        days = attend(segments, [span for _, span in iter_whole_days(window.zone, window.start, window.end)])
        yield from (day for day in days.values() if meets_quorums(day.present, quorums))
        return
    presence = Presence(segments)
    for index, start in _starts(segments, criteria, window):
        if start >= window.end:
            return
        present = presence.find(index, start + criteria.duration)
        if present == segments[index].present or meets_quorums(present, quorums):
            yield Segment(start, start + criteria.duration, present)


def _starts(segments: Sequence[Segment], criteria: Criteria, window: Window) -> Iterator[tuple[int, int]]:
    """Yield the possible start times in order, each with the index of its segment.

    A series of start times, `step` minutes apart, begins with each run of adjacent segments, and whenever one more
    person becomes available. With `align`, a series begins at the next aligned minute and skips other steps. After a
    clock change that shifts it, it continues at the next aligned minute.
    """
    step = math.lcm(criteria.step, criteria.align or 1)
    align = _aligner(criteria, window)
    reached, previous = -1, 0
    upcoming: list[int] = []  # a heap: the next start time of each series
    for index, (begin, end, present) in enumerate(segments):
        if begin != reached:
            upcoming.clear()
            previous = 0
        if present & ~previous:
            heappush(upcoming, align(begin))
        while upcoming and (start := upcoming[0]) < end:
            yield index, start
            heapreplace(upcoming, align(start + step))
            while upcoming[0] == start:  # series that meet become one
                heappop(upcoming)
        reached, previous = end, present


def _aligner(criteria: Criteria, window: Window) -> Callable[[int], int]:
    """Return a function that finds the first aligned minute at or after another one."""
    if criteria.align is None:
        return lambda minute: minute
    divisor, clock = criteria.align, get_utc_offsets(window.zone, window.start, window.end)

    def align(minute: int) -> int:
        aligned = minute
        for since, until, seconds in clock:
            first = max(minute, since)
            aligned = first + -(first + seconds // 60) % divisor
            if aligned < until:
                break
        return aligned

    return align


class Presence:
    """Find out who is available throughout one time after the other, in a single pass over the segments.

    The people of neighboring segments are combined once, however many and long the times are.
    """

    def __init__(self, segments: Sequence[Segment]) -> None:
        self._segments = segments
        self._reached = 0  # the number of segments until the end of the last time
        self._unbroken = 0  # the first segment after the last gap
        # Who is available from each earlier segment to the one before `_middle`, and from there on.
        self._before: list[int] = []
        self._middle, self._after = 0, ~0

    def find(self, index: int, until: int) -> int:
        """Return the people who are available without a break from the segment at `index` to the minute `until`.

        Neither may go back from one call to the next.
        """
        segments = self._segments
        while self._reached < len(segments) and (self._reached <= index or segments[self._reached - 1].end < until):
            if self._reached and segments[self._reached].start != segments[self._reached - 1].end:
                self._unbroken = self._reached
            self._after &= segments[self._reached].present
            self._reached += 1
        if index >= self._middle:
            backwards = (segment.present for segment in reversed(segments[index : self._reached]))
            self._before = list(accumulate(backwards, and_))
            self._middle, self._after = self._reached, ~0
        if self._unbroken > index or segments[self._reached - 1].end < until:
            return 0
        return self._before[self._middle - index - 1] & self._after


def attend(segments: Sequence[Segment], meetings: Iterable[tuple[int, int]]) -> dict[int, Segment]:
    """Return these meetings by their start, each with the people who are available throughout."""
    presence = Presence(segments)
    return {
        start: Segment(start, end, presence.find(bisect_right(segments, start, key=itemgetter(0)) - 1, end))
        for start, end in sorted(meetings)
    }


def choose(
    meetings: Iterable[Segment], criteria: Criteria, preferred: Sequence[Segment] | None = None
) -> list[Segment]:
    """Return up to `limit` meetings in the order of preference. The same arguments give the same result.

    `best` sorts by the number of people, then by how many of them prefer that time (the `preferred` segments
    have no "if needed" time), then by start. `random` depends on the seed.
    """
    if criteria.prefer == "first":
        return list(islice(meetings, criteria.limit))
    chosen = list(meetings)
    if criteria.prefer == "random":
        return random.Random(criteria.seed).sample(chosen, min(criteria.limit, len(chosen)))  # noqa: S311
    if criteria.prefer == "last":
        chosen.reverse()
    else:
        counts = count_preferred(chosen, preferred) if preferred else {}
        chosen.sort(key=lambda meeting: (-meeting.present.bit_count(), -counts.get(meeting.start, 0), meeting.start))
    return chosen[: criteria.limit]


def count_preferred(meetings: Sequence[Segment], preferred: Sequence[Segment]) -> dict[int, int]:
    """Return how many people prefer each whole meeting, by its start."""
    attended = attend(preferred, [meeting[:2] for meeting in meetings])
    return {start: meeting.present.bit_count() for start, meeting in attended.items()}


def find_longest(segments: Sequence[Segment], criteria: Criteria, window: Window, quorums: Sequence[Quorum]) -> int:
    """Return the minutes of the longest meeting with enough people that starts within the window.

    0 if `align` allows no start time.
    """
    align, presence = _aligner(criteria, window), Presence(segments)
    last = longest = 0
    for index, segment in enumerate(segments):
        last = max(last, index)
        while last + 1 < len(segments) and meets_quorums(presence.find(index, segments[last + 1].end), quorums):
            last += 1
        if (start := align(segment.start)) < min(segment.end, window.end):
            longest = max(longest, segments[last].end - start)
    return longest


def choose_stretches(
    meetings: Sequence[Segment], criteria: Criteria, zone: ZoneInfo, preferred: Sequence[Segment] | None = None
) -> list[Segment]:
    """Return up to `limit` stretches in the order of preference.

    `best` takes different days first, and leaves out what overlaps a better stretch with the same people and more.
    """
    counts = count_preferred(meetings, preferred) if preferred else {}
    stretches = list(join_meetings(meetings, zone, counts))
    if criteria.prefer != "best":
        return choose(stretches, criteria, preferred)
    # Among stretches with equally many people, put the first of each day before the second of any.
    turns: Counter[tuple[int, date]] = Counter()
    ranked = []
    for place, stretch in enumerate(choose(stretches, replace(criteria, limit=len(stretches)), preferred)):
        count, day = stretch.present.bit_count(), to_local(stretch.start, zone).date()
        ranked.append((-count, turns[count, day], place, stretch))
        turns[count, day] += 1
    starts = [meeting.start for meeting in meetings]
    chosen: list[Segment] = []
    for *_, stretch in sorted(ranked):
        if len(chosen) >= criteria.limit:
            break
        inside = meetings[bisect_left(starts, stretch.start) : bisect_right(starts, stretch.end - criteria.duration)]
        left = [one for one in inside if not any(_covers(better, one) for better in chosen)]
        chosen += join_meetings(left, zone, {})
    return chosen[: criteria.limit]


def join_meetings(meetings: Iterable[Segment], zone: ZoneInfo, counts: Mapping[int, int]) -> Iterator[Segment]:
    """Yield each stretch of time in which the same people can meet at any start.

    Meetings are joined if they overlap or touch, and are equal in their people and in `counts`: how many prefer a
    meeting, by its start. More than 24 hours are split into days, without the meetings that go on after midnight.
    """
    runs: list[list[Segment]] = []
    kind: tuple[int, int | None] | None = None
    for meeting in meetings:
        same = (meeting.present, counts.get(meeting.start))
        if same != kind or meeting.start > runs[-1][-1].end:
            runs.append([])
        runs[-1].append(meeting)
        kind = same
    for run in runs:
        days = [run]
        if (run[-1].end - run[0].start) * MINUTE > DAY:
            within = [one for one in run if to_local(one.start, zone).date() == to_local(one.end - 1, zone).date()]
            days = [
                list(group) for _, group in groupby(within or run, key=lambda one: to_local(one.start, zone).date())
            ]
        for day in days:
            yield day[0]._replace(end=day[-1].end)


def _covers(better: Segment, meeting: Segment) -> bool:
    is_overlapping = better.start < meeting.end and meeting.start < better.end
    return is_overlapping and better.present & meeting.present == meeting.present
