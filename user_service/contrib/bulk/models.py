"""The rows of import and export files, and the results of an import."""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from common.domain import week
from user_service.contrib.calendars.models import PushedCalendar
from user_service.models import User

# A user's calendars by name. None stands for a synced or uploaded calendar, whose content an import cannot compare.
CalendarsByName = dict[str, PushedCalendar | None]


class Shift(NamedTuple):
    """An interval of a weekday in quarters, as in `week.DayInterval`. A day off lasts all day, and `is_off`."""

    day: int
    start: int
    end: int
    is_off: bool = False
    next_day_end: int = 0  # of a night, which does not contradict a day off after it

    def overlaps(self, other: Shift) -> bool:
        """Compare only the times, and not the days."""
        return self.start < other.end and other.start < self.end

    def contradicts(self, other: Shift) -> bool:
        return self != other and self.day == other.day and self.overlaps(other)

    def __str__(self) -> str:
        times = "off" if self.is_off else f"{week.format_time(self.start)}-{week.format_time(self.end)}"
        return f"{week.DAYS[self.day][:3].title()} {times}"


# Unlike a bitmask, this tells a day off from a day that other rows may fill, and a repeated shift from an overlap.
Hours = tuple[Shift, ...]


@dataclass(frozen=True, slots=True)
class ColumnSelection:
    """The headers of a CSV table: those that are `used`, by field, and those that are `ignored`, with any `advice`."""

    used: dict[str, list[str]]
    ignored: list[str]
    advice: str


@dataclass(slots=True)
class ImportRow:
    """One user in a file: either the validated `values` or the validation `errors`.

    A row that is skipped has neither: a CSV header, a row with only a warning, or a contact without an email.

    Attributes:
        line: The number of the row's first line.
        other_emails: Further addresses of the same person, best first.
        warnings: Messages that do not count as errors.
        columns: Only for a CSV header: how the rows below it are read.
        hours: The week in a row of a table, or a part of it. `values` has a week once the rows are combined.
        is_correction: Whether the row replaces what earlier rows of the person say, as a response to a form does.
        needs_timezone: Whether its table has a column of time zones, so that an empty cell does not mean UTC.
        incomplete_emails: Only for a bad row: the people whose week would lack its hours.
    """

    line: int
    values: dict[str, Any] = field(default_factory=dict)
    errors: list[dict[str, str]] = field(default_factory=list)
    other_emails: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    columns: ColumnSelection | None = None
    hours: Hours = ()
    is_correction: bool = False
    needs_timezone: bool = False
    incomplete_emails: tuple[str, ...] = ()

    @property
    def email(self) -> str:
        return str(self.values["email"])

    @property
    def emails(self) -> list[str]:
        return [self.email, *self.other_emails]

    @property
    def has_hours_without_timezone(self) -> bool:
        return bool(self.values.get("week")) and "timezone" not in self.values

    @property
    def calendars(self) -> dict[str, PushedCalendar]:
        return dict(self.values.get("calendars", {}))


@dataclass(frozen=True, slots=True)
class ImportFile:
    """A file that is being imported. `rows` reads it lazily.

    JSON `is_exact`: it names each field and each user's email, so nothing is detected, and a later row may update the
    user of an earlier one. `notices` say how it is read.
    """

    rows: Iterator[ImportRow]
    is_exact: bool = False
    notices: Sequence[str] = ()


@dataclass(frozen=True, slots=True)
class ColumnChoices:
    """The options for a table. Each column is chosen by its header or its number. What is empty is detected."""

    email: str = ""
    names: tuple[str, ...] = ()
    timezone: str = ""
    availability: tuple[str, ...] = ()
    breaks: tuple[str, ...] = ()
    fill_down: bool = False
    sheet: str = ""
    is_24_hour: bool = False
    replacements: dict[str, str] = field(default_factory=dict)
    default_timezone: str = field(default="", compare=False)  # unlike the others, it applies to every format
    get_kept_timezones: Callable[[list[str]], dict[str, str]] | None = field(default=None, compare=False)


@dataclass(frozen=True, slots=True)
class Change:
    """A field of an existing user that an import changes, with both values as text."""

    email: str
    old: str
    new: str


@dataclass(slots=True)
class ImportResult:
    """The result of an import, to which each batch of rows adds.

    Attributes:
        changed_fields: For each field, the number of existing users in which it changed.
        left_in_utc: The number of users who get hours in UTC: new ones without --timezone, or known ones despite it.
        has_unknown_sharing_emails: Whether a sharing list has an email that had no user before its batch.
        removed_overrides: The number of stored overrides that were removed because a row's `overrides` omits them.
    """

    counts: Counter[str] = field(default_factory=Counter)
    changed_fields: Counter[str] = field(default_factory=Counter)
    renames: list[Change] = field(default_factory=list)
    week_changes: list[Change] = field(default_factory=list)
    left_in_utc: int = 0
    has_unknown_sharing_emails: bool = False
    removed_overrides: int = 0


@dataclass(slots=True)
class DryRunState:
    """What the earlier batches of a dry run would have stored, by email."""

    users: dict[str, User] = field(default_factory=dict)
    calendars: dict[str, CalendarsByName] = field(default_factory=dict)
