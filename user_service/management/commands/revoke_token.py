"""Revoke a token of a user."""

from collections.abc import Iterable
from typing import Any

from django.core.management.base import CommandError, CommandParser

from common.management.base import ServiceCommand
from common.management.options import add_email_argument
from user_service.access.services.tokens import RECENT_ANCESTORS, revoke_descendants, revoke_token, select_descendants
from user_service.audit import identify_token, look_up_user
from user_service.exceptions import UnknownToken
from user_service.store import tokens


class Command(ServiceCommand):
    """Like DELETE /tokens/{id}, for any user."""

    help = (
        "Revoke a token or a browser session immediately. list_tokens shows the ids.\n\n"
        "Its descendants end too: the tokens that it has created, directly or through others."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        add_email_argument(parser)
        parser.add_argument("id", metavar="ID")
        parser.add_argument(
            "--with-descendants",
            action="store_true",
            help=(
                "Revoke the descendants even if the token itself has expired or was already revoked. "
                f"This follows a chain of up to {RECENT_ANCESTORS} tokens, in which each has created the next."
            ),
        )

    def handle(self, *args: Any, **options: Any) -> None:
        email, token_id = options["email"], options["id"]
        try:
            revoked_ids = self._log_each(revoke_token(email, token_id), email, token_id)
        except UnknownToken as exc:
            if not select_descendants(tokens.get_all(email), token_id):
                raise
            if not options["with_descendants"]:
                raise CommandError(f"{exc.detail} It has valid descendants: add --with-descendants.") from None
            revoked_ids = self._log_each(revoke_descendants(email, token_id), email, token_id)

        if options["json"]:
            descendant_ids = [revoked_id for revoked_id in revoked_ids if revoked_id != token_id]
            self.write_json({"revoked": token_id, "revoked_descendants": descendant_ids})
        else:
            for revoked_id in revoked_ids:
                self.write_summary({"revoked": revoked_id})

    def _log_each(self, revocations: Iterable[str], email: str, token_id: str) -> list[str]:
        """Write an audit entry as soon as each token is revoked, and return their ids."""
        owner = look_up_user(email)
        revoked_ids = []
        for revoked_id in revocations:
            outcome = "revoked" if revoked_id == token_id else f"revoked a descendant of token {token_id}"
            self.log_change(outcome, owner, identify_token(revoked_id))
            revoked_ids.append(revoked_id)
        return revoked_ids
