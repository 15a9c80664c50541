"""An event and the answers of its people. Minutes are those since 1970, in UTC."""

import hashlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime, timedelta
from functools import lru_cache
from typing import Any, NamedTuple, Self
from zoneinfo import ZoneInfo

import orjson

from common.domain import timezones, week
from common.domain.intervals import Intervals, UtcOffset, get_utc_offsets, to_utc_intervals
from common.domain.recurrence import iter_series_dates, iter_series_starts
from common.domain.timezones import (
    DAY,
    DAY_MINUTES,
    EPOCH,
    MINUTE,
    compute_meeting_end,
    from_local,
    get_day_bounds,
    to_local,
)
from user_service.contrib.events.identifiers import normalize_name, normalize_name_legacy

STATES = OPEN, CLOSED, AGREED = "open", "closed", "agreed"

RETENTION = timedelta(days=30)  # after the last date, or the agreed time
WEEKDAY_EVENT_RETENTION = timedelta(days=90)  # after the last change of an event on weekdays

# The available quarters of an hour as bits, by date (2026-12-21) or weekday (monday).
Hours = Mapping[str, int]
Slot = tuple[int, int]  # the first minute of a meeting, and its end
# The minute at which a meeting left some times, the ids of its users, and the times.
PastSchedule = tuple[int, Sequence[str], Sequence[Slot]]
MAX_PAST_SCHEDULES = 10  # changes of the time that are remembered


def hours_to_intervals(hours: Hours, timezone: str, start: int, end: int) -> Intervals:
    """Return when local time in the time zone is in these hours, between two minutes and in order.

    A date replaces its weekday.
    """
    since = EPOCH.toordinal()
    dates = {date.fromisoformat(day).toordinal() - since: bits for day, bits in hours.items() if day not in week.DAYS}
    weekdays = tuple(hours.get(day, week.NEVER) for day in week.DAYS)
    return _find_free(get_utc_offsets(timezones.get_timezone(timezone), start, end), frozenset(dates.items()), weekdays)


@lru_cache(maxsize=1 << 8)  # many people have the same week, and a booking looks at each twice
def _find_free(clock: tuple[UtcOffset, ...], dates: frozenset[tuple[int, int]], weekdays: tuple[int, ...]) -> Intervals:
    return to_utc_intervals(clock, dict(dates), weekdays)


def move_slot(slot: Slot, start: int, zone: ZoneInfo) -> Slot:
    """Return an equal meeting that starts at another minute."""
    is_day = slot[1] == compute_meeting_end(slot[0], DAY_MINUTES, zone)
    return start, compute_meeting_end(start, DAY_MINUTES if is_day else slot[1] - slot[0], zone)


@lru_cache(maxsize=1 << 8)  # a request asks for those of one event once for each person
def _list_agreed(slot: Slot, series: "Series | None", timezone: str, whole_day: date | None) -> Mapping[date, Slot]:
    start, zone = slot[0], timezones.get_timezone(timezone)
    if series and whole_day:
        return {day: get_day_bounds(day, zone) for day in iter_series_dates(whole_day, series.until, series.repeat)}
    starts = iter_series_starts(start, series.until, series.repeat, zone) if series else [start]
    return {to_local(at, zone).date(): move_slot(slot, at, zone) for at in starts}


