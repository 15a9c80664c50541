"""The rows of import and export files, and the results of an import."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from user_service.contrib.calendars.models import PushedCalendar
from user_service.models import User

# A user's calendars by name. None stands for a synced or uploaded calendar, whose content an import cannot compare.
CalendarsByName = dict[str, PushedCalendar | None]


@dataclass(frozen=True, slots=True)
class ColumnSelection:
    """The headers of a CSV table: those that are `used`, by field, and those that are `ignored`."""

    used: dict[str, list[str]]
    ignored: list[str]


@dataclass(frozen=True, slots=True)
class ImportRow:
    """One user in a file: either the validated `values` or the validation `errors`.

    A row that is skipped has neither: a CSV header, a row with only a warning, or a contact without an email.

    Attributes:
        line: The number of the row's first line.
        other_emails: Further addresses of the same person, best first.
        warnings: Messages that do not count as errors.
        columns: Only for a CSV header: how the rows below it are read.
    """

    line: int
    values: dict[str, Any] = field(default_factory=dict)
    errors: list[dict[str, str]] = field(default_factory=list)
    other_emails: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    columns: ColumnSelection | None = None

    @property
    def email(self) -> str:
        return str(self.values["email"])

    @property
    def emails(self) -> list[str]:
        return [self.email, *self.other_emails]

    @property
    def calendars(self) -> dict[str, PushedCalendar]:
        return dict(self.values.get("calendars", {}))


@dataclass(frozen=True, slots=True)
class ImportFile:
    """A file that is being imported. `rows` reads it lazily.

    JSON `is_exact`: it names each field and each user's email, so nothing is detected, and a later row may update the
    user of an earlier one.
    """

    rows: Iterator[ImportRow]
    is_exact: bool = False


@dataclass(frozen=True, slots=True)
class ColumnChoices:
    """The CSV columns that the user has chosen, each by its header or its number. What is empty is detected."""

    email: str = ""
    names: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Rename:
    """An existing user whose name an import changes."""

    email: str
    old: str
    new: str


@dataclass(slots=True)
class ImportResult:
    """The result of importing a batch of rows.

    Attributes:
        outcomes: "created", "updated" or "unchanged", by email.
        too_many_calendars: The rows that were not imported because they exceed a user's limit of calendars.
        changed_fields: For each field, the number of existing users in which it changed.
        renames: The existing users whose name changed.
        has_unknown_sharing_emails: Whether a sharing list has an email that had no user before this batch.
        removed_overrides: The number of stored overrides that were removed because a row's `overrides` omits them.
    """

    outcomes: dict[str, str] = field(default_factory=dict)
    too_many_calendars: list[ImportRow] = field(default_factory=list)
    changed_fields: Counter[str] = field(default_factory=Counter)
    renames: list[Rename] = field(default_factory=list)
    has_unknown_sharing_emails: bool = False
    removed_overrides: int = 0


@dataclass(slots=True)
class DryRunState:
    """What the earlier batches of a dry run would have stored, by email."""

    users: dict[str, User] = field(default_factory=dict)
    calendars: dict[str, CalendarsByName] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class UserExport:
    """A user and their pushed calendars. Other calendars are not exported, because they contain credentials."""

    user: User
    calendars: dict[str, PushedCalendar]
