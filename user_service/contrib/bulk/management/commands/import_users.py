"""Import users from a file."""

import os
import signal
import stat
import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict
from io import BufferedReader, TextIOWrapper
from pathlib import Path
from typing import Any, cast, get_args

from django.core.management.base import CommandError, CommandParser
from django.utils import timezone
from rest_framework.exceptions import APIException

from common.management.base import ServiceCommand, format_errors
from user_service.contrib.bulk import services
from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.matching import match_users
from user_service.contrib.bulk.models import ColumnChoices, ColumnSelection, DryRunState, ImportRow, Rename
from user_service.contrib.bulk.readers.csv import INTERVALS_EXAMPLE
from user_service.contrib.bulk.readers.encoding import decode_file
from user_service.contrib.bulk.readers.files import read_file
from user_service.contrib.bulk.replacements import warn_of_replacements
from user_service.contrib.calendars.exceptions import TooManyCalendars
from user_service.services.sharing import bind_to_current_users, edit_all_sharing_lists
from user_service.store.users import UpsertOutcome

STDIN = "-"
OUTCOMES = (*get_args(UpsertOutcome), "bad")
USERS_SHOWN = 3
RENAMES_SHOWN = 20
HELP = f"""\
Import the users in FILE (- is standard input): CSV, vCard or JSON, in UTF-8 or UTF-16.

A CSV file needs a header with an email column and a name column. `timezone` and `intervals`, such as
"{INTERVALS_EXAMPLE}", are optional. Standard error lists the columns used, the first users as they
are read, and renamed users. Check them with --dry-run.
Exports from Google, Microsoft 365, Slack, Zoom, Moodle and phones work unchanged.

JSON has one object per user, as POST /users accepts it or as export_users writes it.

Importing a file again is safe: only values that differ are changed, and values that the file omits are kept.
An invalid row is reported with its line number and does not affect other rows. The exit code is then 1.
"""


class Command(ServiceCommand):
    """Create or update users from a CSV, vCard or JSON file."""

    help = HELP

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("file", metavar="FILE")
        parser.add_argument("--dry-run", action="store_true", help="Print what would be done, without changing data.")
        parser.add_argument(
            "--encoding", metavar="NAME", help="The file's encoding, such as windows-1252. Default: UTF-8 or UTF-16."
        )
        parser.add_argument(
            "--email-column", metavar="COLUMN", default="", help="The header or number of the CSV email column."
        )
        parser.add_argument(
            "--name-column",
            metavar="COLUMN",
            action="append",
            default=[],
            help="The header or number of the CSV name column. Repeat it for the parts of a name, in their order.",
        )

    def handle(self, *args: Any, **options: Any) -> None:
        self.as_json: bool = options["json"]
        self.dry_run: bool = options["dry_run"]
        self.counts: Counter[str] = Counter(dict.fromkeys(OUTCOMES, 0))
        self.changed_fields: Counter[str] = Counter()
        self.ignored_columns: list[str] = []
        self.skipped_contacts = 0
        self.removed_overrides = 0
        self.renames: list[Rename] = []
        name_columns = tuple(filter(None, options["name_column"]))
        choices = None
        if options["email_column"] or name_columns:
            choices = ColumnChoices(email=options["email_column"], names=name_columns)
        try:
            with _open(options["file"]) as file, decode_file(file, options["encoding"]) as text_file:
                self._import_file(text_file, choices)
        except FileFormatError as exc:
            raise CommandError(str(exc)) from None
        except UnicodeDecodeError as exc:
            self._print_summary()
            raise CommandError(f"The file is damaged: {exc.reason} ({exc.encoding}). Save it again.") from None
        except (APIException, KeyboardInterrupt):
            self._print_summary()  # of the rows that were imported until then
            raise
        self._print_summary()
        if self.counts["bad"]:
            raise CommandError(f"Bad lines: {self.counts['bad']}.")
        if not self.counts.total():
            self.warn("The file has no users.")

    def _import_file(self, file: TextIOWrapper, choices: ColumnChoices | None) -> None:
        import_file = read_file(file, choices)
        rows = import_file.rows if import_file.is_exact else self._show_guesses(match_users(import_file.rows))
        rows = warn_of_replacements(rows, is_json=import_file.is_exact)
        now = timezone.now()
        dry_run_state = DryRunState() if self.dry_run else None
        file_status = os.fstat(file.fileno())
        file_size = file_status.st_size if stat.S_ISREG(file_status.st_mode) else None  # unknown for a pipe
        has_unknown_sharing_emails = False
        with self.progress() as progress:
            task = progress.add_task("Users", total=file_size)
            for batch in services.iter_batches(self._filter_valid_rows(rows)):
                with _defer_interrupts():
                    result = services.import_batch(batch, now=now, dry_run_state=dry_run_state)
                    self.counts.update(result.outcomes.values())
                    self.changed_fields.update(result.changed_fields)
                    self.renames += result.renames[: RENAMES_SHOWN - len(self.renames)]
                    self.removed_overrides += result.removed_overrides
                has_unknown_sharing_emails |= result.has_unknown_sharing_emails
                for row in result.too_many_calendars:
                    exc = TooManyCalendars()
                    error = {"field": "calendars", "message": str(exc.detail), "code": exc.default_code}
                    self._report_errors(row.line, [error])
                if file_size is not None:
                    progress.update(task, completed=os.lseek(file.fileno(), 0, os.SEEK_CUR))
        if has_unknown_sharing_emails and not self.dry_run:
            # A sharing list can name users that later rows have created. Store their ids in the list now. Otherwise it
            # would also grant access to whoever gets one of these emails in the future.
            edit_all_sharing_lists(bind_to_current_users, self.track_pages)

    def _show_guesses(self, rows: Iterator[ImportRow]) -> Iterator[ImportRow]:
        """Pass on all rows but headers. Print each choice of columns and its first users, so that a wrong one shows."""
        used_columns = None
        shown = 0
        for row in rows:
            if row.columns:
                if row.columns.used != used_columns:
                    self._show_columns(row.columns, row.line, is_first=used_columns is None)
                    used_columns, shown = row.columns.used, 0
                continue
            if row.values and shown < USERS_SHOWN:
                shown += 1
                self.warn(f"Read from line {row.line}: {row.values.get('name', '(no name)')} <{row.email}>")
            yield row

    def _show_columns(self, columns: ColumnSelection, line: int, *, is_first: bool) -> None:
        used = "; ".join(f"{field}: {', '.join(headers)}" for field, headers in columns.used.items())
        if is_first:
            self.ignored_columns = columns.ignored
            self.warn(f"Columns used: {used}.")
        else:
            self.warn(f"Columns used from line {line}: {used}.")
        if columns.ignored and not self.as_json:
            self.warn(f"Columns left out: {', '.join(columns.ignored)}.")

    def _filter_valid_rows(self, rows: Iterator[ImportRow]) -> Iterator[ImportRow]:
        """Yield the rows to import. Report or count the others."""
        for row in rows:
            for warning in row.warnings:
                self.warn(f"line {row.line}: warning: {warning}")
            if row.errors:
                self._report_errors(row.line, row.errors)
            elif row.values:
                yield row
            elif not row.warnings:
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
        for rename in self.renames:
            self.warn(f"{'Would rename' if self.dry_run else 'Renamed'} {rename.email}: {rename.old} → {rename.new}")
        if unlisted := self.changed_fields["name"] - len(self.renames):
            self.warn(f"Further renames: {unlisted}.")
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
        if self.removed_overrides:
            summary["removed_overrides"] = self.removed_overrides
        return summary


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
