"""Import users from a file."""

import os
import signal
import stat
import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from io import BufferedReader, TextIOWrapper
from pathlib import Path
from typing import Any, cast

from django.core.management.base import CommandError
from django.utils import timezone
from rest_framework.exceptions import APIException

from common.api.exceptions import format_error
from common.management.base import ServiceCommand
from user_service.contrib.bulk.readers import files
from user_service.contrib.bulk.readers.files import INTERVALS_EXAMPLE, FileError, Record
from user_service.contrib.bulk.services import Line, Preview, edit, upsert_lines

BATCH = 1000  # users, stored in one round trip
INTERVALS = 100  # of a calendar: storing them takes as long as a user
STDIN = "-"
OUTCOMES = ("created", "updated", "unchanged", "bad")
HELP = f"""\
Import the users in FILE (- is standard input): CSV, vCard or JSON, in UTF-8 or UTF-16.

CSV needs a header with a column for the email and one for the name. `timezone` and `intervals`, such as
"{INTERVALS_EXAMPLE}", are optional. Other columns are left out, and named in a warning.
Exports of Google, Microsoft 365, Slack, Zoom, Moodle and phones work as they are.

JSON has one object for each user, as POST /users accepts it, or as export_users writes it.

You can import a file again: users with the same values are unchanged, and values that the file does not have are kept.
Errors are reported with their line, and do not affect the other users. The exit code is 1 if there are any.
"""


class Command(ServiceCommand):
    """Read what `export_users` prints, and what people have."""

    help = HELP
    arguments = {
        "file": {"metavar": "FILE"},
        "--dry-run": {"action": "store_true", "help": "Change nothing, but print what would be done."},
        "--encoding": {"metavar": "NAME", "help": "Of the file, such as windows-1252. Default: Unicode."},
    }

    def work(self, options: dict[str, Any]) -> None:
        """Import the file. Print the numbers even if it cannot be finished."""
        self.options = options
        self.tally: Counter[str] = Counter(dict.fromkeys(OUTCOMES, 0))
        self.left_out: list[str] = []
        self.without_email = 0
        self.changes: Counter[str] = Counter()
        try:
            with _open(options["file"]) as file, files.decode_file(file, options["encoding"]) as text:
                self._import(text)
        except FileError as error:
            raise CommandError(str(error)) from None
        except UnicodeDecodeError as error:
            self._write_tally()
            raise CommandError(f"The file is damaged: {error.reason} ({error.encoding}). Save it again.") from None
        except (APIException, KeyboardInterrupt):
            self._write_tally()
            raise
        self._write_tally()
        if self.tally["bad"]:
            raise CommandError(f"Bad lines: {self.tally['bad']}.")
        if not self.tally.total():
            self.warn("The file has no users.")

    def _import(self, file: TextIOWrapper) -> None:
        preview = Preview() if self.options["dry_run"] else None
        records, self.left_out = files.read(file)
        if self.left_out and not self.options["json"]:
            self.warn(f"Columns left out: {', '.join(self.left_out)}.")
        status = os.fstat(file.fileno())
        size = status.st_size if stat.S_ISREG(status.st_mode) else None  # a pipe has none
        with self.progress() as progress:
            task = progress.add_task("Users", total=size)
            for batch in self._batches(records):
                with _defer_interrupts():
                    outcomes, faults, changes = upsert_lines(batch, preview)
                    self.tally.update(outcomes.values())
                    self.changes.update(name for names in changes.values() for name in names)
                for email, fault in faults.items():
                    error = {"field": "calendars", "message": str(fault.detail), "code": fault.default_code}
                    self._report(Record(batch[email].number, {}, [error]))
                if size is not None:
                    progress.update(task, completed=os.lseek(file.fileno(), 0, os.SEEK_CUR))

    def _batches(self, records: Iterator[Record]) -> Iterator[dict[str, Line]]:
        """Yield what to store in each round trip, by email. No email is twice in one batch. Report errors."""
        now = timezone.now()
        batch: dict[str, Line] = {}
        size = 0
        for record in records:
            number, values, faults = record
            if faults:
                self._report(record)
            elif not values:
                self.without_email += 1
            else:
                if values["email"] in batch or size >= BATCH:
                    yield batch
                    batch, size = {}, 0
                calendars = values.get("calendars", {})
                batch[values["email"]] = Line(number, edit(values, now), calendars)
                size += 1 + sum(1 + len(calendar.busy) // INTERVALS for calendar in calendars.values())
        yield batch

    def _report(self, record: Record) -> None:
        self.tally["bad"] += 1
        if self.options["json"]:
            self.write_json({"line": record.line, "errors": record.faults})
        else:
            self.warn(f"line {record.line}: {'; '.join(map(format_error, record.faults))}")

    def _write_tally(self) -> None:
        if self.options["json"]:
            more = {"left_out": self.left_out, "without_email": self.without_email, "changes": self.changes}
            summary = {**self.tally, "dry_run": self.options["dry_run"]}
            self.write_json(summary | {name: value for name, value in more.items() if value})
        else:
            would = "Would be " if self.options["dry_run"] else ""
            if self.without_email:
                self.warn(f"Contacts left out because they have no email: {self.without_email}.")
            self.write(f"{would}{', '.join(f'{outcome} {self.tally[outcome]}' for outcome in OUTCOMES)}")
            if self.changes:
                listed = ", ".join(f"{name} ({count})" for name, count in sorted(self.changes.items()))
                self.warn(f"Changes to known users: {listed}.")


@contextmanager
def _defer_interrupts() -> Iterator[None]:
    """Delay Ctrl-C until a batch is stored, so that the numbers are right."""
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
    except OSError as error:
        raise CommandError(f"Cannot read {name}: {error.strerror}.") from None
