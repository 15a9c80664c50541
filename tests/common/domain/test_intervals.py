"""Operations on intervals of minutes, at their boundaries."""

import pytest

from common.domain.intervals import Interval, clip, merge, pack, subtract, unpack_between

STORED = [(10, 20), (30, 40), (50, 60)]


@pytest.mark.parametrize(
    ("start", "end", "expected"),
    [
        (0, 100, STORED),
        (10, 60, STORED),
        (0, 59, [(10, 20), (30, 40), (50, 59)]),
        (0, 51, [(10, 20), (30, 40), (50, 51)]),
        (0, 50, [(10, 20), (30, 40)]),
        (19, 100, [(19, 20), (30, 40), (50, 60)]),
        (20, 100, [(30, 40), (50, 60)]),
        (59, 100, [(59, 60)]),
        (32, 38, [(32, 38)]),
        (20, 30, []),
        (0, 10, []),
        (60, 100, []),
    ],
)
def test_unpack_between_clips_to_the_range(start: int, end: int, expected: list[Interval]) -> None:
    assert list(unpack_between(pack(STORED), start, end)) == expected


def test_merge_joins_touching_and_contained_intervals_and_drops_empty_ones() -> None:
    assert merge([(20, 30), (10, 20), (22, 25), (31, 40), (50, 50)]) == ((10, 30), (31, 40))


@pytest.mark.parametrize(
    ("busy", "expected"),
    [
        ([(0, 10), (20, 30)], ((10, 20),)),
        ([(0, 11), (19, 30)], ((11, 19),)),
        ([(11, 19)], ((10, 11), (19, 20))),
        ([(10, 15), (15, 20)], ()),
    ],
)
def test_subtract_leaves_no_empty_intervals(busy: list[Interval], expected: tuple[Interval, ...]) -> None:
    assert subtract([(10, 20)], busy) == expected


@pytest.mark.parametrize("count", [384, 385, 432, 1000])
def test_unpack_between_finds_every_range_in_a_long_text(count: int) -> None:
    stored = [(10 * number + 10, 10 * number + 17) for number in range(count)]
    text = pack(stored)

    for start in range(0, 10 * count + 30, 5):
        for end in (start + 1, start + 5, start + 700):
            assert list(unpack_between(text, start, end)) == clip(stored, start, end)
