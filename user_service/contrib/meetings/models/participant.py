"""A participant of an event, and their stored form."""

import hashlib
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from operator import attrgetter
from typing import Any, NamedTuple, Self

import orjson

from common.domain import timezones, week
from common.domain.intervals import Intervals
from user_service.contrib.meetings.identifiers import hash_key
from user_service.contrib.meetings.models.origins import Poll
from user_service.contrib.meetings.models.times import Hours

MAX_PARTICIPANTS = 250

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
    "owner": "owner_id",
    "owner_email": "owner_email",
    "own_hours": "own_hours",
    "own_hours_in": "own_timezone",
    "former_name": "former_name",
    "mailbox": "notification_email",
    "language": "language",
    "absences": "absences",
    "declined_hours": "declined_hours",
    "unreserved": "unreserved",
    "unsubscribed": "unsubscribed_digest",
    "unsubscribed_at": "unsubscribed_at",
    "optional": "is_optional",
    "required": "was_required",
}
_HOURS_KEYS = ("hours", "if_needed", "asked", "own_hours", "declined_hours")  # stored as hexadecimal digits


class Owner(NamedTuple):
    """The user whose login can edit a response, and whose time it reserves.

    Attributes:
        email: Empty if release 1.19 has stored the owner. The response then reserves no time.
    """

    id: str
    email: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Participant:
    """A participant of an event, and their response.

    The seen hours are the hours that the event had when the participant responded. They are stored in `hours` for a
    user, and in `shown_hours` for a guest. Read them through `seen_hours` or `resolve_seen_hours`.

    Attributes:
        key_digest: The digest of the participant's key.
        hours: For a guest, when they are available, in `timezone`. For a user, their `seen_hours`.
        if_needed: The part of a guest's `hours` that is possible but not preferred.
        shown_hours: For a guest, their `seen_hours`, in `shown_timezone`.
        email: The user whose availability is the response. Empty for a guest.
        user_id: The id of that user. A later owner of the same email has a different id.
        owner_id, owner_email: The `owner` of a response with hours.
        own_hours, own_timezone: What that owner has offered, if 2.0 let someone else change `hours` since.
        former_name: The normalized name before the last rename.
        notification_email: Where the participant gets notifications, in `language`.
        absences: The dates of a series that the participant declined, in the event's time zone.
        declined_hours: The declined meetings, like `hours`, if the response returns when its poll is reopened.
        unreserved: Time of a poll's meetings in which the owner was not free, and which the poll has left to them.
        unsubscribed_digest: The digest of the former `notification_email`, whose links can still decline the meeting.
        unsubscribed_at: When they unsubscribed, in seconds since the epoch. Earlier releases did not store it.
        is_optional: A page booking takes place without them if they are not free.
        was_required: In the record of a decline: the poll required them, and does again if they return.
        unknown_fields: Fields that another release stored. They are written back, and never shown.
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
    owner_id: str = ""
    owner_email: str = ""
    own_hours: Hours = field(default_factory=dict)
    own_timezone: str = ""
    former_name: str = ""
    notification_email: str = ""
    language: str = ""
    absences: tuple[date, ...] = ()
    declined_hours: Hours = field(default_factory=dict)
    unreserved: Intervals = ()
    unsubscribed_digest: str = ""
    unsubscribed_at: int | None = None
    is_optional: bool = False
    was_required: bool = False
    unknown_fields: dict[str, Any] = field(default_factory=dict)

    def encode(self) -> bytes:
        """Return the stored JSON. It omits empty fields."""
        data = {key: getattr(self, attribute) for key, attribute in _PARTICIPANT_KEYS.items()}
        for key in _HOURS_KEYS:
            data[key] = {day: week.day_to_hex(quarters) for day, quarters in data[key].items()}
        data["optional"] = self.is_optional or None
        data["required"] = self.was_required or None
        non_empty = {key: value for key, value in data.items() if value not in (None, "", {}, ())}
        return orjson.dumps(self.unknown_fields | non_empty)

    @classmethod
    def decode(cls, raw: bytes) -> Self:
        data = orjson.loads(raw)
        for key in _HOURS_KEYS:
            data[key] = {day: week.day_from_hex(digits) for day, digits in data.get(key, {}).items()}
        values = {attribute: data.pop(key) for key, attribute in _PARTICIPANT_KEYS.items() if key in data}
        values["responded_at"] = datetime.fromisoformat(values["responded_at"])
        values["absences"] = tuple(map(date.fromisoformat, values.get("absences", ())))
        values["unreserved"] = tuple(map(tuple, values.get("unreserved", ())))
        return cls(unknown_fields=data, **values)

    @property
    def is_user(self) -> bool:
        """Whether the availability comes from a user's week, overrides and calendars. A guest enters hours instead."""
        return bool(self.email)

    @property
    def owner(self) -> Owner | None:
        """Whose response it is, wherever its hours come from. The email of an owner of hours is never shown."""
        if self.is_user:
            return Owner(self.user_id, self.email)
        return Owner(self.owner_id, self.owner_email) if self.owner_id else None

    @property
    def reserves_time(self) -> bool:
        return bool(self.owner and self.owner.email)

    @property
    def own_part(self) -> Self:
        """The response as its owner has left it. It needs `own_timezone`."""
        return replace(self, hours=self.own_hours, timezone=self.own_timezone)

    def has_same_hours(self, other: Self) -> bool:
        fields = attrgetter("email", "hours", "if_needed", "timezone")
        return bool(fields(self) == fields(other))

    def is_owned_by(self, email: str, user_id: str) -> bool:
        if self.email:
            return self.email == email and self.user_id == user_id
        return self.owner_email == email and self.owner_id == user_id

    def with_owner(self, owner: Owner | None) -> Self:
        owner_id, email = owner or ("", "")
        participant = replace(self, owner_id=owner_id, owner_email=email)
        return participant if owner else replace(participant, own_hours={}, own_timezone="")

    def is_addressed_as(self, email: str) -> bool:
        """Return whether the participant's notifications go to this address, or did until they unsubscribed."""
        return email == self.notification_email or hash_key(email) == self.unsubscribed_digest

    @property
    def has_unsubscribed(self) -> bool:
        return bool(self.unsubscribed_digest)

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

    def with_subscription_of(self, other: Self) -> Self:
        """Return the participant with the same emails as `other`, who may have unsubscribed."""
        return replace(
            self,
            notification_email=other.notification_email,
            language=other.language,
            unsubscribed_digest=other.unsubscribed_digest,
            unsubscribed_at=other.unsubscribed_at,
        )

    def resolve_seen_hours(self, poll: Poll) -> tuple[Hours, str]:
        """Return the hours of the poll that this response covers, and their time zone."""
        hours = self.seen_hours
        if not hours:
            return poll.hours, poll.timezone
        if poll.is_all_day:  # its dates stay the same if the organizer changes the time zone
            return hours, poll.timezone
        return hours, self.seen_timezone

    @property
    def etag(self) -> str:
        response = replace(self, unreserved=())  # scheduling does not change the response
        return f'"{hashlib.blake2b(response.encode(), digest_size=8).hexdigest()}"'
