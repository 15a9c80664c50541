"""Create an event."""

from typing import Any

from django.core.management.base import CommandParser

from common.api.fields import IntegerField, format_help_text
from common.domain.week import DAYS
from common.management.base import ServiceCommand
from user_service.contrib.events.serializers.events import (
    BaseEventSerializer,
    EventCreateSerializer,
    EventWithKeySerializer,
)
from user_service.contrib.events.services.events import create_event
from user_service.contrib.meetings.audit import identify_event


class Command(ServiceCommand):
    """The equivalent of POST /events. The EVENTS setting does not apply."""

    help = (
        "Create an event. Print its link for everyone, and the organizer's link, which is shown only once.\n\n"
        "Example: create_event 'Team lunch' --dates 2030-01-08 2030-01-09 --start 11:00 --end 15:00 "
        "--timezone Europe/Berlin"
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("title", metavar="TITLE")
        days = parser.add_mutually_exclusive_group(required=True)
        days.add_argument("--dates", nargs="+", action="extend", metavar="DATE", help="Such as 2030-01-08.")
        days.add_argument("--weekdays", nargs="+", action="extend", metavar="DAY", help=f"Some of {', '.join(DAYS)}.")
        parser.add_argument("--start", required=True, metavar="TIME", help="Start of each day, such as 09:00.")
        parser.add_argument("--end", required=True, metavar="TIME", help="End of each day, such as 17:00.")
        for name, field in BaseEventSerializer.shared().fields.items():
            if name != "title":
                option_type = int if isinstance(field, IntegerField) else str
                option = f"--{name.replace('_', '-')}"
                parser.add_argument(option, required=field.required, type=option_type, help=format_help_text(field))
        parser.add_argument("--closes-at", metavar="TIME", help="Such as 2030-01-07T18:00:00+01:00. Default: never.")

    def handle(self, *args: Any, **options: Any) -> None:
        serializer = EventCreateSerializer.shared()
        values = {name: options[name] for name in map(str, serializer.fields) if options.get(name) is not None}
        created = create_event(serializer.create(serializer.parse(values)))
        self.log_change("created", identify_event(created.aggregate.event))
        data = EventWithKeySerializer.serialize(created)
        if options["json"]:
            self.write_json(data)
        else:
            self.write(f"For everyone       {data['url']}")
            self.write(f"For the organizer  {data['url']}#{data['key']}")
