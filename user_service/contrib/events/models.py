"""Events, their participants, meetings and reservations.

Integer times are minutes since the Unix epoch, unless they are documented as seconds. Times of day are quarters: the
number of quarter hours since midnight.
"""

import hashlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from datetime import date, datetime, timedelta
from enum import Enum, StrEnum, auto
from functools import lru_cache
from typing import Any, NamedTuple, Self, TypedDict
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
from user_service.contrib.events.identifiers import ID_LENGTH, normalize_name, normalize_name_legacy

MAX_PARTICIPANTS = 250
MAX_PAST_SCHEDULES = 10
DEFAULT_DURATION = 60  # minutes
RETENTION = timedelta(days=30)  # after the last date or the last meeting
WEEKDAY_EVENT_RETENTION = timedelta(days=90)  # after the last change

_SEQUENCE_EPOCH = 1_767_225_600  # 1 January 2026. A SEQUENCE has 31 bits, which last for 68 years

# A bitmask of quarters for each date ("2026-12-21") or weekday ("monday").
Hours = Mapping[str, int]
# The start of a meeting and its exclusive end.
Slot = tuple[int, int]


def to_epoch_minutes(value: datetime) -> int:
    """Return the minutes since the epoch, rounded down."""
    return (value - EPOCH) // MINUTE


def from_epoch_minutes(minutes: int) -> datetime:
    return EPOCH + minutes * MINUTE


def hours_to_intervals(hours: Hours, timezone: str, start: int, end: int) -> Intervals:
    """Convert local hours to sorted UTC intervals between `start` and `end`. A date overrides its weekday."""
    epoch_ordinal = EPOCH.toordinal()
    dates = frozenset(
        (date.fromisoformat(day).toordinal() - epoch_ordinal, quarters)
        for day, quarters in hours.items()
        if day not in week.DAYS
    )
    weekdays = tuple(hours.get(day, week.NEVER) for day in week.DAYS)
    return _cached_intervals(get_utc_offsets(timezones.get_timezone(timezone), start, end), dates, weekdays)


@lru_cache(maxsize=256)  # many users have the same weekly availability, and a booking checks each user twice
def _cached_intervals(
    utc_offsets: tuple[UtcOffset, ...], dates: frozenset[tuple[int, int]], weekdays: tuple[int, ...]
) -> Intervals:
    return to_utc_intervals(utc_offsets, dict(dates), weekdays)


def move_slot(slot: Slot, new_start: int, tz: ZoneInfo) -> Slot:
    """Return a slot of the same length at `new_start`. A whole day stays a whole day across DST changes."""
    start, end = slot
    is_whole_day = end == compute_meeting_end(start, DAY_MINUTES, tz)
    duration = DAY_MINUTES if is_whole_day else end - start
    return new_start, compute_meeting_end(new_start, duration, tz)


class EventKind(Enum):
    """How an event was created. This is derived from its fields, and never stored."""

    POLL = auto()  # participants respond, then the organizer picks a time
    PAGE_BOOKING = auto()  # booked on the pages, for a time at which all participants were free
    API_BOOKING = auto()  # booked with PUT /bookings/{id}


class EventState(StrEnum):
    """Whether an event accepts responses. Only an open event does."""

    OPEN = "open"
    CLOSED = "closed"
    SCHEDULED = "agreed"


EVENT_STATES = tuple(state.value for state in EventState)


class Series(NamedTuple):
    """The rule by which a scheduled time repeats.

    It is stored as a JSON array, so it cannot get more fields: add them to `Event` instead.
    """

    repeat: str
    until: date
    skipped: tuple[date, ...] = ()


class PastSchedule(NamedTuple):
    """Meetings that were canceled, moved or declined at `changed_at`, and their users. Stored as a JSON array."""

    changed_at: int
    user_ids: tuple[str, ...]
    slots: tuple[Slot, ...]


