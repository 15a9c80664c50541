"""The validated input of the services."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from datetime import date, datetime
from typing import Any, NamedTuple, TypedDict

from user_service.contrib.meetings.key_digests import KeyDigest
from user_service.contrib.meetings.models.event import Event
from user_service.contrib.meetings.models.origins import Poll
from user_service.contrib.meetings.models.times import Hours

_SHARED_FIELDS = ("title", "place")  # the input that belongs to the `Event`, not to its `Poll`


@dataclass(frozen=True, slots=True, kw_only=True)
class EventInput(Poll):
    """The validated fields of a new poll."""

    title: str
    place: str | None = None

    def to_event(self, *, event_id: str, created_at: datetime, key_digest: KeyDigest, creator_id: str | None) -> Event:
        values, poll_values = _split(asdict(self))
        poll = Poll(**poll_values)
        return Event(
            id=event_id, created_at=created_at, key_digest=key_digest, creator_id=creator_id, origin=poll, **values
        )


class EventChanges(TypedDict, total=False):
    """The validated fields of an update: any of `EventInput`, and the names of the required participants."""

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


def get_changed_fields(event: Event, changes: EventChanges) -> set[str]:
    """Return the fields that differ from what `GET /events/{id}` shows. `required_people` always counts as changed."""
    current = asdict(event.as_poll) | {name: getattr(event, name) for name in _SHARED_FIELDS}
    return {name for name, value in changes.items() if value != current.get(name)}


def apply_changes(event: Event, changes: EventChanges) -> Event:
    """Return the changed event. A booking takes only the fields that all kinds share.

    `required_people` is ignored, because it needs the participants.
    """
    values, poll_values = _split({name: value for name, value in changes.items() if name != "required_people"})
    if event.poll is None:
        return replace(event, **values)
    if "dates" in changes:
        poll_values["weekdays"] = ()
    elif "weekdays" in changes:
        poll_values["dates"] = ()
    return replace(event, origin=replace(event.poll, **poll_values), **values)


def _split(values: Mapping[str, Any]) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return the values for the `Event`, and those for its `Poll`."""
    shared = {name: value for name, value in values.items() if name in _SHARED_FIELDS}
    return shared, {name: value for name, value in values.items() if name not in shared}


class AnswerInterval(NamedTuple):
    """Quarters of a date, or of a named weekday, in which a guest is available."""

    day: date | str
    start: int
    end: int
    if_needed: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class AnswerInput:
    """A validated answer. It has one of `email`, `intervals` and `hours`.

    Attributes:
        email: The user whose availability is the answer.
        intervals: When a guest is available. They are checked against the days of the event.
        owner_email: The user to whom `intervals` belong, instead of a guest.
        hours: When a guest is available, including the hours that are only possible `if_needed`.
        timezone: The time zone of `intervals` or `hours`. Defaults to that of the event.
        shown_hours: The hours of the event that a form showed, in `shown_timezone`. Defaults to the current ones.
        if_free: Whether to reject the answer if the participant is not free at the scheduled time.
    """

    email: str = ""
    intervals: Sequence[AnswerInterval] | None = None
    owner_email: str = ""
    hours: Hours = field(default_factory=dict)
    if_needed: Hours = field(default_factory=dict)
    timezone: str = ""
    shown_hours: Hours = field(default_factory=dict)
    shown_timezone: str = ""
    if_free: bool = False
