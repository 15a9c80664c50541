"""Show an event or a booking, and its participants."""

from typing import Any

from django.core.management.base import CommandError, CommandParser

from common.management.base import ServiceCommand
from user_service.contrib.events.audit import identify_event
from user_service.contrib.events.management.arguments import add_event_argument, find_events
from user_service.contrib.events.management.inspection import get_organizers, is_api_booking, summarize_event
from user_service.contrib.events.serializers.events import EventSerializer
from user_service.contrib.events.services.events import renew_organizer_key

_LABEL_WIDTH = 15
_PARTICIPANT_COLUMNS = ["name", "required", "answered_at", "is_user"]


class Command(ServiceCommand):
    """The equivalent of GET /events/{id}."""

    help = "Show an event or a booking, and the names of its participants, but not their responses."

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        add_event_argument(parser)
        parser.add_argument(
            "--new-key", action="store_true", help="Give the organizer a new key. The old one stops working."
        )

    def handle(self, *args: Any, **options: Any) -> None:
        aggregate, *_ = find_events(options)
        event = aggregate.event
        data = {**EventSerializer(aggregate).data, **summarize_event(event)}
        data["organized_by"] = get_organizers([aggregate])[event.id]
        if options["new_key"]:  # do this last, so that the old key only stops working if the new one can be shown
            if is_api_booking(event):
                raise CommandError("An API booking has no key. Change it with PUT /bookings/{id}.")
            data["key"] = renew_organizer_key(event.id)
            self.log_change("replaced the organizer's key", identify_event(event))
        if options["json"]:
            self.write_json(data)
        else:
            self._write_event(data)

    def _write_event(self, data: dict[str, Any]) -> None:
        if "key" in data:  # first, because it cannot be shown again
            self.write(f"{'organizer':<{_LABEL_WIDTH}}{data['url']}#{data['key']}")
        for name, value in data.items():
            if name not in ("people", "key") and value is not None:
                self.write(f"{name:<{_LABEL_WIDTH}}{_format_value(value)}")
        if data["people"]:
            self.write("")
            rows = [[_format_value(row[column]) for column in _PARTICIPANT_COLUMNS] for row in data["people"]]
            self.write_table(_PARTICIPANT_COLUMNS, rows)


def _format_value(value: Any) -> str:
    match value:
        case {"start": start, "end": end, **day}:
            return " ".join([*map(str, day.values()), f"{start} to {end}"])
        case dict():
            return ", ".join(f"{name} {_format_value(item)}" for name, item in value.items() if item)
        case list():
            return ", ".join(map(_format_value, value))
        case bool():
            return "yes" if value else "no"
    return str(value)
