"""List the users who are expected at two meetings at once."""

from typing import Any

from common.domain.timezones import get_timezone
from common.management.base import ServiceCommand
from user_service.contrib.events.management.inspection import USERS_PER_PAGE, summarize_event
from user_service.contrib.events.services.meetings import MeetingConflict, find_conflicts
from user_service.management.inspection import format_interval, serialize_interval
from user_service.store import users

COLUMNS = ("email", "next overlap", "overlaps", "title", "id or link", "other title", "other id or link")


class Command(ServiceCommand):
    """Only reports: which of two meetings gives way is for their organizers to decide."""

    help = (
        "List the users who have overlapping upcoming meetings, with one line for each user and pair of meetings. "
        "Run it after an update of the time zone rules. It scans all users, and changes nothing.\n\n"
        "Times are in the user's time zone. Anyone who has the link of an event can open it, so share it with care."
    )

    def handle(self, *args: Any, **options: Any) -> None:
        conflicts = list(self.track_pages(map(find_conflicts, users.iter_pages(USERS_PER_PAGE)), "Conflicts"))
        if options["json"]:
            self.write_json({"results": [_serialize(conflict) for conflict in conflicts]})
        else:
            self.write_table(COLUMNS, [_build_row(conflict) for conflict in conflicts])


def _serialize(conflict: MeetingConflict) -> dict[str, Any]:
    tz = get_timezone(conflict.user.timezone)
    return {
        "email": conflict.user.email,
        "overlaps": [serialize_interval(overlap, tz) for overlap in conflict.overlaps],
        "meetings": [summarize_event(event) for event in conflict.events],
    }


def _build_row(conflict: MeetingConflict) -> list[str]:
    user, events, overlaps = conflict
    row = [user.email, format_interval(overlaps[0], get_timezone(user.timezone)), str(len(overlaps))]
    for summary in map(summarize_event, events):
        row += [summary["title"], summary["url"] or summary["id"]]
    return row