class Series(NamedTuple):
    """How an agreed time repeats, until the last date. There is no meeting on the skipped dates.

    It is stored as a list, so it can have no more fields: add them to the event.
    """

    repeat: str
    until: date
    skipped: tuple[date, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Event:
    """An event: the dates or weekdays, and the hours of `timezone`, between which a group can meet.

    `start` and `end` are quarters of the day. An end that is not after the start is on the next day. `other_hours` has
    both for days that differ. `required` has the folded names of the people who must come; if it is empty, all count
    alike. `key` is the organizer's digest. The agreed `slot` is the first of several if it has a `series`. The ids of
    the users who had answered when the group agreed on it are its `members`. `invited` has the mailboxes of organizers,
    or of everyone who is invited to a booking, with their languages. Those who are `waiting` get a mail once so many
    people have answered. `creator` is the id of the user whose token created the event. `left` has the names of those
    who removed their answers after the group had agreed. `earlier` has the times at which the meeting was before.

    Only a booking has a `buffer`: its time suited all, and nobody was asked. That of a program also has a `uid` in
    calendars, and the id that the program has chosen (`booking`). Earlier releases did not store these two, so adding
    them is no change.

    `unknown` has the fields that a later release has stored. They are stored again, and never shown.
    """

    id: str
    title: str
    timezone: str
    start: int
    end: int
    created_at: datetime
    key: str
    place: str | None = None
    dates: tuple[date, ...] = ()
    weekdays: tuple[int, ...] = ()
    other_hours: Mapping[str, tuple[int, int]] = field(default_factory=dict)
    duration: int = 60
    min_attendees: int | None = None
    required: tuple[str, ...] = ()
    closes_at: int | None = None
    slot: Slot | None = None
    series: Series | None = None
    members: tuple[str, ...] = ()
    buffer: int | None = None
    uid: str | None = field(default=None, compare=False)
    booking: str | None = field(default=None, compare=False)
    invited: Mapping[str, str] = field(default_factory=dict)
    waiting: Mapping[str, int] = field(default_factory=dict)
    creator: str | None = None
    left: tuple[str, ...] = ()
    earlier: tuple[PastSchedule, ...] = ()
    unknown: dict[str, Any] = field(default_factory=dict)

    def encode(self) -> bytes:
        """Return the stored JSON, without the id, which is in the name of the key."""
        values = {name: getattr(self, name) for name in self.__slots__ if name not in ("id", "unknown")}
        values["series"] = self.series and tuple(self.series)
        return orjson.dumps(self.unknown | {k: value for k, value in values.items() if value not in (None, (), {})})

    @classmethod
    def decode(cls, event_id: str, text: bytes) -> Self:
        """Return the event of such JSON."""
        unknown = orjson.loads(text)
        stored = {name: unknown.pop(name) for name in cls.__slots__ if name in unknown}
        lists = ("weekdays", "required", "members", "left", "slot", "earlier")
        parsed: dict[str, Any] = {name: tuple(stored[name]) for name in lists if name in stored} | {
            "id": event_id,
            "created_at": datetime.fromisoformat(stored["created_at"]),
            "dates": tuple(map(date.fromisoformat, stored.get("dates", ()))),
            "other_hours": {day: tuple(sides) for day, sides in stored.get("other_hours", {}).items()},
            "unknown": unknown,
        }
        if "series" in stored:
            repeat, until, skipped = stored["series"]
            parsed["series"] = Series(repeat, date.fromisoformat(until), tuple(map(date.fromisoformat, skipped)))
        return cls(**stored | parsed)

    def state(self, now: datetime) -> str:
        """Return whether people can still answer, and if not, why."""
        if self.slot:
            return AGREED
        return CLOSED if self.closes_at is not None and EPOCH + self.closes_at * MINUTE <= now else OPEN

    def next_meeting(self, now: datetime) -> Slot | None:
        """Return the agreed time, if there is one. Of a series, it is the next meeting, or the last one."""
        upcoming = (meeting for meeting in self.meetings if EPOCH + meeting[1] * MINUTE > now)
        return next(upcoming, self.meetings[-1] if self.meetings else None)

    def is_near(self, day: date) -> bool:
        """Return whether a date can belong to this event in any time zone, where it may be the day before or after."""
        return self.dates[0] - DAY <= day <= self.dates[-1] + 2 * DAY

    def span(self) -> tuple[int, int]:
        """Return the first minute of an event with dates, and its end."""
        zone, hours = timezones.get_timezone(self.timezone), sorted(self.hours.items())
        (first, free), (last, free_last) = hours[0], hours[-1]
        sides = (first, week.to_runs(free)[0][0]), (last, week.to_runs(free_last)[-1][1])
        shown = (datetime.fromisoformat(day) + quarter * week.QUARTER_MINUTES * MINUTE for day, quarter in sides)
        start, end = (from_local(each, zone) for each in shown)
        return start, end

    @property
    def is_about_days(self) -> bool:
        """Whether the group looks for a whole day, which is the same date for people in every time zone."""
        hours = {(self.start, self.end), *self.other_hours.values()}
        return self.duration == DAY_MINUTES and hours == {(0, week.QUARTERS_PER_DAY)} and self.buffer is None

    def all_day_date(self, slot: Slot) -> date | None:
        """Return the date if this is a whole day in the event's time zone. A booking is always about exact times."""
        zone = timezones.get_timezone(self.timezone)
        day = to_local(slot[0], zone).date()
        return day if self.buffer is None and slot == get_day_bounds(day, zone) else None

    def show(self, slot: Slot, timezone: str) -> Slot:
        """Return when someone in another time zone is at a meeting: for a whole day, that is the same date there."""
        day = self.all_day_date(slot)
        return get_day_bounds(day, timezones.get_timezone(timezone)) if day else slot

    @property
    def occurrences(self) -> Mapping[date, Slot]:
        """The agreed time, and all others of its series, even skipped ones, by the date in the event's time zone."""
        return _list_agreed(self.slot, self.series, self.timezone, self.all_day_date(self.slot)) if self.slot else {}

    @property
    def all_occurrences(self) -> Mapping[date, Slot]:
        """The agreed dates, and those of the series that were left out before the one that is now the first."""
        dates = self.occurrences
        zone, first = timezones.get_timezone(self.timezone), min(dates)
        clock = to_local(dates[first][0], zone).time()
        for day in sorted(self.series.skipped if self.series else ()):
            start = from_local(datetime.combine(day, clock), zone)
            earlier = replace(self, slot=move_slot(dates[first], start, zone)).occurrences
            if day < first and first in earlier:
                return earlier
        return dates

    @property
    def meetings(self) -> list[Slot]:
        """The agreed time, and each one at which it repeats."""
        skipped = self.series.skipped if self.series else ()
        return [meeting for day, meeting in self.occurrences.items() if day not in skipped]

    def without_dates(self, days: Collection[date]) -> Self:
        """Return the event without the meetings on these dates of its series. It may have none left."""
        if not (self.series and days):
            return self
        skipped = {*self.series.skipped, *days}
        slot = next((meeting for day, meeting in self.occurrences.items() if day not in skipped), None)
        return replace(self, slot=slot, series=self.series._replace(skipped=tuple(sorted(skipped))) if slot else None)

    @property
    def days(self) -> list[str]:
        """The dates, such as 2026-12-21, or the weekdays by name."""
        return [day.isoformat() for day in self.dates] or [week.DAYS[day] for day in self.weekdays]

    @property
    def hours(self) -> Hours:
        """The hours of each date or weekday. Those after midnight belong to the next one."""
        next_days = [(day + DAY).isoformat() for day in self.dates]
        next_days += [week.DAYS[(day + 1) % len(week.DAYS)] for day in self.weekdays]
        hours: dict[str, int] = {}
        for day, next_day in zip(self.days, next_days, strict=True):
            start, end = self.other_hours.get(day, (self.start, self.end))
            hours[day] = hours.get(day, 0) | week.from_run(start, end if start < end else week.QUARTERS_PER_DAY)
            if start >= end:
                hours[next_day] = hours.get(next_day, 0) | week.from_run(0, end)
        return hours


@dataclass(frozen=True, slots=True, kw_only=True)
class Participant:
    """When one person can come: `hours` in `timezone`, including those that suit only `if_needed`.

    `asked` has the hours of the event that the person has seen, in the time zone `asked_in`, unless these are all.

    With an `email` it is the stored week of that user instead, and `hours` are those that they have seen. Another user
    who takes over the email later has another `user_id`. `key` is the digest of the person's. `former_name` is the
    folded name that the person has corrected. The person hears of the agreed time in the `mailbox`, in this `language`.
    `absences` has the dates of a series on which they cannot come, by the clock of the event. `unknown` has the fields
    that only a later release knows.
    """

    name: str
    key: str
    answered_at: datetime
    timezone: str = timezones.DEFAULT_TIMEZONE
    hours: Hours = field(default_factory=dict)
    if_needed: Hours = field(default_factory=dict)
    asked: Hours = field(default_factory=dict)
    asked_in: str = ""
    email: str = ""
    user_id: str = ""
    former_name: str = ""
    notification_email: str = ""
    language: str = ""
    absences: tuple[date, ...] = ()
    unknown: dict[str, Any] = field(default_factory=dict)

    def encode(self) -> bytes:
        """Return the stored JSON, in which the quarters of a day are hexadecimal digits."""
        values = {name: getattr(self, name) for name in self.__slots__ if name != "unknown"} | {
            name: {day: week.day_to_hex(quarters) for day, quarters in getattr(self, name).items()}
            for name in ("hours", "if_needed", "asked")
        }
        return orjson.dumps(self.unknown | {name: value for name, value in values.items() if value not in ("", {}, ())})

    @classmethod
    def decode(cls, text: bytes) -> Self:
        """Return the answer of such JSON."""
        unknown = orjson.loads(text)
        values: dict[str, Any] = {name: unknown.pop(name) for name in cls.__slots__ if name in unknown}
        values |= {"answered_at": datetime.fromisoformat(values["answered_at"]), "unknown": unknown}
        values["absences"] = tuple(map(date.fromisoformat, values.get("absences", ())))
        for name in ("hours", "if_needed", "asked"):
            values[name] = {day: week.day_from_hex(quarters) for day, quarters in values.get(name, {}).items()}
        return cls(**values)

    def resolve_seen_hours(self, event: Event) -> tuple[Hours, str]:
        """Return the hours of the event for which this answer is, and their time zone."""
        hours, zone = (self.hours, self.timezone) if self.email else (self.asked, self.asked_in)
        return hours or event.hours, event.timezone if event.is_about_days or not hours else zone

    @property
    def version(self) -> str:
        """The entity tag of this answer."""
        return f'"{hashlib.blake2b(self.encode(), digest_size=8).hexdigest()}"'


class EventAggregate(NamedTuple):
    """An event with its answers by folded name, in alphabetical order.

    `revision` counts the changes of all this, and `changed_at` is the second of the last one.
    """

    event: Event
    answers: Mapping[str, Participant]
    revision: int
    changed_at: int

    def find_key(self, name: str) -> str:
        """Return the folded name under which the answer of this person is, or will be.

        Earlier releases kept invisible characters, so two answers may differ in these alone.
        """
        folded = normalize_name(name)
        same = (key for key in self.answers if normalize_name(key) == folded)
        return next((key for key in (normalize_name_legacy(name), folded) if key in self.answers), None) or next(
            same, folded
        )

    def find(self, name: str) -> Participant | None:
        """Return the answer of this person, if there is one."""
        return self.answers.get(self.find_key(name))

    @property
    def invited(self) -> dict[str, str]:
        """The languages of those who hear of the agreed time by mail, by email."""
        guests = {each.notification_email: each.language for each in self.answers.values() if each.notification_email}
        return guests | dict(self.event.invited)

    @property
    def busy(self) -> set[tuple[str, str, tuple[Slot, ...]]]:
        """The users among the event's people, by email and id, and when they are busy."""
        users = (each for each in self.answers.values() if each.email and self.event.slot)
        return {(each.email, each.user_id, tuple(self.event.without_dates(each.absences).meetings)) for each in users}

    def attend(self, email: str, user_id: str) -> Event | None:
        """Return the event as a user attends it: without the dates on which they cannot come. None if they do not."""
        answers = (each for each in self.answers.values() if (each.email, each.user_id) == (email, user_id))
        return next((self.event.without_dates(each.absences) for each in answers), None)

    def list_busy(self, email: str, user_id: str, timezone: str) -> list[Slot]:
        """Return when a user is busy with this event. A whole day is one of their own time zone."""
        event = self.attend(email, user_id)
        return [event.show(slot, timezone) for slot in event.meetings] if event else []

    def remember(self, before: Self, now: int) -> Self:
        """Return the record with the times that the meeting had `before`, and has no more."""
        gone = sorted({*before.event.meetings} - {*self.event.meetings})
        if not gone:
            return self
        users = [answer.user_id for answer in before.answers.values() if answer.email]
        earlier = (*self.event.earlier, (now, users, gone))[-MAX_PAST_SCHEDULES:]
        return self._replace(event=replace(self.event, earlier=earlier))

    def past_slots_for_user(self, user_id: str, timezone: str) -> list[tuple[int, Slot]]:
        """Return when a user was busy with this event before, each with the minute of the change."""
        found = ((at, slot) for at, users, slots in self.event.earlier if user_id in users for slot in slots)
        return [(at, self.event.show((start, end), timezone)) for at, (start, end) in found]

    @property
    def required_participants(self) -> list[Participant]:
        """The answers of the required people, or of everyone if there are none or the event has a quorum."""
        required = [answer for name, answer in self.answers.items() if name in self.event.required]
        return required if required and self.event.min_attendees is None else list(self.answers.values())

    def version(self, now: datetime) -> str:
        """The entity tag. It changes with every answer, and when the event closes."""
        return f'"{self.revision}-{self.event.state(now)}"'


def compute_expiry(event: Event, changed_at: int) -> int:
    """Return the second since 1970 at which an event that was changed then is deleted with all its answers."""
    ends = [event.span()[1]] if event.dates else []
    ends += [end for _, end in event.meetings[-1:]]
    kept = [minute * 60 + int(RETENTION.total_seconds()) for minute in ends]
    return max(kept if event.dates else [*kept, changed_at + int(WEEKDAY_EVENT_RETENTION.total_seconds())])


def format_utc(moment: datetime) -> str:
    """Return a time in RFC 3339 and UTC."""
    return moment.astimezone(UTC).isoformat(timespec="seconds").replace("+00:00", "Z")
