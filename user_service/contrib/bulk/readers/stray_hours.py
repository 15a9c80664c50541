"""Find the rest of a week that a CSV separator has cut off, because its cell has no quotes."""

import re
from collections.abc import Sequence

from common.domain.week import DAYS
from user_service.timeparse import AmbiguousRangeError
from user_service.timeparse.parts import parse_parts

_DAY_NAMES = "|".join(name for day in DAYS for name in (day, day[:3]))
# After other digits, a range is the end of a phone number: "+49 30 1234-56".
_RANGE_PATTERN = r"(?<!\S)(?<!\d )(?<!\d\) )[\d.:]{1,5} ?[-–] ?\d\d?(?![\d-])"
_DAY_OR_RANGE = re.compile(rf"\b(?:{_DAY_NAMES})s?\b|{_RANGE_PATTERN}", re.IGNORECASE)
_START_LENGTH = 100  # parsing no more of a cell keeps a column of long notes fast
_OTHER_LINES_SHOWN = 10


def find_stray_hours(cells: Sequence[str], surplus: int) -> str | None:
    """Return the first of the cells after a week that reads as hours. It may also be a room, such as `10-12`.

    `surplus` is the number of cells that the row has more than its header. That many may be parts of the week, so
    a day or a range anywhere in them is enough.
    """
    for index, cell in enumerate(cells):
        if index < surplus and _DAY_OR_RANGE.search(cell):
            return cell
        try:
            if any(part.range or (part.days and part.is_off) for part in parse_parts(cell[:_START_LENGTH])):
                return cell
        except AmbiguousRangeError:
            return cell
        except ValueError:  # the content of another column
            return None
    return None


def format_stray_hours_warning(cell: str, week_header: str, other_lines: Sequence[int]) -> str:
    """Return the one warning of a table. A column of rooms or lunch breaks has such a cell in every row."""
    warning = (
        f"{cell!r} is not imported as availability, because it is outside the column {week_header!r}. "
        "If it belongs there, write the whole week in one cell, with quotes around it. If not, nothing is wrong."
    )
    if not other_lines:
        return warning
    shown = ", ".join(map(str, other_lines[:_OTHER_LINES_SHOWN]))
    ellipsis = ", ..." if len(other_lines) > _OTHER_LINES_SHOWN else ""
    return f"{warning} Other lines with such a cell: {len(other_lines)} ({shown}{ellipsis})."
