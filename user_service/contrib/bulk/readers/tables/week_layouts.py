"""The columns of a table that hold a week, and how the cells of a row become the text of that week."""

import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from itertools import chain

from user_service.contrib.bulk.hours import EVERY_DAY, parse_hours, subtract_break
from user_service.contrib.bulk.readers.tables import hour_values as values
from user_service.contrib.bulk.readers.tables.columns import Column
from user_service.contrib.bulk.readers.values import can_parse
from user_service.timeparse import NightError

# The columns with the times of a day: one with ranges, or a start and an end.
Times = tuple[Column, ...]

_ODD_MINUTES = re.compile(r"^(?:\d\d?[:.h]|\d\d)(?!00|15|30|45)\d\d", re.IGNORECASE)
_RANGE_SEPARATOR = re.compile(r"(?<=[\dm]) ?[/+|] ?(?=\d)", re.IGNORECASE)


@dataclass(frozen=True)
class WeekLayout:
    """Columns of times by their days: those in their header, the column that has them, or "" if the cells do.

    With a `shift`, the days may have one of the `ticks` in place of times. It stands for the row's times in that shift.
    """

    times_by_days: dict[str | Column, list[Times]]
    shift: list[Times] = field(default_factory=list)
    ticks: frozenset[str] = frozenset()

    @cached_property
    def day_columns(self) -> list[Column]:
        return [days for days in self.times_by_days if isinstance(days, Column)]

    @cached_property
    def columns(self) -> list[Column]:
        return self.day_columns + list(chain(*self.shift, *chain(*self.times_by_days.values())))

    @cached_property
    def is_one_cell(self) -> bool:
        return len(self.columns) == 1 and "" in self.times_by_days

    @property
    def has_any_hours(self) -> bool:
        return any(map(self.has_hours, self.columns[0].sample))

    def has_hours(self, cells: list[str]) -> bool:
        """Equal numbers below a start and an end are counts."""
        all_times = chain(self.shift, *self.times_by_days.values())
        shifts = (list(dict.fromkeys(cells[column.index] for column in times)) for times in all_times)
        return any(values.has_range("-".join(s)) or (len(s) > 1 and values.DECIMAL.fullmatch(s[0])) for s in shifts)

    def may_be_shift(self, cells: list[str]) -> bool:
        return self.has_hours(cells) or any(values.find_weekdays(cells[days.index]) for days in self.day_columns)

    def is_valid(self, cells: list[str]) -> bool:
        return can_parse(lambda row: parse_hours(self.build_text(row)), cells)

    def find_splits(self, column: Column) -> list[bool]:
        """Return for each range of another column whether it splits the hours of its row, as a break does."""

        def is_split(cells: list[str]) -> bool:
            hours = parse_hours(self.build_text(cells))
            return len(subtract_break(hours, cells[column.index])) > len(hours)

        return [can_parse(is_split, cells) for cells in column.sample if is_range(cells[column.index])]

    def is_divided_by(self, breaks: set[Column]) -> bool:
        """Return whether `breaks` only end a first shift, and perhaps start a second: Start, Break, Resume, End."""
        for shifts in (self.shift, *self.times_by_days.values()):
            if breaks.isdisjoint(chain(*shifts)):
                continue
            if len(shifts) != 2:
                return False
            first, second = shifts
            if first[-1] not in breaks or first[0] in breaks or second[-1] in breaks:
                return False
        return any(self.has_hours(row) and self.is_valid(row) for row in self.columns[0].sample)

    def find_unclear_cells(self, cells: list[str]) -> list[str]:
        """Return the cells of an invalid row that cannot be read on their own, and that another text could repair."""
        texts = [cells[column.index] for column in self.columns if column not in self.day_columns]
        return [] if self.is_valid(cells) else [text for text in texts if text and self._needs_replacement(text)]

    def _needs_replacement(self, cell: str) -> bool:
        week = cell if self.is_one_cell else f"Mon {_RANGE_SEPARATOR.sub(', ', cell)}"
        is_quarter = values.is_time(cell) and not _ODD_MINUTES.search(cell)
        is_mark = bool(self.shift) and cell.lower() in self.ticks | values.NO_TICKS
        try:
            return not (is_mark or is_quarter or values.is_day_off(cell) or parse_hours(week))
        except ValueError as exc:  # only a whole week can name the day on which a night ends
            return self.is_one_cell or not isinstance(exc, NightError)

    def needs_24_hour_clock(self, cells: list[str]) -> bool:
        """Return whether a row is valid only if a time such as 6:00 means 06:00."""
        padded = [re.sub(r"^(?=\d:\d\d$)", "0", cell) for cell in cells]
        return not self.is_valid(cells) and self.is_valid(padded)

    def build_text(self, cells: list[str]) -> str:
        """An empty cell adds nothing, so that another row of the person can fill that day. Raise ValueError."""
        if self.is_one_cell:
            return values.translate_days(cells[self.columns[0].index])
        entries = []
        for key, all_times in self.times_by_days.items():
            times = _join_times(all_times, cells)
            if self.shift and times.lower() in values.NO_TICKS:
                continue
            if times.lower() in self.ticks and (times := _join_times(self.shift, cells)) in ("", "off"):
                raise ValueError(f"{key} is ticked, but the row has no shift. Write its times.")
            days = key if isinstance(key, str) else _parse_days(cells[key.index], times)
            if times and not (days or values.has_days_with_times(times)):
                raise ValueError(f"{times!r} has no day. Write a weekday in its header, or in a column of days.")
            if times:
                entries.append(f"{days} {times}")
        is_all_off = entries and not self.day_columns and all(entry.endswith(" off") for entry in entries)
        return f"{EVERY_DAY} off" if is_all_off else "; ".join(entries)


def is_range(cell: str) -> bool:
    """Return whether a cell is one readable range of times, without a day."""
    return values.has_range(cell) and can_parse(parse_hours, f"Mon {cell}")


@lru_cache(maxsize=4096)
def _parse_days(cell: str, times: str) -> str:
    if values.has_date(cell):
        raise ValueError(f"{cell!r} is a date, but these hours apply to every week. Write a weekday, such as Mon.")
    if "," in (days := values.parse_weekdays(cell)) and not times:
        raise ValueError(f"{cell!r} has no times. Write its times or 'off' beside it.")
    return days


def _join_times(all_times: Iterable[Times], cells: list[str]) -> str:
    """Return the ranges in a row's cells, or "off", or "" if all are empty. Raise ValueError."""
    ranges = []
    is_off = False
    for times in all_times:
        texts = [text for column in times if (text := cells[column.index])]
        if all(map(values.is_day_off, texts)):
            is_off |= bool(texts)
        elif len(texts) < len(times):
            raise ValueError(f"A shift needs a start and an end, but has only {texts[0]!r}.")
        else:
            is_merged = len(texts) > 1 and texts[0] == texts[1] and values.has_range(texts[0])
            ranges.append(_RANGE_SEPARATOR.sub(", ", texts[0] if is_merged else "-".join(texts)))
    return ", ".join(ranges) or ("off" if is_off else "")
