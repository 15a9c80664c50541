"""Link an additional OpenID account to a user."""

from typing import Any

from django.core.management.base import CommandError, CommandParser

from common.management.base import ServiceCommand
from common.management.options import add_email_argument
from user_service.audit import identify_user
from user_service.contrib.openid import store
from user_service.contrib.openid.models import ACCOUNT_ID_PATTERN


class Command(ServiceCommand):
    """Link an account to a user, as a first login would."""

    help = (
        "Allow another account at the OpenID provider to log in as a user. The login error page shows its id.\n\n"
        "Confirm with the user that the account is theirs: it gets all of their permissions."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        add_email_argument(parser)
        parser.add_argument("account", metavar="ACCOUNT", help="The id of the account.")

    def handle(self, *args: Any, **options: Any) -> None:
        account = options["account"]
        if not ACCOUNT_ID_PATTERN.fullmatch(account):
            raise CommandError(
                "ACCOUNT must be 8 hexadecimal digits, a hyphen and 24 more. Copy it from the login error page."
            )
        user = store.link_account(account, options["email"], allow_multiple=True)
        self.log_change("linked an account", identify_user(user.id))
        if options["json"]:
            self.write_json({"allowed": account})
        else:
            self.write_summary({"allowed": account})
