"""Show an event and its people."""

from dataclasses import replace
from typing import Any

from common.management.base import ServiceCommand
from user_service.contrib.events import store as events
from user_service.contrib.events.ical import build_event_url, represent_event
from user_service.contrib.events.identifiers import generate_key, hash_key


class Command(ServiceCommand):
    """Show what GET /events/{id} returns."""

    help = "Show an event and the names of its people, but not their answers."
    arguments = {
        "event": {"metavar": "EVENT", "help": "The id of the event, or its link."},
        "--new-key": {"action": "store_true", "help": "Give the organizer a new key. The old one stops working."},
    }

    def answer(self, values: dict[str, Any]) -> dict[str, Any]:
        event_id = values["event"].partition("#")[0].rstrip("/").rpartition("/")[2].lower()
        record = events.get(event_id)
        shown = represent_event(record) | {"url": build_event_url(record.event)}
        if values["new_key"]:  # last: the old one ends only if it can be shown
            shown["key"] = key = generate_key()
            events.update(event_id, lambda record: record._replace(event=replace(record.event, key=hash_key(key))))
        return shown

    def show(self, answer: dict[str, Any]) -> None:
        """Write a new key first, because nobody can read it again. Then the fields, and a line for each person."""
        people, key = answer.pop("people"), answer.pop("key", None)
        if key:
            self.write(f"{'organizer':<15}{answer['url']}#{key}")
        for name, value in answer.items():
            if value is not None:
                self.write(f"{name:<15}{_write(value)}")
        if people:
            self.write("")
            columns = ["name", "required", "answered_at", "is_user"]
            self.write_table(columns, [[_write(person[column]) for column in columns] for person in people])


def _write(value: Any) -> str:
    match value:
        case {"start": start, "end": end, **day}:
            return " ".join([*map(str, day.values()), f"{start} to {end}"])
        case dict():
            return ", ".join(f"{name} {_write(each)}" for name, each in value.items() if each)
        case list():
            return ", ".join(map(_write, value))
        case bool():
            return "yes" if value else "no"
    return str(value)
