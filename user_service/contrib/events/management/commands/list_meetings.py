"""List the meetings and bookings of a user."""

from typing import Any

from django.core.management.base import CommandParser
from django.utils import timezone

from common.domain.timezones import get_day_bounds, get_timezone
from common.management.base import ServiceCommand
from common.management.options import add_email_argument
from user_service.contrib.events.management.inspection import Occurrence, build_meeting_section
from user_service.contrib.events.services.meetings import get_user_meetings
from user_service.management.inspection import add_from_argument
from user_service.store import users


class Command(ServiceCommand):
    """Reads the user's reservations, so it needs no scan of events."""

    help = (
        "List the scheduled polls and the bookings that a user attends, by their next date. A series is one line.\n"
        "The last column marks the upcoming dates on which the user is no longer free.\n\n"
        "Times are in the user's time zone. Anyone who has the link of an event can open it, so share it with care."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        add_email_argument(parser)
        add_from_argument(parser)

    def handle(self, *args: Any, **options: Any) -> None:
        user = users.get(options["email"])
        tz = get_timezone(user.timezone)
        start, _ = get_day_bounds(options["from_date"] or timezone.now().astimezone(tz).date(), tz)
        occurrences = [Occurrence(meeting.slots, meeting) for meeting in get_user_meetings(user, start)]
        section = build_meeting_section(user, occurrences, "next")
        if options["json"]:
            self.write_json({"results": section.records})
        else:
            self.write_table(section.columns, section.rows)
