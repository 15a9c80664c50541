"""The list of a series' dates, on the event page and on the page behind the link in an email."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from zoneinfo import ZoneInfo

from django.utils import timezone

from common.domain.timezones import to_epoch_minutes, to_local
from common.web.formatting import format_day, format_time_of_day
from user_service.contrib.events.formatting import format_other_time, format_truncated_list
from user_service.contrib.events.models import EventAggregate, Participant, Slot
from user_service.contrib.events.models.changes import Conflicts
from user_service.contrib.events.services.attendance import get_busy_absences
from user_service.contrib.pages.paths import event_path

EXPANDED_DATES = 4  # later dates are collapsed


@dataclass(frozen=True, slots=True, kw_only=True)
class DateRow:
    """An upcoming date of a series.

    Attributes:
        value: The ISO date in the event's time zone. `label` and `time` are in that of the visitor.
        moved_path: If the date was moved, the page of its meeting. Then `label` and `time` are those of that meeting.
        previous_time: When a moved date would have started.
        is_declined: The visitor has declined the date.
        is_busy: The visitor is not free. That is a conflict unless they have declined the date.
        declined_names: The others who have declined the date.
        conflict_names: The others who are expected, but no longer free.
    """

    value: str
    label: str
    time: str
    has_meeting: bool
    moved_path: str
    previous_time: str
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
    conflicts: Conflicts,
    tz: ZoneInfo,
    *,
    is_organizer: bool = False,
    changed_date: str = "",
) -> DateList | None:
    """Return the upcoming dates, or None for a single meeting. Only the organizer sees the others' declines."""
    event = aggregate.event
    if not (event.slot and event.series):
        return None
    is_all_day = event.all_day_date(event.slot) is not None
    others = [other for other in aggregate.participants.values() if other is not visitor] if is_organizer else []
    meetings, now = set(event.meetings), to_epoch_minutes(timezone.now())
    busy_slots = {*conflicts.get(visitor.name, ()), *get_busy_absences(aggregate, visitor)} if visitor else set()

    def build_row(day: date, slot: Slot) -> DateRow:
        moved = event.moved_dates.get(day)
        start = to_local(moved.start if moved else slot[0], event.tz if is_all_day else tz)
        declined_names = [other.name for other in others if day in other.absences]
        conflict_names = [other.name for other in others if slot in conflicts.get(other.name, ())]
        return DateRow(
            value=day.isoformat(),
            label=format_day(start),
            time="" if is_all_day else format_time_of_day(start),
            has_meeting=slot in meetings,
            moved_path=event_path(moved.meeting_id) if moved else "",
            previous_time=format_other_time(to_local(slot[0], tz), start) if moved else "",
            is_declined=visitor is not None and day in visitor.absences,
            is_busy=slot in busy_slots,
            declined_names=format_truncated_list(declined_names) if declined_names else "",
            conflict_names=format_truncated_list(conflict_names) if conflict_names else "",
        )

    rows = [build_row(day, slot) for day, slot in event.all_occurrences.items() if slot[1] > now]
    return DateList(rows, changed_date) if rows else None
