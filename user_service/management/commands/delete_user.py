"""Delete users."""

import sys
from typing import Any

from django.core.management.base import CommandError, CommandParser

from common.api.emails import normalize_email
from common.management.base import ServiceCommand
from user_service.exceptions import UnknownUser
from user_service.store import users


class Command(ServiceCommand):
    """Like DELETE /users/{email}, for several users."""

    help = (
        "Delete users, with their availability, overrides, calendars, tokens and sessions.\n"
        "On a terminal, it prompts for confirmation.\n\n"
        "Exit codes: 0 if all are deleted, 1 if some do not exist (the others are deleted) or if you do not confirm,\n"
        "2 if there is no terminal and --yes is missing."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("emails", nargs="+", metavar="EMAIL", type=normalize_email)
        parser.add_argument("--yes", action="store_true", help="Do not prompt for confirmation.")

    def handle(self, *args: Any, **options: Any) -> None:
        emails = list(dict.fromkeys(options["emails"]))
        if not options["yes"]:
            self._confirm(emails)

        deleted = []
        unknown = []
        for email in emails:
            try:
                users.delete(email)
            except UnknownUser:
                unknown.append(email)
            else:
                deleted.append(email)

        if options["json"]:
            self.write_json({"deleted": deleted, "unknown": unknown})
        else:
            for email in deleted:
                self.write(f"deleted {email}")
        if unknown:
            raise CommandError(f"There is no user with the email {', '.join(unknown)}.")

    def _confirm(self, emails: list[str]) -> None:
        if not sys.stdin.isatty():
            raise CommandError("Add --yes to delete without confirmation.", returncode=2)
        prompt = f"Delete {', '.join(emails)} and everything that belongs to them? [y/N] "
        if self.errors.input(prompt, markup=False).strip().lower() not in ("y", "yes"):
            raise CommandError("Nothing was deleted.")
