"""A scheduled event as calendars see it."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple, Self

_SEQUENCE_EPOCH = 1_767_225_600  # 1 January 2026. A SEQUENCE has 31 bits, which last for 68 years


def compute_sequence(changed_at: int, revision: int = 0) -> int:
    """Return the iCalendar SEQUENCE of a change at `changed_at`, in seconds since the epoch.

    Calendars ignore a number that they have already seen. Restoring a backup resets the revision, but not the time.
    """
    return max(changed_at - _SEQUENCE_EPOCH, 0) + revision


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

    def with_starts(self, starts: Sequence[int]) -> Self:
        """Return a series with other occurrences of the same rule."""
        recurrence = self.recurrence and self.recurrence._replace(starts=tuple(starts))
        return replace(self, start=starts[0], end=starts[0] + self.end - self.start, recurrence=recurrence)
