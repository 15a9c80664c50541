"""Change the email of a user."""

from typing import Any

from django.core.management.base import CommandError, CommandParser
from rest_framework.exceptions import ValidationError

from common.api.emails import normalize_email
from common.api.fields import EmailField
from common.management.base import ServiceCommand, format_api_error
from user_service.audit import identify_user
from user_service.services.email_change import change_email


class Command(ServiceCommand):
    """There is no endpoint for this, because it scans all users and events."""

    help = (
        "Change the email of a user. The user keeps their availability, calendars, meetings, OpenID accounts and\n"
        "place in sharing lists. Their tokens and sessions are revoked.\n\n"
        "It scans all users and events. If it is interrupted, run it again with the same arguments."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("old", metavar="OLD", type=normalize_email, help="The user's current email.")
        parser.add_argument("new", metavar="NEW", help="An email that no other user has.")

    def handle(self, *args: Any, **options: Any) -> None:
        old_email = options["old"]
        try:
            new_email = EmailField().run_validation(options["new"])
        except ValidationError as exc:
            raise CommandError(f"NEW: {format_api_error(exc)}", returncode=2) from None

        user = change_email(old_email, new_email, track=self.track_pages)
        self.log_change("changed", identify_user(user.id))
        if options["json"]:
            self.write_json({"old": old_email, "new": new_email})
        else:
            self.write(f"changed {old_email} to {new_email}")
