"""List all events and bookings."""

from datetime import UTC, datetime
from functools import partial
from typing import Any

from django.core.management.base import CommandParser
from django.utils import timezone

from common.management.base import ServiceCommand
from common.management.options import validate_options
from user_service.contrib.meetings import store
from user_service.contrib.meetings.audit import identify_event
from user_service.contrib.meetings.management.inspection import summarize_event
from user_service.contrib.meetings.models import Event
from user_service.management.inspection import (
    EMPTY_CELL,
    add_list_arguments,
    format_interval,
    format_next_page,
    select_first,
    serialize_interval,
)
from user_service.pagination import KeysetPagination, PageQuerySerializer
from user_service.services.search import contains_text

COLUMNS = ("created", "kind", "state", "next", "title", "id or link")


class EventPagination(KeysetPagination[Event]):
    """Events, oldest first."""

    def get_key(self, item: Event) -> str:
        # The key ends up in a command line, so it has the audit name instead of the id, which is a credential.
        return f"{item.created_at.astimezone(UTC).isoformat(timespec='microseconds')} {identify_event(item)}"


class Command(ServiceCommand):
    """No endpoint lists events, because the link of an event is a credential."""

    help = (
        "List polls and bookings, oldest first, one page at a time. Each page takes a scan of all events.\n\n"
        "Times are in the event's time zone. Anyone who has the link of an event can open it, so share it with care."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        add_list_arguments(
            parser, search_help="Only events whose title contains these words, or that have this name in the audit log."
        )

    def handle(self, *args: Any, **options: Any) -> None:
        paginator = EventPagination(**validate_options(PageQuerySerializer, options))
        events = paginator.paginate_queryset(partial(self._scan, paginator, options["search"].strip()))
        now = timezone.now()
        if options["json"]:
            self.write_json({"results": [_serialize(event, now) for event in events], "next": paginator.next_cursor})
            return
        self.write_table(COLUMNS, [_build_row(event, now) for event in events])
        if paginator.next_cursor:
            self.warn(format_next_page(paginator.next_cursor, options["search"]))

    def _scan(self, paginator: EventPagination, search: str, after: str, count: int) -> list[Event]:
        events = self.track_pages(map(store.get_events, store.iter_id_pages()), "Events")
        if search:
            events = (event for event in events if _matches(event, search))
        if after:
            events = (event for event in events if paginator.get_key(event) > after)
        return select_first(events, count, paginator.get_key)


def _matches(event: Event, search: str) -> bool:
    audit_name = identify_event(event)
    return contains_text(search, event.title) or search in (audit_name.id, str(audit_name))


def _serialize(event: Event, now: datetime) -> dict[str, Any]:
    slot = event.next_meeting(now)
    return {
        **summarize_event(event),
        "state": event.state(now).value,
        "slot": serialize_interval(slot, event.tz) if slot else None,
        "created_at": event.created_at.astimezone(UTC).strftime("%Y-%m-%dT%H:%M:%SZ"),
    }


def _build_row(event: Event, now: datetime) -> list[str]:
    summary = summarize_event(event)
    slot = event.next_meeting(now)
    return [
        event.created_at.astimezone(event.tz).date().isoformat(),
        summary["kind"],
        event.state(now).value,
        f"{format_interval(slot, event.tz)} {event.timezone}" if slot else EMPTY_CELL,
        event.title,
        summary["url"] or summary["id"],
    ]
