"""Import users from a file."""

import os
import signal
import stat
import sys
from bisect import bisect
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import asdict
from io import BufferedReader
from pathlib import Path
from typing import Any, cast, get_args

from django.core.management.base import CommandError, CommandParser
from django.utils import timezone
from rest_framework.exceptions import APIException
from rich.progress import Progress

from common.domain.timezones import DEFAULT_TIMEZONE
from common.management.base import ServiceCommand, format_errors
from user_service.contrib.bulk import services
from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.hours import WEEK_EXAMPLE, format_bitmask
from user_service.contrib.bulk.matching import People
from user_service.contrib.bulk.models import Change, ColumnChoices, ColumnSelection, DryRunState, ImportFile, ImportRow
from user_service.contrib.bulk.readers.encoding import ENCODING_REMEDY, decode_file
from user_service.contrib.bulk.readers.files import read_file
from user_service.contrib.bulk.readers.timezones import parse_timezone
from user_service.contrib.bulk.readers.workbook import is_workbook, read_workbook
from user_service.contrib.calendars.exceptions import TooManyCalendars
from user_service.services.sharing import bind_to_current_users, edit_all_sharing_lists
from user_service.store.users import UpsertOutcome

STDIN = "-"
OUTCOMES = (*get_args(UpsertOutcome), "bad")
USERS_SHOWN = 3
MISSING_TIMEZONE_ERROR = {
    "field": "timezone",
    "message": "A new user with hours needs a time zone. Fill in the cell, or pass --timezone.",
    "code": "required",
}
HELP = f"""\
Import the users in FILE (- is standard input): an .xlsx workbook, CSV, vCard or JSON.

A table needs a header with an email column and a name column. A time zone and hours are optional. The hours can be in
one column ("{WEEK_EXAMPLE}"), in a column for each day, or in a row for each shift (Day, From, To).
Standard error lists the columns used, the first users, and changed names and weeks. Check them with --dry-run.
Exports from Google, Microsoft 365, Slack, Zoom, Moodle and phones work unchanged.

JSON has one object per user, as POST /users accepts it or as export_users writes it.

Importing a file again is safe: only values that differ are changed, and values that the file omits are kept.
An invalid row is reported with its line number and does not affect other users. The exit code is then 1.
"""


