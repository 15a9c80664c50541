"""The grid of an event page: the dates and hours of the event, by the clock of any time zone.

Its cells have names such as `2030-01-08.09` and `monday.09`, and values as `read_cell` describes them. An evening
that goes on after midnight is one column, and its hours are in order: 22:00, 23:00, 00:00. An event about whole days
has one row, with cells such as `2030-01-08.24`. Show it by the clock of the event: a date is the same everywhere.
"""

from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from datetime import date, datetime, time
from functools import lru_cache
from itertools import islice
from typing import NamedTuple
from zoneinfo import ZoneInfo

from django.utils.translation import gettext

from common.contrib.people.cells import ALL_QUARTERS, format_cell, parse_cell
from common.domain import timezones, week
from common.domain.intervals import Intervals, get_utc_offsets, iter_whole_days, subtract
from common.domain.timezones import DAY, EPOCH, MINUTE, from_local, next_full_hour, to_local
from common.domain.yielding import YieldingList, yield_often
from common.web.formatting import format_date, format_hour, format_weekday
from common.web.i18n import BRITISH
from user_service.contrib.events.models import Event, EventAggregate, Hours, Participant, hours_to_intervals
from user_service.contrib.events.serializers.events import MAX_DATES
from user_service.contrib.events.services.availability import compute_earliest_start, get_unavailable_intervals

_WHOLE_DAY = week.HOURS_PER_DAY  # in place of an hour
_WEEK, _WEEKS = 7 * DAY, 52


class Cell(NamedTuple):
    """An hour that can be marked. `quarters` are those that belong to the event."""

    value: str
    label: str
    quarters: int
    is_marked: bool


class Column(NamedTuple):
    """A date, or a day of the week. `key` is its ISO format or name.

    `asked` has the hours of the event that begin in it. The form sends them for each column that was in sight.
    """

    key: str
    day: str
    date: str
    asked: Sequence[str] = ()


class Grid(NamedTuple):
    """The hours of an event, each with a cell for each column, or None where the event has none.

    Hours before `first_hour` belong to the column of the day before. `kept` has the values of marks without a cell,
    such as those of hours that are over: the form sends them along, so that saving again does not drop them.
    """

    columns: list[Column]
    rows: list[tuple[str, list[Cell | None]]]
    first_hour: int
    kept: list[str]


class Marks(NamedTuple):
    """Available hours in the visitor's time zone. Times that suit only if needed are in both."""

    hours: Hours
    if_needed: Hours

    def merge(self, shown: "Marks", stored: "Marks") -> "Marks":
        """Return the stored marks with what differs here from those that a form showed."""
        merged: list[dict[str, int]] = [{}, {}]
        for day in {day for marks in (self, shown, stored) for day in marks.hours}:
            here, before, now = ([hours.get(day, 0) for hours in marks] for marks in (self, shown, stored))
            changed = here[0] ^ before[0] | here[1] ^ before[1]
            for hours, mine, other in zip(merged, here, now, strict=True):
                if bits := mine & changed | other & ~changed:
                    hours[day] = bits
        return Marks(*merged)


NO_MARKS = Marks({}, {})


def build_grid(
    event: Event, span: tuple[int, int], zone: ZoneInfo, marks: Marks, now: datetime, language: str = BRITISH
) -> Grid:
    """Lay out the remaining hours of an event in local time of `zone`, with these marks. `span` is from `find_span`."""
    start, end = span
    first = start
    if event.dates:
        first = compute_earliest_start(event, zone, now)
        start = max(start, first if event.is_about_days else next_full_hour(now, zone) - 60)
    minutes = hours_to_intervals(event.hours, event.timezone, start, end) if start < end else ()
    # What is left of hours that have begun may be too short for the meeting.
    minutes = tuple(each for each in minutes if each[0] >= first or each[1] - first >= event.duration)
    offered = _draw(event, minutes, zone)
    first_hour = _find_first_hour(offered)
    cells: dict[tuple[int, str], Cell] = {}
    for day, bits in yield_often(offered.items()):
        for hour in _list_hours(event):
            if quarters := _quarters(bits, hour):
                column = day if hour >= first_hour else _day_before(day)
                cells[hour, column] = _make_cell(day, hour, quarters, marks, language)
    columns = sorted({column for _, column in cells}, key=week.DAYS.index if event.weekdays else None)
    hours = sorted({hour for hour, _ in cells}, key=lambda hour: (hour - first_hour) % week.HOURS_PER_DAY)
    lines = {hour: [cells.get((hour, column)) for column in columns] for hour in hours}
    return Grid(
        columns=[
            _make_column(day, language)._replace(asked=values)
            for day, values in _place_asked(event, zone, columns, first_hour).items()
        ],
        rows=YieldingList(
            (_write_start(hour, max(cell.quarters for cell in line if cell), language), line)
            for hour, line in lines.items()
        ),
        first_hour=first_hour,
        kept=write_cells(event, marks, offered),
    )


