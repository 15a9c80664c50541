"""Show an event and its participants."""

from typing import Any

from django.core.management.base import CommandParser

from common.management.base import ServiceCommand
from user_service.contrib.events import store
from user_service.contrib.events.serializers.events import EventSerializer
from user_service.contrib.events.services.events import renew_organizer_key

_LABEL_WIDTH = 15
_PARTICIPANT_COLUMNS = ["name", "required", "answered_at", "is_user"]


class Command(ServiceCommand):
    """The equivalent of GET /events/{id}."""

    help = "Show an event and the names of its participants, but not their responses."

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("event", metavar="EVENT", help="The id of the event, or its link.")
        parser.add_argument(
            "--new-key", action="store_true", help="Give the organizer a new key. The old one stops working."
        )

    def handle(self, *args: Any, **options: Any) -> None:
        event_id = _parse_event_id(options["event"])
        data = EventSerializer(store.get(event_id)).data
        if options["new_key"]:  # do this last, so that the old key only stops working if the new one can be shown
            data["key"] = renew_organizer_key(event_id)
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


def _parse_event_id(id_or_url: str) -> str:
    without_key = id_or_url.partition("#")[0]
    return without_key.rstrip("/").rpartition("/")[2].lower()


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
