"""Whom a poll needs, and which time it reserves. No poll reserves a time that is taken, unless its organizer insists.

A user who is not free in gained time blocks the change if the poll needs them. Otherwise, that time is `unreserved`.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from typing import Literal

from common.domain.intervals import Intervals, clip, intersect, merge, subtract
from common.domain.timezones import get_day_bounds
from user_service.contrib.meetings.models import change_rules
from user_service.contrib.meetings.models.aggregate import EventAggregate
from user_service.contrib.meetings.models.attendance import (
    add_meeting_hours,
    compute_added_intervals,
    compute_reserved_time,
    compute_unmarked_meetings,
    get_unreserved_time,
)
from user_service.contrib.meetings.models.change_rules import Conflicts, Gain, Gains
from user_service.contrib.meetings.models.event import Event
from user_service.contrib.meetings.models.participant import Participant
from user_service.contrib.meetings.models.times import Slot

# The names of participants, or True for all whom the poll needs.
ParticipantSelection = Sequence[str] | Literal[True]


@dataclass(frozen=True, slots=True)
class Needs:
    """Who has to be free for a poll's meetings.

    Attributes:
        if_free: Without it, the poll's required participants and its quorum decide, but no guest blocks. With True,
            guests do. Names replace the quorum, and the default that everyone is required.
        buffer: The minutes that those whom `if_free` covers need before and after a meeting.
        known_absences: By name, the dates that the organizer knows a participant to miss. They block nothing.
    """

    if_free: ParticipantSelection | None = None
    buffer: int = 0
    known_absences: Mapping[str, Collection[date]] = field(default_factory=dict)

    def get_gains(self, old: EventAggregate, new: EventAggregate, now: datetime) -> Gains:
        """Return what to check. The names in `if_free` stay as given. Someone who has not answered is never free."""
        gains = self._get_new_time(old, new, now) if old.event.meetings != new.event.meetings else {}
        if old.event.slot is None:
            return gains

        # A user's meeting that gains time, or for which she is named, is checked in all the time that she lacks.
        buffered_names = self._get_buffered_names(new)
        for name in dict.fromkeys([*gains, *self._names]):
            user = old.get_participant(name)
            if not (user and user.reserves_time):
                continue
            own_gains = gains.get(name, ())
            meetings = new.event.upcoming_meetings(now) if name in self._names else [gain.slot for gain in own_gains]
            buffer = self.buffer if name in buffered_names else 0
            lacking = _compute_lacking_time(old.event, user, meetings, buffer)
            by_slot = {gain.slot: gain for gain in (*own_gains, *lacking)}  # the lacking time includes the new time
            gains[name] = tuple(sorted(by_slot.values()))
        return gains

    @property
    def _names(self) -> Sequence[str]:
        """The names that `if_free` lists."""
        return () if self.if_free is True or self.if_free is None else self.if_free

    def _get_buffered_names(self, aggregate: EventAggregate) -> Sequence[str]:
        if self.if_free is True:
            return [participant.name for participant in aggregate.required_participants]
        return self._names

    def _get_new_time(self, old: EventAggregate, new: EventAggregate, now: datetime) -> dict[str, tuple[Gain, ...]]:
        users = [participant for _, participant in new.reserving_participants]
        counts_guests = users and self.if_free is None and new.event.get_poll().min_attendees
        unbuffered = change_rules.get_gains(old, new, now)
        buffered = change_rules.get_gains(old, new, now, self.buffer) if self.buffer else unbuffered
        checked = new.participants.values() if counts_guests else users
        gains = {participant.name: unbuffered.get(participant.name, ()) for participant in checked}

        for name in self._get_buffered_names(new):
            if participant := new.get_participant(name):
                gains.pop(participant.name, None)
                gains[name] = buffered.get(participant.name, ())
            else:
                gains[name] = change_rules.compute_gains(new.event.meetings)
        return gains

    def get_blocking(self, aggregate: EventAggregate, busy: Conflicts) -> Conflicts:
        """Return those conflicts with which the poll cannot meet."""
        dates = {slot: day for day, slot in aggregate.event.meetings_by_date.items()}
        required = self._get_required(aggregate)
        dates_below_quorum = _get_dates_below_quorum(aggregate, busy) if self.if_free in (None, True) else set()
        blocking = {}
        for name, slots in busy.items():
            participant = aggregate.get_participant(name)
            if participant is None or name in self._names:
                days = set(dates.values())
            elif participant.reserves_time or self.if_free is True:
                days = set(dates.values()) if aggregate.resolve_name(name) in required else dates_below_quorum
            else:
                continue
            days = days.difference(self.known_absences.get(name, ()))
            if missed := [slot for slot in slots if dates[slot] in days]:
                blocking[name] = missed
        return blocking

    def _get_required(self, aggregate: EventAggregate) -> Collection[str]:
        poll = aggregate.event.get_poll()
        needs_everyone = self.if_free in (None, True) and not (aggregate.has_required or poll.min_attendees)
        return aggregate.participants.keys() if needs_everyone else poll.required_names


def get_reservation_gains(old: EventAggregate, new: EventAggregate, now: datetime) -> Gains:
    """Return the upcoming time that an edit would reserve for each user, and that was not reserved for them before."""
    gains = {}
    unchanged = list(old.participants.values()) if old.event.meetings == new.event.meetings else []
    for owner, participant in new.reserving_participants:
        if participant in unchanged:
            continue
        former = [other for other_owner, other in old.reserving_participants if other_owner == owner]
        had = [part for other in former for part in compute_reserved_time(old.event, other)]
        had = [old.event.localize_slot(part, new.event.timezone) for part in had]
        not_wanted = subtract(new.event.meetings, compute_reserved_time(new.event, participant))
        gains[participant.name] = change_rules.compute_gains(
            new.event.upcoming_meetings(now), old_meetings=merge([*had, *not_wanted])
        )
    return gains


def with_unreserved_time(old: Event, new: EventAggregate, gains: Gains, busy: Conflicts) -> EventAggregate:
    """Record the gained time in which users are busy, or which they have not marked themselves.

    Time that was not reserved, nor checked now, stays so.
    """
    if not new.event.rules.takes_answers:
        return new
    checked_names = {new.resolve_name(name): name for name in gains}
    is_rescheduled = old.meetings != new.event.meetings
    participants = dict(new.participants)
    for key, participant in new.participants.items():
        name = checked_names.get(key, "")
        can_lose_time = is_rescheduled or name in busy or (participant.marks and participant.marks.offered)
        if not (participant.unreserved or (participant.reserves_time and can_lose_time)):
            continue
        own_gains = gains.get(name, ())
        gained = merge(part for gain in own_gains for part in gain.time)
        taken = [part for gain in own_gains if gain.slot in busy.get(name, ()) for part in gain.time]
        if gained:
            taken += intersect(gained, compute_added_intervals(new.event, participant, gained[0][0], gained[-1][1]))
        former = merge([*get_unreserved_time(old, participant), *compute_unmarked_meetings(old, participant)])
        participants[key] = _with_unreserved(new.event, participant, merge([*subtract(former, gained), *taken]))
    return replace(new, participants=participants)


def with_attendance(event: Event, user: Participant, meetings: Mapping[date, Slot]) -> Participant:
    """Return the answer of a user who attends these meetings after all. She stays left out of all others."""
    missing = merge([*get_unreserved_time(event, user), *compute_unmarked_meetings(event, user)])
    user = replace(user, unreserved=subtract(missing, merge(meetings.values())))
    marks = user.marks
    if marks is None:
        return user
    slots = [get_day_bounds(day, event.tz) if event.is_all_day else slot for day, slot in meetings.items()]
    marks = replace(marks, hours=add_meeting_hours(marks.hours, event, slots, marks.timezone))
    if offered := marks.offered:  # she has not seen the other hours that were added for her, so they do not become hers
        offered_hours = add_meeting_hours(offered.hours, event, slots, offered.timezone)
        marks = replace(marks, offered=offered._replace(hours=offered_hours))
    return user.with_answer(marks)


def with_all_time_reserved(aggregate: EventAggregate) -> EventAggregate:
    return aggregate.map_participants(lambda participant: replace(participant, unreserved=()))


def follow_timezone_change(old: Event, new: EventAggregate) -> EventAggregate:
    """Move unreserved time with its meetings, some of which the poll's new time zone has shifted."""
    meetings = new.event.meetings

    def move(participant: Participant) -> Participant:
        moved = []
        for old_start, old_end in old.meetings if participant.unreserved else ():
            start, end = min(meetings, key=lambda slot: abs(slot[0] - old_start))
            for part_start, part_end in clip(participant.unreserved, old_start, old_end):
                moved.append((start + part_start - old_start, end + part_end - old_end))
        return replace(participant, unreserved=merge(moved))

    return new.map_participants(move)


def _compute_lacking_time(old: Event, user: Participant, meetings: Sequence[Slot], buffer: int) -> tuple[Gain, ...]:
    """Return all that a user would gain from those of `meetings` that overlap time which `old` has not reserved."""
    reserved = compute_reserved_time(old, user)
    missing = subtract(old.without_dates(user.absences).meetings, reserved)
    incomplete = [slot for slot in meetings if clip(missing, *slot)]
    return change_rules.compute_gains(incomplete, buffer, reserved)


def _with_unreserved(event: Event, participant: Participant, time: Intervals) -> Participant:
    """Store only what the answer does not imply: time of meetings that the participant attends, and has marked."""
    if time:
        time = intersect(time, compute_reserved_time(event, replace(participant, unreserved=())))
    return replace(participant, unreserved=time)


def _get_dates_below_quorum(aggregate: EventAggregate, busy: Conflicts) -> set[date]:
    participants = aggregate.participants.values()
    quorum = min(aggregate.event.get_poll().min_attendees or 0, len(participants))
    return {
        day
        for day, slot in aggregate.event.meetings_by_date.items()
        if sum(day not in other.absences and slot not in busy.get(other.name, ()) for other in participants) < quorum
    }
