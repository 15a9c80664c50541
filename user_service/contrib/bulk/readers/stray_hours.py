"""Find the rest of a week that a CSV separator has cut off, because its cell has no quotes."""

import re
from collections.abc import Sequence

from common.domain.week import DAYS
from user_service.timeparse import AmbiguousRangeError
from user_service.timeparse.parts import parse_parts

_DAY_NAMES = "|".join(name for day in DAYS for name in (day, day[:3]))
_RANGE_PATTERN = r"^(?:[^\W\d]{2,3}\.? )?[\d.]{1,5} ?[-–] ?\d\d?(?![\d-])"  # also after a day in another language
_DAY_OR_RANGE = re.compile(rf"\b(?:{_DAY_NAMES})s?\b|{_RANGE_PATTERN}", re.IGNORECASE)
_NUMBER = re.compile(r"[\d\s.,+()/–-]*")  # of a phone or a room
# Only this much of a cell is parsed, unless it starts with a day or a range. A column of notes would slow the import.
_START_LENGTH = 50


def find_stray_hours(cells: Sequence[str], surplus: int) -> str | None:
    """Return the first of the cells after a week that continues it.

    `surplus` is the number of cells that the row has more than its header. That many may be parts of the week, so
    they need less evidence: elsewhere, `10-12` is a number.
    """
    for index, cell in enumerate(cells):
        if index < surplus and _DAY_OR_RANGE.search(cell):
            return cell
        if _NUMBER.fullmatch(cell):
            continue
        try:
            parts = parse_parts(cell if _DAY_OR_RANGE.match(cell) else cell[:_START_LENGTH])
            if any(part.range or (part.days and part.is_off) for part in parts):
                return cell
        except AmbiguousRangeError:
            return cell
        except ValueError:  # the content of another column
            return None
    return None
