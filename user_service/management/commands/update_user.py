"""Change the name, time zone or weekly availability of a user."""

from typing import Any

from django.core.management.base import CommandError, CommandParser

from common.management.base import ServiceCommand
from common.management.options import add_email_argument
from user_service.audit import identify_user
from user_service.management.options import add_availability_argument, parse_text_option
from user_service.serializers.availability import AvailabilityInputSerializer, AvailabilitySerializer
from user_service.serializers.forms import WEEK_TEXT
from user_service.serializers.users import PROFILE_FIELDS, UserSerializer, UserUpdateSerializer
from user_service.services.timezones import validate_default_timezone
from user_service.services.users import update_user
from user_service.store import users


class ChangesSerializer(UserUpdateSerializer):
    """The fields of a user to change, including the week."""

    availability = AvailabilityInputSerializer()  # type: ignore[assignment]


class Command(ServiceCommand):
    """Like PATCH /users/{email} and PUT /users/{email}/availability, in one write."""

    help = (
        "Change the name, time zone or weekly availability of a user, and print the week as it is stored.\n"
        "The week and the overrides are in local time, so they keep their hours in a new time zone.\n\n"
        "Example: update_user zoe@example.org --timezone Asia/Tokyo --availability 'Mon-Fri 9-17'"
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        add_email_argument(parser)
        for name, field in PROFILE_FIELDS.items():
            parser.add_argument(f"--{name.replace('_', '-')}", help=field.help_text)
        add_availability_argument(parser)

    def handle(self, *args: Any, **options: Any) -> None:
        data = {name: options[name] for name in PROFILE_FIELDS if options[name] is not None}
        if options["availability"]:
            data["availability"] = parse_text_option("availability", WEEK_TEXT, *options["availability"])
        if not data:
            raise CommandError("Pass --name, --timezone or --availability.", returncode=2)
        changes = ChangesSerializer.parse(data)
        if "availability" in changes:
            changes["week"] = changes.pop("availability")["free"]
        if changes.get("week") and "timezone" not in data:
            validate_default_timezone([users.get(options["email"]).email])

        user = update_user(options["email"], changes)
        self.log_change("updated", identify_user(user.id))

        availability = AvailabilitySerializer.serialize(user)
        if options["json"]:
            self.write_json({**UserSerializer.serialize(user), **availability})
            return
        self.write(f"updated {user.email}: {user.name}, {user.timezone}")
        for line in WEEK_TEXT.format(availability["intervals"]).splitlines() or ["never available"]:
            self.write(line)
