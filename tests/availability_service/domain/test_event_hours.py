"""Segments limited to the hours of an event, compared with a check of every minute."""

from itertools import pairwise

from hypothesis import given
from hypothesis import strategies as st

from availability_service.domain import limit_to_hours
from common.domain.group import Segment
from tests.support.scheduling.properties import min_examples

END = 30


@st.composite
def intervals(draw: st.DrawFn) -> list[tuple[int, int]]:
    """Intervals in order, with gaps between them."""
    borders = sorted(draw(st.sets(st.integers(0, END), max_size=10)))
    return list(zip(borders[::2], borders[1::2], strict=False))


@min_examples(50)
@given(st.lists(st.integers(0, 7), min_size=END, max_size=END), intervals())
def test_no_one_is_available_outside_the_hours(minutes: list[int], hours: list[tuple[int, int]]) -> None:
    segments = [Segment(minute, minute + 1, present) for minute, present in enumerate(minutes)]

    limited = limit_to_hours(segments, hours)

    displayed = [present for start, end, present in limited for _ in range(start, end)]
    assert displayed == [
        present if any(start <= minute < end for start, end in hours) else 0 for minute, present in enumerate(minutes)
    ]
    assert all(segment.start < segment.end for segment in limited)
    assert all(before.present != after.present for before, after in pairwise(limited))


def test_long_segment_is_cut_at_the_hours() -> None:
    assert limit_to_hours([Segment(0, END, 5)], [(3, 6), (9, 40)]) == [
        Segment(0, 3, 0), Segment(3, 6, 5), Segment(6, 9, 0), Segment(9, END, 5),
    ]  # fmt: skip
