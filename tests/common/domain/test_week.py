"""The week grid, and the other formats of a week."""

from decimal import Decimal
from itertools import groupby

import pytest
from hypothesis import given
from hypothesis import strategies as st

from common.domain import week
from common.domain.week import DayInterval
from tests.support.scheduling.properties import min_examples
from tests.support.scheduling.reference_model import ALWAYS, weeks

EMPTY_DAY = [0] * 24
OFFICE_MONDAY = [0] * 9 + [1] * 3 + [0] * 12
NOT_A_CELL = [True, False, 1.0, 0.0, "1", "", 2, -1, None, [], {}, Decimal(1), float("nan"), 10**400]
NOT_A_ROW = [
    None,
    {},
    "0" * 24,
    bytes(24),
    tuple(EMPTY_DAY),
    dict.fromkeys(range(24), 0),
    [],
    [0] * 23,
    [0] * 25,
    [*EMPTY_DAY, 2],
    0,
]

grids = st.lists(st.lists(st.sampled_from([0, 1]), min_size=24, max_size=24), min_size=7, max_size=7)
positions = st.tuples(st.integers(0, 6), st.integers(0, 23))


def is_grid(rows: object) -> bool:
    """Check for 7 lists of 24 integers, each 0 or 1."""
    return (
        isinstance(rows, list)
        and len(rows) == 7
        and all(isinstance(row, list) and row.count(0) + row.count(1) == 24 == len(row) for row in rows)
        and {type(cell) for row in rows for cell in row} == {int}
    )


def test_free_monday_morning_in_every_format() -> None:
    grid = [OFFICE_MONDAY, *[EMPTY_DAY] * 6]

    free = week.from_grid(grid)

    assert not week.get_grid_errors(grid)
    assert week.to_grid(free) == grid
    assert week.to_intervals(free) == [DayInterval(day=0, start=36, end=48)]
    assert week.from_intervals([DayInterval(0, 36, 48)]) == free
    assert week.to_binary(free) == "0" * 36 + "1" * 12 + "0" * 624
    assert week.to_hex(free) == "007" + "0" * 39
    assert week.from_binary("000000000111" + "0" * 156) == free


def test_single_quarters_are_missing_only_in_the_grid() -> None:
    free = week.from_intervals([DayInterval(0, 34, 37)])  # 08:30 to 09:15

    assert week.to_grid(free) == [EMPTY_DAY] * 7
    assert week.to_intervals(free) == [DayInterval(0, 34, 37)]
    assert week.to_hex(free) == "000000003" + "8" + "0" * 158
    assert week.from_hex(week.to_hex(free)) == free
    assert [week.get_hour_quarters(free, 0, hour) for hour in (7, 8, 9, 10)] == [0, 0b0011, 0b1000, 0]
    assert week.from_hours([(0, 8, 0b0011), (0, 9, 0b1000)]) == free


def test_last_hour_of_sunday_is_the_last_four_bits() -> None:
    assert week.from_intervals([DayInterval(6, 92, 96)]) == 0b1111


def test_never_and_always_are_the_empty_and_the_full_grid() -> None:
    assert week.from_grid([EMPTY_DAY] * 7) == week.NEVER
    assert week.from_grid([[1] * 24] * 7) == ALWAYS
    assert week.to_intervals(week.NEVER) == []
    assert week.to_intervals(ALWAYS) == [DayInterval(day, 0, 96) for day in range(7)]


@min_examples(20)
@given(grids)
def test_grid_survives_a_round_trip(grid: week.Grid) -> None:
    restored = week.to_grid(week.from_grid(grid))

    assert restored == grid
    assert is_grid(restored)
    assert week.to_binary(week.from_grid(grid)) == "".join(4 * str(cell) for row in grid for cell in row)


@min_examples(20)
@given(weeks() | grids.map(week.from_grid))
def test_week_survives_a_round_trip_and_its_grid_has_the_whole_hours(free: int) -> None:
    hours = [[week.get_hour_quarters(free, day, hour) for hour in range(24)] for day in range(7)]
    assert week.to_grid(free) == [[int(quarters == 0b1111) for quarters in row] for row in hours]
    assert [week.to_row(day) for day in week.to_days(free)] == week.to_grid(free)
    assert week.from_intervals(week.to_intervals(free)) == free
    assert week.from_hex(week.to_hex(free)) == free
    assert int(week.to_binary(free), 2) == free


