"""A slow, simple model of the rules of a meeting. It compares sets of minutes, and shares no code with the product.

A series has up to four periods: weeks, fortnights or months. Each kind of series includes 31 March 2030, on which
Europe/Berlin changes its clocks.
"""

import calendar
from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime, time, timedelta
from itertools import combinations
from typing import NamedTuple
from zoneinfo import ZoneInfo

from hypothesis import strategies as st

TIMEZONE = "Europe/Berlin"
START = datetime(2030, 3, 1, tzinfo=UTC)  # before all meetings
FIRST_MONDAY = date(2030, 3, 11)
PERIODS = range(4)


class Time(NamedTuple):
    """When a meeting takes place in each period: on Monday (0) or Tuesday (1), some minutes after 9:00."""

    weekday: int
    offset: int
    length: int


class Destination(NamedTuple):
    """Where to move one date. `Meeting.locate` makes a slot of it."""

    place: str
    period: int
    at: Time


FIRST_TIME = Time(0, 0, 60)
times = st.builds(Time, st.sampled_from([0, 0, 0, 1]), st.sampled_from([15, 0, 60, 180]), st.sampled_from([30, 60, 90]))
periods = st.sampled_from(PERIODS)
repeats = st.sampled_from(["weekly", "weekly", None, "fortnightly", "monthly"])
first_destinations = st.builds(Destination, st.sampled_from(["week after", "shifted", "other period"]), periods, times)
places = st.sampled_from(["own day", "week after", "other period", "shifted", "back", "after other", "onto other"])
destinations = st.builds(Destination, places, periods, times)
# What holds for an attendee when a date moves.
obstacles = st.sampled_from([("declined",), ("left",), ("busy",), ("declined", "unsubscribed"), ("declined", "busy")])


def minutes(slot, buffer=0):
    return set(range(slot[0] - buffer, slot[1] + buffer))


