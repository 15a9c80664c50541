"""Messages about the columns of a table. They name options that the user can paste."""

import shlex
from collections.abc import Sequence
from itertools import chain

from user_service.contrib.bulk.models import ColumnChoices
from user_service.contrib.bulk.readers.tables.columns import Column, Name, find_by_header
from user_service.contrib.bulk.readers.tables.hour_values import DECIMAL, TICKS, has_range, is_clock_time
from user_service.contrib.bulk.readers.tables.timezones import parse_timezone
from user_service.contrib.bulk.readers.tables.week_columns import WeekFinder
from user_service.contrib.bulk.readers.tables.week_layouts import WeekLayout, is_range
from user_service.contrib.bulk.readers.values import can_parse

NO_COLUMN = "none"
FILL_DOWN = "If hours without a name and an email belong to the person above them, pass --fill-down."
TIMEZONE = "If the file gives no time zone for a new user, pass --timezone."
ALWAYS_WORKS = "For any hours, you can write a column Availability with text such as 'Mon-Fri 9-12, 13-17'."
LAYOUT = f"Hours need a row for each person or shift, with the times in the cells. {ALWAYS_WORKS}"
CLOCK = "If the workbook's times are on the 24-hour clock, so that 1:00 is at night, pass --24-hour."
ABSENCES = (
    "This seems to be a list of absences, which this command does not store. Follow the recipe Absences in "
    "common/manual/guide/recipes.md. To create or update its people as users instead, pass --email-column."
)
LOST_DAY = (
    "The hours in column {number}, {header!r}, would be lost. Give it a header such as Tuesday or Mon end. To leave "
    f"it out, pass --availability-column for each other column of hours, or --availability-column none. {ALWAYS_WORKS}"
)
_MEANINGS = {"HOURS": "'8-12, 14-18' or off", "WEEK": "'Mon-Fri 8-12; Sat 9-11'", "TIME": "8:15", "ZONE": "Asia/Tokyo"}
_TICKS = "    This makes each day with {} free at its row's times in {}. Do not choose it if that marks days off."
_SHIFT = "If ticks stand for the times in another column of their row, name that column in --availability-column."
_CUT_WEEK = " If a week is cut at a separator, put quotes around it."
_MAX_SAMPLE_LENGTH = 40
_MAX_CANDIDATES = 10  # for each option


def format_people(columns: list[Column], emails: list[Column], names: list[Name]) -> list[str]:
    lines = ["Choose the columns with these options. Repeat --name-column for the parts of a name, in their order."]
    for field, candidates in (("email", emails), ("name", [column for name in names for column in name.columns])):
        lines += [_format_option(columns, field, [column]) for column in (candidates or columns)[:_MAX_CANDIDATES]]
    return lines


def format_doubts(week: WeekLayout, others: list[Column], title: str) -> list[str]:
    return [
        f"The hours in {_format_headers(week.columns)} may not be free time in every week.\nThe table also has:",
        *([f"  above the header: {title[:200]!r}"] if title else []),
        *(f"  {_format_headers([column])}: {_format_values(column, 4)}" for column in others),
        f"Remove any rows that are not free time.{_CUT_WEEK if week.is_one_cell else ''}",
    ]


def format_no_hours(others: list[Column], finder: WeekFinder, options: list[str]) -> str:
    lines = ["No hours were imported."] if others else []
    with_times = [each for each in others if any(has_range(cell) or is_clock_time(cell) for cell in each.values)]
    with_times += [each for each in finder.day_columns if has_range(each.header.text)]
    if with_times and not finder.layouts:
        lines.append(f"The times in {_format_headers(with_times)} are left out. {LAYOUT}")
    elif others and not finder.layouts:
        lines.append(f"If a column has free time, name it with --availability-column. {ALWAYS_WORKS}")
    return "\n".join(lines + options)


