"""A slow, simple model of the rules of a meeting. It compares sets of minutes, and shares no code with the product.

A series has up to four periods: weeks, fortnights or months. Each kind of series includes 31 March 2030, on which
Europe/Berlin changes its clocks.
"""

import calendar
from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime, time, timedelta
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


FIRST_TIME = Time(0, 0, 60)
times = st.builds(Time, st.sampled_from([0, 0, 0, 1]), st.sampled_from([15, 0, 60, 180]), st.sampled_from([30, 60, 90]))
periods = st.sampled_from(PERIODS)
repeats = st.sampled_from(["weekly", "weekly", None, "fortnightly", "monthly"])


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
    skipped: frozenset = frozenset()
    invited: frozenset = frozenset()
    left: frozenset = frozenset()
    unsubscribed: frozenset = frozenset()
    declined: frozenset = field(default=frozenset())  # pairs of a name and a period

    def date(self, period, at=None):
        weekday = (at or self.time).weekday
        if self.repeat == "monthly":  # the second Monday or Tuesday
            weeks = calendar.monthcalendar(2030, FIRST_MONDAY.month + period)
            return date(2030, FIRST_MONDAY.month + period, [week[weekday] for week in weeks if week[weekday]][1])
        return FIRST_MONDAY + timedelta(weeks=period * (2 if self.repeat == "fortnightly" else 1), days=weekday)

    def slot(self, period, at=None):
        at = at or self.time
        start = int(datetime.combine(self.date(period, at), time(9), ZoneInfo(TIMEZONE)).timestamp()) // 60 + at.offset
        return start, start + at.length

    @property
    def periods(self):
        return [period for period in range(self.last + 1 if self.repeat else 1) if period not in self.skipped]

    @property
    def upcoming(self):
        return [period for period in self.periods if self.slot(period)[1] > self.now]

    def attended(self, name):
        """Return the upcoming periods in which someone is expected."""
        if name not in self.invited or name in self.left:
            return []
        return [period for period in self.upcoming if (name, period) not in self.declined]

    def slots(self, name):
        return [self.slot(period) for period in self.attended(name)]

    def move(self, at):
        def overlaps(period):
            return bool(minutes(self.slot(period)) & minutes(self.slot(period, at)))

        new = replace(self, time=at, declined=frozenset(pair for pair in self.declined if overlaps(pair[1])))
        if any(map(overlaps, new.periods)):
            return new
        silent = {name for name in self.invited & self.unsubscribed if not self.attended(name)}
        return replace(new, left=frozenset(silent | (self.left if self.kind == "poll" else set())))

    def decline(self, name):
        return replace(self, left=self.left | {name})

    def add(self, name):
        declined = frozenset(pair for pair in self.declined if pair[0] != name)
        return replace(self, invited=self.invited | {name}, left=self.left - {name}, declined=declined)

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
        is_rescheduled = [self.slot(period) for period in self.periods] != [new.slot(period) for period in new.periods]
        for name, busy in self.conflicts(new).items():
            has_no_date_left = busy == set(new.attended(name))
            stays_away = is_rescheduled and name in self.invited and bool(self.upcoming) and not self.attended(name)
            if name == self.organizer or (has_no_date_left and not stays_away):
                return None
            if has_no_date_left and name in self.left:
                new = new.decline(name)
            else:
                new = replace(new, declined=new.declined | {(name, period) for period in busy})
        return new
