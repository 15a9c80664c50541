"""Build a heat map by splitting the timeline of a group into hours."""

from bisect import bisect_right
from collections.abc import Iterator, Sequence
from itertools import chain, pairwise

from availability_service.contrib.heatmap.models import Heatmap, Hour
from availability_service.domain import iter_cell_starts
from availability_service.services import compute_meeting_window, find_common_time
from common.domain.group import Quorum, Segment, meets_quorums
from common.domain.intervals import Interval, get_utc_offsets
from common.domain.window import Window
from common.domain.yielding import yield_often
from common.scheduling.models import AvailabilityQuery, MeetingRequest


def build_heatmap(query: AvailabilityQuery) -> Heatmap:
    """Return who is available in each hour of the query's window. Raise what `find_common_time` raises."""
    common_time = find_common_time(query)
    hours = split_into_hours(
        common_time.timeline, common_time.query.window, common_time.build_quorums(), common_time.event_hours
    )
    meeting_window = compute_meeting_window(common_time.query, common_time.event_hours, MeetingRequest())
    return Heatmap(common_time, hours, earliest_start=meeting_window.start)


def split_into_hours(
    timeline: Sequence[Segment], window: Window, quorums: Sequence[Quorum], within: Sequence[Interval] | None = None
) -> list[Hour]:
    """Return the hours of the window in order. With `within`, return only the time in these intervals."""
    if within is None:
        within = [(window.start, window.end)]
    edges = list(chain.from_iterable(within))
    hour_starts = [minute for minute, _ in iter_cell_starts(get_utc_offsets(window.tz, window.start, window.end))]
    boundaries = sorted({*hour_starts, *edges, window.end})
    return [
        _build_hour(segments, quorums)
        for segments in yield_often(_split_timeline(timeline, boundaries))
        if bisect_right(edges, segments[0].start) % 2  # inside `within`, an odd number of its edges has passed
    ]


def _split_timeline(timeline: Sequence[Segment], boundaries: Sequence[int]) -> Iterator[tuple[Segment, ...]]:
    """Yield the segments between each boundary and the next, clipped to the boundaries."""
    remaining = iter(timeline)
    segment = next(remaining)
    for start, end in pairwise(boundaries):
        clipped = []
        while segment.end < end:
            clipped.append(Segment(max(start, segment.start), segment.end, segment.present))
            segment = next(remaining)
        clipped.append(Segment(max(start, segment.start), end, segment.present))
        if segment.end == end:
            segment = next(remaining, segment)
        yield tuple(clipped)


def _build_hour(segments: tuple[Segment, ...], quorums: Sequence[Quorum]) -> Hour:
    throughout = at_any_time = segments[0].present
    quorum_minutes = 0
    for segment in segments:
        throughout &= segment.present
        at_any_time |= segment.present
        if meets_quorums(segment.present, quorums):
            quorum_minutes += segment.end - segment.start
    return Hour(segments[0].start, segments[-1].end, segments, throughout, at_any_time & ~throughout, quorum_minutes)