def _list_hours(event: Event) -> Sequence[int]:
    return (_WHOLE_DAY,) if event.is_about_days else range(week.HOURS_PER_DAY)


def _place_asked(event: Event, zone: ZoneInfo, columns: Sequence[str], first_hour: int) -> dict[str, list[str]]:
    """Return the hours of each day of the event, in the column in which they begin. Past days are in the first."""
    placed: dict[str, list[str]] = {column: [] for column in columns}
    for day, bits in event.hours.items() if placed else ():
        column = columns[0]
        if event.dates:
            begin = datetime.fromisoformat(day) + week.to_runs(bits)[0][0] * week.QUARTER_MINUTES * MINUTE
            moment = to_local(from_local(begin, timezones.get_timezone(event.timezone)), zone)
            column = (moment - (moment.hour < first_hour) * DAY).date().isoformat()
        placed.get(column, placed[columns[0]]).append(f"{day}.{week.day_to_hex(bits)}")
    return placed


def read_asked(values: Iterable[str]) -> Hours:
    """Return the hours of the event that the columns in sight have sent. Ignore values that no grid has."""
    hours = {}
    for value in islice(values, 2 * MAX_DATES):  # a night belongs to two days
        day, _, bits = value.partition(".")
        with suppress(ValueError):
            hours[day if day in week.DAYS else date.fromisoformat(day).isoformat()] = week.day_from_hex(bits)
    return hours


def read_cells(values: Iterable[str]) -> Marks:
    """Parse the values of marked cells. Ignore values that no grid has."""
    hours: dict[str, int] = {}
    if_needed: dict[str, int] = {}
    for value in values:
        try:
            name, free, maybe = parse_cell(value)
            day, _, hour = name.partition(".")
            free, maybe = (_fill(int(hour), bits) for bits in (free, maybe))
            known = day if day in week.DAYS else date.fromisoformat(day).isoformat()
        except ValueError:
            continue
        hours[known] = hours.get(known, 0) | free | maybe
        if_needed[known] = if_needed.get(known, 0) | maybe
    return Marks(*({day: bits for day, bits in marks.items() if bits} for marks in (hours, if_needed)))


def write_cells(event: Event, marks: Marks, offered: Hours = NO_MARKS.hours) -> list[str]:
    """Return the values of marked cells, without those of the hours that are offered."""
    return [
        _write_marks(day, hour, ALL_QUARTERS, marks)
        for day, bits in yield_often(marks.hours.items())
        for hour in _list_hours(event)
        if _quarters(bits, hour) and not _quarters(offered.get(day, 0), hour)
    ]


def read_answer(
    event: Event, answer: Participant, span: tuple[int, int], zone: ZoneInfo, now: datetime, week_free: Intervals = ()
) -> Marks:
    """Return a stored answer in local time of `zone`. A repeated hour is free if both passes are.

    `week_free` is the free time of a user whose stored week answers.
    """
    if event.is_about_days:
        asked = hours_to_intervals(event.hours, event.timezone, *span)
        free = (
            week_free if answer.email else subtract(asked, get_unavailable_intervals(event, answer, None, asked, now))
        )
        own = {day: bits for day, bits in answer.hours.items() if bits == week.ALL_DAY and not answer.email}
        days = own | _draw(event, free, zone)
        return Marks(days, {day: week.ALL_DAY for day in days if answer.if_needed.get(day)})
    free, maybe = (hours_to_intervals(hours, answer.timezone, *span) for hours in (answer.hours, answer.if_needed))
    free = week_free if answer.email else free
    missing = _draw(event, subtract(hours_to_intervals(event.hours, event.timezone, *span), free), zone)
    hours = {day: bits & ~missing.get(day, 0) for day, bits in _draw(event, free, zone).items()}
    if_needed = {day: bits & hours.get(day, 0) for day, bits in _draw(event, maybe, zone).items()}
    return Marks(hours, if_needed)