def format_options(
    columns: list[Column], own: list[Column], finder: WeekFinder, zones: list[Column], choices: ColumnChoices
) -> list[str]:
    """Return all options that an import of hours may still need. `own` are the columns of the name and the email."""
    lines = []
    layouts = [layout for layout in finder.layouts[:_MAX_CANDIDATES] if not finder.find_lost_day(layout)]
    if layouts and not choices.availability:
        lines.append("If the hours are weekly free time, choose one line:")
        for layout in layouts:
            chosen = layout.columns[:1] if finder.choose(layout.columns[:1]) == layout else layout.columns
            lines.append(_format_option(columns, "availability", chosen, layout.columns))
            if layout.shift:
                lines.append(_TICKS.format(" or ".join(sorted(layout.ticks)), _format_headers([*chain(*layout.shift)])))
        lines.append(f"  {f'--availability-column {NO_COLUMN}':<44} to import no hours")
    if zones:
        lines.append("If one of these columns has the users' own time zones, choose it:")
        lines += [_format_option(columns, "timezone", [column]) for column in zones[:_MAX_CANDIDATES]]
        lines.append(f"  {f'--timezone-column {NO_COLUMN}':<44} to import no time zones")
    if lines and layouts:
        if not choices.fill_down and has_open_shifts(layouts[0], own):
            lines.append(FILL_DOWN)
        if choices.sheet and not choices.is_24_hour and any(map(layouts[0].needs_24_hour_clock, columns[0].sample)):
            lines.append(CLOCK)
    return lines


def format_replacements(
    week: WeekLayout | None, zone: Column | None, own: list[Column], choices: ColumnChoices
) -> list[str]:
    """Return an option for each cell in the sample that cannot be read, except in rows such as those of totals."""
    kinds = {cell: "ZONE" for cell in zone.values if not can_parse(parse_timezone, cell)} if zone else {}
    for row in week.columns[0].sample if week else ():
        if week and (any(row[column.index] for column in own) or week.may_be_shift(row)):
            for cell in week.find_unclear_cells(row):
                is_time = is_clock_time(cell) or DECIMAL.fullmatch(cell)
                kinds[cell] = "WEEK" if week.is_one_cell else "TIME" if is_time else "HOURS"
    cells = [c for c in kinds if c not in choices.replacements.values() and c.replace("\n", "").isprintable()]
    lines = [f"  --replace {shlex.quote(cell)} {kinds[cell]}" for cell in cells[:_MAX_CANDIDATES]]
    lines += [_SHIFT] if week and not (week.shift or week.is_one_cell) and TICKS & set(map(str.lower, cells)) else []
    examples = "; ".join(f"{kind}: {_MEANINGS[kind]}" for kind in sorted(set(kinds.values())))
    return [f"Say what these cells mean ({examples}):", *lines] if lines else []


def format_breaks(columns: list[Column], named: list[Column], guessed: list[Column]) -> list[str]:
    """Return the options for the columns that seem to have breaks, and for their cells that cannot be read."""
    ranges = [column for column in named if any(map(has_range, column.values))]
    unclear = sorted({c for column in ranges + guessed for c in column.values if has_range(c) and not is_range(c)})
    offers = filter(None, [ranges, *([column] for column in guessed)])
    lines = [f"If these times are breaks, add:\n{_format_option(columns, 'break', each, each)}" for each in offers]
    lines += [f"  --replace {shlex.quote(cell)} HOURS" for cell in unclear[:_MAX_CANDIDATES] if cell.isprintable()]
    if single_times := [column for column in named if column not in ranges]:
        lines.append(f"These breaks are not subtracted: {_format_headers(single_times)}. {ALWAYS_WORKS}")
    return lines


def has_open_shifts(week: WeekLayout, own: list[Column]) -> bool:
    return any(week.has_hours(row) for row in week.columns[0].sample if not any(row[each.index] for each in own))


def _format_option(columns: list[Column], field: str, chosen: list[Column], read: Sequence[Column] = ()) -> str:
    options = []
    for column in chosen:
        text = column.header.text
        is_usable = text.isprintable() and text[:1].isalpha() and len(find_by_header(columns, text)) == 1
        options.append(f"--{field}-column {shlex.quote(text) if is_usable else column.index + 1}")
    return f"  {' '.join(options):<44} for {_format_headers(read) if read[1:] else _format_values(chosen[0], 1)}"


def _format_headers(columns: Sequence[Column]) -> str:
    return ", ".join(" ".join(column.header.text.split()) or str(column.index + 1) for column in columns)


def _format_values(column: Column, count: int) -> str:
    values = sorted(dict.fromkeys(column.values or [""]), key=has_range, reverse=True)
    return ", ".join(repr(value[:_MAX_SAMPLE_LENGTH]) for value in values[:count])
