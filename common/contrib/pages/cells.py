"""The form values of the availability grid.

Each hour of the grid is a checkbox. Its value has up to three parts:

- `0.9` names the cell (Monday, 9:00), and means that the whole hour is free.
- `0.9/12` adds a bitmask of the free quarters. The first quarter is 8, so 12 is the first half of the hour.
- `0.9/12/3` adds a bitmask of the quarters that are free if needed.
"""

import re
from typing import NamedTuple

ALL_QUARTERS = 0b1111
_CELL_VALUE = re.compile(r"([^/]+)(?:/(\d|1[0-5])(?:/(\d|1[0-5]))?)?", re.ASCII)


class CellValue(NamedTuple):
    """The name of a cell, and the bitmasks of its quarters that are free and free if needed."""

    name: str
    free: int
    if_needed: int


def parse_cell(value: str) -> CellValue:
    """Parse the value of a checkbox. Raise `ValueError` if it is malformed."""
    match = _CELL_VALUE.fullmatch(value)
    if match is None:
        raise ValueError(value[:64])
    name, free, if_needed = match.groups()
    return CellValue(name, free=ALL_QUARTERS if free is None else int(free), if_needed=int(if_needed or 0))


def format_cell(name: str, free: int, if_needed: int = 0) -> str:
    """Return the value of a checkbox. If both bitmasks are 0, the caller must render the checkbox unchecked."""
    if if_needed:
        return f"{name}/{free}/{if_needed}"
    return name if free in (0, ALL_QUARTERS) else f"{name}/{free}"
