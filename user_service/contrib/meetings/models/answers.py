"""What a participant has answered: a user's week, or marked hours."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from operator import attrgetter
from typing import Any, NamedTuple, Self

from common.domain import week
from common.domain.timezones import DEFAULT_TIMEZONE
from user_service.contrib.meetings.models.times import Hours


class Owner(NamedTuple):
    """The user whose login can edit an answer, and whose time it reserves.

    Attributes:
        id: A later user with the same email has a different id.
        email: Empty if marks are stored with only their owner's id. They then reserve no time.
    """

    id: str
    email: str


class LocalHours(NamedTuple):
    """Hours, and the time zone that they are in."""

    hours: Hours
    timezone: str


CURRENT_HOURS = LocalHours({}, "")  # as `Marks.seen`: the poll's hours have not changed since


@dataclass(frozen=True, slots=True, kw_only=True)
class Week:
    """An answer that follows the week, overrides and calendars of its owner. Each attendee of a booking has one.

    Attributes:
        seen: The hours that the poll had when it was answered. Without any, its current ones. The poll reveals nothing
            about other hours.
        leftovers: Stored fields of the marks that it replaced in a release which did not know them. They are written
            back, and never read.
    """

    owner: Owner
    seen: LocalHours = field(default_factory=lambda: LocalHours({}, DEFAULT_TIMEZONE))
    leftovers: Mapping[str, Any] = field(default_factory=dict)

    @property
    def timezone(self) -> str:
        return self.seen.timezone

    def has_same_hours(self, other: Answer) -> bool:
        return isinstance(other, Week) and (self.owner.email, self.seen) == (other.owner.email, other.seen)


@dataclass(frozen=True, slots=True, kw_only=True)
class Marks:
    """An answer with hours of its own.

    Attributes:
        owner: None for a guest. The email of this owner is never shown.
        hours: When the participant is available, in `timezone`.
        if_needed: The part of `hours` that is possible but not preferred.
        seen: The hours that the poll had when it was answered.
        offered: What the owner has marked herself, if the stored `hours` are someone else's change.
        declined: The declined meetings, in `timezone`, if the answer returns when its poll is reopened.
    """

    owner: Owner | None = None
    hours: Hours = field(default_factory=dict)
    if_needed: Hours = field(default_factory=dict)
    timezone: str = DEFAULT_TIMEZONE
    seen: LocalHours = CURRENT_HOURS
    offered: LocalHours | None = None
    declined: Hours = field(default_factory=dict)

    def has_same_hours(self, other: Answer) -> bool:
        get_hours = attrgetter("hours", "if_needed", "timezone")
        return isinstance(other, Marks) and get_hours(self) == get_hours(other)

    def without_if_needed(self) -> Self:
        """Return only the preferred hours."""
        preferred = {day: quarters & ~self.if_needed.get(day, week.NEVER) for day, quarters in self.hours.items()}
        return replace(self, hours=preferred, if_needed={})

    def without_owner(self) -> Self:
        return replace(self, owner=None, offered=None)


Answer = Week | Marks

_MARKS_ONLY_KEYS = ("if_needed", "asked", "asked_in", "owner", "own_hours", "own_hours_in", "declined_hours")


def encode_answer(answer: Answer) -> dict[str, Any]:
    """Return the answer's fields in the stored JSON of a participant."""
    owner_id, email = answer.owner or ("", "")
    if isinstance(answer, Week):
        hours = _encode_hours(answer.seen.hours)
        return {"timezone": answer.timezone, "hours": hours, "email": email, "user_id": owner_id, **answer.leftovers}
    offered_hours, offered_timezone = answer.offered or ({}, "")
    return {
        "timezone": answer.timezone,
        "hours": _encode_hours(answer.hours),
        "if_needed": _encode_hours(answer.if_needed),
        "asked": _encode_hours(answer.seen.hours),
        "asked_in": answer.seen.timezone,
        "owner": owner_id,
        "owner_email": email,
        "own_hours": _encode_hours(offered_hours),
        "own_hours_in": offered_timezone,
        "declined_hours": _encode_hours(answer.declined),
    }


def pop_answer(data: dict[str, Any]) -> Answer:
    """Take the answer's fields out of the stored JSON of a participant. Only a week has `email`."""
    hours, timezone = _pop_hours(data, "hours"), data.pop("timezone", DEFAULT_TIMEZONE)
    user_id, email = data.pop("user_id", ""), data.pop("email", "")
    owner_email = data.pop("owner_email", "")  # never a leftover, which a user's deletion would miss
    if email:
        leftovers = {key: data.pop(key) for key in _MARKS_ONLY_KEYS if key in data}
        return Week(owner=Owner(user_id, email), seen=LocalHours(hours, timezone), leftovers=leftovers)
    owner = Owner(owner_id, owner_email) if (owner_id := data.pop("owner", "")) else None
    if data.keys().isdisjoint(_MARKS_ONLY_KEYS):  # most marks have none, and every read decodes them all
        return Marks(owner=owner, hours=hours, timezone=timezone)
    offered_hours, offered_timezone = _pop_hours(data, "own_hours"), data.pop("own_hours_in", "")
    return Marks(
        owner=owner,
        hours=hours,
        if_needed=_pop_hours(data, "if_needed"),
        timezone=timezone,
        seen=LocalHours(_pop_hours(data, "asked"), data.pop("asked_in", "")),
        offered=LocalHours(offered_hours, offered_timezone) if offered_timezone else None,
        declined=_pop_hours(data, "declined_hours"),
    )


def _encode_hours(hours: Hours) -> dict[str, str]:
    return {day: week.day_to_hex(quarters) for day, quarters in hours.items()}


def _pop_hours(data: dict[str, Any], key: str) -> Hours:
    stored = data.pop(key, None)
    return {day: week.day_from_hex(digits) for day, digits in stored.items()} if stored else {}
