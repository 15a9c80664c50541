"""A heat map: the timeline of a group, split into hours. Times are minutes since 1970 in UTC."""

from collections import Counter
from typing import NamedTuple

from common.domain.group import AttendeeIndex, Segment
from common.scheduling.models import CommonTime


class Hour(NamedTuple):
    """An hour of local time. It is shorter at the ends of the window and at DST changes.

    Attributes:
        throughout: The bitmask of attendees who are available for the whole hour.
        partly: The bitmask of attendees who are available for only a part of it.
        quorum_minutes: For how many minutes enough attendees are available together.
    """

    start: int
    end: int
    segments: tuple[Segment, ...]
    throughout: int
    partly: int
    quorum_minutes: int

    def get_missing(self, index: AttendeeIndex) -> int:
        """Return the bitmask of attendees who are not available at any time of the hour."""
        return index.everyone & ~self.throughout & ~self.partly

    def count_minutes(self, index: AttendeeIndex, attendees: int) -> Counter[str]:
        """Return for how many minutes each attendee in the bitmask is available, by email."""
        minutes: Counter[str] = Counter()
        for start, end, present in self.segments:
            minutes.update(dict.fromkeys(index.to_emails(present & attendees), end - start))
        return minutes


class Heatmap(NamedTuple):
    """The result of an availability query, and who is available in each hour of its window.

    Hours before the minute `earliest_start` are shown, but it is too late to recommend them.
    """

    common_time: CommonTime
    hours: list[Hour]
    earliest_start: int = 0