class Command(ServiceCommand):
    """Create or update users from a workbook, or a CSV, vCard or JSON file."""

    help = HELP

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("file", metavar="FILE")
        parser.add_argument("--dry-run", action="store_true", help="Print what would be done, without changing data.")
        parser.add_argument(
            "--encoding", metavar="NAME", help="The file's code page, such as windows-1252. Default: Unicode."
        )
        parser.add_argument("--sheet", metavar="NAME", default="", help="The sheet of a workbook to import.")
        parser.add_argument(
            "--timezone", metavar="NAME", default="", help="The time zone of new users whose row has none."
        )
        parser.add_argument(
            "--email-column", metavar="COLUMN", default="", help="The header or number of the email column."
        )
        parser.add_argument(
            "--name-column",
            metavar="COLUMN",
            action="append",
            default=[],
            help="The header or number of the name column. Repeat it for the parts of a name, in their order.",
        )
        parser.add_argument(
            "--timezone-column", metavar="COLUMN", default="", help="The header or number of that column, or none."
        )
        parser.add_argument(
            "--availability-column",
            metavar="COLUMN",
            default="",
            help="The header or number of the column with the hours, or none. If they span several, name any of them.",
        )

    def handle(self, *args: Any, **options: Any) -> None:
        self.as_json: bool = options["json"]
        self.dry_run: bool = options["dry_run"]
        self.counts: Counter[str] = Counter(dict.fromkeys(OUTCOMES, 0))
        self.changed_fields: Counter[str] = Counter()
        self.ignored_columns: list[str] = []
        self.skipped_contacts = 0
        self.removed_overrides = 0
        self.created_in_utc = 0
        self.renames: list[Change] = []
        self.week_changes: list[Change] = []
        self.table_starts: list[int] = []  # the header lines of the tables whose columns were shown
        try:
            self.timezone = options["timezone"] and parse_timezone(options["timezone"])
        except ValueError as exc:
            raise CommandError(f"--timezone: {exc}") from None
        try:
            with _open(options["file"]) as file, _read(file, options) as import_file, self.progress() as progress:
                has_unknown_sharing_emails = self._import_file(import_file, file, progress)
            if has_unknown_sharing_emails and not self.dry_run:
                # A sharing list can name users that later rows have created. Store their ids in the list now. Otherwise
                # it would also grant access to whoever gets one of these emails in the future.
                edit_all_sharing_lists(bind_to_current_users, self.track_pages)
        except FileFormatError as exc:
            raise CommandError(str(exc)) from None
        except UnicodeError as exc:
            self._print_summary()
            raise CommandError(_format_decoding_error(exc, options["encoding"])) from None
        except (APIException, KeyboardInterrupt):
            self._print_summary()  # of the rows that were imported until then
            raise
        self._print_summary()
        if self.counts["bad"]:
            raise CommandError(f"Bad lines: {self.counts['bad']}.")
        if not self.counts.total():
            self.warn("The file has no users.")

    def _import_file(self, import_file: ImportFile, file: BufferedReader, progress: Progress) -> bool:
        """Return whether a sharing list has an email that had no user when it was stored."""
        if import_file.sheet:
            self.warn(f"Sheet used: {import_file.sheet}.")
        rows = _track_position(import_file.rows, file, progress)
        rows = self._filter_valid_rows(rows) if import_file.is_exact else self._combine_rows(rows, progress)
        now = timezone.now()
        dry_run_state = DryRunState() if self.dry_run else None
        has_unknown_sharing_emails = False
        for batch in services.iter_batches(rows):
            with _defer_interrupts():
                result = services.import_batch(batch, now=now, timezone=self.timezone, dry_run_state=dry_run_state)
                self.counts.update(result.outcomes.values())
                self.changed_fields.update(result.changed_fields)
                self.renames += result.renames[: services.CHANGES_SHOWN - len(self.renames)]
                self.week_changes += result.week_changes[: services.CHANGES_SHOWN - len(self.week_changes)]
                self.removed_overrides += result.removed_overrides
                self.created_in_utc += result.created_in_utc
            has_unknown_sharing_emails |= result.has_unknown_sharing_emails
            for row in result.too_many_calendars:
                exc = TooManyCalendars()
                error = {"field": "calendars", "message": str(exc.detail), "code": exc.default_code}
                self._report_errors(row.line, [error])
            if dry_run_state and not import_file.is_exact:
                dry_run_state.users.clear()  # no user comes twice
        return has_unknown_sharing_emails

    def _combine_rows(self, rows: Iterator[ImportRow], progress: Progress) -> Iterator[ImportRow]:
        """Read all rows, and then yield one for each user. Print the columns and first users, so that mistakes show."""
        people = People()
        used_columns = None
        for row in people.collect(rows):
            if not row.columns:
                self._report(row)
            elif row.columns.used != used_columns:
                self._show_columns(row.columns, row.line, is_first=used_columns is None)
                used_columns = row.columns.used
                self.table_starts.append(row.line)
        shown: Counter[int] = Counter()
        for batch in services.iter_batches(self._filter_valid_rows(progress.track(people, description="Users"))):
            rejected = set() if self.timezone else services.find_new_users_without_timezone(batch)
            for row in batch:
                if row.email in rejected:
                    self._report_errors(row.line, [MISSING_TIMEZONE_ERROR])
                    continue
                table = bisect(self.table_starts, row.line)
                if shown[table] < USERS_SHOWN:
                    shown[table] += 1
                    self._show_user(row)
                yield row

    def _show_user(self, row: ImportRow) -> None:
        name = row.values.get("name", "(no name)")
        zone = row.values.get("timezone", f"{self.timezone or DEFAULT_TIMEZONE} if new")
        week = format_bitmask(row.values["week"]) if "week" in row.values else "no hours"
        self.warn(f"Read from line {row.line}: {name} <{row.email}>, {zone}, {week}")

    def _show_columns(self, columns: ColumnSelection, line: int, *, is_first: bool) -> None:
        used = "; ".join(f"{field}: {', '.join(headers)}" for field, headers in columns.used.items())
        if is_first:
            self.ignored_columns = columns.ignored
            self.warn(f"Columns used: {used}.")
        else:
            self.warn(f"Columns used from line {line}: {used}.")
        if columns.ignored and not self.as_json:
            self.warn(f"Columns left out: {', '.join(columns.ignored)}.")

    def _filter_valid_rows(self, rows: Iterable[ImportRow]) -> Iterator[ImportRow]:
        for row in rows:
            self._report(row)
            if row.values:
                yield row

    def _report(self, row: ImportRow) -> None:
        """Print the warnings and errors of a row, or count it as skipped."""
        for warning in row.warnings:
            self.warn(f"line {row.line}: warning: {warning}")
        if row.errors:
            self._report_errors(row.line, row.errors)
        elif not row.values and not row.warnings:
            self.skipped_contacts += 1

    def _report_errors(self, line: int, errors: list[dict[str, str]]) -> None:
        self.counts["bad"] += 1
        if self.as_json:
            self.write_json({"line": line, "errors": errors})
        else:
            self.warn(f"line {line}: {'; '.join(format_errors(errors))}")

    def _print_summary(self) -> None:
        if not self.dry_run and (self.counts["created"] or self.counts["updated"]):
            self.log_change(f"created {self.counts['created']}, updated {self.counts['updated']}")
        if self.created_in_utc:
            self.warn(
                f"New users with hours who are in UTC, because the file gives no time zone: {self.created_in_utc}. "
                "To change that, import them with a column Time zone."
            )
        if self.as_json:
            self.write_json(self._build_json_summary())
            return
        if self.skipped_contacts:
            self.warn(f"Contacts left out because they have no email: {self.skipped_contacts}.")
        counts = ", ".join(f"{outcome} {self.counts[outcome]}" for outcome in OUTCOMES)
        self.write(f"Would be {counts}" if self.dry_run else counts)
        if self.changed_fields:
            changes = ", ".join(f"{name} ({count})" for name, count in sorted(self.changed_fields.items()))
            self.warn(f"Changes to known users: {changes}.")
        self._print_changes()

    def _print_changes(self) -> None:
        for rename in self.renames:
            self.warn(f"{'Would rename' if self.dry_run else 'Renamed'} {rename.email}: {rename.old} → {rename.new}")
        if unlisted := self.changed_fields["name"] - len(self.renames):
            self.warn(f"Further renames: {unlisted}.")
        for change in self.week_changes:
            verb = "Would change" if self.dry_run else "Changed"
            self.warn(f"{verb} the week of {change.email}: {change.old} → {change.new}")
        if unlisted := self.changed_fields["week"] - len(self.week_changes):
            self.warn(f"Further changed weeks: {unlisted}.")
        if self.removed_overrides:
            removed = "Overrides that would be removed" if self.dry_run else "Overrides removed"
            self.warn(f"{removed}: {self.removed_overrides}. A user's `overrides` in a file replace all stored ones.")

    def _build_json_summary(self) -> dict[str, Any]:
        summary: dict[str, Any] = {**self.counts, "dry_run": self.dry_run}
        if self.ignored_columns:
            summary["left_out"] = self.ignored_columns
        if self.skipped_contacts:
            summary["without_email"] = self.skipped_contacts
        if self.changed_fields:
            summary["changes"] = self.changed_fields
        if self.renames:
            summary["renames"] = list(map(asdict, self.renames))
        if self.week_changes:
            summary["week_changes"] = list(map(asdict, self.week_changes))
        if self.removed_overrides:
            summary["removed_overrides"] = self.removed_overrides
        return summary


