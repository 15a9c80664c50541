"""Give a user days off or other hours on some dates, or clear them."""

import shlex
from typing import Any

from django.core.management.base import CommandParser

from common.domain import week
from common.management.base import ServiceCommand
from common.management.options import add_email_argument
from user_service.audit import identify_user
from user_service.management.options import parse_text_option
from user_service.serializers.forms import DAY_TEXT, WEEKDAYS_TEXT
from user_service.serializers.overrides import (
    OverrideListSerializer,
    OverrideRangeInputSerializer,
    OverrideSerializer,
)
from user_service.services.overrides import (
    build_range_removal,
    build_range_replacement,
    select_overrides,
    update_overrides,
)
from user_service.services.timezones import validate_default_timezone
from user_service.store import users


class Command(ServiceCommand):
    """Like POST and DELETE /users/{email}/overrides."""

    help = (
        "Give a user days off or other hours on a date or a range of dates, or clear them.\n"
        "It prints the overrides that are then stored for these dates. Meetings stay booked: see list_conflicts.\n\n"
        "Examples:\n"
        "  set_override zoe@example.org 2030-08-05 2030-08-09 --hours off\n"
        "  set_override zoe@example.org 2030-09-01 2030-09-30 --hours 9-12 --days Mon,Fri\n"
        "  set_override zoe@example.org 2030-08-05 --clear"
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        add_email_argument(parser)
        parser.add_argument("from", metavar="FROM", help="The first date, such as 2030-08-05.")
        parser.add_argument("to", metavar="TO", nargs="?", help="The last date, inclusive. Default: FROM.")
        change = parser.add_mutually_exclusive_group(required=True)
        change.add_argument("--hours", metavar="TEXT", help=DAY_TEXT.help_text)
        change.add_argument("--clear", action="store_true", help="Delete the overrides, so that the week applies.")
        parser.add_argument("--days", default="", metavar="TEXT", help=WEEKDAYS_TEXT.help_text)

    def handle(self, *args: Any, **options: Any) -> None:
        data = {name: options[name] for name in ("from", "to") if options[name] is not None}
        data["days"] = parse_text_option("days", WEEKDAYS_TEXT, options["days"])
        data["intervals"] = [] if options["clear"] else parse_text_option("hours", DAY_TEXT, options["hours"])
        fields = OverrideRangeInputSerializer.parse(data)
        first, last, days = fields["from"], fields["to"], fields.get("days", week.DAYS)

        if options["clear"]:
            edit = build_range_removal(first, last, days)
        else:
            email = users.get(options["email"]).email
            validate_default_timezone([email], remedy=f"Set one first, as with update_user {shlex.quote(email)}")
            edit = build_range_replacement(first, last, fields["free"], days)
        user = update_overrides(options["email"], edit)
        self.log_change("updated", identify_user(user.id))

        stored = select_overrides(user, first, last)
        if options["json"]:
            self.write_json(OverrideListSerializer.serialize(stored))
        elif stored.overrides:
            rows = [
                [
                    f"{override.date:%a %Y-%m-%d}",
                    DAY_TEXT.format(OverrideSerializer.serialize(override)["intervals"]) or "off",
                ]
                for override in stored.overrides
            ]
            self.write_table(("date", "hours"), rows)
        else:
            self.write("no overrides on these dates")
