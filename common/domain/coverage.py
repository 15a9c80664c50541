"""A user is free only in time that W2Meet has read. This module decides where that time ends.

Times are minutes since the Unix epoch.
"""

from collections.abc import Collection
from enum import StrEnum
from typing import NamedTuple, Self


class GapCause(StrEnum):
    """Why a calendar is not known."""

    UNREAD = "unread"  # it has never been read
    EXPIRED = "expired"  # its last successful sync is too long ago
    BEYOND = "beyond"  # it has not been read that far


class Gap(NamedTuple):
    """The unread time of a user. It has no end, and never starts in the past."""

    cause: GapCause
    start: int


class Coverage(NamedTuple):
    """What W2Meet knows of one or more calendars. With the defaults, it knows all time, for good.

    Attributes:
        expires_at: When the last known busy times stop counting as complete, unless a sync succeeds before.
        until: The end of the period that has been read.
    """

    is_unread: bool = False
    expires_at: int | None = None
    until: int | None = None

    @classmethod
    def combine(cls, coverages: Collection[Self]) -> Self:
        """Return what is known of all these calendars."""
        return cls(
            is_unread=any(each.is_unread for each in coverages),
            expires_at=min((each.expires_at for each in coverages if each.expires_at is not None), default=None),
            until=min((each.until for each in coverages if each.until is not None), default=None),
        )

    def find_gap(self, now: int, end: int) -> Gap | None:
        """Return the unread time, if it starts before `end`."""
        if end <= now:
            return None
        if self.is_unread:
            return Gap(GapCause.UNREAD, now)
        if self.expires_at is not None and self.expires_at <= now:
            return Gap(GapCause.EXPIRED, now)
        if self.until is not None and self.until < end:
            return Gap(GapCause.BEYOND, max(now, self.until))
        return None
