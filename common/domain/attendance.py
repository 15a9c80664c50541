"""Who is available throughout an interval that spans several segments."""

from bisect import bisect_right
from collections.abc import Iterable, Sequence
from itertools import accumulate
from operator import and_, attrgetter

from common.domain.group import Segment
from common.domain.intervals import Interval

_EVERYONE = ~0  # all bits set: the neutral element of `&`


class SlidingAttendance:
    """Intersects the attendees of a sliding window of segments, in amortized constant time for each interval.

    This is the two-stack technique. For the segments before `_split`, it keeps the intersection from each one up to
    `_split`. For the segments from `_split` on, it keeps one running intersection.
    """

    def __init__(self, segments: Sequence[Segment]) -> None:
        self._segments = segments
        self._next = 0  # the first segment that has not entered the window yet
        self._after_last_gap = 0  # the latest segment so far that does not touch its predecessor
        self._split = 0
        self._suffixes: list[int] = []  # item n is the intersection of the last n + 1 segments before `_split`
        self._running = _EVERYONE

    def get_present(self, index: int, end: int) -> int:
        """Return the attendees who are available without a break from the segment at `index` to the minute `end`.

        Neither argument may decrease from one call to the next.
        """
        segments = self._segments
        while self._next < len(segments) and (self._next <= index or segments[self._next - 1].end < end):
            if self._next and segments[self._next].start != segments[self._next - 1].end:
                self._after_last_gap = self._next
            self._running &= segments[self._next].present
            self._next += 1
        if index >= self._split:
            backwards = (segment.present for segment in reversed(segments[index : self._next]))
            self._suffixes = list(accumulate(backwards, and_))
            self._split, self._running = self._next, _EVERYONE
        if self._after_last_gap > index or segments[self._next - 1].end < end:
            return 0
        return self._suffixes[self._split - index - 1] & self._running


def attendance_by_start(segments: Sequence[Segment], intervals: Iterable[Interval]) -> dict[int, Segment]:
    """Return a meeting for each interval, with the attendees who are available throughout, by its start."""
    attendance = SlidingAttendance(segments)
    get_start = attrgetter("start")
    meetings = {}
    for start, end in sorted(intervals):
        index = bisect_right(segments, start, key=get_start) - 1
        meetings[start] = Segment(start, end, attendance.get_present(index, end))
    return meetings
