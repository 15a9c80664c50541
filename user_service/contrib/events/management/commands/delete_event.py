"""Delete an event or a booking."""

from typing import Any

from django.core.management.base import CommandError, CommandParser

from common.management.base import ServiceCommand
from user_service.contrib.events import store
from user_service.contrib.events.audit import identify_event
from user_service.contrib.events.management.arguments import add_event_argument, find_events
from user_service.contrib.events.management.inspection import summarize_event
from user_service.contrib.events.services.reservations import sync_reservations


class Command(ServiceCommand):
    """Like DELETE /events/{id} and DELETE /bookings/{id}, without a key or a token."""

    help = (
        "Delete a poll or a booking with all responses. Its time becomes free, and everyone who was invited by email\n"
        "gets a cancellation. On a terminal, it prompts for confirmation.\n\n"
        "Exit codes: 0 if it is deleted, 1 if it does not exist or if you do not confirm,\n"
        "2 if there is no terminal and --yes is missing."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        add_event_argument(parser)
        parser.add_argument("--yes", action="store_true", help="Do not prompt for confirmation.")

    def handle(self, *args: Any, **options: Any) -> None:
        aggregate, *others = find_events(options)
        if others:
            raise CommandError("An event and an API booking have this id. Pass the event's link, or add --booking.")
        event = aggregate.event
        if not options["yes"]:
            self.confirm(f'Delete "{event.title}" (participants: {len(aggregate.participants)})?')

        store.delete(event.id, precondition=lambda _: None, by_organizer=False)
        self.log_change("deleted", identify_event(event))
        sync_reservations(event.id)

        if options["json"]:
            self.write_json({"deleted": summarize_event(event)})
        else:
            self.write(f"deleted {event.title}")
