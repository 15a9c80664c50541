"""Delete an event or a booking."""

from dataclasses import replace
from typing import Any, cast

from django.core.management.base import CommandError, CommandParser
from django.utils import timezone

from common.api.fields import to_event_id
from common.exceptions import UnknownEvent
from common.management.base import ServiceCommand
from user_service.contrib.events.management.arguments import (
    add_event_argument,
    find_events,
    parse_event_ids,
    parse_reference,
)
from user_service.contrib.meetings import store
from user_service.contrib.meetings.audit import identify_event, identify_event_id
from user_service.contrib.meetings.management.inspection import summarize_event
from user_service.contrib.meetings.models import Event, EventAggregate, Update
from user_service.contrib.meetings.services.changes import cancel_meeting
from user_service.contrib.meetings.services.moved_dates import cancel_moved_date, get_moved_date
from user_service.contrib.meetings.services.series_rules import get_begun_meetings
from user_service.contrib.meetings.signals import cancellation_requested
from user_service.management.inspection import format_interval


class Command(ServiceCommand):
    """Like DELETE /events/{id} and DELETE /bookings/{id}, without a key or a token."""

    help = (
        "Delete a poll or a booking with all answers. Its time becomes free, and everyone who was invited by email\n"
        "gets a cancellation. On a terminal, it prompts for confirmation.\n\n"
        "Of a booked series, this cancels the upcoming dates and their replacements. The meetings that have begun\n"
        "stay, with their title, in an earlier part, whose id is printed. To erase the past, delete that too,\n"
        "and any older part or past replacement.\n\n"
        "With the id or the link that list_meetings shows for a moved date, cancel only that date of its series.\n\n"
        "For a meeting that its organizer has canceled, delete the title and the time that its link still shows.\n\n"
        "Exit codes: 0 if it is deleted, 1 if it does not exist, cannot be deleted, or you do not confirm,\n"
        "2 if there is no terminal and --yes is missing."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        add_event_argument(parser)
        parser.add_argument("--yes", action="store_true", help="Do not prompt for confirmation.")

    def handle(self, *args: Any, **options: Any) -> None:
        reference = parse_reference(options)
        try:
            aggregate, *others = find_events(options)
        except UnknownEvent:
            if to_event_id(reference) != reference:
                raise  # a moved date does not stand for its canceled series
            if cancellation_requested.has_listeners() and any(map(store.get_kept_links, parse_event_ids(options))):
                self._cancel_ended_series(options)
            else:
                self._erase_canceled_meeting(options)
            return
        if others:
            raise CommandError("An event and an API booking have this id. Pass the event's link, or add --booking.")
        if reference.startswith(f"{aggregate.event.id}_"):
            self._report(self._cancel_moved_date(aggregate.event, reference, options), None, options)
        else:
            self._report(aggregate.event, self._delete(aggregate, options).new.split_off, options)

    def _report(self, event: Event, part: EventAggregate | None, options: dict[str, Any]) -> None:
        summary = part and summarize_event(part.event)
        if options["json"]:
            self.write_json({"deleted": summarize_event(event)} | ({"earlier_part": summary} if summary else {}))
            return
        self.write(f"deleted {event.title}")
        if summary:
            self.write(f"The begun meetings and the title stay in {summary['id']}.")
            self.write("To erase the past, delete that too, and any older part or past replacement.")

    def _delete(self, aggregate: EventAggregate, options: dict[str, Any]) -> Update:
        event = aggregate.event
        can_use_bookings = bool(event.booking_id) and cancellation_requested.has_listeners()
        if event.api_booking and not can_use_bookings and get_begun_meetings(aggregate, timezone.now()):
            remedy = "Add bookings to ADDITIONS for this command." if event.booking_id else "Use DELETE /bookings/{id}."
            raise CommandError(f"This would erase the past of the series. {remedy}")
        if not options["yes"]:
            self.confirm(f'Delete "{event.title}" (participants: {len(aggregate.participants)})?')
        if event.booking_id and can_use_bookings:
            update = _cancel_booking(event.booking_id)
        else:
            update = cancel_meeting(event.id, lambda _: None, by_organizer=False)
        self.log_change("deleted", identify_event(event))
        return update

    def _cancel_ended_series(self, options: dict[str, Any]) -> None:
        """A series without a regular date has no record, but can have replacements."""
        booking_id = options["event"].strip()
        if not options["yes"]:
            self.confirm(f"The series {booking_id} has ended. Cancel its upcoming replacements?")
        event = replace(_cancel_booking(booking_id).new.event, title=booking_id)
        self.log_change("deleted", identify_event(event))
        self._report(event, None, options)

    def _cancel_moved_date(self, series: Event, reference: str, options: dict[str, Any]) -> Event:
        moved = get_moved_date(series, reference)
        if not options["yes"]:
            self.confirm(f'Cancel "{series.title}" on {format_interval(moved.slot, series.tz)} ({series.timezone})?')
        cancel_moved_date(reference, precondition=lambda _: None)
        self.log_change("canceled a moved date", identify_event(series))
        return series.as_moved_meeting(moved)

    def _erase_canceled_meeting(self, options: dict[str, Any]) -> None:
        """Raise UnknownEvent unless EVENT is a canceled meeting whose title and time are still stored."""
        for event_id in parse_event_ids(options):
            canceled = store.get_canceled_meeting(event_id)
            if canceled and canceled.slot:
                break
        else:
            raise UnknownEvent
        if not options["yes"]:
            self.confirm(f'Delete what remains of the canceled meeting "{canceled.title}"?')

        store.erase_canceled_meeting(event_id)
        audit_name = identify_event_id(event_id)
        self.log_change("deleted", audit_name)

        if options["json"]:
            summary = {
                "title": canceled.title,
                "kind": None,
                "id": event_id,
                "url": None,
                "audit_name": str(audit_name),
            }
            self.write_json({"deleted": summary})
        else:
            self.write(f"deleted {canceled.title}")


def _cancel_booking(booking_id: str) -> Update:
    [(_, update)] = cancellation_requested.send(Event, booking_id=booking_id)
    return cast("Update", update)