@contextmanager
def _read(file: BufferedReader, options: dict[str, Any]) -> Iterator[ImportFile]:
    choices = ColumnChoices(
        email=options["email_column"],
        names=tuple(filter(None, options["name_column"])),
        timezone=options["timezone_column"],
        availability=options["availability_column"],
    )
    if is_workbook(file):
        yield read_workbook(file, choices, options["sheet"])
    elif options["sheet"]:
        raise FileFormatError("Only workbooks have sheets. Omit --sheet.")
    else:
        with decode_file(file, options["encoding"]) as text_file:
            yield read_file(text_file, None if choices == ColumnChoices() else choices)


def _track_position(rows: Iterator[ImportRow], file: BufferedReader, progress: Progress) -> Iterator[ImportRow]:
    """Pass on all rows, and show how much of the file has been read."""
    status = os.fstat(file.fileno())
    size = status.st_size if stat.S_ISREG(status.st_mode) else None  # unknown for a pipe
    task = progress.add_task("File", total=size)
    for count, row in enumerate(rows):
        if size and not count % services.BATCH_SIZE:
            progress.update(task, completed=os.lseek(file.fileno(), 0, os.SEEK_CUR))
        yield row
    progress.update(task, completed=size)


def _format_decoding_error(exc: UnicodeError, encoding: str | None) -> str:
    if isinstance(exc, UnicodeDecodeError) and not encoding:
        return f"The file is damaged: {exc.reason} ({exc.encoding}). Save it again."
    return f"The file is not {encoding}. {ENCODING_REMEDY}"


@contextmanager
def _defer_interrupts() -> Iterator[None]:
    """Delay Ctrl-C until a batch is stored, so that the summary is correct."""
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT})
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)


def _open(name: str) -> BufferedReader:
    if name == STDIN:
        return cast("BufferedReader", sys.stdin.buffer)
    try:
        return Path(name).open("rb")
    except OSError as exc:
        raise CommandError(f"Cannot read {name}: {exc.strerror}.") from None
