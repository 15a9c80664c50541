"""Revoke a token of a user."""

from collections.abc import Sequence
from typing import Any

from django.core.management.base import CommandError, CommandParser

from common.management.base import ServiceCommand
from common.management.options import add_email_argument
from user_service.access.models import Token
from user_service.access.services.tokens import find_valid_descendants, revoke_descendants
from user_service.audit import identify_token, look_up_user
from user_service.exceptions import UnknownToken
from user_service.store import tokens


class Command(ServiceCommand):
    """Like DELETE /tokens/{id}, for any user."""

    help = (
        "Revoke a token or a browser session immediately. list_tokens shows the ids.\n\n"
        "The descendants of a token are the tokens that it has created, directly or through others. They stay valid\n"
        "unless you add --with-descendants."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        add_email_argument(parser)
        parser.add_argument("id", metavar="ID")
        parser.add_argument(
            "--with-descendants",
            action="store_true",
            help="Also revoke the descendants, even if the token itself has expired or was already revoked.",
        )

    def handle(self, *args: Any, **options: Any) -> None:
        email, token_id = options["email"], options["id"]
        owner = look_up_user(email)
        try:
            tokens.revoke(email, token_id)
        except UnknownToken as exc:
            if not find_valid_descendants(email, token_id):
                raise
            if not options["with_descendants"]:
                raise CommandError(f"{exc.detail} It has valid descendants: add --with-descendants.") from None
        else:
            self.log_change("revoked", owner, identify_token(token_id))

        revoked_ids = []
        if options["with_descendants"]:
            for token in revoke_descendants(email, token_id):
                self.log_change(f"revoked a descendant of token {token_id}", owner, identify_token(token.id))
                revoked_ids.append(token.id)
        remaining = find_valid_descendants(email, token_id)

        if options["json"]:
            valid_ids = [token.id for token in remaining]
            self.write_json({"revoked": token_id, "revoked_descendants": revoked_ids, "valid_descendants": valid_ids})
        else:
            self._write_result([token_id, *revoked_ids], remaining)

    def _write_result(self, revoked_ids: Sequence[str], remaining: Sequence[Token]) -> None:
        for revoked_id in revoked_ids:
            self.write_summary({"revoked": revoked_id})
        for token in remaining:
            self.warn(f"Its descendant {token.id} ({token.name}) is valid until {token.expires_at:%Y-%m-%d}.")
        if remaining:
            self.warn("To revoke its descendants too, repeat this command with --with-descendants.")
