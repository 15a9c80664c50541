"""Import users from a file."""

import gc
import os
import signal
import sys
from bisect import bisect
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import asdict
from functools import partial
from io import BufferedReader, RawIOBase
from pathlib import Path
from typing import Any, cast, get_args

from django.core.management.base import CommandError, CommandParser
from django.utils import timezone
from rest_framework.exceptions import APIException
from rich.progress import Progress

from common.domain.timezones import DEFAULT_TIMEZONE
from common.exceptions import ServiceUnavailable
from common.management.base import ServiceCommand, format_errors
from user_service.contrib.bulk import models, services
from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.hours import WEEK_EXAMPLE, format_bitmask
from user_service.contrib.bulk.matching import People
from user_service.contrib.bulk.models import ColumnChoices, ColumnSelection, ImportFile, ImportRow
from user_service.contrib.bulk.readers.encoding import ENCODING_REMEDY, decode_file
from user_service.contrib.bulk.readers.files import read_file
from user_service.contrib.bulk.readers.tables.advice import TIMEZONE
from user_service.contrib.bulk.readers.tables.timezones import parse_timezone
from user_service.contrib.bulk.readers.tables.workbook import is_workbook, read_workbook
from user_service.contrib.calendars.exceptions import TooManyCalendars
from user_service.services.sharing import bind_to_current_users, edit_all_sharing_lists
from user_service.services.timezones import validate_default_timezone
from user_service.store.users import UpsertOutcome

STDIN = "-"
OUTCOMES = (*get_args(UpsertOutcome), "bad")
USERS_SHOWN = 3
NO_TIMEZONE = "A new user with hours needs a time zone. Fill in the cell, or pass --timezone."
NEW_IN_UTC = "New users with hours who are in UTC, because the file gives no time zone"
KNOWN_IN_UTC = "Known users with hours who keep UTC, because --timezone is only for new users"
HELP = f"""\
Import the users in FILE (- is standard input): an .xlsx workbook, CSV, vCard or JSON.

A table needs a header with an email column and a name column. A time zone and hours, such as
"{WEEK_EXAMPLE}", are optional. In doubt, the command names the options to pass.
Importing a file again is safe: only values that differ are changed, and values that the file omits are kept.
"""