@dataclass(frozen=True, kw_only=True)
class Meeting:
    """A meeting. Each change returns a new one, or None if it is rejected.

    `is_busy(name, minutes, buffer_minutes)` says whether someone cannot give that time, or keep that buffer free.
    """

    is_busy: object
    kind: str  # "poll", "page" or "api"
    repeat: str | None
    buffer: int = 0
    organizer: str = ""
    now: int = 0
    time: Time = FIRST_TIME
    last: int = PERIODS[-1]
    skipped: frozenset = frozenset()  # canceled periods. A moved one is not among them
    moved: dict = field(default_factory=dict)  # the slot of each moved period
    invited: frozenset = frozenset()
    left: frozenset = frozenset()
    unasked: frozenset = frozenset()  # those who have `left` a poll at another time than it has now
    left_at: dict = field(default_factory=dict)  # for each person, the meetings when they last `left`
    left_time: dict = field(default_factory=dict)  # likewise, the regular time
    unsubscribed: frozenset = frozenset()
    declined: frozenset = field(default=frozenset())  # pairs of a name and a period
    declined_at: dict = field(default_factory=dict)  # the slot that was declined, for pairs whose date has moved since

    def date(self, period, at=None):
        weekday = (at or self.time).weekday
        if self.repeat == "monthly":  # the second Monday or Tuesday
            weeks = calendar.monthcalendar(2030, FIRST_MONDAY.month + period)
            return date(2030, FIRST_MONDAY.month + period, [week[weekday] for week in weeks if week[weekday]][1])
        return FIRST_MONDAY + timedelta(weeks=period * (2 if self.repeat == "fortnightly" else 1), days=weekday)

    def slot(self, period, at=None):
        """Return when the meeting of a period takes place, or when it would `at` another time of the series."""
        if at is None and period in self.moved:
            return self.moved[period]
        at = at or self.time
        start = int(datetime.combine(self.date(period, at), time(9), ZoneInfo(TIMEZONE)).timestamp()) // 60 + at.offset
        return start, start + at.length

    def locate(self, period, destination):
        place, other, at = destination
        other_start, other_end = self.slot(other)
        return {
            "own day": self.slot(period, at),
            "week after": tuple(minute + 7 * 24 * 60 for minute in self.slot(period, at)),
            "other period": self.slot(other, at),
            "shifted": tuple(minute + 15 for minute in self.slot(period)),
            "back": self.slot(period, self.time),
            "after other": (other_end, other_end + at.length),
            "onto other": (other_start, other_start + at.length),
        }[place]

    @property
    def periods(self):
        return [period for period in range(self.last + 1 if self.repeat else 1) if period not in self.skipped]

    @property
    def upcoming(self):
        return [period for period in self.periods if self.slot(period)[1] > self.now]

    @property
    def regular(self):
        return [period for period in self.periods if period not in self.moved]

    @property
    def meetings(self):
        return sorted(map(self.slot, self.periods))

    @property
    def is_possible(self):
        """Whether one date has the regular time, and no two upcoming dates overlap."""
        pairs = combinations([minutes(self.slot(period)) for period in self.upcoming], 2)
        return bool(self.regular) and not any(one & other for one, other in pairs)

    def is_expected(self, name, period):
        return name in self.invited - self.left and (name, period) not in self.declined

    def attended(self, name):
        """Return the upcoming periods in which someone is expected."""
        return [period for period in self.upcoming if self.is_expected(name, period)]

    def slots(self, name):
        return sorted(self.slot(period) for period in self.attended(name))

    def entries(self, name):
        """Return the slots of each of a person's calendar entries: the regular dates together, each moved one alone."""
        entries = {}
        for period in self.periods:
            if self.is_expected(name, period) or (self.kind, name) == ("poll", "Ann"):  # she organizes it
                entries.setdefault(period if period in self.moved else "regular", []).append(self.slot(period))
        return entries

    def reschedule(self, **fields):
        """Change the schedule. A decline holds while its date overlaps the declined time, or gains no time.

        A move holds while its period is in the series, and has another time. A period that has left stays skipped.
        Someone who has unsubscribed stays declined for a moved date that is canceled.
        """
        new = replace(self, **fields)
        skipped = new.skipped | {period for period in new.moved if period > new.last}
        moved = {
            period: slot
            for period, slot in new.moved.items()
            if period not in skipped and slot != new.slot(period, new.time)
        }
        new = replace(new, skipped=skipped, moved=moved)
        just_moved = {period for period, slot in moved.items() if slot not in self.meetings}
        declined, declined_at = set(), dict(self.declined_at)
        for name, old_period in sorted(self.declined):
            old_slot = self.slot(old_period)
            slot = old_slot if name in self.unsubscribed else self.declined_at.get((name, old_period), old_slot)
            if (name, old_period) not in declined:
                declined_at[name, old_period] = slot
            for period in {old_period} | just_moved:
                time = minutes(new.slot(period))
                if time & minutes(slot) or time <= minutes(old_slot):
                    declined.add((name, period))
                    declined_at[name, period] = slot
        silent = {(name, period) for name, period in self.declined if name in self.unsubscribed}
        canceled = {(name, period) for name, period in silent if period in self.moved and period in skipped}
        new = replace(new, declined=frozenset(declined | canceled), declined_at=declined_at)
        return new.end_declines() if self.kind == "poll" else new

    def end_declines(self):
        """A poll leaves out those who have declined none of its present time."""
        time = set().union(*map(minutes, self.meetings))
        ended = {name for name in self.left - self.unasked if not any(minutes(at) & time for at in self.left_at[name])}
        return replace(self, unasked=self.unasked | ended)

    def save(self):
        """Complete a change. Only someone who is still out of a date keeps the time that they declined."""
        return replace(self, declined_at={pair: at for pair, at in self.declined_at.items() if pair in self.declined})

    def cancel(self):
        return self.reschedule(skipped=frozenset(PERIODS))

    def move_date(self, period, slot):
        """Move one date. Someone who has unsubscribed would not hear of a new invitation, and stays declined."""
        new = self.reschedule(moved=self.moved | {period: slot})
        silent = self.unsubscribed - self.left  # someone who has left returns only at their own request
        return new.decline_date(period, {name for name in silent if (name, period) in self.declined})

    def decline_date(self, period, names):
        return replace(self, declined=self.declined | {(name, period) for name in names})

    def move(self, at):
        """Move the series. A booking that gains time invites those again who have `left` at a time that it avoids."""
        new = self.reschedule(time=at)

        def overlaps(other):
            return any(minutes(self.slot(period, other)) & minutes(new.slot(period)) for period in new.regular)

        silent = {name for name in self.invited & self.unsubscribed if not self.attended(name)}
        leaving = set() if overlaps(self.time) else silent - self.left
        for name in leaving:
            new = new.decline(name)
        if self.kind == "poll":
            return replace(new, unasked=new.unasked | leaving)
        if not set().union(*map(minutes, new.meetings)).difference(*map(minutes, self.meetings)):
            return new
        returning = {name for name in self.left - self.unsubscribed if not overlaps(self.left_time[name])}
        for period in new.periods:
            if new.slot(period) in self.moved.values():  # it keeps the time that they declined
                new = new.decline_date(period, returning)
        return replace(new, left=new.left - returning)

    def decline(self, name):
        history = {"left_at": self.left_at | {name: self.meetings}, "left_time": self.left_time | {name: self.time}}
        return replace(self, left=self.left | {name}, **history)

    def add(self, name):
        declined = frozenset(pair for pair in self.declined if pair[0] != name)
        absent = {"left": self.left - {name}, "unasked": self.unasked - {name}}
        return replace(self, invited=self.invited | {name}, declined=declined, **absent).save()

    def remove(self, name):
        return replace(self.add(name), invited=self.invited - {name}, unsubscribed=self.unsubscribed - {name})

    def conflicts(self, new):
        """Return, by name, the periods in which `new` takes time that this meeting did not have, from someone busy."""
        conflicts = {}
        for name in new.invited:
            had = {minute for slot in self.slots(name) for minute in minutes(slot)}
            had_buffer = {minute for slot in self.slots(name) for minute in minutes(slot, self.buffer)}
            for period in new.attended(name):
                slot = new.slot(period)
                if self.is_busy(name, minutes(slot) - had, minutes(slot, new.buffer) - had_buffer):
                    conflicts.setdefault(name, set()).add(period)
        return conflicts

    def reject_if_busy(self, new):
        return None if self.conflicts(new) else new

    def decline_if_busy(self, new):
        is_rescheduled = self.meetings != new.meetings
        for name, busy in self.conflicts(new).items():
            has_no_date_left = busy == set(new.attended(name))
            stays_away = is_rescheduled and name in self.invited and bool(self.upcoming) and not self.attended(name)
            if name == self.organizer or (has_no_date_left and not stays_away):
                return None
            if has_no_date_left and name in self.left:
                new = replace(new, left=new.left | {name})  # with the time that they declined
            else:
                new = replace(new, declined=new.declined | {(name, period) for period in busy})
        return new
