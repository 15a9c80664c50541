"""Create an event for a group."""

from typing import Any

from django.core.management.base import CommandParser

from common.api.fields import IntegerField, format_help_text
from common.api.serializers import validate
from common.domain.week import DAYS
from common.management.base import ServiceCommand
from user_service.contrib.events.ical import build_event_url, represent_event
from user_service.contrib.events.serializers.events import EventCreateSerializer, PlainFieldsSerializer
from user_service.contrib.events.views.events import create_event


class Command(ServiceCommand):
    """Do what POST /events does, whatever EVENTS says."""

    help = (
        "Create an event. Print its link for everyone, and the organizer's link, which is shown only once.\n\n"
        "Example: create_event 'Team lunch' --dates 2030-01-08 2030-01-09 --start 11:00 --end 15:00 "
        "--timezone Europe/Berlin"
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("title", metavar="TITLE")
        days = parser.add_mutually_exclusive_group(required=True)
        days.add_argument("--dates", nargs="+", metavar="DATE", help="Such as 2030-01-08.")
        days.add_argument("--weekdays", nargs="+", metavar="DAY", help=f"Some of {', '.join(DAYS)}.")
        parser.add_argument("--start", required=True, metavar="TIME", help="Start of each day, such as 09:00.")
        parser.add_argument("--end", required=True, metavar="TIME", help="End of each day, such as 17:00.")
        for name, field in PlainFieldsSerializer().get_fields().items():
            if name != "title":
                kind = int if isinstance(field, IntegerField) else str
                option = f"--{name.replace('_', '-')}"
                parser.add_argument(option, required=field.required, type=kind, help=format_help_text(field))
        parser.add_argument("--closes-at", metavar="TIME", help="Such as 2030-01-07T18:00:00+01:00. Default: never.")

    def answer(self, values: dict[str, Any]) -> dict[str, Any]:
        """Return the new event with the organizer's key."""
        fields = {name: values[name] for name in EventCreateSerializer().get_fields() if values.get(name) is not None}
        record, key = create_event(validate(EventCreateSerializer, fields))
        return represent_event(record) | {"url": build_event_url(record.event), "key": key}

    def show(self, answer: dict[str, Any]) -> None:
        self.write(f"For everyone       {answer['url']}")
        self.write(f"For the organizer  {answer['url']}#{answer['key']}")
