"""Helpers of the commands that list and show stored data."""

import tracemalloc

from hypothesis import given
from hypothesis import strategies as st

from user_service.management.inspection import select_first


@given(st.lists(st.text("abc", max_size=3)), st.integers(1, 5))
def test_select_first_is_like_sorting_without_duplicates(items: list[str], count: int) -> None:
    assert select_first(items, count, key=str) == sorted(set(items))[:count]


def test_select_first_keeps_only_a_few_items_in_memory() -> None:
    tracemalloc.start()
    try:
        first = select_first((f"{number:01000}" for number in range(5000, 0, -1)), 10, key=str)
        _, peak_bytes = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()

    assert list(map(int, first)) == list(range(1, 11))
    assert peak_bytes < 500_000  # a tenth of all items