class Command(ServiceCommand):
    """Create or update users from a workbook, or a CSV, vCard or JSON file."""

    help = HELP

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("file", metavar="FILE")
        parser.add_argument("--dry-run", action="store_true", help="Print what would be done, without changing data.")
        add_name = partial(parser.add_argument, metavar="NAME", default="")
        add_name("--encoding", help="The file's code page, such as windows-1252. Default: Unicode.")
        add_name("--sheet", help="The sheet of a workbook to import.")
        add_name("--timezone", help="The time zone of new users whose row has none.")
        add_column = partial(parser.add_argument, metavar="COLUMN", default="")
        add_columns = partial(add_column, action="append", default=[])
        add_column("--email-column", help="The header or number of the email column.")
        add_columns("--name-column", help="Likewise for the name. Repeat it for the parts of a name, in their order.")
        add_column("--timezone-column", help="Likewise for the time zone, or none.")
        add_columns("--availability-column", help="Likewise for free time, or none. Repeat it for days, start and end.")
        add_columns("--break-column", help="Likewise for a daily break, such as 12-13. Repeat it for each break.")
        add_pairs = partial(parser.add_argument, action="append", default=[], nargs=2, metavar=("CELL", "MEANING"))
        add_pairs("--replace", help="Say what a whole cell of hours or of a time zone means. It can be repeated.")
        parser.add_argument("--fill-down", action="store_true", help="Give hours without a person to the one above.")
        parser.add_argument("--24-hour", action="store_true", help="Read a workbook's time cell of 1:00 as 01:00.")

    def handle(self, *args: Any, **options: Any) -> None:
        gc.set_threshold(50_000)  # rows leave no cycles, and searching all users for some takes a tenth of the time
        self.as_json: bool = options["json"]
        self.dry_run: bool = options["dry_run"]
        self.counts: Counter[str] = Counter(dict.fromkeys(OUTCOMES, 0))
        self.result = models.ImportResult(self.counts)
        self.first_columns = ColumnSelection({}, [], "")
        self.skipped_contacts = 0
        self.table_starts: list[int] = []  # the header lines of the tables whose columns were shown
        try:
            self.timezone = options["timezone"] and parse_timezone(options["timezone"])
        except ValueError as exc:
            raise CommandError(f"--timezone: {exc}") from None
        try:
            with _open(options["file"]) as file, self.progress() as bar, _read(file, options, bar) as import_file:
                self._import_file(import_file, bar)
            if self.result.has_unknown_sharing_emails and not self.dry_run:
                # A sharing list can name users that later rows have created. Store their ids in the list now. Otherwise
                # it would also grant access to whoever gets one of these emails in the future.
                edit_all_sharing_lists(bind_to_current_users, self.track_pages)
        except FileFormatError as exc:
            raise CommandError(str(exc)) from None
        except UnicodeError:
            self._print_summary()
            raise CommandError(f"The file is not {options['encoding'] or 'Unicode'}. {ENCODING_REMEDY}") from None
        except (APIException, KeyboardInterrupt) as exc:
            # If Redis fails, it may have stored a part of the last batch, which the counts lack.
            self._print_summary(is_interrupted=isinstance(exc, ServiceUnavailable) and not self.dry_run)
            raise
        self._print_summary()
        if self.counts["bad"]:
            raise CommandError(f"Bad lines: {self.counts['bad']}.")

    def _import_file(self, import_file: ImportFile, progress: Progress) -> None:
        for notice in import_file.notices:
            self.warn(notice)
        rows = import_file.rows
        rows = self._filter_valid_rows(rows) if import_file.is_exact else self._combine_rows(rows, progress)
        now = timezone.now()
        state = models.DryRunState() if self.dry_run else None
        for batch in services.iter_batches(rows):
            if import_file.is_exact and not self.timezone:  # JSON is streamed, so earlier batches stay
                validate_default_timezone(row.email for row in batch if row.has_hours_without_timezone)
            with _defer_interrupts():
                bad = services.import_batch(batch, self.result, now=now, timezone=self.timezone, dry_run_state=state)
            for row in bad:
                exc = TooManyCalendars()
                self._report_errors(row.line, [{"field": "calendars", "message": str(exc), "code": exc.default_code}])
            if state and not import_file.is_exact:
                state.users.clear()  # no user comes twice

    def _combine_rows(self, rows: Iterator[ImportRow], progress: Progress) -> Iterator[ImportRow]:
        """Read all rows, and then yield one for each user. Print the columns and first users, so that mistakes show."""
        people = People()
        used_columns = None
        for row in people.collect(rows):
            if not row.columns:
                self._report(row)
            elif row.columns.used != used_columns:
                self._show_columns(row.columns, row.line)
                used_columns = row.columns.used
                self.table_starts.append(row.line)
        validate_default_timezone(() if self.timezone else people.find_without_timezone())
        shown: Counter[int] = Counter()
        for batch in services.iter_batches(self._filter_valid_rows(progress.track(people, description="Users"))):
            unzoned = [row.email for row in batch if row.needs_timezone and row.has_hours_without_timezone]
            rejected = set() if self.timezone else set(unzoned).difference(services.get_kept_timezones(unzoned))
            for row in batch:
                if row.email in rejected:
                    self._report_errors(row.line, [{"field": "timezone", "message": NO_TIMEZONE, "code": "required"}])
                    continue
                if shown[table := bisect(self.table_starts, row.line)] < USERS_SHOWN:
                    shown[table] += 1
                    self._show_user(row)
                yield row

    def _show_user(self, row: ImportRow) -> None:
        name = row.values.get("name", "(no name)")
        kept = services.get_kept_timezones([row.email]).get(row.email)
        zone = row.values.get("timezone") or kept or self.timezone or DEFAULT_TIMEZONE
        week = format_bitmask(row.values["week"]) if "week" in row.values else "no hours"
        self.warn(f"Read from line {row.line}: {name} <{row.email}>, {zone}, {week}")

    def _show_columns(self, columns: ColumnSelection, line: int) -> None:
        used = "; ".join(f"{field}: {', '.join(headers)}" for field, headers in columns.used.items())
        self.warn(f"Columns used from line {line}: {used}." if self.table_starts else f"Columns used: {used}.")
        self.first_columns = self.first_columns if self.table_starts else columns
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

    def _print_summary(self, *, is_interrupted: bool = False) -> None:
        if not self.dry_run and (self.counts["created"] or self.counts["updated"] or is_interrupted):
            outcome = f"created {self.counts['created']}, updated {self.counts['updated']}"
            self.log_change(f"{outcome}, interrupted" if is_interrupted else outcome)
        if self.counts["bad"] or self.first_columns.advice != TIMEZONE:  # otherwise, no second run is needed
            for line in self.first_columns.advice.splitlines():
                self.warn(line)
        if count := self.result.left_in_utc:
            who = KNOWN_IN_UTC if self.timezone else NEW_IN_UTC
            self.warn(f"{who}: {count}. To change that, import them with a column Time zone.")
        if self.as_json:
            self.write_json(self._build_json_summary(is_interrupted))
            return
        if self.skipped_contacts:
            self.warn(f"Contacts left out because they have no email: {self.skipped_contacts}.")
        counts = ", ".join(f"{outcome} {self.counts[outcome]}" for outcome in OUTCOMES)
        prefix = "Interrupted, and safe to repeat. At least: " if is_interrupted else ""
        self.write(f"Would be {counts}" if self.dry_run else f"{prefix}{counts}")
        self._print_changes()

    def _print_changes(self) -> None:
        if changes := ", ".join(f"{name} ({count})" for name, count in sorted(self.result.changed_fields.items())):
            self.warn(f"Changes to known users: {changes}.")
        for rename in self.result.renames:
            self.warn(f"{'Would rename' if self.dry_run else 'Renamed'} {rename.email}: {rename.old} → {rename.new}")
        for change in self.result.week_changes:
            verb = "Would change" if self.dry_run else "Changed"
            self.warn(f"{verb} the week of {change.email}: {change.old} → {change.new}")
        if count := self.result.removed_overrides:
            removed = "Overrides that would be removed" if self.dry_run else "Overrides removed"
            self.warn(f"{removed}: {count}. A user's `overrides` in a file replace all stored ones.")

    def _build_json_summary(self, is_interrupted: bool) -> dict[str, Any]:
        details = {
            "interrupted": is_interrupted,
            "left_out": self.first_columns.ignored,
            "without_email": self.skipped_contacts,
            "changes": self.result.changed_fields,
            "renames": list(map(asdict, self.result.renames)),
            "week_changes": list(map(asdict, self.result.week_changes)),
            "removed_overrides": self.result.removed_overrides,
        }
        return {**self.counts, "dry_run": self.dry_run, **{name: value for name, value in details.items() if value}}


@contextmanager
def _read(file: BufferedReader, options: dict[str, Any], progress: Progress) -> Iterator[ImportFile]:
    choices = ColumnChoices(
        email=options["email_column"],
        names=tuple(filter(None, options["name_column"])),
        timezone=options["timezone_column"],
        availability=tuple(filter(None, options["availability_column"])),
        breaks=tuple(filter(None, options["break_column"])),
        fill_down=options["fill_down"],
        sheet=options["sheet"],
        is_24_hour=options["24_hour"],
        replacements=dict(options["replace"]),
        default_timezone=options["timezone"] and parse_timezone(options["timezone"]),
        get_kept_timezones=services.get_kept_timezones,
    )
    if size := file.seekable() and os.fstat(file.fileno()).st_size:  # unknown for a pipe
        file = BufferedReader(cast("RawIOBase", progress.wrap_file(file, size, description="File")))
    if is_workbook(file):
        yield read_workbook(file, choices)
    elif choices.sheet or choices.is_24_hour:
        raise FileFormatError("Only workbooks have sheets and time cells. Omit --sheet and --24-hour.")
    else:
        with decode_file(file, options["encoding"]) as text_file:
            yield read_file(text_file, choices)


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
