"""Create a user."""

from typing import Any

from django.core.management.base import CommandError, CommandParser

from common.management.base import ServiceCommand
from user_service.access.models import ADMINISTRATOR
from user_service.audit import identify_user
from user_service.exceptions import EmailTaken
from user_service.management.options import add_availability_argument, parse_text_option
from user_service.serializers.forms import AVAILABILITY_TEXT
from user_service.serializers.users import UserCreateSerializer, UserSerializer
from user_service.services.timezones import validate_default_timezone
from user_service.services.users import create_user


class Command(ServiceCommand):
    """The equivalent of POST /users. It parses the availability like the form of the browsable API."""

    help = (
        "Create a user.\n\n"
        "Example: create_user zoe@example.org Zoe --timezone Europe/Berlin --availability 'Mon-Fri 9-17'"
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("email", metavar="EMAIL")
        parser.add_argument("name", metavar="NAME")
        parser.add_argument(
            "--timezone", help="An IANA time zone. Default: UTC, but for hours only if most users have it."
        )
        add_availability_argument(parser)

    def handle(self, *args: Any, **options: Any) -> None:
        data = {name: options[name] for name in ("email", "name", "timezone") if options[name] is not None}
        data["availability"] = parse_text_option("availability", AVAILABILITY_TEXT, *options["availability"])
        fields = UserCreateSerializer.parse(data)
        availability = fields.pop("availability", {})
        if availability.get("free") and "timezone" not in data:
            validate_default_timezone([fields["email"]])
        try:
            user = create_user(ADMINISTRATOR, week=availability.get("free"), **fields)
        except EmailTaken as exc:
            raise CommandError(f"{exc.detail} To change that user, run update_user.") from None
        self.log_change("created", identify_user(user.id))
        if options["json"]:
            self.write_json(UserSerializer.serialize(user))
        else:
            self.write(f"created {user.email}")