@min_examples(20)
@given(weeks() | grids.map(week.from_grid))
def test_formats_have_a_fixed_length(free: int) -> None:
    is_of_hours = week.from_grid(week.to_grid(free)) == free
    assert len(week.to_binary(free)) == 672
    assert len(week.to_hex(free)) == (42 if is_of_hours else 168)


@min_examples(20)
@given(grids)
def test_intervals_are_merged_but_end_at_midnight(grid: week.Grid) -> None:
    expected = [
        (day, 4 * hours[0], 4 * hours[-1] + 4)
        for day, row in enumerate(grid)
        for free, run in groupby(range(24), key=row.__getitem__)
        for hours in [list(run)]
        if free
    ]

    assert week.to_intervals(week.from_grid(grid)) == expected


@min_examples(20)
@given(st.lists(st.tuples(st.integers(0, 6), st.integers(0, 95), st.integers(1, 96)), max_size=8))
def test_overlapping_and_touching_intervals_are_merged(spans: list[tuple[int, int, int]]) -> None:
    intervals = [DayInterval(day, start, min(96, start + length)) for day, start, length in spans]
    free = {(day, quarter) for day, start, end in intervals for quarter in range(start, end)}

    digits = week.to_binary(week.from_intervals(intervals))

    assert {divmod(position, 96) for position, digit in enumerate(digits) if digit == "1"} == free


@pytest.mark.parametrize("cell", NOT_A_CELL)
def test_cell_must_be_the_integer_0_or_1(cell: object) -> None:
    grid = [[*EMPTY_DAY] for _ in range(7)]
    grid[2][5] = cell  # type: ignore[call-overload]

    assert week.get_grid_errors(grid) == [("[2][5]", "An hour must be 0 or 1.")]


@pytest.mark.parametrize("row", NOT_A_ROW)
def test_row_must_be_a_list_of_24_cells(row: object) -> None:
    grid = [*[EMPTY_DAY] * 6, row]

    assert week.get_grid_errors(grid) == [("[6]", "A row has 24 hours, each 0 or 1.")]


@pytest.mark.parametrize(
    "rows",
    [
        None,
        {},
        "",
        0,
        [],
        [EMPTY_DAY] * 6,
        [EMPTY_DAY] * 8,
        tuple([EMPTY_DAY] * 7),
        dict.fromkeys(range(7), EMPTY_DAY),
        EMPTY_DAY * 7,
    ],
)
def test_grid_must_be_a_list_of_7_rows(rows: object) -> None:
    assert [position for position, _ in week.get_grid_errors(rows)] == [""]


@min_examples(20)
@given(grids, st.dictionaries(positions, st.sampled_from(NOT_A_CELL), max_size=5))
def test_every_invalid_cell_is_reported_once_in_order(
    grid: list[list[object]], errors: dict[tuple[int, int], object]
) -> None:
    for (day, hour), cell in errors.items():
        grid[day][hour] = cell

    assert [position for position, _ in week.get_grid_errors(grid)] == [
        f"[{day}][{hour}]" for day, hour in sorted(errors)
    ]


@min_examples(20)
@given(
    grids,
    st.dictionaries(st.integers(0, 6), st.sampled_from(NOT_A_ROW), max_size=2),
    st.dictionaries(positions, st.sampled_from([0, 1, *NOT_A_CELL]), max_size=3),
    st.sampled_from([0, 0, 0, 1, -1]),
)
def test_only_valid_grids_have_no_errors(
    grid: list[object], rows: dict[int, object], cells: dict[tuple[int, int], object], extra: int
) -> None:
    for (day, hour), cell in cells.items():
        grid[day][hour] = cell  # type: ignore[index]
    for day, row in rows.items():
        grid[day] = row
    grid = grid[:extra] if extra < 0 else grid + [EMPTY_DAY] * extra

    assert is_grid(grid) == (not week.get_grid_errors(grid))


@pytest.mark.parametrize(
    "text",
    [
        "",
        "0" * 41,
        "0" * 43,
        "0" * 84,
        "0" * 167,
        "0" * 169,
        "A" * 42,
        "g" * 42,
        "0x" + "0" * 40,
        "-" + "0" * 41,
        "+" + "0" * 41,
        "0" * 41 + "\n",
        "0" * 42 + "\n",
        " " + "0" * 41,
        "0_" * 20 + "00",
        "\N{ARABIC-INDIC DIGIT ONE}" * 42,
        "\N{FULLWIDTH DIGIT ONE}" * 42,
    ],
)
def test_from_hex_rejects_anything_but_42_or_168_lower_case_digits(text: str) -> None:
    with pytest.raises(ValueError, match="42 or 168 hexadecimal digits"):
        week.from_hex(text)
