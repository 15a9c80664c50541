"""Recognize the rows of a table whose hours are not free, by a column such as "Available" or "Status"."""

import re
from collections.abc import Iterable
from typing import NamedTuple

from user_service.contrib.bulk.readers.columns import Column
from user_service.contrib.bulk.readers.headers import REMARK, normalize_words

# These patterns match headers and cells after `normalize_words`.
_FREE = "available|availability|free|verfugbar|disponible"
_NOT_FREE = (
    rf"(?:not|nicht|non?) (?:{_FREE})|unavailable|indisponible|busy|blocked|(?:day )?off|out of office|"
    "belegt|occupee?|ocupad[oa]"
)
_CELLS_BY_HEADER = {
    rf"(?:is )?(?:{_FREE})": rf"no?|false|0|nein|non|{_NOT_FREE}",
    rf"(?:is )?(?:{_NOT_FREE})": "y|yes|true|1|x|ja|oui|si",
    "status|statut|estado|type?|tipo|activity|show as": rf"(?:lunch )?break|lunch|{_NOT_FREE}",
}


class StatusColumn(NamedTuple):
    """A column, and those of its cells that say that the hours beside them are not free."""

    column: Column
    not_free: re.Pattern[str]

    def denies_hours(self, cells: list[str]) -> bool:
        return bool(self.not_free.fullmatch(normalize_words(cells[self.column.index])))


def find_status_columns(columns: Iterable[Column]) -> list[StatusColumn]:
    return [
        StatusColumn(column, re.compile(cells))
        for column in columns
        for header, cells in _CELLS_BY_HEADER.items()
        if re.fullmatch(header, normalize_words(REMARK.sub(" ", column.header.text)))
    ]