@lru_cache(maxsize=256)  # a request expands the same event once for each participant
def _expand_series(slot: Slot, series: Series | None, timezone: str, all_day_date: date | None) -> Mapping[date, Slot]:
    tz = timezones.get_timezone(timezone)
    if series and all_day_date:
        return {day: get_day_bounds(day, tz) for day in iter_series_dates(all_day_date, series.until, series.repeat)}
    first_start, _ = slot
    starts = iter_series_starts(first_start, series.until, series.repeat, tz) if series else [first_start]
    return {to_local(start, tz).date(): move_slot(slot, start, tz) for start in starts}


# Stored JSON keys, in stored order, and the attribute that each one holds. Other releases read them: never rename one.
_EVENT_KEYS = {
    "title": "title",
    "timezone": "timezone",
    "start": "start",
    "end": "end",
    "created_at": "created_at",
    "key": "key_digest",
    "place": "place",
    "dates": "dates",
    "weekdays": "weekdays",
    "other_hours": "other_hours",
    "duration": "duration",
    "min_attendees": "min_attendees",
    "required": "required_names",
    "closes_at": "closes_at",
    "slot": "slot",
    "series": "series",
    "members": "scheduled_user_ids",
    "buffer": "buffer",
    "uid": "uid",
    "booking": "booking_id",
    "invited": "subscribers",
    "waiting": "response_thresholds",
    "creator": "creator_id",
    "left": "withdrawn_names",
    "earlier": "past_schedules",
    "deleted": "deleted_attendees",
    "declined": "declined_participants",
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Event:
    """A scheduling poll, or a booking that is stored as one. A poll has either `dates` or `weekdays`.

    Attributes:
        start: The first quarter of each day, in `timezone`.
        end: The exclusive last quarter. If it is not after `start`, it is on the next day.
        key_digest: The digest of the organizer's key.
        other_hours: The start and end of days that differ from `start` and `end`.
        required_names: The normalized names of the required participants. If it is empty, all count equally.
        slot: The scheduled time. With a `series`, this is its first meeting.
        scheduled_user_ids: The users who were participants when the time was scheduled.
        buffer: Minutes that must be free before and after a booking. None for a poll.
        uid: The iCalendar UID of an API booking.
        booking_id: The id that the client chose for an API booking. Earlier releases stored neither this nor `uid`,
            so adding them does not count as a change.
        subscribers: The language of each email that gets notifications: organizers, or the invitees of a booking.
        response_thresholds: For each email, the number of responses at which it is notified.
        creator_id: The user whose token created the event.
        withdrawn_names: Participants who removed their response after the event was scheduled.
        declined_participants: The records of those participants, so that they can return. Earlier releases stored
            only the names.
        deleted_attendees: How many users were deleted while they had an upcoming meeting of this event.
        unknown_fields: Fields that a later release stored. They are written back, and never shown.
    """

    id: str
    title: str
    timezone: str
    start: int
    end: int
    created_at: datetime
    key_digest: str
    place: str | None = None
    dates: tuple[date, ...] = ()
    weekdays: tuple[int, ...] = ()
    other_hours: Mapping[str, tuple[int, int]] = field(default_factory=dict)
    duration: int = DEFAULT_DURATION
    min_attendees: int | None = None
    required_names: tuple[str, ...] = ()
    closes_at: int | None = None
    slot: Slot | None = None
    series: Series | None = None
    scheduled_user_ids: tuple[str, ...] = ()
    buffer: int | None = None
    uid: str | None = field(default=None, compare=False)
    booking_id: str | None = field(default=None, compare=False)
    subscribers: Mapping[str, str] = field(default_factory=dict)
    response_thresholds: Mapping[str, int] = field(default_factory=dict)
    creator_id: str | None = None
    withdrawn_names: tuple[str, ...] = ()
    past_schedules: tuple[PastSchedule, ...] = ()
    deleted_attendees: int = 0
    declined_participants: tuple["Participant", ...] = ()
    unknown_fields: dict[str, Any] = field(default_factory=dict)

    def encode(self) -> bytes:
        """Return the stored JSON. It omits empty fields, and the id, which is part of the Redis key."""
        data = {key: getattr(self, attribute) for key, attribute in _EVENT_KEYS.items()}
        data["deleted"] = self.deleted_attendees or None
        # orjson does not serialize named tuples.
        data["series"] = tuple(self.series) if self.series else None
        data["earlier"] = tuple(tuple(schedule) for schedule in self.past_schedules)
        data["declined"] = tuple(orjson.Fragment(participant.encode()) for participant in self.declined_participants)
        non_empty = {key: value for key, value in data.items() if value not in (None, (), {})}
        return orjson.dumps(self.unknown_fields | non_empty)

    @classmethod
    def decode(cls, event_id: str, raw: bytes) -> Self:
        data = orjson.loads(raw)
        values = {attribute: data.pop(key) for key, attribute in _EVENT_KEYS.items() if key in data}
        for attribute in ("weekdays", "required_names", "scheduled_user_ids", "withdrawn_names", "slot"):
            if attribute in values:
                values[attribute] = tuple(values[attribute])
        values["created_at"] = datetime.fromisoformat(values["created_at"])
        values["dates"] = tuple(map(date.fromisoformat, values.get("dates", ())))
        values["other_hours"] = {day: tuple(bounds) for day, bounds in values.get("other_hours", {}).items()}
        values["past_schedules"] = tuple(
            PastSchedule(changed_at, tuple(user_ids), tuple((start, end) for start, end in slots))
            for changed_at, user_ids, slots in values.get("past_schedules", ())
        )
        values["declined_participants"] = tuple(
            Participant.decode(orjson.dumps(stored)) for stored in values.get("declined_participants", ())
        )
        if "series" in values:
            repeat, until, skipped = values["series"]
            values["series"] = Series(repeat, date.fromisoformat(until), tuple(map(date.fromisoformat, skipped)))
        return cls(id=event_id, unknown_fields=data, **values)

    @property
    def kind(self) -> EventKind:
        """The kind of event. An API booking from a release that stored no `uid` behaves as a page booking."""
        if self.buffer is None:
            return EventKind.POLL
        return EventKind.PAGE_BOOKING if self.uid is None else EventKind.API_BOOKING

    @property
    def is_booking(self) -> bool:
        return self.kind is not EventKind.POLL

    @property
    def is_all_day(self) -> bool:
        """Whether this is a poll for a whole day, which is the same date in every time zone."""
        if self.duration != DAY_MINUTES or self.is_booking:
            return False
        return {(self.start, self.end), *self.other_hours.values()} == {(0, week.QUARTERS_PER_DAY)}

    @property
    def days(self) -> list[str]:
        """The ISO dates, or the names of the weekdays."""
        if self.dates:
            return [day.isoformat() for day in self.dates]
        return [week.DAYS[weekday] for weekday in self.weekdays]

    @property
    def hours(self) -> Hours:
        """The hours of each date or weekday. Hours after midnight belong to the next day."""
        next_days = [(day + DAY).isoformat() for day in self.dates]
        next_days += [week.DAYS[(weekday + 1) % len(week.DAYS)] for weekday in self.weekdays]
        hours: dict[str, int] = {}
        for day, next_day in zip(self.days, next_days, strict=True):
            start, end = self.other_hours.get(day, (self.start, self.end))
            if start < end:
                hours[day] = hours.get(day, 0) | week.day_from_range(start, end)
            else:
                hours[day] = hours.get(day, 0) | week.day_from_range(start, week.QUARTERS_PER_DAY)
                hours[next_day] = hours.get(next_day, 0) | week.day_from_range(0, end)
        return hours

    @property
    def skipped_dates(self) -> tuple[date, ...]:
        return self.series.skipped if self.series else ()

    @property
    def occurrences(self) -> Mapping[date, Slot]:
        """The scheduled slot and its repetitions, including skipped ones, by date in the event's time zone."""
        if not self.slot:
            return {}
        return _expand_series(self.slot, self.series, self.timezone, self.all_day_date(self.slot))

    @property
    def all_occurrences(self) -> Mapping[date, Slot]:
        """Like `occurrences`, but including skipped dates before the first meeting. The event must be scheduled."""
        occurrences = self.occurrences
        tz = timezones.get_timezone(self.timezone)
        first_date = min(occurrences)
        first_slot = occurrences[first_date]
        start_time = to_local(first_slot[0], tz).time()
        for day in sorted(self.skipped_dates):
            if day >= first_date:
                break
            start = from_local(datetime.combine(day, start_time), tz)
            extended = replace(self, slot=move_slot(first_slot, start, tz)).occurrences
            if first_date in extended:
                return extended
        return occurrences

    @property
    def meetings(self) -> list[Slot]:
        """The occurrences that are not skipped, in order."""
        skipped = self.skipped_dates
        return [slot for day, slot in self.occurrences.items() if day not in skipped]

    def state(self, now: datetime) -> EventState:
        if self.slot:
            return EventState.SCHEDULED
        if self.closes_at is not None and from_epoch_minutes(self.closes_at) <= now:
            return EventState.CLOSED
        return EventState.OPEN

    def upcoming_meetings(self, now: datetime) -> list[Slot]:
        """Return the meetings that have not ended yet."""
        now_minute = to_epoch_minutes(now)
        return [(start, end) for start, end in self.meetings if end > now_minute]

    def next_meeting(self, now: datetime) -> Slot | None:
        """Return the first meeting that has not ended, or else the last one. None if the event is not scheduled."""
        if upcoming := self.upcoming_meetings(now):
            return upcoming[0]
        meetings = self.meetings
        return meetings[-1] if meetings else None

    def is_organized_by(self, participant: "Participant") -> bool:
        """Return whether this participant is the organizer. An API booking has none."""
        if self.kind is EventKind.API_BOOKING:
            return False
        return participant.key_digest == self.key_digest or (self.is_booking and participant.user_id == self.creator_id)

    def may_include_date(self, day: date) -> bool:
        """Return whether the hours of an event with dates can fall on `day` in some time zone.

        That can be one day before the first date, and two after the last one, whose hours may run past midnight.
        """
        return self.dates[0] - DAY <= day <= self.dates[-1] + 2 * DAY

    def span(self) -> tuple[int, int]:
        """Return the start of the first hour and the end of the last hour of an event with dates."""
        hours = self.hours
        first_day, last_day = min(hours), max(hours)
        start_quarter, _ = week.day_to_ranges(hours[first_day])[0]
        _, end_quarter = week.day_to_ranges(hours[last_day])[-1]
        return self._to_minute(first_day, start_quarter), self._to_minute(last_day, end_quarter)

    def _to_minute(self, day: str, quarter: int) -> int:
        local_time = datetime.fromisoformat(day) + quarter * week.QUARTER_MINUTES * MINUTE
        return from_local(local_time, timezones.get_timezone(self.timezone))

    def all_day_date(self, slot: Slot) -> date | None:
        """Return the date if `slot` is a whole day in the event's time zone. Bookings always have exact times."""
        if self.is_booking:
            return None
        tz = timezones.get_timezone(self.timezone)
        day = to_local(slot[0], tz).date()
        return day if slot == get_day_bounds(day, tz) else None

    def localize_slot(self, slot: Slot, timezone: str) -> Slot:
        """Return the slot for a participant in `timezone`. A whole day becomes the same date there."""
        day = self.all_day_date(slot)
        return get_day_bounds(day, timezones.get_timezone(timezone)) if day else slot

    def without_dates(self, days: Collection[date]) -> Self:
        """Return the event with these dates of its series skipped. It is unscheduled if no meeting remains."""
        if not (self.series and days):
            return self
        skipped = {*self.series.skipped, *days}
        remaining = [slot for day, slot in self.occurrences.items() if day not in skipped]
        if not remaining:
            return replace(self, slot=None, series=None)
        return replace(self, slot=remaining[0], series=self.series._replace(skipped=tuple(sorted(skipped))))


class ParticipantKind(Enum):
    """Where the availability of a participant comes from. This is derived, and never stored."""

    GUEST = auto()  # the hours that the participant entered
    USER = auto()  # the current weekly availability, overrides and calendars of a user


# Stored JSON keys, in stored order, and the attribute that each one holds. Other releases read them: never rename one.
_PARTICIPANT_KEYS = {
    "name": "name",
    "key": "key_digest",
    "answered_at": "responded_at",
    "timezone": "timezone",
    "hours": "hours",
    "if_needed": "if_needed",
    "asked": "shown_hours",
    "asked_in": "shown_timezone",
    "email": "email",
    "user_id": "user_id",
    "former_name": "former_name",
    "mailbox": "notification_email",
    "language": "language",
    "absences": "absences",
    "unsubscribed": "unsubscribed_digest",
}
_HOURS_KEYS = ("hours", "if_needed", "asked")  # stored as hexadecimal digits


@dataclass(frozen=True, slots=True, kw_only=True)
class Participant:
    """A participant of an event, and their response.

    Attributes:
        key_digest: The digest of the participant's key.
        hours: For a guest, when they are available, in `timezone`. For a user, their `seen_hours`.
        if_needed: The part of a guest's `hours` that is possible but not preferred.
        shown_hours: For a guest, their `seen_hours`, in `shown_timezone`.
        email: The user whose availability is the response. Empty for a guest.
        user_id: The id of that user. A later owner of the same email has a different id.
        former_name: The normalized name before the last rename.
        notification_email: Where the participant gets notifications, in `language`.
        absences: The dates of a series that the participant declined, in the event's time zone.
        unsubscribed_digest: The digest of the former `notification_email`, whose links can still decline the meeting.
        unknown_fields: Fields that a later release stored. They are written back, and never shown.
    """

    name: str
    key_digest: str
    responded_at: datetime
    timezone: str = timezones.DEFAULT_TIMEZONE
    hours: Hours = field(default_factory=dict)
    if_needed: Hours = field(default_factory=dict)
    shown_hours: Hours = field(default_factory=dict)
    shown_timezone: str = ""
    email: str = ""
    user_id: str = ""
    former_name: str = ""
    notification_email: str = ""
    language: str = ""
    absences: tuple[date, ...] = ()
    unsubscribed_digest: str = ""
    unknown_fields: dict[str, Any] = field(default_factory=dict)

    def encode(self) -> bytes:
        """Return the stored JSON. It omits empty fields."""
        data = {key: getattr(self, attribute) for key, attribute in _PARTICIPANT_KEYS.items()}
        for key in _HOURS_KEYS:
            data[key] = {day: week.day_to_hex(quarters) for day, quarters in data[key].items()}
        non_empty = {key: value for key, value in data.items() if value not in ("", {}, ())}
        return orjson.dumps(self.unknown_fields | non_empty)

    @classmethod
    def decode(cls, raw: bytes) -> Self:
        data = orjson.loads(raw)
        for key in _HOURS_KEYS:
            data[key] = {day: week.day_from_hex(digits) for day, digits in data.get(key, {}).items()}
        values = {attribute: data.pop(key) for key, attribute in _PARTICIPANT_KEYS.items() if key in data}
        values["responded_at"] = datetime.fromisoformat(values["responded_at"])
        values["absences"] = tuple(map(date.fromisoformat, values.get("absences", ())))
        return cls(unknown_fields=data, **values)

    @property
    def kind(self) -> ParticipantKind:
        return ParticipantKind.USER if self.email else ParticipantKind.GUEST

    @property
    def is_user(self) -> bool:
        return self.kind is ParticipantKind.USER

    @property
    def seen_hours(self) -> Hours:
        """The hours that the event had when the participant responded. Empty means the event's current hours."""
        return self.hours if self.is_user else self.shown_hours

    @property
    def seen_timezone(self) -> str:
        """The time zone of `seen_hours`."""
        return self.timezone if self.is_user else self.shown_timezone

    def with_seen_hours(self, hours: Hours, timezone: str) -> Self:
        if self.is_user:
            return replace(self, hours=hours, timezone=timezone)
        return replace(self, shown_hours=hours, shown_timezone=timezone)

    def resolve_seen_hours(self, event: Event) -> tuple[Hours, str]:
        """Return the hours of the event that this response covers, and their time zone."""
        hours = self.seen_hours
        if not hours:
            return event.hours, event.timezone
        return hours, event.timezone if event.is_all_day else self.seen_timezone

    @property
    def etag(self) -> str:
        return f'"{hashlib.blake2b(self.encode(), digest_size=8).hexdigest()}"'


@dataclass(frozen=True, slots=True)
class EventAggregate:
    """An event with its participants, which the store loads and saves as a unit.

    Attributes:
        participants: By normalized name, in alphabetical order.
        revision: Counts the changes of the event and its participants. 0 until it is saved.
        changed_at: The time of the last change, in seconds since the epoch.
        hidden_count: The number of stored participants who are omitted, because their user was deleted.
    """

    event: Event
    participants: Mapping[str, Participant] = field(default_factory=dict)
    revision: int = 0
    changed_at: int = 0
    hidden_count: int = 0

    @property
    def version(self) -> str:
        """The revision, for entity tags. It also changes when a participant becomes hidden, which is not a write."""
        return f"{self.revision}.{self.hidden_count}" if self.hidden_count else str(self.revision)

    @property
    def is_saved(self) -> bool:
        return self.revision > 0

    @property
    def sequence(self) -> int:
        """The iCalendar SEQUENCE of this revision."""
        return compute_sequence(self.changed_at, self.revision)

    @property
    def user_participants(self) -> list[Participant]:
        return [participant for participant in self.participants.values() if participant.is_user]

    @property
    def required_participants(self) -> list[Participant]:
        """The participants who are marked as required. All participants if none is, or if the event has a quorum."""
        required = [participant for name, participant in self.participants.items() if name in self.event.required_names]
        if required and self.event.min_attendees is None:
            return required
        return list(self.participants.values())

    @property
    def recipients(self) -> dict[str, str]:
        """The language of each email that gets notifications: those of participants, then the event's subscribers."""
        languages = {
            participant.notification_email: participant.language
            for participant in self.participants.values()
            if participant.notification_email
        }
        languages.update(self.event.subscribers)
        return languages

    def etag(self, now: datetime) -> str:
        """Return the entity tag. It changes with every response, and when the event closes."""
        return f'"{self.version}-{self.event.state(now)}"'

    def resolve_name(self, name: str) -> str:
        """Return the normalized name under which this participant is stored, or would be.

        Earlier releases kept invisible characters, so two stored names may differ only in those.
        """
        normalized = normalize_name(name)
        for candidate in (normalize_name_legacy(name), normalized):
            if candidate and candidate in self.participants:
                return candidate
        return next((stored for stored in self.participants if normalize_name(stored) == normalized), normalized)

    def get_participant(self, name: str) -> Participant | None:
        return self.participants.get(self.resolve_name(name))

    def with_event(self, event: Event) -> Self:
        return replace(self, event=event)

    def with_participant(self, name: str, participant: Participant) -> Self:
        """Return the aggregate with `participant` in place of the one called `name`."""
        return replace(self, participants={**self.participants, self.resolve_name(name): participant})

    @property
    def declined_participants(self) -> dict[str, Participant]:
        """Those who have declined the meeting and have not been added again, by normalized name."""
        user_ids = {participant.user_id for participant in self.user_participants}
        return {
            normalize_name(declined.name): declined
            for declined in self.event.declined_participants
            if declined.user_id not in user_ids and self.get_participant(declined.name) is None
        }

    def with_restored_participant(self, declined: Participant) -> Self:
        """Return the aggregate in which one of the `declined_participants` attends again."""
        others = tuple(other for other in self.declined_participants.values() if other != declined)
        restored = self.with_participant(declined.name, declined)
        return restored.with_event(replace(self.event, declined_participants=others))

    def with_past_schedule(self, previous: Self, now: int) -> Self:
        """Return the aggregate with a record of the meetings that `previous` had, and that it no longer has."""
        removed = sorted(set(previous.event.meetings) - set(self.event.meetings))
        if not removed:
            return self
        user_ids = tuple(participant.user_id for participant in previous.user_participants)
        return self.with_vacated_slots(PastSchedule(now, user_ids, tuple(removed)))

    def with_vacated_slots(self, vacated: PastSchedule) -> Self:
        """Return the aggregate with a record of meetings that the users' external calendars may still show."""
        schedules = (*self.event.past_schedules, vacated)
        return self.with_event(replace(self.event, past_schedules=schedules[-MAX_PAST_SCHEDULES:]))

    def event_for_user(self, email: str, user_id: str) -> Event | None:
        """Return the event without the dates that this user declined, or None if the user is not a participant."""
        for participant in self.participants.values():
            if participant.email == email and participant.user_id == user_id:
                return self.event.without_dates(participant.absences)
        return None

    def slots_for_user(self, email: str, user_id: str, timezone: str) -> list[Slot]:
        """Return the meetings that this user attends. A whole day is that date in the user's `timezone`."""
        event = self.event_for_user(email, user_id)
        if event is None:
            return []
        return [event.localize_slot(slot, timezone) for slot in event.meetings]

    def past_slots_for_user(self, user_id: str, timezone: str) -> list[tuple[int, Slot]]:
        """Return this user's canceled or moved meetings, as pairs of the time of the change and the slot."""
        return [
            (schedule.changed_at, self.event.localize_slot(slot, timezone))
            for schedule in self.event.past_schedules
            if user_id in schedule.user_ids
            for slot in schedule.slots
        ]


class CanceledMeeting(NamedTuple):
    """What remains of a scheduled event that was deleted, until the event would have expired.

    `creator_id` is the user who booked it. It is empty for a poll, and without a login.
    """

    revision: int
    creator_id: str


def compute_sequence(changed_at: int, revision: int = 0) -> int:
    """Return the iCalendar SEQUENCE of a change at `changed_at`, in seconds since the epoch.

    Calendars ignore a number that they have already seen. Restoring a backup resets the revision, but not the time.
    """
    return max(changed_at - _SEQUENCE_EPOCH, 0) + revision


def compute_expiry(event: Event, changed_at: int) -> int:
    """Return when an event that was last changed at `changed_at` is deleted. Both are seconds since the epoch."""
    retention = int(RETENTION.total_seconds())
    if event.dates:
        _, end = event.span()
        expiry = end * 60 + retention
    else:
        expiry = changed_at + int(WEEKDAY_EVENT_RETENTION.total_seconds())
    if meetings := event.meetings:
        _, end = meetings[-1]
        expiry = max(expiry, end * 60 + retention)
    return expiry


class Recurrence(NamedTuple):
    """An expanded series: the start of each meeting, and the time zone in which they keep their local time."""

    repeat: str
    timezone: str
    starts: tuple[int, ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class Meeting:
    """A scheduled meeting as a calendar shows it: the content of one VEVENT (RFC 5545, section 3.6.1).

    Attributes:
        start: The start of the first occurrence.
        end: The exclusive end of the first occurrence.
        all_day_timezone: If the meeting is a whole day, the time zone of that day.
        sequence: The version. A calendar replaces its copy only with a higher one.
        changed_at: The time of the last change, in seconds since the epoch.
    """

    uid: str
    start: int
    end: int
    title: str
    place: str | None = None
    recurrence: Recurrence | None = None
    all_day_timezone: str = ""
    description: str = ""
    is_canceled: bool = False
    sequence: int = 0
    changed_at: int = 0

    @property
    def starts(self) -> Sequence[int]:
        """The start of each occurrence."""
        return self.recurrence.starts if self.recurrence else (self.start,)

    @property
    def last_end(self) -> int:
        """The end of the last occurrence."""
        return self.starts[-1] + self.end - self.start


class ReservationState(StrEnum):
    """The state of a reservation. The value is its marker in the stored key."""

    CONFIRMED = ""  # the event is scheduled at this time
    HELD = "?"  # the event is about to be scheduled at this time
    PRIOR_CONFLICT = "!"  # accompanies a confirmed reservation if the user was already busy then


class Reservation(NamedTuple):
    """A slot that an event occupies in a user's calendar.

    Reservations are stored as a JSON object of slots. Each key is the event id, the marker of the state, and a
    `suffix` that makes it unique.
    """

    event_id: str
    slot: Slot
    state: ReservationState
    suffix: str = ""

    @property
    def start(self) -> int:
        return self.slot[0]

    @property
    def end(self) -> int:
        return self.slot[1]


_STATES_BY_MARKER = {state.value: state for state in ReservationState}


def encode_reservations(reservations: Sequence[Reservation]) -> dict[str, Slot]:
    """Return the slots by their stored key."""
    return {f"{event_id}{state}{suffix}": slot for event_id, slot, state, suffix in reservations}


def decode_reservations(slots: Mapping[str, Slot]) -> list[Reservation]:
    reservations = []
    for key, slot in slots.items():
        event_id, rest = key[:ID_LENGTH], key[ID_LENGTH:]
        suffix = rest.lstrip("?!")
        state = _STATES_BY_MARKER[rest.removesuffix(suffix)]
        reservations.append(Reservation(event_id, slot, state, suffix))
    return reservations


@dataclass(frozen=True, slots=True, kw_only=True)
class EventInput:
    """The validated fields of a new event, in the form that `Event` has them."""

    title: str
    timezone: str
    start: int
    end: int
    place: str | None = None
    dates: tuple[date, ...] = ()
    weekdays: tuple[int, ...] = ()
    other_hours: Mapping[str, tuple[int, int]] = field(default_factory=dict)
    duration: int = DEFAULT_DURATION
    min_attendees: int | None = None
    closes_at: int | None = None

    def to_event(
        self, *, created_at: datetime, event_id: str = "", key_digest: str = "", creator_id: str | None = None
    ) -> Event:
        """Return the event. Without an id and a key it cannot be saved, but it can be validated."""
        return Event(id=event_id, created_at=created_at, key_digest=key_digest, creator_id=creator_id, **asdict(self))


class EventChanges(TypedDict, total=False):
    """The validated fields of an update. They have the form of `Event`, except that `required_people` are names."""

    title: str
    timezone: str
    start: int
    end: int
    place: str | None
    dates: tuple[date, ...]
    weekdays: tuple[int, ...]
    other_hours: Mapping[str, tuple[int, int]]
    duration: int
    min_attendees: int | None
    closes_at: int | None
    required_people: Sequence[str]


def apply_changes(event: Event, changes: EventChanges) -> Event:
    """Return the changed event. `required_people` is ignored, because it needs the participants."""
    values: dict[str, Any] = {name: value for name, value in changes.items() if name != "required_people"}
    if "dates" in changes:
        values["weekdays"] = ()
    elif "weekdays" in changes:
        values["dates"] = ()
    return replace(event, **values)


class ResponseInterval(NamedTuple):
    """Quarters of a date, or of a named weekday, in which a guest is available."""

    day: date | str
    start: int
    end: int
    if_needed: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class ResponseInput:
    """A validated response. It has one of `email`, `intervals` and `hours`.

    Attributes:
        email: The user whose availability is the response.
        intervals: When a guest is available. They are checked against the days of the event.
        hours: When a guest is available, including the hours that are only possible `if_needed`.
        timezone: The time zone of `intervals` or `hours`. Defaults to that of the event.
        shown_hours: The hours of the event that a form showed, in `shown_timezone`. Defaults to the current ones.
        if_free: Whether to reject the response if the participant is not free at the scheduled time.
    """

    email: str = ""
    intervals: Sequence[ResponseInterval] | None = None
    hours: Hours = field(default_factory=dict)
    if_needed: Hours = field(default_factory=dict)
    timezone: str = ""
    shown_hours: Hours = field(default_factory=dict)
    shown_timezone: str = ""
    if_free: bool = False
