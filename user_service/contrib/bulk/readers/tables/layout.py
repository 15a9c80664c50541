"""Select the columns of a table to import: those that the user has chosen, or else those that are detected."""

from dataclasses import replace
from typing import NamedTuple

from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.models import ColumnChoices
from user_service.contrib.bulk.readers.tables import advice, week_columns
from user_service.contrib.bulk.readers.tables.columns import Column, Name, find_by_header, find_names
from user_service.contrib.bulk.readers.tables.headers import NAME_KINDS, Role, parse_header
from user_service.contrib.bulk.readers.tables.people import Person, find_email_columns, find_owner, select_person
from user_service.contrib.bulk.readers.tables.table import SAMPLE_ROWS, Table
from user_service.contrib.bulk.readers.tables.timezones import find_timezone_columns
from user_service.contrib.bulk.readers.tables.week_layouts import WeekLayout

_KINDS_WITH_OWN_RULES = ("", "email", "login", "unused_name_part", *NAME_KINDS, "timezone", "availability")


class Layout(NamedTuple):
    """All columns of a table, and those to import.

    Attributes:
        fields: The columns beside the name, the email, the week and its breaks, by kind.
        breaks: The days of each column of breaks.
        has_responses: Whether the rows are the responses to a form.
        advice: The options that would import the hours or the time zones that are left out.
        repeat_error: The error, if any, that stops the import as soon as a person has a second row with hours.
    """

    columns: list[Column]
    person: Person
    fields: dict[str, Column]
    week: WeekLayout | None
    breaks: dict[Column, str]
    choices: ColumnChoices
    has_responses: bool
    advice: str = ""
    repeat_error: str = ""

    @property
    def used(self) -> dict[str, list[Column]]:
        used = {"email": self.person.emails, "name": self.person.name.columns}
        used |= {kind: [column] for kind, column in self.fields.items()}
        used |= {"break": list(self.breaks)} if self.breaks else {}
        return used | ({"availability": self.week.columns} if self.week else {})


def select_layout(table: Table, choices: ColumnChoices) -> Layout:
    """Select the columns to import. If they are missing or in doubt, raise a FileFormatError with the candidates."""
    if len(table.first_rows) == SAMPLE_ROWS:  # new users may follow, even if all of these are known
        choices = replace(choices, get_kept_timezones=None)
    # The cells of a row that is wider than the header may be in the wrong columns.
    rows = [row for row in table.first_rows if row.width <= table.header.width] or table.first_rows
    sample = [row.cells + [""] * len(table.header.cells) for row in rows]
    columns = [Column(index, text, sample) for index, text in enumerate(table.header.cells)]
    emails, names = find_email_columns(columns), find_names(columns)
    if not choices.email and week_columns.lists_absences(columns, emails, f"{choices.sheet} {table.header.title}"):
        raise FileFormatError(advice.ABSENCES)
    if not emails and any(row.has_email and parse_header(row.cells[0]).kind == "email" for row in rows):
        raise FileFormatError(f"This table has a column for each person. Transpose it. {advice.LAYOUT}")
    try:
        person = _select_person(columns, emails, names, choices)
    except FileFormatError as exc:
        zones = [] if choices.timezone else find_timezone_columns(columns, emails, choices)[1]
        options = advice.format_options(columns, emails, week_columns.WeekFinder(columns), zones, choices)
        options += [advice.TIMEZONE] if options or choices.availability else []
        raise FileFormatError("\n".join([str(exc), *advice.format_people(columns, emails, names), *options])) from None
    if choices.replacements:  # an empty cell stays, or every empty column would seem to be filled
        sample = [[cell and choices.replacements.get(cell, cell) for cell in row] for row in sample]
        own = [*person.emails, *person.name.columns]
        columns = [each if each in own else Column(each.index, each.header.text, sample) for each in columns]
    return _build_layout(columns, person, table.header.title, choices)


