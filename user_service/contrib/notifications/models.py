"""Notifications, the keys that identify them, and their stored form.

Unless noted otherwise, times are minutes since the Unix epoch.
"""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from enum import Enum, StrEnum, auto
from typing import Any, Self

import orjson

from common.domain.timezones import DAY_MINUTES
from user_service.contrib.events.models import Meeting, Recurrence

# The dates of a series that participants miss, as pairs of (ISO date, digest). The digest is computed from the
# participant's name and the start of the meeting on that date.
Absences = frozenset[tuple[str, str]]


class NotificationKind(Enum):
    """What a notification is about."""

    INVITATION = auto()  # the scheduled time, an update or a cancellation
    OPT_IN = auto()  # the link to confirm a subscription, or an unsubscribe link that was requested again
    RESPONSE_COUNT = auto()  # enough participants have responded
    WITHDRAWAL = auto()  # a participant has declined the meeting, or has undone that
    ABSENCES = auto()  # participants miss some dates of a series
    NEW_DATES = auto()  # the event has dates or hours that the recipient has not responded to


class CancellationReason(StrEnum):
    """Why a meeting is removed from the recipient's calendar. The value is stored."""

    CANCELED = ""  # for everyone
    DECLINED = "declined"  # by the recipient
    MOVED = "moved"  # to a time at which the recipient is busy
    UNINVITED = "uninvited"  # the meeting takes place without the recipient


@dataclass(frozen=True, slots=True)
class NotificationKey:
    """Identifies a notification within one event.

    Attributes:
        recipient: The email address. For `OPT_IN` it is a token that contains the address, so that Redis holds no
            readable address of somebody who has not consented.
        detail: The count for `RESPONSE_COUNT`, and the participant's name for `WITHDRAWAL` and `NEW_DATES`.
            A deleted attendee's name must not be stored, so their `WITHDRAWAL` is numbered instead: `/2` is the event's
            second deletion. No name contains a slash.
    """

    kind: NotificationKind
    recipient: str
    detail: str = ""

    @property
    def is_opt_in(self) -> bool:
        return self.kind is NotificationKind.OPT_IN

    def encode(self) -> str:
        """Return the name of the hash field in Redis, such as `ann@example.org -Ben` for the withdrawal of Ben."""
        match self.kind:
            case NotificationKind.INVITATION | NotificationKind.OPT_IN:
                return self.recipient
            case NotificationKind.RESPONSE_COUNT:
                return f"{self.recipient} {self.detail}"
            case NotificationKind.WITHDRAWAL | NotificationKind.ABSENCES:
                return f"{self.recipient} -{self.detail}"
            case NotificationKind.NEW_DATES:
                return f"{self.recipient} +{self.detail}"

    @classmethod
    def decode(cls, field: str) -> Self:
        if "@" not in field:
            return cls(NotificationKind.OPT_IN, field)
        recipient, separator, suffix = field.partition(" ")
        if not separator:
            return cls(NotificationKind.INVITATION, recipient)
        if suffix == "-":
            return cls(NotificationKind.ABSENCES, recipient)
        if suffix.startswith("-"):
            return cls(NotificationKind.WITHDRAWAL, recipient, suffix.removeprefix("-"))
        if suffix.startswith("+"):
            return cls(NotificationKind.NEW_DATES, recipient, suffix.removeprefix("+"))
        return cls(NotificationKind.RESPONSE_COUNT, recipient, suffix)


@dataclass(frozen=True, slots=True)
class MeetingDetails:
    """The parts of a meeting whose change triggers an email."""

    start: int
    end: int
    title: str
    place: str | None
    recurrence: Recurrence | None
    description: str = ""

    @property
    def starts(self) -> tuple[int, ...]:
        """The start of every occurrence."""
        return self.recurrence.starts if self.recurrence else (self.start,)

    @property
    def duration(self) -> int:
        return self.end - self.start

    def is_rescheduled_from(self, old: Self) -> bool:
        """Return whether the meeting has another time, as opposed to a series that has gained or lost some dates."""
        removed, added = set(old.starts) - set(self.starts), set(self.starts) - set(old.starts)
        # A new time zone can shift only some meetings: those between the DST changes of the two zones.
        has_shifted = any(abs(start - old_start) < DAY_MINUTES for start in added for old_start in removed)
        return set(old.starts).isdisjoint(self.starts) or old.duration != self.duration or has_shifted

    def differs_only_in_dates(self, old: Self) -> bool:
        """Return whether nothing has changed, except that a series may have gained or lost some dates."""
        has_same_texts = (old.title, old.place, old.description) == (self.title, self.place, self.description)
        return has_same_texts and not self.is_rescheduled_from(old)


