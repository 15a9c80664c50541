"""The validated input of the services."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from datetime import date, datetime
from typing import Any, NamedTuple, TypedDict

from user_service.contrib.events.models.event import Event, EventFields
from user_service.contrib.events.models.times import Hours


@dataclass(frozen=True, slots=True, kw_only=True)
class EventInput(EventFields):
    """The validated fields of a new event."""

    def to_event(
        self, *, created_at: datetime, event_id: str = "", key_digest: str = "", creator_id: str | None = None
    ) -> Event:
        """Return the event. Without an id and a key it cannot be saved, but it can be validated."""
        return Event(id=event_id, created_at=created_at, key_digest=key_digest, creator_id=creator_id, **asdict(self))


class EventChanges(TypedDict, total=False):
    """The validated fields of an update: any of `EventFields`, and the names of the required participants."""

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
