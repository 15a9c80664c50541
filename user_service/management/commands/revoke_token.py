"""Revoke a token of a user."""

from typing import Any

from django.core.management.base import CommandParser

from common.management.base import ServiceCommand
from common.management.options import add_email_argument
from user_service.audit import identify_token, look_up_user
from user_service.store import tokens


class Command(ServiceCommand):
    """Like DELETE /tokens/{id}, for any user."""

    help = "Revoke a token or a browser session immediately. list_tokens shows the ids."

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        add_email_argument(parser)
        parser.add_argument("id", metavar="ID")

    def handle(self, *args: Any, **options: Any) -> None:
        owner = look_up_user(options["email"])
        tokens.revoke(options["email"], options["id"])
        self.log_change("revoked", owner, identify_token(options["id"]))
        result = {"revoked": options["id"]}
        if options["json"]:
            self.write_json(result)
        else:
            self.write_summary(result)
