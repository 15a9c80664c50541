"""Hypothesis strategies and helpers for the tests of meeting selection."""

from typing import Any

from hypothesis import strategies as st

from common.domain.group import Quorum, Segment
from common.domain.timezones import get_timezone
from common.domain.window import Window
from suggestion_service.domain.selection import find_candidates
from suggestion_service.models import Criteria

WIDE_WINDOW = Window(0, 10_000, get_timezone("UTC"))
Situation = tuple[list[Segment], int, int]


@st.composite
def situations(draw: st.DrawFn) -> Situation:
    """Draw intervals with a quorum, most of them adjacent, the required attendees, and the size of the quorum."""
    required = draw(st.integers(1, 0b1111))
    quorum = draw(st.sampled_from(range(1, required.bit_count() + 1)))
    enough = [group for group in range(16) if (group & required).bit_count() >= quorum]
    intervals = []
    at = draw(st.integers(0, 100))
    for _ in range(draw(st.sampled_from(range(9)))):
        at += draw(st.sampled_from([0, 0, 0, 1, 30]))
        length = draw(st.one_of(st.integers(1, 50), st.sampled_from([5, 15, 30, 60])))
        intervals.append(Segment(at, at + length, draw(st.sampled_from(enough))))
        at += length
    return intervals, required, quorum


def list_candidates(
    segments: list[Segment], *, required: int, quorum: int, window: Window = WIDE_WINDOW, **options: Any
) -> list[Segment]:
    return list(find_candidates(segments, Criteria(**options), window, [Quorum(required, quorum)]))


def attendance_by_minute(intervals: list[Segment]) -> dict[int, int]:
    return {at: interval.present for interval in intervals for at in range(interval.start, interval.end)}
