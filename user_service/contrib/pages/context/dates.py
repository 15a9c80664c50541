"""The list of a series' dates, on the event page and on the page behind the link in an email."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from operator import itemgetter
from zoneinfo import ZoneInfo

from django.utils import timezone

from common.domain.timezones import to_epoch_minutes, to_local
from common.web.formatting import format_day, format_time_of_day
from user_service.contrib.events import store as event_store
from user_service.contrib.events.formatting import format_other_time, format_truncated_list
from user_service.contrib.events.models import Event, EventAggregate, Participant, Slot
from user_service.contrib.events.models.changes import Conflicts
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.events.services.attendance import find_same_user, get_attendee_conflicts, get_busy_absences

EXPANDED_DATES = 4  # later dates are collapsed


@dataclass(frozen=True, slots=True, kw_only=True)
class DateRow:
    """An upcoming date of a series.

    Attributes:
        value: The ISO date in the event's time zone. `label` and `time` are in that of the visitor.
        moved_id: If the date was moved, the id of its meeting. Then the row describes that meeting.
        can_change_moved: The visitor is known to be the organizer of that meeting too.
        previous_time: When a moved date would have started.
        is_invited: The date takes place, and the visitor attends it or has declined it.
        is_declined: The visitor has declined the date.
        is_busy: The visitor is not free. That is a conflict unless they have declined the date.
        declined_names: The others who have declined the date.
        conflict_names: The others who are expected, but no longer free.
    """

    value: str
    label: str
    time: str
    has_meeting: bool
    moved_id: str = ""
    can_change_moved: bool = False
    previous_time: str = ""
    is_invited: bool
    is_declined: bool
    is_busy: bool
    declined_names: str
    conflict_names: str

    @property
    def is_conflict(self) -> bool:
        return self.is_busy and not self.is_declined

    @property
    def is_unavailable(self) -> bool:
        """Whether the visitor has declined the date, and cannot undo that because they are busy."""
        return self.is_busy and self.is_declined


@dataclass(frozen=True, slots=True)
class DateList:
    """The content of `event_dates.html`. The collapsed dates are shown if the visitor has changed one of them."""

    rows: Sequence[DateRow]
    changed_date: str = ""

    @property
    def next_rows(self) -> Sequence[DateRow]:
        return self.rows[:EXPANDED_DATES]

    @property
    def later_rows(self) -> Sequence[DateRow]:
        return self.rows[EXPANDED_DATES:]

    @property
    def has_later_conflicts(self) -> bool:
        return any(row.is_conflict or row.conflict_names for row in self.later_rows)

    @property
    def shows_later_rows(self) -> bool:
        return any(row.is_declined or row.value == self.changed_date for row in self.later_rows)


def build_date_list(
    aggregate: EventAggregate,
    visitor: Participant | None,
    credentials: Credentials,
    conflicts: Conflicts,
    tz: ZoneInfo,
    *,
    changed_date: str = "",
) -> DateList | None:
    """Return the upcoming dates, or None for a single meeting. Only the organizer sees the others' declines."""
    event = aggregate.event
    if not (event.slot and event.series):
        return None
    is_all_day = event.all_day_date(event.slot) is not None
    is_organizer = credentials.is_organizer(event)
    others = [other for other in aggregate.participants.values() if other is not visitor] if is_organizer else []
    meetings, now = set(event.meetings), to_epoch_minutes(timezone.now())
    busy_slots = {*conflicts.get(visitor.name, ()), *get_busy_absences(aggregate, visitor)} if visitor else set()

    def build_row(day: date, slot: Slot) -> DateRow:
        start = to_local(slot[0], event.tz if is_all_day else tz)
        return DateRow(
            value=day.isoformat(),
            label=format_day(start),
            time="" if is_all_day else format_time_of_day(start),
            has_meeting=slot in meetings,
            is_invited=visitor is not None and slot in meetings,
            is_declined=visitor is not None and day in visitor.absences,
            is_busy=slot in busy_slots,
            declined_names=_format_names([other.name for other in others if day in other.absences]),
            conflict_names=_format_names([other.name for other in others if slot in conflicts.get(other.name, ())]),
        )

    def build_moved_row(day: date, slot: Slot, meeting: EventAggregate) -> DateRow:
        start = to_local(slot[0], event.tz if is_all_day else tz)
        original_start, _ = event.all_occurrences[day]
        attendee = find_same_user(meeting.participants, visitor) if visitor else None
        is_declined = visitor is not None and find_same_user(meeting.declined_participants, visitor) is not None
        declined_others = [other for other in others if find_same_user(meeting.declined_participants, other)]
        busy_names = [name for name, slots in get_attendee_conflicts(meeting, credentials).items() if slots]
        own_name = attendee.name if attendee else None
        return DateRow(
            value=day.isoformat(),
            label=format_day(start),
            time="" if is_all_day else format_time_of_day(start),
            has_meeting=True,
            moved_id=meeting.event.id,
            can_change_moved=credentials.is_organizer(meeting.event),
            previous_time=format_other_time(to_local(original_start, tz), start),
            is_invited=attendee is not None or is_declined,
            is_declined=is_declined,
            is_busy=own_name in busy_names,
            declined_names=_format_names([other.name for other in declined_others]),
            conflict_names=_format_names([name for name in busy_names if name != own_name and is_organizer]),
        )

    moved_meetings = _get_moved_meetings(event)
    slots = {**event.all_occurrences, **{day: moved.event.meetings[0] for day, moved in moved_meetings.items()}}
    rows = [
        build_moved_row(day, slot, moved_meetings[day]) if day in moved_meetings else build_row(day, slot)
        for day, slot in sorted(slots.items(), key=itemgetter(1))
        if slot[1] > now
    ]
    return DateList(rows, changed_date) if rows else None


def _get_moved_meetings(series: Event) -> dict[date, EventAggregate]:
    """Return the meetings that dates of the series have become, by their date in it."""
    days = {moved.meeting_id: day for day, moved in series.moved_dates.items() if day in series.all_occurrences}
    return {days[meeting.event.id]: meeting for meeting in event_store.get_many(list(days))}


def _format_names(names: Sequence[str]) -> str:
    return format_truncated_list(names) if names else ""
