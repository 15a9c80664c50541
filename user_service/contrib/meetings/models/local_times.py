"""Keep the local time of meetings when the rules of their time zone change.

A meeting does what its calendar file says. A series, its moved dates and an all-day meeting keep their local time, and
a single meeting keeps its instant. An event has only instants, so the store saves `LocalTimes` beside them, and applies
these whenever it loads the event.
"""

from collections.abc import Mapping
from dataclasses import replace
from datetime import date, datetime, time
from typing import NamedTuple

from common.domain.recurrence import iter_series_dates
from common.domain.timezones import DAY_MINUTES, compute_meeting_end, from_local, get_day_bounds, to_local
from user_service.contrib.meetings.models.event import Event, Series, Shift
from user_service.contrib.meetings.models.times import Slot


class LocalSlot(NamedTuple):
    """A slot in local time. An all-day meeting has no `start`. Only a slot that `lasts_a_day` can change length."""

    day: date
    start: time | None
    lasts_a_day: bool


class LocalTimes(NamedTuple):
    """What the instants of an event meant when it was saved.

    The stored value can be older than the event's last edit, so it counts only for instants that still match.

    Attributes:
        slots: The first meeting and the moved dates.
        rule: How the series repeated, without its exceptions.
        starts: What that rule gave for each date. New rules may shift only the later ones.
    """

    timezone: str
    slots: Mapping[Slot, LocalSlot]
    rule: Series | None
    starts: Mapping[date, int]


def build_local_times(event: Event) -> LocalTimes | None:
    """Return None if the event keeps its instant, or is not scheduled."""
    if not (event.slot and (event.series or event.all_day_date(event.slot))):
        return None
    slots = [event.slot, *(moved.slot for moved in event.moved_dates.values())]
    rule = event.series.rule if event.series else None
    return LocalTimes(event.timezone, {slot: _to_local_slot(event, slot) for slot in slots}, rule, _get_starts(event))


def apply_local_times(event: Event, saved: LocalTimes) -> Event:
    """Return the event with the instants that its local times have under the rules in use."""
    is_same_kind = event.timezone == saved.timezone and bool(event.series) == bool(saved.rule)
    if not (event.slot and event.slot in saved.slots and is_same_kind):
        return event
    first = _skip_missing_times(event, saved.slots[event.slot])
    resolved = replace(event, slot=_resolve(event, event.slot, first))
    starts = _get_starts(replace(resolved, series=saved.rule))
    shifts = [Shift(old, starts[day]) for day, old in saved.starts.items() if day in starts]
    if event.series:
        moved_dates = []
        for moved in event.series.moved:
            slot = _resolve(event, moved.slot, saved.slots[moved.slot]) if moved.slot in saved.slots else moved.slot
            moved_dates.append(moved._replace(slot=slot))
            shifts.append(Shift(moved.slot[0], slot[0], moved.first_day))
        resolved = replace(resolved, series=event.series._replace(moved=tuple(moved_dates)))
    if resolved == event and starts == saved.starts:
        return event
    shifts = [shift for shift in shifts if shift.old_start != shift.new_start]
    return replace(resolved, shifts=tuple(shifts), has_unsaved_shift=True)


def get_unambiguous_shifts(event: Event) -> list[Shift]:
    """Return the shifts, except where someone has since given a meeting its old instant, which is then its own."""
    starts: set[tuple[int, date | None]] = {(start, None) for start in _get_starts(event).values()}
    starts.update((moved.slot[0], moved.first_day) for moved in event.moved_dates.values())
    return [shift for shift in event.shifts if (shift.old_start, shift.first_day) not in starts]


def _get_starts(event: Event) -> dict[date, int]:
    return {day: start for day, (start, _) in event.occurrences.items()}


def _to_local_slot(event: Event, slot: Slot) -> LocalSlot:
    start = to_local(slot[0], event.tz)
    lasts_a_day = slot[1] == compute_meeting_end(slot[0], DAY_MINUTES, event.tz)
    return LocalSlot(start.date(), None if event.all_day_date(slot) else start.time(), lasts_a_day)


def _resolve(event: Event, slot: Slot, local: LocalSlot) -> Slot:
    if local.start is None:
        return get_day_bounds(local.day, event.tz)
    start, minutes = slot[0], slot[1] - slot[0]
    local_start = datetime.combine(local.day, local.start)
    if to_local(start, event.tz) != local_start:  # otherwise it stays, even in the second of two equal hours
        start = from_local(local_start, event.tz)
    end = compute_meeting_end(start, DAY_MINUTES, event.tz) if local.lasts_a_day else start + minutes
    return start, end


def _skip_missing_times(event: Event, first: LocalSlot) -> LocalSlot:
    """Return the first meeting of a series whose local time exists, or else `first`.

    A series omits a date on which a DST transition skips its time. All dates take their time from the first one.
    """
    if event.series is None or first.start is None:
        return first
    for day in iter_series_dates(first.day, event.series.until, event.series.repeat):
        start = datetime.combine(day, first.start)
        is_meeting = day == first.day or day not in event.series.skipped
        if is_meeting and to_local(from_local(start, event.tz), event.tz) == start:
            return first._replace(day=day)
    return first