# Attribute -> key in the stored JSON, in the stored order.
_STORED_KEYS = {
    "uid": "uid",
    "start": "start",
    "end": "end",
    "title": "title",
    "place": "place",
    "recurrence": "series",
    "is_canceled": "is_canceled",
    "sequence": "sequence",
    "changed_at": "at",
    "language": "language",
    "text": "text",
    "link": "link",
    "all_day_timezone": "day_in",
    "failed_attempts": "refusals",
    "retry_at": "retry_at",
    "is_sent": "is_sent",
    "may_be_in_calendar": "is_known",
    "previous_details": "known",
    "change_summary": "news",
    "is_attending": "is_coming",
}
# Like _STORED_KEYS, but empty values are omitted. Earlier releases drop these keys when they rewrite a notification.
_OPTIONAL_KEYS = {
    "description": "description",
    "reply_to": "reply_to",
    "subject": "subject",
    "meeting_time": "time",
    "next_slot": "next",
    "previous_time": "known_time",
    "moved_slot": "moved",
    "moved_timezone": "moved_in",
    "moved_link": "moved_link",
    "button_label": "button",
    "booking_id": "booking",
    "attempted_at": "tried_at",
    "rejection": "reply",
    "is_resend_requested": "resend",
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Notification(Meeting):
    """One email to one recipient, with its delivery state.

    An invitation is the meeting as its recipient should see it. Any other notification has no `start`, and expires at
    `end`.

    Attributes:
        is_canceled: For an invitation, the meeting is canceled. For every kind, the notification is deleted from the
            delivery log once it `is_sent`. Opt-in emails set it for that purpose.
        text: The body of the email. For an invitation, the formatted time.
        link: The URL of the event's page, if it has one.
        reply_to: The `reply_to` of an API booking. It is stored, because a cancellation outlives the booking.
        booking_id: The id of an API booking, which names it in the worker's log. It is stored for the same reason.
        subject: Replaces the default subject. An invitation has one if it only confirms its recipient's declines.
        meeting_time: For an email that is not an invitation, the formatted time of the meeting.
        next_slot: The beginning of the formatted time, which the email emphasizes.
        button_label: For `OPT_IN`, the label of its link, which is a paragraph of `text`.
        retry_at: The earliest time for the next attempt, in seconds since the epoch.
        attempted_at: When the last attempt began, in seconds since the epoch. 0 if that is not known.
        rejection: The SMTP server's reply if it rejected the last attempt, without addresses.
        is_resend_requested: An operator has asked for the current invitation to be sent, even if nothing has changed.
        is_sent: No email is left to send: the SMTP server has accepted it, or it is no longer needed.
        may_be_in_calendar: An earlier email may have added the meeting to the recipient's calendar.
        previous_details: The details that an earlier email has certainly delivered.
        change_summary: What has changed since `previous_details`, in one or more lines. An explanation may follow,
            after an empty line.
        previous_time: If the meeting was rescheduled since then, the formatted time that it had. In the first
            invitation to a moved date, and in the update of its series, its time in the series.
        moved_slot: If one date of a series was moved and nothing else has changed, its formatted new time.
        moved_timezone: The time zone of `moved_slot`.
        moved_link: The URL of that date's page, if the recipient is invited to it.
        postscript: The text of further notifications in the same `Email`. It is never stored.
        is_attending: For an invitation, the recipient has said that they are available, so it is marked as accepted.
            For a `WITHDRAWAL`, the participant has undone their decline.
        absences: For `ABSENCES`, what the email reports. It is None if an earlier release sent the email.
        declining_names: For `ABSENCES`, whose declined dates are new to the organizer. It is never stored.
    """

    start: int = 0
    language: str = ""
    text: str = ""
    link: str = ""
    reply_to: str = ""
    booking_id: str = ""
    subject: str = ""
    meeting_time: str = ""
    next_slot: str = ""
    button_label: str = ""
    failed_attempts: int = 0
    retry_at: int = 0
    attempted_at: int = 0
    rejection: str = ""
    is_resend_requested: bool = False
    is_sent: bool = False
    may_be_in_calendar: bool = False
    previous_details: MeetingDetails | None = None
    change_summary: str = ""
    previous_time: str = ""
    moved_slot: str = ""
    moved_timezone: str = ""
    moved_link: str = ""
    postscript: str = ""
    is_attending: bool = False
    cancellation_reason: CancellationReason = CancellationReason.CANCELED
    absences: Absences | None = None
    declining_names: frozenset[str] = frozenset()

    @property
    def is_invitation(self) -> bool:
        return self.start != 0

    @property
    def is_finished(self) -> bool:
        """Whether the notification can be deleted from the delivery log."""
        return self.is_canceled and self.is_sent

    @property
    def details(self) -> MeetingDetails:
        return MeetingDetails(self.start, self.end, self.title, self.place, self.recurrence, self.description)

    @property
    def delivered_details(self) -> MeetingDetails | None:
        """The latest details that the recipient has certainly received."""
        return self.details if self.is_sent else self.previous_details

    @property
    def is_about_single_dates(self) -> bool:
        """Whether this invitation reports no change other than to some dates of a series."""
        previous = self.previous_details
        if not (previous and self.recurrence and self.change_summary):
            return False
        return self.details.differs_only_in_dates(previous)

    @property
    def expires_at(self) -> int:
        """When the notification stops being relevant, in seconds since the epoch: the end of the last occurrence."""
        return self.last_end * 60

    def encode(self) -> bytes:
        """Return the stored JSON."""
        stored = {key: getattr(self, attribute) for attribute, key in _STORED_KEYS.items()}
        stored["series"] = _encode_recurrence(self.recurrence)
        stored["known"] = _encode_details(self.previous_details)
        stored.update({key: value for attribute, key in _OPTIONAL_KEYS.items() if (value := getattr(self, attribute))})
        if self.previous_details and self.previous_details.description:  # earlier releases need five items in "known"
            stored["known_description"] = self.previous_details.description
        if self.cancellation_reason:
            stored["reason"] = self.cancellation_reason
        if self.absences is not None:
            stored["absences"] = sorted(self.absences)
        return orjson.dumps(stored)

    @classmethod
    def decode(cls, data: bytes) -> Self:
        """Parse stored JSON. Keys that a later release has added are ignored."""
        stored = orjson.loads(data)
        values = {attribute: stored[key] for attribute, key in (_STORED_KEYS | _OPTIONAL_KEYS).items() if key in stored}
        values["recurrence"] = _decode_recurrence(stored.get("series"))
        values["previous_details"] = _decode_details(stored.get("known"), stored.get("known_description", ""))
        with suppress(ValueError):
            values["cancellation_reason"] = CancellationReason(stored.get("reason", ""))
        if "absences" in stored:
            values["absences"] = frozenset((day, digest) for day, digest in stored["absences"])
        return cls(**values)


Notifications = Mapping[NotificationKey, Notification]


@dataclass(frozen=True, slots=True)
class Email:
    """Notifications that one recipient gets together. The first is the main one, and the others add their text."""

    parts: Notifications

    @property
    def key(self) -> NotificationKey:
        return next(iter(self.parts))

    @property
    def notification(self) -> Notification:
        """The main notification, with the text of the others."""
        main, *others = self.parts.values()
        return replace(main, postscript="\n".join(other.text for other in others))


@dataclass(frozen=True, slots=True, kw_only=True)
class Roster:
    """The people that invitations name. It is looked up for each delivery, so that stored invitations omit them.

    Attributes:
        organizer_name: Empty unless the organizer was logged in.
        reply_to: The address of that organizer. Empty for a poll, which reveals no addresses.
        organizer_emails: The recipients who organize the meeting.
        unnamed_count: The number of further attendees, who are known only by their address.
    """

    organizer_name: str = ""
    reply_to: str = ""
    organizer_emails: frozenset[str] = frozenset()
    attendee_names: tuple[str, ...] = ()
    unnamed_count: int = 0


@dataclass(frozen=True, slots=True)
class DeliveryLog:
    """The notifications of one event: those that were sent, and those that are queued or being retried.

    `debounce_since` is the time of the first change that is being held back, in seconds since the epoch.
    """

    notifications: Notifications
    debounce_since: int | None = None


class DeliveryStatus(StrEnum):
    """What has become of a person's invitation, or of its latest update."""

    SENT = "sent"  # the SMTP server has accepted it
    WAITING = "waiting"  # for the worker, for the SMTP server, or for a poll to be scheduled
    REJECTED = "rejected"  # by the SMTP server
    EXPIRED = "expired"  # the meeting ended before it was sent
    DECLINED = "declined"
    UNSUBSCRIBED = "unsubscribed"
    NOT_INVITED = "not invited"  # an attendee of a booking who gets no emails about it


@dataclass(frozen=True, slots=True, kw_only=True)
class Delivery:
    """The status of one person's invitation. Its times are seconds since the epoch, or None if they are not known.

    Attributes:
        email: None for a guest who has unsubscribed, because only a digest of their address is kept.
        name: The participants who get their emails at this address.
        at: Since when the invitation has this status.
        reply: Why the SMTP server rejected the invitation.
        retry_at: When the worker tries again.
    """

    email: str | None
    name: str | None = None
    status: DeliveryStatus
    at: int | None = None
    reply: str | None = None
    retry_at: int | None = None


@dataclass(frozen=True, slots=True)
class Lease:
    """The exclusive right of one process to send the notifications of an event."""

    event_id: str
    token: str


def _encode_recurrence(recurrence: Recurrence | None) -> list[Any] | None:
    if recurrence is None:
        return None
    return [recurrence.repeat, recurrence.timezone, recurrence.starts]


def _decode_recurrence(stored: list[Any] | None) -> Recurrence | None:
    if stored is None:
        return None
    repeat, timezone, starts = stored
    return Recurrence(repeat=repeat, timezone=timezone, starts=tuple(starts))


def _encode_details(details: MeetingDetails | None) -> list[Any] | None:
    if details is None:
        return None
    return [details.start, details.end, details.title, details.place, _encode_recurrence(details.recurrence)]


def _decode_details(stored: list[Any] | None, description: str) -> MeetingDetails | None:
    if stored is None:
        return None
    start, end, title, place, recurrence = stored
    return MeetingDetails(start, end, title, place, _decode_recurrence(recurrence), description)
