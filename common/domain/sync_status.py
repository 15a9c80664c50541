"""The sync status of calendars, which tells whether the busy time of a user or a group may be incomplete.

A calendar is *stale* if its recent syncs failed or did not run, *unread* if it was never synced, and *partial* if one
of its events, or one calendar of its account, could not be read. `as_of` is when it was last synced, and `until` is the
end of the period for which its busy times are known.
"""

from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple, Self

from common.domain.coverage import Gap, GapCause

# Replaces the name of an event's participant in a sync status, so that the event's link does not reveal whose calendar
# is incomplete. It cannot collide with a real name, which never contains a slash.
ANONYMOUS_PARTICIPANT = "/someone"
# A key that is stored with the fields of a user's CalendarSyncStatus. Its value is the time at which the next sync of
# one of their feeds or accounts is due, or None if they have neither.
NEXT_SYNC_KEY = "next_sync"
# Another such key, with the values of their combined `Coverage`. A stored record can lack it.
COVERAGE_KEY = "coverage"


class CalendarSyncStatus(NamedTuple):
    """Combined sync status of a user's calendars: oldest sync and earliest end of coverage.

    A user whose only busy time comes from reservations has one too, with the default values. `gap` is their
    unread time within the window of a query, and is not stored.
    """

    as_of: int | None = None
    is_stale: bool = False
    is_unread: bool = False
    until: int | None = None
    is_partial: bool = False
    gap: Gap | None = None

    @property
    def has_calendar(self) -> bool:
        """Whether the user has a calendar of their own. Each one either has been synced or is unread."""
        return self.as_of is not None or self.is_unread

    def is_incomplete(self, end: int) -> bool:
        """Return whether busy time may be missing before this minute."""
        return self.is_stale or self.is_unread or self.is_partial or (self.until is not None and self.until < end)


def encode_sync_statuses(statuses: Mapping[str, CalendarSyncStatus]) -> dict[str, Any]:
    """Encode the statuses by email for a response of user-service."""
    # The receiver expects exactly four values per user, so `is_partial` has its own key.
    partial = [email for email, status in statuses.items() if status.is_partial]
    data: dict[str, Any] = {"calendars": {email: status[:4] for email, status in statuses.items()}}
    if partial:
        data["partial"] = partial
    if gaps := {email: list(status.gap) for email, status in statuses.items() if status.gap}:
        data["gaps"] = gaps
    return data


def decode_sync_statuses(data: Mapping[str, Any]) -> dict[str, CalendarSyncStatus]:
    """Decode the result of `encode_sync_statuses`. Raise TypeError or ValueError for another document."""
    partial = set(data.get("partial", ()))
    gaps = _decode_gaps(data)
    return {
        email: CalendarSyncStatus(as_of, is_stale, is_unread, until, email in partial, gaps.get(email))
        for email, (as_of, is_stale, is_unread, until) in data.get("calendars", {}).items()
    }


def _decode_gaps(data: Mapping[str, Any]) -> dict[str, Gap]:
    return {email: Gap(GapCause(cause), start) for email, (cause, start) in data.get("gaps", {}).items()}


class GroupSyncStatus(NamedTuple):
    """The oldest sync behind a query result, and the attendees whose busy time may be incomplete.

    Attendees in `beyond` have a calendar whose coverage ends before the window does. `coverage` has `as_of` and `until`
    for the attendees in `stale`, `unread` and `beyond`. Those in `not_connected` have no calendar. Those in `gaps` are
    not free in a part of the window, because it has not been read.
    """

    as_of: int | None
    stale: list[str]
    unread: list[str]
    beyond: list[str]
    coverage: Mapping[str, tuple[int | None, int | None]]
    partial: list[str]
    not_connected: list[str]
    gaps: Mapping[str, Gap]

    def encode(self) -> dict[str, Any]:
        """Return the JSON that `decode` reads."""
        # The receiver expects exactly five values.
        data = {"calendars": self[:5], "partial": self.partial, "not_connected": self.not_connected}
        return {**data, "gaps": {email: list(gap) for email, gap in self.gaps.items()}} if self.gaps else data

    @classmethod
    def decode(cls, data: Mapping[str, Any]) -> Self:
        """Decode the result of `encode`. Raise AttributeError, TypeError or ValueError for another document."""
        as_of, stale, unread, beyond, coverage = data["calendars"]
        coverage = {email: (synced_at, until) for email, (synced_at, until) in coverage.items()}
        partial, not_connected = data.get("partial", []), data.get("not_connected", [])
        return cls(as_of, stale, unread, beyond, coverage, partial, not_connected, _decode_gaps(data))


def summarize_sync_statuses(
    statuses: Mapping[str, CalendarSyncStatus], emails: Iterable[str], end: int
) -> GroupSyncStatus:
    """Summarize the calendars of a group for a window that ends at the minute `end`.

    `emails` are the attendees who may be reported as not connected.
    """
    connected = {email for email, status in statuses.items() if status.has_calendar}
    stale = sorted(email for email, status in statuses.items() if status.is_stale)
    unread = sorted(email for email, status in statuses.items() if status.is_unread)
    beyond = sorted(email for email, status in statuses.items() if status.until is not None and status.until < end)
    return GroupSyncStatus(
        as_of=min((status.as_of for status in statuses.values() if status.as_of is not None), default=None),
        stale=stale,
        unread=unread,
        beyond=beyond,
        coverage={
            email: (statuses[email].as_of, statuses[email].until) for email in sorted({*stale, *unread, *beyond})
        },
        partial=sorted(email for email, status in statuses.items() if status.is_partial),
        not_connected=sorted(email for email in emails if email not in connected),
        gaps={email: status.gap for email, status in statuses.items() if status.gap and status.gap.start < end},
    )
