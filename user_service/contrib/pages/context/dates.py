"""The list of a series' dates, on the event page and on the page behind the link in an email."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date
from operator import itemgetter
from zoneinfo import ZoneInfo

from django.utils import timezone

from common.domain.timezones import to_epoch_minutes, to_local
from common.web.formatting import format_day, format_time_of_day
from user_service.contrib.meetings.formatting import format_other_time, format_truncated_list
from user_service.contrib.meetings.models import EventAggregate, Participant, Slot
from user_service.contrib.meetings.models.attendance import compute_left_out
from user_service.contrib.meetings.models.change_rules import Conflicts
from user_service.contrib.meetings.permissions import Credentials
from user_service.contrib.meetings.services.earlier_parts import can_restore
from user_service.contrib.meetings.services.rsvp import get_busy_absences

EXPANDED_DATES = 4  # later dates are collapsed


@dataclass(frozen=True, slots=True, kw_only=True)
class DateRow:
    """An upcoming date of a series.

    Attributes:
        value: The ISO date in the event's time zone. `label` and `time` are in that of the visitor.
        can_change: The organizer can move or cancel the date.
        previous_time: When a moved date would have started.
        is_invited: The date takes place, and the visitor attends it or has declined it.
        is_declined: The visitor has declined the date.
        is_left_out: A poll has left the visitor out of the date.
        is_busy: The visitor is not free. That is a conflict unless they have declined the date.
        declined_names: The others who have declined the date, or are left out of it.
        conflict_names: The others who are expected, but no longer free.
    """

    value: str
    label: str
    time: str
    previous_time: str
    has_meeting: bool = False
    can_change: bool = False
    is_invited: bool = False
    is_declined: bool = False
    is_left_out: bool = False
    is_busy: bool = False
    declined_names: str = ""
    conflict_names: str = ""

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
    conflicts: Conflicts | None,
    tz: ZoneInfo,
    *,
    changed_date: str = "",
) -> DateList | None:
    """Return the upcoming dates, or None for a single meeting. Only the organizer sees the others' declines.

    If `conflicts` is None, the visitor must not learn when anyone is busy.
    """
    event = aggregate.event
    if not (event.slot and event.series):
        return None
    is_all_day = event.all_day_date(event.slot) is not None
    is_organizer = credentials.is_organizer(event)
    others = [other for other in aggregate.participants.values() if other is not visitor] if is_organizer else []
    meetings, moved_dates = event.meetings_by_date, event.moved_dates
    busy_slots = set()
    if visitor and conflicts is not None:
        busy_slots = {*conflicts.get(visitor.name, ()), *get_busy_absences(aggregate, visitor, credentials)}
    conflicts_of_others = {other.name: conflicts.get(other.name, ()) for other in others} if conflicts else {}

    left_out = aggregate.left_out_for_owner(visitor) if visitor else {}
    missed_by_others = {other.name: {*other.absences, *compute_left_out(event, other)} for other in others}
    occurrences, has_several_regular_dates = event.all_occurrences, len(event.regular.meetings) > 1

    def build_row(day: date, slot: Slot) -> DateRow:
        start = to_local(slot[0], event.tz if is_all_day else tz)
        regular_start, _ = occurrences[day]
        row = DateRow(
            value=day.isoformat(),
            label=format_day(start),
            time="" if is_all_day else format_time_of_day(start),
            previous_time=format_other_time(to_local(regular_start, tz), start) if day in moved_dates else "",
        )
        if day not in meetings:
            return row
        return replace(
            row,
            has_meeting=True,
            can_change=day in moved_dates or has_several_regular_dates,
            is_invited=visitor is not None and day not in left_out,
            is_left_out=day in left_out,
            is_declined=visitor is not None and day in visitor.absences,
            is_busy=slot in busy_slots,
            declined_names=_format_names([name for name, days in missed_by_others.items() if day in days]),
            conflict_names=_format_names([name for name, slots in conflicts_of_others.items() if slot in slots]),
        )

    now = timezone.now()
    slots = sorted(event.slots_by_date.items(), key=itemgetter(1))
    upcoming = [(day, slot) for day, slot in slots if slot[1] > to_epoch_minutes(now)]
    rows = [build_row(day, slot) for day, slot in upcoming if day in meetings or can_restore(event, day, now)]
    return DateList(rows, changed_date) if rows else None


def _format_names(names: Sequence[str]) -> str:
    return format_truncated_list(names) if names else ""