def _build_layout(columns: list[Column], person: Person, title: str, choices: ColumnChoices) -> Layout:
    """Raise FileFormatError if hours would be stored in doubt. It names all options, so that one more run is enough."""
    plain = [column for column in reversed(columns) if column.header.role == Role.PLAIN]  # not about someone else
    fields = {column.header.kind: column for column in plain if column.header.kind not in _KINDS_WITH_OWN_RULES}
    breaks = [_get_column(columns, choice) for choice in choices.breaks]
    own = [*person.emails, *person.name.columns]
    others = [column for column in columns if column not in (*own, *fields.values(), *breaks)]
    # In a Google Groups export, the time zone belongs to the join time, not to the member.
    candidates = [] if choices.timezone or find_by_header(columns, "Join hour") else others
    timezone, zones = find_timezone_columns(candidates, person.emails, choices)
    is_named = choices.timezone.lower() not in ("", advice.NO_COLUMN)
    timezone = _get_column(columns, choices.timezone) if is_named else timezone
    fields = ({"timezone": timezone} if timezone else {}) | fields
    others = [column for column in others if column is not timezone and (column.words or column.values)]
    if advice.NO_COLUMN in map(str.lower, choices.availability):
        return Layout(columns, person, fields, None, {}, choices, week_columns.has_responses(columns, None))

    finder = week_columns.WeekFinder(others)
    chosen = [_get_column(columns, choice) for choice in choices.availability]
    if set(chosen) & set(breaks):
        raise FileFormatError("Name a column in --availability-column or in --break-column, but not both.")
    week = finder.choose(chosen) if chosen else next(iter(finder.listed), None)
    if chosen and not week:
        options = advice.format_options(columns, own, finder, zones, replace(choices, availability=()))
        raise FileFormatError("\n".join(["These columns fit hours on different days.", *options]))
    if week and set(week.columns) <= set(finder.day_columns) and not week.has_any_hours:
        raise FileFormatError(f"These columns have days, but no times. {advice.LAYOUT}")
    break_days = {column: finder.get_break_days(column, week) for column in breaks}
    layout = Layout(columns, person, fields, week, break_days, choices, week_columns.has_responses(columns, week))
    options = advice.format_options(columns, own, finder, zones, choices)
    offered_week, offered_zone = week or next(iter(finder.layouts), None), timezone or next(iter(zones), None)
    has_zones = choices.default_timezone or (timezone and all(timezone.cells))
    ask_timezone = [advice.TIMEZONE] if offered_week and not has_zones else []
    remedies = advice.format_replacements(offered_week, offered_zone, own, choices)
    remedies += advice.format_breaks(columns, *finder.find_breaks(offered_week)) + ask_timezone if offered_week else []
    if not week:
        # A column that is empty in the sample may have hours further down.
        if not options and (empty := [each for each in others if week_columns.is_free_time(each) and not each.values]):
            return layout._replace(week=WeekLayout({"": [(empty[0],)]}))
        return layout._replace(advice=advice.format_no_hours(others, finder, options + remedies))
    if (lost := finder.find_lost_day(week)) and not (lost.words and chosen[1:] and set(chosen) == set(week.columns)):
        message = advice.LOST_DAY.format(number=lost.index + 1, header=lost.header.text)
        raise FileFormatError("\n".join([message, *ask_timezone]))

    others = [column for column in others if column not in week.columns]
    # The same days under the same headers may be those of two alternating weeks.
    others += [each for each in week.columns if len(each.words) > 1 and find_by_header(columns, each.words)[0] != each]
    options += remedies
    message = "\n".join(advice.format_doubts(week, others, title) + options) if (others or title) and not chosen else ""
    is_free_time = week.is_one_cell and week_columns.is_free_time(week.columns[0]) and len(finder.all_layouts) == 1
    if zones or (message and (not is_free_time or advice.has_open_shifts(week, own))):
        raise FileFormatError(message or "\n".join(options))
    return layout._replace(advice="\n".join(remedies), repeat_error="" if layout.has_responses else message)


def _select_person(columns: list[Column], emails: list[Column], names: list[Name], choices: ColumnChoices) -> Person:
    if choices.email:
        emails = [_get_column(columns, choices.email)]
    if not emails:
        raise FileFormatError("No column for the email was found.")
    if choices.names:
        chosen = [_get_column(columns, choice) for choice in choices.names]
        names = [Name({"name_part": chosen}, chosen[0].header.qualifiers)]
    if not choices.email and not (choices.names and len(emails) == 1):
        return select_person(columns, emails, names)
    labeled = [name for name in names if name.is_labeled]
    plain_names = (name for name in labeled if name.role == Role.PLAIN or len(labeled) == 1)
    if owner := find_owner(emails[0], emails, names) or next(plain_names, None):
        return Person(owner, emails)
    raise FileFormatError("No column for the name was found.")


def _get_column(columns: list[Column], choice: str) -> Column:
    """Return the column that a command-line option names, by its header or by its number. Numbers start at 1."""
    numbered = [column for column in columns if str(column.index + 1) == choice.lstrip("0")]
    matches = find_by_header(columns, choice) or numbered
    if len(matches) > 1:
        raise FileFormatError(f"Several columns have the header {choice!r}. Use the column's number.")
    if not matches:
        raise FileFormatError(f"There is no column {choice!r}. If the file has several sections, each one needs it.")
    return matches[0]