def _draw(event: Event, minutes: Iterable[tuple[int, int]], zone: ZoneInfo) -> dict[str, int]:
    """Return these minutes as quarters of each day in local time of `zone`."""
    shown: dict[str, int] = {}
    if event.is_about_days:
        free = tuple(minutes) or ((0, 0),)
        days = [day for day, span in iter_whole_days(zone, free[0][0], free[-1][1]) if not subtract([span], free)]
        return {str(day) if event.dates else week.DAYS[day.weekday()]: week.ALL_DAY for day in days}
    for since, until, seconds in (clock for stretch in minutes for clock in get_utc_offsets(zone, *stretch)):
        start, end = ((minute + seconds // 60) // week.QUARTER_MINUTES for minute in (since, until - 1))
        for number in range(start // week.QUARTERS_PER_DAY, end // week.QUARTERS_PER_DAY + 1):  # days since 1970
            date = EPOCH + number * DAY
            day = date.date().isoformat() if event.dates else week.DAYS[date.weekday()]
            first = number * week.QUARTERS_PER_DAY
            bits = week.from_run(max(start - first, 0), min(end + 1 - first, week.QUARTERS_PER_DAY))
            shown[day] = shown.get(day, 0) | bits
    return shown


def find_span(record: EventAggregate, own: ZoneInfo, now: datetime) -> tuple[int, int]:
    """Return the minutes that the grid shows: those of the event. For one on weekdays, these are a usual week's.

    It is usual by the clocks of the event, of the visitor, and of all who have answered.
    """
    if record.event.dates:
        return record.event.span()
    zone = timezones.get_timezone(record.event.timezone)
    others = {timezones.get_timezone(answer.timezone) for answer in record.answers.values()}
    monday = datetime.combine(find_usual_week({zone, own, *others}, now.astimezone(zone).date()), time())
    return from_local(monday, zone), from_local(monday + _WEEK, zone)


def find_usual_week(zones: Collection[ZoneInfo], today: date) -> date:
    """Return the next Monday of a week in which no clock changes, and all differ by as much as four weeks later.

    New York changes its clocks two weeks before Berlin: what people mark then must be right in all other weeks.
    """
    monday = datetime.combine(today + (len(week.DAYS) - today.weekday()) * DAY, time())
    for first in (monday + number * _WEEK for number in range(_WEEKS)):
        start, end, later = ([from_local(first + weeks * _WEEK, zone) for zone in zones] for weeks in (0, 1, 4))
        lengths, months = ({after - before for before, after in zip(start, each, strict=True)} for each in (end, later))
        if lengths == {_WEEK // MINUTE} and len(months) == 1:
            return first.date()
    return monday.date()


def _find_first_hour(offered: Hours) -> int:
    """Return 0; if an evening goes on after midnight, the first hour in which none does."""
    used = {hour for bits in offered.values() for hour in range(week.HOURS_PER_DAY) if _quarters(bits, hour)}
    goes_on = any(
        _quarters(bits, 0) and _quarters(offered.get(_day_before(day), 0), week.HOURS_PER_DAY - 1)
        for day, bits in offered.items()
    )
    return min(set(range(week.HOURS_PER_DAY)) - used, default=0) if goes_on else 0


def _day_before(day: str) -> str:
    if day in week.DAYS:
        return week.DAYS[week.DAYS.index(day) - 1]
    return (date.fromisoformat(day) - DAY).isoformat()


@lru_cache(maxsize=1 << 12)
def _make_column(day: str, language: str) -> Column:
    if day in week.DAYS:
        return Column(day, format_weekday(day), "")
    shown = date.fromisoformat(day)
    return Column(day, format_weekday(week.DAYS[shown.weekday()]), format_date(shown, language))


def _make_cell(day: str, hour: int, quarters: int, marks: Marks, language: str) -> Cell:
    column = _make_column(day, language)
    clock = "" if hour == _WHOLE_DAY else _write_start(hour, quarters, language)
    label = " ".join(filter(None, [column.day, column.date, clock]))
    is_marked = bool(_quarters(marks.hours.get(day, 0), hour) & quarters)
    return Cell(_write_marks(day, hour, quarters, marks), label, quarters, is_marked)


def _write_marks(day: str, hour: int, quarters: int, marks: Marks) -> str:
    maybe = _quarters(marks.if_needed.get(day, 0), hour) & quarters
    free = _quarters(marks.hours.get(day, 0), hour) & quarters & ~maybe
    return format_cell(f"{day}.{hour:02}", free, maybe)


def _write_start(hour: int, quarters: int, language: str) -> str:
    """Return when these quarters of an hour begin, such as `18:30`."""
    if hour == _WHOLE_DAY:
        return gettext("All day")
    return format_hour(hour, language, (ALL_QUARTERS.bit_length() - quarters.bit_length()) * week.QUARTER_MINUTES)


def _quarters(bits: int, hour: int) -> int:
    if hour == _WHOLE_DAY:
        return ALL_QUARTERS if bits == week.ALL_DAY else 0
    return bits >> 4 * (week.HOURS_PER_DAY - 1 - hour) & ALL_QUARTERS


def _fill(hour: int, quarters: int) -> int:
    """Return the quarters of an hour as those of its day. Raise ValueError if there is no such hour."""
    if hour == _WHOLE_DAY:
        return week.ALL_DAY * bool(quarters)
    if not 0 <= hour < week.HOURS_PER_DAY:
        raise ValueError
    return quarters << 4 * (week.HOURS_PER_DAY - 1 - hour)
