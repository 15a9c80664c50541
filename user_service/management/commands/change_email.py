"""Change the email of a user."""

import shlex
from typing import Any

from django.core.management.base import CommandError, CommandParser
from rest_framework.exceptions import ValidationError

from common.api.emails import normalize_email
from common.api.fields import EmailField
from common.management.base import ServiceCommand, format_api_error
from user_service.audit import identify_user
from user_service.services.email_change import change_email, prepare_change
from user_service.store import locks


class Command(ServiceCommand):
    """There is no endpoint for this, because it scans all users and events."""

    help = (
        "Change the email of a user. The user keeps their availability, calendars, meetings, OpenID accounts and\n"
        "place in sharing lists. Their tokens and sessions are revoked.\n\n"
        "It scans all users and events. Until it has finished, writes that name either email return 503.\n"
        "If it is interrupted, run it again with the same arguments, or with --resume."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("old", metavar="OLD", nargs="?", type=normalize_email, help="The user's current email.")
        parser.add_argument("new", metavar="NEW", nargs="?", help="An email that no other user has.")
        parser.add_argument("--resume", action="store_true", help="Finish an interrupted change. Omit OLD and NEW.")

    def handle(self, *args: Any, **options: Any) -> None:
        change = _get_unfinished_change(options) if options["resume"] else _get_requested_change(options)
        self.log_change("started", identify_user(change.user_id))  # a command that is killed cannot log afterwards
        with self.warn_if_interrupted(
            "The change is not undone: writes that name either email may return 503 until you finish it with: "
            + shlex.join(["change_email", change.old_email, change.new_email])
        ):
            change_email(change, track=self.track_pages, warn=self.warn)
        self.log_change("changed", identify_user(change.user_id))
        if options["json"]:
            self.write_json({"old": change.old_email, "new": change.new_email})
        else:
            self.write(f"changed {change.old_email} to {change.new_email}")


def _get_requested_change(options: dict[str, Any]) -> locks.EmailChange:
    if options["new"] is None:
        raise CommandError("Pass OLD and NEW, or --resume.", returncode=2)
    try:
        new_email = EmailField().run_validation(options["new"])
    except ValidationError as exc:
        raise CommandError(f"NEW: {format_api_error(exc)}", returncode=2) from None
    return prepare_change(options["old"], new_email)


def _get_unfinished_change(options: dict[str, Any]) -> locks.EmailChange:
    if options["old"] is not None:
        raise CommandError("Pass either OLD and NEW, or --resume.", returncode=2)
    lock = locks.get_lock()
    if lock is None:
        raise CommandError("There is no unfinished change. To start one, pass OLD and NEW.")
    return lock.change
