"""Delete users."""

import sys
from typing import Any

from django.core.management.base import CommandError

from common.api.emails import normalize_email
from common.management.base import ServiceCommand
from user_service.store import users
from user_service.store.users import UnknownUser


class Command(ServiceCommand):
    """Do what DELETE /users/{email} does, for several users."""

    help = (
        "Delete users, with their weeks, overrides, calendars, tokens and sessions. On a terminal, it asks first.\n\n"
        "Exit codes: 0 if all are deleted, 1 if some do not exist (the others are deleted) or if you answer no,\n"
        "2 if it cannot ask and --yes is missing."
    )
    arguments = {
        "emails": {"nargs": "+", "metavar": "EMAIL", "type": normalize_email},
        "--yes": {"action": "store_true", "help": "Do not ask."},
    }

    def work(self, options: dict[str, Any]) -> None:
        emails = list(dict.fromkeys(options["emails"]))
        if not (options["yes"] or sys.stdin.isatty()):
            raise CommandError("Add --yes to delete without a question.", returncode=2)
        question = f"Delete {', '.join(emails)} and everything that belongs to them? [y/N] "
        if not (options["yes"] or self.errors.input(question, markup=False).strip().lower() in ("y", "yes")):
            raise CommandError("Nothing was deleted.")
        deleted, unknown = [], []
        for email in emails:
            try:
                users.delete(email)
                deleted.append(email)
            except UnknownUser:
                unknown.append(email)
        if options["json"]:
            self.write_json({"deleted": deleted, "unknown": unknown})
        else:
            for email in deleted:
                self.write(f"deleted {email}")
        if unknown:
            raise CommandError(f"There is no user with the email {', '.join(unknown)}.")
