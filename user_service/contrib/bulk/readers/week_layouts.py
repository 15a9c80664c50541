"""The ways in which a table can hold a week. Each turns the cells of a row into the text of a week."""

import re
from collections.abc import Iterable
from dataclasses import dataclass

from common.domain.week import DAYS
from user_service.contrib.bulk.readers.columns import Column
from user_service.contrib.bulk.readers.hour_values import has_date, is_day_off, parse_weekdays, translate_days

# The columns with the times of a day: one with ranges, or a start and an end.
Times = tuple[Column, ...]

_WHOLE_WEEK_OFF = f"{DAYS[0]}-{DAYS[-1]} off"
_RANGE_SEPARATOR = re.compile(r"(?<=[\dm]) ?[/+|] ?(?=\d)", re.IGNORECASE)


@dataclass(frozen=True)
class WeekColumn:
    """The week is in one cell."""

    column: Column

    @property
    def columns(self) -> list[Column]:
        return [self.column]

    def build_text(self, cells: list[str]) -> str:
        return translate_days(cells[self.column.index])


@dataclass(frozen=True)
class DayColumns:
    """Each day, or each range of days, has its own columns."""

    times_by_days: dict[str, list[Times]]

    @property
    def columns(self) -> list[Column]:
        return [column for all_times in self.times_by_days.values() for times in all_times for column in times]

    def build_text(self, cells: list[str]) -> str:
        """An empty cell adds nothing, so that another row of the person can fill that day."""
        texts = {days: _join_times(all_times, cells) for days, all_times in self.times_by_days.items()}
        if set(texts.values()) - {""} == {"off"}:
            return _WHOLE_WEEK_OFF
        return "; ".join(f"{days} {text}" for days, text in texts.items() if text)


@dataclass(frozen=True)
class ShiftColumns:
    """One column names the days of a row, and others have their times."""

    days: Column
    all_times: list[Times]

    @property
    def columns(self) -> list[Column]:
        return [self.days, *(column for times in self.all_times for column in times)]

    def build_text(self, cells: list[str]) -> str:
        """One day without times adds nothing. Raise ValueError with a message for the user."""
        cell, times = cells[self.days.index], _join_times(self.all_times, cells)
        if has_date(cell):
            raise ValueError(f"{cell!r} is a date, but these hours apply to every week. Write a weekday, such as Mon.")
        days = parse_weekdays(cell)
        if times and not days:
            raise ValueError(f"{times!r} has no day. Fill in the column {self.days.header.text!r}.")
        if "," in days and not times:
            raise ValueError(f"{cell!r} has no times. Write its times or 'off' beside it.")
        return f"{days} {times}" if times else ""


WeekLayout = WeekColumn | DayColumns | ShiftColumns


def _join_times(all_times: Iterable[Times], cells: list[str]) -> str:
    """Return the ranges in a row's cells, or "off", or "" if all are empty. Raise ValueError."""
    ranges = []
    is_off = False
    for times in all_times:
        values = [value for column in times if (value := cells[column.index])]
        if all(map(is_day_off, values)):
            is_off |= bool(values)
        elif len(values) < len(times):
            raise ValueError(f"A shift needs a start and an end, but has only {values[0]!r}.")
        else:
            ranges.append(_RANGE_SEPARATOR.sub(", ", "-".join(values)))
    return ", ".join(ranges) or ("off" if is_off else "")
