"""Preview the effects of rescheduling an event, and compute the dates on which to search for a new time."""

from dataclasses import dataclass
from datetime import date, datetime

from common.domain.recurrence import FORTNIGHTLY, MONTHLY
from common.domain.timezones import DAY, to_local
from common.domain.window import MAX_SERIES_DAYS
from user_service.contrib.events.models import Event, EventAggregate, Participant, Series, Slot
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.events.services.availability import get_conflicts
from user_service.contrib.events.services.booking import build_rescheduled_booking
from user_service.contrib.events.services.conflicts import check_conflicts

_WEEK = 7 * DAY
_SEARCH_WEEKS = 2  # for a single meeting


@dataclass(frozen=True, slots=True, kw_only=True)
class SchedulePreview:
    """The consequences of a new schedule.

    Attributes:
        event: The event with that schedule.
        conflicts: The new meetings of a series at which participants are not free, by name.
        dropped: The meetings of the old series that have no counterpart in the new one.
        invited_again: The names of those who had declined, and are free at the new time.
    """

    event: Event
    conflicts: dict[str, list[Slot]]
    dropped: list[Slot]
    invited_again: list[str]

    @property
    def needs_confirmation(self) -> bool:
        return bool(self.conflicts or self.dropped)


def preview_schedule(
    aggregate: EventAggregate, slot: Slot, series: Series | None, credentials: Credentials
) -> SchedulePreview:
    """Return what `schedule_event` would do to a booking, without saving. Raise the errors that it would raise."""
    credentials.check_organizer(aggregate.event)
    rescheduled = build_rescheduled_booking(aggregate, slot, series, credentials.caller)
    event = rescheduled.event
    new_meetings = set(event.meetings) - set(aggregate.event.meetings)
    conflicts = {}
    # Without new meetings, `build_rescheduled_booking` has not checked that the caller may see the participants'
    # availability, so no conflicts may be revealed.
    if new_meetings:
        tolerated_conflicts = check_conflicts(aggregate, event, _participants_by_name(rescheduled), event.buffer or 0)
        for name, slots in tolerated_conflicts.items():
            if new_conflicts := [meeting for meeting in slots if meeting in new_meetings]:
                conflicts[name] = new_conflicts
    return SchedulePreview(
        event=event,
        conflicts=conflicts,
        dropped=compute_dropped_meetings(aggregate.event, event),
        invited_again=sorted(_participants_by_name(rescheduled).keys() - _participants_by_name(aggregate).keys()),
    )


def get_restore_conflicts(
    aggregate: EventAggregate, slot: Slot, series: Series, restored: Slot, credentials: Credentials
) -> dict[str, list[Slot]]:
    """Return the conflicts, by participant name, that restoring the skipped meeting `restored` would cause.

    `slot` and `series` are the schedule that includes this meeting again. In a poll, only the required participants
    count.
    """
    if aggregate.event.is_booking:
        return preview_schedule(aggregate, slot, series, credentials).conflicts
    required = {participant.name: participant for participant in aggregate.required_participants}
    return get_conflicts(aggregate, required, [restored])


def compute_dropped_meetings(old: Event, new: Event) -> list[Slot]:
    """Return the meetings of the old series that have no counterpart in the same week, fortnight or month."""
    if not (old.series and new.series):
        return []
    repeat = new.series.repeat
    first_monday = _get_monday(min(old.occurrences))

    def get_period(day: date) -> int:
        if repeat == MONTHLY:
            return day.year * 12 + day.month
        return (day - first_monday) // (2 * _WEEK if repeat == FORTNIGHTLY else _WEEK)

    new_periods = {get_period(day) for day in new.occurrences if day not in new.skipped_dates}
    return [
        slot
        for day, slot in old.occurrences.items()
        if day not in old.skipped_dates and get_period(day) not in new_periods
    ]


def compute_search_dates(event: Event, now: datetime) -> tuple[date, date]:
    """Return the first and the exclusive last date on which to search for a new time.

    The search begins in the week of the next meeting. For a series, it covers the weeks or months that remain, so that
    every suggestion has as many meetings as the series has left.
    """
    today = now.astimezone(event.tz).date()
    dates = [to_local(start, event.tz).date() for start, _ in event.upcoming_meetings(now)] or [today]
    start = _get_monday(dates[0])
    if event.series is None:
        end = start + _SEARCH_WEEKS * _WEEK
    elif event.series.repeat == MONTHLY:
        start = dates[0].replace(day=1)
        end = _get_first_of_next_month(dates[-1])
    else:
        end = _get_monday(dates[-1]) + (2 * _WEEK if event.series.repeat == FORTNIGHTLY else _WEEK)
    start = max(start, today)
    return start, min(end, start + MAX_SERIES_DAYS * DAY)


def _get_monday(day: date) -> date:
    return day - day.weekday() * DAY


def _get_first_of_next_month(day: date) -> date:
    return (day.replace(day=1) + 31 * DAY).replace(day=1)


def _participants_by_name(aggregate: EventAggregate) -> dict[str, Participant]:
    return {participant.name: participant for participant in aggregate.participants.values()}
