"""How complete the calendars of people are: what is known about each, and about a group.

A calendar is stale if it could not be read lately, unread if it never was, and partial if an event of it could not be
read, or one of the calendars of an account. It is read from the minute `as_of`, and ends at the minute `until`.
"""

from collections.abc import Mapping
from typing import Any, NamedTuple, Self
from zoneinfo import ZoneInfo

from common.domain.timezones import format_rfc3339

SYNC_ISSUES = ("stale", "unread", "beyond", "partial")
ANONYMOUS_PARTICIPANT = "/someone"  # stands between services for a person of an event: no name has a slash


class CalendarSyncStatus(NamedTuple):
    """What is known about all calendars of one person: the oldest read, and the first end, if there are any."""

    as_of: int | None = None
    is_stale: bool = False
    is_unread: bool = False
    until: int | None = None
    is_partial: bool = False

    def is_incomplete(self, end: int) -> bool:
        """Return whether busy time may be missing before this minute."""
        return self.is_stale or self.is_unread or self.is_partial or (self.until is not None and self.until < end)


def encode_sync_statuses(known: Mapping[str, CalendarSyncStatus]) -> dict[str, Any]:
    """Return what user-service says about the calendars of people, by email."""
    # Releases before `partial` expect exactly four values.
    partial = [email for email, each in known.items() if each.is_partial]
    return {"calendars": {email: each[:4] for email, each in known.items()}} | ({"partial": partial} if partial else {})


def decode_sync_statuses(answer: Mapping[str, Any]) -> dict[str, CalendarSyncStatus]:
    """Read the result of `encode_sync_statuses`. Raise TypeError or ValueError for another document."""
    partial = set(answer.get("partial", ()))
    return {
        email: CalendarSyncStatus(as_of, is_stale, is_unread, until, email in partial)
        for email, (as_of, is_stale, is_unread, until) in answer.get("calendars", {}).items()
    }


class GroupSyncStatus(NamedTuple):
    """The oldest read behind an answer, and the people whose busy time may be incomplete.

    Those in `beyond` have a calendar that ends before the window. `readings` has `as_of` and `until` of the people in
    the first three lists.
    """

    as_of: int | None
    stale: list[str]
    unread: list[str]
    beyond: list[str]
    readings: Mapping[str, tuple[int | None, int | None]]
    partial: list[str]

    def encode(self) -> dict[str, Any]:
        """Return the JSON that `decode` reads."""
        return {"calendars": self[:5], "partial": self.partial}  # releases before `partial` expect exactly five values

    @classmethod
    def decode(cls, answer: Mapping[str, Any]) -> Self:
        """Read the result of `encode`. Raise AttributeError, TypeError or ValueError for another document."""
        as_of, stale, unread, beyond, readings = answer["calendars"]
        known = {email: (read, until) for email, (read, until) in readings.items()}
        return cls(as_of, stale, unread, beyond, known, answer.get("partial", []))

    def represent(self, zone: ZoneInfo, *, has_names: bool) -> dict[str, Any]:

        def write(minute: int | None) -> str | None:
            return None if minute is None else format_rfc3339(minute, zone)

        people = {name: getattr(self, name) for name in SYNC_ISSUES}
        people["partial"] = ["someone" if email == ANONYMOUS_PARTICIPANT else email for email in self.partial]
        if not has_names:
            return {"as_of": write(self.as_of), **{name: len(emails) for name, emails in people.items()}}
        readings = {email: {"as_of": write(at), "until": write(end)} for email, (at, end) in self.readings.items()}
        return {"as_of": write(self.as_of), **people, **({"readings": readings} if readings else {})}


def summarize_sync_statuses(known: Mapping[str, CalendarSyncStatus], end: int) -> GroupSyncStatus:
    """Summarize the calendars of a group for a window that ends at the minute `end`."""
    stale = sorted(email for email, each in known.items() if each.is_stale)
    unread = sorted(email for email, each in known.items() if each.is_unread)
    beyond = sorted(email for email, each in known.items() if each.until is not None and each.until < end)
    return GroupSyncStatus(
        as_of=min((each.as_of for each in known.values() if each.as_of is not None), default=None),
        stale=stale,
        unread=unread,
        beyond=beyond,
        readings={email: (known[email].as_of, known[email].until) for email in sorted({*stale, *unread, *beyond})},
        partial=sorted(email for email, each in known.items() if each.is_partial),
    )
